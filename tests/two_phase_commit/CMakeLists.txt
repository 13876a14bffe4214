gavel_unit_test(two_phase_test
  SOURCES coordinator_test.cpp driver/coordinator_service_test.cpp
          driver/connection_queue_test.cpp driver/participant_handler_test.cpp
  LINKS gavel_two_phase_driver)
