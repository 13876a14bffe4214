#pragma once

namespace gavel::server_simulation {

class World;

// After the checks of the clients, the house loses all machines several times. Each time it returns
// from one of its backups, may grow to three machines, loses power, sells lots and issues invoices.
// No id of an event, notice or webhook message, and no entity tag, may name two things. An invoice
// number may do so only if it is above the restored one, and the operator ignores the warning.
// A card that is charged while the house is down is found, and recorded once. A guest list and
// its seats are as they were at the backup.
//
// Backups are the pages of `GET /backup/log`; the files of a backup folder are not simulated.
// Runs the simulation, so not within a task. REQUIRES: the world has no accounts
void restore_backups(World& world);

}  // namespace gavel::server_simulation
