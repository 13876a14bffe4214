// Simulates the guests of a sale. Each guest holds an event stream open, and they outbid each other
// at a fixed rate.

#include <zlib.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <chrono>
#include <cmath>
#include <future>
#include <map>
#include <memory>
#include <stdexcept>
#include <tuple>
#include <unordered_map>
#include <utility>

#include "common/base/json.h"
#include "common/http/compression.h"
#include "evaluation/load.h"
#include "evaluation/real_bids/bid_requests.h"

namespace {

using namespace gavel;
using namespace gavel::evaluation;

const std::string help = R"(guest_swarm URL --house FILE [OPTION]...

Opens an event stream for each account of the file, then sends real bids in an open loop. Prints as
JSON the latency of the bids, the time from when a bid was due until the outbid guest had the
notice, and the accepted bids. All of them come from one address, as in a hall.

  --house FILE    as for load_generator --real-bids, and with "bidders": the name of each account,
                  like "#2"; "stream": its target; "starts_at": the time of the first bid;
                  "bids_until": for each lot, in rising order. Times are Unix seconds
  --shown N       each guest adds `lots` to the target, with N neighbouring lots (0: no `lots`)
  --rate R        bids a second (500)
  --seconds S     60
  --settle S      wait so long for the next of the notices that are missing (10)
)";

constexpr std::size_t opened_at_once = 100;  // a server's listen backlog is short
constexpr std::size_t bid_connections = 256;
constexpr std::int64_t subscribe_limit_ns = 120 * ns_per_second;
constexpr std::int64_t look_ns = 20'000'000;
// A guest starts reading its stream this many bids before its own bid. Another thread sends the
// bids, so without this lead the guest could miss the notice.
constexpr std::uint64_t bids_ahead = 50;

struct Settings {
    std::string house;
    double rate = 500;
    double seconds = 60;
    double settle_s = 10;
    std::uint64_t shown = 0;
};

// The recipient, the lot's id and the new price.
using Outbid = std::tuple<std::string, std::string, double>;
using Arrivals = std::map<Outbid, std::int64_t>;

struct Bid {
    std::size_t guest = 0;
    std::size_t lot = 0;
    std::int64_t due_ns = 0;
    // The lot's state according to the response. `bid_count` is 0 unless the bid was accepted.
    std::uint64_t bid_count = 0;
    std::string leader = {};
    double price = 0;
};

double unix_seconds() {
    const auto now = std::chrono::system_clock::now().time_since_epoch();
    return std::chrono::duration<double>(now).count();
}

// Decompresses the parts of a gzip stream that follow the gzip header.
class PartReader {
  public:
    PartReader() {
        if (inflateInit2(&stream_, -MAX_WBITS) != Z_OK) throw std::bad_alloc();
    }
    ~PartReader() { inflateEnd(&stream_); }
    PartReader(const PartReader&) = delete;
    PartReader& operator=(const PartReader&) = delete;

    // Decompresses the next bytes of the stream, and stops at the first invalid data.
    std::string text_of(std::string bytes) {
        stream_.next_in = reinterpret_cast<Bytef*>(bytes.data());
        stream_.avail_in = static_cast<uInt>(bytes.size());
        std::string text;
        std::array<char, 16'384> buffer{};
        for (int status = Z_OK; status == Z_OK;) {
            stream_.next_out = reinterpret_cast<Bytef*>(buffer.data());
            stream_.avail_out = buffer.size();
            status = inflate(&stream_, Z_SYNC_FLUSH);
            text.append(buffer.data(), buffer.size() - stream_.avail_out);
        }
        return text;
    }

  private:
    z_stream stream_{};
};

std::string stream_target(const nlohmann::json& house, std::size_t place, std::size_t shown) {
    std::string target = house.at("stream").get<std::string>();
    const nlohmann::json& lots = house.at("lots");
    for (std::size_t i = 0; i < std::min(shown, lots.size()); ++i) {
        target += i == 0 ? "&lots=" : ",";
        target += lots.at((place + i) % lots.size()).get<std::string>();
    }
    return target;
}

