gavel_compile_alone(
    log/archive_test.cpp log/auction_house_test.cpp log/event_feed_test.cpp
    lots/auction_handler_test.cpp lots/rules_input_test.cpp proofs/daily_heads_test.cpp)
gavel_unit_test(auction_test
  SOURCES
    accounts/accounts_handler_test.cpp accounts/authorization_test.cpp
    accounts/record_store_test.cpp bids/refused_bids_test.cpp bids/rival_bids_test.cpp
    book/auction_book_test.cpp book/command_test.cpp book/idempotency_test.cpp
    book/key_batches_test.cpp log/auction_house_test.cpp log/event_feed_test.cpp
    log/feed_values_test.cpp lots/auction_handler_test.cpp lots/image_file_test.cpp
    lots/image_library_test.cpp lots/rules_input_test.cpp proofs/proof_answers_test.cpp
    proofs/receipt_answers_test.cpp transactions/ballots_test.cpp
    transactions/repeated_writes_test.cpp transactions/transactions_test.cpp
  LINKS gavel_auction gavel_host)
target_compile_definitions(auction_test PRIVATE
  GAVEL_AUCTION_FIXTURES="${CMAKE_CURRENT_SOURCE_DIR}/fixtures")

# Auctions with rules.
gavel_unit_test(ruled_auction_test
  SOURCES
    accounts/accounts_test.cpp accounts/people_book_test.cpp bids/admission_test.cpp
    book/format_test.cpp log/archive_test.cpp log/clock_offset_test.cpp lots/edit_test.cpp
    lots/extension_test.cpp lots/ruled_book_properties_test.cpp lots/ruled_book_test.cpp
    lots/settlement_test.cpp proofs/daily_heads_test.cpp proofs/proof_test.cpp
  LINKS gavel_auction gavel_host)

gavel_unit_test(sale_test
  SOURCES
    accounts/merging_test.cpp accounts/persons_test.cpp bids/live_editions_test.cpp
    bids/live_properties_test.cpp bids/live_test.cpp book/outcome_cases_test.cpp
    gifts/corrected_gifts_test.cpp gifts/gift_receipts_test.cpp guests/guests_test.cpp
    invoices/delivery_test.cpp invoices/invoices_test.cpp invoices/ledger_archive_test.cpp
    invoices/reductions_test.cpp items/included_tax_test.cpp items/items_test.cpp
    log/outages_test.cpp log/restore_wait_test.cpp lots/copies_test.cpp lots/corrections_test.cpp
    lots/lot_fields_test.cpp mails/event_mails_test.cpp payments/paid_bills_test.cpp
    payments/paid_lots_test.cpp payments/payments_test.cpp payments/undoing_test.cpp
    proofs/dishonest_house_test.cpp proofs/secret_amounts_test.cpp sales/catalogue_changes_test.cpp
    sales/presentation_test.cpp sales/raised_test.cpp sales/sale_properties_test.cpp
    sales/sales_test.cpp sales/schedules_test.cpp tickets/seats_test.cpp
  LINKS gavel_auction gavel_host)

gavel_unit_test(cards_test
  SOURCES
    cards/card_refusals_test.cpp cards/cards_test.cpp cards/found_money_test.cpp
    cards/saved_cards_test.cpp items/purchases_test.cpp
  LINKS gavel_auction_cards)

# scripts/test --label book
set(book_tests auction_test ruled_auction_test sale_test cards_test)
add_custom_target(book_tests DEPENDS ${book_tests})
set_property(TEST ${book_tests} APPEND PROPERTY LABELS book)
