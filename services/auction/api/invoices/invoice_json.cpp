#include "services/auction/api/invoices/invoice_json.h"

#include <nlohmann/json.hpp>

#include "common/base/json.h"
#include "common/base/json_writer.h"
#include "services/auction/book/ledger/positions.h"
#include "services/auction/book/tables/account_table.h"
#include "services/auction/json/fees_json.h"
#include "services/contract/input.h"
#include "services/contract/person.h"

namespace gavel::auction {
namespace {

// A JSON object whose amounts are in the currency of a sale.
class SaleObject : public JSONObject {
  public:
    SaleObject(std::string& out, const Sale& sale) : JSONObject(out), sale_(sale) {}

    void units(std::string_view name, Units value) {
        append_units(begin(name), value, sale_.details.currency);
    }
    void percent(std::string_view name, Percent value) { append_percent(begin(name), value); }
    void text_or_null(std::string_view name, const std::string& value) {
        if (!value.empty()) return text(name, value);
        begin(name) += "null";
    }
    // Calls `each` with the object for each item, and the item.
    void list(std::string_view name, const auto& items, const auto& each) {
        begin(name) += '[';
        for (const auto& item : items) {
            SaleObject object(out_, sale_);
            each(object, item);
        }
        out_ += ']';
    }

    // The documents of a rehearsal are "R1", "R2", …
    void document_number(const Document* document) {
        if (document == nullptr) return text_or_null("number", "");
        const std::string digits = std::to_string(document->number);
        begin("number") += sale_.details.is_rehearsal ? "\"R" + digits + '"' : digits;
    }
    void party(const Party& one) {
        const AccountNumber account = account_named(one.bidder);
        begin("account") += account == 0 ? "null" : std::to_string(account);
        text("bidder", one.bidder);
    }
    void addressee(const nlohmann::json& person) {
        text_or_null("name", text_member(person, "name"));
        text_or_null("address", text_member(person, "address"));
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
    void proceeds(const Proceeds& of_lots, Units paid) {
        units("hammer", of_lots.hammer);
        units("commission", of_lots.commission);
        units("tax", of_lots.tax);
        units("total", of_lots.total());
        units("paid", paid);
        units("balance", of_lots.total() - paid);
    }
    // `of_lot(object, line)` adds the members of a line about a lot.
    void lines(const Charges& charges, const auto& of_lot) {
        list("lines", charges.lines, [&of_lot](SaleObject& out, const InvoiceLine& line) {
            out.text("kind", line_kinds.at(static_cast<std::size_t>(line.kind)));
            if (line.kind <= LineKind::premium) {
                of_lot(out, line);
            } else {
                out.number("id", static_cast<std::int64_t>(line.id));
            }
            out.units("amount", line.units);
            out.percent("tax_percent", line.tax);
        });
        taxes(charges.taxes);
    }
    void payments(std::string_view name, const std::vector<Payment>& all) {
        list(name, all, [](SaleObject& out, const Payment& payment) {
            out.units("amount", payment.units);
            out.text("method", payment_methods.at(static_cast<std::size_t>(payment.method)));
            out.time("time", payment.time_us);
            out.text_or_null("by", payment.by);
        });
    }

  private:
    const Sale& sale_;
};

nlohmann::json person_behind(const Party& party, const PersonOf& person_of) {
    const AccountNumber account = account_named(party.bidder);
    return account == 0 || !person_of ? nlohmann::json::object() : person_of(account);
}

void add_head(SaleObject& out, const Sale& sale, const Party& party, const nlohmann::json& person) {
    out.text("sale_id", std::to_string(sale.id));
    out.text("sale_name", sale.details.name);
    out.text("currency", sale.details.currency.code);
    if (sale.details.is_rehearsal) out.flag("rehearsal", true);
    out.party(party);
    out.addressee(person);
}

void add_document(SaleObject& out, const Sale& sale, const Document& document,
                  const nlohmann::json& person) {
    out.text("kind", document.charges.total() < 0 ? "credit_note" : "invoice");
    out.document_number(&document);
    out.time("issued_at", document.time_us);
    out.addressee(addressee_at(person, document.people_version));
    {
        auto profile = try_parse_json(sale.ledger.profiles.at(document.profile));
        if (!profile.is_object()) profile = nlohmann::json::object();
        SaleObject house(out.begin("house"), sale);
        house.addressee(profile);
        house.text_or_null("tax_number", text_member(profile, "tax_number"));
    }
    out.lines(document.charges, [&document](SaleObject& line, const InvoiceLine& of) {
        line.lot(of.id, document.labels.at(of.id));
    });
    out.sums(document.charges);
}

}  // namespace

std::string payment_reference(const Sale& sale, const Party& buyer) {
    const AccountNumber account = account_named(buyer.bidder);
    return std::to_string(sale.id) + '-' + (account == 0 ? buyer.bidder : std::to_string(account));
}

void append_invoice(std::string& out, const Sale& sale, const Party& buyer,
                    const PersonOf& person_of, Detail detail) {
    const nlohmann::json person = person_behind(buyer, person_of);
    const Charges position = position_of(sale, buyer);
    SaleObject invoice(out, sale);
    add_head(invoice, sale, buyer, person);
    invoice.document_number(buyer.documents.empty() ? nullptr : &buyer.documents.front());
    invoice.text("reference", payment_reference(sale, buyer));
    invoice.flag("tax_exempt", buyer.is_exempt);
    invoice.flag("needs_issue", !not_issued(position, buyer).lines.empty());
    invoice.sums(position);
    invoice.units("paid", sum_of(buyer.payments));
    invoice.units("balance", position.total() - sum_of(buyer.payments));
    if (detail == Detail::sums) return;
    invoice.lines(position, [&sale](SaleObject& line, const InvoiceLine& of) {
        const LedgerLot& lot = sale.ledger.lots.at(of.id);
        line.lot(of.id, lot.label);
        if (of.kind == LineKind::hammer && lot.collected_us != 0) {
            line.time("collected_at", lot.collected_us);
        }
    });
    invoice.payments("payments", buyer.payments);
    invoice.list("documents", buyer.documents, [&](SaleObject& object, const Document& document) {
        add_document(object, sale, document, person);
    });
}

void append_statement(std::string& out, const Sale& sale, const Party& consignor,
                      const PersonOf& person_of, Detail detail) {
    const Fees& fees = sale.details.fees;
    const Tiers& tiers = commission_of(sale, consignor);
    SaleObject statement(out, sale);
    add_head(statement, sale, consignor, person_behind(consignor, person_of));
    statement.proceeds(proceeds_of(sale, consignor), sum_of(consignor.payouts));
    if (detail == Detail::sums) return;
    append_tiers(statement.begin("commission_tiers"), tiers, sale.details.currency);
    statement.flag("has_own_commission", consignor.commission.has_value());
    statement.units("lot_fee", fees.lot_fee_units);
    statement.percent("tax_percent", fees.commission_tax);
    const std::int64_t step = sale.details.currency.smallest_units();
    statement.list("lots", in_catalogue_order(sale, consignor.consigned),
                   [&](SaleObject& line, AuctionId id) {
                       const LedgerLot& lot = sale.ledger.lots.at(id);
                       const bool is_sold = lot.price_units != 0;
                       line.lot(id, lot.label);
                       line.flag("sold", is_sold);
                       line.units("hammer", lot.price_units);
                       line.units("commission",
                                  is_sold ? commission_on(lot.price_units, tiers, fees, step) : 0);
                   });
    statement.payments("payouts", consignor.payouts);
}

void append_report(std::string& out, const Sale& sale, const PersonOf& person_of) {
    const SaleReport sums = report_of(sale);
    SaleObject report(out, sale);
    report.text("sale_id", std::to_string(sale.id));
    report.text("currency", sale.details.currency.code);
    for (std::size_t kind = 0; kind < line_kinds.size(); ++kind) {
        report.units(line_kinds.at(kind), sums.lines.at(kind));
    }
    report.units("tax", sums.tax);
    report.units("total", sums.total);
    report.units("paid", sums.paid);
    report.units("balance", sums.total - sums.paid);
    report.number("unissued", sums.unissued);
    SaleObject(report.begin("consignors"), sale).proceeds(sums.consignors, sums.paid_out);
    report.units("income", sums.income);
    report.taxes(sums.taxes);
    std::size_t method = 0;
    report.list("methods", sums.methods, [&method](SaleObject& row, const SaleReport::Method& of) {
        row.text("method", payment_methods.at(method++));
        row.units("received", of.received);
        row.units("refunded", of.refunded);
        row.units("paid_out", of.paid_out);
        row.units("net", of.net());
    });
    report.units("cash", sums.methods[static_cast<std::size_t>(PaymentMethod::cash)].net());
    report.list("open_balances", sums.open_balances,
                [&person_of](SaleObject& row, const SaleReport::Balance& open) {
                    row.party(*open.party);
                    row.text_or_null("name",
                                     text_member(person_behind(*open.party, person_of), "name"));
                    row.text("as", open.is_consignor ? "consignor" : "buyer");
                    row.units("balance", open.units);
                });
}

}  // namespace gavel::auction
