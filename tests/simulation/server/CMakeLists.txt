# Whole production processes on simulated machines (world.h).
gavel_combine_sources(sources simulate_server
  ../seed_runner.cpp accounts.cpp checks.cpp clients.cpp findings.cpp guests.cpp house_writer.cpp
  operator.cpp organiser.cpp people_checks.cpp sim_database.cpp sim_disk.cpp sim_mail_server.cpp
  sim_network.cpp simulate_server.cpp treasurer.cpp world.cpp)
add_executable(simulate_server ${sources})
target_link_libraries(simulate_server PRIVATE gavel_runner ${GAVEL_MALLOC})

# Two processes, each on one processor. scripts/simulate --server runs more seeds.
set(seeds 200)
if(GAVEL_SANITIZE)
  set(seeds 1)
endif()
foreach(first 1 2)
  gavel_simulation_test(server_simulation_${first} simulate_server
    --seeds ${seeds} --from ${first} --step 2)
  set_tests_properties(server_simulation_${first} PROPERTIES
    LABELS "simulation;server_simulation" COST 80)
endforeach()
if(NOT GAVEL_SANITIZE)
  gavel_simulation_test(server_mutants simulate_server --mutants --seeds 1000)
endif()
