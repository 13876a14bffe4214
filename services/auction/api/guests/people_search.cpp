#include "services/auction/api/guests/people_search.h"

#include <algorithm>
#include <sstream>

#include "services/contract/input.h"
#include "services/contract/names.h"

namespace gavel::auction {
namespace {

// Normalizes a name for searching and removes its apostrophes, so that "ohart" and "O'Hart" both
// find "O’Hart".
std::string searchable_name(const std::string& name) {
    std::string text = searchable_text(name);
    for (const std::string_view mark : {"'", "`", "’", "‘", "´", "ʼ"}) {
        for (auto at = text.find(mark); at != std::string::npos; at = text.find(mark, at)) {
            text.erase(at, mark.size());
        }
    }
    return text;
}

}  // namespace

GuestQuery::GuestQuery(const std::string& typed)
    : account_(account_named(typed)), paddle_(paddle_key(typed)) {
    if (account_ != 0 || typed.find_first_not_of("0123456789") == std::string::npos) return;
    std::string text = searchable_name(typed);
    std::replace(text.begin(), text.end(), ',', ' ');
    std::istringstream words(text);
    for (std::string word; words >> word;) words_.push_back(word);
}

bool GuestQuery::begins_paddle(std::string_view paddle) const {
    return !paddle.empty() && paddle_key(paddle).starts_with(paddle_);
}

bool GuestQuery::is_in(std::string_view text) const {
    return std::all_of(words_.begin(), words_.end(), [text](const std::string& word) {
        return text.find(word) != std::string_view::npos;
    });
}

std::string_view PeopleSearch::text_of(AccountNumber number, const Account& account,
                                       std::size_t& reads) {
    if (!account.has_record() || account.state == AccountState::deleted) return "";
    Text& text = texts_[number];
    if (text.record != account.record) {
        const nlohmann::json person = people_.of(number);
        text = {account.record,
                searchable_name(text_member(person, "name") + ' ' + text_member(person, "email"))};
        ++reads;
    }
    return text.searchable;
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
