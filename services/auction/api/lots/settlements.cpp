#include "services/auction/api/lots/settlements.h"

#include <nlohmann/json.hpp>
#include <utility>

#include "common/base/json_writer.h"
#include "common/http/invalid_field.h"
#include "services/auction/api/answers.h"
#include "services/auction/api/lots/auction_list.h"
#include "services/auction/book/billing/invoices/refunds.h"
#include "services/auction/book/guests/in_sale.h"
#include "services/auction/book/journal/journal.h"
#include "services/auction/book/persons/next_bidder.h"
#include "services/auction/book/rules_engine.h"
#include "services/auction/book/sums/delivery.h"
#include "services/auction/book/sums/lot_shares.h"
#include "services/auction/book/sums/positions.h"
#include "services/auction/book/sums/raised.h"
#include "services/auction/lot_json/fees_json.h"
#include "services/auction/lot_json/public_auction.h"
#include "services/contract/fields.h"
#include "services/contract/input.h"
#include "services/contract/names.h"

namespace gavel::auction {
namespace {

using nlohmann::json;
using Place = SettlementIndex::Place;

// Sums have at least one decimal, as in "60.0".
Currency any_currency() {
    return {"", 1};
}

// The index ignores the case of free names, so the users of two bidder tokens can share a place.
bool is_wanted_name(const SettlementQuery& query, const std::string& name) {
    return !query.bidder || account_named(name) != 0 ||
           is_same_user(name, *query.bidder, query.mode);
}

// Writes the rows of winners one after the other.
class Page {
  public:
    // Only the house needs the next offers. They can take long: a winner may have a million bids,
    // above those of all others.
    Page(const LiveBook& live, const SalesWithLedgers& sales, std::int64_t now_us,
         const SettlementQuery& query)
        : live_(live),
          sales_(sales),
          now_us_(now_us),
          has_next_offers_(!query.bidder),
          is_public_(query.is_public),
          mode_(query.mode) {}

    // `result` is that of the auction now.
    void add(const Auction& auction, const AuctionResult& result) {
        const std::string winner = live_.book().accounts().holder_named(result.winner);
        const Place place = SettlementIndex::place_of(winner, auction.id);
        if (row_ != nullptr && !row_->place.has_same_bidder(place)) finish_rows();
        const std::string spelling = mode_ == AccessMode::tokens ? winner : "";
        row_ = &open_rows_.try_emplace(spelling, Row{place, winner, "", {}}).first->second;
        const bool is_paid = auction.settlement && auction.settlement->paid_us != 0;
        const std::optional<Invoiced> invoiced = invoiced_in_sale(auction);
        if (!result.winner.empty()) {
            auto& [total, owed] = row_->sums[currency_of(auction)];
            const std::int64_t price = auction.amount_due(result.price).units;
            total += invoiced ? invoiced->share.cost : price;
            owed += invoiced ? invoiced->share.owed : is_paid ? 0 : price;
        }
        JSONObject lot(row_->lots);
        add_lot(lot, auction, result.winner.empty() ? nullptr : &result.price, invoiced);
    }
    std::string rows() {
        finish_rows();
        return std::move(rows_);
    }

    // A sold lot of a sale, as its invoice has it.
    struct Invoiced {
        LotShare share;
        std::int64_t collected_us = 0;
        DeliveryState delivery = DeliveryState::none;
        bool has_undecided_refund = false;
        Units reduction = 0;
        bool is_taken() const { return share.paid_us != 0 || collected_us != 0; }
    };
    std::optional<Invoiced> invoiced_in_sale(const Auction& auction) {
        const Sale* const sale = sales_.find(auction.sale_id());
        if (sale == nullptr || is_public_) return std::nullopt;
        const auto lot = sale->ledger.lots.find(auction.id);
        if (lot == sale->ledger.lots.end() || lot->second.buyer.is_nobody()) return std::nullopt;
        if (!invoiced_.contains(auction.id)) {
            const Party& buyer = sale->ledger.party(lot->second.buyer);
            const DeliveryState delivery = delivery_state(*sale, buyer);
            const bool is_undecided =
                undecided_refunds(*sale, buyer, live_.book().billing().cards()) > 0;
            for (const auto& [id, share] : lot_shares(*sale, buyer)) {
                invoiced_[id] = {share, sale->ledger.lots.at(id).collected_us, delivery,
                                 is_undecided};
            }
            for (const auto& [id, reduction] : reductions_of_lots(*sale, buyer)) {
                invoiced_[id].reduction = reduction;
            }
        }
        return invoiced_[auction.id];
    }

