#include "services/accounts/records/directory.h"

#include <algorithm>
#include <utility>

#include "common/base/json.h"
#include "common/http/client/forwarding.h"
#include "services/contract/input.h"
#include "services/contract/limits.h"

namespace gavel::accounts {
namespace {

using nlohmann::json;

ServiceRequest house_request(const char* method, const std::string& target,
                             const json& body = nullptr) {
    ServiceRequest request = by_house(method, target, body.is_null() ? "" : json_text(body));
    request.idempotent = true;
    request.timeout_ms = limits::cluster_timeout_ms;
    request.headers.set("Prefer", "return=minimal");
    return request;
}

std::string person_path(AccountNumber account) {
    return "/people/" + std::to_string(account);
}

Holder holder_in(const json& answer) {
    if (answer.at("account").is_null()) return {};
    return {answer.at("account"),
            answer.at("person"),
            text_member(answer, "record"),
            answer.value("revocations", std::uint32_t{0}),
            text_member(answer, "generation"),
            answer.value("is_lost", false),
            answer.value("merged", std::vector<AccountNumber>())};
}

}  // namespace

bool Holder::is(const std::string& bidder) const {
    const auto number = parse_account_name(bidder);
    return number == account || std::find(merged.begin(), merged.end(), number) != merged.end();
}

std::string Holder::text(const char* member) const {
    return text_member(person, member);
}

std::string Holder::address_for_messages() const {
    return person.value("quiet", false) ? "" : text("email");
}

bool contradicts_records(const HTTPError& error) {
    return error.status() == 404 || error.status() == 409 || error.status() == 412;
}

// ---- Requests ----------------------------------------------------------------------------------

Task<json> Directory::get(const std::string& target) {
    return send(house_request("GET", target));
}

Task<json> Directory::ask(const char* method, const std::string& target, const json& body,
                          std::string_view key) {
    ServiceRequest request = house_request(method, target, body);
    if (!key.empty()) {
        request.headers.set("Idempotency-Key", key);
        request.headers.set(client_header, "0");  // so that the key is the same on every machine
    }
    return send(std::move(request));
}

Task<json> Directory::send(ServiceRequest request) {
    co_return object_of(co_await pass_on(auctions_, "auction service", std::move(request)));
}

// ---- The house ---------------------------------------------------------------------------------

// If the logo cannot be read, the mail is sent without it, and the next mail requests it again.
Task<House> Directory::read_house() {
    House house;
    house.profile = co_await get("/house");
    const std::string hash = text_member(house.profile, "logo");
    if (hash.empty()) co_return house;
    if (hash != logo_hash_) {
        ServiceRequest request = by_house("GET", "/images/" + hash);
        request.timeout_ms = limits::probe_timeout_ms;
        keep_logo(hash, co_await auctions_.call(std::move(request)));
    }
    if (hash == logo_hash_) house.logo = logo_;
    co_return house;
}

void Directory::keep_logo(const std::string& hash, const ServiceResult& result) {
    const Response& image = result.response;
    if (!result.ok() || (image.status != 200 && image.status != 410)) return;
    logo_hash_ = hash;
    logo_ = nullptr;
    if (image.status != 200 || image.body.size() > limits::max_mailed_logo_bytes) return;
    logo_ = std::make_shared<const MailFile>(
        MailFile{std::string(image.headers.find("Content-Type").value_or("")), image.body, "logo"});
}

Task<json> Directory::read_settings() {
    json answer = co_await get("/settings?level=linearizable");
    co_return std::move(answer.at("settings"));
}

Task<> Directory::create_setting(std::string name, std::string value) {
    const json settings = co_await read_settings();
    for (const json& setting : settings) {
        if (setting.at("name") == name) co_return;
    }
    const json creation{{"value", value}, {"when", "new"}};
    co_await ask("PUT", "/settings/" + name, creation);
}

// ---- People ------------------------------------------------------------------------------------

Task<Holder> Directory::send_for_holder(ServiceRequest request) {
    const json answer = co_await send(std::move(request));
    co_return holder_in(answer);
}

Task<Holder> Directory::read(AccountNumber account) {
    return send_for_holder(house_request("GET", person_path(account)));
}

Task<Holder> Directory::read_for(const Caller& caller, AccountNumber account) {
    ServiceRequest request = house_request("GET", person_path(account));
    request.caller = caller;
    return send_for_holder(std::move(request));
}

Task<Holder> Directory::read_recipient(AccountNumber account) {
    return send_for_holder(house_request("GET", person_path(account) + "?holder=1"));
}

Task<Holder> Directory::find(const std::string& identity) {
    return send_for_holder(house_request("POST", "/people/find", {{"identity", identity}}));
}

Task<Holder> Directory::sign_up(const std::string& identity, const json& person, const json& link) {
    return send_for_holder(house_request(
        "POST", "/people", {{"identity", identity}, {"patch", person}, {"use", link}}));
}

Task<Holder> Directory::change(AccountNumber account, const json& change) {
    return send_for_holder(house_request("PATCH", person_path(account), change));
}

Task<Holder> Directory::patch(AccountNumber account, const json& members) {
    return change(account, {{"patch", members}});
}

Task<json> Directory::summarize(std::vector<AccountNumber> accounts, bool only_public) {
    const std::string target =
        "/people?numbers=" + account_numbers_text(accounts) + (only_public ? "&public=1" : "");
    json answer = co_await get(target);
    co_return std::move(answer.at("people"));
}

}  // namespace gavel::accounts
