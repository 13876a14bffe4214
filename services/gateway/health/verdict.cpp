#include "services/gateway/health/verdict.h"

#include <algorithm>
#include <cstddef>
#include <optional>
#include <utility>

namespace gavel::gateway {
namespace {

// The reason why the log accepts no entries, or nothing if it does.
std::optional<HealthProblem> obstacle_of_log(const HealthFacts& facts) {
    std::size_t voters = 0;
    std::size_t answering = 0;
    std::size_t full = 0;
    std::size_t hung = 0;
    const HealthFacts::Node* leader = nullptr;
    for (const auto& node : facts.nodes) {
        if (node.is_leader) leader = &node;
        if (!node.is_voter) continue;
        ++voters;
        if (node.answers) ++answering;
        if (node.has_full_disk) ++full;
        if (node.has_hung_disk) ++hung;
    }
    const std::size_t needed = facts.has_database ? 1 : voters / 2 + 1;
    if ((answering >= needed && answering - full < needed) ||
        (leader != nullptr && leader->has_full_disk)) {
        return HealthProblem{"disk_full"};
    }
    if (answering >= needed && answering - hung < needed) return HealthProblem{"disk_hangs"};
    // Nodes that this gateway cannot reach may still reach each other.
    if (facts.is_leader_confirmed) return std::nullopt;
    if (facts.nodes.size() == 1 && facts.nodes.front().has_replaced_data) {
        return HealthProblem{data_replaced_code, "auction service"};
    }
    if (answering == 0) return HealthProblem{"service_lost", "auction service"};
    if (answering < needed) return HealthProblem{"no_majority"};
    if (leader == nullptr && facts.has_database) return HealthProblem{"no_database"};
    if (leader == nullptr || !leader->answers) return HealthProblem{"no_leader"};
    if (facts.is_auction_service_ready) return std::nullopt;
    return HealthProblem{"service_not_ready", "auction service"};
}

class HealthJudge {
  public:
    explicit HealthJudge(const HealthFacts& facts) : facts_(facts) {
        if (auto obstacle = obstacle_of_log(facts)) {
            verdict_.is_log_writable = false;
            add(std::move(*obstacle), HealthState::down);
        } else if (facts.do_bids_fail && !facts.is_restore_waiting && !facts.is_superseded) {
            add({"bids_failing"}, HealthState::down);
        }
        check_nodes();
        check_services();
        check_coordinators();
        check_provider(facts.mail, "mail_failing", "mail");
        check_provider(facts.cards, "cards_failing", "cards");
        if (facts.is_superseded) add({"superseded"});
        if (facts.has_newer_copy) add({"newer_copy"});
        if (facts.is_restore_waiting) add({"restore_waiting"});
        if (facts.is_restore_unconfirmed) add({"restore_unconfirmed"});
        if (!facts.is_setup_known) add({"state_unknown", "setup"});
        for (const auto& problem : facts.setup_problems) add(problem);
    }

    const Verdict& verdict() const { return verdict_; }

  private:
    void add(HealthProblem problem, HealthState state = HealthState::degraded) {
        auto& all = verdict_.problems;
        all.insert(state == HealthState::down ? all.begin() + severe_++ : all.end(),
                   std::move(problem));
        verdict_.state = std::max(verdict_.state, state);
    }

    void check_nodes() {
        for (const auto& name : facts_.lost_machines) add({"node_lost", name});
        if (facts_.nodes.size() < 2) return;
        for (const auto& node : facts_.nodes) {
            if (node.has_replaced_data) {
                add({"node_data_replaced", node.name});
            } else if (!node.answers) {
                const bool runs = node.is_leader && facts_.is_leader_relayed;
                add({runs ? "leader_unreachable" : "node_lost", node.name});
            } else if (node.has_full_disk) {
                add({"node_disk_full", node.name});
            } else if (node.has_hung_disk) {
                add({"node_disk_hangs", node.name});
            } else if (!node.knows_leader && verdict_.is_log_writable) {
                add({"node_cut_off", node.name});
            }
        }
    }

    // A lost service does not stop creates and closes: the coordinator
    // aborts one transaction, and repeats it without that service. Bids go past a lost bidding
    // service.
    void check_services() {
        for (const auto& service : facts_.services) {
            if (service.has_replaced_data) {
                add({data_replaced_code, service.name});
            } else if (!service.answers) {
                add({"service_lost", service.name});
            } else if (!service.is_ready && verdict_.is_log_writable) {
                add({"service_not_ready", service.name});
            }
        }
    }

    void check_coordinators() {
        std::size_t lost = 0;
        for (const auto& one : facts_.coordinators) {
            if (one.answers && (one.is_ready || !verdict_.is_log_writable)) continue;
            add({"coordinator_lost", one.name});
            if (++lost == facts_.coordinators.size()) add({"no_coordinator"}, HealthState::down);
        }
        for (const auto& [name, count] : facts_.silent_participants) {
            const bool stops_all = count + lost >= facts_.coordinators.size();
            add({"participant_silent", name},
                stops_all ? HealthState::down : HealthState::degraded);
        }
        for (const auto& [name, cause] : facts_.unacknowledged_decisions) {
            if (!facts_.silent_participants.contains(name)) add({"decisions_unacknowledged", name});
        }
    }

    void check_provider(HealthFacts::Provider provider, const char* code, const char* name) {
        if (provider == HealthFacts::Provider::failing) add({code});
        if (provider == HealthFacts::Provider::unknown && verdict_.is_log_writable) {
            add({"state_unknown", name});
        }
    }

    const HealthFacts& facts_;
    Verdict verdict_;
    std::ptrdiff_t severe_ = 0;  // the number of problems that make the state `down`
};

}  // namespace

Verdict decide_health(const HealthFacts& facts) {
    return HealthJudge(facts).verdict();
}

bool mails_problems(const std::vector<HealthFacts::Node>& nodes, const std::string& own_node) {
    const HealthFacts::Node* sender = nullptr;
    for (const auto& node : nodes) {
        if (node.answers && (sender == nullptr || node.is_leader)) sender = &node;
    }
    return nodes.size() < 2 || sender == nullptr || sender->name == own_node;
}

}  // namespace gavel::gateway
