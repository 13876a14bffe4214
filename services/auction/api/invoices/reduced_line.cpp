#include "services/auction/api/invoices/reduced_line.h"

#include "common/base/json.h"
#include "common/base/json_writer.h"
#include "common/http/invalid_field.h"
#include "services/auction/api/tickets/seat_input.h"
#include "services/contract/fields.h"
#include "services/contract/input.h"
#include "services/contract/limits.h"

namespace gavel::auction {
namespace {}  // namespace

ReducedLine read_reduced_line(const Fields& fields) {
    const auto line = fields.find("line");
    const auto lot = fields.find("auction_id");
    const auto quantity = fields.find("quantity");
    const auto premium = fields.find("premium");
    const auto seats = fields.find("seats");
    const std::set<SeatId> seat_ids = seats ? read_seat_ids(*seats) : std::set<SeatId>();
    if (seats && !quantity) throw invalid_field("seats", "seats needs line and quantity");
    if (line && lot) throw invalid_field("auction_id", "give line or auction_id, not both");
    if (quantity && !line)
        throw invalid_field(
            "quantity",
            "quantity is allowed only together with line, which must refer to an order");
    if (premium && !lot) throw invalid_field("premium", "premium needs auction_id");
    if (lot) {
        return {premium && premium->flag() ? ReducedLine::Of::premium : ReducedLine::Of::hammer,
                lot->id()};
    }
    if (!line) return {};
    const std::int64_t count = quantity ? quantity->whole_number() : 0;
    return {ReducedLine::Of::free_line, line->id(), count, seat_ids};
}

ReducedLine read_refunded_line(const Fields& fields) {
    ReducedLine reduced = read_reduced_line(fields);
    reduced.reaches_premium = reduced.of == ReducedLine::Of::hammer && !fields.find("premium");
    return reduced;
}

bool read_reduce_price(const Fields& fields, const ReducedLine& reduced) {
    const auto given = fields.find("reduce_price");
    if (!given) return reduced.names_line();
    if (given->flag() || !reduced.names_line()) return given->flag();
    throw invalid_field(
        "reduce_price",
        "a refund for a specific line or lot always reduces its price: leave out reduce_price");
}

bool is_refund_undecided(const Fields& fields, const ReducedLine& reduced) {
    return !fields.find("reduce_price") && !reduced.names_line();
}

void append_reduced_line(std::string& out, const ReducedLine& reduced) {
    JSONObject members(out);
    if (reduced.of == ReducedLine::Of::free_line) {
        members.number("line", static_cast<std::int64_t>(reduced.id));
    } else {
        members.text("auction_id", std::to_string(reduced.id));
    }
    if (reduced.of == ReducedLine::Of::premium) members.flag("premium", true);
    if (reduced.quantity != 0) members.number("quantity", reduced.quantity);
}

}  // namespace gavel::auction
