gavel_library(gavel_base NORMAL FOLDER base
  LINKS OpenSSL::Crypto nlohmann_json::nlohmann_json $<COMPILE_ONLY:PkgConfig::icu>)
gavel_library(gavel_zones LIGHT FOLDER zones LINKS ${CCTZ_LIBRARY})
gavel_library(gavel_formats LIGHT FOLDER formats
  LINKS gavel_base PkgConfig::qrencode ${ICAL_LIBRARY} ${PNG_LIBRARY})
gavel_library(gavel_logging LIGHT FOLDER logging LINKS gavel_base spdlog::spdlog)
gavel_library(gavel_runtime NORMAL FOLDER runtime LINKS gavel_base gavel_logging)
gavel_library(gavel_log NORMAL FOLDER log LINKS gavel_runtime)
gavel_library(gavel_metrics NORMAL FOLDER metrics LINKS PkgConfig::prometheus)
gavel_library(gavel_storage NORMAL FOLDER storage
  LINKS gavel_base gavel_logging SQLite3::SQLite3 PkgConfig::zstd)
gavel_library(gavel_http NORMAL FOLDER http http/routing http/tracing
  LINKS gavel_base gavel_logging gavel_metrics gavel_runtime ZLIB::ZLIB PkgConfig::libdeflate
        CURL::libcurl)
gavel_library(gavel_texts LIGHT FOLDER texts LINKS gavel_http gavel_zones PkgConfig::icu)
gavel_library(gavel_http_tls NORMAL FOLDER http/tls LINKS gavel_base gavel_logging OpenSSL::SSL)
gavel_library(gavel_http_client NORMAL FOLDER http/client LINKS gavel_http gavel_http_tls)
gavel_library(gavel_http_server NORMAL FOLDER http/server LINKS gavel_http gavel_http_tls)
gavel_library(gavel_host LIGHT FOLDER host LINKS gavel_http_client gavel_http_server gavel_storage)
gavel_library(gavel_programs LIGHT FOLDER programs LINKS gavel_runtime)
gavel_library(gavel_postgres LIGHT FOLDER postgres LINKS gavel_http PkgConfig::libpq)
gavel_library(gavel_web LIGHT FOLDER web
  LINKS gavel_http_client PkgConfig::cpp_httplib OpenSSL::SSL CURL::libcurl)
gavel_library(gavel_mail LIGHT FOLDER mail LINKS gavel_http_client gavel_web CURL::libcurl)
