#include "services/auction/api/cards/card_json.h"

#include <algorithm>
#include <array>
#include <utility>
#include <vector>

#include "services/auction/book/auction_book.h"
#include "services/auction/book/billing/invoices/refunds.h"
#include "services/auction/cards/stripe_amounts.h"

namespace gavel::auction {
namespace {

void add_card_case(SaleObject& out, const CardCase* one) {
    constexpr std::array case_kinds = {"refund", "dispute", "mismatch"};
    constexpr std::array of_refund = {"pending", "succeeded", "failed"};
    constexpr std::array of_dispute = {"open", "lost", "won"};
    const auto& statuses = one->kind == CardCase::Kind::refund ? of_refund : of_dispute;
    out.text("kind", case_kinds.at(static_cast<std::size_t>(one->kind)));
    out.text("status", statuses.at(static_cast<std::size_t>(one->status)));
    if (one->kind == CardCase::Kind::refund) out.text("id", one->name());
    if (one->currency) {
        append_units(out.begin("amount"), one->units, *one->currency);
        out.text("amount_currency", one->currency->code);
    } else {
        out.units("amount", one->units);
    }
    if (one->is_inquiry) out.flag("inquiry", true);
    if (one->is_given_up) out.flag("given_up", true);
    out.text("payment", one->payment);
    out.text_or_null("provider_id", one->id);
    out.text_or_null("reason", one->reason);
    out.time("time", one->time_us);
    out.text_or_null("by", one->by);
}

void add_sale_and_buyer(SaleObject& out, const Sale& sale, const Party& buyer,
                        const InvoiceContext& context) {
    out.text("sale_id", std::to_string(sale.id));
    out.text("sale_name", sale.details.name);
    out.text("currency", sale.details.currency.code);
    if (sale.details.is_rehearsal) out.flag("rehearsal", true);
    out.party(buyer);
    out.text_or_null("paddle", context.paddle_of(sale, buyer));
    out.text_or_null("name", text_member(context.person_behind(buyer), "name"));
}

}  // namespace

void add_card_notes(SaleObject& invoice, const Sale& sale, const Party& buyer,
                    const InvoiceContext& context) {
    const CardTable& cards = context.book().billing().cards();
    if (context.card_mode(sale) != CardMode::off && undecided_refunds(sale, buyer, cards) == 0 &&
        !cards.has_mismatch(sale.id, context.book().accounts().person(buyer.bidder)) &&
        !buyer.has_pending_charge() &&
        StripeAmounts(sale.details.currency).can_charge(balance_of(sale, buyer))) {
        invoice.flag("pay_by_card", true);
        if (context.card_mode(sale) == CardMode::test) invoice.flag("card_test_mode", true);
    }
    if (std::any_of(cards.checkouts.begin(), cards.checkouts.end(), [&](const auto& entry) {
            const Checkout& page = entry.second;
            // Nobody can pay on a page that Stripe has not opened, unless a restore has lost that.
            const bool may_be_open =
                !page.session.empty() || page.is_found || cards.precedes_restore(page);
            return page.is_page_of_bill(sale.id, buyer.bidder) && !page.is_unknown && may_be_open;
        })) {
        invoice.flag("card_page_open", true);
    }
    std::vector<const CardCase*> own;
    for (const CardCase& one : cards.cases_of(sale.id)) {
        if (payer_of(sale, one.party, context.book().accounts()) == buyer.bidder)
            own.push_back(&one);
    }
    if (!own.empty()) invoice.list("card_cases", own, add_card_case);
}

std::string credits_json(const InvoiceContext& context, std::int64_t since_us, ListPage& page) {
    using Credit = std::pair<const Sale*, const Party*>;
    using Case = std::pair<const Sale*, const CardCase*>;
    const AuctionBook& book = context.book();
    const CardTable& cards = book.billing().cards();
    std::vector<Credit> credits;
    std::vector<Case> cases;
    for (const auto& [id, sale] : book.sales().all()) {
        for (const auto& [party_id, buyer] : sale.ledger.parties) {
            if (!buyer.payments.empty() && balance_of(sale, buyer) < 0) {
                credits.emplace_back(&sale, &buyer);
            }
        }
        for (const CardCase& one : cards.cases_of(id)) {
            if (cards.needs_attention(one) || one.changed_us >= since_us) {
                cases.emplace_back(&sale, &one);
            }
        }
    }
    credits = page.select(std::move(credits), [](const Credit& credit) {
        const PartyId buyer = PartyId::of(credit.second->bidder);
        return list_key(0, credit.first->id, buyer.account, buyer.name);
    });
    cases = page.select(std::move(cases), [](const Case& one) {
        return list_key(1, one.first->id, one.second->time_us, one.second->name());
    });

    return written_object([&](JSONObject& object) {
        {
            JSONList rows = object.list("credits");
            for (const auto& [sale, buyer] : credits) {
                SaleObject row(rows.next(), *sale);
                add_sale_and_buyer(row, *sale, *buyer, context);
                row.units("balance", balance_of(*sale, *buyer));
            }
        }
        JSONList rows = object.list("card_cases");
        for (const auto& [sale, one] : cases) {
            SaleObject row(rows.next(), *sale);
            add_sale_and_buyer(row, *sale, {payer_of(*sale, one->party, book.accounts())}, context);
            add_card_case(row, one);
        }
    });
}

}  // namespace gavel::auction
