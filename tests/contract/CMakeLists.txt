gavel_unit_test(contract_test
  SOURCES auction_document_test.cpp event_test.cpp event_facts_test.cpp feed_follower_test.cpp input_test.cpp
          bid_list_test.cpp generations_test.cpp names_test.cpp notice_test.cpp person_test.cpp
          schema_test.cpp search_test.cpp request_check_test.cpp
  LINKS gavel_contract)
