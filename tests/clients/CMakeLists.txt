# Linters and a generated client check the description of the API.
# Stripe's package checks card payments.
gavel_npm_packages(client_packages system)

gavel_test(system_clients COMMAND ${NODE_PROGRAM} --test openapi.test.mjs
  WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
gavel_test(system_cards COMMAND ${NODE_PROGRAM} --test cards.test.mjs
  WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
gavel_test(system_saved_cards COMMAND ${NODE_PROGRAM} --test saved_cards.test.mjs
  WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
set_tests_properties(system_clients system_cards system_saved_cards
  PROPERTIES LABELS system TIMEOUT ${system_test_seconds} SKIP_RETURN_CODE 77
  FIXTURES_REQUIRED client_packages ENVIRONMENT "GAVEL_BIN=${tested_gavel}")
