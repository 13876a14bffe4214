# Renders the manual as HTML; the build runs it as a script (frontend/CMakeLists.txt).
#
#   ROOT       the project
#   MANUAL     the folder that it fills
#   EMBEDDING  the source file that it writes for that folder
#   CMARK_GFM  the program
cmake_minimum_required(VERSION 4.4)
include(${CMAKE_CURRENT_LIST_DIR}/embed.cmake)
set(readers organisers/|operators/|api/|contributors/)  # the folders of docs/

# Gives each heading of the page the id that links in the manual use.
function(add_heading_ids page)
  set(html "${${page}}")
  while(html MATCHES "<h([1-6])>([^\n]*)</h[1-6]>")
    set(heading "${CMAKE_MATCH_0}")
    set(level ${CMAKE_MATCH_1})
    set(words "${CMAKE_MATCH_2}")
    string(TOLOWER "${words}" id)
    string(REGEX REPLACE "<[^>]*>|&[a-z]+;|[^a-z0-9 _-]" "" id "${id}")
    string(REPLACE " " "-" id "${id}")
    string(REPLACE "${heading}" "<h${level} id=\"${id}\">${words}</h${level}>" html "${html}")
  endwhile()
  set(${page} "${html}" PARENT_SCOPE)
endfunction()

function(render source name)
  execute_process(COMMAND ${CMARK_GFM} --extension table ${source}
    OUTPUT_VARIABLE BODY COMMAND_ERROR_IS_FATAL ANY)
  # The pages are served from one folder, so that an address does not depend on the page's reader.
  string(REGEX REPLACE "href=\"(\\.\\./)+CHANGELOG\\.md" "href=\"changelog.html" BODY "${BODY}")
  string(REGEX REPLACE "href=\"(\\.\\./|docs/)?(${readers})?([A-Za-z-]+)\\.md" "href=\"\\3.html" BODY "${BODY}")
  string(REPLACE "src=\"../pictures/" "src=\"pictures/" BODY "${BODY}")
  string(REPLACE "href=\"README.html" "href=\"index.html" BODY "${BODY}")
  # The source files are not in the executable, so their names become plain text.
  string(REGEX REPLACE "<a href=\"\\.\\./[^\"]*\">(([^<]|</?code>)*)</a>" "\\1" BODY "${BODY}")
  # What can scroll must be reachable with the keyboard.
  string(REGEX REPLACE "<(table|pre)>" "<\\1 tabindex=\"0\">" BODY "${BODY}")
  string(REGEX MATCH "<h1>([^\n]*)</h1>" TITLE "${BODY}")
  set(TITLE "${CMAKE_MATCH_1}")
  add_heading_ids(BODY)
  configure_file(${ROOT}/frontend/manual/page.html ${MANUAL}/${name}.html @ONLY)
endfunction()

file(REMOVE_RECURSE ${MANUAL})
file(GLOB_RECURSE sources ${ROOT}/docs/*.md)
foreach(source IN LISTS sources)
  get_filename_component(name ${source} NAME_WE)
  render(${source} ${name})
endforeach()
render(${ROOT}/CHANGELOG.md changelog)
file(RENAME ${MANUAL}/README.html ${MANUAL}/index.html)  # the table of contents

file(COPY ${ROOT}/frontend/manual/manual.css ${ROOT}/docs/pictures DESTINATION ${MANUAL}
     PATTERN dashboard.png EXCLUDE)  # only the README shows it
file(GLOB_RECURSE paths RELATIVE ${MANUAL} ${MANUAL}/*)
gavel_write_embedding(${EMBEDDING} gavel::frontend::manual ${MANUAL} ${paths})
file(TOUCH ${EMBEDDING})  # its text stays the same if only a page has changed
