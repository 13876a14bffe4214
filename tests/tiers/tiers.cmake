# Reads tiers.txt. A plain `ctest` runs the basic tier, and `ctest -C all` selects from all tests.
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${CMAKE_CURRENT_LIST_DIR}/tiers.txt)
file(STRINGS ${CMAKE_CURRENT_LIST_DIR}/tiers.txt lines REGEX "^[^#]")
list(FILTER lines EXCLUDE REGEX "^paths:")
foreach(line IN LISTS lines)
  if(line MATCHES "^\\[(basic|full|campaign [a-z]+)\\]$")
    string(REPLACE " " ";" tier ${CMAKE_MATCH_1})
  elseif(line MATCHES "^([a-z0-9_]+) +([0-9]+)$")
    set(tier_of_${CMAKE_MATCH_1} ${tier})
    set(seconds_of_${CMAKE_MATCH_1} ${CMAKE_MATCH_2})
  else()
    message(FATAL_ERROR "tiers.txt: neither a section, nor a test with its seconds: ${line}")
  endif()
endforeach()

# The programs that the basic tier runs, besides the unit tests. scripts/test compiles only these for it.
add_custom_target(basic_programs)
add_dependencies(basic_programs gavel)

# Takes the place of add_test(NAME ...). A plain ctest also leaves out the tests whose packages are
# missing (scripts/cmake/packages.cmake).
function(gavel_test name)
  set(selection)
  list(JOIN tests_without_packages "|" left_out)
  if(NOT "${tier_of_${name}}" STREQUAL "basic" OR (left_out AND name MATCHES "${left_out}"))
    set(selection CONFIGURATIONS all)
  endif()
  cmake_parse_arguments(PARSE_ARGV 1 ARG "" "" "")  # keeps a semicolon within an argument
  add_test(NAME ${name} ${selection} ${ARG_UNPARSED_ARGUMENTS})
  if(DEFINED tier_of_${name})
    cmake_language(EVAL CODE "cmake_language(DEFER CALL gavel_assign_tier ${name})")
  endif()
endfunction()

# Gives a test the labels of its section, and its duration as its cost. It runs at the end of the test's
# folder, after the test has received its other labels.
function(gavel_assign_tier name)
  set_property(TEST ${name} APPEND PROPERTY LABELS ${tier_of_${name}})
  set_property(TEST ${name} PROPERTY COST ${seconds_of_${name}})
endfunction()

# ctest repeats the warning about missing packages.
if(left_out_message)
  file(CONFIGURE OUTPUT left_out.cmake CONTENT "message([[${left_out_message}]])\n")
  set_property(DIRECTORY PROPERTY TEST_INCLUDE_FILES ${CMAKE_CURRENT_BINARY_DIR}/left_out.cmake)
endif()
