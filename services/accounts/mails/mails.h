#pragma once

#include <cstdint>
#include <memory>
#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <string>
#include <vector>

#include "common/base/money.h"
#include "common/mail/mail.h"
#include "services/accounts/mails/letterhead.h"
#include "services/contract/account.h"
#include "services/contract/notice.h"

// Puts all mails together from the messages of mail_texts(). Pure.

namespace gavel::accounts {

// `account` gets the address; house_account: the link is for signing in only. `code`, unless it is
// empty, signs in too.
Mail sign_in_mail(const Letterhead& head, const std::string& link_secret, AccountNumber account,
                  const std::string& code = "");
// To the address that the account had until now.
Mail former_address_mail(const Letterhead& head, AccountNumber account);
Mail test_mail(const Letterhead& head);

struct MailedLot {
    std::uint64_t auction_id = 0;  // 0: in a reminder, the balance in the sale `name`
    std::string name;
    Money amount;
    std::string currency = {};  // "": the house's
    std::int64_t closing_time =
        0;  // Unix time; 0: the lot does not end by itself. Of an offer: its end
    // After a correction: what the lot is for the reader now.
    enum class Standing : std::uint8_t {
        trails,
        leads,
        leads_again,
        has_won,
        owes_nothing,
        passed_on
    };
    Standing standing = Standing::trails;
    // Of a lot in a sale: its part of the mail's sum, with premium and tax.
    std::optional<Money> owed = {};
    std::int64_t units = 1;  // `amount` is for one
    // Why the highest bidder has lost the lot.
    enum class Loss : std::uint8_t { withdrawn, below_reserve, no_hammer };
    Loss loss = Loss::withdrawn;
    std::string time_zone = {};  // of the lot's sale; "": the house's
    // The state of its buyer's delivery, as the API names it; "": the sale offers none.
    std::string delivery = {};
    std::string sale_name = {};            // "": the lot is in no sale
    std::optional<std::string> card = {};  // as in PaymentFacts
    // Of a balance in a reminder: the invoice, as the API has it.
    std::shared_ptr<const nlohmann::json> bill = {};
    // After a new result, for the first lot of each sale: what the house owes the reader there.
    Money credit = {};
    bool may_be_paid = false;  // the reader has lost a lot outside sales, which has no bill
};

// One mail for notices of one kind about one or more lots. It has a link that signs the reader in
// and opens the lots. Unless the key is empty, it has a link and headers to unsubscribe (RFC 8058).
// REQUIRES: there are lots
Mail lots_mail(const Letterhead& head, Notice::Kind kind, const std::vector<MailedLot>& lots,
               const std::string& link_secret, const std::string& unsubscribe_key);

// The documents of a payment, which follow the mail's own text.
struct Enclosure {
    // `paper` is an invoice for the kind `invoice_issued`, a gift receipt for `gift_receipt`, and
    // otherwise as for bill_payment_mail().
    void add(const Letterhead& head, Notice::Kind kind, const nlohmann::json& paper);

    std::string payment;  // the paragraph that confirms it, which precedes an invoice
    MailText text;        // the documents
    bool has_invoice = false;
};

// Like lots_mail(), for a buyer's invoices, as the API has them. It has the last document of each.
// REQUIRES: there are invoices, and each has a document
Mail invoices_mail(const Letterhead& head, const std::vector<nlohmann::json>& invoices,
                   const std::string& link_secret, const std::string& unsubscribe_key,
                   const Enclosure& enclosure = {});

// The same for gift receipts.
Mail gift_receipts_mail(const Letterhead& head, const std::vector<nlohmann::json>& receipts,
                        const std::string& link_secret, const std::string& unsubscribe_key);

// About a payment with a card: the charge of a saved one, its failure, or an order that was paid at
// once. `paper` has the buyer's `invoice`, the `amount_units`, and the id of the `order`.
Mail card_mail(const Letterhead& head, Notice::Kind kind, const nlohmann::json& paper,
               const std::string& link_secret, const Enclosure& enclosure = {});

// Confirms a payment, or corrects that if the payment was undone. `paper` has the buyer's
// `invoice`, and the `payment` among its entries.
Mail bill_payment_mail(const Letterhead& head, const nlohmann::json& paper,
                       const std::string& link_secret, const Enclosure& enclosure = {});

// Like invoices_mail(), for one parcel of an invoice's `delivery`, with the invoice's `sale_name`.
Mail parcel_mail(const Letterhead& head, const std::vector<nlohmann::json>& parcels,
                 const std::string& link_secret, const std::string& unsubscribe_key);

// The same for one entry of a guest list, with its `sale`.
Mail invitation_mail(const Letterhead& head, const std::vector<nlohmann::json>& guests,
                     const std::string& link_secret, const std::string& unsubscribe_key);

// Signs the reader in, and leads to her bills.
MailButton invoices_button(const Letterhead& head, const std::string& link_secret);

// The start of a sale in its time zone, and its place, as far as it has them. Each follows a line
// break.
std::string when_and_where(const Letterhead& head, const nlohmann::json& event);

// Like lots_mail(), for a notification on a phone, as JSON: {title, body, path}. It names only the
// first lots.
std::string push_text(const Letterhead& head, Notice::Kind kind, std::vector<MailedLot> lots);

}  // namespace gavel::accounts
