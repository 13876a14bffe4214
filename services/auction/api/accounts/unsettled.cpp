#include "services/auction/api/accounts/unsettled.h"

#include <algorithm>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "common/base/json.h"
#include "services/auction/api/answers.h"
#include "services/auction/api/lots/settlements.h"
#include "services/auction/api/sales/sale_object.h"
#include "services/auction/book/guests/tickets.h"
#include "services/auction/book/sums/delivery.h"
#include "services/auction/book/sums/positions.h"
#include "services/contract/input.h"
#include "services/contract/limits.h"

namespace gavel::auction {
namespace {

struct UnsettledSale {
    const Sale* sale = nullptr;
    Units invoice_balance = 0;
    Units statement_balance = 0;
    std::int64_t tickets = 0;
    std::int64_t waiting_receipts = 0;
    std::int64_t unsent_parcels = 0;
    std::int64_t open_lots = 0;  // that the account has consigned
};

// A ledger is archived only when its sale is closed and settled, so the book has all that matter.
std::vector<UnsettledSale> unsettled_sales(const AuctionBook& book, AccountNumber holder) {
    const std::int64_t now_us = book.public_clock().at(book.time_us());
    const Person person = book.accounts().person(holder);
    std::vector<UnsettledSale> found;
    for (const auto& [id, sale] : book.sales().all()) {
        if (sale.details.is_rehearsal) continue;
        UnsettledSale one{&sale};
        for (const AccountNumber number : book.accounts().numbers_of(holder)) {
            const Party& party = sale.ledger.party({number});
            one.invoice_balance += balance_of(sale, party);
            one.statement_balance += proceeds_of(sale, party).total() - sum_of(party.payouts);
            if (is_parcel_due(delivery_state(sale, party))) ++one.unsent_parcels;
            one.waiting_receipts += std::ssize(party.waiting_receipts);
            if (party.has_held_receipts && party.waiting_receipts.empty()) ++one.waiting_receipts;
        }
        if (sale.state != SaleState::closed || sale.details.announcement.starts_at_us > now_us) {
            one.tickets = tickets_of(sale, book.accounts(), holder);
        }
        one.open_lots = std::ranges::count_if(sale.lots, [&](const Sale::Lot& place) {
            const Auction* const lot = book.find(place.id);
            return lot != nullptr && !is_over(lot->status) &&
                   person.is(lot->rules_or_plain().seller);
        });
        if (one.invoice_balance != 0 || one.statement_balance != 0 || one.tickets != 0 ||
            one.waiting_receipts != 0 || one.unsent_parcels != 0 || one.open_lots != 0) {
            found.push_back(one);
        }
    }
    return found;
}

std::int64_t unpaid_lots_on(const nlohmann::json& page) {
    std::int64_t count = 0;
    for (const auto& winner : page.at("winners")) {
        for (const auto& lot : winner.at("lots")) {
            const bool is_paid =
                lot.contains("settlement") && lot.at("settlement").contains("paid_at");
            if (!lot.contains("sale_id") && !is_paid) ++count;
        }
    }
    return count;
}

// Counts the account's unpaid lots outside sales, which have no invoice and can be archived.
// Nothing if the archive cannot be read.
Task<std::optional<std::int64_t>> count_unpaid_lots(AuctionHouse* house, AccountNumber number) {
    SettlementQuery query;
    query.bidder = name_of_account(number);
    query.is_public = true;  // it then reads no ledgers
    query.limit = limits::max_settlement_page;
    std::int64_t count = 0;
    try {
        do {
            const Response response = co_await settlement_response(house, query);
            const nlohmann::json page = parse_json(response.body);
            count += unpaid_lots_on(page);
            query.after = parse_id(text_member(page, "next"));
        } while (query.after);
    } catch (const HTTPError&) {
        co_return std::nullopt;
    }
    co_return count;
}

std::string counted_text(std::int64_t count, const char* noun) {
    return std::to_string(count) + ' ' + noun + (count == 1 ? "" : "s");
}

// "the account owes 80.00 EUR in sale 3, holds 2 tickets in sale 4"; "" if all is settled.
std::string unsettled_text(const std::vector<UnsettledSale>& sales, std::int64_t unpaid_lots) {
    std::vector<std::string> facts;
    if (unpaid_lots > 0) facts.push_back("has " + counted_text(unpaid_lots, "unpaid lot"));
    for (const UnsettledSale& one : sales) {
        const Currency& currency = one.sale->details.currency;
        const std::string place = " in sale " + std::to_string(one.sale->id);
        for (const Units debt : {one.invoice_balance, -one.statement_balance}) {
            if (debt == 0) continue;
            std::string fact = debt > 0 ? "owes " : "is owed ";
            append_units(fact, debt > 0 ? debt : -debt, currency);
            facts.push_back(fact + ' ' + currency.code + place);
        }
        if (one.waiting_receipts != 0) {
            facts.push_back("waits for " + counted_text(one.waiting_receipts, "gift receipt") +
                            place);
        }
        if (one.open_lots != 0)
            facts.push_back("sells " + counted_text(one.open_lots, "lot") + place);
        if (one.unsent_parcels != 0) facts.push_back("waits for a parcel" + place);
        if (one.tickets != 0)
            facts.push_back("holds " + counted_text(one.tickets, "ticket") + place);
    }
    if (facts.size() > limits::max_deletion_warnings) {
        facts.resize(limits::max_deletion_warnings);
        facts.emplace_back("and more");
    }
    std::string text;
    for (const std::string& fact : facts) text += (text.empty() ? "the account " : ", ") + fact;
    return text;
}

}  // namespace

Task<Response> unsettled_response(AuctionHouse* house, AccountNumber number) {
    const std::optional<std::int64_t> lots = co_await count_unpaid_lots(house, number);
    if (!lots) co_return archive_unavailable();
    const auto add_members = [&](JSONObject& members) {
        {
            JSONList sales = members.list("sales");
            for (const UnsettledSale& one : unsettled_sales(house->live().book(), number)) {
                SaleObject row(sales.next(), *one.sale);
                row.text("sale_id", std::to_string(one.sale->id));
                row.text("sale_name", one.sale->details.name);
                row.text("currency", one.sale->details.currency.code);
                row.units("invoice_balance", one.invoice_balance);
                row.units("statement_balance", one.statement_balance);
                row.number("tickets", one.tickets);
                row.number("waiting_receipts", one.waiting_receipts);
                if (one.unsent_parcels != 0) row.number("unsent_parcels", one.unsent_parcels);
                if (one.open_lots != 0) row.number("open_lots", one.open_lots);
            }
        }
        members.number("unpaid_lots", *lots);
    };
    co_return JSONResponse::rendered(200, written_object(add_members));
}

Task<> require_settled(AuctionHouse* house, AccountNumber number) {
    const std::optional<std::int64_t> lots = co_await count_unpaid_lots(house, number);
    if (!lots) throw HTTPError(archive_unavailable());
    const std::string facts = unsettled_text(unsettled_sales(house->live().book(), number), *lots);
    if (facts.empty()) co_return;
    throw HTTPError({409, "account_unsettled"}, facts + ": settle that, or send force: true");
}

}  // namespace gavel::auction
