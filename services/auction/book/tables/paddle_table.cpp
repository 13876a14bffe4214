#include "services/auction/book/tables/paddle_table.h"

namespace gavel::auction {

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
