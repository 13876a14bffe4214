cmake_minimum_required(VERSION 4.4)
# The compiler of conda-forge would search only its own copy of the system's headers and libraries.
# ccache would turn a plain / into a relative path, which differs between clones.
if(NOT CMAKE_SYSROOT AND NOT CMAKE_TOOLCHAIN_FILE)
  string(APPEND CMAKE_CXX_FLAGS_INIT " --sysroot=/.")
endif()
project(gavel VERSION 0.8.0 LANGUAGES CXX)

include(scripts/cmake/compiler.cmake)
set(CMAKE_CXX_STANDARD 23)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_CXX_SCAN_FOR_MODULES OFF)  # no source is a module, and the scan would read each one twice
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
if(NOT CMAKE_BUILD_TYPE)
  set(CMAKE_BUILD_TYPE Release)
endif()
# Assertions guard invariants; they stay on in release builds.
string(REPLACE "-DNDEBUG" "" CMAKE_CXX_FLAGS_RELEASE "${CMAKE_CXX_FLAGS_RELEASE}")
string(REPLACE "-O3" "" CMAKE_CXX_FLAGS_RELEASE "${CMAKE_CXX_FLAGS_RELEASE}")  # see optimization.cmake

option(GAVEL_TESTS "Build the tests" ON)
set(GAVEL_SANITIZE "" CACHE STRING "Sanitizers to build with, e.g. address,undefined or thread")
option(GAVEL_QUICK "Compile quickly, without optimization" OFF)
option(GAVEL_LTO "Optimize at link time, as for the package" OFF)
option(GAVEL_WERROR "Warnings are errors, as in CI and with GAVEL_QUICK" OFF)
option(GAVEL_COMBINE_SOURCES "Compile several sources as one" ON)
option(GAVEL_TCMALLOC "Link tcmalloc if it is installed" ON)

# One cache for all clones: the folder that something is built in does not count.
find_program(CCACHE ccache)
if(CCACHE)
  set(CMAKE_CXX_COMPILER_LAUNCHER ${CMAKE_COMMAND} -E env CCACHE_BASEDIR=${PROJECT_SOURCE_DIR}
      CCACHE_NOHASHDIR=true CCACHE_SLOPPINESS=pch_defines,time_macros CCACHE_PCH_EXTSUM=true
      CCACHE_DEPEND=true
      GLIBC_TUNABLES=glibc.malloc.hugetlb=1  # huge pages save the compiler 5 % of its time
      ${CCACHE})
  # Builds with and without -Werror share their objects. The cache then repeats a warning with status 0.
  if(GAVEL_WERROR AND NOT GAVEL_QUICK)
    list(INSERT CMAKE_CXX_COMPILER_LAUNCHER 3 CCACHE_IGNOREOPTIONS=-Werror)
    list(PREPEND CMAKE_CXX_COMPILER_LAUNCHER ${PROJECT_SOURCE_DIR}/.ci/fail_on_warning)
  endif()
endif()

add_compile_options(-Wall -Wextra -Wpedantic -Wshadow -Wnon-virtual-dtor -Woverloaded-virtual
                    -Wold-style-cast -Wconversion -Wno-sign-conversion)
# A newer compiler has new warnings, which must not stop a user's build.
if(GAVEL_WERROR OR GAVEL_QUICK)
  add_compile_options(-Werror)
endif()
if(CMAKE_BUILD_TYPE STREQUAL "Debug")
  add_compile_options(-DGAVEL_RAFT_CHECKS)
endif()
if(CMAKE_CXX_COMPILER_ID STREQUAL "Clang" AND GAVEL_COMBINE_SOURCES)
  add_compile_options(-Wno-shadow)  # it takes the local names of another source for shadowed ones
endif()
if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU" AND GAVEL_COMBINE_SOURCES)
  # It takes a combined source for a header, and warns of each coroutine that holds a lambda.
  add_compile_options(-Wno-subobject-linkage)
endif()
find_program(MOLD mold)
if(MOLD)
  set(CMAKE_LINKER_TYPE MOLD)
  if(CMAKE_CXX_COMPILER_ID STREQUAL GNU)
    # Debian 13's mold cannot read the script with which GCC adds libatomic. Gavel does not need
    # that library. Unlike add_link_options(), these variables also apply to CMake's own checks.
    foreach(kind EXE SHARED MODULE)
      string(APPEND CMAKE_${kind}_LINKER_FLAGS " -fno-link-libatomic")
    endforeach()
  endif()
endif()

