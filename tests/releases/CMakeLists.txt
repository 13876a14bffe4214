# Data and responses of each release, and the tests of upgrades. README.md explains them.

function(gavel_release_test name file)
  gavel_test(${name} COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/${file} ${ARGN})
  set_tests_properties(${name} PROPERTIES LABELS system TIMEOUT 600 SKIP_RETURN_CODE 77 ENVIRONMENT
    "GAVEL_BIN=${tested_gavel}")
endfunction()

# The first run on a machine compiles the previous release.
gavel_release_test(releases_build_previous previous_release.py)
set_tests_properties(releases_build_previous PROPERTIES
  FIXTURES_SETUP previous_release TIMEOUT 3600
  ENVIRONMENT_MODIFICATION CXX=set:${CMAKE_CXX_COMPILER})
gavel_release_test(releases_upgrade test_upgrade.py)
set_tests_properties(releases_upgrade PROPERTIES TIMEOUT 1200 FIXTURES_REQUIRED previous_release)

if(GAVEL_SANITIZE)
  gavel_skipped_test(releases_recorded system "libfaketime does not work with sanitizers")
  return()
endif()

gavel_release_test(releases_interface test_interface.py)
gavel_release_test(releases_migration test_migration.py)
file(GLOB archives RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} CONFIGURE_DEPENDS */*.tar.xz)
foreach(archive ${archives})
  string(REPLACE ".tar.xz" "" folder ${archive})
  string(MAKE_C_IDENTIFIER "releases_${folder}" name)
  string(REPLACE "releases_" "Folder_" class ${name})
  gavel_release_test(${name} test_folders.py ${class})
endforeach()
