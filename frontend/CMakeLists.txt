gavel_embed(gavel_dashboard gavel::frontend ${CMAKE_CURRENT_SOURCE_DIR}/static *)
gavel_library(gavel_frontend NORMAL FOLDER . LINKS gavel_http_client gavel_dashboard)
