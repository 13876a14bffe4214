#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "services/auction/book/auction_book.h"

namespace gavel::auction {

class People;

// Collects what the staff must still do in a sale. Each balance is computed from its lines, so the
// parties of a large sale are read in several steps, between which the book can change.
class OpenWork {
  public:
    // `only`: the holder whom the work must concern; 0: anybody.
    // `has_live_key`: that of Stripe. Borrows the people.
    OpenWork(const People& people, AccountNumber only, bool has_live_key)
        : people_(people), only_(only), has_live_key_(has_live_key) {}

    // Returns false when it has read all parties. The sale must have its ledger.
    bool read_more_parties(const Sale& sale, const CardTable& cards);
    // The JSON body, with the parties that were read. `now_us` is log time.
    std::string finish(const AuctionBook& book, const Sale& sale, std::int64_t now_us) const;

  private:
    struct Sum {
        std::int64_t count = 0;
        Units units = 0;
        void add(Units more) {
            ++count;
            units += more;
        }
    };

    void read_party(const Sale& sale, const Party& party, const CardTable& cards);
    void read_test_payments(const Party& party, const CardTable& cards);
    bool concerns(const AccountTable& accounts, const std::string& bidder) const;
    void add_knocked_down(std::string& out, const AuctionBook& book, const Sale& sale) const;
    void add_unknown_paddles(std::string& out, const AuctionBook& book, const Sale& sale) const;
    void add_waiting_guests(std::string& out, const AuctionBook& book, const Sale& sale) const;
    void add_offers(std::string& out, const AuctionBook& book, const Sale& sale,
                    std::int64_t now_us) const;
    void add_card_cases(std::string& out, const AuctionBook& book, const Sale& sale) const;
    Sum found_payments(const AuctionBook& book, const Sale& sale) const;
    void add_unnamed_givers(std::string& out, const AuctionBook& book, const Sale& sale) const;

    const People& people_;
    AccountNumber only_;
    bool has_live_key_;
    PartyId last_read_;
    Sum undecided_refunds_;
    Sum test_payments_;
    std::string first_undecided_;  // the buyer
    std::string first_tester_;
    Sum unpaid_;
    Sum credit_;
    Sum pending_charges_;
    Sum failed_charges_;
    Sum uncollected_;
    Sum unchosen_deliveries_;
    Sum missing_postage_;
    Sum changed_addresses_;
    Sum unsent_parcels_;
    Sum unpaid_consignors_;
    Sum owing_consignors_;
    Units waiting_gifts_ = 0;
    std::vector<AccountNumber> unnamed_givers_;
};

}  // namespace gavel::auction
