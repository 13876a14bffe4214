#pragma once

#include <array>
#include <cstddef>
#include <cstdint>

#include "consensus/raft/raft_core.h"

namespace gavel::simulation {

enum class Fault : std::uint8_t {
    crash,
    crash_of_leader,
    crash_of_all,
    pause,
    pause_of_leader,
    split,
    isolation,
    one_way_cut,
    ring,  // each node reaches only its two neighbours
    slow_disk,
    full_disk,
    failed_fsync,
    clock_drift,
    leadership_transfer,
    membership_change,
    crash_after_vote,
    heavy_loss,
    count_,
};

// The settings of one seed: the size of the cluster, the configuration of the nodes, and the
// frequency of each fault. Many seeds leave out whole kinds of faults, because some bugs need a
// fault without others (swarm testing; Groce et al. 2012).
struct Profile {
    // If the cluster `grows`, it begins with learners, and its membership changes often.
    Profile(raft::Random& random, bool grows);

    std::size_t nodes;
    std::size_t learners = 0;  // among them
    raft::Config config;
    std::uint64_t tick_us;
    std::uint64_t apply_us;     // time to apply a batch
    std::uint64_t duration_us;  // of the phase with faults

    std::uint64_t min_delay_us;
    std::uint64_t max_delay_us;
    double loss_percent;
    double duplicate_percent;
    std::uint64_t max_late_us;  // delay of a duplicate
    double corrupt_percent;     // 0: messages are not even encoded

    std::uint64_t disk_us;

    std::size_t clients;
    std::uint64_t think_us;
    double read_percent;
    std::size_t padding_bytes;

    std::uint64_t snapshot_entries;
    std::uint64_t keep_entries;
    std::size_t snapshot_padding_bytes;

    std::uint64_t fault_us;  // mean time between faults
    std::uint64_t fault_length_us;
    bool new_leaders_crash = false;  // soon after each election
    // The relative frequency of each fault.
    std::array<unsigned, static_cast<std::size_t>(Fault::count_)> weights;
    unsigned& weight(Fault fault) { return weights[static_cast<std::size_t>(fault)]; }
};

}  // namespace gavel::simulation
