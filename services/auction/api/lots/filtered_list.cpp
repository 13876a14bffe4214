#include "services/auction/api/lots/filtered_list.h"

#include <algorithm>
#include <iterator>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "services/auction/api/answers.h"
#include "services/auction/api/lots/auction_list.h"
#include "services/auction/book/rules_engine.h"
#include "services/contract/bidder_tokens.h"
#include "services/contract/names.h"

namespace gavel::auction {
namespace {

// The filters of a query, as they apply to one reader. A value: the archive's thread gets a copy.
class LotFilter {
  public:
    LotFilter(const AuctionListQuery& query, const ListReader& reader, const AuctionBook& book)
        : query_(query), mode_(reader.mode), clock_(book.public_clock()) {
        std::vector<std::string> own;
        if (!reader.sender.name.empty()) own = {reader.sender.name};
        if (reader.account.number != house_account) {
            own = book.accounts().person(reader.account.name()).names();
        }
        // Only the account itself and the staff learn which accounts were merged.
        const auto names_of = [&](const std::string& name) {
            const bool knows = is_active_staff(reader.account) || std::ranges::contains(own, name);
            return knows && account_named(name) != 0 ? book.accounts().person(name).names()
                                                     : std::vector{name};
        };
        if (query.bidder) {
            bidders_ = names_of(*query.bidder);
            has_sealed_bids_ = std::ranges::contains(own, *query.bidder);
        }
        if (query.seller) sellers_ = names_of(*query.seller);
        if (!query.reference || is_active_operator(reader.account)) return;
        if (own.empty()) {
            throw mode_ == AccessMode::tokens ? token_refusal(reader.sender)
                                              : unauthorized(account_needed_message);
        }
        if (query.seller && !std::ranges::contains(own, *query.seller)) {
            throw HTTPError(403, "you can find only your own lots by their reference");
        }
        sellers_ = std::move(own);
    }

    // Together they find each lot that fits. The terms that fewest lots have come first.
    std::vector<LotSearch> searches() const {
        std::vector<LotSearch> all{{.terms = {}, .order = query_.order}};
        if (query_.after) all[0].after = LotPlace{query_.after_end_us, *query_.after};
        const auto add = [&all](Fact fact, const std::vector<std::string>& alternatives) {
            if (alternatives.empty()) return;
            for (const LotSearch& search : std::exchange(all, {})) {
                for (const std::string& value : alternatives) {
                    all.emplace_back(search).terms.push_back(term_of(fact, value));
                }
            }
        };
        if (query_.ended_after_us)
            all[0].ends_after_us = clock_.earliest_log_us(*query_.ended_after_us);
        if (query_.reference) add(Fact::reference, {*query_.reference});
        add(Fact::bidder, bidders_);
        add(Fact::seller, sellers_);
        if (query_.sale_id) add(Fact::sale, {std::to_string(*query_.sale_id)});
        if (query_.category) add(Fact::category, {*query_.category});
        if (query_.outcome) add(Fact::outcome, {*query_.outcome});
        if (query_.status) add(Fact::status, {to_string(*query_.status)});
        if (query_.ended_after_us) add(Fact::over, {""});
        return all;
    }

    // Checks everything but the words of a search.
    bool fits(const Auction& lot) const {
        if (lot.is_discarded()) return false;
        if (query_.status && public_status(lot.status) != *query_.status) return false;
        if (query_.sale_id && lot.sale_id() != *query_.sale_id) return false;
        if (query_.reference && (!lot.details || lot.details->reference != *query_.reference)) {
            return false;
        }
        if (query_.category && !SearchText(lot).has_category(*query_.category)) return false;
        if (query_.outcome || query_.ended_after_us) {
            if (!is_over(lot.status)) return false;
            if (query_.outcome && *query_.outcome != to_string(current_result(lot).kind))
                return false;
            if (clock_.at(end_us_of(lot)) <= query_.ended_after_us.value_or(-1)) return false;
        }
        return (sellers_.empty() || is_among(lot.rules_or_plain().seller, sellers_)) &&
               (bidders_.empty() || has_bidder(lot));
    }

  private:
    bool is_among(std::string_view name, const std::vector<std::string>& names) const {
        return std::ranges::any_of(names,
                                   [&](const auto& one) { return is_same_user(name, one, mode_); });
    }

    bool has_bidder(const Auction& lot) const {
        if (is_over(lot.status) && is_among(current_result(lot).winner, bidders_)) return true;
        const auto has_sealed = [&lot](const std::string& name) {
            return lot.rule_state && lot.rule_state->sealed_of.contains(name);
        };
        if (has_sealed_bids_ && std::ranges::any_of(bidders_, has_sealed)) return true;
        for (std::size_t count = lot.bids.size(); count > 0; --count) {
            if (is_among(lot.bids.view(count - 1).bidder, bidders_)) return true;
        }
        return false;
    }

