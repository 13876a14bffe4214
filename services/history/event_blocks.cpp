#include "services/history/event_blocks.h"

#include <algorithm>
#include <numeric>
#include <utility>

#include "common/base/bytes.h"
#include "common/storage/compression.h"

// A block has columns of numbers (common/storage/compression.h), then the texts. The first columns
// are in the order of positions: position, index, n and time. The others are in groups, one for
// each auction, so that one auction can be read alone, and because its events are alike: it has few
// bidders, and its price rises in similar steps. Most numbers are the difference to the one before.

namespace gavel::history {
namespace {

using Column = std::vector<std::uint64_t>;

constexpr int full_block_level = 3;
// A growing block is replaced by the next write, so its size matters less than the time.
constexpr int growing_block_level = -1;
constexpr std::size_t max_block_bytes = 64 * 1024 * 1024;
constexpr auto last_event_type = static_cast<std::uint64_t>(Event::Type::live);
constexpr std::size_t max_known_bidders = 100;  // of a group, since they are searched

// Small numbers for small differences, also negative ones.
std::uint64_t zigzag(std::int64_t difference) {
    return (static_cast<std::uint64_t>(difference) << 1) ^
           static_cast<std::uint64_t>(difference >> 63);
}

std::int64_t unzigzag(std::uint64_t number) {
    return static_cast<std::int64_t>((number >> 1) ^ (~(number & 1) + 1));
}

std::uint64_t step_from(std::uint64_t& before, std::uint64_t value) {
    return value - std::exchange(before, value);
}

std::uint64_t step_from(std::int64_t& before, std::int64_t value) {
    return zigzag(value - std::exchange(before, value));
}

void write_texts(ByteWriter& out, const std::vector<std::string_view>& texts) {
    Column lengths;
    lengths.reserve(texts.size());
    for (const auto& text : texts) lengths.push_back(text.size());
    out.u32(static_cast<std::uint32_t>(texts.size()));
    write_column(out, lengths);
    for (const auto& text : texts) out.raw(text);
}

std::vector<std::string_view> read_texts(ByteReader& in, std::size_t most) {
    const std::size_t count = in.u32();
    if (count > most) throw MalformedBytes("a block has more texts than events");
    std::vector<std::string_view> texts;
    for (const auto length : read_column(in, count)) texts.push_back(in.raw(length));
    return texts;
}

std::string usual_payload(const LogEvent& event) {
    thread_local Event known;  // making one costs more than its payload
    known.type = event.type;
    known.bidder = event.bidder;
    known.amount.units = event.amount_units;
    return history_payload(known);
}

// The columns in groups. The rank of an event is its number in the order of positions; the steps
// begin anew with each group.
struct Groups {
    Column auctions, sizes;  // one number for each group
    Column ranks, types, amounts;
    Column bidders;   // 0: the next one of `names`; else the number of a name of the group
    Column payloads;  // 1: the next one of `texts`

