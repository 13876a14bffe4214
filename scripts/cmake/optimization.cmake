# Each target names how much optimization it is worth:
#
#   NORMAL  the code that runs for each bid
#   MIXED   handlers, of which bids pass only a few: LIGHT, but NORMAL with link-time optimization
#   LIGHT   code that bids pass in batches or not at all, and the simulator of servers
#   NONE    unit tests
#
set(options_NORMAL -O2)
set(options_LIGHT -O1)
set(options_NONE -O0)
set(options_MIXED ${options_LIGHT})

# Link-time optimization covers the code that runs for each bid. The LIGHT objects stay as they are,
# which shortens the link, and the compiler's cache shares them with the usual build.
if(GAVEL_LTO)
  list(APPEND options_NORMAL -flto=auto)
  set(options_MIXED ${options_NORMAL})
  add_link_options(-flto=auto)
  # The system's ar needs the plugin of this compiler to list the symbols of such objects.
  if(CMAKE_CXX_COMPILER_ID STREQUAL GNU)
    execute_process(COMMAND ${CMAKE_CXX_COMPILER} -print-prog-name=lto-wrapper
      OUTPUT_VARIABLE plugin OUTPUT_STRIP_TRAILING_WHITESPACE COMMAND_ERROR_IS_FATAL ANY)
    cmake_path(REPLACE_FILENAME plugin liblto_plugin.so)
    set(CMAKE_CXX_ARCHIVE_CREATE "<CMAKE_AR> qcs --plugin ${plugin} <TARGET> <OBJECTS>")
    set(CMAKE_CXX_ARCHIVE_FINISH "")
  endif()
endif()

foreach(degree NORMAL LIGHT NONE)
  gavel_precompile_sets(${options_${degree}})
endforeach()

# Builds with sanitizers compile in half the time without optimization. Only these libraries need it,
# since they run in the tests' long loops.
set(optimized_with_sanitizers gavel_base gavel_raft gavel_auction_rules gavel_auction_book)

# Call it when the target has its links.
function(gavel_optimize target degree)
  if(NOT DEFINED options_${degree})
    message(FATAL_ERROR "${target}: the optimization is NORMAL, MIXED, LIGHT or NONE, not ${degree}")
  endif()
  if(GAVEL_SANITIZE AND target IN_LIST optimized_with_sanitizers)
    set(degree LIGHT)
  elseif(NOT is_release)
    set(degree NONE)
  endif()
  target_compile_options(${target} PRIVATE ${options_${degree}})
  gavel_use_precompiled(${target} ${options_${degree}})
  set_target_properties(${target} PROPERTIES GAVEL_OPTIMIZATION ${degree})
endfunction()

# Many objects have a copy of the same inline function, and the linker keeps the first one. So the objects
# of a program's most optimized libraries go before its own.
function(gavel_link_optimized_first program)
  gavel_linked_libraries(libraries ${program})
  foreach(library ${libraries})
    get_target_property(degree ${library} GAVEL_OPTIMIZATION)
    list(APPEND objects_${degree} $<TARGET_OBJECTS:${library}>)
  endforeach()
  target_link_options(${program} PRIVATE
    ${objects_NORMAL} ${objects_MIXED} ${objects_LIGHT})
endfunction()
