# Browser tests use the dashboard in Chromium.
find_program(CHROMIUM NAMES chromium-headless-shell chromium chromium-browser google-chrome)
if(NOT NPM_PROGRAM OR NOT CHROMIUM)
  gavel_skipped_test(browser_test browser "it needs node, npm and chromium")
  return()
endif()
gavel_npm_packages(browser_packages browser)

# One test a file, such as browser_bidding, so that ctest can spread them over the processors.
file(GLOB browser_tests CONFIGURE_DEPENDS RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} *.test.mjs)
foreach(file ${browser_tests})
  get_filename_component(name ${file} NAME_WE)
  add_test(NAME browser_${name} COMMAND ${NODE_PROGRAM} --test ${file}
    WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
  set_tests_properties(browser_${name} PROPERTIES
    LABELS browser TIMEOUT 600 FIXTURES_REQUIRED browser_packages SKIP_RETURN_CODE 77
    ENVIRONMENT "GAVEL_BIN=$<TARGET_FILE:gavel>;CHROMIUM_BIN=${CHROMIUM}")
endforeach()

# These repeat the flows of the others: under faults, under load, in German, in many tabs.
set_property(TEST browser_breakage browser_evening browser_heavy_use browser_languages browser_tabs
  APPEND PROPERTY LABELS campaign)
