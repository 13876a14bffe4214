#include "services/runner/setup/outage_watch.h"

#include <sys/stat.h>
#include <utime.h>

#include <algorithm>
#include <limits>
#include <stdexcept>
#include <utility>

#include "common/logging/logging.h"
#include "common/storage/files.h"
#include "services/auction/book/auction_book.h"
#include "services/runner/setup/limits.h"
#include "services/runner/setup/saved_setup.h"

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

}  // namespace

OutageWatch::OutageWatch(Host& host, std::string data_dir, FindBook book)
    : host_(host),
      data_dir_(std::move(data_dir)),
      book_(std::move(book)),
      disk_(host.make_thread("outage watch", {.max_queued = 1})) {
    struct stat file {};
    if (::stat(alive_path(data_dir_).c_str(), &file) == 0) alive_s_ = file.st_mtime;
    mark();
}

void OutageWatch::begin_outage(const std::string& data_dir, std::int64_t unix_s) {
    write_private_file(alive_path(data_dir), "");
    set_file_time(alive_path(data_dir), unix_s);
}

void OutageWatch::mark() {
    const auction::AuctionBook* const book = book_();
    host_.loop().call_after_ms(limits::alive_mark_ms, lifetime_.guard([this] { mark(); }));
    if (book == nullptr) return;
    const std::int64_t now_s = host_.wall_clock_us() / 1'000'000;
    const std::int64_t before_s = std::exchange(alive_s_, now_s);
    try {
        if (before_s == 0) {
            host_.write_private_file(alive_path(data_dir_), "");
        } else if (now_s - before_s >= limits::short_outage_us / 1'000'000 &&
                   has_running_lots(*book)) {
            SavedSetup::update(data_dir_, [&](SavedSetup& saved) {
                saved.outage_from_s = before_s;
                saved.outage_until_s = now_s;
            });
        }
    } catch (const std::runtime_error& error) {
        service_logger("gavel")->warn("the dashboard will not show an outage: {}", error.what());
    }
    // If the disk hangs, the queue is full and this update is skipped.
    static_cast<void>(disk_->submit(std::bind_front(set_file_time, alive_path(data_dir_), now_s)));
}

}  // namespace gavel