// Extracts the notices from pieces of gzip streams. All streams together decompress to gigabytes,
// but hundreds of guests receive the same piece, so each distinct piece is decompressed only once.
class NoticeReader {
  public:
    const std::vector<Outbid>& outbids_in(const std::string& piece) {
        const auto [found, is_new] = pieces_.try_emplace(piece);
        if (is_new) found->second = read(PartReader().text_of(piece));
        return found->second;
    }

    static std::vector<Outbid> read(std::string_view text) {
        constexpr std::string_view head = "event: notice\ndata: ";
        std::vector<Outbid> outbids;
        for (auto at = text.find(head); at != std::string_view::npos; at = text.find(head, at)) {
            at += head.size();
            const auto notice = try_parse_json(text.substr(at, text.find('\n', at) - at));
            if (!notice.is_object() || notice.value("kind", "") != "outbid") continue;
            outbids.emplace_back(notice.at("recipient").get<std::string>(),
                                 notice.at("auction_id").get<std::string>(),
                                 notice.at("amount").get<double>());
        }
        return outbids;
    }

  private:
    std::unordered_map<std::string, std::vector<Outbid>> pieces_;
};

// What all guests share.
struct Inbox {
    NoticeReader reader;
    Arrivals arrivals;
};

// One guest's event stream, compressed with gzip as it would be for a browser. The guest discards
// the bytes while it has no bid that could be outbid. The exception is a stream with `lots`: its
// compressed data refers back to earlier text, so the guest must decompress all of it.
class Guest : public Connection {
  public:
    Guest(Server& server, const nlohmann::json& house, std::size_t place, std::size_t shown,
          Inbox& inbox)
        : Connection(server),
          request_("GET " + stream_target(house, place, shown) +
                   " HTTP/1.1\r\nHost: " + server.authority() +
                   "\r\nAccept: text/event-stream\r\nAccept-Encoding: gzip\r\nCookie: " +
                   house.at("cookies").at(place).get<std::string>() + "\r\n\r\n"),
          name_(house.at("bidders").at(place).get<std::string>()),
          inbox_(inbox),
          names_lots_(shown > 0) {
        open();
        stamp_arrivals();
    }

    const std::string& name() const { return name_; }
    bool subscribed() const { return subscribed_; }
    const std::string& failure() const { return failure_; }
    // Any thread.
    void expect_bid() { ++standing_bids_; }

  private:
    void on_connected() override { send(request_); }

    void on_answer(ResponseParser& answer) override {
        if (answer.state() == ResponseParser::State::head) return;
        if (subscribed_) return on_bytes(answer.take_body());
        is_chunked_ = answer.headers().find("Transfer-Encoding").has_value();
        unread_ += answer.take_body();
        if (names_lots_ ? unread_.size() > gzip_head.size() : unread_.ends_with(gzip_event_end)) {
            parts_ = std::make_unique<PartReader>();
            subscribed_ =
                parts_->text_of(unread_.substr(gzip_head.size())).find("event: snapshot") !=
                std::string::npos;
            if (!names_lots_) parts_.reset();
        }
        if (subscribed_) {
            unread_ = std::string();
        } else if (answer.state() == ResponseParser::State::complete) {
            failure_ = "no snapshot, status " + std::to_string(answer.status());
        }
    }

    Reading reading() const override {
        if (!subscribed_ || is_chunked_) return Reading::parsed;
        return names_lots_ || standing_bids_ > 0 ? Reading::raw : Reading::dropped;
    }

    // After bytes were discarded, the first piece may lack its beginning. No notice is read from
    // such a piece.
    void on_bytes(std::string_view bytes) override {
        if (names_lots_) {
            unread_ += parts_->text_of(std::string(bytes));
            const std::size_t end = unread_.rfind("\n\n");
            if (end == std::string::npos) return;
            note(NoticeReader::read(std::string_view(unread_).substr(0, end + 1)));
            unread_.erase(0, end + 2);
            return;
        }
        unread_ += bytes;
        for (std::size_t end = 0; (end = unread_.find(gzip_event_end)) != std::string::npos;) {
            end += gzip_event_end.size();
            note(inbox_.reader.outbids_in(unread_.substr(0, end)));
            unread_.erase(0, end);
        }
        if (reading() == Reading::dropped) unread_.clear();
    }

