#include "services/auction/api/guests/sale_bidders.h"

#include <algorithm>
#include <memory>
#include <vector>

#include "services/auction/api/answers.h"
#include "services/auction/api/house_tasks.h"

namespace gavel::auction {
namespace {

constexpr std::size_t remembered_sales = 16;

void add_holder(std::set<AccountNumber>& holders, const AccountTable& accounts,
                AccountNumber number) {
    if (number == house_account || accounts.find(number) == nullptr) return;
    holders.insert(holders.end(), accounts.holder_of(number));
}

}  // namespace

SaleBidders::Known& SaleBidders::read_new_bids(const AuctionBook& book, SaleId id) {
    if (sales_.size() >= remembered_sales && !sales_.contains(id)) {
        sales_.erase(std::min_element(sales_.begin(), sales_.end(), [](auto& one, auto& other) {
            return one.second.last_use < other.second.last_use;
        }));
    }
    Known& known = sales_[id];
    known.last_use = ++uses_;
    if (known.read_index == book.last_index()) return known;
    known.read_index = book.last_index();
    known.unread.clear();
    for (const Sale::Lot& lot : book.sales().find(id)->lots) {
        const Auction* const auction = book.find(lot.id);
        if (auction == nullptr && !known.read_from_archive.contains(lot.id)) {
            known.unread.push_back(lot.id);
        }
        if (auction == nullptr || auction->bids.empty()) continue;
        for (std::size_t& next = known.read_bids[lot.id]; next < auction->bids.size(); ++next) {
            known.bidders.insert(account_named(auction->bids[next].bidder));
        }
    }
    return known;
}

bool SaleBidders::needs_archive(const AuctionBook& book, SaleId id) {
    return !read_new_bids(book, id).unread.empty();
}

Task<> SaleBidders::read_archive(AuctionHouse* house, SaleId id) {
    const std::vector<AuctionId> lots = read_new_bids(house->live().book(), id).unread;
    const auto found = std::make_shared<std::set<AccountNumber>>();
    const auto note = [found](const Auction& lot) {
        for (const Bid& bid : lot.bids) found->insert(account_named(bid.bidder));
    };
    const bool is_complete = co_await visit_archived_lots(*house, lots, note);
    if (!is_complete) throw HTTPError(archive_unavailable());
    const AuctionBook& book = house->live().book();
    if (book.sales().find(id) == nullptr) co_return;
    Known& known = read_new_bids(book, id);
    known.bidders.merge(*found);
    known.read_from_archive.insert(lots.begin(), lots.end());
    std::erase_if(known.unread,
                  [&known](AuctionId lot) { return known.read_from_archive.contains(lot); });
}

// Every phone in the room asks about each new bidder. To keep that cheap, the cached bidders are
// checked first, and the lots are read only as a last resort.
bool SaleBidders::is_public(const AuctionBook& book, const Sale& sale, AccountNumber holder) {
    const std::vector<AccountNumber> numbers = book.accounts().numbers_of(holder);
    const auto has_bid = [&numbers](const Known& known) {
        return std::any_of(numbers.begin(), numbers.end(),
                           [&known](AccountNumber one) { return known.bidders.contains(one); });
    };
    if (sales_.contains(sale.id) && has_bid(sales_.at(sale.id))) return true;
    if (!sale.ledger.party({holder}).bought.empty()) return true;
    for (const auto& [id, item] : book.sales().find(sale.id)->items) {
        for (const auto& [order, giver] : item.givers) {
            if (book.accounts().person(giver).is(holder)) return true;
        }
    }
    return has_bid(read_new_bids(book, sale.id));
}

std::set<AccountNumber> SaleBidders::all(const AuctionBook& book, const Sale& sale) {
    std::set<AccountNumber> holders;
    for (const AccountNumber number : read_new_bids(book, sale.id).bidders) {
        add_holder(holders, book.accounts(), number);
    }
    for (const auto& [id, party] : sale.ledger.parties) {
        if (party.has_invoice()) add_holder(holders, book.accounts(), id.account);
    }
    return holders;
}

}  // namespace gavel::auction
