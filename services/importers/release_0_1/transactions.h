#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>

#include "common/host/host.h"
#include "common/http/client/service_client.h"
#include "common/http/routing/router.h"
#include "common/runtime/task.h"

namespace gavel::auction {
class AuctionHouse;
}

namespace gavel::release_0_1 {

// While the book has transactions of release 0.1, which it forgets a day after their decision, this
// class
//
// - adds their records (decisions.h) to GET /transactions, and
// - completes those that were undecided when that release stopped: the owner of the log commits
//   one whose record says so, and aborts the others.
//
// Loop thread only. Borrows its parts.
class Transactions {
  public:
    struct Parts {
        Host& host;
        Router& routes;  // of the node
        auction::AuctionHouse& house;
        std::string data_dir;
        std::string cluster_log_path;  // "" unless the node may have been in a cluster of 0.1
        // Makes a client for the coordinators; null without them.
        std::function<ServiceClient*()> connect_coordinators;
    };
    explicit Transactions(Parts parts);
    ~Transactions();

  private:
    enum class Stage : std::uint8_t { starting, not_needed, reading_disk, disk_is_read };

    Task<> watch();
    void begin();
    Task<> read_disk(std::uint64_t last_index);
    // Asks the coordinators if this machine has no records.
    Task<> find_records();
    // Returns false when no transaction is undecided.
    bool complete_transactions();

    void read_transactions(const JSONRequest& request, const Responder& respond,
                           const Router::Route& next);
    Task<> answer_with_records(JSONRequest request, Responder respond, const Router::Route* next);
    void add_records(const JSONRequest& request, Response& response) const;
    nlohmann::json as_of_now(nlohmann::json record) const;

    const Parts parts_;
    Scheduler& loop_;
    Stage stage_ = Stage::starting;
    std::optional<nlohmann::json> records_;  // nothing: only the coordinators can have them
    ServiceClient* coordinators_ = nullptr;
    std::int64_t wait_until_us_ = 0;  // for the coordinators
    std::atomic<bool> stopping_ = false;
    std::unique_ptr<Executor> disk_;  // its work uses the members above
    Tasks tasks_;
};

// Adds the route by which Transactions reads the records in a coordinator's data folder.
void add_records_route(Router& coordinator, const std::string& data_dir);

}  // namespace gavel::release_0_1
