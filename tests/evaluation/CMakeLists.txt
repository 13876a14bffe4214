# The measuring tools report the faults of bad servers, and every benchmark works.
gavel_test(benchmark_client
  COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/test_benchmark_client.py)
gavel_test(response_times
  COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/test_response_times.py)
gavel_test(load_generator
  COMMAND ${Python3_EXECUTABLE} ${PROJECT_SOURCE_DIR}/tests/system/tools/test_load_generator.py)
gavel_test(run_benchmarks_quick
  COMMAND ${PROJECT_SOURCE_DIR}/evaluation/run_benchmarks --quick --no-build
          --build ${CMAKE_BINARY_DIR})
set_tests_properties(benchmark_client load_generator response_times PROPERTIES LABELS evaluation TIMEOUT 300
  ENVIRONMENT "TOOLS=$<TARGET_FILE_DIR:load_generator>")
set_tests_properties(run_benchmarks_quick PROPERTIES LABELS evaluation TIMEOUT 600 PROCESSORS 2)

gavel_test(large_inputs COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/test_large_inputs.py)
set_tests_properties(large_inputs PROPERTIES LABELS evaluation TIMEOUT 300
  ENVIRONMENT "GAVEL_BIN=$<TARGET_FILE:gavel>")

gavel_test(feature_sizes_quick
  COMMAND ${Python3_EXECUTABLE} ${PROJECT_SOURCE_DIR}/evaluation/feature_sizes.py $<TARGET_FILE:gavel>
          --guests 30 --lots 40)
set_tests_properties(feature_sizes_quick PROPERTIES LABELS evaluation TIMEOUT 600)
