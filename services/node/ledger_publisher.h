#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "common/host/host.h"
#include "common/runtime/task.h"
#include "consensus/table_log/driver/log_database.h"
#include "services/auction/house/auction_house.h"

namespace gavel {

// Copies invoices and statements to the database of the log, for the treasurer's views. People's
// names are omitted, because they could not be erased there; rehearsals are left out too. Only the
// owner of the log publishes. Each pass copies what has changed since the previous one. A new owner
// starts with a full pass, and so does one whose database has failed. Loop thread only. Borrows
// everything.
class LedgerPublisher {
  public:
    LedgerPublisher(Host& host, auction::AuctionHouse& house, table_log::LogDatabase& database,
                    std::function<bool()> is_owner);

  private:
    Task<> run();
    // Takes one step of a pass. False if the pass has ended or failed.
    Task<bool> publish();
    // Returns the next parties of the pass; "" at its end. Nothing if the ledger of the pass's
    // present sale must be read from the archive first.
    std::optional<std::string> take_changed();

    Host& host_;
    auction::AuctionHouse& house_;
    table_log::LogDatabase& database_;
    const std::function<bool()> is_owner_;
    struct Progress {
        std::uint64_t stored_index = 0;  // the database has all changes up to it
        std::uint64_t pass_index = 0;    // at which this pass has begun
        auction::SaleId sale = 0;        // with `party`: the last one visited in this pass
        auction::PartyId party = {};
    };
    Progress progress_;
    std::unique_ptr<Executor> thread_;
    Tasks tasks_;
};

}  // namespace gavel