    AuctionListQuery query_;
    AccessMode mode_;
    PublicClock clock_;
    std::vector<std::string> bidders_;  // empty: any, like the sellers
    std::vector<std::string> sellers_;
    bool has_sealed_bids_ = false;  // the reader is the bidder, and so finds them
};

// The first lots of a list, from several sources. A lot in the book has no value.
class FirstLots {
  public:
    FirstLots(ListOrder order, std::size_t most)
        : most_(most), lots_(InOrder{order == ListOrder::latest_end}) {}

    // False if enough lots come before this place.
    bool has_room_at(LotPlace place) const {
        return lots_.size() < most_ || lots_.key_comp()(place, lots_.rbegin()->first);
    }
    void add(LotPlace place, std::optional<Auction> archived) {
        lots_.insert_or_assign(place, std::move(archived));
        if (lots_.size() > most_) lots_.erase(std::prev(lots_.end()));
    }
    auto& all() { return lots_; }

  private:
    struct InOrder {
        bool is_backwards = false;
        bool operator()(LotPlace a, LotPlace b) const { return is_backwards ? b < a : a < b; }
    };

    std::size_t most_;
    std::map<LotPlace, std::optional<Auction>, InOrder> lots_;
};

void add_from_book(FirstLots& first, const LiveBook& live, const LotIndex& index,
                   const LotSearch& search, const LotFilter& filter,
                   const AuctionListQuery& query) {
    index.search(search, [&](LotPlace place) {
        if (!first.has_room_at(place)) return false;
        const Auction& lot = *live.book().find(place.id);
        const bool has_words = !query.words || live.search_text(lot).has_words(*query.words);
        if (has_words && filter.fits(lot)) first.add(place, std::nullopt);
        return true;
    });
}

void add_if_found(FirstLots& first, const LeftAuction& left, const LotSearch& search,
                  const LotFilter& filter) {
    if (!left.is_auction()) return;
    Auction lot = read_auction(left.state);
    const LotPlace place{search.order == ListOrder::creation ? 0 : end_us_of(lot), lot.id};
    if (place > search.lower_bound() && place < search.upper_bound() && filter.fits(lot)) {
        first.add(place, std::move(lot));
    }
}

Task<> add_from_archive(std::shared_ptr<FirstLots> first, AuctionHouse* house,
                        std::vector<LotSearch> searches, LotFilter filter) {
    // The file may still have the earlier state of a lot that was recalled.
    const std::vector<AuctionId> outdated = house->feed().unstored_recalls();
    const ArchiveReader read = [first, searches, filter, outdated](Archive& archive) {
        for (const LotSearch& search : searches) {
            archive.index().search(search, [&](LotPlace place) {
                if (!first->has_room_at(place)) return false;
                if (std::ranges::contains(outdated, place.id)) return true;
                for (const LeftAuction& left : archive.read(place.id)) {
                    add_if_found(*first, left, search, filter);
                }
                return true;
            });
        }
        return std::vector<LeftAuction>();
    };
    const std::vector<LeftAuction> unstored = co_await left_auctions(house, read);
    for (const LeftAuction& left : unstored) add_if_found(*first, left, searches.front(), filter);
}

Response page_of(FirstLots& first, AuctionHouse& house, const AuctionListQuery& query,
                 ListReader reader) {
    AuctionPage page(house.live(), query, query.limit, std::move(reader));
    for (auto& [place, archived] : first.all()) {
        std::string after = std::to_string(place.id);
        if (query.order != ListOrder::creation) after.insert(0, std::to_string(place.end_us) + '-');
        const bool is_added = archived
                                  ? page.add_archived(*std::move(archived), std::move(after))
                                  : page.add(*house.live().book().find(place.id), std::move(after));
        if (!is_added) break;
    }
    return std::move(page).response(house.scheduler());
}

}  // namespace

Task<Response> filtered_list_response(AuctionHouse* house, AuctionListQuery query,
                                      ListReader reader) {
    if (query.sale_id && house->live().book().sales().find(*query.sale_id) == nullptr) {
        throw HTTPError(404, no_sale_message);
    }
    const LotFilter filter(query, reader, house->live().book());
    const std::vector<LotSearch> searches = filter.searches();
    // A lot that moves between the book and the archive during the search would be missed.
    constexpr int attempts = 5;
    for (int attempt = 0; attempt < attempts; ++attempt) {
        const std::uint64_t moves = house->live().archive_changes();
        // One more than the limit shows whether another page follows.
        const auto first = std::make_shared<FirstLots>(query.order, query.limit + 1);
        if (house->live().book().some_have_left() && !query.words &&
            query.status != AuctionStatus::open) {
            co_await add_from_archive(first, house, searches, filter);
        }
        const LotIndex* index = house->live().lot_index();
        for (; index == nullptr; index = house->live().lot_index()) {
            co_await pause_ms(house->scheduler(), 1);
        }
        if (house->live().archive_changes() != moves) continue;
        for (const LotSearch& search : searches) {
            add_from_book(*first, house->live(), *index, search, filter, query);
        }
        co_return page_of(*first, *house, query, std::move(reader));
    }
    co_return JSONResponse::unavailable("lots are being archived, try again");
}

}  // namespace gavel::auction
