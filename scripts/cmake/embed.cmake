# Files in the executable, since it must be all that a machine needs. NAMESPACE::embedded_files() returns
# them (common/http/embedded_files.h). The assembler copies their bytes, which is much faster than
# compiling string literals.

# A library with the files below a directory that match the patterns.
function(gavel_embed name namespace directory)
  set(patterns ${ARGN})
  list(TRANSFORM patterns PREPEND ${directory}/)
  file(GLOB_RECURSE paths RELATIVE ${directory} CONFIGURE_DEPENDS ${patterns})
  set(source ${CMAKE_CURRENT_BINARY_DIR}/${name}.cpp)
  gavel_write_embedding(${source} ${namespace} ${directory} ${paths})
  list(TRANSFORM paths PREPEND ${directory}/)
  set_source_files_properties(${source} PROPERTIES OBJECT_DEPENDS "${paths}")
  gavel_embedding_library(${name} ${source})
endfunction()

# A library with the files that a Python script generates from SOURCES. SCRIPT is its name in scripts/
# and its arguments. The last argument is added here: the path of `folder` in the build directory.
function(gavel_embed_generated name namespace folder)
  cmake_parse_arguments(ARG "" "COMMENT" "SCRIPT;SOURCES" ${ARGN})
  list(POP_FRONT ARG_SCRIPT script)
  set(script ${PROJECT_SOURCE_DIR}/scripts/${script})
  set(folder ${CMAKE_CURRENT_BINARY_DIR}/${folder})
  set(source ${CMAKE_CURRENT_BINARY_DIR}/${name}.cpp)
  # A deleted source changes this list, so the script runs again.
  set(list ${CMAKE_CURRENT_BINARY_DIR}/${name}_sources.txt)
  file(CONFIGURE OUTPUT ${list} CONTENT "${ARG_SOURCES}")
  add_custom_command(OUTPUT ${source} DEPENDS ${script} ${ARG_SOURCES} ${list}
    COMMAND ${CMAKE_COMMAND} -E rm -rf ${folder}
    COMMAND ${Python3_EXECUTABLE} ${script} ${ARG_SCRIPT} ${folder}
    COMMAND ${CMAKE_COMMAND} -DSOURCE=${source} -DNAMESPACE=${namespace} -DFOLDER=${folder}
            -P ${CMAKE_CURRENT_FUNCTION_LIST_DIR}/embed_folder.cmake
    COMMENT ${ARG_COMMENT} VERBATIM)
  gavel_embedding_library(${name} ${source})
endfunction()

# Writes the source file for the further arguments, which are paths within the directory.
function(gavel_write_embedding source NAMESPACE directory)
  get_filename_component(name ${source} NAME_WE)
  set(number 0)
  foreach(path IN LISTS ARGN)
    set(label ${name}_${number})
    string(APPEND contents "${label}: .incbin \"${directory}/${path}\"\n${label}_end:\n")
    string(APPEND labels "extern const char ${label}[], ${label}_end[];\n")
    string(APPEND rows "    {\"${path}\", ${label}, ${label}_end},\n")
    math(EXPR number "${number} + 1")
  endforeach()
  configure_file(${CMAKE_CURRENT_FUNCTION_LIST_DIR}/embedded_files.cpp.in ${source} @ONLY)
endfunction()

function(gavel_embedding_library name source)
  add_library(${name} STATIC ${source})
  target_compile_options(${name} PRIVATE ${options_LIGHT} -Wno-overlength-strings)
  target_include_directories(${name} PRIVATE ${PROJECT_SOURCE_DIR})
  # The compiler's cache would not notice a changed file.
  set_target_properties(${name} PROPERTIES CXX_COMPILER_LAUNCHER "")
endfunction()
