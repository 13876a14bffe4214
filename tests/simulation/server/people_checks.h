#pragma once

#include <string>
#include <vector>

namespace gavel::server_simulation {

class World;

// A lot that an account has won, at its end or by an offer.
struct Win {
    std::string auction_id;
    std::string winner;  // as the log has it
    std::string title;
};

// Waits until no disk has any of these texts (Check::erased_are_gone).
void check_erasure(World& world, const std::vector<std::string>& texts);

// Compares the people on the servers and their disks with what guests were answered, and the wins
// with the inboxes. Call it after the last request. REQUIRES: the world has accounts
void check_people(World& world, const std::vector<Win>& wins);

}  // namespace gavel::server_simulation
