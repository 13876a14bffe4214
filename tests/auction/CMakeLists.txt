gavel_compile_alone(event_feed_test.cpp rules_input_test.cpp auction_house_test.cpp auction_handler_test.cpp daily_heads_test.cpp archive_test.cpp)
gavel_unit_test(auction_test
  SOURCES auction_book_test.cpp idempotency_test.cpp key_batches_test.cpp
          transactions_test.cpp ballots_test.cpp lock_queue_test.cpp command_test.cpp
          auction_house_test.cpp event_feed_test.cpp
          auction_handler_test.cpp proof_answers_test.cpp receipt_answers_test.cpp refused_bids_test.cpp
          rules_input_test.cpp authorization_test.cpp accounts_handler_test.cpp
          image_file_test.cpp image_library_test.cpp record_store_test.cpp
          feed_values_test.cpp rival_bids_test.cpp
  LINKS gavel_auction gavel_host)
target_compile_definitions(auction_test PRIVATE
  GAVEL_AUCTION_FIXTURES="${CMAKE_CURRENT_SOURCE_DIR}/fixtures")

# Auctions with rules.
gavel_unit_test(ruled_auction_test
  SOURCES ruled_book_test.cpp ruled_book_properties_test.cpp proof_test.cpp
          daily_heads_test.cpp admission_test.cpp accounts_test.cpp
          clock_offset_test.cpp extension_test.cpp edit_test.cpp settlement_test.cpp
          archive_test.cpp format_test.cpp people_book_test.cpp
  LINKS gavel_auction gavel_host)

gavel_unit_test(sale_test
  SOURCES ledger_archive_test.cpp items_test.cpp payments_test.cpp
          live_test.cpp live_properties_test.cpp
          sales_test.cpp corrections_test.cpp invoices_test.cpp sale_properties_test.cpp
          lot_fields_test.cpp secret_amounts_test.cpp merging_test.cpp persons_test.cpp
          gift_receipts_test.cpp reductions_test.cpp guests_test.cpp corrected_gifts_test.cpp
          event_mails_test.cpp paid_bills_test.cpp paid_lots_test.cpp undoing_test.cpp included_tax_test.cpp
          raised_test.cpp catalogue_changes_test.cpp
          live_editions_test.cpp outcome_cases_test.cpp presentation_test.cpp seats_test.cpp
          dishonest_house_test.cpp copies_test.cpp restore_wait_test.cpp delivery_test.cpp
          outages_test.cpp schedules_test.cpp
  LINKS gavel_auction_house)

gavel_unit_test(cards_test SOURCES cards_test.cpp saved_cards_test.cpp card_refusals_test.cpp
  found_money_test.cpp purchases_test.cpp
  LINKS gavel_auction_cards)

# scripts/test --label book
set(book_tests auction_test ruled_auction_test sale_test cards_test)
add_custom_target(book_tests DEPENDS ${book_tests})
set_property(TEST ${book_tests} APPEND PROPERTY LABELS book)
