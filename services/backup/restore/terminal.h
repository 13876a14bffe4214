#pragma once

#include <string>

// Questions to the person who runs a command. They go to the standard error, and throw
// std::runtime_error if the input ends.

namespace gavel::terminal {

// Somebody can see a question, and answer it.
bool is_attended();

// The answer, without blanks around it.
std::string ask(const std::string& question);
// The same, but the terminal does not show what is typed.
std::string ask_secret(const std::string& question);

}  // namespace gavel::terminal
