# System tests start the executable and use it over HTTP. Each file also runs by itself:
# GAVEL_BIN=build/release/gavel python3 tests/system/api/test_contract.py
# GAVEL_TEST_SLOW multiplies every time limit, GAVEL_TEST_SEED repeats a failure.

# The thread sanitizer runs these (scripts/test). Together they use every kind of thread: storage, webhook
# calls, backups, and the links and snapshots of Raft nodes. Two cases of raft_crashes are enough for that.
set(concurrent_tests crash webhooks off_site raft_crashes)
if(GAVEL_SANITIZE STREQUAL "thread")
  set(cases_of_off_site OneProcess)
  set(cases_of_raft_crashes RaftCrashes.test_killed_leaders_lose_no_bid
      RaftCrashes.test_a_rolling_restart_loses_no_bid)
endif()

if(GAVEL_SANITIZE)  # the other classes need libfaketime, which does not work with sanitizers
  set(cases_of_invoice_records Restarts Treasury)
  set(cases_of_gift_receipts Receipts)
  set(cases_of_large_sales Previews)
  set(cases_of_returning_machines Members)
endif()

set(left_out load_generator)  # tests/evaluation runs it
if(GAVEL_SANITIZE)  # all their cases need libfaketime
  list(APPEND left_out alarms ledger_archive outages evening restore_wait repetitions ticket_rush)
endif()
if(GAVEL_SANITIZE)  # it preloads a library, too
  list(APPEND left_out hung_disk)
endif()
if(NOT is_release)
  list(APPEND left_out executable)
endif()

# The test system_NAME, followed by the suffix, runs test_NAME.py.
function(gavel_system_test name)
  cmake_parse_arguments(ARG "" "SUFFIX" "CASES;ENVIRONMENT" ${ARGN})
  set(test system_${name}${ARG_SUFFIX})
  gavel_test(${test} COMMAND ${Python3_EXECUTABLE} ${file_of_${name}} ${ARG_CASES})
  set_tests_properties(${test} PROPERTIES LABELS system TIMEOUT ${system_test_seconds})
  set_property(TEST ${test} PROPERTY ENVIRONMENT GAVEL_BIN=${tested_gavel} ${ARG_ENVIRONMENT})
endfunction()

file(GLOB files CONFIGURE_DEPENDS test_*.py */test_*.py)
foreach(file ${files})
  string(REGEX REPLACE ".*/test_(.*)\\.py$" "\\1" name ${file})
  set(file_of_${name} ${file})
  if(NOT name IN_LIST left_out)
    gavel_system_test(${name} CASES ${cases_of_${name}})
  endif()
  if(name IN_LIST concurrent_tests)
    set_property(TEST system_${name} APPEND PROPERTY LABELS concurrent)
  endif()
endforeach()

# The same answers with the log in PostgreSQL.
set(postgres_cases_of_recovery DamagedSnapshot InvoiceNumbers)
set(postgres_cases_of_trace OneProcess)
foreach(name contract large_sales live recovery notices rules sales trace)
  gavel_system_test(${name} SUFFIX _with_postgres CASES ${postgres_cases_of_${name}}
    ENVIRONMENT GAVEL_TEST_LOG=postgresql)
endforeach()

# The cases that these files mark with @extended are a second test, which is in a later tier.
if(NOT GAVEL_SANITIZE)
  foreach(name access backup cluster_script evening hung_disk mails networks off_site off_site_faults outdated_data
               package participants postgres postgres_restore postgres_settings publish raft_crashes raft_disks raft_members
               raft_partitions repetitions replaced_data restore_wait returning_machines scheduled_backups setup
               tls two_phase two_servers wrong_responses)
    set_property(TEST system_${name} APPEND PROPERTY ENVIRONMENT GAVEL_TEST_PART=main)
    gavel_system_test(${name} SUFFIX _extended ENVIRONMENT GAVEL_TEST_PART=extended)
  endforeach()
  set_tests_properties(system_package_extended system_publish_extended PROPERTIES TIMEOUT 900)
endif()

set_tests_properties(system_package system_publish PROPERTIES TIMEOUT 900)  # each case boots a system
set_tests_properties(system_replacement_drill PROPERTIES TIMEOUT 900)  # it starts 24 machines

add_dependencies(basic_programs fraud_check)
foreach(test system_participants system_cluster_script system_cluster_script_extended)
  if(TEST ${test})
    set_property(TEST ${test} APPEND PROPERTY ENVIRONMENT "FRAUD_CHECK_BIN=$<TARGET_FILE:fraud_check>")
  endif()
endforeach()

# Sales through the book, for a comparison with Python's decimal.
gavel_program(invoice_sums NONE SOURCES invoice_sums.cpp LINKS gavel_auction gavel_host ${GAVEL_MALLOC})
set_tests_properties(system_invoice_sums PROPERTIES
  ENVIRONMENT "INVOICE_SUMS_BIN=$<TARGET_FILE:invoice_sums>")

# The log of a house with years of auctions; also for evaluation/run_benchmarks.
gavel_program(write_history LIGHT SOURCES write_history.cpp LINKS gavel_runner ${GAVEL_MALLOC})
set_property(TEST system_archive system_damage APPEND PROPERTY
  ENVIRONMENT "WRITE_HISTORY_BIN=$<TARGET_FILE:write_history>")

# A test is skipped if the machine lacks something for any of its cases (harness/program.py). The
# expression catches a file that ends with unittest.main(), which exits with 0 then.
get_property(system_tests DIRECTORY PROPERTY TESTS)
set_tests_properties(${system_tests} PROPERTIES
  SKIP_RETURN_CODE 77 SKIP_REGULAR_EXPRESSION "\nOK \\(skipped=")
