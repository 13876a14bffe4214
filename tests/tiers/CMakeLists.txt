# CMake cannot change the tests of another folder, but ctest can. It reads this folder last.
set_property(DIRECTORY PROPERTY TEST_INCLUDE_FILES ${CMAKE_CURRENT_SOURCE_DIR}/assign.cmake)
