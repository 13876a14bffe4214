#include "services/auction/api/cards/found_json.h"

#include <algorithm>
#include <array>
#include <utility>
#include <vector>

#include "common/base/json_writer.h"
#include "services/auction/book/auction_book.h"
#include "services/auction/cards/card_courier.h"
#include "services/auction/lot_json/fees_json.h"

namespace gavel::auction {
namespace {

const char* state_of_search(const CardTable& cards, const CardCourier& courier) {
    if (!courier.is_on()) return "off";
    if (!cards.unsearched) return "done";
    return courier.status().problems().empty() ? "searching" : "failing";
}

void append_found_line(std::string& out, const FoundLine& line, const Currency& currency) {
    constexpr std::array states = {"reserved", "no_item",  "sold_out", "duplicate",
                                   "refused",  "given_up", "restored"};
    JSONObject object(out);
    object.text("kind", line_kinds.at(static_cast<std::size_t>(line.mark.kind)));
    object.text("name", line.mark.name);
    object.number("quantity", line.mark.quantity);
    append_units(object.begin("amount"), line.mark.units, currency);
    object.text("state", states.at(static_cast<std::size_t>(line.state)));
}

void append_found_money(std::string& out, const FoundMoney& found, const AuctionBook& book) {
    const CardTable& cards = book.billing().cards();
    const auto entered = cards.payments.find(found.is_refund() ? found.source : found.id);
    const bool is_entered = entered != cards.payments.end();
    const Sale* const sale =
        book.sales().find(is_entered ? entered->second.sale_id : found.sale_id);
    JSONObject object(out);
    object.text("kind", found.is_refund() ? "refund" : "payment");
    object.text("id", found.id);
    append_units(object.begin("amount"), found.units, found.currency);
    object.text("currency", found.currency.code);
    object.time("time", found.time_us);
    object.text_or_null("sale_id", sale == nullptr ? "" : std::to_string(sale->id));
    object.text("title", sale == nullptr ? found.title : sale->details.name);
    if (is_entered) {
        object.text("bidder", book.accounts().holder_named(entered->second.party));
    } else {
        object.null("bidder");
    }
    object.flag("to_assign", cards.awaits_assignment(found));
    if (const Units refunded = cards.refunded_units(found); refunded != 0) {
        append_units(object.begin("refunded"), refunded, found.currency);
    }
    if (found.lacks_reduction) object.flag("check_invoice", true);
    JSONList lines = object.list("lines");
    for (const FoundLine& line : found.lines) append_found_line(lines.next(), line, found.currency);
}

}  // namespace

std::string found_at_stripe_json(const AuctionBook& book, const CardCourier& courier,
                                 ListPage& page) {
    const CardTable& cards = book.billing().cards();
    std::vector<const FoundMoney*> listed;
    std::int64_t orders = 0;
    for (const FoundMoney& found : cards.found) {
        listed.push_back(&found);
        orders += std::ranges::count(found.lines, FoundLine::State::restored, &FoundLine::state);
    }
    const auto settled = std::stable_partition(listed.begin(), listed.end(), [&](const auto* one) {
        return cards.awaits_assignment(*one);
    });
    std::stable_partition(settled, listed.end(),
                          [](const auto* one) { return one->lacks_reduction; });
    const std::int64_t refunds = std::ranges::count_if(cards.found, &FoundMoney::is_refund);

    std::string out;
    {
        JSONObject members(out);
        members.text("state", state_of_search(cards, courier));
        members.number("payments", std::ssize(listed) - refunds);
        members.number("orders", orders);
        members.number("refunds", refunds);
        members.number("to_assign", settled - listed.begin());
        if (!page.is_requested())
            listed.resize(std::min(listed.size(), limits::max_listed_findings));
        // Pages are ordered by time, because an assignment changes the order above.
        listed = page.select(std::move(listed),
                             [](const FoundMoney* one) { return list_key(one->time_us, one->id); });
        JSONList rows = members.list("found");
        for (const FoundMoney* const found : listed) append_found_money(rows.next(), *found, book);
    }
    return out;
}

}  // namespace gavel::auction
