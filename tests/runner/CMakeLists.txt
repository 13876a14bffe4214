gavel_unit_test(runner_test CONCURRENT
  SOURCES auction_node_test.cpp backup_folder_test.cpp metrics_handler_test.cpp settings_test.cpp
          settings_file_test.cpp setup_test.cpp house_settings_test.cpp leader_wait_test.cpp
          later_state_test.cpp off_site_test.cpp
          off_site_retention_test.cpp off_site_schedule_test.cpp
  LINKS gavel_runner)
