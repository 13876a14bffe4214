#pragma once

#include <string>

// What the commands for root have in common. All functions throw std::runtime_error with a sentence
// that says what to do.

namespace gavel {

// Throws unless this process is root's, and the package's service is installed.
void require_root_and_package(const std::string& command);

// Edits the text of a file that other people also edit: puts `lines` between two comments that mark
// them as Gavel's, replacing any such block. If `lines` is empty, the comments are removed too.
std::string with_own_lines(std::string text, const std::string& lines);

// Replaces or creates a file in one step. It keeps its owner and mode; anybody can read a new one.
void replace_system_file(const std::string& path, const std::string& text);

}  // namespace gavel
