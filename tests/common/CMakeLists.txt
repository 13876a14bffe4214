file(GLOB tests CONFIGURE_DEPENDS RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} *_test.cpp)
gavel_compile_alone(log_clock_test.cpp)
gavel_unit_test(common_test CONCURRENT
  SOURCES ${tests} ${PROJECT_SOURCE_DIR}/tests/support/power_loss_vfs.cpp
  LINKS gavel_contract gavel_storage gavel_runtime gavel_base gavel_log gavel_texts)

gavel_test(architecture_test
  COMMAND ${Python3_EXECUTABLE} ${PROJECT_SOURCE_DIR}/tests/architecture_test.py
          ${PROJECT_SOURCE_DIR})
set_tests_properties(architecture_test PROPERTIES LABELS unit TIMEOUT 120
  SKIP_REGULAR_EXPRESSION "\nOK \\(skipped=")
