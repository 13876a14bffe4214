# Bundles the dashboard; the build runs it as a script (frontend/CMakeLists.txt).
#
#   SOURCES    frontend/static
#   BUNDLE     the folder that it fills. Scripts and styles go to assets/, with a hash in each name.
#   EMBEDDING  the source file that it writes for that folder
#   ESBUILD    the program
cmake_minimum_required(VERSION 4.4)
include(${CMAKE_CURRENT_LIST_DIR}/embed.cmake)

file(GLOB entries RELATIVE ${SOURCES} ${SOURCES}/app.js ${SOURCES}/entries/*.js ${SOURCES}/styles/*.css)
# These keep their names: browsers, the manual or the server look for them.
file(GLOB copied RELATIVE ${SOURCES} ${SOURCES}/*.svg ${SOURCES}/*.png ${SOURCES}/*.webmanifest
     ${SOURCES}/fonts/*.woff2 ${SOURCES}/texts/*.json ${SOURCES}/texts/staff/*.json)
list(APPEND copied service_worker.js styles/page.css styles/tokens.css)

file(REMOVE_RECURSE ${BUNDLE})
# scripts/lint checks the sources against the supported browsers, so their syntax stays as it is.
execute_process(
  COMMAND ${ESBUILD} ${entries} --bundle --splitting --format=esm --target=es2022 --minify --charset=utf8
          --sourcemap --external:*.woff2 --entry-names=[name]-[hash] --chunk-names=shared-[hash]
          --outdir=${BUNDLE}/assets --log-level=warning
  WORKING_DIRECTORY ${SOURCES} COMMAND_ERROR_IS_FATAL ANY)
# Only developers load the maps, so the executable has only their compressed form.
file(GLOB maps ${BUNDLE}/assets/*.map)
execute_process(COMMAND gzip --no-name --best ${maps} COMMAND_ERROR_IS_FATAL ANY)
foreach(path IN LISTS copied)
  configure_file(${SOURCES}/${path} ${BUNDLE}/${path} COPYONLY)
endforeach()

file(READ ${SOURCES}/index.html page)

# The minifier could give this script a syntax that old browsers do not know.
file(SHA256 ${SOURCES}/old_browser.js hash)
string(SUBSTRING ${hash} 0 8 hash)
configure_file(${SOURCES}/old_browser.js ${BUNDLE}/assets/old_browser-${hash}.js COPYONLY)
string(REPLACE "\"old_browser.js\"" "\"assets/old_browser-${hash}.js\"" page "${page}")

set(names "{}")
foreach(entry IN LISTS entries)
  get_filename_component(name ${entry} NAME_WE)
  get_filename_component(ending ${entry} EXT)
  file(GLOB output RELATIVE ${BUNDLE} ${BUNDLE}/assets/${name}-*${ending})
  string(REGEX MATCH "  <[^\n]*\"${entry}\"[^\n]*\n" tag "${page}")
  if(NOT tag)
    string(JSON names SET "${names}" ${entry} "\"${output}\"")
    continue()
  endif()
  # Code that several entries import is in shared files. If an entry has nothing but their imports,
  # the page names them in its place, which saves a round trip.
  file(READ ${BUNDLE}/${output} code)
  if(code MATCHES "^(import\"[^\"]+\";)+\n//#")
    string(REGEX MATCHALL "shared-[A-Z0-9]+\\.js" output "${code}")
    list(TRANSFORM output PREPEND assets/)
  endif()
  set(tags "")
  foreach(path IN LISTS output)
    string(REPLACE "\"${entry}\"" "\"${path}\"" one "${tag}")
    string(APPEND tags "${one}")
  endforeach()
  string(REPLACE "${tag}" "${tags}" page "${page}")
endforeach()
string(REGEX REPLACE "[ \n]" "" names "${names}")
string(REPLACE "id=\"files\">{}" "id=\"files\">${names}" page "${page}")
file(WRITE ${BUNDLE}/index.html "${page}")

# The server would otherwise compress these files at each start.
file(GLOB_RECURSE plain ${BUNDLE}/*.js ${BUNDLE}/*.css ${BUNDLE}/*.json)
execute_process(COMMAND gzip --keep --no-name --best ${plain} COMMAND_ERROR_IS_FATAL ANY)

file(GLOB_RECURSE paths RELATIVE ${BUNDLE} ${BUNDLE}/*)
gavel_write_embedding(${EMBEDDING} gavel::frontend ${BUNDLE} ${paths})
file(TOUCH ${EMBEDDING})  # its text stays the same if only a copied file has changed
