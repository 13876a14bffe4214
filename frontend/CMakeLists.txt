file(GLOB_RECURSE sources CONFIGURE_DEPENDS static/*)
gavel_embed_generated(gavel_dashboard gavel::frontend bundle
  SCRIPT bundle_dashboard.py ${ESBUILD} SOURCES ${sources} COMMENT "Bundling the dashboard")

file(GLOB_RECURSE pages CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/docs/* manual/*)
gavel_embed_generated(gavel_manual gavel::frontend::manual manual
  SCRIPT render_manual.py ${CMARK_GFM} SOURCES ${pages} ${PROJECT_SOURCE_DIR}/CHANGELOG.md
  COMMENT "Rendering the manual")

gavel_library(gavel_frontend MIXED FOLDER .
  LINKS gavel_http_client gavel_texts gavel_zones gavel_dashboard gavel_manual)
