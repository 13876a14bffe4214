gavel_compile_alone(auctions_view_test.cpp gateway_service_test.cpp cluster_status_test.cpp ruled_platform_test.cpp)
gavel_unit_test(gateway_test
  SOURCES auctions_view_test.cpp stream_window_test.cpp
          event_hub_test.cpp lot_streams_test.cpp gzip_copies_test.cpp write_path_test.cpp
          accounts_api_test.cpp audit_queue_test.cpp cluster_status_test.cpp
          cluster_writes_test.cpp operator_link_test.cpp images_api_test.cpp settlement_api_test.cpp
          ruled_platform_test.cpp gateway_service_test.cpp contract_test.cpp go_dialect_test.cpp
          routes/public_routes_test.cpp routes/route_audit_test.cpp verdict_test.cpp
          bidding_detour_test.cpp
  LINKS gavel_accounts gavel_gateway gavel_auction gavel_bidding gavel_history gavel_notifier gavel_host)
target_compile_definitions(gateway_test PRIVATE
  GAVEL_CONTRACT_EXAMPLES="${PROJECT_SOURCE_DIR}/tests/contract/examples.json")

gavel_test(error_codes_test
  COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/error_codes_test.py)
set_tests_properties(error_codes_test PROPERTIES LABELS unit TIMEOUT 60)
