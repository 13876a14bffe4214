#include "services/notifier/notice_store.h"

#include <algorithm>
#include <set>
#include <utility>
#include <vector>

#include "common/base/bytes.h"
#include "common/base/clock.h"
#include "common/base/json.h"
#include "common/base/json_writer.h"
#include "common/base/money.h"
#include "common/runtime/worker.h"
#include "services/contract/event.h"
#include "services/contract/limits.h"

namespace gavel::notifier {
namespace {

constexpr NoticeKinds winners = bit_of(Notice::Kind::won);
constexpr NoticeKinds only_if_requested = bit_of(Notice::Kind::created) | bit_of(Notice::Kind::bid);
static_assert(static_cast<int>(Notice::Kind::outbid) == 1);

// Notice::lot_members
constexpr const char* lot_column = "ALTER TABLE notices ADD COLUMN lot TEXT NOT NULL DEFAULT '';";

const std::string& schema() {
    // Notices of kind 1, outbid, are in no index, because there are very many.
    static const std::string text = std::string(R"(
        CREATE TABLE notices(
            id INTEGER PRIMARY KEY,
            log_id TEXT NOT NULL,
            idx INTEGER NOT NULL,
            n INTEGER NOT NULL,
            kind INTEGER NOT NULL,
            auction_id INTEGER NOT NULL,
            recipient TEXT NOT NULL,
            amount_units INTEGER NOT NULL,
            time_us INTEGER NOT NULL,
            reason TEXT NOT NULL,
            closing_time_us INTEGER NOT NULL
        );
        CREATE UNIQUE INDEX notices_once ON notices(log_id, idx, n, kind, recipient)
            WHERE kind <> 1;
        CREATE INDEX notices_by_auction ON notices(auction_id, id) WHERE kind <> 1;
    )") + AuctionStandings::schema + WebhookStore::schema +
                                    FailedDeliveries::schema + NoticeNumbers::schema + lot_column;
    return text;
}

// The log does not have the webhooks of version 2 (Webhook::since_index), and the ids of messages
// were those of their notices (WebhookStore::message_id()).
constexpr const char* to_version_3 = R"(
    ALTER TABLE webhooks ADD COLUMN since_idx INTEGER NOT NULL DEFAULT -1;
    ALTER TABLE webhooks ADD COLUMN done_idx INTEGER NOT NULL DEFAULT 0;
    CREATE TABLE numbered_messages AS SELECT coalesce(max(id), 0) AS last_notice FROM notices;
)";

constexpr const char* to_version_4 = R"(
    ALTER TABLE webhooks ADD COLUMN old_secrets TEXT NOT NULL DEFAULT '[]';
    ALTER TABLE webhooks ADD COLUMN failing_since_us INTEGER NOT NULL DEFAULT 0;
    ALTER TABLE webhooks ADD COLUMN open_idx TEXT NOT NULL DEFAULT '[]';
    ALTER TABLE deliveries ADD COLUMN state INTEGER NOT NULL DEFAULT 0;
    ALTER TABLE deliveries ADD COLUMN tried_us INTEGER NOT NULL DEFAULT 0;
    ALTER TABLE deliveries ADD COLUMN answer TEXT NOT NULL DEFAULT '';
    CREATE INDEX pending_deliveries ON deliveries(webhook_id, notice_id) WHERE state = 0;
    CREATE INDEX due_deliveries ON deliveries(webhook_id, due_us, notice_id) WHERE state = 0;
)";

constexpr const char* to_version_5 = R"(
    ALTER TABLE deliveries ADD COLUMN recipient TEXT NOT NULL DEFAULT '';
    CREATE INDEX deliveries_by_recipient ON deliveries(recipient, notice_id)
        WHERE state = 0 AND recipient <> '';
)";

ViewFile::Format format() {
    ViewFile::Format made;
    made.schema.application_id = 0x47564c4e;  // "GVLN"
    made.schema.migrations = {
        .oldest_version = 2,
        .steps = {to_version_3, to_version_4, to_version_5, FailedDeliveries::schema,
                  NoticeNumbers::schema, lot_column}};
    made.tables = schema();
    made.check = "SELECT max(id) FROM notices";
    made.name = "notices";
    made.when_lost =
        "the notices are made again from the auction service's feed, and may get other ids; "
        "webhooks are lost only if no version after 0.1 has used the file";
    return made;
}

}  // namespace

