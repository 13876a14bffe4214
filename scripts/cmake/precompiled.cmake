# Precompiled headers, for the builds with clang. They form one chain of layers: the headers of other
# libraries (precompiled.h), then those of HTTP, the book, the house and the settings. A target uses the
# last layer among the libraries that it links. g++ cannot chain them, so it builds without them.
#
# CMake's target_precompile_headers() has no layers. It also has absolute paths, so two clones would share
# nothing in the compiler's cache.
include(CMakeDependentOption)
cmake_dependent_option(GAVEL_PRECOMPILE "Precompile common headers" ON
  "CMAKE_CXX_COMPILER_ID STREQUAL Clang" OFF)

# Defines a layer with these headers. It exists for each level of optimization, since clang cannot mix them.
function(gavel_add_layer layer)
  if(NOT GAVEL_PRECOMPILE)
    return()
  endif()
  set(header precompiled/${layer}.h)
  gavel_write_includes(${PROJECT_BINARY_DIR}/${header} ${ARGN})
  get_directory_property(options COMPILE_OPTIONS)
  string(TOUPPER ${CMAKE_BUILD_TYPE} type)
  separate_arguments(flags UNIX_COMMAND "${CMAKE_CXX_FLAGS} ${CMAKE_CXX_FLAGS_${type}}")
  file(RELATIVE_PATH root ${PROJECT_BINARY_DIR} ${PROJECT_SOURCE_DIR})
  set(compile ${CMAKE_CXX_COMPILER} -std=c++${CMAKE_CXX_STANDARD} -I${root} ${flags} ${options})
  set(all_layers)
  foreach(each RANGE ${layer})
    list(APPEND all_layers -include precompiled/${each}.h)
  endforeach()
  math(EXPR previous "${layer} - 1")
  foreach(level O0 O1 O2)
    set(file ${PROJECT_BINARY_DIR}/precompiled/${layer}_${level}.pch)
    if(layer GREATER 0)
      set(base ${PROJECT_BINARY_DIR}/precompiled/${previous}_${level}.pch)
      set(use_base -include-pch ${base})
      set(dependencies ${base} precompiled_${previous}_${level})
    endif()
    # The file contains the path of the clone, so the compiler's cache reads the .sum file instead.
    add_custom_command(OUTPUT ${file} DEPENDS ${dependencies} DEPFILE ${file}.d
      COMMAND ${compile} -${level} ${use_base} -fpch-instantiate-templates -Xclang -fno-pch-timestamp
              -MD -MF ${file}.d -x c++-header ${header} -o ${file}
      COMMAND ${compile} -w -E -dD ${all_layers} -x c++ /dev/null | sha256sum > ${file}.sum
      COMMENT "Precompiling layer ${layer} of headers" VERBATIM)
    add_custom_target(precompiled_${layer}_${level} DEPENDS ${file})
  endforeach()
endfunction()

gavel_add_layer(0 scripts/cmake/precompiled.h)
gavel_add_layer(1 common/http/client/service_client.h common/http/json_request_handler.h
  common/runtime/lifetime.h common/runtime/scheduler.h)
gavel_add_layer(2 services/auction/book/action_traits.h services/auction/book/auction_book.h)
gavel_add_layer(3 services/auction/house/auction_house.h)
gavel_add_layer(4 services/settings/settings.h)
# The first library that uses each layer.
set(layer_of_gavel_http_client 1)
set(layer_of_gavel_auction_book 2)
set(layer_of_gavel_auction_house 3)
set(layer_of_gavel_settings 4)

# Call it when the target has its links. `level` is O0, O1 or O2.
function(gavel_use_precompiled target level)
  if(NOT GAVEL_PRECOMPILE)
    return()
  endif()
  gavel_linked_libraries(libraries ${target})
  set(layer 0)
  foreach(library ${target} ${libraries})
    if(layer_of_${library} GREATER layer)
      set(layer ${layer_of_${library}})
    endif()
  endforeach()
  add_dependencies(${target} precompiled_${layer}_${level})
  # The path is relative, so that clones share the compiler's cache. Ninja starts the compiler at the top
  # of the build folder, and Make in the target's folder.
  set(file precompiled/${layer}_${level}.pch)
  if(NOT CMAKE_GENERATOR MATCHES Ninja)
    file(RELATIVE_PATH file ${CMAKE_CURRENT_BINARY_DIR} ${PROJECT_BINARY_DIR}/${file})
  endif()
  target_compile_options(${target} PRIVATE "SHELL:-include-pch ${file}")
endfunction()