    template <class Work>
    void for_each_column(Work work) {
        for (auto* column : {&ranks, &types, &amounts, &bidders, &payloads}) work(*column);
    }
};

}  // namespace

LogEvent to_log_event(const Event& event, std::uint64_t position) {
    LogEvent result{position,      event.index, event.n, event.type, event.auction_id,
                    event.time_us, {},          0,       {}};
    if (result.has_bidder()) {
        result.bidder = event.bidder;
        result.amount_units = event.amount.units;
    }
    // The payload of a bid is always the usual one.
    if (event.type != Event::Type::bid) set_payload(result, history_payload(event));
    return result;
}

void set_payload(LogEvent& event, std::string payload) {
    event.payload.reset();
    if (payload != usual_payload(event)) event.payload = std::move(payload);
}

std::string payload_of(const LogEvent& event) {
    return event.payload ? *event.payload : usual_payload(event);
}

std::string pack_events(const std::vector<LogEvent>& events) {
    Column positions, indexes, ns, times;
    for (auto* column : {&positions, &indexes, &ns, &times}) column->reserve(events.size());
    LogEvent before;
    for (const auto& event : events) {
        positions.push_back(step_from(before.position, event.position));
        indexes.push_back(step_from(before.index, event.index));
        ns.push_back(event.n);
        times.push_back(step_from(before.time_us, event.time_us));
    }

    std::vector<std::size_t> order(events.size());
    std::iota(order.begin(), order.end(), std::size_t{0});
    std::stable_sort(order.begin(), order.end(), [&events](std::size_t a, std::size_t b) {
        return events[a].auction_id < events[b].auction_id;
    });
    Groups groups;
    groups.for_each_column([&events](Column& column) { column.reserve(events.size()); });
    std::vector<std::string_view> names, texts, known;
    names.reserve(events.size());
    std::uint64_t auction = 0;
    std::uint64_t rank = 0;
    std::int64_t amount = 0;
    for (const std::size_t i : order) {
        const auto& event = events[i];
        if (groups.sizes.empty() || event.auction_id != auction) {
            groups.auctions.push_back(step_from(auction, event.auction_id));
            groups.sizes.push_back(0);
            known.clear();
            rank = 0;
            amount = 0;
        }
        ++groups.sizes.back();
        groups.ranks.push_back(step_from(rank, i));
        groups.types.push_back(static_cast<std::uint64_t>(event.type));
        groups.amounts.push_back(step_from(amount, event.amount_units));
        const auto name = std::find(known.begin(), known.end(), event.bidder);
        if (name != known.end()) {
            groups.bidders.push_back(static_cast<std::uint64_t>(name - known.begin()) + 1);
        } else {
            groups.bidders.push_back(0);
            names.push_back(event.bidder);
            if (known.size() < max_known_bidders) known.push_back(event.bidder);
        }
        groups.payloads.push_back(event.payload ? 1 : 0);
        if (event.payload) texts.push_back(*event.payload);
    }

    ByteWriter out;
    out.u32(static_cast<std::uint32_t>(events.size()));
    for (const auto* column : {&positions, &indexes, &ns, &times}) write_column(out, *column);
    out.u32(static_cast<std::uint32_t>(groups.sizes.size()));
    write_column(out, groups.auctions);
    write_column(out, groups.sizes);
    groups.for_each_column([&out](const Column& column) { write_column(out, column); });
    write_texts(out, names);
    write_texts(out, texts);
    return compress(out.bytes(),
                    events.size() < block_events ? growing_block_level : full_block_level);
}

std::vector<LogEvent> unpack_events(std::string_view block,
                                    std::optional<std::uint64_t> auction_id) {
    const std::string plain = decompress(block, max_block_bytes);
    ByteReader in(plain);
    const std::size_t count = in.count(1);  // each position has at least a byte
    Column positions = read_column(in, count);
    Column indexes = read_column(in, count);
    const Column ns = read_column(in, count);
    const Column steps_in_time = read_column(in, count);
    std::partial_sum(positions.begin(), positions.end(), positions.begin());
    std::partial_sum(indexes.begin(), indexes.end(), indexes.begin());
    std::vector<std::int64_t> times(count);
    std::int64_t time = 0;
    for (std::size_t i = 0; i < count; ++i) times[i] = time += unzigzag(steps_in_time[i]);

    Groups groups;
    const std::size_t group_count = in.count(1);
    groups.auctions = read_column(in, group_count);
    groups.sizes = read_column(in, group_count);
    groups.for_each_column([&](Column& column) { column = read_column(in, count); });
    const auto names = read_texts(in, count);
    const auto texts = read_texts(in, count);
    in.expect_end();

    std::vector<LogEvent> events(auction_id ? 0 : count);
    std::vector<std::string_view> known;
    std::uint64_t auction = 0;
    std::size_t next = 0;  // in the columns
    std::size_t next_name = 0;
    std::size_t next_text = 0;
    for (std::size_t group = 0; group < group_count; ++group) {
        auction += groups.auctions[group];
        const std::size_t end = next + groups.sizes[group];
        if (end < next || end > count) throw MalformedBytes("a group of events is too long");
        const bool is_wanted = !auction_id || auction == *auction_id;
        std::uint64_t rank = 0;
        std::int64_t amount = 0;
        known.clear();
        for (; next < end; ++next) {
            const auto bidder = groups.bidders[next];
            const bool has_text = groups.payloads[next] != 0;
            if (!is_wanted) {
                next_name += bidder == 0 ? 1 : 0;
                next_text += has_text ? 1 : 0;
                continue;
            }
            rank += groups.ranks[next];
            amount += unzigzag(groups.amounts[next]);
            if (rank >= count || bidder > known.size() || groups.types[next] > last_event_type ||
                (bidder == 0 && next_name == names.size()) ||
                (has_text && next_text == texts.size())) {
                throw MalformedBytes("a block has an impossible event");
            }
            auto& event = auction_id ? events.emplace_back() : events[rank];
            event.position = positions[rank];
            event.index = indexes[rank];
            event.n = static_cast<std::uint32_t>(ns[rank]);
            event.type = static_cast<Event::Type>(groups.types[next]);
            event.auction_id = auction;
            event.time_us = times[rank];
            event.amount_units = amount;
            const auto name = bidder == 0 ? names[next_name++] : known[bidder - 1];
            if (bidder == 0 && known.size() < max_known_bidders) known.push_back(name);
            event.bidder = name;
            if (has_text) event.payload = texts[next_text++];
        }
    }
    return events;
}

}  // namespace gavel::history
