#include "services/auction/api/invoices/invoice_json.h"

#include <algorithm>
#include <array>
#include <map>
#include <nlohmann/json.hpp>
#include <set>

#include "services/auction/api/cards/card_json.h"
#include "services/auction/api/cards/saved_card_json.h"
#include "services/auction/api/gifts/gift_json.h"
#include "services/auction/api/invoices/document_json.h"
#include "services/auction/api/invoices/parcel_addresses.h"
#include "services/auction/api/invoices/party_key.h"
#include "services/auction/api/items/item_json.h"
#include "services/auction/api/payments/payment_list.h"
#include "services/auction/api/sales/raised.h"
#include "services/auction/api/sales/sale_object.h"
#include "services/auction/book/auction_book.h"
#include "services/auction/book/billing/invoices/payouts.h"
#include "services/auction/book/billing/invoices/refunds.h"
#include "services/auction/book/sums/delivery.h"
#include "services/auction/book/sums/gifts.h"
#include "services/auction/book/sums/positions.h"
#include "services/auction/book/sums/raised.h"
#include "services/auction/book/sums/reductions.h"
#include "services/contract/person.h"

namespace gavel::auction {
namespace {

void add_head(SaleObject& out, const Sale& sale, const Party& party, Side side,
              const nlohmann::json& person, const InvoiceContext& context) {
    out.text("sale_id", std::to_string(sale.id));
    out.text("sale_name", sale.details.name);
    out.text("currency", sale.details.currency.code);
    if (sale.details.is_rehearsal) out.flag("rehearsal", true);
    out.party(party);
    const std::vector<Document>& documents = party.issued(side);
    const AccountNumber holder = context.merged_into(party);
    if (holder != 0) out.number("merged_into", static_cast<std::int64_t>(holder));
    // A merged account keeps only the names that appear on its documents, so the name on the newest
    // document is shown.
    out.addressee(holder == 0 || documents.empty()
                      ? person
                      : addressee_at(person, documents.back().people_version));
    out.text_or_null("paddle", context.paddle_of(sale, party));
    const std::size_t first = first_in_force(documents);
    if (first == documents.size()) return out.text_or_null("number", "");
    out.document_number(documents[first], side);
}

void add_open_lot(SaleObject& out, const Auction* lot) {
    out.lot(lot->id, {lot->place->lot_number, lot->name});
}

// A guest without an account cannot store an address, so there is no warning about a missing
// address for such a guest.
std::vector<std::string> document_warnings(const Party& party, const nlohmann::json& person,
                                           const InvoiceContext& context) {
    std::vector<std::string> codes = context.house_warnings();
    if (account_named(party.bidder) != 0 && text_member(person, "address").empty()) {
        codes.emplace_back("address");
    }
    return codes;
}

// Before format 35, a payment and its donation record no act, but they have the same time.
void add_round_up(SaleObject& out, const Party& buyer) {
    const auto standing = std::find_if(buyer.payments.rbegin(), buyer.payments.rend(),
                                       [](const Payment& one) { return one.stands(); });
    if (standing == buyer.payments.rend()) return;
    const Payment& last = *standing;
    for (const InvoiceLine& line : buyer.free_lines) {
        const bool is_of_act = last.act != 0
                                   ? line.act == last.act
                                   : line.added_us == last.time_us && line.units <= last.units;
        if (line.kind == LineKind::donation && is_of_act) {
            return out.number("round_up_line", static_cast<std::int64_t>(line.id));
        }
    }
}

// What the desk should know before the buyer leaves.
void add_buyer_notes(SaleObject& out, const Sale& sale, const Party& buyer,
                     const nlohmann::json& person, const InvoiceContext& context) {
    const InvoiceContext::OpenLots& open = context.open_lots(sale, buyer.bidder);
    out.list("leading_lots", open.led, [](SaleObject& row, const Auction* lot) {
        add_open_lot(row, lot);
        row.units("price", lot->amount_due(lot->bids.back().amount).units);
    });
    add_round_up(out, buyer);
    out.number("consigned_open_lots", std::ssize(open.consigned));
    if (buyer.has_statement() || !open.consigned.empty()) {
        out.units("consignor_balance", proceeds_of(sale, buyer).total() - sum_of(buyer.payouts));
    } else {
        out.text_or_null("consignor_balance", "");
    }
    std::vector<std::string> codes = document_warnings(buyer, person, context);
    if (buyer.is_exempt && buyer.exemption.empty()) codes.emplace_back("exemption");
    out.begin("warnings") += json_text(nlohmann::json(codes));
}

// What the desk should know before a payout.
void add_consignor_notes(SaleObject& out, const Sale& sale, const Party& consignor,
                         const DoubtfulLots& doubtful, const nlohmann::json& person,
                         const InvoiceContext& context) {
    const auto& open = context.open_lots(sale, consignor.bidder).consigned;
    out.list("open_lots", open, add_open_lot);
    if (consignor.has_invoice()) {
        out.units("buyer_balance", balance_of(sale, consignor));
    } else {
        out.text_or_null("buyer_balance", "");
    }
    std::vector<std::string> codes = document_warnings(consignor, person, context);
    if (!open.empty()) codes.emplace_back("open_lots");
    const auto warn_of = [&](const char* code, bool LotDoubts::*doubt) {
        const auto has_doubt = [doubt](const auto& lot) { return lot.second.*doubt; };
        if (std::ranges::any_of(doubtful, has_doubt)) codes.emplace_back(code);
    };
    warn_of("unpaid_lots", &LotDoubts::is_unpaid);
    warn_of("disputed_lots", &LotDoubts::is_disputed);
    warn_of("refunded_lots", &LotDoubts::is_refunded);
    out.units("payable", payable_to(sale, consignor, doubtful));
    out.begin("warnings") += json_text(nlohmann::json(codes));
}

// The sale's commission and fees are shown only to a party that has consigned a lot to it.
void add_consignor_terms(SaleObject& out, const Sale& sale, const Party& consignor,
                         const InvoiceContext& context) {
    const bool has_lots = !consignor.consigned.empty() ||
                          !context.open_lots(sale, consignor.bidder).consigned.empty();
    const Fees fees = has_lots ? sale.details.fees : Fees();
    append_tiers(out.begin("commission_tiers"), consignor.commission.value_or(fees.commission),
                 sale.details.currency);
    out.flag("has_own_commission", consignor.commission.has_value());
    out.units("lot_fee", fees.lot_fee_units);
    out.percent("tax_percent", fees.commission_tax);
}

void add_lot_proceeds(SaleObject& out, const Sale& sale, AuctionId id) {
    const LedgerLot& lot = sale.ledger.lots.at(id);
    const Tiers& tiers = commission_of(sale, sale.ledger.party(lot.consignor));
    const std::int64_t step = sale.details.currency.smallest_units();
    const bool is_free = lot.price_units == 0 || lot.consignor.is_nobody();
    out.lot(id, lot.label);
    out.units("hammer", lot.price_units);
    out.units("commission",
              is_free ? 0 : commission_on(lot.price_units, tiers, sale.details.fees, step));
}

std::string present_name(const Party& party, const InvoiceContext& context) {
    return text_member(context.present_person(party), "name");
}

void add_parcel_lots(SaleObject& out, const Sale& sale, const std::set<AuctionId>& lots) {
    out.list("lots", in_catalogue_order(sale, lots), [&sale](SaleObject& row, AuctionId id) {
        row.lot(id, sale.ledger.lots.at(id).label);
    });
}

// A parcel goes to the present address of the account's holder, whatever the invoice shows.
void add_delivery(SaleObject& invoice, const Sale& sale, const Party& buyer,
                  const InvoiceContext& context) {
    const DeliveryState state = delivery_state(sale, buyer);
    if (state == DeliveryState::none) return;
    constexpr std::array methods = {"", "collect", "deliver"};
    const Delivery& delivery = buyer.delivery;
    const nlohmann::json person = person_in_sale(context.present_person(buyer), sale.id);
    SaleObject out(invoice.begin("delivery"), sale);
    out.text("state", to_string(state));
    out.text_or_null("method", methods.at(static_cast<std::size_t>(delivery.method)));
    out.text_or_null("name", text_member(person, "name"));
    out.text_or_null("address", text_member(person, "address"));
    out.text_or_null("postage_address", parcel_address(person, delivery.address_key));
    if (has_moved_since_postage(sale, buyer, person)) out.flag("address_changed", true);
    if (state == DeliveryState::to_send || !delivery.postage_lines.empty()) {
        out.units("postage", postage_of(buyer));
    } else {
        out.text_or_null("postage", "");
    }
    const auto line = std::ranges::find_if(buyer.free_lines, [&delivery](const InvoiceLine& one) {
        return delivery.postage_lines.contains(one.id);
    });
    if (line != buyer.free_lines.end()) out.percent("tax_percent", line->tax);
    add_parcel_lots(out, sale, lots_to_hand_over(sale, buyer));
    out.list("parcels", delivery.parcels, [&](SaleObject& row, const Parcel& parcel) {
        row.text("id", std::to_string(parcel.id));
        row.time("sent_at", parcel.time_us);
        row.text_or_null("tracking", parcel.tracking);
        row.text_or_null("sent_to", parcel_address(person, parcel.address_key));
        add_parcel_lots(row, sale, parcel.lots);
    });
}

// What a list of bills shows instead of their lines.
void add_overview(SaleObject& invoice, const Sale& sale, const Party& buyer,
                  const Charges& position, const InvoiceContext& context) {
    const auto count = [&position](LineKind kind) {
        return std::ranges::count(position.lines, kind, &InvoiceLine::kind);
    };
    SaleObject out(invoice.begin("overview"), sale);
    out.number("lots", count(LineKind::hammer));
    out.number("gifts", count(LineKind::gift) + count(LineKind::donation));
    out.number("uncollected_lots", std::ssize(lots_to_hand_over(sale, buyer)));
    out.flag("has_email", !text_member(context.present_person(buyer), "email").empty());
    const std::int64_t asked_us = context.last_request_us(sale, buyer);
    if (asked_us != 0 && position.total() > sum_of(buyer.payments)) out.time("asked_at", asked_us);
}

// `unbilled` is the part that is on no bill yet, and so in none of the report's other sums.
void add_report_raised(SaleObject& report, const Sale& sale, const AuctionBook& book) {
    SaleObject out(report.begin("raised"), sale);
    add_raised(out, raised_in(book, sale).value_or(Raised()), sale.details.currency);
    out.units("unbilled", raised_by_open_lots(book, sale) + waiting_pledges(sale));
    const auto is_sold = [](const auto& lot) { return lot.second.price_units != 0; };
    const auto has_given = [](const auto& entry) {
        const Party& buyer = entry.second;
        return std::ranges::any_of(buyer.free_lines, [&buyer](const InvoiceLine& line) {
            return (line.kind == LineKind::gift || line.kind == LineKind::donation) &&
                   line.units > reduction_of(buyer, line);
        });
    };
    out.number("sold_lots", std::ranges::count_if(sale.ledger.lots, is_sold));
    out.number("givers", std::ranges::count_if(sale.ledger.parties, has_given));
}

// Pages are ordered by id, because the number of a lot can change.
void add_sold_lots(SaleObject& out, const Sale& sale, const InvoiceContext& context,
                   ListPage& page) {
    std::set<AuctionId> sold;
    for (const auto& [id, lot] : sale.ledger.lots) {
        if (lot.price_units != 0) sold.insert(id);
    }
    const auto key_of = [](AuctionId id) { return list_key(0, id); };
    std::map<PartyId, std::map<AuctionId, Units>> reductions;  // by buyer
    out.list("lots", page.select(in_catalogue_order(sale, sold), key_of),
             [&](SaleObject& row, AuctionId id) {
                 const LedgerLot& lot = sale.ledger.lots.at(id);
                 add_lot_proceeds(row, sale, id);
                 row.units("premium", fee_on(lot.price_units, sale.details.fees.premium,
                                             sale.details.currency.smallest_units()));
                 const Party& buyer = sale.ledger.party(lot.buyer);
                 const Party& consignor = sale.ledger.party(lot.consignor);
                 const auto [of_buyer, is_new] = reductions.try_emplace(lot.buyer);
                 if (is_new) of_buyer->second = reductions_of_lots(sale, buyer);
                 if (of_buyer->second.contains(id)) row.units("reduction", of_buyer->second.at(id));
                 row.text("buyer", buyer.bidder);
                 row.text_or_null("buyer_name", present_name(buyer, context));
                 row.text_or_null("buyer_paddle", context.paddle_of(sale, buyer));
                 row.text_or_null("consignor", consignor.bidder);
                 row.text_or_null("consignor_name", present_name(consignor, context));
             });
}

}  // namespace

void append_invoice(std::string& out, const Sale& sale, const Party& buyer,
                    const InvoiceContext& context, Detail detail) {
    const nlohmann::json person = person_in_sale(context.person_behind(buyer), sale.id);
    const Charges position = position_of(sale, buyer);
    SaleObject invoice(out, sale);
    add_head(invoice, sale, buyer, Side::buyer, person, context);
    invoice.text("reference", payment_reference(sale, buyer, context));
    invoice.flag("tax_exempt", buyer.is_exempt);
    invoice.text_or_null("exemption", buyer.exemption);
    invoice.flag("needs_issue", !not_issued(position, buyer).lines.empty());
    invoice.sums(position);
    invoice.balance(position.total(), sum_of(buyer.payments));
    if (context.is_known()) {
        const Units undecided = undecided_refunds(sale, buyer, context.book().billing().cards());
        if (undecided > 0) invoice.units("undecided_refund", undecided);
    }
    add_delivery(invoice, sale, buyer, context);
    if (detail == Detail::sums) return add_overview(invoice, sale, buyer, position, context);
    const auto add_lot = [&sale](SaleObject& line, const InvoiceLine& of) {
        const LedgerLot& lot = sale.ledger.lots.at(of.id);
        line.lot(of.id, lot.label);
        if (of.kind == LineKind::hammer && lot.collected_us != 0) {
            line.time("collected_at", lot.collected_us);
        }
    };
    invoice.lines(position, add_lot,
                  costs_of_lines(buyer, position, sale.details.currency.smallest_units()));
    invoice.payments("payments", buyer, Side::buyer,
                     context.is_known() ? &context.book().billing().cards() : nullptr);
    if (context.is_known()) add_card_notes(invoice, sale, buyer, context);
    if (context.is_known()) add_charge_notes(invoice, sale, buyer, person, context);
    add_documents(invoice, sale, buyer, Side::buyer, person);
    add_gift_receipts(invoice, sale, buyer, context);
    if (!context.is_known()) return;
    add_buyer_notes(invoice, sale, buyer, person, context);
    const auto& keys = context.book().receipt_keys();
    const auto is_lot = [](const InvoiceLine& line) { return line.kind == LineKind::hammer; };
    if (!keys.empty() && std::ranges::any_of(position.lines, is_lot)) {
        invoice.text("receipt_key", keys.back().signer().fingerprint());
    }
}

void append_statement(std::string& out, const Sale& sale, const Party& consignor,
                      const InvoiceContext& context, Detail detail) {
    const nlohmann::json person = person_in_sale(context.person_behind(consignor), sale.id);
    const Charges position = position_of(sale, consignor, Side::consignor);
    SaleObject statement(out, sale);
    add_head(statement, sale, consignor, Side::consignor, person, context);
    statement.flag("needs_issue", !not_issued(position, consignor, Side::consignor).lines.empty());
    statement.proceeds(proceeds_in(position));
    statement.balance(-position.total(), sum_of(consignor.payouts));
    if (detail == Detail::sums) return;
    add_consignor_terms(statement, sale, consignor, context);
    const CardTable no_cards;
    const DoubtfulLots doubtful = doubtful_lots(
        sale, consignor, context.is_known() ? context.book().billing().cards() : no_cards,
        context.card_mode(sale) == CardMode::live);
    statement.list(
        "lots", in_catalogue_order(sale, consignor.consigned), [&](SaleObject& row, AuctionId id) {
            add_lot_proceeds(row, sale, id);
            row.flag("sold", sale.ledger.lots.at(id).price_units != 0);
            const LotDoubts doubts = doubtful.contains(id) ? doubtful.at(id) : LotDoubts();
            if (context.is_known()) row.flag("unpaid", doubts.is_unpaid);
            if (doubts.is_disputed) row.flag("disputed", true);
            if (doubts.is_refunded) row.flag("refunded", true);
        });
    statement.lines({consignor.fee_lines, position.taxes}, [](SaleObject&, const InvoiceLine&) {});
    statement.payments("payouts", consignor, Side::consignor);
    add_documents(statement, sale, consignor, Side::consignor, person);
    if (context.is_known())
        add_consignor_notes(statement, sale, consignor, doubtful, person, context);
}

void append_report(std::string& out, const Sale& sale, const InvoiceContext& context,
                   ListPage& page, Detail detail) {
    const SaleReport sums = report_of(sale);
    SaleObject report(out, sale);
    report.text("sale_id", std::to_string(sale.id));
    report.text("currency", sale.details.currency.code);
    for (std::size_t kind = 0; kind < line_kinds.size(); ++kind) {
        if (static_cast<LineKind>(kind) == LineKind::commission) continue;
        report.units(line_kinds.at(kind), sums.lines.at(kind));
    }
    append_items(report.begin("items"), sale,
                 context.is_known() ? &context.book().accounts() : nullptr, true);
    report.units("tax", sums.tax);
    report.units("total", sums.total);
    report.units("paid", sums.paid);
    report.units("balance", sums.total - sums.paid);
    report.number("unissued", sums.unissued);
    {
        SaleObject consignors(report.begin("consignors"), sale);
        consignors.proceeds(sums.consignors);
        consignors.balance(sums.consignors.total(), sums.paid_out);
    }
    report.units("whole_income", sums.whole_income());
    if (context.is_known()) add_report_raised(report, sale, context.book());
    report.begin("warnings") += json_text(nlohmann::json(context.house_warnings()));
    if (detail == Detail::all) add_sold_lots(report, sale, context, page);
    report.taxes(sums.taxes);
    std::size_t method = 0;
    report.list("methods", sums.methods, [&method](SaleObject& row, const SaleReport::Method& of) {
        row.text("method", payment_methods.at(method++));
        row.units("received", of.received);
        row.units("refunded", of.refunded);
        row.units("paid_out", of.paid_out);
        row.units("net", of.net());
    });
    add_payment_sums(report, sale, context);
    report.units("cash", sums.methods[static_cast<std::size_t>(PaymentMethod::cash)].net());
    const auto balances = page.select(sums.open_balances, [](const SaleReport::Balance& open) {
        const PartyId id = PartyId::of(open.party->bidder);
        return list_key(1, id.account, id.name, open.is_consignor ? 1 : 0);
    });
    report.list("open_balances", balances, [&](SaleObject& row, const SaleReport::Balance& open) {
        row.party(*open.party);
        row.text_or_null("paddle", context.paddle_of(sale, *open.party));
        row.text_or_null("name", text_member(context.person_behind(*open.party), "name"));
        row.text("as", open.is_consignor ? "consignor" : "buyer");
        row.units("balance", open.units);
    });
}

}  // namespace gavel::auction
