#include "services/auction/api/invoices/document_json.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "common/zones/time_zone.h"
#include "services/auction/api/payments/bank_account.h"
#include "services/auction/api/sales/sale_object.h"
#include "services/auction/book/sums/positions.h"
#include "services/contract/person.h"

namespace gavel::auction {
namespace {

// Writes one document, showing the house and the sale as they were when it was issued.
class DocumentWriter {
  public:
    DocumentWriter(const Sale& sale, const Party& party, Side side, const Document& document)
        : sale_(sale),
          party_(party),
          side_(side),
          document_(document),
          issuer_(try_parse_json(sale.ledger.profiles.at(document.profile))),
          zone_(document.sale_name.empty() ? sale.details.time_zone : document.time_zone) {
        if (!issuer_.is_object()) issuer_ = nlohmann::json::object();
        if (zone_.empty()) zone_ = text_member(issuer_, "time_zone");
    }

    void write(SaleObject& out, const nlohmann::json& person) const {
        identify(out);
        out.time("issued_at", document_.time_us);
        out.text("sale_name",
                 document_.sale_name.empty() ? sale_.details.name : document_.sale_name);
        out.text_or_null("supplied_from", day_of(document_.first_supply_us));
        out.text_or_null("supplied_until", day_of(document_.last_supply_us));
        constexpr std::array purposes = {"difference", "cancellation", "replacement"};
        out.text("purpose", purposes.at(static_cast<std::size_t>(document_.purpose)));
        out.list("amends", document_.amends, [this](SaleObject& earlier, std::uint32_t place) {
            DocumentWriter(sale_, party_, side_, party_.issued(side_).at(place)).identify(earlier);
        });
        out.addressee(addressee_at(person, document_.people_version));
        out.text_or_null("paddle", document_.paddle);
        SaleObject(out.begin("house"), sale_).addressee(issuer_);
        write_charges(out);
        write_exemption(out);
        write_payee(out);
    }

  private:
    std::string day_of(std::int64_t time_us) const {
        return time_us == 0 ? "" : local_time_text(time_us / 1'000'000, zone_, "%Y-%m-%d");
    }

    void identify(SaleObject& out) const {
        const bool is_credit =
            document_.charges.total() < 0 || document_.purpose == Document::Purpose::cancellation;
        out.text("kind", side_ == Side::consignor ? "statement"
                         : is_credit              ? "credit_note"
                                                  : "invoice");
        out.document_number(document_, side_);
        out.text("date", day_of(document_.time_us));
    }

    void write_charges(SaleObject& out) const {
        Charges shown = document_.charges;
        for (InvoiceLine& line : shown.lines) {
            if (side_ == Side::consignor && line.kind == LineKind::hammer) line.units = -line.units;
        }
        out.lines(shown, [this](SaleObject& line, const InvoiceLine& of) {
            line.lot(of.id, document_.labels.at(of.id));
        });
        if (side_ == Side::buyer) return out.sums(document_.charges);
        out.proceeds(proceeds_in(document_.charges));
    }

    void write_exemption(SaleObject& out) const {
        const auto& lines = document_.charges.lines;
        const auto is_untaxed = [](const InvoiceLine& line) { return line.tax == 0; };
        // Documents from before format 21 do not store whether the buyer was exempt from tax, so it
        // is inferred from the buyer and the lines.
        const bool is_exempt =
            document_.first_supply_us != 0
                ? document_.is_exempt
                : party_.is_exempt && std::all_of(lines.begin(), lines.end(), is_untaxed);
        out.flag("tax_exempt", is_exempt);
        const bool has_house_ground = !is_exempt && document_.charges.taxes.contains(0);
        out.text_or_null("exemption", has_house_ground ? text_member(issuer_, "tax_exemption")
                                                       : document_.exemption);
    }

    void write_payee(SaleObject& out) const {
        const bool is_payable =
            !sale_.details.is_rehearsal && document_.purpose != Document::Purpose::cancellation;
        if (!is_payable) return out.text_or_null("pay_to", "");
        SaleObject payee(out.begin("pay_to"), sale_);
        payee.text_or_null("account_holder", account_holder_in(issuer_));
        for (const char* name : {"iban", "bic", "payment"}) {
            payee.text_or_null(name, text_member(issuer_, name));
        }
    }

    const Sale& sale_;
    const Party& party_;
    Side side_;
    const Document& document_;
    nlohmann::json issuer_;
    std::string zone_;
};

}  // namespace

void add_documents(SaleObject& out, const Sale& sale, const Party& party, Side side,
                   const nlohmann::json& person) {
    const std::vector<Document>& documents = party.issued(side);
    out.list("documents", documents, [&](SaleObject& object, const Document& document) {
        DocumentWriter(sale, party, side, document).write(object, person);
    });
    const std::size_t first = first_in_force(documents);
    out.flag("addressee_changed",
             first < documents.size() && addressee_at(person, documents[first].people_version) !=
                                             addressee_at(person, INT64_MAX));
}

}  // namespace gavel::auction