NoticeRow::NoticeRow(const Statement& row, int first)
    : id(row.column_int(first)),
      number(row.column_int(first + 11)),
      log_id(row.column_bytes(first + 1)) {
    notice.index = static_cast<std::uint64_t>(row.column_int(first + 2));
    notice.n = static_cast<std::uint32_t>(row.column_int(first + 3));
    notice.kind = static_cast<Notice::Kind>(row.column_int(first + 4));
    notice.recipient = row.column_bytes(first + 6);
    notice.amount.units = row.column_int(first + 7);
    notice.time_us = row.column_int(first + 8);
    read_subject(static_cast<std::uint64_t>(row.column_int(first + 5)), row.column_bytes(first + 9),
                 notice);
    notice.closing_time_us = row.column_int(first + 10);
    notice.lot_members = row.column_bytes(first + 12);
}

std::string NoticeRow::json() const {
    std::string out = R"({"id":)" + std::to_string(number) + ",";
    append_members(out, notice);
    out += '}';
    return out;
}

std::string NoticeRow::winner_json() const {
    return written_object([this](JSONObject& winner) {
        winner.number("id", number);
        winner.text("auction_id", std::to_string(notice.auction_id));
        winner.text("winner", notice.recipient);
        winner.money("amount", {notice.amount.units, Money::Notation::decimal});
        winner.time("time", notice.time_us);
        winner.text("reason", to_string(notice.reason));
    });
}

std::string NoticeRow::message_id() const {
    return "msg_" + event_id(log_id, notice.index, notice.n) + "_" + to_string(notice.kind) + "_" +
           std::to_string(fnv1a(notice.recipient));
}

std::string NoticeRow::message() const {
    std::string type = to_string(notice.kind);
    std::replace(type.begin(), type.end(), '_', '.');  // "invoice.paid"
    return written_object([&](JSONObject& body) {
        body.text("type", notice.is_about_invoice() ? type : "auction." + type);
        // RFC 3339
        body.text("timestamp", utc_text(notice.time_us / 1'000'000, "%Y-%m-%dT%H:%M:%SZ"));
        append_number(body.begin("position"), notice.index);
        std::string data;
        append_members(data, notice);
        if (!notice.lot_members.empty()) (data += ',') += notice.lot_members;
        body.object("data").members(data);
    });
}

const char* AuctionStandings::schema = R"(
    CREATE TABLE leaders(
        log_id TEXT NOT NULL,
        auction_id INTEGER NOT NULL,
        leader TEXT NOT NULL,
        PRIMARY KEY(log_id, auction_id)
    ) WITHOUT ROWID;
    CREATE TABLE bidders(
        log_id TEXT NOT NULL,
        auction_id INTEGER NOT NULL,
        idx INTEGER NOT NULL,  -- of the page
        names TEXT NOT NULL,   -- JSON strings, each followed by a comma
        PRIMARY KEY(log_id, auction_id, idx)
    ) WITHOUT ROWID;
)";

AuctionStandings::AuctionStandings(Database& database)
    : database_(database),
      read_leader_(database, "SELECT leader FROM leaders WHERE log_id = ?1 AND auction_id = ?2"),
      write_leader_(database,
                    "REPLACE INTO leaders(log_id, auction_id, leader) VALUES(?1, ?2, ?3)"),
      add_bidders_(database,
                   "INSERT INTO bidders(log_id, auction_id, idx, names) VALUES(?1, ?2, ?3, ?4)"
                   " ON CONFLICT DO UPDATE SET names = names || excluded.names"),
      read_bidders_(database, "SELECT names FROM bidders WHERE log_id = ?1 AND auction_id = ?2") {}

void AuctionStandings::apply(const FeedPage& page, NoticeKinds wanted,
                             const std::function<void(const Notice&)>& emit) {
    wanted_ = wanted;
    touched_.clear();
    // After a failed transaction the cache has the changes of a page that is not in the file.
    const bool was_committed = std::exchange(is_committed_, false);
    const bool is_full = std::max(known_count_, standings_.size()) > limits::max_known_bidders;
    if (!was_committed || log_id_ != page.log_id || is_full) {
        standings_.clear();
        known_count_ = 0;
    }
    log_id_ = page.log_id;
    PeriodicYield yield(page.index < page.head);
    for (std::size_t run = 0; run < page.events.run_count(); ++run) {
        for (std::span<const Event> rest = page.events.run(run); !rest.empty();) {
            std::size_t count = 1;
            while (count < rest.size() && rest[count].index == rest.front().index &&
                   rest[count].auction_id == rest.front().auction_id) {
                ++count;
            }
            apply_entry(rest.first(count), emit);
            rest = rest.subspan(count);
            yield.step();
        }
    }
    write(page.index);
}

