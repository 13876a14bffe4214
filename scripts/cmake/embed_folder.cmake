# Writes the file SOURCE, which embeds all files below FOLDER in NAMESPACE. The build runs it as a
# script, because the names of generated files are not known earlier.
cmake_minimum_required(VERSION 4.4)
include(${CMAKE_CURRENT_LIST_DIR}/embed.cmake)

file(GLOB_RECURSE paths RELATIVE ${FOLDER} ${FOLDER}/*)
gavel_write_embedding(${SOURCE} ${NAMESPACE} ${FOLDER} ${paths})
file(TOUCH ${SOURCE})  # its text stays the same if only the content of a file has changed
