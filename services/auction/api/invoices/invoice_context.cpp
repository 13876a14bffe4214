#include "services/auction/api/invoices/invoice_context.h"

#include <nlohmann/json.hpp>

#include "common/base/json.h"
#include "services/auction/api/settings/house_profile.h"
#include "services/auction/book/auction_book.h"
#include "services/auction/book/guests/in_sale.h"
#include "services/auction/book/sale/folded_name.h"
#include "services/contract/input.h"
#include "services/contract/names.h"

namespace gavel::auction {

nlohmann::json InvoiceContext::person_behind(const Party& party) const {
    const AccountNumber account = account_named(party.bidder);
    return account == 0 || !person_of_ ? nlohmann::json::object() : person_of_(account);
}

nlohmann::json InvoiceContext::present_person(const Party& party) const {
    const AccountNumber holder = merged_into(party);
    return person_behind({holder == 0 ? party.bidder : name_of_account(holder)});
}

std::string InvoiceContext::paddle_of(const Sale& sale, const Party& party) const {
    if (!is_known()) return "";
    // `sale` may be a copy made for an archived ledger. Such a copy lacks the guest list, so the
    // sale is looked up in the book.
    return paddle_in(book_->sales().find(sale.id), book_->accounts(), account_named(party.bidder));
}

AccountNumber InvoiceContext::merged_into(const Party& party) const {
    const AccountNumber account = account_named(party.bidder);
    return is_known() && book_->accounts().is_merged(account) ? book_->accounts().holder_of(account)
                                                              : 0;
}

const InvoiceContext::OpenLots& InvoiceContext::open_lots(const Sale& sale,
                                                          const std::string& bidder) const {
    const auto [entry, is_new] = open_lots_.try_emplace(sale.id);
    auto& by_party = entry->second;
    const auto is_wanted = [this](const std::string& name) {
        return only_.starts_with('#') ? name == only_ : !name.empty();
    };
    if (is_new && is_known() && sale.state != SaleState::closed) {
        for (const Sale::Lot& lot : sale.lots) {
            const Auction* const auction = book_->find(lot.id);
            if (auction == nullptr || is_over(auction->status)) continue;
            const std::string seller =
                book_->accounts().holder_named(auction->rule_state->rules.seller);
            if (is_wanted(seller)) by_party[folded_name(seller)].consigned.push_back(auction);
            if (auction->bids.empty()) continue;
            const std::string leader = book_->accounts().holder_named(auction->bids.back().bidder);
            if (is_wanted(leader)) by_party[folded_name(leader)].led.push_back(auction);
        }
    }
    return by_party[folded_name(bidder)];
}

std::int64_t InvoiceContext::last_request_us(const Sale& sale, const Party& buyer) const {
    const auto [entry, is_new] = requests_.try_emplace(sale.id);
    auto& by_bidder = entry->second;
    if (is_new && is_known()) {
        for (const MessageTable::Messages& queued : book_->messages().all()) {
            const Request request{queued.index, book_->public_clock().at(queued.time_us)};
            for (const AccountNumber reminded : queued.accounts) {
                by_bidder[name_of_account(reminded)] = request;
            }
            const bool asks = queued.kind == Notice::Kind::invoice_issued ||
                              queued.kind == Notice::Kind::charge_failed;
            if (!asks || queued.sale_id != sale.id) continue;
            for (const InvoiceMessage& one : queued.invoices) by_bidder[one.buyer] = request;
        }
    }
    const Request& last = by_bidder[buyer.bidder];
    return last.index >= sale.ledger.last_change_of(PartyId::of(buyer.bidder)) ? last.unix_us : 0;
}

std::vector<std::string> InvoiceContext::house_warnings() const {
    std::vector<std::string> codes;
    if (!is_known()) return codes;
    const nlohmann::json profile = parse_json(profile_in(book_->settings()));
    for (const char* name : {"name", "address", "tax_number"}) {
        if (normalize_name(text_member(profile, name)).empty()) {
            codes.push_back(std::string("house_") + name);
        }
    }
    return codes;
}

}  // namespace gavel::auction
