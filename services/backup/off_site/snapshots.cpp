#include "services/backup/off_site/snapshots.h"

#include <algorithm>
#include <iterator>
#include <tuple>
#include <utility>

#include "common/base/clock.h"
#include "common/base/json.h"
#include "common/base/text.h"
#include "common/zones/time_zone.h"
#include "services/backup/backup_folder.h"

namespace gavel::off_site {
namespace {

constexpr std::size_t short_id_digits = 8;  // as restic prints them

// Ids are printed, and become arguments of restic.
bool is_plain_id(std::string_view text) {
    return is_plain_file_name(text) && !text.starts_with('-');
}

std::pair<std::string_view, std::string_view> split_tag(std::string_view text, char separator) {
    const auto at = text.find(separator);
    return {text.substr(0, at), at == std::string_view::npos ? "" : text.substr(at + 1)};
}

// Other tags are ignored, because the owner or a later release may add some.
std::optional<Snapshot> snapshot_in(const nlohmann::json& listed) {
    const auto time_s = parse_time(listed.at("time").get<std::string>());
    Snapshot snapshot{.id = listed.at("id"), .time_s = time_s.value_or(0)};
    std::optional<std::uint64_t> index;
    for (const auto& tag : listed.value("tags", nlohmann::json::array())) {
        const auto [name, value] = split_tag(tag.get_ref<const std::string&>(), '=');
        if (name == "log") snapshot.log_id = value;
        if (name == "index") index = parse_number<std::uint64_t>(value);
        if (name == "began") snapshot.began_s = parse_number<std::int64_t>(value).value_or(0);
        if (name != "generation") continue;
        const auto [digits, id] = split_tag(value, ':');
        const auto first = parse_number<std::uint64_t>(digits);
        if (!first || !is_plain_id(id)) return std::nullopt;
        snapshot.generations.emplace(*first, id);
    }
    if (!time_s || !index || !is_plain_id(snapshot.id) || !is_plain_id(snapshot.log_id)) {
        return std::nullopt;
    }
    snapshot.index = *index;
    return snapshot;
}

bool is_older(const Snapshot& one, const Snapshot& other) {
    return std::tie(one.time_s, one.index, one.id) < std::tie(other.time_s, other.index, other.id);
}

// Within one history, the index decides, because the clocks of a cluster's machines may differ.
bool is_shorter(const Snapshot& one, const Snapshot& other) {
    return std::tie(one.index, one.time_s, one.id) < std::tie(other.index, other.time_s, other.id);
}

bool is_successor(const Snapshot& later, const Snapshot& earlier) {
    return later.log_id == earlier.log_id &&
           later.generations.size() > earlier.generations.size() &&
           std::equal(earlier.generations.begin(), earlier.generations.end(),
                      later.generations.begin());
}

bool has_entries_of(const Snapshot& whole, const Snapshot& part) {
    const auto differs_at = first_difference(whole.generations, part.generations);
    return whole.log_id == part.log_id && part.index <= whole.index &&
           (!differs_at || *differs_at > part.index);
}

// Entries that were copied before a successor began were dropped on purpose, as by --at.
bool is_end(const Snapshot& last, const Snapshots& last_ones) {
    bool has_successor = false;
    bool went_on = false;
    for (const Snapshot& other : last_ones) {
        if (!is_successor(other, last)) continue;
        if (has_entries_of(other, last)) return false;
        has_successor = true;
        went_on = went_on || last.time_s > other.began_s;
    }
    return !has_successor || went_on;
}

std::string time_in_words(const Snapshot& snapshot) {
    return utc_text(snapshot.time_s, "%Y-%m-%dT%H:%M:%SZ");
}

}  // namespace

std::vector<std::string> tags_of(const Snapshot& snapshot) {
    std::vector<std::string> tags{"log=" + snapshot.log_id,
                                  "index=" + std::to_string(snapshot.index),
                                  "began=" + std::to_string(snapshot.began_s)};
    for (const auto& [first, id] : snapshot.generations) {
        tags.push_back("generation=" + std::to_string(first) + ':' + id);
    }
    return tags;
}

std::optional<Snapshots> snapshots_in(std::string_view listing) {
    Snapshots all;
    try {
        for (const auto& listed : parse_json(listing)) {
            if (auto snapshot = snapshot_in(listed)) all.push_back(std::move(*snapshot));
        }
    } catch (const nlohmann::json::exception&) {
        return std::nullopt;
    }
    std::ranges::sort(all, is_older);
    return all;
}

std::optional<std::int64_t> parse_time(std::string_view text) {
    std::string spaced(text);
    std::ranges::replace(spaced, 'T', ' ');
    for (const char* rest : {":%S %Ez", ":%S", " %Ez", ""}) {
        const std::string format = std::string("%E4Y-%m-%d %H:%M") + rest;
        if (const auto time_s = parse_utc_time(spaced, format.c_str())) return time_s;
    }
    return std::nullopt;
}

Snapshots of_house(Snapshots all, const std::string& log_id) {
    std::erase_if(all, [&log_id](const Snapshot& one) { return one.log_id != log_id; });
    return all;
}

Snapshots last_of_each(Snapshots all, std::int64_t period_s) {
    std::ranges::sort(all, [](const Snapshot& one, const Snapshot& other) {
        const auto chain = std::tie(one.log_id, one.generations);
        const auto other_chain = std::tie(other.log_id, other.generations);
        return chain == other_chain ? is_shorter(one, other) : chain < other_chain;
    });
    const auto is_same_period = [period_s](const Snapshot& one, const Snapshot& other) {
        return one.log_id == other.log_id && one.generations == other.generations &&
               (period_s == 0 || one.time_s / period_s == other.time_s / period_s);
    };
    all.erase(all.begin(), std::unique(all.rbegin(), all.rend(), is_same_period).base());
    return all;
}

Snapshots ends_of(const Snapshots& all) {
    const Snapshots last_ones = last_of_each(all, 0);
    Snapshots ends;
    std::ranges::copy_if(last_ones, std::back_inserter(ends),
                         [&last_ones](const Snapshot& one) { return is_end(one, last_ones); });
    std::sort(ends.rbegin(), ends.rend(), is_older);
    return ends;
}

std::string conflict_in(const Snapshots& all) {
    const Snapshots ends = ends_of(all);
    if (ends.size() < 2) return "";
    if (ends[0].log_id != ends[1].log_id) return "the repository contains several houses";
    const bool went_on = is_successor(ends[0], ends[1]) || is_successor(ends[1], ends[0]);
    return (went_on ? "the old server went on after the house was restored, so "
                    : "the house was restored more than once from the same history, so ") +
           in_words(ends[0]) + " and " + in_words(ends[1]) +
           " each have entries that the other lacks";
}

Snapshots history_of(const Snapshot& end, const Snapshots& all) {
    Snapshots history{end};
    std::ranges::copy_if(all, std::back_inserter(history), [&end](const Snapshot& one) {
        return is_shorter(one, end) && has_entries_of(end, one);
    });
    std::sort(history.rbegin(), history.rend(), is_shorter);
    return history;
}

std::set<std::string> successors_of(const Snapshot& house, const Snapshots& all) {
    const auto own = std::ranges::find(all, house.generations, &Snapshot::generations);
    std::set<std::string> ids;
    for (const Snapshot& one : all) {
        if (one.generations == house.generations || is_successor(house, one)) continue;
        const bool is_later_restore = own != all.end() && one.began_s > own->began_s;
        if (is_successor(one, house) || is_later_restore) {
            ids.insert(one.generations.rbegin()->second);
        }
    }
    return ids;
}

std::optional<Snapshot> left_out_of(const Snapshot& house, const Snapshots& all) {
    std::optional<Snapshot> latest;
    for (const Snapshot& one : all) {
        if (one.log_id == house.log_id && one.generations == house.generations) return std::nullopt;
        if (!is_successor(house, one) || has_entries_of(house, one)) continue;
        if (!latest || is_older(*latest, one)) latest = one;
    }
    return latest;
}

std::string in_words(const Snapshot& snapshot) {
    return "the snapshot " + snapshot.id.substr(0, short_id_digits) + " of " +
           time_in_words(snapshot) + " with " + std::to_string(snapshot.index) + " log entries";
}

std::string table_of(const Snapshots& snapshots) {
    constexpr std::size_t index_width = 12;
    std::string table = "snapshot  time                     entries  house and generations";
    for (const Snapshot& one : snapshots) {
        std::string index = ' ' + std::to_string(one.index);
        index.insert(0, index_width - std::min(index_width, index.size()), ' ');
        table += '\n' + one.id.substr(0, short_id_digits) + "  " + time_in_words(one) + index +
                 "  " + one.log_id;
        for (const auto& [first, id] : one.generations) table += " > " + id;
    }
    return table;
}

}  // namespace gavel::off_site
