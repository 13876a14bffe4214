# Finds the libraries and programs that Gavel and its tests need. If any are missing, one message names
# the Debian packages of all of them. The scripts install these packages (scripts/common.bash), and
# tests/scripts/test_configure.py compares the two lists.

# Debian's Python packages belong to this Python, which need not be the first on the PATH.
find_program(Python3_EXECUTABLE python3 PATHS /usr/bin NO_DEFAULT_PATH)

# CMake also searches its own folder. That of conda-forge has libcurl, OpenSSL and zlib, which would
# then replace missing packages, and hide the system's libraries when the program starts.
get_filename_component(cmake_prefix "${CMAKE_ROOT}/../.." ABSOLUTE)
if(NOT cmake_prefix MATCHES "^/usr(/local)?$")
  list(REMOVE_ITEM CMAKE_SYSTEM_PREFIX_PATH "${cmake_prefix}")
endif()

set(missing_packages)

# Sets `found`. KIND says what NAME is: a package of CMake, a module of pkg-config, a library, a program,
# a module of Python, or a pattern of files.
macro(gavel_find kind name)
  if("${kind}" STREQUAL "CMAKE")
    find_package(${name} QUIET ${ARGN})
    set(found ${${name}_FOUND})
  elseif("${kind}" STREQUAL "PKG_CONFIG")
    pkg_check_modules(${name} QUIET IMPORTED_TARGET ${ARGN})
    set(found ${${name}_FOUND})
  elseif("${kind}" STREQUAL "LIBRARY")
    find_library(${name} ${ARGN})
    set(found ${${name}})
  elseif("${kind}" STREQUAL "PROGRAM")
    find_program(${name} NAMES ${ARGN})
    set(found ${${name}})
  elseif("${kind}" STREQUAL "PYTHON")
    execute_process(COMMAND "${Python3_EXECUTABLE}" -c "import ${name}" RESULT_VARIABLE status ERROR_QUIET)
    string(COMPARE EQUAL "${status}" 0 found)
  else()
    file(GLOB found ${name})
  endif()
endmacro()

# The further arguments are those of gavel_find().
macro(gavel_needs package)
  gavel_find(${ARGN})
  if(NOT found)
    list(APPEND missing_packages ${package})
  endif()
endmacro()

# `tests` is a regular expression for the names of the tests that cannot run without the package.
macro(gavel_tests_need package tests)
  gavel_find(${ARGN})
  if(NOT found)
    list(APPEND missing_test_packages ${package})
    list(APPEND tests_without_packages "${tests}")
  endif()
endmacro()

find_package(Threads REQUIRED)
gavel_needs(pkg-config CMAKE PkgConfig)
gavel_needs(python3 CMAKE Python3 COMPONENTS Interpreter)
gavel_needs(esbuild PROGRAM ESBUILD esbuild)
gavel_needs(cmark-gfm PROGRAM CMARK_GFM cmark-gfm)
gavel_needs(libcli11-dev CMAKE CLI11)
gavel_needs(nlohmann-json3-dev CMAKE nlohmann_json)
gavel_needs(libspdlog-dev CMAKE spdlog)
gavel_needs(libsqlite3-dev CMAKE SQLite3)
gavel_needs(zlib1g-dev CMAKE ZLIB)
gavel_needs(libssl-dev CMAKE OpenSSL)
gavel_needs(libcurl4-openssl-dev CMAKE CURL COMPONENTS SMTP SMTPS)
gavel_needs(libcctz-dev LIBRARY CCTZ_LIBRARY cctz)
gavel_needs(libical-dev LIBRARY ICAL_LIBRARY ical)
gavel_needs(libpng-dev LIBRARY PNG_LIBRARY png)
gavel_needs(libarchive-dev PKG_CONFIG libarchive libarchive)
gavel_needs(libdeflate-dev PKG_CONFIG libdeflate libdeflate)
gavel_needs(libicu-dev PKG_CONFIG icu icu-i18n icu-uc)
gavel_needs(libzstd-dev PKG_CONFIG zstd libzstd)
gavel_needs(libqrencode-dev PKG_CONFIG qrencode libqrencode)
gavel_needs(libwebp-dev PKG_CONFIG webp libwebp)
gavel_needs(libturbojpeg0-dev PKG_CONFIG turbojpeg libturbojpeg)
gavel_needs(libpq-dev PKG_CONFIG libpq libpq)
gavel_needs(libutf8proc-dev PKG_CONFIG utf8proc libutf8proc)
# The flags matter: without them the class sizes of the packaged library differ silently.
gavel_needs(libcpp-httplib-dev PKG_CONFIG cpp_httplib cpp-httplib)
gavel_needs(prometheus-cpp-dev PKG_CONFIG prometheus prometheus-cpp-core)

