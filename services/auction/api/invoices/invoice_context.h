#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <nlohmann/json_fwd.hpp>
#include <string>
#include <utility>
#include <vector>

#include "services/auction/book/sale/card_mode.h"
#include "services/auction/book/sums/positions.h"

namespace gavel::auction {

class AuctionBook;

// The person of an account (services/contract/person.h).
using PersonOf = std::function<nlohmann::json(AccountNumber)>;

// The context that invoices and statements show beside a party's own entries: names, paddles, open
// lots and warnings. It caches its results, so a list of invoices scans the lots only once. Borrows
// the book, and is valid until the book changes.
class InvoiceContext {
  public:
    struct OpenLots {
        std::vector<const Auction*> led;  // the party leads them in public, so no sealed lots
        std::vector<const Auction*> consigned;
    };

    // Without names, open lots and warnings.
    InvoiceContext() = default;
    // `only` names the one account whose open lots are needed, like "#7". "": all parties.
    InvoiceContext(const AuctionBook& book, PersonOf person_of, std::string only = "",
                   CardModes cards = {})
        : book_(&book),
          person_of_(std::move(person_of)),
          only_(std::move(only)),
          card_modes_(cards) {}

    bool is_known() const { return book_ != nullptr; }
    // REQUIRES: is_known()
    const AuctionBook& book() const { return *book_; }
    CardMode card_mode(const Sale& sale) const { return card_modes_.in(sale); }
    nlohmann::json person_behind(const Party& party) const;
    // A merged account, which can remain a party of a past sale, is shown with its holder's
    // details.
    nlohmann::json present_person(const Party& party) const;
    std::string paddle_of(const Sale& sale, const Party& party) const;
    // The holder into which the party's account was merged; 0 if it was not merged.
    AccountNumber merged_into(const Party& party) const;
    const OpenLots& open_lots(const Sale& sale, const std::string& bidder) const;
    // When a mail that asks the buyer to pay was last queued, in Unix time. Returns 0 if her bill
    // has changed since, or if the book has no such message; it keeps them for
    // limits::message_keep_us.
    std::int64_t last_request_us(const Sale& sale, const Party& buyer) const;
    // A warning code for each detail that documents need and the house's profile lacks.
    std::vector<std::string> house_warnings() const;

  private:
    struct Request {
        std::uint64_t index = 0;
        std::int64_t unix_us = 0;
    };

    const AuctionBook* book_ = nullptr;
    PersonOf person_of_;
    std::string only_;
    CardModes card_modes_;
    mutable std::map<SaleId, std::map<std::string, OpenLots>> open_lots_;  // by folded_name()
    mutable std::map<SaleId, std::map<std::string, Request>> requests_;    // by bidder
};

}  // namespace gavel::auction
