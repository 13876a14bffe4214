#include "services/auction/api/guests/guest_json.h"

#include <nlohmann/json.hpp>
#include <set>

#include "common/base/json.h"
#include "common/http/invalid_field.h"
#include "services/auction/api/accounts/account_fields.h"
#include "services/auction/api/cards/saved_card_json.h"
#include "services/auction/api/sales/sale_object.h"
#include "services/auction/api/tickets/seat_view.h"
#include "services/auction/book/guests/in_sale.h"
#include "services/contract/fields.h"
#include "services/contract/names.h"

namespace gavel::auction {
namespace {

using nlohmann::json;

std::string read_table(const json& value) {
    if (value.is_null()) return "";
    return value.is_number_unsigned() ? json_text(value) : Field{value, "table"}.line();
}

std::int64_t read_companions(const Field& party_size) {
    return party_size.whole_number() - 1;
}

GuestChange read_guest_change(const json& entry) {
    const Fields fields(entry);
    GuestChange change{fields.at("account").account()};
    if (entry.contains("paddle")) change.paddle = read_paddle(entry["paddle"]);
    if (entry.contains("limit")) {
        change.limit_units.emplace();
        if (entry["limit"] != "account") *change.limit_units = read_limit_units(entry["limit"]);
    }
    if (entry.contains("table")) change.table = read_table(entry["table"]);
    if (const auto checked_in = fields.find("checked_in"))
        change.is_checked_in = checked_in->flag();
    if (const auto invite = fields.find("invite")) change.invites = invite->flag();
    if (const auto ticket = fields.find("send_ticket")) {
        change.sends_ticket = ticket->flag();
        change.omits_ticket = change.invites && !change.sends_ticket;
    }
    if (const auto coming = fields.find("coming")) change.is_coming = coming->flag();
    fields.take("party_size", change.companions, read_companions);
    return change;
}

void add_entry(SaleObject& out, const Sale& sale, const AccountTable& accounts,
               AccountNumber number) {
    const Guest* const guest = sale.guests.find(number);
    out.text_or_null("paddle", paddle_in(&sale, accounts, number));
    const SaleLimit limit = sale_limit_of(sale, accounts, number);
    append_limit(out, limit.units);
    if (limit.source == SaleLimit::Source::card) out.flag("limit_by_card", true);
    if (limit.source == SaleLimit::Source::ticket) out.flag("limit_by_ticket", true);
    out.text_or_null("table", guest == nullptr ? "" : guest->table);
}

// Adds an entry if the account's own limit is another in this sale than outside sales. An unlisted
// sale is named only to those who bid in it.
void add_other_limit(std::string& entries, const Sale& sale, const AccountTable& accounts,
                     AccountNumber number) {
    const std::int64_t units = assigned_limit(sale, accounts, number);
    if (sale.state == SaleState::closed || units == limit_in(nullptr, accounts, number)) return;
    if (!sale.details.is_listed && accounts.commitments(number).in(sale.id) == 0) return;
    SaleObject entry(entries, sale);
    entry.text("sale_id", std::to_string(sale.id));
    append_limit(entry, units);
}

}  // namespace

std::vector<GuestChange> read_guest_changes(const json& object) {
    std::vector<GuestChange> changes;
    std::set<AccountNumber> accounts;
    for (const json& entry : object.at("guests")) {
        try {
            GuestChange change = read_guest_change(entry);
            if (!accounts.insert(change.account).second) {
                throw invalid_field("account", "an earlier entry has the same account");
            }
            changes.push_back(std::move(change));
        } catch (const HTTPError& error) {
            throw in_entry(entry_path("guests", changes.size()), error);
        }
    }
    return changes;
}

void append_guest(std::string& out, const Sale& sale, const AccountTable& accounts,
                  AccountNumber number, const json& person, bool has_bid, std::int64_t tickets,
                  const Seating& seating) {
    const Account& account = *accounts.find(number);
    const Guest* const guest = sale.guests.find(number);
    SaleObject row(out, sale);
    row.number("account", static_cast<std::int64_t>(number));
    for (const char* name : {"name", "email", "address"}) {
        row.text_or_null(name, text_member(person, name));
    }
    row.text("role", to_string(account.rights.role));
    row.text("state", to_string(account.state));
    add_entry(row, sale, accounts, number);
    if (guest != nullptr && guest->paddles.size() > 1) {
        row.begin("other_paddles") +=
            json_text(json(std::vector(guest->paddles.begin() + 1, guest->paddles.end())));
    }
    if (const auto merged = accounts.merged_of(number); !merged.empty()) {
        row.begin("merged") += json_text(json(merged));
    }
    row.flag("has_sale_limit", guest != nullptr && guest->limit_units);
    row.flag("checked_in", guest != nullptr && guest->is_checked_in);
    row.flag("invited", guest != nullptr && guest->is_invited);
    if (person.contains("quiet") && person["quiet"] == true) row.flag("unsubscribed", true);
    row.flag("listed", guest != nullptr);
    if (guest != nullptr && guest->is_coming) row.flag("coming", true);
    if (guest != nullptr && guest->companions != 0) row.number("party_size", guest->party_size());
    row.flag("has_bid", has_bid);
    if (tickets != 0) row.number("tickets", tickets);
    if (const SeatList& seats = seating.bought_by({number}); !seats.empty()) {
        row.begin("seats") += seat_counts_json(seating, seats);
    }
    add_saved_card(row, "card", accounts, number, person);
    if (const std::int64_t agreed = agreed_units(sale, accounts, number)) {
        row.units("card_consent", agreed);
    }
}

void append_own_entries(std::string& out, const AuctionBook& book, AccountNumber number) {
    const AccountRights& rights = book.accounts().find(number)->rights;
    std::string entries;
    std::string other_limits;
    for (const auto& [id, sale] : book.sales().all()) {
        if (sale.guests.find(number) == nullptr && !sale.ticket_holders.contains(number) &&
            rights.sale_id != id) {
            add_other_limit(other_limits, sale, book.accounts(), number);
            continue;
        }
        SaleObject entry(entries, sale);
        entry.text("sale_id", std::to_string(id));
        add_entry(entry, sale, book.accounts(), number);
    }
    if (!entries.empty()) JSONMembers(out, false).list("guest_of").next() += entries;
    if (!other_limits.empty()) JSONMembers(out, false).list("sale_limits").next() += other_limits;
}

}  // namespace gavel::auction
