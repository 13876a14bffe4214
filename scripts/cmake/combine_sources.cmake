# Several sources of a target are compiled as one unit, since they need the same headers and templates
# (docs/contributors/development.md). A unit includes them by their paths in the tree, so that the compiler's cache
# serves every clone; CMAKE_UNITY_BUILD has absolute paths.
set(sources_in_a_unit 16)
# A unit costs seconds however small it is, so the last one takes a small rest.
set(sources_in_the_last_unit 24)

# Before a target: leaves out files whose local names collide with those of others, or that are slow.
macro(gavel_compile_alone)
  list(APPEND compiled_alone ${ARGN})
endmacro()

# Writes a file that includes these paths. An unchanged file keeps its time.
function(gavel_write_includes file)
  list(TRANSFORM ARGN REPLACE "(.+)" "#include \"\\1\"\n")
  list(JOIN ARGN "" text)
  file(CONFIGURE OUTPUT ${file} CONTENT "${text}" @ONLY)
endfunction()

# The units of a target with these sources.
function(gavel_combine_sources result target)
  set(units)
  set(paths)
  foreach(source ${ARGN})
    if(NOT GAVEL_COMBINE_SOURCES OR IS_ABSOLUTE ${source} OR source IN_LIST compiled_alone)
      list(APPEND units ${source})
    else()
      file(RELATIVE_PATH path ${PROJECT_SOURCE_DIR} ${CMAKE_CURRENT_SOURCE_DIR}/${source})
      list(APPEND paths ${path})
    endif()
  endforeach()
  set(number 0)
  while(paths)
    set(batch ${paths})
    list(LENGTH paths left)
    if(left GREATER sources_in_the_last_unit)
      list(SUBLIST paths 0 ${sources_in_a_unit} batch)
    endif()
    list(REMOVE_ITEM paths ${batch})
    set(unit ${CMAKE_CURRENT_BINARY_DIR}/${target}_${number}.cpp)
    gavel_write_includes(${unit} ${batch})
    list(APPEND units ${unit})
    math(EXPR number "${number} + 1")
  endwhile()
  set(${result} ${units} PARENT_SCOPE)
endfunction()
