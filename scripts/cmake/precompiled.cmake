# Precompiled headers. A target uses one of the sets below: the last one whose library it links. A set is
# compiled once for each level of optimization at which a target needs it.
#
# CMake's target_precompile_headers() has absolute paths, so two clones would share nothing in the
# compiler's cache.
option(GAVEL_PRECOMPILE "Precompile common headers" ON)

# Each set also has the headers of those before it.
set(precompiled_sets libraries http book house)
set(headers_of_libraries scripts/cmake/precompiled.h)
set(headers_of_http ${headers_of_libraries} common/http/client/service_client.h
  common/http/json_request_handler.h common/runtime/lifetime.h common/runtime/scheduler.h)
set(headers_of_book ${headers_of_http} services/auction/book/action_traits.h
  services/auction/book/auction_book.h)
set(headers_of_house ${headers_of_book} services/auction/house/auction_house.h)
set(library_of_http gavel_http_client)
set(library_of_book gavel_auction_book)
set(library_of_house gavel_auction_house)

# spdlog defines this for its users. GCC refuses a precompiled header that was made without it.
add_compile_options(-DFMT_SHARED)

# Defines the target `name`, which precompiles precompiled/NAME.h with these further options. Call it
# in the top folder, because CMake reads the relative paths of a depfile from the present one.
function(gavel_precompile name headers)
  set(header precompiled/${name}.h)
  gavel_write_includes(${PROJECT_BINARY_DIR}/${header} ${headers})
  get_directory_property(common_options COMPILE_OPTIONS)
  string(TOUPPER ${CMAKE_BUILD_TYPE} type)
  separate_arguments(flags UNIX_COMMAND "${CMAKE_CXX_FLAGS} ${CMAKE_CXX_FLAGS_${type}}")
  file(RELATIVE_PATH root ${PROJECT_BINARY_DIR} ${PROJECT_SOURCE_DIR})
  set(compile ${CMAKE_CXX_COMPILER} -std=c++${CMAKE_CXX_STANDARD} -I${root} ${flags} ${common_options} ${ARGN})
  if(CMAKE_CXX_COMPILER_ID STREQUAL Clang)
    set(of_clang -fpch-instantiate-templates -Xclang -fno-pch-timestamp)
  endif()
  set(file ${PROJECT_BINARY_DIR}/${header}.gch)
  # The file differs from build to build, so the compiler's cache reads the .sum file instead.
  add_custom_command(OUTPUT ${file} ${file}.sum DEPFILE ${file}.d
    COMMAND ${compile} ${of_clang} -MD -MF ${file}.d -MT ${file} -x c++-header ${header} -o ${file}
    COMMAND ${compile} -w -E -dD -fno-working-directory -x c++ ${header} | sha256sum > ${file}.sum
    COMMENT "Precompiling ${header}" VERBATIM)
  add_custom_target(${name} DEPENDS ${file})
endfunction()

# Defines all sets for these options for optimization.
function(gavel_precompile_sets)
  foreach(one ${precompiled_sets})
    string(MAKE_C_IDENTIFIER "precompiled_${one}${ARGN}" name)
    if(GAVEL_PRECOMPILE AND NOT TARGET ${name})
      gavel_precompile(${name} "${headers_of_${one}}" ${ARGN})
    endif()
  endforeach()
endfunction()

# Call it when the target has its links. The further arguments are its options for optimization.
function(gavel_use_precompiled target)
  if(NOT GAVEL_PRECOMPILE)
    return()
  endif()
  gavel_linked_libraries(libraries ${target})
  set(chosen libraries)
  foreach(one ${precompiled_sets})
    if(library_of_${one} IN_LIST libraries OR "${library_of_${one}}" STREQUAL target)
      set(chosen ${one})
    endif()
  endforeach()
  string(MAKE_C_IDENTIFIER "precompiled_${chosen}${ARGN}" name)
  add_dependencies(${target} ${name})
  # Both compilers read HEADER.gch in place of the header. The path is relative, so that clones share the
  # compiler's cache. Ninja starts the compiler at the top of the build folder, and Make in the target's folder.
  set(header precompiled/${name}.h)
  get_target_property(sources ${target} SOURCES)
  set_property(SOURCE ${sources} APPEND PROPERTY OBJECT_DEPENDS ${PROJECT_BINARY_DIR}/${header}.gch.sum)
  if(NOT CMAKE_GENERATOR MATCHES Ninja)
    file(RELATIVE_PATH header ${CMAKE_CURRENT_BINARY_DIR} ${PROJECT_BINARY_DIR}/${header})
  endif()
  target_compile_options(${target} PRIVATE -Winvalid-pch "SHELL:-include ${header}")
endfunction()
