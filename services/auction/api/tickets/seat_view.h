#pragma once

#include <map>
#include <nlohmann/json.hpp>
#include <string>

#include "services/auction/attachments/people.h"
#include "services/auction/book/guests/seating.h"

namespace gavel::auction {

// The seats of a sale together with their people, and their JSON. Valid until the book changes.
class SeatView {
  public:
    SeatView(const AuctionBook& book, const Sale& with_ledger, const People& people,
             const Seating::Scope& scope);

    // The sale in the book, whose ledger may be in the archive.
    const Sale& sale() const { return sale_; }
    const AccountTable& accounts() const { return accounts_; }
    const Seating& seating() const { return seating_; }
    // Of the whole sale, whatever the scope is.
    HeadCount head_count() const { return book_.head_count(with_ledger_); }
    // A companion belongs to her buyer's party, unless she has standing tickets of her own.
    PartyId party_of(const PartyId& guest) const;

    std::string seats_json(const SeatList& seats) const;
    // Appends an object, after a comma if another one comes before it.
    void append_party(std::string& out, const PartyId& party) const;

  private:
    // An empty object for the number 0 and for a deleted account.
    const nlohmann::json& person(AccountNumber holder) const;
    std::string name_of(const PartyId& party) const;
    // The name that a seat shows until one is entered; "": none.
    std::string name_on(const Seat& seat) const;
    void append_seat(std::string& out, const Seat& seat) const;

    const AuctionBook& book_;
    const Sale& with_ledger_;
    const Sale& sale_;
    const Ledger& ledger_;
    const AccountTable& accounts_;
    const People& people_;
    Seating seating_;
    mutable std::map<AccountNumber, nlohmann::json> persons_;  // each record is parsed once
};

// {paid, unpaid, returned, arrived}
std::string seat_counts_json(const Seating& seating, const SeatList& seats);
// {arrived, coming, here}
nlohmann::json head_count_json(const HeadCount& count);

}  // namespace gavel::auction
