#include "services/auction/book/tables/paddle_table.h"

#include "services/auction/book/sale/folded_name.h"

namespace gavel::auction {

std::string paddle_key(std::string_view paddle) {
    const auto is_figure = [](char c) { return c >= '0' && c <= '9'; };
    const std::string letters = folded_name(paddle);
    std::string key;
    for (std::size_t i = 0; i < letters.size(); ++i) {
        const bool begins_number = key.empty() || !is_figure(key.back());
        if (letters[i] != '0' || !begins_number || !is_figure(letters[i + 1])) key += letters[i];
    }
    return key;
}

std::string PaddleTable::of(AccountNumber number) const {
    if (const auto found = chosen_.find(number); found != chosen_.end()) return found->second;
    const std::string digits = std::to_string(number);
    return by_key_.contains(digits) ? "" : digits;
}

AccountNumber PaddleTable::chosen_for(std::string_view paddle) const {
    const auto found = by_key_.find(paddle_key(paddle));
    return found == by_key_.end() ? 0 : found->second;
}

void PaddleTable::choose(AccountNumber number, const std::string& paddle) {
    if (const auto former = chosen_.extract(number)) by_key_.erase(paddle_key(former.mapped()));
    if (paddle.empty()) return;
    chosen_.emplace(number, paddle);
    by_key_.emplace(paddle_key(paddle), number);
}

}  // namespace gavel::auction
