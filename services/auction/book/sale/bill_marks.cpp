#include "services/auction/book/sale/bill_marks.h"

#include "services/contract/limits.h"

namespace gavel::auction {

// A merge of accounts renumbers free lines, so their ids count only if they have no time.
bool LineMark::is_same_line(const LineMark& other) const {
    const bool has_lasting_id = is_order() || time_us == 0;
    return kind == other.kind && time_us == other.time_us && units == other.units &&
           quantity == other.quantity && (id == other.id || !has_lasting_id);
}

bool LineMark::is_valid() const {
    const bool has_kind = kind <= LineKind::charge || (is_order() && id <= limits::max_orders);
    if (seats < 0 || seats > limits::max_seats_of_unit) return false;
    const std::int64_t least_units = kind == LineKind::item && seats != 0 ? 0 : 1;
    const bool has_amounts = units >= least_units && units <= limits::max_money_units &&
                             reduced >= 0 && reduced <= units && tax <= hundred_percent;
    const bool has_quantities = quantity > 0 && returned >= 0 && returned <= quantity &&
                                quantity <= (kind == LineKind::item ? limits::max_item_units : 1);
    const bool is_returned_for_free = kind != LineKind::item && returned != 0 && reduced != units;
    return has_kind && has_amounts && has_quantities && !is_returned_for_free &&
           units % quantity == 0 && id != 0 && time_us >= 0 && time_us <= limits::max_opens_at_us &&
           name.size() <= limits::max_item_name_bytes;
}

}  // namespace gavel::auction