void AuctionStandings::apply_entry(std::span<const Event> events,
                                   const std::function<void(const Notice&)>& emit) {
    const Auction auction = events.front().auction_id;
    Standing& standing = touch(auction);
    std::size_t bids = 0;
    for (const auto& event : events) {
        if ((wanted_ & only_if_requested) != 0) {
            if (const auto notice = requested_notice_of(event)) emit(*notice);
        }
        if (event.type != Event::Type::bid) continue;
        add_bidder(standing, event.bidder);
        ++bids;
    }
    const bool wants_outbid = (wanted_ & bit_of(Notice::Kind::outbid)) != 0;
    if (bids == events.size() && !wants_outbid) {  // most entries: there is no notice
        standing.leader = events.back().bidder;
        return;
    }
    const auto notices =
        notices_of(events, standing.leader, [this, auction] { return bidders(auction); });
    for (const auto& notice : notices) emit(notice);
    if (std::any_of(events.begin(), events.end(), is_end)) forget(auction);
}

AuctionStandings::Standing& AuctionStandings::touch(Auction auction) {
    const auto [place, is_new] = standings_.try_emplace(auction);
    Standing& standing = place->second;
    if (is_new) {
        const Resetting resetting(read_leader_);
        if (read_leader_.bind_text(1, log_id_).bind(2, auction).step()) {
            standing.leader = standing.stored_leader = read_leader_.column_bytes(0);
        }
    }
    if (!std::exchange(standing.is_touched, true)) touched_.push_back(auction);
    return standing;
}

void AuctionStandings::add_bidder(Standing& standing, const std::string& bidder) {
    if (!standing.known_bidders.insert(bidder).second) return;
    ++known_count_;
    append_json_string(standing.new_bidders, bidder);
    standing.new_bidders += ',';
}

std::vector<std::string> AuctionStandings::bidders(Auction auction) {
    const Resetting resetting(read_bidders_);
    read_bidders_.bind_text(1, log_id_).bind(2, auction);
    std::string list = "[" + touch(auction).new_bidders;
    while (read_bidders_.step()) list += read_bidders_.column_bytes(0);
    if (list.size() == 1) return {};
    list.back() = ']';
    std::set<std::string> names;
    for (const auto& name : parse_json(list)) {
        if (names.size() == limits::max_notified_bidders) break;
        names.insert(name.get<std::string>());
    }
    return {names.begin(), names.end()};
}

std::vector<std::string> AuctionStandings::trailing(std::uint64_t auction) {
    std::vector<std::string> others = bidders(auction);
    std::erase(others, touch(auction).leader);
    return others;
}

void AuctionStandings::forget(Auction auction) {
    for (const char* sql : {"DELETE FROM bidders WHERE log_id = ?1 AND auction_id = ?2",
                            "DELETE FROM leaders WHERE log_id = ?1 AND auction_id = ?2"}) {
        Statement(database_, sql).bind_text(1, log_id_).bind(2, auction).run();
    }
    known_count_ -= standings_.at(auction).known_bidders.size();
    standings_.erase(auction);
}

void AuctionStandings::restart(const std::string& log_id) {
    for (const char* sql :
         {"DELETE FROM bidders WHERE log_id = ?1", "DELETE FROM leaders WHERE log_id = ?1"}) {
        Statement(database_, sql).bind_text(1, log_id).run();
    }
    is_committed_ = false;  // apply() empties the cache
}

void AuctionStandings::write(std::uint64_t page_index) {
    write_leader_.bind_text(1, log_id_);
    add_bidders_.bind_text(1, log_id_).bind(3, page_index);
    std::sort(touched_.begin(), touched_.end());  // the order of the tables
    for (const Auction auction : touched_) {
        const auto found = standings_.find(auction);
        if (found == standings_.end()) continue;  // it has ended
        Standing& standing = found->second;
        standing.is_touched = false;
        if (standing.leader != standing.stored_leader) {
            write_leader_.bind(2, auction).bind_text(3, standing.leader).run();
            standing.stored_leader = standing.leader;
        }
        if (standing.new_bidders.empty()) continue;
        add_bidders_.bind(2, auction).bind_text(4, standing.new_bidders).run();
        standing.new_bidders.clear();
    }
}