    void note(const std::vector<Outbid>& outbids) {
        for (const Outbid& outbid : outbids) {
            if (std::get<0>(outbid) != name_) continue;
            if (inbox_.arrivals.try_emplace(outbid, arrived_ns()).second) --standing_bids_;
        }
    }

    void on_failure(const std::string& why) override { failure_ = why; }

    const std::string request_;
    const std::string name_;
    Inbox& inbox_;
    const bool names_lots_;
    std::unique_ptr<PartReader> parts_;            // only for a stream with `lots`
    std::atomic<std::int64_t> standing_bids_ = 0;  // bids with no outbid notice yet
    bool subscribed_ = false;
    bool is_chunked_ = false;  // true if a proxy has added chunked encoding
    std::string failure_;
    std::string unread_;  // the start of an incomplete piece
};

using Guests = std::vector<std::unique_ptr<Guest>>;

Guests subscribe(Server& server, const nlohmann::json& house, std::size_t shown, Inbox& inbox) {
    const std::size_t wanted = house.at("cookies").size();
    const std::int64_t limit_ns = now_ns() + subscribe_limit_ns;
    Guests guests;
    for (std::size_t ready = 0; ready < wanted;) {
        while (guests.size() < std::min(wanted, ready + opened_at_once)) {
            guests.push_back(std::make_unique<Guest>(server, house, guests.size(), shown, inbox));
        }
        server.wait(now_ns() + look_ns);
        while (ready < guests.size() && guests[ready]->subscribed()) ++ready;
        const std::string failure = ready < guests.size() ? guests[ready]->failure() : "";
        if (!failure.empty() || now_ns() > limit_ns) {
            throw std::runtime_error("only " + std::to_string(ready) + " of " +
                                     std::to_string(wanted) + " streams began: " + failure);
        }
    }
    return guests;
}

// Fills `bids`, and returns the figures of the load.
nlohmann::ordered_json place_bids(const std::string& url, const nlohmann::json& house,
                                  const Settings& settings, const Guests& guests,
                                  std::vector<Bid>& bids) {
    Server server(url);
    BidRequests requests(server.authority(), house);
    const auto bids_until = house.at("bids_until").get<std::vector<double>>();
    for (std::uint64_t number = 0; number < bids_ahead; ++number) {
        guests[requests.account_of(number)]->expect_bid();
    }
    Load::Options options{.connections = std::min(bid_connections, guests.size()),
                          .rate = settings.rate,
                          .seconds = settings.seconds};
    options.on_sent = [&](std::uint64_t number, std::int64_t due_ns) {
        bids.push_back({requests.account_of(number), requests.last_lot(), due_ns});
        guests[requests.account_of(number + bids_ahead)]->expect_bid();
        const auto open = std::upper_bound(bids_until.begin(), bids_until.end(), unix_seconds());
        requests.leave_out(static_cast<std::size_t>(open - bids_until.begin()));
    };
    options.on_answered = [&](std::uint64_t number, int status, const std::string& body) {
        if (status != 200) return;
        const nlohmann::json lot = parse_json(body).at("auction");
        bids[number].bid_count = lot.at("bid_count").get<std::uint64_t>();
        bids[number].leader = lot.at("highest_bidder").get<std::string>();
        bids[number].price = lot.at("current_bid").get<double>();
    };
    Load load(server, requests, options);
    load.run();
    return load.json();
}

