gavel_embed(gavel_mail_texts gavel::mail_files ${CMAKE_CURRENT_SOURCE_DIR}/contract/texts *.json)
# The OpenAPI document, and the schemas of its requests, are generated from the parts in contract/api.
block()
  set(generator ${PROJECT_SOURCE_DIR}/scripts/api_document.py)
  set(of_requests ${PROJECT_SOURCE_DIR}/scripts/api_requests.py)
  set(folder ${CMAKE_CURRENT_BINARY_DIR})
  file(GLOB parts CONFIGURE_DEPENDS contract/api/*.json)
  add_custom_command(OUTPUT ${folder}/openapi.json DEPENDS ${generator} ${parts}
    COMMAND ${Python3_EXECUTABLE} ${generator} ${folder} COMMENT "Joining the OpenAPI document" VERBATIM)
  add_custom_command(OUTPUT ${folder}/operations.cpp DEPENDS ${generator} ${of_requests} ${parts}
    COMMAND ${Python3_EXECUTABLE} -B ${of_requests} ${folder} COMMENT "Translating the schemas of requests" VERBATIM)
  gavel_write_embedding(${folder}/gavel_api_document.cpp gavel::api ${folder} openapi.json)
  set_source_files_properties(${folder}/gavel_api_document.cpp PROPERTIES
    OBJECT_DEPENDS ${folder}/openapi.json)
  gavel_embedding_library(gavel_api_document ${folder}/gavel_api_document.cpp)
  target_sources(gavel_api_document PRIVATE ${folder}/operations.cpp)
endblock()
gavel_library(gavel_contract NORMAL FOLDER contract contract/api
  LINKS gavel_api_document gavel_http_client gavel_storage gavel_texts gavel_mail_texts PkgConfig::utf8proc
        gavel_formats)

gavel_library(gavel_auction_rules NORMAL FOLDER auction/rules auction/rules/live LINKS gavel_base)
# In a unit with others, these would need more memory than the scripts allow for one compiler.
gavel_compile_alone(auction/book/format/record.cpp auction/book/snapshot/snapshot.cpp)
gavel_library(gavel_auction_book NORMAL
  FOLDER auction/book auction/book/sale auction/book/sums auction/book/format auction/book/tables
         auction/book/keys auction/book/guests auction/book/journal auction/book/billing
         auction/book/billing/orders auction/book/billing/gift_receipts auction/book/billing/found
         auction/book/billing/invoices auction/book/billing/cards auction/book/decisions
         auction/book/persons auction/book/merging auction/book/snapshot auction/book/invariants
  LINKS gavel_auction_rules gavel_contract gavel_zones)
gavel_library(gavel_auction_lot_json MIXED FOLDER auction/lot_json LINKS gavel_auction_book)
gavel_library(gavel_auction_proofs LIGHT FOLDER auction/proofs LINKS gavel_auction_lot_json)
gavel_library(gavel_auction_house NORMAL FOLDER auction/house
  LINKS gavel_auction_proofs gavel_log)
gavel_library(gavel_auction_attachments LIGHT FOLDER auction/attachments LINKS gavel_auction_house)
gavel_library(gavel_auction_cards LIGHT FOLDER auction/cards auction/cards/restore
  LINKS gavel_auction_attachments gavel_web)
gavel_library(gavel_auction MIXED FOLDER auction/api auction/api/*
  LINKS gavel_auction_cards gavel_zones)

gavel_library(gavel_accounts LIGHT FOLDER accounts accounts/alarms accounts/sign_in accounts/delivery accounts/mails
  accounts/records
  LINKS gavel_contract gavel_mail gavel_web gavel_zones)
gavel_library(gavel_bidding NORMAL FOLDER bidding LINKS gavel_contract)
gavel_library(gavel_history NORMAL FOLDER history LINKS gavel_contract)
# A listed service (settings/service_table.h) defines its library, gavel_FOLDER, in its own folder.
file(GLOB listed_services CONFIGURE_DEPENDS RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} */CMakeLists.txt)
list(TRANSFORM listed_services REPLACE /CMakeLists.txt "")
foreach(folder ${listed_services})
  add_subdirectory(${folder})
endforeach()
list(TRANSFORM listed_services PREPEND gavel_)

gavel_embed(gavel_documentation gavel::gateway ${CMAKE_CURRENT_SOURCE_DIR}/gateway docs/*)
# The callers, audit and limit of each route come from the OpenAPI document.
block(PROPAGATE public_routes)
  set(generator ${PROJECT_SOURCE_DIR}/scripts/api_routes.py)
  set(public_routes ${CMAKE_CURRENT_BINARY_DIR}/public_routes.cpp)
  add_custom_command(OUTPUT ${public_routes} DEPENDS ${generator} gavel_api_document
    COMMAND ${Python3_EXECUTABLE} -B ${generator} openapi.json ${public_routes}
    COMMENT "Listing the gateway's routes" VERBATIM)
endblock()
gavel_library(gavel_gateway MIXED FOLDER gateway gateway/lots gateway/sales gateway/messages gateway/house
  gateway/accounts gateway/health gateway/stream gateway/routes gateway/requests gateway/backend
  SOURCES ${public_routes}
  LINKS gavel_contract gavel_documentation PkgConfig::webp PkgConfig::turbojpeg)

# Only the libraries below put folders together.
gavel_library(gavel_backup LIGHT FOLDER backup backup/origin SOURCES importers/release_0_1/log.cpp
  LINKS gavel_auction_attachments gavel_raft_driver gavel_table_log_driver gavel_host
        PkgConfig::libarchive)
gavel_library(gavel_node LIGHT FOLDER node
  LINKS gavel_auction gavel_backup gavel_gateway gavel_two_phase_driver)
# Without release_0_1/log.cpp, which is a part of gavel_backup because each uses the other.
gavel_library(gavel_importers LIGHT FOLDER importers/release_0_2 importers/release_0_7
  SOURCES importers/release_0_1/decisions.cpp importers/release_0_1/raft_messages.cpp
          importers/release_0_1/transactions.cpp
  LINKS gavel_accounts gavel_auction gavel_raft_driver)
gavel_library(gavel_settings LIGHT FOLDER settings settings/house LINKS gavel_node gavel_accounts)
gavel_library(gavel_backup_jobs LIGHT FOLDER backup/off_site backup/schedule backup/restore backup/volumes
  LINKS gavel_settings gavel_programs)
gavel_library(gavel_setup LIGHT FOLDER setup LINKS gavel_backup_jobs)
gavel_embed(gavel_catalogue gavel::demo ${PROJECT_SOURCE_DIR}/evaluation/catalogue *)
gavel_library(gavel_runner LIGHT FOLDER runner runner/commands runner/data_guard runner/package runner/ports
  LINKS gavel_catalogue gavel_importers gavel_setup
        gavel_node gavel_accounts gavel_bidding gavel_history ${listed_services} gavel_frontend)
target_compile_definitions(gavel_runner PUBLIC GAVEL_VERSION="${PROJECT_VERSION}")

gavel_program(gavel LIGHT SOURCES runner/main.cpp LINKS gavel_runner CLI11::CLI11 ${GAVEL_MALLOC})
set_target_properties(gavel PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR})
install(TARGETS gavel)

# The example of an added participant, built by name or for the tests. It uses nothing of Gavel.
gavel_program(fraud_check NONE SOURCES runner/deploy/fraud_check/fraud_check.cpp
  LINKS PkgConfig::cpp_httplib nlohmann_json::nlohmann_json spdlog::spdlog)
target_include_directories(fraud_check PRIVATE ${PROJECT_SOURCE_DIR})  # for its combined source