# These are the packages of the basic tier. Tests of the other tiers report what else they lack.
set(missing_test_packages)
set(tests_without_packages)
if(GAVEL_TESTS)
  block(PROPAGATE missing_test_packages tests_without_packages doctest_FOUND)
    set(with_servers "^(system|releases|browser)_")
    gavel_tests_need(doctest-dev "_test$" CMAKE doctest)
    gavel_tests_need(git "^(architecture_test|scripts_mutants)$" PROGRAM GIT_PROGRAM git)
    gavel_tests_need(tzdata "_test$|${with_servers}" FILES /usr/share/zoneinfo/Europe)
    gavel_tests_need(ca-certificates "^web_test$" FILES /etc/ssl/certs/ca-certificates.crt)
    gavel_tests_need(openssl ${with_servers} PROGRAM OPENSSL_PROGRAM openssl)
    gavel_tests_need(python3-aiosmtpd ${with_servers} PYTHON aiosmtpd)
    gavel_tests_need(python3-jsonschema ${with_servers} PYTHON jsonschema)
    gavel_tests_need(python3-icalendar "^system_event_mails$" PYTHON icalendar)
    gavel_tests_need(zbar-tools "^system_event_mails$" PROGRAM ZBAR_PROGRAM zbarimg)
    gavel_tests_need(libfaketime "^releases_" FILES /usr/lib/*/faketime/libfaketimeMT.so.1)
    gavel_tests_need(chromium-headless-shell "^browser_"
      PROGRAM CHROMIUM chromium-headless-shell chromium chromium-browser google-chrome)
    gavel_tests_need(poppler-utils "^browser_printed_pages$" PROGRAM PDFTOTEXT_PROGRAM pdftotext)
  endblock()

  # Debian's Node.js is too old, so it is not among the packages.
  function(gavel_check_node result program)
    execute_process(COMMAND ${program} --print process.versions.node OUTPUT_VARIABLE version)
    if(NOT version VERSION_GREATER_EQUAL 26)
      set(${result} FALSE PARENT_SCOPE)
    endif()
  endfunction()
  find_program(NODE_PROGRAM node VALIDATOR gavel_check_node)
  find_program(NPM_PROGRAM npm)
  if(NOT NODE_PROGRAM OR NOT NPM_PROGRAM)
    list(APPEND tests_without_packages "^browser_|^client_packages$|^system_(saved_)?cards$")
    set(left_out_message "Node.js 26 or npm is missing, so ctest leaves out the tests that need them.\n")
  endif()
endif()

# A line that begins with a space is not wrapped, so the command can be copied.
string(JOIN " " install " apt-get install --no-install-recommends" ${missing_packages} ${missing_test_packages})
string(JOIN " " for_tests ${missing_test_packages})
if(missing_packages)
  if(for_tests)
    set(for_tests "\nOnly the tests need these: ${for_tests}")
  endif()
  message(FATAL_ERROR
    "Packages are missing. On Debian, run these commands as root, and then configure again:\n"
    " apt-get update\n${install}${for_tests}")
elseif(missing_test_packages)
  string(APPEND left_out_message
    "Packages are missing, so ctest leaves out the tests that need them. On Debian, run this command as "
    "root, and then configure and build again:\n${install}")
endif()
if(left_out_message)
  message(WARNING "${left_out_message}")
endif()