NoticeStore::NoticeStore(const std::string& path)
    : file_(path, format()),
      insert_(file_.database(),
              "INSERT INTO notices(log_id, idx, n, kind, auction_id, recipient, amount_units,"
              " time_us, reason, closing_time_us, number, lot)"
              " VALUES(?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8, ?9, ?10, ?11, ?12)"
              " ON CONFLICT DO NOTHING"),
      count_changes_(file_.database(), "SELECT changes()"),
      standings_(file_.database()),
      webhooks_(file_) {
    Statement newest(file_.database(),
                     "SELECT log_id, idx FROM notices WHERE kind = 1 ORDER BY id DESC LIMIT 1");
    if (!newest.step()) return;
    outbid_log_id_ = log_id_in(newest.column_bytes(0));
    outbid_index_ = static_cast<std::uint64_t>(newest.column_int(1));
}

void NoticeStore::append(const FeedPage& page) {
    file_.write(ViewFile::Durability::not_synced, [&] {
        const std::string log_id = file_.reached().log_id;
        if (!log_id.empty() && log_id != page.log_id) webhooks_.forget_progress();
        if (const auto lost = file_.first_lost_entry(page)) forget_from(page.log_id, *lost);
        const std::int64_t before = newest_id();
        add_notices(page);
        const std::int64_t newest = newest_id();
        if (newest > before) {
            webhooks_.enqueue(before + 1);
            mails_.enqueue(before + 1);
            if (pushes_.was_on()) pushes_.enqueue(before + 1);
            webhooks_.mark_failed(before + 1);
            delete_old(newest);
        }
        file_.set_reached(page);
    });
    standings_.commit();
    outbid_index_ =
        page.log_id == outbid_log_id_ ? std::max(outbid_index_, page.index) : page.index;
    outbid_log_id_ = page.log_id;
}

void NoticeStore::forget_from(const std::string& log_id, std::uint64_t index) {
    const std::string lost =
        "FROM notices WHERE idx >= ?2 AND (log_id = ?1 OR log_id GLOB ?1 || '_*')";
    file_.run("DELETE FROM deliveries WHERE notice_id IN (SELECT id " + lost + ")", log_id, index);
    file_.run("DELETE " + lost, log_id, index);
    standings_.restart(log_id);
    if (outbid_log_id_ == log_id) outbid_index_ = std::min(outbid_index_, index - 1);
    const FeedPosition reached = file_.reached();
    if (reached.log_id == log_id && reached.index >= index) webhooks_.forget_progress_from(index);
}

// In the order of their entries, which the progress of deliveries relies on.
void NoticeStore::add_notices(const FeedPage& page) {
    const auto mailed_since = mails_.since_index();
    const auto pushed_since = pushes_.since_index();
    NoticeNumbers numbers(file_, page, webhooks_.timed_numbers_index);
    auto message = mails_.staged().begin();
    const auto add_messages_through = [&](std::uint64_t index) {
        for (; message != mails_.staged().end() && message->index <= index; ++message) {
            insert(page, *message, numbers);
        }
    };
    const bool needs_all = mailed_since || pushed_since || numbers.has_timed();
    const NoticeKinds wanted = webhooks_.wanted() | (needs_all ? all_kinds() : 0);
    standings_.apply(page, wanted, [&](const Notice& notice) {
        add_messages_through(notice.index);
        if (const NoticeKinds kind = bit_of(notice.kind) & only_if_requested; kind != 0) {
            if ((webhooks_.wanted(notice.index) & kind) != 0) insert(page, notice, numbers);
            return;
        }
        numbers.pass(notice);
        const bool is_mailed = mailed_since && notice.index > *mailed_since;
        const bool is_pushed = pushed_since && notice.index > *pushed_since;
        if (is_stored(page.log_id, notice, is_mailed || is_pushed)) insert(page, notice, numbers);
        if (is_mailed && notice.kind == Notice::Kind::extended)
            add_prolonged(page, notice, numbers);
    });
    add_messages_through(page.index);
    numbers.save();
    mails_.stage({});
}

// Nearly every bid outbids somebody, so these notices are stored only if they are sent. No index
// finds the ones that are stored already; the position in the log does.
bool NoticeStore::is_stored(const std::string& log_id, const Notice& notice, bool is_mailed) {
    if (notice.kind != Notice::Kind::outbid) return true;
    if (log_id == outbid_log_id_ && notice.index <= outbid_index_) return false;
    return (is_mailed && notice.recipient.starts_with('#')) ||
           (webhooks_.wanted(notice.index) & bit_of(notice.kind)) != 0;
}