set(is_release OFF)
if(GAVEL_SANITIZE)
  # Not vptr: it opens a pipe to see whether memory may be read, and so calls every object bad in a
  # process that is out of file descriptors, which a test brings about.
  add_compile_options(-fsanitize=${GAVEL_SANITIZE} -fno-sanitize=vptr -fno-omit-frame-pointer
                      -fno-sanitize-recover=all -g1)
  add_compile_options(-DGAVEL_RAFT_CHECKS -DGAVEL_SMALL_TABLES)  # precompiled headers get only options
  add_link_options(-fsanitize=${GAVEL_SANITIZE} -fno-sanitize=vptr)
elseif(NOT GAVEL_QUICK AND NOT CMAKE_BUILD_TYPE STREQUAL "Debug")
  set(is_release ON)
  # The flags of dpkg-buildflags with hardening=+all. Two of them exist for one processor each.
  include(CheckCXXCompilerFlag)
  add_compile_options(-fPIE -fstack-protector-strong -Wformat -Werror=format-security
                      -U_FORTIFY_SOURCE -D_FORTIFY_SOURCE=2)
  foreach(flag -fstack-clash-protection -fcf-protection -mbranch-protection=standard)
    string(MAKE_C_IDENTIFIER "HAS${flag}" supported)
    check_cxx_compiler_flag("-Werror ${flag}" ${supported})
    if(${supported})
      add_compile_options(${flag})
    endif()
  endforeach()
  add_link_options(-pie LINKER:-z,relro,-z,now)
endif()

# With its malloc a bid takes an eighth less time than with glibc's. Sanitizers have their own.
set(GAVEL_MALLOC "")
if(GAVEL_TCMALLOC AND NOT GAVEL_SANITIZE)
  find_library(TCMALLOC_LIBRARY libtcmalloc_minimal.a)
  if(TCMALLOC_LIBRARY)
    set(GAVEL_MALLOC ${TCMALLOC_LIBRARY})
  else()
    message(STATUS "No tcmalloc: using the C library's malloc")
  endif()
endif()

include(scripts/cmake/packages.cmake)
include(scripts/cmake/combine_sources.cmake)
include(scripts/cmake/precompiled.cmake)
include(scripts/cmake/optimization.cmake)
include(scripts/cmake/embed.cmake)

# One library for a folder (or a folder and its subfolder): all of its sources but main.cpp. The links
# between the libraries are the include law (tests/architecture_test.py).
function(gavel_library name optimization)
  cmake_parse_arguments(ARG "" "" "FOLDER;SOURCES;LINKS" ${ARGN})
  set(files)
  foreach(folder ${ARG_FOLDER})
    file(GLOB found CONFIGURE_DEPENDS RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} ${folder}/*.cpp)
    list(APPEND files ${found})
  endforeach()
  list(FILTER files EXCLUDE REGEX "/main.cpp$")
  gavel_combine_sources(sources ${name} ${files} ${ARG_SOURCES})
  add_library(${name} STATIC ${sources})
  target_include_directories(${name} PUBLIC ${PROJECT_SOURCE_DIR})
  target_link_libraries(${name} PUBLIC ${ARG_LINKS} Threads::Threads)
  gavel_optimize(${name} ${optimization})
endfunction()

# The target `programs` builds all programs but the unit tests.
add_custom_target(programs)
function(gavel_program name optimization)
  cmake_parse_arguments(ARG "UNIT_TEST" "" "SOURCES;LINKS" ${ARGN})
  gavel_combine_sources(sources ${name} ${ARG_SOURCES})
  add_executable(${name} ${sources})
  target_link_libraries(${name} PRIVATE ${ARG_LINKS})
  gavel_optimize(${name} ${optimization})
  gavel_link_optimized_first(${name})
  if(NOT ARG_UNIT_TEST)
    add_dependencies(programs ${name})
  endif()
endfunction()

# Our libraries that a target links, directly or through others.
function(gavel_linked_libraries result target)
  set(found)
  get_property(waiting TARGET ${target} PROPERTY LINK_LIBRARIES)
  while(waiting)
    list(POP_FRONT waiting library)
    if(library MATCHES "^gavel_" AND NOT library IN_LIST found)
      list(APPEND found ${library})
      get_property(links TARGET ${library} PROPERTY LINK_LIBRARIES)
      list(APPEND waiting ${links})
    endif()
  endwhile()
  set(${result} ${found} PARENT_SCOPE)
endfunction()

add_subdirectory(common)
add_subdirectory(consensus)
add_subdirectory(frontend)
add_subdirectory(services)
add_subdirectory(evaluation EXCLUDE_FROM_ALL)
if(GAVEL_TESTS)
  enable_testing()
  add_subdirectory(tests)
endif()
