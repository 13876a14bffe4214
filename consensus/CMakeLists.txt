# A core links common/base, and libdeflate for its checksum; its driver links the rest of common.
gavel_library(gavel_raft NORMAL FOLDER raft LINKS gavel_base PkgConfig::libdeflate)
gavel_library(gavel_raft_driver LIGHT FOLDER raft/driver
  LINKS gavel_raft gavel_http_client gavel_storage ZLIB::ZLIB)
gavel_library(gavel_table_log NORMAL FOLDER table_log LINKS gavel_base)
gavel_library(gavel_table_log_driver LIGHT FOLDER table_log/driver
  LINKS gavel_table_log gavel_http_client gavel_log gavel_postgres)
gavel_library(gavel_two_phase LIGHT FOLDER two_phase_commit LINKS gavel_base)
gavel_library(gavel_two_phase_driver LIGHT FOLDER two_phase_commit/driver
  LINKS gavel_two_phase gavel_http_client)