    void append_offer(std::string& out, const Auction& auction, const LotOffer& offer) const {
        JSONObject members(out);
        add_lot(members, auction, &offer.price, {});
        const std::int64_t due = auction.amount_due(offer.price).units;
        Units cost = due;
        if (const Sale* const sale = sales_.find(auction.sale_id())) {
            const std::string holder = live_.book().accounts().holder_named(offer.bidder);
            const Party& buyer = sale->ledger.party(is_public_ ? PartyId() : PartyId::of(holder));
            cost = cost_at_price(*sale, buyer, due, auction.details_or_empty().hammer_tax);
        }
        append_units(members.begin("cost"), cost, any_currency());
    }

  private:
    // `price` is null if there is no winner.
    void add_lot(JSONObject& members, const Auction& auction, const Money* price,
                 const std::optional<Invoiced>& invoiced) const {
        members.text("auction_id", std::to_string(auction.id));
        members.number("lot", static_cast<std::int64_t>(auction.number));
        members.text("name", auction.name);
        if (auction.place) {
            members.text("sale_id", std::to_string(auction.place->sale_id));
            members.text("lot_number", auction.place->lot_number);
            const Sale* const sale = live_.book().sales().find(auction.place->sale_id);
            if (sale != nullptr && sale->details.is_rehearsal) members.flag("rehearsal", true);
            if (invoiced && sale != nullptr && sale->guests.has_paddles()) {
                members.text_or_null("paddle",
                                     paddle_in(sale, live_.book().accounts(), row_->place.account));
            }
        }
        const std::string currency = currency_of(auction);
        if (!currency.empty()) members.text("currency", currency);
        if (price != nullptr) members.money("price", *price);
        if (auction.units() > 1) {
            members.number("units", auction.units());
            if (price != nullptr) members.money("amount", auction.amount_due(*price));
        }
        std::string settlement = public_settlement(auction, live_.book().public_clock());
        if (auction.settlement && auction.settlement->has_private_marks && !is_public_) {
            JSONMembers marks(settlement, settlement.empty());
            append_marks(marks, *auction.settlement, live_.book().public_clock());
        }
        if (invoiced) {
            append_units(members.begin("owed"), invoiced->share.owed, any_currency());
            if (invoiced->reduction != 0) {
                append_units(members.begin("reduction"), invoiced->reduction, any_currency());
            }
            if (invoiced->share.part_paid > 0) {
                append_units(members.begin("part_paid"), invoiced->share.part_paid, any_currency());
            }
            if (invoiced->delivery != DeliveryState::none) {
                members.text("delivery", to_string(invoiced->delivery));
            }
            if (invoiced->has_undecided_refund) members.flag("refund_undecided", true);
            JSONMembers marks(settlement, settlement.empty());
            if (invoiced->share.paid_us != 0) marks.time("paid_at", invoiced->share.paid_us);
            if (invoiced->collected_us != 0) marks.time("collected_at", invoiced->collected_us);
        }
        if (!settlement.empty()) members.object("settlement").members(settlement);
        if (invoiced && invoiced->is_taken()) return;
        if (const auto next = next_offer_now(auction)) {
            JSONObject offer(members.begin("next_offer"));
            offer.text("bidder", next->bidder);
            offer.money("price", next->price);
        }
    }

    struct Row {
        Place place;
        std::string bidder;
        std::string lots;
        std::map<std::string, std::pair<Units, Units>> sums;  // by currency
    };

