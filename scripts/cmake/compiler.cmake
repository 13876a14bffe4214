# Gavel needs the standard library of GCC 16, also when clang compiles it.
include(CheckSourceCompiles)
check_source_compiles(CXX "#include <version>
  static_assert(_GLIBCXX_RELEASE >= 16);
  int main() {}" HAS_LIBRARY_OF_GCC_16)
if(NOT HAS_LIBRARY_OF_GCC_16)
  unset(HAS_LIBRARY_OF_GCC_16 CACHE)
  message(FATAL_ERROR "Gavel needs GCC 16 or later, or clang with its standard library. The compiler is "
    "${CMAKE_CXX_COMPILER_ID} ${CMAKE_CXX_COMPILER_VERSION} (${CMAKE_CXX_COMPILER}). To choose another, set "
    "CXX and configure with --fresh.")
endif()

# The programs load that library from the compiler's folder, which the system need not know.
separate_arguments(flags UNIX_COMMAND "${CMAKE_CXX_FLAGS}")
execute_process(COMMAND ${CMAKE_CXX_COMPILER} ${flags} -print-file-name=libstdc++.so
  OUTPUT_VARIABLE library OUTPUT_STRIP_TRAILING_WHITESPACE COMMAND_ERROR_IS_FATAL ANY)
file(REAL_PATH ${library} library)
cmake_path(GET library PARENT_PATH CMAKE_INSTALL_RPATH)
# A separate path for the build would end with an empty entry, which means the working directory.
set(CMAKE_BUILD_WITH_INSTALL_RPATH ON)
