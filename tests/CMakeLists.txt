include(tiers/tiers.cmake)

if(NOT doctest_FOUND)  # the default target then leaves out the unit tests
  add_library(doctest::doctest INTERFACE IMPORTED)
endif()
# Debian's doctest uses __COUNTER__, and for clang it includes <ciso646>. clang warns of both.
if(CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
  target_compile_options(doctest::doctest INTERFACE -Wno-cpp -Wno-c2y-extensions)
endif()
add_library(doctest_main OBJECT EXCLUDE_FROM_ALL main.cpp)
target_link_libraries(doctest_main PRIVATE doctest::doctest)
gavel_optimize(doctest_main NONE)

# Unit tests: one executable a folder of the tree, so that each links only what it tests.
# CONCURRENT: threads meet in it, so thread sanitizer runs it, too (scripts/test). System tests with
# this sanitizer cover the threads of the other services.
function(gavel_unit_test name)
  cmake_parse_arguments(ARG "CONCURRENT" "" "SOURCES;LINKS" ${ARGN})
  gavel_program(${name} NONE UNIT_TEST SOURCES ${ARG_SOURCES}
    LINKS ${ARG_LINKS} doctest_main doctest::doctest)
  if(NOT doctest_FOUND)
    set_target_properties(${name} PROPERTIES EXCLUDE_FROM_ALL ON)
  endif()
  target_compile_definitions(${name} PRIVATE DOCTEST_CONFIG_SUPER_FAST_ASSERTS)
  # Tests that fill a large table take minutes with this sanitizer, and have no threads of their own.
  set(options)
  if(GAVEL_SANITIZE STREQUAL "thread")
    set(options --test-suite-exclude=slow)
  endif()
  gavel_test(${name} COMMAND ${name} ${options})
  add_dependencies(unit_tests ${name})
  set(labels unit)
  if(ARG_CONCURRENT)
    list(APPEND labels concurrent)
    add_dependencies(concurrent_tests ${name})
  endif()
  set_tests_properties(${name} PROPERTIES LABELS "${labels}" TIMEOUT 600)
endfunction()
add_custom_target(unit_tests)
add_custom_target(concurrent_tests)

# The campaign "package" gives the system tests another executable than that of this build.
set(GAVEL_SYSTEM_EXECUTABLE "" CACHE STRING "The executable for the system tests, if not this build's")
set(tested_gavel $<TARGET_FILE:gavel>)
if(GAVEL_SYSTEM_EXECUTABLE)
  set(tested_gavel ${GAVEL_SYSTEM_EXECUTABLE})
endif()

set(system_test_seconds 400)  # ends a system test that hangs; the longest take 140 s on a busy machine
if(GAVEL_SANITIZE)
  set(system_test_seconds 900)
endif()

# A test that installs the npm packages of this folder, at its first run and after a change. Tests that need
# them have it as their fixture.
function(gavel_npm_packages name label)
  gavel_test(${name}
    COMMAND sh -c "test node_modules/.package-lock.json -nt package-lock.json || \
                   '${NPM_PROGRAM}' ci --no-audit --no-fund"
    WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
  set_tests_properties(${name} PROPERTIES LABELS ${label} TIMEOUT 300 FIXTURES_SETUP ${name})
endfunction()

# Stands for a test that this machine cannot run.
function(gavel_skipped_test name label reason)
  gavel_test(${name} COMMAND sh -c "echo 'skipped: ${reason}'; exit 77")
  set_tests_properties(${name} PROPERTIES LABELS ${label} SKIP_RETURN_CODE 77)
endfunction()

add_subdirectory(accounts)
add_subdirectory(common)
add_subdirectory(compose)
add_subdirectory(contract)
add_subdirectory(evaluation)
add_subdirectory(bidding)
add_subdirectory(history)
add_subdirectory(notifier)
add_subdirectory(frontend)
add_subdirectory(fuzz)
add_subdirectory(http)
add_subdirectory(web)
add_subdirectory(mail)
add_subdirectory(browser)
add_subdirectory(clients)
add_subdirectory(system)
add_subdirectory(auction)
add_subdirectory(auction/rules)
add_subdirectory(gateway)
add_subdirectory(raft)
add_subdirectory(table_log)
add_subdirectory(scripts)
add_subdirectory(simulation)
add_subdirectory(two_phase_commit)
add_subdirectory(node)
add_subdirectory(runner)
add_subdirectory(releases)
