# Whole production processes on simulated machines (world.h).
gavel_program(simulate_server LIGHT
  SOURCES accounts.cpp checks.cpp clients.cpp findings.cpp guests.cpp house_writer.cpp operator.cpp
          organiser.cpp people_checks.cpp sim_database.cpp sim_disk.cpp sim_mail_server.cpp
          card_guests.cpp card_payers.cpp doorkeeper.cpp sim_stripe.cpp twins.cpp
          replacement.cpp sim_network.cpp simulate_server.cpp treasurer.cpp world.cpp
          live_cashier.cpp live_guests.cpp lot_watcher.cpp restoration.cpp saleroom.cpp installer.cpp
          giving_couple.cpp raised_check.cpp restored_orders.cpp time_faults.cpp blocked_leader.cpp
          seats/box_office.cpp seats/door_checks.cpp seats/restored_seats.cpp
          seats/ticket_buyers.cpp fraud_check.cpp
          ../planted_mutant.cpp ../seed_runner.cpp
  LINKS gavel_runner ${GAVEL_MALLOC})

# scripts/simulate --server runs more seeds. With sanitizers two are enough to run all code.
set(seeds 12)
if(GAVEL_SANITIZE)
  set(seeds 2)
endif()
gavel_simulation_test(server_simulation simulate_server --seeds ${seeds})
set_tests_properties(server_simulation PROPERTIES LABELS "simulation;server_simulation")

if(NOT GAVEL_SANITIZE)
  foreach(seed 69 106 192 265 391 700 876 980 2755 3920 4110)  # each has once found a bug
    gavel_simulation_test(server_seed_${seed} simulate_server --seed ${seed})
  endforeach()
  # The seeds 13 to 400, in two processes.
  gavel_simulation_test(server_campaign_1 simulate_server --from 13 --seeds 194 --step 2)
  gavel_simulation_test(server_campaign_2 simulate_server --from 14 --seeds 194 --step 2)
  gavel_mutants_test(server_mutants --server --seeds 1000)
endif()
