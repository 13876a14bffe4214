#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "services/auction/book/sums/gifts.h"
#include "services/auction/book/sums/positions.h"
#include "tests/auction/sale_commands.h"

namespace gavel::auction {

// An open sale with five seats at 100 that are worth 60, and an appeal. The accounts #1 to #3 are
// guests with names. Amounts are whole pounds.
struct GalaBook : SaleBook {
    static constexpr ItemId seat = 1;
    static constexpr ItemId appeal = 2;
    static constexpr std::int64_t pound = Money::units_per_whole;

    explicit GalaBook(std::uint8_t format = format_version, Percent seat_tax = 0, Fees fees = {}) {
        rules_version = format;
        apply({.action = CreateAccounts{3, {Role::bidder, any_amount}}});
        for (const AccountNumber number : {1, 2, 3}) set_record(number, true);
        begin(false, seat_tax, std::move(fees));
    }
    void set_record(AccountNumber number, bool has_name) {
        apply({.action = ChangePeople{book.accounts().people_version(),
                                      {{number, gavel::sha256_of({"record"}), false, !has_name}}}});
    }
    void begin(bool is_rehearsal, Percent seat_tax = 0, Fees fees = {}) {
        id = sale({.name = "Gala",
                   .currency = currency_named("GBP"),
                   .is_rehearsal = is_rehearsal,
                   .fees = std::move(fees)});
        done({.action = SetItem{.sale_id = id,
                                .name = "Seat",
                                .price = 100 * pound,
                                .stock = 5,
                                .value = 60 * pound,
                                .tax = seat_tax}});
        done({.action = SetItem{.sale_id = id, .name = "Roof"}});
        done(steer(id, SaleStep::open));
    }

    // These two return the line of the order.
    ReducedLine give(std::int64_t amount, const std::string& giver = "#1") {
        done({.action = PlaceOrder{id, giver, appeal, 1, amount * pound, true}});
        return {ReducedLine::Of::free_line, party(giver).last_free_line};
    }
    ReducedLine book_seats(std::int64_t count, const std::string& buyer = "#1") {
        done({.action = PlaceOrder{id, buyer, seat, count}});
        return {ReducedLine::Of::free_line, party(buyer).last_free_line};
    }
    AuctionId sell_lot(std::int64_t price, std::int64_t value, std::string consignor = "",
                       const std::string& buyer = "#1") {
        AuctionRules rules = proxy_rules();
        rules.seller = std::move(consignor);
        Command create = lot_of(id, "", rules);
        std::get<CreateAuction>(create.action).details.value = value * pound;
        const AuctionId lot = done(create);
        done(award(lot, buyer, price));
        return lot;
    }

    Command payment(std::int64_t amount, const std::string& buyer = "#1") const {
        return {.action = RecordPayment{.sale_id = id,
                                        .party = buyer,
                                        .units = amount * pound,
                                        .is_credit = amount > 0 && rules_version >= 21}};
    }
    Command refund(std::int64_t amount, ReducedLine line = {}, std::int64_t quantity = 0) const {
        line.quantity = quantity;
        return {.action = RecordPayment{.sale_id = id,
                                        .party = "#1",
                                        .units = -amount * pound,
                                        .reduces_price = true,
                                        .reduces = line}};
    }
    // The amount 0 is all that the line or these units cost.
    Command discount(std::int64_t amount, ReducedLine line = {}, std::int64_t quantity = 0) const {
        line.quantity = quantity;
        return {.action = AddInvoiceLine{.sale_id = id,
                                         .party = "#1",
                                         .kind = LineKind::discount,
                                         .amount = {amount == 0 ? 1 : amount * pound},
                                         .reduces = line,
                                         .is_in_full = amount == 0,
                                         .has_no_rate = !line.names_line()}};
    }

    const Party& party(const std::string& name = "#1") const {
        return sale_at(id).ledger.party(PartyId::of(name));
    }
    const Item& item(ItemId which) const { return sale_at(id).items.at(which); }
    static std::int64_t pounds(Units units) {
        REQUIRE(static_cast<std::int64_t>(units % pound) == 0);
        return static_cast<std::int64_t>(units / pound);
    }
    std::int64_t balance(const std::string& name = "#1") const {
        return pounds(balance_of(sale_at(id), party(name)));
    }
    // Like "1: 500 by 2; 2: 100": the number and gift of each receipt, and its correction.
    std::string receipts(const std::string& name = "#1") const {
        std::string text;
        for (const GiftReceipt& one : party(name).receipts) {
            text += (text.empty() ? "" : "; ") + std::to_string(one.number) + ": " +
                    std::to_string(pounds(one.gifts.gift()));
            if (one.replaced_by != 0) text += " by " + std::to_string(one.replaced_by);
        }
        return text;
    }
    // The amounts of all queued messages of this kind.
    std::vector<std::int64_t> messages(Notice::Kind kind) const {
        std::vector<std::int64_t> amounts;
        for (const auto& queued : book.messages().all()) {
            if (queued.kind != kind) continue;
            for (const InvoiceMessage& one : queued.invoices) amounts.push_back(pounds(one.units));
        }
        return amounts;
    }

    SaleId id = 0;
};

}  // namespace gavel::auction