    // That of the bids, whatever the house has chosen for later auctions. "": none.
    static std::string currency_of(const Auction& auction) {
        const bool has_one = auction.rule_state && auction.rule_state->rules.currency;
        return has_one ? auction.rule_state->rules.currency->code : "";
    }
    // The offer that the house can make at this moment.
    std::optional<LotOffer> next_offer_now(const Auction& auction) const {
        if (!has_next_offers_) return std::nullopt;
        if (auction.settlement) {
            Settlement& settlement = *auction.settlement;
            if (settlement.is_marked() || settlement.open_offer(now_us_) != nullptr)
                return std::nullopt;
        }
        return next_lot_offer(auction, bidders_to_pass_over(auction, live_.book().accounts()));
    }

    void finish_rows() {
        for (const auto& [spelling, row] : open_rows_) append_row(row);
        open_rows_.clear();
        row_ = nullptr;
    }

    void append_row(const Row& row) {
        JSONObject members(rows_);
        if (!row.bidder.empty()) members.text("bidder", row.bidder);
        const AccountNumber account = row.place.account;
        const std::string paddle = live_.book().accounts().paddle_of(account);
        const bool is_account = account != 0 && live_.book().accounts().find(account) != nullptr;
        if (is_account && !is_public_ && paddle != std::to_string(account)) {
            members.text_or_null("paddle", paddle);
        }
        members.list("lots").next() += row.lots;
        JSONList list = members.list("sums");
        for (const auto& [currency, sums] : row.sums) {
            JSONObject sum = list.object();
            if (!currency.empty()) sum.text("currency", currency);
            append_units(sum.begin("total"), sums.first, any_currency());
            append_units(sum.begin("owed"), sums.second, any_currency());
        }
    }

