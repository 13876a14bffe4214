#include "services/auction/book/heads.h"

#include <algorithm>
#include <map>
#include <utility>

#include "common/base/clock.h"
#include "common/base/json_writer.h"
#include "common/zones/time_zone.h"
#include "services/auction/book/journal/journal.h"

namespace gavel::auction {

std::string utc_day_text(std::int64_t day) {
    return utc_text(day * us_per_day / 1'000'000, "%Y-%m-%d");
}

std::optional<std::int64_t> parse_utc_day(std::string_view text) {
    const auto time_s = parse_utc_time(std::string(text), "%E4Y-%m-%d");
    if (!time_s) return std::nullopt;
    const std::int64_t day = *time_s * 1'000'000 / us_per_day;
    return day >= 0 && utc_day_text(day) == text ? std::optional(day) : std::nullopt;
}

// ---- The published text ------------------------------------------------------------------------

namespace {

std::string header_of(const HeadsOfDay& day) {
    std::string out = "{";
    JSONMembers members(out);
    members.text("gavel", "heads");
    members.number("version", 2);
    members.text("day", utc_day_text(day.day));
    members.hex("before", bytes_of(day.before));
    members.number("index", static_cast<std::int64_t>(day.index));
    members.number("time_us", day.time_us);
    members.number("auctions", day.count);
    return out + "}\n";
}

}  // namespace

HeadsWriter::HeadsWriter(std::string_view log_id, std::uint64_t index, std::int64_t time_us,
                         std::vector<ChainHead> heads)
    : header_("{"), heads_(std::move(heads)) {
    JSONMembers members(header_);
    members.text("gavel", "heads");
    members.number("version", 1);
    members.text("log_id", log_id);
    members.number("index", static_cast<std::int64_t>(index));
    members.number("time_us", time_us);
    members.number("auctions", static_cast<std::int64_t>(heads_.size()));
    header_ += "}\n";
}

HeadsWriter::HeadsWriter(const HeadsOfDay& day) : header_(header_of(day)), heads_(day.heads) {}

void HeadsWriter::append_piece(std::string& out) {
    constexpr std::size_t piece_heads = 1'000;  // about 120 KiB
    out += std::exchange(header_, {});
    for (const std::size_t end = std::min(heads_.size(), next_ + piece_heads); next_ < end;
         ++next_) {
        {
            JSONObject members(out);
            members.text("auction_id", std::to_string(heads_[next_].auction_id));
            members.number("acts", heads_[next_].acts);
            members.hex("head", bytes_of(heads_[next_].hash));
        }
        out += '\n';
    }
}

std::string HeadsWriter::rest() {
    std::string text;
    while (!finished()) append_piece(text);
    return text;
}

// ---- Days --------------------------------------------------------------------------------------

const HeadsOfDay* DailyHeads::find(std::int64_t day) const {
    const auto found = std::lower_bound(
        days_.begin(), days_.end(), day,
        [](const HeadsOfDay& heads, std::int64_t wanted) { return heads.day < wanted; });
    return found == days_.end() || found->day != day ? nullptr : &*found;
}

void DailyHeads::add(const Auction& auction, std::int64_t before_us) {
    const Journal& journal = auction.journal;
    if (end_us_ == never) begin_day(journal.last_us);
    if (before_us < begin_us_) changed_.push_back(auction.id);
    last_index_ = journal.last_index;
    last_us_ = journal.last_us;
}

void DailyHeads::begin_day(std::int64_t time_us) {
    begin_us_ = utc_day_of(time_us) * us_per_day;
    end_us_ = std::min(begin_us_, never - us_per_day - 1) + us_per_day;
}

void DailyHeads::end_day(const Find& find) {
    HeadsOfDay day{utc_day_of(begin_us_), last_index_, last_us_, {}, {}, {}};
    for (const AuctionId id : std::exchange(changed_, {})) {
        const Auction& auction = find(id);
        if (hides_its_bids(auction)) continue;
        day.heads.push_back({id, auction.journal.acts, auction.journal.head});
    }
    end_us_ = never;
    keep(std::move(day));
}

void DailyHeads::keep(HeadsOfDay day) {
    std::sort(day.heads.begin(), day.heads.end(),
              [](const ChainHead& a, const ChainHead& b) { return a.auction_id < b.auction_id; });
    day.count = static_cast<std::uint32_t>(day.heads.size());
    if (!days_.empty()) day.before = days_.back().sha256;
    day.sha256 = sha256_of({HeadsWriter(day).rest()});
    days_.push_back(std::move(day));
}

std::optional<HeadsOfDay> DailyHeads::archive_day(std::int64_t until_us) {
    while (archived_ < days_.size() && (days_[archived_].day + 1) * us_per_day <= until_us) {
        HeadsOfDay& day = days_[archived_++];
        if (day.heads.empty()) continue;
        HeadsOfDay left = day;
        day.heads = {};
        return left;
    }
    return std::nullopt;
}

// ---- Snapshots ---------------------------------------------------------------------------------

void DailyHeads::read(Decoder& in, const std::vector<std::unique_ptr<const Auction>>& auctions) {
    for (auto& day : in.next<std::vector<HeadsOfDay>>()) {
        in.require((days_.empty() || day.day > days_.back().day) && day.time_us >= 0 &&
                       utc_day_of(day.time_us) == day.day,
                   "the heads of a day have the wrong day");
        const auto misplaced = std::adjacent_find(
            day.heads.begin(), day.heads.end(),
            [](const auto& a, const auto& b) { return a.auction_id >= b.auction_id; });
        in.require(misplaced == day.heads.end(), "the heads of a day are not in order");
        if (in.version >= Layout::with_archive) {
            in.require(day.has_heads() || day.heads.empty(), "the heads of a day are incomplete");
            days_.push_back(std::move(day));
        } else {
            keep(std::move(day));
        }
    }
    restore_current_day(auctions);
}

void DailyHeads::restore_current_day(const std::vector<std::unique_ptr<const Auction>>& auctions) {
    const std::int64_t last_day = days_.empty() ? -1 : days_.back().day;
    for (const auto& auction : auctions) {
        const Journal& journal = auction->journal;
        if (!journal.is_kept() || utc_day_of(journal.last_us) <= last_day) continue;
        begin_day(journal.last_us);
        changed_.push_back(auction->id);
        if (journal.last_index < last_index_) continue;
        last_index_ = journal.last_index;
        last_us_ = journal.last_us;
    }
}

void DailyHeads::compute(const std::vector<std::unique_ptr<const Auction>>& auctions,
                         std::int64_t now_us) {
    std::map<std::int64_t, HeadsOfDay> days;
    for (const auto& auction : auctions) {
        JournalPlace place;
        Digest hash{};
        while (place.n < auction->journal.acts) {
            const JournalAct act = read_act(*auction, place);
            hash = sha256_of({act_line(*auction, act, place.n, hash)});
            HeadsOfDay& day = days[utc_day_of(act.time_us)];
            if (act.index > day.index) {
                day.index = act.index;
                day.time_us = act.time_us;
            }
            if (hides_its_bids(*auction, act.status)) continue;
            const bool is_first = day.heads.empty() || day.heads.back().auction_id != auction->id;
            if (is_first) day.heads.emplace_back();
            day.heads.back() = {auction->id, place.n, hash};
        }
    }
    for (auto& [number, day] : days) {
        if (number >= utc_day_of(now_us)) break;
        day.day = number;
        keep(std::move(day));
    }
    restore_current_day(auctions);
}

}  // namespace gavel::auction
