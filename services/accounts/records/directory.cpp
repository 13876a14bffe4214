#include "services/accounts/records/directory.h"

#include <algorithm>
#include <utility>

#include "common/base/json.h"
#include "common/http/client/forwarding.h"
#include "services/contract/input.h"
#include "services/contract/limits.h"

namespace gavel::accounts {
namespace {

Directory::UseObject with_holder(Directory::UseHolder then) {
    return [then = std::move(then)](const nlohmann::json& answer) {
        if (answer.at("account").is_null()) return then({});
        then({answer.at("account"), answer.at("person"), text_member(answer, "record"),
              answer.value("revocations", std::uint32_t{0}), text_member(answer, "generation"),
              answer.value("is_lost", false),
              answer.value("merged", std::vector<AccountNumber>())});
    };
}

void answering_errors(const Responder& respond, const std::function<void()>& work) {
    try {
        work();
    } catch (const HTTPError& error) {
        respond(JSONResponse::error(error));
    } catch (const nlohmann::json::exception&) {
        respond(JSONResponse::error(502, "the auction service's answer cannot be read"));
    }
}

ServiceRequest house_request(const char* method, const std::string& target,
                             const nlohmann::json& body) {
    ServiceRequest request = by_house(method, target, body.is_null() ? "" : json_text(body));
    request.idempotent = true;
    request.timeout_ms = limits::cluster_timeout_ms;
    request.headers.set("Prefer", "return=minimal");
    return request;
}

std::string person_path(AccountNumber account) {
    return "/people/" + std::to_string(account);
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

Responder refusing_with(const HTTPError& instead, const Responder& respond) {
    return Responder([instead, respond](Response answer) {
        const bool is_refused =
            answer.status == 404 || answer.status == 409 || answer.status == 412;
        respond(is_refused ? JSONResponse::error(instead) : std::move(answer));
    });
}

void Directory::ask(const char* method, const std::string& target, const nlohmann::json& body,
                    const Responder& respond, UseObject then, std::string_view key) {
    ServiceRequest request = house_request(method, target, body);
    if (!key.empty()) {
        request.headers.set("Idempotency-Key", key);
        request.headers.set(client_header, "0");  // so that the key is the same on every machine
    }
    send(std::move(request), respond, std::move(then));
}

void Directory::send(ServiceRequest request, const Responder& respond, UseObject then) {
    const auto use = [respond, then = std::move(then)](ServiceResult result) {
        if (!result.ok() || result.response.status >= 300) {
            return respond(passed_back(std::move(result), "auction service"));
        }
        const std::string& text = result.response.body;
        answering_errors(respond,
                         [&] { then(text.empty() ? nlohmann::json::object() : parse_json(text)); });
    };
    ServiceClient& client = request.target.starts_with("/people") ? people_ : auctions_;
    client.send(std::move(request), lifetime_.guard(use));
}

// If the logo cannot be read, the mail is sent without it, and the next mail requests it again.
void Directory::read_house(const Responder& respond, std::function<void(const House&)> then) {
    const auto use = [this, respond, then = std::move(then)](const nlohmann::json& profile) {
        const std::string hash = text_member(profile, "logo");
        if (hash.empty()) return then({profile});
        if (hash == logo_hash_) return then({profile, logo_});
        ServiceRequest request = by_house("GET", "/images/" + hash, "");
        request.idempotent = true;
        request.timeout_ms = limits::probe_timeout_ms;
        const auto use_logo = [=, this](const ServiceResult& result) {
            keep_logo(hash, result);
            answering_errors(respond, [&] {
                then({profile, hash == logo_hash_ ? logo_ : nullptr});
            });
        };
        auctions_.send(std::move(request), lifetime_.guard(use_logo));
    };
    ask("GET", "/house", nullptr, respond, use);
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

void Directory::read(AccountNumber account, const Responder& respond, UseHolder then) {
    ask("GET", person_path(account), nullptr, respond, with_holder(std::move(then)));
}

void Directory::read_for(const Caller& caller, AccountNumber account, const Responder& respond,
                         UseHolder then) {
    ServiceRequest request = house_request("GET", person_path(account), nullptr);
    request.caller = caller;
    send(std::move(request), respond, with_holder(std::move(then)));
}

void Directory::read_recipient(AccountNumber account, const Responder& respond, UseHolder then) {
    ask("GET", person_path(account) + "?holder=1", nullptr, respond, with_holder(std::move(then)));
}

void Directory::find(const std::string& identity, const Responder& respond, UseHolder then) {
    ask("POST", "/people/find", {{"identity", identity}}, respond, with_holder(std::move(then)));
}

void Directory::sign_up(const std::string& identity, const nlohmann::json& person,
                        const Responder& respond, UseHolder then, const nlohmann::json& link) {
    ask("POST", "/people", {{"identity", identity}, {"patch", person}, {"use", link}}, respond,
        with_holder(std::move(then)));
}

void Directory::change(AccountNumber account, const nlohmann::json& change,
                       const Responder& respond, UseHolder then) {
    ask("PATCH", person_path(account), change, respond, with_holder(std::move(then)));
}

void Directory::summarize(const std::vector<AccountNumber>& accounts, bool only_public,
                          const Responder& respond, UseObject then) {
    ask("GET",
        "/people?numbers=" + account_numbers_text(accounts) + (only_public ? "&public=1" : ""),
        nullptr, respond,
        [then = std::move(then)](const nlohmann::json& answer) { then(answer.at("people")); });
}

}  // namespace gavel::accounts
