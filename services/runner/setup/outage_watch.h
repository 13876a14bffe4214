#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>

#include "common/host/host.h"
#include "common/runtime/lifetime.h"

namespace gavel {
namespace auction {
class AuctionBook;
}

// Detects that this machine was off or asleep while lots were running, and saves a notice for the
// page (SavedSetup). The log does not show an outage, since a quiet house writes no entries; so
// this class regularly sets the time of the empty file `alive`. Loop thread only; borrows the host.
class OutageWatch {
  public:
    using FindBook = std::function<const auction::AuctionBook*()>;  // null during the start

    OutageWatch(Host& host, std::string data_dir, FindBook book);

    // For a restored folder: the outage has begun with its backup. Throws std::runtime_error.
    static void begin_outage(const std::string& data_dir, std::int64_t unix_s);

  private:
    void mark();

    Host& host_;
    const std::string data_dir_;
    const FindBook book_;
    std::int64_t alive_s_ = 0;  // Unix time of the last mark; 0: there is none
    Lifetime lifetime_;
    const std::unique_ptr<Executor> disk_;
};

}  // namespace gavel
