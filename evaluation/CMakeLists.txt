# Measuring tools, built by name (ninja load_generator) or for the tests. They use HTTP alone.
gavel_library(gavel_evaluation NORMAL
  SOURCES load.cpp measurement.cpp real_bids/bid_requests.cpp real_bids/slices.cpp
  LINKS gavel_http_client nlohmann_json::nlohmann_json OpenSSL::SSL)

gavel_program(load_generator NORMAL SOURCES load_generator.cpp LINKS gavel_evaluation)
gavel_program(subscriber_swarm NORMAL SOURCES subscriber_swarm.cpp LINKS gavel_evaluation)
gavel_program(guest_swarm NORMAL SOURCES real_bids/guest_swarm.cpp LINKS gavel_evaluation)
gavel_program(bare_http_server NORMAL SOURCES bare_http_server.cpp LINKS PkgConfig::cpp_httplib gavel_base)
