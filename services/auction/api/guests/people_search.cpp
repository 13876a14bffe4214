#include "services/auction/api/guests/people_search.h"

#include <algorithm>

#include "common/http/invalid_field.h"
#include "services/auction/api/tickets/seat_texts.h"
#include "services/auction/book/guests/in_sale.h"
#include "services/contract/input.h"
#include "services/contract/names.h"
#include "services/contract/person.h"

namespace gavel::auction {
namespace {

// The person's names and addresses, also those that merged accounts have brought along.
std::string names_and_addresses(const nlohmann::json& person) {
    std::string text = text_member(person, "name") + ' ' + text_member(person, "email");
    for (const auto& entry : other_names_of(person)) text += ' ' + entry.second;
    const nlohmann::json addresses = person.value("other_emails", nlohmann::json::object());
    for (const auto& entry : addresses.items()) text += ' ' + email_of(person, entry.key());
    return text;
}

// The text with a blank for each sign that separates the parts of a name, so that "marie-luce"
// finds Marie Luce. The signs of an e-mail address stay.
std::string with_parts_apart(std::string text) {
    if (text.find('@') != std::string::npos) return text;
    for (const std::string_view sign :
         {",", ";", ".", "/", "_", "(", ")", "-", "‐", "‑", "–", "—"}) {
        for (auto at = text.find(sign); at != std::string::npos; at = text.find(sign, at)) {
            text.replace(at, sign.size(), " ");
        }
    }
    return text;
}

}  // namespace

GuestQuery::GuestQuery(const std::string& typed)
    : account_(account_named(typed)), paddle_(paddle_key(typed)) {
    if (account_ != 0 || typed.find_first_not_of("0123456789") == std::string::npos) return;
    const std::string text = with_parts_apart(typed);
    if (search_index(text).find_first_not_of(' ') != std::string::npos) words_.emplace(text);
}

bool GuestQuery::begins_paddle(std::string_view paddle) const {
    return !paddle.empty() && paddle_key(paddle).starts_with(paddle_);
}

bool GuestQuery::is_in_name(const std::string& name) const {
    return asks_for_person() ? is_in(search_index(name)) : begins_paddle(name);
}

std::optional<GuestQuery> read_guest_query(const JSONRequest& request) {
    const std::string typed = normalize_name(request.query("q").value_or(""));
    return typed.empty() ? std::nullopt : std::optional(GuestQuery(typed));
}

bool PeopleSearch::matches(const GuestQuery& query, const Sale& sale, const AccountTable& accounts,
                           AccountNumber number, std::size_t& reads) {
    if (query.account() != 0) return accounts.person(query.account()).is(number);
    if (query.asks_for_person() &&
        query.is_in(text_of(number, *accounts.find(number), reads).searchable)) {
        return true;
    }
    const Guest* const guest = sale.guests.find(number);
    if (guest == nullptr || guest->paddles.empty()) {
        return query.begins_paddle(paddle_in(&sale, accounts, number));
    }
    return std::any_of(guest->paddles.begin(), guest->paddles.end(),
                       [&query](const std::string& one) { return query.begins_paddle(one); });
}

bool PeopleSearch::matches_companion(const GuestQuery& query, SaleId sale,
                                     const AccountTable& accounts, AccountNumber number,
                                     std::size_t& reads) {
    const auto is_found = [&](const auto& one) {
        return one.first == sale && query.is_in(one.second);
    };
    return query.asks_for_person() &&
           std::ranges::any_of(text_of(number, *accounts.find(number), reads).companions, is_found);
}

const PeopleSearch::Text& PeopleSearch::text_of(AccountNumber number, const Account& account,
                                                std::size_t& reads) {
    static const Text none;
    if (!account.has_record() || account.state == AccountState::deleted) return none;
    Text& text = texts_[number];
    if (text.record == account.record) return text;
    const nlohmann::json person = people_.of(number);
    text = {account.record, search_index(names_and_addresses(person))};
    for (const auto& [sale, name] : names_on_seats(person)) {
        text.companions.emplace_back(sale, search_index(name));
    }
    ++reads;
    return text;
}

void PeopleSearch::forget_deleted(const AccountTable& accounts) {
    if (people_version_ == accounts.people_version()) return;
    people_version_ = accounts.people_version();
    std::erase_if(texts_, [&accounts](const auto& entry) {
        const Account* const account = accounts.find(entry.first);
        return account == nullptr || account->state == AccountState::deleted;
    });
}

}  // namespace gavel::auction