    const LiveBook& live_;
    const SalesWithLedgers& sales_;
    std::int64_t now_us_;
    bool has_next_offers_;
    bool is_public_;
    AccessMode mode_;
    std::map<AuctionId, Invoiced> invoiced_;
    std::map<std::string, Row> open_rows_;  // those of one place; several only with bidder tokens
    Row* row_ = nullptr;                    // of the latest lot
    std::string rows_;
};

// The place before the bidder's lots, for each number of this person.
std::vector<Place> first_places_of(const std::string& bidder, const AuctionBook& book) {
    const Place first = SettlementIndex::place_of(bidder, 0);
    std::vector<Place> places;
    for (const AccountNumber number : book.accounts().numbers_of(first.account)) {
        places.push_back({number, first.name, 0});
    }
    return places;
}

// The places after which the page has a run of lots. `start` is start_of() the query.
std::vector<Place> runs_of(const SettlementQuery& query, const Place& start,
                           const AuctionBook& book) {
    if (!query.bidder) return {start};
    std::vector<Place> runs;
    for (const Place& first : first_places_of(*query.bidder, book)) {
        if (first.has_same_bidder(start)) {
            runs.push_back(start);
        } else if (start.auction_id == 0 || first > start) {
            runs.push_back(first);
        }
    }
    return runs;
}

// Appends the lots that the bidder of this place can accept.
void append_offers(std::string& offers, const Place& first, const SettlementQuery& query,
                   const LiveBook& live, Page& page, std::int64_t now_us) {
    const auto& offered = live.settlements().offered();
    std::size_t count = 0;
    for (auto at = offered.lower_bound(first);
         at != offered.end() && at->has_same_bidder(first) && count < limits::max_settlement_page;
         ++at) {
        // The place of a withdrawn offer can outlive its auction.
        const Auction* const found = live.book().find(at->auction_id);
        if (found == nullptr) continue;
        const Auction& auction = *found;
        const LotOffer* const offer = auction.settlement->open_offer(now_us);
        const bool is_open = offer != nullptr &&
                             SettlementIndex::place_of(offer->bidder, auction.id) == *at &&
                             is_wanted_name(query, offer->bidder);
        const auto invoiced = page.invoiced_in_sale(auction);
        if (!is_open || auction.settlement->is_marked() || (invoiced && invoiced->is_taken())) {
            continue;
        }
        page.append_offer(offers, auction, *offer);
        ++count;
    }
}

// Free lines are in the shares of their buyer's lots, if the buyer has any.
std::string debts_without_lots(const AuctionBook& book, const std::optional<std::string>& bidder) {
    std::string debts;
    const auto add = [&](const Sale& sale, const Party& party) {
        const Units owed = party.bought.empty() ? balance_of(sale, party) : 0;
        if (owed <= 0 || undecided_refunds(sale, party, book.billing().cards()) > 0) return;
        JSONObject debt(debts);
        debt.text("bidder", party.bidder);
        debt.text("sale_id", std::to_string(sale.id));
        debt.text("sale_name", sale.details.name);
        debt.text("currency", sale.details.currency.code);
        append_units(debt.begin("owed"), owed, any_currency());
    };
    for (const auto& [id, sale] : book.sales().all()) {
        if (sale.details.is_rehearsal) continue;
        if (bidder) {
            for (const std::string& name : book.accounts().person(*bidder).names()) {
                add(sale, sale.ledger.party(PartyId::of(name)));
            }
        } else {
            for (const auto& entry : sale.ledger.parties) add(sale, entry.second);
        }
    }
    return debts;
}

}  // namespace

MarkSettlement read_marks(const json& object) {
    const Fields fields(object);
    MarkSettlement mark;
    for (const Field& entry : fields.at("auctions").entries()) mark.auctions.push_back(entry.id());
    if (const auto paid = fields.find("paid")) mark.paid = paid->flag();
    if (const auto collected = fields.find("collected")) mark.collected = collected->flag();
    if (fields.find("bidder")) mark.bidder = normalize_name(read_bidder(object));
    if (!mark.paid && !mark.collected) throw bad_request("give paid or collected");
    return mark;
}

std::int64_t read_offer_seconds(const json& object) {
    const auto seconds = Fields(object).find("seconds");
    return seconds ? seconds->whole_number() : limits::lot_offer_seconds;
}

Place start_of(const SettlementQuery& query, const Auction* last) {
    if (last != nullptr) {
        return SettlementIndex::place_of(current_result(*last).winner, last->id);
    }
    return query.bidder ? SettlementIndex::place_of(*query.bidder, 0) : Place();
}

std::string settlement_page(const LiveBook& live, const SalesWithLedgers& sales,
                            const SettlementQuery& query, const Place& start, std::int64_t now_us,
                            const std::map<Place, Auction>& archived) {
    Page page(live, sales, now_us, query);
    std::size_t count = 0;
    AuctionId last_id = 0;
    const auto& won = live.settlements().won();
    // Adds the lot to the page; returns false when the page is full.
    const auto add = [&](const Place& place, const Auction& auction) {
        if (query.sale_id && auction.sale_id() != *query.sale_id) return true;
        if (SettlementIndex::place_of(auction) != place) return true;
        if (count == query.limit) return false;
        // Another user's lot counts too, because the archive was asked for only one page of lots.
        const AuctionResult result = current_result(auction);
        if (is_wanted_name(query, result.winner)) page.add(auction, result);
        last_id = auction.id;
        ++count;
        return true;
    };
    bool has_more = false;
    for (const Place& run : runs_of(query, start, live.book())) {
        auto next_live = won.upper_bound(run);
        auto next_archived = archived.upper_bound(run);
        while (!has_more && (next_live != won.end() || next_archived != archived.end())) {
            const bool is_live = next_archived == archived.end() ||
                                 (next_live != won.end() && *next_live < next_archived->first);
            const Place& place = is_live ? *next_live : next_archived->first;
            const bool is_wanted = !query.bidder || place.has_same_bidder(run);
            if (!is_wanted) break;
            has_more =
                !add(place, is_live ? *live.book().find(place.auction_id) : next_archived->second);
            is_live ? static_cast<void>(++next_live) : static_cast<void>(++next_archived);
        }
    }
    return written_object([&](JSONObject& members) {
        members.list("winners").next() += page.rows();
        if (query.bidder) {
            std::string offers;
            for (const Place& first : first_places_of(*query.bidder, live.book())) {
                append_offers(offers, first, query, live, page, now_us);
            }
            members.list("offers").next() += offers;
        }
        if (query.has_debts) {
            members.list("debts").next() += debts_without_lots(live.book(), query.bidder);
        }
        members.text_or_null("next", has_more ? std::to_string(last_id) : "");
    });
}

namespace {

// The lots that have left the book and may be on the page.
Task<std::vector<LeftAuction>> won_in_archive(AuctionHouse& house, const SettlementQuery& query,
                                              const Place& start) {
    const AuctionBook& book = house.live().book();
    // `among` is nothing, or the ids of a sale's lots.
    const auto next_lots = [&](const auto&... among) {
        return [runs = runs_of(query, start, book), most = query.limit + 1,
                among...](Archive& archive) {
            std::vector<LeftAuction> all;
            for (const Place& run : runs) {
                for (auto& lot : archive.won_after(run, most, among...))
                    all.push_back(std::move(lot));
            }
            return all;
        };
    };
    const Sale* const sale = book.sales().find(query.sale_id.value_or(0));
    if (query.sale_id && sale == nullptr) throw HTTPError(404, no_sale_message);
    if (!book.some_have_left()) return ready(std::vector<LeftAuction>());
    if (sale == nullptr) return left_auctions(&house, next_lots());
    const auto lots = archived_lots(book, *sale);
    if (lots.size() <= query.limit) return left_auctions(&house, reader_of(lots));
    return left_auctions(&house, next_lots(lots));
}

// Decodes the lots, and keeps those that are in one of the page's runs.
std::map<Place, Auction> lots_in_runs(const std::vector<LeftAuction>& found,
                                      const SettlementQuery& query,
                                      const std::vector<Place>& runs) {
    std::map<Place, Auction> lots;
    for (const LeftAuction& left : found) {
        if (!left.is_auction()) continue;
        Auction auction = read_auction(left.state);
        const auto place = SettlementIndex::place_of(auction);
        const auto is_in = [&](const Place& run) {
            return place && *place > run && (!query.bidder || place->has_same_bidder(run));
        };
        if (!place || std::none_of(runs.begin(), runs.end(), is_in)) continue;
        lots.emplace(*place, std::move(auction));
    }
    return lots;
}

// The ledgers that the page needs for these lots. Nothing if the archive cannot be read now.
Task<std::optional<SalesWithLedgers>> ledgers_of_lots(AuctionHouse& house,
                                                      const SettlementQuery& query,
                                                      const std::map<Place, Auction>& lots) {
    std::set<SaleId> sale_ids;
    std::set<AuctionId> ids;
    for (const auto& [place, lot] : lots) {
        if (!query.is_public) sale_ids.insert(lot.sale_id());
        ids.insert(lot.id);
    }
    const auto has_bought = [ids](const PartyId&, const Party& party) {
        return std::any_of(party.bought.begin(), party.bought.end(),
                           [&ids](AuctionId id) { return ids.contains(id); });
    };
    return task_from<std::optional<SalesWithLedgers>>([&](auto done) {
        house.ledgers().read(sale_ids, has_bought, [done](const SalesWithLedgers* sales) {
            sales == nullptr ? done(std::nullopt) : done(*sales);
        });
    });
}

}  // namespace

Task<Response> settlement_response(AuctionHouse* house, SettlementQuery query) {
    const Auction* const last = co_await last_listed(house, query.after);
    const Place start = start_of(query, last);
    const std::vector<LeftAuction> found = co_await won_in_archive(*house, query, start);
    auto archived = lots_in_runs(found, query, runs_of(query, start, house->live().book()));
    const auto sales = co_await ledgers_of_lots(*house, query, archived);
    if (!sales) throw HTTPError(archive_unavailable());
    std::erase_if(archived, [house](const auto& lot) {
        return house->live().book().find(lot.second.id) != nullptr;  // recalled meanwhile
    });
    co_return JSONResponse::rendered(200, settlement_page(house->live(), *sales, query, start,
                                                          house->clock().now_us(), archived));
}

}  // namespace gavel::auction
