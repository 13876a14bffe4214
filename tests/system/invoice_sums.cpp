// Runs sales through the book, for a comparison with an independent calculation. Each line of the
// input is a sale:
//
//   {"currency": "GBP", "fees": {as in the API}, "steps": [
//     {"lot": 1250.00, "buyer": "ann", "consignor": "cy", "hammer_tax_percent": 5},
//     {"void": 0},                                    the result of the first lot
//     {"line": "donation", "party": "ann", "amount": 25, "tax_percent": 0},
//     {"exempt": true, "party": "ann"},
//     {"commission": [{"percent": 5}], "party": "cy"},
//     {"issue": "ann"},                               "": all
//     {"replace": true, "party": "ann"},
//     {"charge": 5, "party": "cy", "tax_percent": 0},
//     {"pay": -5, "party": "ann", "reduce_price": true},
//     {"pay_out": 5, "party": "cy", "advance": true},
//     {"pay": 10, "party": "ann"}, {"pay_out": 10, "party": "cy"}]}
//
// A lot without `buyer` stays unsold. `consignor` and the tax rates are optional. Each line of the
// output is {"accepted": [true or false for each step], "invoices", "statements", "report"}, with
// the objects of the API.

#include <exception>
#include <iostream>
#include <stdexcept>
#include <string>
#include <utility>
#include <vector>

#include "common/base/json.h"
#include "services/auction/api/invoices/invoice_json.h"
#include "services/auction/lot_json/fees_json.h"
#include "tests/auction/commands.h"

namespace {

using namespace gavel;
using namespace gavel::auction;
using nlohmann::json;

class ScriptedSale {
  public:
    explicit ScriptedSale(const json& sale)
        : currency_(find_currency(sale.at("currency").get<std::string>()).value_or(Currency())) {
        SaleDetails details{.name = "Sale", .currency = currency_};
        details.fees = read_fees({sale.at("fees"), "fees"});
        id_ = must({.action = CreateSale{std::move(details)}});
        must({.action = SteerSale{id_, SaleStep::open}});
    }

    bool take(const json& step) {
        const Fields fields(step);
        if (step.contains("lot")) return sell(step);
        if (step.contains("void")) {
            return accepts(CorrectAuction{lots_.at(step["void"].get<std::size_t>()),
                                          CorrectionKind::void_result, CorrectionReason::not_paid});
        }
        if (step.contains("issue")) return accepts(IssueInvoices{id_, step["issue"]});
        const std::string party = step.at("party");
        if (step.contains("replace")) return accepts(IssueInvoices{id_, party, Side::buyer, true});
        if (const auto amount = fields.find("charge")) {
            return accepts(AddInvoiceLine{id_, party, LineKind::charge, amount->money(),
                                          read_percent(fields.at("tax_percent")), "",
                                          Side::consignor});
        }
        if (const auto kind = fields.find("line")) {
            const auto tax = fields.find("tax_percent");
            return accepts(AddInvoiceLine{id_, party, read_code<LineKind>(*kind, line_kinds),
                                          fields.at("amount").money(),
                                          tax ? read_percent(*tax) : 0});
        }
        if (const auto flag = fields.find("exempt")) {
            return accepts(SetPartyTerms{id_, party, flag->flag()});
        }
        if (const auto tiers = fields.find("commission")) {
            return accepts(SetPartyTerms{id_, party, {}, read_tiers(*tiers)});
        }
        const bool is_payout = step.contains("pay_out");
        return accepts(RecordPayment{id_, party,
                                     read_signed_units(fields.at(is_payout ? "pay_out" : "pay")),
                                     PaymentMethod::cash, is_payout, step.value("advance", false),
                                     step.value("reduce_price", false)});
    }

    void append_papers(std::string& out) const {
        const Sale& sale = *book_.book.sales().find(id_);
        out += R"("invoices":[)";
        for (const auto& [id, party] : sale.ledger.parties) {
            if (party.has_invoice()) append_invoice(out, sale, party, {});
        }
        out += R"(],"statements":[)";
        for (const auto& [id, party] : sale.ledger.parties) {
            if (party.has_statement()) append_statement(out, sale, party, {});
        }
        out += R"(],"report":)";
        gavel::ListPage whole;
        append_report(out, sale, {}, whole);
    }

  private:
    bool accepts(Action action) {
        return book_.apply({.action = std::move(action)}).outcome.code == OutcomeCode::accepted;
    }
    AuctionId must(Command command) {
        const Outcome outcome = book_.apply(std::move(command)).outcome;
        if (outcome.code != OutcomeCode::accepted) throw std::runtime_error("the book refuses");
        return outcome.sale_id != 0 ? outcome.sale_id : outcome.auction_id;
    }

    bool sell(const json& step) {
        const Fields fields(step);
        CreateAuction lot{"Lot", "", money(1)};
        AuctionRules rules;
        rules.currency = currency_;
        rules.seller = step.value("consignor", "");
        lot.rules = std::move(rules);
        lot.seed.assign(limits::seed_bytes, 's');
        lot.sale_id = id_;
        lots_.push_back(must({.action = std::move(lot)}));
        if (const auto tax = fields.find("hammer_tax_percent")) {
            must({.action =
                      EditAuction{.auction_id = lots_.back(), .hammer_tax = read_percent(*tax)}});
        }
        if (!step.contains("buyer")) return accepts(CloseAuction{lots_.back()});
        return accepts(CorrectAuction{lots_.back(), CorrectionKind::award,
                                      CorrectionReason::paper_bid, step["buyer"], false,
                                      fields.at("lot").money()});
    }

    TimedBook book_;
    Currency currency_;
    SaleId id_ = 0;
    std::vector<AuctionId> lots_;
};

}  // namespace

int main() try {
    for (std::string line; std::getline(std::cin, line);) {
        const json script = parse_json(line);
        ScriptedSale sale(script);
        json accepted = json::array();
        for (const json& step : script.at("steps")) accepted.push_back(sale.take(step));
        std::string out = R"({"accepted":)" + json_text(accepted) + ',';
        sale.append_papers(out);
        std::cout << out << "}\n";
    }
    return 0;
} catch (const std::exception& error) {
    std::cerr << error.what() << '\n';
    return 1;
}