// Returns the outbid notices that should arrive according to the responses, each with the time at
// which its bid was due. Either a bid outbids the former leader, or the leader's maximum outbids it
// at once. REQUIRES: the bids were accepted, and the bids of each lot are in log order.
std::map<Outbid, std::int64_t> expected_notices(const std::vector<Bid>& bids,
                                                const nlohmann::json& house, const Guests& guests) {
    std::map<Outbid, std::int64_t> expected;
    std::map<std::size_t, std::string> leaders;  // by lot
    for (const Bid& bid : bids) {
        const std::string& bidder = guests[bid.guest]->name();
        const std::string former = std::exchange(leaders[bid.lot], bid.leader);
        const std::string& loser = bid.leader == bidder ? former : bidder;
        if (loser.empty() || loser == bid.leader) continue;
        const auto lot = house.at("lots").at(bid.lot).get<std::string>();
        expected.try_emplace({loser, lot, bid.price}, bid.due_ns);
    }
    return expected;
}

// Returns when all expected notices have arrived, or none has for `settle_s`.
void settle(Server& server, const std::map<Outbid, std::int64_t>& expected,
            const Arrivals& arrivals, double settle_s) {
    std::size_t arrived = arrivals.size();
    std::int64_t progress_ns = now_ns();
    for (const auto& entry : expected) {
        while (!arrivals.contains(entry.first)) {
            if (now_ns() > progress_ns + std::llround(settle_s * 1e9)) return;
            server.wait(now_ns() + look_ns);
            if (std::exchange(arrived, arrivals.size()) != arrivals.size()) progress_ns = now_ns();
        }
    }
}

nlohmann::ordered_json measure(const std::string& url, const Settings& settings) {
    if (settings.rate == 0 || settings.seconds == 0) {
        throw std::runtime_error("--rate and --seconds must be above 0");
    }
    const nlohmann::json house = read_house(settings.house);
    Server server(url);
    Inbox inbox;
    const Arrivals& arrivals = inbox.arrivals;
    const Guests guests = subscribe(server, house, settings.shown, inbox);
    const auto starts_at = house.at("starts_at").get<double>();
    const double late_s = std::max(unix_seconds() - starts_at, 0.0);
    while (unix_seconds() < starts_at) server.wait(now_ns() + look_ns);

    // The bids run on their own thread, so that reading thousands of streams does not delay their
    // responses.
    std::vector<Bid> bids;
    auto load = std::async(std::launch::async,
                           [&] { return place_bids(url, house, settings, guests, bids); });
    while (load.wait_for(std::chrono::seconds(0)) != std::future_status::ready) {
        server.wait(now_ns() + look_ns);
    }
    const nlohmann::ordered_json figures = load.get();

    std::erase_if(bids, [](const Bid& bid) { return bid.bid_count == 0; });
    std::stable_sort(bids.begin(), bids.end(),
                     [](const Bid& a, const Bid& b) { return a.bid_count < b.bid_count; });
    const auto expected = expected_notices(bids, house, guests);
    settle(server, expected, arrivals, settings.settle_s);
    Latencies latencies;
    for (const auto& [outbid, due_ns] : expected) {
        const auto arrival = arrivals.find(outbid);
        if (arrival != arrivals.end()) latencies.record(arrival->second - due_ns);
    }
    std::map<std::string, std::uint64_t> gone;
    for (const auto& guest : guests) {
        if (!guest->failure().empty()) ++gone[guest->failure()];
    }
    auto accepted = nlohmann::ordered_json::array();
    for (const Bid& bid : bids) {
        accepted.push_back({{"lot", bid.lot},
                            {"bidder", guests[bid.guest]->name()},
                            {"bid_count", bid.bid_count},
                            {"leader", bid.leader},
                            {"price", bid.price}});
    }
    return {{"late_seconds", late_s},
            {"bids", figures},
            {"notices", expected.size()},
            {"missing_notices", expected.size() - latencies.count()},
            {"notice_latency", latencies.json()},
            {"gone", gone},
            {"accepted_bids", accepted}};
}

}  // namespace

int main(int argc, char** argv) {
    Settings settings;
    const Options options = {{"--house", &settings.house},
                             {"--shown", &settings.shown},
                             {"--rate", &settings.rate},
                             {"--seconds", &settings.seconds},
                             {"--settle", &settings.settle_s}};
    return tool_main(help, options, argc, argv,
                     [&](const std::string& url) { return measure(url, settings); });
}
