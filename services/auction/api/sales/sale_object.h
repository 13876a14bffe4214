#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/json.h"
#include "common/base/json_writer.h"
#include "services/auction/api/invoices/reduced_line.h"
#include "services/auction/book/sale/sale.h"
#include "services/auction/book/sums/reductions.h"
#include "services/auction/book/tables/account_table.h"
#include "services/auction/book/tables/card_table.h"
#include "services/auction/lot_json/fees_json.h"
#include "services/contract/input.h"

namespace gavel::auction {

// A JSON object whose amounts are in the currency of a sale.
class SaleObject : public JSONObject {
  public:
    SaleObject(std::string& out, const Sale& sale) : JSONObject(out), sale_(sale) {}

    void units(std::string_view name, Units value) {
        append_units(begin(name), value, sale_.details.currency);
    }
    void percent(std::string_view name, Percent value) { append_percent(begin(name), value); }
    using JSONObject::list;
    // Writes an array with one object for each item. `each(object, item)` adds its members.
    void list(std::string_view name, const auto& items, const auto& each) {
        JSONList entries = JSONObject::list(name);
        for (const auto& item : items) {
            SaleObject entry(entries.next(), sale_);
            each(entry, item);
        }
    }

    // Statements are "S1", "S2", … The documents of a rehearsal begin with "R".
    void document_number(const Document& document, Side side) {
        const std::string number = number_text(side == Side::consignor ? "S" : "", document.number);
        const bool has_letters = side == Side::consignor || sale_.details.is_rehearsal;
        if (has_letters) return text("number", number);
        begin("number") += number;
    }
    std::string number_text(const char* series, std::uint64_t number) const {
        return std::string(sale_.details.is_rehearsal ? "R" : "") + series + std::to_string(number);
    }
    void party(const Party& one) {
        const AccountNumber account = account_named(one.bidder);
        account == 0 ? null("account") : append_number(begin("account"), account);
        text("bidder", one.bidder);
    }
    void addressee(const nlohmann::json& person) {
        text_or_null("name", text_member(person, "name"));
        text_or_null("address", text_member(person, "address"));
        text_or_null("tax_number", text_member(person, "tax_number"));
    }
    void lot(AuctionId id, const LotLabel& label) {
        text("auction_id", std::to_string(id));
        text("lot_number", label.lot_number);
        text("name", label.title);
    }
    void taxes(const std::map<Percent, TaxSum>& sums) {
        list("taxes", sums, [](SaleObject& out, const auto& rate) {
            out.percent("percent", rate.first);
            out.units("net", rate.second.net);
            out.units("tax", rate.second.tax);
        });
    }
    void sums(const Charges& charges) {
        units("hammer", charges.sum_of(LineKind::hammer));
        units("premium", charges.sum_of(LineKind::premium));
        units("tax", charges.tax());
        units("total", charges.total());
    }
    void proceeds(const Proceeds& of_lots) {
        units("hammer", of_lots.hammer);
        units("commission", of_lots.commission);
        units("charges", of_lots.charges);
        units("tax", of_lots.tax);
        units("total", of_lots.total());
    }
    void balance(Units total, Units paid) {
        units("paid", paid);
        units("balance", total - paid);
    }
    // `of_lot(object, line)` adds the members of a line about a lot.
    void lines(const Charges& charges, const auto& of_lot, const LineCosts& costs = {}) {
        list("lines", charges.lines, [&](SaleObject& out, const InvoiceLine& line) {
            out.text("kind", line_kinds.at(static_cast<std::size_t>(line.kind)));
            if (is_of_lot(line.kind)) {
                of_lot(out, line);
            } else {
                out.number("id", static_cast<std::int64_t>(line.id));
                if (!line.text.empty()) out.text("text", line.text);
            }
            if (line.order != 0) {
                const Order& order = out.sale_.ledger.order(line.order);
                out.text("order_id", std::to_string(line.order));
                out.text("item_id", std::to_string(order.item));
                if (line.kind == LineKind::item) {
                    out.number("quantity", order.quantity);
                    const std::int64_t price = order.amount / order.quantity;
                    // The line of an exempt buyer lacks the tax that the price includes.
                    const Percent waived = line.included_tax ? 0 : order.included_rate;
                    out.units(
                        "unit_price",
                        price - tax_in(price, waived, out.sale_.details.currency.smallest_units()));
                }
            }
            if (line.reduces.names_line()) append_reduced_line(out.begin("reduces"), line.reduces);
            out.units("amount", line.units);
            if (line.included_tax) out.units("amount_with_tax", line.priced_units());
            out.percent("tax_percent", line.tax);
            const auto cost = costs.find({line.kind, line.id});
            if (cost != costs.end()) out.units("cost", cost->second);
        });
        taxes(charges.taxes);
    }
    // The id and the act of an entry, and whether it stands.
    void standing(const Party& of_party, Side side, const Payment& payment) {
        const auto position = static_cast<std::size_t>(&payment - of_party.entries(side).data());
        text("id", std::to_string(of_party.id_of_entry(side, position)));
        if (payment.act != 0) text("act", std::to_string(payment.act));
        if (payment.standing == Payment::Standing::undo) flag("undo", true);
        if (payment.standing == Payment::Standing::undone) flag("undone", true);
    }
    void payments(std::string_view name, const Party& of_party, Side side,
                  const CardTable* cards = nullptr) {
        list(name, of_party.entries(side), [&](SaleObject& out, const Payment& payment) {
            out.units("amount", payment.units);
            out.text("method", payment_methods.at(static_cast<std::size_t>(payment.method)));
            out.time("time", payment.time_us);
            if (!payment.received_on.empty()) out.text("received_on", payment.received_on);
            out.text_or_null("by", payment.by);
            if (payment.order != 0) out.text("order_id", std::to_string(payment.order));
            if (payment.is_advance) out.flag("advance", true);
            out.standing(of_party, side, payment);
            if (!payment.provider_id.empty()) out.text("provider_id", payment.provider_id);
            if (cards != nullptr && cards->card_payment(payment.provider_id) != nullptr) {
                out.units("refundable", cards->refundable_units(payment.provider_id));
            }
            if (cards != nullptr && cards->is_test(payment.provider_id)) out.flag("test", true);
        });
    }

  private:
    const Sale& sale_;
};

}  // namespace gavel::auction
