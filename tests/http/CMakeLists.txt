gavel_compile_alone(batching_test.cpp http_server_test.cpp http_service_client_test.cpp
  response_parser_test.cpp service_client_test.cpp tls_connection_test.cpp trace_test.cpp)
gavel_unit_test(http_test CONCURRENT
  SOURCES
    headers_test.cpp caller_test.cpp json_request_test.cpp json_request_handler_test.cpp response_test.cpp
    piece_stream_test.cpp compression_test.cpp static_files_test.cpp url_test.cpp request_parser_test.cpp response_parser_test.cpp
    network_address_test.cpp request_guard_test.cpp client_limits_test.cpp middleware_test.cpp
    http_connection_test.cpp http_server_test.cpp response_sends_test.cpp
    service_client_test.cpp http_service_client_test.cpp cluster_service_client_test.cpp
    batching_test.cpp tls_session_test.cpp tls_connection_test.cpp trace_test.cpp
    preferences_test.cpp request_tasks_test.cpp cluster_view_test.cpp name_cache_test.cpp
    address_race_test.cpp unreadable_response_test.cpp
  LINKS gavel_http_client gavel_http_server PkgConfig::cpp_httplib)
if(GAVEL_SANITIZE)
  target_compile_definitions(http_test PRIVATE GAVEL_SANITIZED)
endif()
