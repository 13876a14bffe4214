#include "services/auction/house/archive.h"

#include <algorithm>

#include "common/base/bytes.h"
#include "common/base/crypto.h"
#include "common/base/json.h"
#include "common/base/json_writer.h"
#include "common/storage/compression.h"

namespace gavel::auction {
namespace {

// Auctions without a winner and without bids need no settlement: they have no account here.
constexpr const char* schema = R"(
    CREATE TABLE IF NOT EXISTS archive(
        id INTEGER PRIMARY KEY,
        number INTEGER NOT NULL,
        status INTEGER NOT NULL,
        left_at INTEGER NOT NULL,
        account INTEGER,
        name TEXT,
        state BLOB NOT NULL
    );
    CREATE INDEX IF NOT EXISTS archive_by_number ON archive(number);
    CREATE INDEX IF NOT EXISTS archive_by_entry ON archive(left_at);
    CREATE INDEX IF NOT EXISTS archive_by_winner ON archive(account, name, id)
        WHERE account IS NOT NULL;
)";

constexpr int compression_level = 3;
constexpr int level_of_keys = 1;  // they are mostly hashes

std::int64_t number_of(AuctionStatus status) {
    return static_cast<std::int64_t>(public_status(status));
}

// Neither created_after() nor won_after() finds the heads of a day, a batch of keys, or a ledger.
constexpr std::int64_t status_of_heads = -1;

LeftAuction auction_in(const Statement& row) {
    LeftAuction left{static_cast<AuctionId>(row.column_int(0)),
                     static_cast<std::uint64_t>(row.column_int(1)),
                     {}};
    left.state = decompress_any_size(row.column_bytes(2));
    return left;
}

std::vector<LeftAuction> auctions_in(Statement& rows) {
    std::vector<LeftAuction> found;
    while (rows.step()) found.push_back(auction_in(rows));
    return found;
}

}  // namespace

std::string to_json_text(const ArchivePage& page) {
    return written_object([&](JSONObject& object) {
        append_number(object.begin("through"), page.through);
        JSONList auctions = object.list("auctions");
        for (const LeftAuction& left : page.auctions) {
            JSONObject entry = auctions.object();
            append_number(entry.begin("id"), left.id);
            append_number(entry.begin("left_at"), left.left_at);
            entry.hex("state", left.state);
        }
    });
}

ArchivePage parse_archive_page(const std::string& text) {
    const auto object = parse_json(text);
    ArchivePage page{object.at("through").get<std::uint64_t>(), {}};
    for (const auto& left : object.at("auctions")) {
        const auto state = from_hex(left.at("state").get<std::string>());
        if (!state) throw MalformedBytes("the state of an auction is not hexadecimal");
        page.auctions.push_back(
            {left.at("id").get<AuctionId>(), left.at("left_at").get<std::uint64_t>(), *state});
    }
    return page;
}

Archive::Archive(Database& database) : database_(database) {
    database_.execute(schema);
    if (ArchiveIndex::exists_in(database_)) index_.emplace(database_);
}

void Archive::add_index() {
    if (index_) return;
    Transaction transaction(database_);
    ArchiveIndex::create_in(database_);
    ArchiveIndex made(database_);
    for (Statement rows(database_, "SELECT id, left_at, state FROM archive WHERE number > 0");
         rows.step();) {
        try {
            made.add(read_auction(auction_in(rows).state));
        } catch (
            const MalformedBytes&) {  // check() finds this row, and the file is then made again
        }
    }
    transaction.commit();
    index_.emplace(database_);
}

void Archive::add(const std::vector<LeftAuction>& left) {
    if (left.empty()) return;
    Statement insert(database_,
                     "INSERT OR REPLACE INTO archive(id, left_at, account, name, state, number,"
                     " status) VALUES(?1, ?2, ?3, ?4, ?5, ?6, ?7)");
    for (const LeftAuction& one : left) {
        std::optional<SettlementIndex::Place> place;
        if (one.is_keys()) remove_keys_before(KeyTable::first_needed_beside(one.state));
        if (!one.is_auction()) {
            insert.bind(6, std::int64_t{0}).bind(7, status_of_heads);
        } else {
            const Auction auction = read_auction(one.state);
            place = SettlementIndex::place_of(auction);
            if (index_) {
                remove(one.id);  // an earlier state has other terms
                index_->add(auction);
            }
            insert.bind(6, auction.number).bind(7, number_of(auction.status));
        }
        const std::string state =
            compress(one.state, one.is_keys() ? level_of_keys : compression_level);
        insert.bind(1, one.id).bind(2, one.left_at).bind_blob(5, state);
        if (place) {
            insert.bind(3, std::uint64_t{place->account}).bind_text(4, place->name);
        } else {
            insert.bind_null(3).bind_null(4);
        }
        insert.run();
    }
}

