# Fuzz targets, for clang's libFuzzer: scripts/fuzz builds them with everything instrumented and
# lets them search. In a build with sanitizers a few seconds of each are a test.
if(NOT CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
  return()
endif()

function(gavel_fuzz_target name)
  cmake_parse_arguments(ARG "" "" "LINKS" ${ARGN})
  set(target fuzz_${name})
  add_executable(${target} EXCLUDE_FROM_ALL ${name}.cpp)
  # This option does not fit the precompiled headers.
  target_compile_options(${target} PRIVATE -fsanitize=fuzzer-no-link)
  target_link_options(${target} PRIVATE -fsanitize=fuzzer)
  target_link_libraries(${target} PRIVATE ${ARG_LINKS})
  add_dependencies(fuzz_targets ${target})
  if(GAVEL_SANITIZE MATCHES "address")
    add_dependencies(unit_tests ${target})
    # The kept inputs come first. The search differs between runs, also with one seed.
    gavel_test(${target}
      COMMAND ${target} -seed=1 -max_total_time=5 -print_final_stats=0 -verbosity=0
              -dict=${CMAKE_CURRENT_SOURCE_DIR}/${name}.dict
              ${CMAKE_CURRENT_BINARY_DIR}/${name}_found
              ${CMAKE_CURRENT_SOURCE_DIR}/corpus/${name})
    file(MAKE_DIRECTORY ${CMAKE_CURRENT_BINARY_DIR}/${name}_found)
    set_tests_properties(${target} PROPERTIES LABELS unit TIMEOUT 300)
  endif()
endfunction()
add_custom_target(fuzz_targets)

gavel_fuzz_target(http_framing LINKS gavel_http_client gavel_http_server)
gavel_fuzz_target(routes
  LINKS gavel_gateway gavel_auction gavel_bidding gavel_history gavel_notifier gavel_accounts
        gavel_host)
gavel_fuzz_target(api_request LINKS gavel_contract)
gavel_fuzz_target(bid_receipt LINKS gavel_auction_proofs)
gavel_fuzz_target(feed_page LINKS gavel_contract)
gavel_fuzz_target(image_file LINKS gavel_auction_attachments gavel_host)
gavel_fuzz_target(mailed_link LINKS gavel_accounts gavel_host)
gavel_fuzz_target(packed_bytes LINKS gavel_auction_book)
gavel_fuzz_target(paragraphs LINKS gavel_texts)
gavel_fuzz_target(person_record LINKS gavel_auction_attachments gavel_host)
gavel_fuzz_target(raft_membership LINKS gavel_raft)
gavel_fuzz_target(raft_message LINKS gavel_raft)
gavel_fuzz_target(restic_output LINKS gavel_backup_jobs)
gavel_fuzz_target(settings_file LINKS gavel_runner)
gavel_fuzz_target(stripe_input LINKS gavel_auction_cards gavel_host)
