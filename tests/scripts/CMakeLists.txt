# The checks of the scripts and of CI fail when they should.
foreach(name api_generators api_routes campaigns configure lint mutants outcome_codes page_types results texts toolchain)
  gavel_test(scripts_${name} COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/test_${name}.py)
  set_tests_properties(scripts_${name} PROPERTIES LABELS lint TIMEOUT 600 SKIP_RETURN_CODE 77)
endforeach()
set_tests_properties(scripts_lint PROPERTIES TIMEOUT 1200)  # clang-tidy is slow beside other tests

if(is_release)  # other builds have other tests
  gavel_test(scripts_tiers COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/test_tiers.py)
  set_tests_properties(scripts_tiers PROPERTIES
    LABELS lint TIMEOUT 120 ENVIRONMENT GAVEL_BUILD=${CMAKE_BINARY_DIR})
endif()

# It compiles Gavel and runs the basic tier in a container, so nothing runs beside it.
gavel_test(plain_build COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/test_plain_build.py)
set_tests_properties(plain_build PROPERTIES TIMEOUT 7200 RUN_SERIAL ON SKIP_RETURN_CODE 77)
