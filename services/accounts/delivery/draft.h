#pragma once

#include <cstdint>
#include <list>
#include <map>
#include <nlohmann/json.hpp>
#include <set>
#include <string>
#include <vector>

#include "common/base/money.h"
#include "common/runtime/task.h"
#include "services/accounts/mails/mails.h"
#include "services/accounts/records/directory.h"
#include "services/contract/notice.h"

namespace gavel::accounts {

// Returns "" if the holder gets no mails of this kind.
std::string address_for(Notice::Kind kind, const Holder& holder);

// The content of one mail or push message. The outbox's notices only name lots and documents, so a
// draft reads their present state from the auction service. Loop thread only; borrows the
// directory.
class Draft {
  public:
    // `request` is {id, account, kind, notices}. It may have `enclosed`, a list of {kind, notices}
    // about the same payment. Throws HTTPError 400.
    Draft(Directory& directory, const nlohmann::json& request, bool is_push);

    const std::string& id() const { return id_; }
    Notice::Kind kind() const { return kind_; }
    // The holder's account, or one that was merged into it.
    AccountNumber addressed() const { return addressed_; }

    // Reads the content for the holder of the addressed account. Fails like a task of Directory.
    // The functions below need its result.
    Task<> collect(Holder holder);

    const Holder& holder() const { return holder_; }
    // True if all notices are outdated.
    bool is_empty() const { return !has_own_content() && enclosed_.empty(); }
    // Begins with the open bills.
    std::vector<MailedLot> lots() const;
    // Without recipient and id. REQUIRES: !is_empty()
    Mail mail(const Letterhead& head, const std::string& link_secret, std::int64_t unix_us) const;

  private:
    bool has_own_content() const { return !lots_.empty() || !papers_.empty() || !debts_.empty(); }
    Task<> read_own_content();
    Mail own_mail(const Letterhead& head, const std::string& link_secret, std::int64_t unix_us,
                  const Enclosure& enclosure) const;

    Task<> read_lots();
    // Adds the lot, unless the notice is outdated.
    void add_lot(std::uint64_t auction_id, const nlohmann::json& auction);
    Task<> read_sale_of(std::string sale_id, std::vector<std::uint64_t> lot_ids);
    Task<> read_cost_of(std::string sale_id, std::vector<std::uint64_t> lot_ids);
    // Adds the cost and the end of each offer, and drops those that can no longer be accepted.
    Task<> read_offers();
    Task<> read_credit(std::string sale_id, std::uint64_t lot_id);
    Task<> read_debts();
    // Adds the debts outside sales, and notes the sales in which a bill is open.
    void add_debts(const nlohmann::json& page);
    Task<> read_open_bill(std::uint64_t sale_id);

    Task<> read_invoices();
    Task<> read_gift_receipts();
    Task<> read_card_payment();
    Task<> read_event();
    // The invoices of the addressed account and of its holder, to which a merge may have moved a
    // payment or a parcel.
    Task<std::vector<nlohmann::json>> read_own_invoices();
    Task<> read_payment();
    Task<> read_parcel();
    Task<> read_invitation();

    Directory& directory_;
    const std::string id_;
    const bool is_push_;

    // From the notices.
    AccountNumber addressed_ = house_account;
    Notice::Kind kind_ = Notice::Kind::won;
    std::map<std::uint64_t, Money> amounts_;  // by auction: the amount in its last notice
    std::set<std::uint64_t> new_results_;     // auctions whose notice is about a changed result
    std::set<std::uint64_t> sales_;           // that have the documents or open bills
    std::set<std::uint64_t> numbers_;         // of these documents; see Notice::number
    Money sum_ = {};                          // of a payment or refund
    std::list<Draft> enclosed_;               // after collect(), only those with content

    // From collect().
    Holder holder_;
    std::map<std::uint64_t, MailedLot> lots_;
    using LotsBySale = std::map<std::string, std::vector<std::uint64_t>>;
    LotsBySale lots_in_sales_;            // lots that need the name or the time zone of their sale
    LotsBySale won_in_sales_;             // lots that need their cost
    std::vector<MailedLot> debts_;        // the open bills
    std::vector<nlohmann::json> papers_;  // invoices, gift receipts, or an entry of a guest list
    nlohmann::json event_;                // the sale, if the paper has the facts for event_mail()
};

}  // namespace gavel::accounts