// In a soft close each bid extends the lot.
void NoticeStore::add_prolonged(const FeedPage& page, Notice extension, NoticeNumbers& numbers) {
    extension.kind = Notice::Kind::prolonged;
    const auto last_us = file_.number(
        "SELECT time_us FROM notices WHERE auction_id = ?1 AND kind <> 1 AND kind = ?2"
        " ORDER BY id DESC LIMIT 1",
        extension.auction_id, static_cast<int>(extension.kind));
    if (last_us &&
        extension.time_us < static_cast<std::int64_t>(*last_us) + limits::extension_pause_us) {
        return;
    }
    for (std::string& bidder : standings_.trailing(extension.auction_id)) {
        extension.recipient = std::move(bidder);
        if (extension.recipient.starts_with('#')) insert(page, extension, numbers);
    }
}

void NoticeStore::insert(const FeedPage& page, const Notice& notice, NoticeNumbers& numbers) {
    const std::string log = log_part(page.log_id, page.generations, notice.index);
    const StoredSubject subject = stored_subject(notice);
    insert_.bind_text(1, log).bind(2, notice.index).bind(3, std::uint64_t{notice.n});
    insert_.bind(4, static_cast<std::int64_t>(notice.kind)).bind(5, subject.id);
    insert_.bind_text(6, notice.recipient).bind(7, notice.amount.units);
    insert_.bind(8, notice.time_us).bind_text(9, subject.detail).bind(10, notice.closing_time_us);
    insert_.bind(11, numbers.of(notice)).bind_text(12, notice.lot_members).run();
    const Resetting resetting(count_changes_);
    if (count_changes_.step() && count_changes_.column_int(0) > 0) numbers.stored(notice);
}

std::int64_t NoticeStore::newest_id() {
    return static_cast<std::int64_t>(*file_.number("SELECT max(id) FROM notices"));
}

// Deletes many notices at a time, so that it costs little for each of them.
void NoticeStore::delete_old(std::int64_t newest) {
    const auto kept = static_cast<std::int64_t>(limits::max_other_notices);
    const std::int64_t through = newest - kept;
    if (through < deleted_through_ + kept / 10) return;
    deleted_through_ = through;
    webhooks_.forget_through(through);
    file_.run(
        "DELETE FROM notices WHERE id <= ?1 AND kind <> ?2"
        " AND id NOT IN (SELECT notice_id FROM deliveries WHERE webhook_id < 0)",
        through, static_cast<int>(Notice::Kind::won));
}

std::string NoticeStore::read(const NoticeQuery& query) {
    const bool newest = !query.after;
    const NoticeKinds kinds = query.kinds.value_or(winners);
    const bool is_indexed = (kinds & bit_of(Notice::Kind::outbid)) == 0;
    Statement rows(file_.database(), std::string("SELECT ") + notice_columns +
                                         " FROM notices WHERE number > ?1 AND (?4 >> kind) & 1" +
                                         (is_indexed ? " AND kind <> 1" : "") +
                                         (query.auction_id ? " AND auction_id = ?3" : "") +
                                         (query.recipient ? " AND recipient = ?5" : "") +
                                         " ORDER BY number" + (newest ? " DESC" : "") +
                                         " LIMIT ?2");
    // One more than the limit shows whether another page follows.
    rows.bind(1, query.after.value_or(0)).bind(2, std::uint64_t{query.limit} + 1);
    rows.bind(4, kinds);
    if (query.auction_id) rows.bind(3, *query.auction_id);
    if (query.recipient) rows.bind_text(5, *query.recipient);
    std::vector<std::string> notices;
    std::int64_t last_id = 0;
    bool more = false;
    while (rows.step()) {
        more = notices.size() == query.limit;
        if (more) break;
        const NoticeRow row(rows, 0);
        notices.push_back(query.kinds ? row.json() : row.winner_json());
        last_id = row.number;
    }
    if (newest) std::reverse(notices.begin(), notices.end());
    return written_object([&](JSONObject& page) {
        {
            JSONList list = page.list("notifications");
            for (const auto& notice : notices) list.next() += notice;
        }
        more && !newest ? page.number("next", last_id) : page.null("next");
    });
}

}  // namespace gavel::notifier
