# The measuring tools report the faults of bad servers, and every benchmark works.
add_custom_target(benchmark_tools ALL
  DEPENDS load_generator subscriber_swarm guest_swarm bare_http_server)
add_test(NAME benchmark_client
  COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/test_benchmark_client.py)
add_test(NAME response_times
  COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/test_response_times.py)
add_test(NAME load_generator
  COMMAND ${Python3_EXECUTABLE} ${PROJECT_SOURCE_DIR}/tests/system/test_load_generator.py)
add_test(NAME run_benchmarks_quick
  COMMAND ${PROJECT_SOURCE_DIR}/evaluation/run_benchmarks --quick --no-build
          --build ${CMAKE_BINARY_DIR})
set_tests_properties(benchmark_client load_generator response_times PROPERTIES LABELS evaluation TIMEOUT 300
  ENVIRONMENT "TOOLS=$<TARGET_FILE_DIR:load_generator>")
set_tests_properties(run_benchmarks_quick PROPERTIES LABELS evaluation TIMEOUT 600 PROCESSORS 2)

add_test(NAME large_inputs COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/test_large_inputs.py)
set_tests_properties(large_inputs PROPERTIES LABELS evaluation TIMEOUT 300
  ENVIRONMENT "GAVEL_BIN=$<TARGET_FILE:gavel>")
