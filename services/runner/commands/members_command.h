#pragma once

#include <optional>
#include <string>

namespace gavel {

// The arguments of `gavel members`. At most one of the last two is set.
struct MembersOptions {
    std::string url;                    // of any node; "": the node that the settings name
    std::optional<std::string> remove;  // the id of a member
    std::optional<std::string> lead;    // the id of the next leader
};

// Makes the change, if there is one, and returns the text to print: a line for each member, with
// the state that it reports. Throws std::runtime_error with a message for the user.
std::string run_members_command(const MembersOptions& options);

}  // namespace gavel