void Archive::remove_keys_before(std::uint64_t batch) {
    Statement(database_, "DELETE FROM archive WHERE id < ?1")
        .bind(1, LeftAuction::id_of_keys(batch))
        .run();
}

void Archive::remove(AuctionId id) {
    if (index_) {
        for (const LeftAuction& left : read(id)) index_->remove(read_auction(left.state));
    }
    Statement(database_, "DELETE FROM archive WHERE id = ?1").bind(1, id).run();
}

std::vector<LeftAuction> Archive::read(AuctionId id) {
    Statement find(database_, "SELECT id, left_at, state FROM archive WHERE id = ?1");
    if (!find.bind(1, id).step()) return {};
    return {auction_in(find)};
}

std::vector<LeftAuction> Archive::created_after(std::uint64_t number,
                                                const std::optional<AuctionStatus>& status,
                                                std::size_t most) {
    Statement find(database_,
                   "SELECT id, left_at, state FROM archive WHERE number > ?1"
                   " AND (?2 IS NULL OR status = ?2) ORDER BY number LIMIT ?3");
    find.bind(1, number).bind(3, std::uint64_t{most});
    if (status) find.bind(2, number_of(*status));
    return auctions_in(find);
}

std::vector<LeftAuction> Archive::won_after(const SettlementIndex::Place& place, std::size_t most) {
    Statement find(database_,
                   "SELECT id, left_at, state FROM archive WHERE account IS NOT NULL"
                   " AND (account, name, id) > (?1, ?2, ?3) ORDER BY account, name, id LIMIT ?4");
    find.bind(1, std::uint64_t{place.account}).bind_text(2, place.name);
    find.bind(3, place.auction_id).bind(4, std::uint64_t{most});
    return auctions_in(find);
}

std::vector<LeftAuction> Archive::won_after(const SettlementIndex::Place& place, std::size_t most,
                                            std::vector<AuctionId> among) {
    if (among.empty()) return {};
    std::sort(among.begin(), among.end());
    Statement find(database_,
                   "SELECT id FROM archive INDEXED BY archive_by_winner WHERE account IS NOT NULL"
                   " AND (account, name, id) > (?1, ?2, ?3) AND id BETWEEN ?4 AND ?5"
                   " ORDER BY account, name, id");
    find.bind(1, std::uint64_t{place.account}).bind_text(2, place.name);
    find.bind(3, place.auction_id).bind(4, among.front()).bind(5, among.back());
    std::vector<LeftAuction> found;
    while (found.size() < most && find.step()) {
        const auto id = static_cast<AuctionId>(find.column_int(0));
        if (std::binary_search(among.begin(), among.end(), id)) found.push_back(read(id).at(0));
    }
    return found;
}

std::vector<LeftAuction> Archive::left_between(std::uint64_t after, std::uint64_t through,
                                               std::size_t max_bytes) {
    Statement find(database_,
                   "SELECT id, left_at, state FROM archive WHERE left_at > ?1 AND left_at <= ?2"
                   " ORDER BY left_at");
    find.bind(1, after).bind(2, through);
    std::vector<LeftAuction> found;
    for (std::size_t bytes = 0; find.step(); bytes += found.back().state.size()) {
        LeftAuction next = auction_in(find);
        if (bytes >= max_bytes && next.left_at != found.back().left_at) break;
        found.push_back(std::move(next));
    }
    return found;
}

std::optional<std::int64_t> Archive::check(std::int64_t first, std::size_t most) {
    Statement rows(database_,
                   "SELECT id, left_at, state, number, status FROM archive WHERE id >= ?1"
                   " ORDER BY id");
    rows.bind(1, first);
    for (std::size_t checked = 0; rows.step(); ++checked) {
        if (checked == most) return rows.column_int(0);
        const LeftAuction left = auction_in(rows);
        bool is_intact = rows.column_int(4) == status_of_heads;
        if (left.is_auction()) {
            const Auction auction = read_auction(left.state);
            is_intact = auction.id == left.id &&
                        auction.number == static_cast<std::uint64_t>(rows.column_int(3)) &&
                        number_of(auction.status) == rows.column_int(4);
        }
        if (!is_intact) {
            throw MalformedBytes("the row of auction " + std::to_string(left.id) + " is altered");
        }
    }
    return std::nullopt;
}

}  // namespace gavel::auction
