# It compiles Gavel in an image and runs fourteen containers, so nothing runs beside it.
gavel_test(compose COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/compose_test)
set_tests_properties(compose PROPERTIES
  LABELS compose TIMEOUT 3600 RUN_SERIAL ON SKIP_RETURN_CODE 77 FIXTURES_REQUIRED browser_packages)
