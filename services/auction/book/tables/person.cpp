#include "services/auction/book/tables/person.h"

#include "services/auction/book/tables/account_table.h"

namespace gavel::auction {

Person::Person(const AccountTable* accounts, std::string_view name)
    : accounts_(accounts), holder_(account_named(name)) {
    if (holder_ == 0) free_name_ = name;
    if (accounts_ != nullptr) holder_ = accounts_->holder_of(holder_);
}

bool Person::is(AccountNumber number) const {
    return number != 0 && (accounts_ == nullptr ? number : accounts_->holder_of(number)) == holder_;
}

bool Person::is(std::string_view name) const {
    return holder_ == 0 ? name == free_name_ : is(account_named(name));
}

bool Person::has_several_numbers() const {
    return accounts_ != nullptr && !accounts_->merged_of(holder_).empty();
}

std::vector<std::string> Person::names() const {
    if (holder_ == 0) return {free_name_};
    if (accounts_ == nullptr) return {name_of_account(holder_)};
    std::vector<std::string> all;
    for (const AccountNumber number : accounts_->numbers_of(holder_)) {
        all.push_back(name_of_account(number));
    }
    return all;
}

}  // namespace gavel::auction
