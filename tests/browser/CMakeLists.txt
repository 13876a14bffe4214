# Browser tests use the dashboard in Chromium.
gavel_npm_packages(browser_packages browser)

# Further arguments are environment variables.
function(gavel_browser_test name files)
  # Without its optimizing compilers, and with fewer garbage collections, Node.js needs a third less
  # processor time for a test, unless the test itself computes much.
  set(options --no-opt --liftoff-only --min-semi-space-size=32)
  if(name MATCHES "^browser_(components|images|server_rules|sheet_people|sheets)$")
    set(options)
  endif()
  gavel_test(${name} COMMAND ${NODE_PROGRAM} ${options} ${files}
    WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
  set(environment GAVEL_BIN=$<TARGET_FILE:gavel> CHROMIUM_BIN=${CHROMIUM} ${ARGN})
  set_tests_properties(${name} PROPERTIES
    LABELS browser TIMEOUT 600 FIXTURES_REQUIRED browser_packages SKIP_RETURN_CODE 77
    ENVIRONMENT "${environment}")
  # scripts/test gives ctest three slots for each processor, and Chromium keeps most of a processor busy.
  set_tests_properties(${name} PROPERTIES PROCESSORS 2)
endfunction()

# One test a file, such as browser_bidding, so that ctest can spread them over the processors.
file(GLOB browser_tests CONFIGURE_DEPENDS RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} */*.test.mjs)
foreach(file ${browser_tests})
  get_filename_component(name ${file} NAME_WE)
  set(file_of_${name} ${file})
  gavel_browser_test(browser_${name} ${file})
  file(STRINGS ${file} inspections REGEX "\\.inspect\\(|INSPECTS_FLOWS")
  if(inspections)
    list(APPEND inspecting_files ${file})
  endif()
endforeach()

# Again the files that reach screens which are not in the catalogue, and now those are inspected.
gavel_browser_test(browser_inspected_flows "--test;--test-concurrency=2;${inspecting_files}" GAVEL_TEST_SCREENS=1)
set_tests_properties(browser_inspected_flows PROPERTIES RUN_SERIAL ON TIMEOUT 3600)

# restic runs at a low priority, so this test needs a share of the processors for itself.
set_tests_properties(browser_lost_server PROPERTIES PROCESSORS 3 TIMEOUT 900)
set_tests_properties(browser_screens browser_languages PROPERTIES TIMEOUT 1800)

# The guests' bidding again, with events that arrive after the answers to the page's writes.
foreach(name bidding guest_sales rules)
  gavel_browser_test(browser_${name}_late ${file_of_${name}} STREAM_DELAY_MS=500)
endforeach()

# These files run their flows in one language, and here again in the others.
foreach(name gala live_screens returns screens slips translated_pages)
  gavel_browser_test(browser_${name}_further_languages ${file_of_${name}}
    GAVEL_TEST_LANGUAGES=further GAVEL_TEST_SCREENS=1)
endforeach()
set_tests_properties(browser_screens_further_languages PROPERTIES TIMEOUT 1800)
