gavel_unit_test(raft_test
  SOURCES cluster.cpp codec_test.cpp joint_consensus_test.cpp paper_test.cpp progress_test.cpp
          quorum_test.cpp transcript_test.cpp suspicion_test.cpp ../simulation/describe.cpp
  LINKS gavel_raft)
target_compile_definitions(raft_test PRIVATE RAFT_TESTDATA="${CMAKE_CURRENT_SOURCE_DIR}/testdata")

# The driver's parts, which may use common; the tests above link the core alone.
gavel_unit_test(raft_driver_test
  SOURCES driver/node_cluster.cpp driver/peer_links_test.cpp driver/raft_driver_test.cpp
          driver/raft_node_test.cpp driver/failover_test.cpp
  LINKS gavel_raft_driver gavel_host)
gavel_unit_test(raft_storage_test
  SOURCES sqlite_raft_storage_test.cpp raft_storage_power_loss_test.cpp snapshot_writer_test.cpp
          ${PROJECT_SOURCE_DIR}/tests/support/power_loss_vfs.cpp
  LINKS gavel_raft_driver)
