#pragma once

#include <cstdint>
#include <tuple>

#include "services/auction/book/format/codec.h"
#include "services/auction/book/sale/sale.h"

// The single list of a sale's stored fields. It drives the bytes of SaleDetails and of EditSale
// (codec.h), and the effect of an edit.
namespace gavel::auction {

void fields(Is<SeatQuestion> auto& question, auto& codec) {
    codec.numbered(field<1, 33>(question.text),  //
                   field<2, 33>(question.choices));
}

template <class Value>
auto& sale_member(Is<SaleDetails> auto& details, Value SaleDetails::*member) {
    return details.*member;
}

template <class Value>
auto& sale_member(Is<SaleDetails> auto& details, Value Announcement::*member) {
    return details.announcement.*member;
}

// A member of SaleDetails or of its Announcement, and the member of EditSale that changes it.
// `InSale` and `InEdit` are its numbers in the bytes of the two structs, and `Version` is the
// format that introduced it. `InSale` is 0 for the members that SaleDetails stores without a
// number, and for those that Announcement numbers itself. `InEdit` is 0 if `Edited` is null.
template <auto Member, auto Edited, std::uint8_t InSale, std::uint8_t InEdit, std::uint8_t Version>
struct StoredSaleField {
    // Each of these two returns a tuple with one numbered field, or with none.
    static auto numbered_in([[maybe_unused]] Is<SaleDetails> auto& details) {
        if constexpr (InSale == 0) {
            return std::tuple<>();
        } else {
            return std::make_tuple(field<InSale, Version>(details.*Member));
        }
    }
    static auto numbered_in([[maybe_unused]] Is<EditSale> auto& edit) {
        if constexpr (InEdit == 0) {
            return std::tuple<>();
        } else {
            return std::make_tuple(field<InEdit, Version>(edit.*Edited));
        }
    }

    static void apply([[maybe_unused]] const EditSale& edit,
                      [[maybe_unused]] SaleDetails& details) {
        if constexpr (InEdit != 0) {
            if (const auto& wanted = edit.*Edited) sale_member(details, Member) = *wanted;
        }
    }
};

template <class... Row>
struct StoredSaleFieldList {
    // Writes or reads the numbered fields of a SaleDetails or an EditSale.
    static void code(auto& value, auto& codec) {
        std::apply([&codec](const auto&... all) { codec.numbered(all...); },
                   std::tuple_cat(Row::numbered_in(value)...));
    }
    static void apply(const EditSale& edit, SaleDetails& details) {
        (Row::apply(edit, details), ...);
    }
};

// A new field is a row at the end, with the next number in each struct.
using StoredSaleFields = StoredSaleFieldList<
    StoredSaleField<&SaleDetails::name, &EditSale::name, 0, 1, 19>,
    StoredSaleField<&SaleDetails::currency, &EditSale::currency, 0, 2, 19>,
    StoredSaleField<&SaleDetails::time_zone, &EditSale::time_zone, 0, 3, 19>,
    StoredSaleField<&SaleDetails::opens_at_us, &EditSale::opens_at_us, 0, 4, 19>,
    StoredSaleField<&SaleDetails::closes_at_us, &EditSale::closes_at_us, 0, 5, 19>,
    StoredSaleField<&SaleDetails::interval_seconds, &EditSale::interval_seconds, 0, 6, 19>,
    StoredSaleField<&SaleDetails::is_listed, &EditSale::is_listed, 0, 7, 19>,
    StoredSaleField<&SaleDetails::defaults, &EditSale::defaults, 1, 8, 19>,
    StoredSaleField<&SaleDetails::terms, &EditSale::terms, 2, 9, 19>,
    StoredSaleField<&SaleDetails::fees, &EditSale::fees, 3, 10, 19>,
    StoredSaleField<&SaleDetails::video_url, &EditSale::video_url, 4, 11, 21>,
    StoredSaleField<&SaleDetails::guest_limit_units, &EditSale::guest_limit_units, 5, 12, 23>,
    StoredSaleField<&SaleDetails::announcement, nullptr, 6, 0, 24>,
    StoredSaleField<&Announcement::description, &EditSale::description, 0, 13, 24>,
    StoredSaleField<&Announcement::cover, &EditSale::cover, 0, 14, 24>,
    StoredSaleField<&Announcement::place, &EditSale::place, 0, 15, 24>,
    StoredSaleField<&Announcement::starts_at_us, &EditSale::starts_at_us, 0, 16, 24>,
    StoredSaleField<&Announcement::goal_units, &EditSale::goal_units, 0, 17, 24>,
    StoredSaleField<&Announcement::sponsors, &EditSale::sponsors, 0, 18, 24>,
    StoredSaleField<&SaleDetails::screen, &EditSale::screen, 7, 19, 24>,
    StoredSaleField<&SaleDetails::card_limit_units, &EditSale::card_limit_units, 8, 20, 25>,
    StoredSaleField<&SaleDetails::offers_delivery, &EditSale::offers_delivery, 9, 21, 31>,
    StoredSaleField<&SaleDetails::capacity, &EditSale::capacity, 10, 22, 33>,
    StoredSaleField<&SaleDetails::seat_question, &EditSale::seat_question, 11, 23, 33>,
    StoredSaleField<&SaleDetails::tickets_approve, &EditSale::tickets_approve, 12, 24, 33>,
    StoredSaleField<&SaleDetails::pay_at_door, &EditSale::pay_at_door, 13, 25, 33>,
    StoredSaleField<&SaleDetails::ends_at_us, &EditSale::ends_at_us, 14, 26, 35>,
    StoredSaleField<&SaleDetails::shows_total, &EditSale::shows_total, 15, 27, 36>>;

inline SaleDetails sale_after(const EditSale& edit, SaleDetails details) {
    StoredSaleFields::apply(edit, details);
    return details;
}

}  // namespace gavel::auction
