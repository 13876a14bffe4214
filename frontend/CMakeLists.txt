# The executable has the dashboard as a bundle; scripts/cmake/bundle.cmake makes it.
file(GLOB_RECURSE sources CONFIGURE_DEPENDS static/*)
set(bundler ${PROJECT_SOURCE_DIR}/scripts/cmake/bundle.cmake)
set(embedding ${CMAKE_CURRENT_BINARY_DIR}/gavel_dashboard.cpp)
# A deleted source changes this list, and so the bundle.
file(CONFIGURE OUTPUT sources.txt CONTENT "${sources}")
add_custom_command(OUTPUT ${embedding}
  DEPENDS ${sources} ${CMAKE_CURRENT_BINARY_DIR}/sources.txt ${bundler}
  COMMAND ${CMAKE_COMMAND} -DESBUILD=${ESBUILD} -DSOURCES=${CMAKE_CURRENT_SOURCE_DIR}/static
          -DBUNDLE=${CMAKE_CURRENT_BINARY_DIR}/bundle -DEMBEDDING=${embedding} -P ${bundler}
  COMMENT "Bundling the dashboard" VERBATIM)
gavel_embedding_library(gavel_dashboard ${embedding})

# It also has the manual, which scripts/cmake/manual.cmake renders.
file(GLOB_RECURSE pages CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/docs/* manual/*)
list(APPEND pages ${PROJECT_SOURCE_DIR}/CHANGELOG.md)
set(renderer ${PROJECT_SOURCE_DIR}/scripts/cmake/manual.cmake)
set(embedding ${CMAKE_CURRENT_BINARY_DIR}/gavel_manual.cpp)
file(CONFIGURE OUTPUT pages.txt CONTENT "${pages}")
add_custom_command(OUTPUT ${embedding}
  DEPENDS ${pages} ${CMAKE_CURRENT_BINARY_DIR}/pages.txt ${renderer}
  COMMAND ${CMAKE_COMMAND} -DCMARK_GFM=${CMARK_GFM} -DROOT=${PROJECT_SOURCE_DIR}
          -DMANUAL=${CMAKE_CURRENT_BINARY_DIR}/manual -DEMBEDDING=${embedding} -P ${renderer}
  COMMENT "Rendering the manual" VERBATIM)
gavel_embedding_library(gavel_manual ${embedding})

gavel_library(gavel_frontend MIXED FOLDER .
  LINKS gavel_http_client gavel_texts gavel_zones gavel_dashboard gavel_manual)
