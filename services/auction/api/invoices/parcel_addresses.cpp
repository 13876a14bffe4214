#include "services/auction/api/invoices/parcel_addresses.h"

#include <nlohmann/json.hpp>
#include <utility>

#include "common/base/crypto.h"
#include "common/base/json.h"
#include "services/auction/attachments/people.h"
#include "services/auction/book/sums/delivery.h"
#include "services/contract/input.h"

namespace gavel::auction {
namespace {

constexpr const char* parcel_addresses_member = "parcel_addresses";

}  // namespace

// The key is random, so the log reveals nothing about an address after it was erased.
Task<std::string> keep_parcel_address(AuctionHouse* house, People* people, SaleId sale_id,
                                      AccountNumber account) {
    if (account == house_account) co_return "";
    co_await people->require_complete();
    const AccountNumber holder = house->live().book().accounts().holder_of(account);
    const nlohmann::json person = person_in_sale(people->of(holder), sale_id);
    const std::string address = text_member(person, "address");
    if (address.empty()) co_return "";
    const auto kept = person.value(parcel_addresses_member, nlohmann::json::object());
    for (auto entry = kept.begin(); entry != kept.end(); ++entry) {
        if (*entry == address) co_return entry.key();
    }
    const std::string key = base64url(house->host().random_bytes(limits::salt_bytes));
    nlohmann::json patch;
    patch[parcel_addresses_member][key] = address;
    const Sale* const sale = house->live().book().sales().find(sale_id);
    if (sale == nullptr) co_return "";
    if (sale->details.is_rehearsal) patch = patch_in_rehearsal(patch, sale_id);
    People::Change change{holder, std::move(patch)};
    co_await people->change(std::move(change));
    co_await next_turn(house->scheduler());  // no command can be appended while the log is applied
    co_return key;
}

std::string parcel_address(const nlohmann::json& person, const std::string& key) {
    return text_member(person.value(parcel_addresses_member, nlohmann::json::object()),
                       key.c_str());
}

bool has_moved_since_postage(const Sale& sale, const Party& buyer, const nlohmann::json& person) {
    const std::string priced = parcel_address(person, buyer.delivery.address_key);
    return !priced.empty() && priced != text_member(person, "address") &&
           delivery_state(sale, buyer) == DeliveryState::to_send;
}

}  // namespace gavel::auction
