#include "services/gateway/stream/merged_accounts.h"

#include <nlohmann/json.hpp>
#include <utility>

#include "common/base/json.h"
#include "common/http/client/forwarding.h"
#include "common/http/client/json_response.h"

namespace gavel::gateway {

std::vector<AccountNumber> MergedAccounts::numbers_of(AccountNumber number) const {
    const AccountNumber holder = holders_.contains(number) ? holders_.at(number) : number;
    if (!merged_.contains(holder)) return {};
    std::vector<AccountNumber> numbers = merged_.at(holder);
    numbers.push_back(holder);
    return numbers;
}

void MergedAccounts::read(ServiceClient& auctions, std::function<void()> then) {
    if (std::exchange(is_reading_, true)) return;
    const auto take = [this, then = std::move(then)](const ServiceResult& result) {
        is_reading_ = false;
        const auto merges = read_json(result, [](const nlohmann::json& body) {
            return body.at("merges").get<std::vector<std::pair<AccountNumber, AccountNumber>>>();
        });
        if (!merges) return;
        clear();
        for (const auto& [number, holder] : *merges) {
            holders_[number] = holder;
            merged_[holder].push_back(number);
        }
        then();
    };
    auctions.send(by_house("GET", "/merges"), lifetime_.guard(take));
}

void MergedAccounts::clear() {
    holders_.clear();
    merged_.clear();
}

}  // namespace gavel::gateway
