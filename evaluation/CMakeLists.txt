# Measuring tools, built by name (ninja load_generator) or for the tests. They use HTTP alone.
gavel_library(gavel_evaluation
  SOURCES load.cpp measurement.cpp real_bids/bid_requests.cpp real_bids/slices.cpp
  LINKS gavel_http_client nlohmann_json::nlohmann_json)

foreach(tool load_generator subscriber_swarm)
  add_executable(${tool} EXCLUDE_FROM_ALL ${tool}.cpp)
  target_link_libraries(${tool} PRIVATE gavel_evaluation)
endforeach()

add_executable(guest_swarm real_bids/guest_swarm.cpp)
target_link_libraries(guest_swarm PRIVATE gavel_evaluation)
if(NOT GAVEL_TESTS)
  set_target_properties(guest_swarm PROPERTIES EXCLUDE_FROM_ALL TRUE)
endif()

add_executable(bare_http_server EXCLUDE_FROM_ALL bare_http_server.cpp)
target_link_libraries(bare_http_server PRIVATE PkgConfig::cpp_httplib gavel_base
  Threads::Threads)
