gavel_unit_test(accounts_test
  SOURCES accounts_store_test.cpp accounts_service_test.cpp sign_in_test.cpp mailed_link_test.cpp
          mails_test.cpp provider_test.cpp codes_test.cpp alarms_test.cpp
  LINKS gavel_accounts gavel_auction gavel_host)
