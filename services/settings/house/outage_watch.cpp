#include "services/settings/house/outage_watch.h"

#include <sys/stat.h>
#include <utime.h>

#include <algorithm>
#include <limits>
#include <stdexcept>
#include <utility>
#include <vector>

#include "common/base/json.h"
#include "common/logging/logging.h"
#include "common/storage/files.h"
#include "services/auction/book/auction_book.h"
#include "services/node/auction_node.h"
#include "services/settings/house/house_settings.h"
#include "services/settings/limits.h"

namespace gavel {
namespace {

std::string alive_path(const std::string& data_dir) {
    return data_dir + "/alive";
}

void set_file_time(const std::string& path, std::int64_t unix_s) {
    const utimbuf times{unix_s, unix_s};
    ::utime(path.c_str(), &times);
}

bool has_running_lots(const auction::AuctionBook& book) {
    constexpr std::size_t first_few = 10'000;  // some of them may be sales, or not open yet
    const auto due = book.due_auctions(std::numeric_limits<std::int64_t>::max(), first_few, 0);
    return std::any_of(due.begin(), due.end(), [&book](auto id) {
        const auction::Auction* const lot = book.find(id);
        return lot != nullptr && lot->status == AuctionStatus::open;
    });
}

bool is_outage(std::int64_t from_s, std::int64_t until_s) {
    return until_s - from_s >= limits::short_outage_us / 1'000'000;
}

}  // namespace

OutageWatch::OutageWatch(Host& host, std::string data_dir, AuctionNode& node,
                         HouseSettings& settings)
    : host_(host),
      data_dir_(std::move(data_dir)),
      node_(node),
      settings_(settings),
      others_(host.loop(), limits::probe_timeout_ms,
              [&node] {
                  std::vector<gateway::SharedProbe::Target> targets;
                  for (const auto& [url, client] : node.other_machines()) {
                      targets.push_back({client, "/setup/report"});
                  }
                  return targets;
              }),
      disk_(host.make_thread("outage watch", {.max_queued = 1})) {
    struct stat file {};
    if (::stat(alive_path(data_dir_).c_str(), &file) == 0) alive_s_ = file.st_mtime;
    tasks_.add(watch());
}

void OutageWatch::begin_outage(const std::string& data_dir, std::int64_t unix_s) {
    write_private_file(alive_path(data_dir), "");
    set_file_time(alive_path(data_dir), unix_s);
}

Task<> OutageWatch::watch() {
    for (;;) {
        check();
        co_await pause_ms(host_.loop(), limits::outage_check_ms);
    }
}

void OutageWatch::check() {
    if (is_deciding_ || !settings_.has_state() || !node_.knows_leader()) {
        waited_ms_ = 0;
        return;
    }
    // The confirmation of a restore has given the lots their time. Until then no lot is due to end.
    const std::int64_t resumed_s =
        node_.house()->live().book().last_restore().resumed_us / 1'000'000;
    const std::int64_t known_s =
        std::max({alive_s_, settings_.state().setup.outage_until_s, resumed_s});
    if (!is_outage(known_s, now_s())) {
        if (host_.loop().now_us() >= next_mark_us_) mark();
        return;
    }
    if (!node_.house()->is_caught_up_owner() || !settings_.state().can_change) {
        waited_ms_ += limits::outage_check_ms;
        if (waited_ms_ >= limits::alive_mark_ms) mark();
        return;
    }
    tasks_.add(decide(known_s));
}

// If the outage cannot be stored, the old time stays, and the next check tries again.
Task<> OutageWatch::decide(std::int64_t known_s) {
    is_deciding_ = true;
    const auto ask = [this](const auto& done) { others_.read(done); };
    const auto answers = co_await task_from<std::vector<gateway::SharedProbe::Answer>>(ask);
    std::int64_t from_s = known_s;
    for (const auto& answer : answers) {
        const nlohmann::json report = answer.object();
        if (report.is_object()) from_s = std::max(from_s, report.value("alive_at", known_s));
    }
    const std::int64_t until_s = now_s();
    bool is_settled = true;
    if (from_s != 0 && is_outage(from_s, until_s) &&
        has_running_lots(node_.house()->live().book())) {
        const auto note = [from_s, until_s](OpenedSetup& house) {
            house.setup.outage_from_s = from_s;
            house.setup.outage_until_s = until_s;
        };
        const Response stored = co_await settings_.change(note);
        is_settled = stored.status == 204;
    }
    is_deciding_ = false;
    if (is_settled) mark();
}

// If the disk hangs, the queue is full and this update of the file is skipped.
void OutageWatch::mark() {
    const bool is_first = std::exchange(alive_s_, now_s()) == 0;
    next_mark_us_ = host_.loop().now_us() + limits::alive_mark_ms * 1000;
    waited_ms_ = 0;
    static_cast<void>(disk_->submit([is_first, folder = data_dir_, unix_s = alive_s_] {
        if (!is_first) return set_file_time(alive_path(folder), unix_s);
        try {
            begin_outage(folder, unix_s);
        } catch (const std::runtime_error& error) {
            service_logger("gavel")->warn("the dashboard will not show an outage: {}",
                                          error.what());
        }
    }));
}

}  // namespace gavel
