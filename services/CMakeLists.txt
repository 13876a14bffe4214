gavel_library(gavel_contract FOLDER contract
  LINKS gavel_http_client gavel_storage PkgConfig::utf8proc)

gavel_library(gavel_auction_rules FOLDER auction/rules LINKS gavel_base)
gavel_library(gavel_auction_book FOLDER auction/book auction/book/format auction/book/ledger
  LINKS gavel_auction_rules gavel_contract)
gavel_library(gavel_auction_proofs FOLDER auction/proofs LINKS gavel_auction_book)
gavel_library(gavel_auction_house FOLDER auction/house
  LINKS gavel_auction_proofs gavel_log)
gavel_library(gavel_auction_attachments FOLDER auction/attachments LINKS gavel_auction_house)
gavel_library(gavel_auction FOLDER auction/api auction/api/invoices auction/api/resources
  LINKS gavel_auction_attachments gavel_zones)

gavel_library(gavel_accounts FOLDER accounts accounts/release_0_2
  LINKS gavel_contract gavel_mail gavel_web gavel_zones)
gavel_library(gavel_bidding FOLDER bidding LINKS gavel_contract)
gavel_library(gavel_history FOLDER history LINKS gavel_contract)
gavel_library(gavel_notifier FOLDER notifier LINKS gavel_contract gavel_web)

gavel_embed(gavel_documentation gavel::gateway ${CMAKE_CURRENT_SOURCE_DIR}/gateway openapi.json docs/*)
gavel_library(gavel_gateway FOLDER gateway gateway/routes gateway/accounts gateway/stream
  LINKS gavel_contract gavel_documentation PkgConfig::qrencode)

if(GAVEL_TESTS)
  target_compile_definitions(gavel_auction_book PUBLIC GAVEL_MUTANTS)
  target_compile_definitions(gavel_notifier PUBLIC GAVEL_MUTANTS)
endif()

# Only these four libraries put folders together.
gavel_library(gavel_backup FOLDER backup backup/release_0_1
  LINKS gavel_auction_attachments gavel_raft_driver gavel_table_log_driver gavel_host)
gavel_library(gavel_node FOLDER node
  LINKS gavel_auction gavel_backup gavel_gateway gavel_two_phase_driver)
gavel_library(gavel_compatibility FOLDER compatibility LINKS gavel_auction gavel_raft_driver)
gavel_embed(gavel_catalogue gavel::demo ${PROJECT_SOURCE_DIR}/evaluation/catalogue *)
gavel_library(gavel_runner FOLDER runner
  LINKS gavel_catalogue gavel_compatibility
        gavel_node gavel_accounts gavel_bidding gavel_history gavel_notifier gavel_frontend)
target_compile_definitions(gavel_runner PUBLIC GAVEL_VERSION="${PROJECT_VERSION}")

add_executable(gavel runner/main.cpp)
target_link_libraries(gavel PRIVATE gavel_runner CLI11::CLI11 ${GAVEL_MALLOC})
set_target_properties(gavel PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR})
install(TARGETS gavel)
