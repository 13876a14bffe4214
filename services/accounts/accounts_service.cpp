#include "services/accounts/accounts_service.h"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <optional>
#include <string_view>
#include <vector>

#include "common/base/json.h"
#include "common/http/client/forwarding.h"
#include "common/http/invalid_field.h"
#include "common/http/json_request.h"
#include "services/accounts/records/route_needs.h"
#include "services/contract/input.h"
#include "services/contract/limits.h"

namespace gavel::accounts {
namespace {

using nlohmann::json;

// A request goes to another accounts service only once.
constexpr const char* passed_on_header = "Gavel-Forwarded";

std::vector<AccountNumber> read_numbers(const JSONRequest& request) {
    constexpr const char* malformed = "numbers must be accounts";
    auto numbers = read_account_numbers(request.query("numbers").value_or(""), malformed);
    const bool fit = std::all_of(numbers.begin(), numbers.end(),
                                 [](AccountNumber number) { return number <= max_number; });
    if (!fit) throw bad_request(malformed);
    return numbers;
}

AuditRow read_audit_row(const json& object) {
    AuditRow row;
    const json& account = object.at("account");
    if (!account.is_null()) row.account = account.get<AccountNumber>();
    object.at("address").get_to(row.address);
    object.at("action").get_to(row.action);
    object.at("target").get_to(row.target);
    object.at("status").get_to(row.status);
    row.change = text_member(object, "change");
    row.count = object.value("count", std::uint64_t{1});
    return row;
}

}  // namespace

AccountsService::AccountsService(Host& host, ServiceClient& auctions, Options options)
    : JSONRequestHandler("accounts_service"),
      host_(host),
      first_machine_(options.first_machine),
      await_settings_(std::move(options.await_settings)),
      trouble_(service(), "accounts", std::move(options.on_fatal)),
      store_(options.path),
      thread_(host.make_thread("accounts", {.max_queued = limits::max_queued_account_tasks})),
      disk_(host.loop(), *thread_, store_, trouble_),
      older_(host.loop(), auctions, disk_, first_machine_ == nullptr, had_older_people_),
      directory_(auctions, older_),
      links_(host, options.secrets, "mailed links"),
      token_keeper_(options.mail_refresh_token ? std::make_unique<RefreshTokenKeeper>(
                                                     host, directory_, options.mail_refresh_token)
                                               : nullptr),
      mailer_(host, std::move(options.send_mail)),
      mails_(host, disk_, mailer_, options.secrets, std::exchange(stored_mails_, {})),
      sign_in_({host, disk_, directory_, older_, links_, mails_, options.public_url,
                options.secrets.front(), std::move(options.provider)}),
      pushes_({host, directory_, options.secrets.front(), options.push_contact,
               options.allow_private_endpoints}),
      deliveries_({host, directory_, links_, pushes_, mailer_, options.public_url}),
      audit_copier_(options.other_machines
                        ? std::make_unique<AuditCopier>(host.loop(), disk_, options.other_machines)
                        : nullptr) {
    route("GET", "/sign_in", needing(Need::people), &AccountsService::describe);
    route("GET", "/names", needing(Need::people), &AccountsService::read_names);
    route("PUT", "/names/<account>", needing(Need::people), &AccountsService::set_name);
    route("DELETE", "/names/<account>", needing(Need::people), &AccountsService::erase_name);
    route("PUT", "/names/<account>/address", needing(Need::people), &AccountsService::set_address);
    route("POST", "/audit", internal(AnsweredBy::receiver), &AccountsService::add_to_audit_log);
    route("GET", "/audit", internal(AnsweredBy::receiver), &AccountsService::read_audit_log);
    route("GET", "/audit/rows", internal(AnsweredBy::receiver), &AccountsService::send_audit_rows);
    route("GET", "/backup", needing(Need::people), &AccountsService::send_copy);
    router().include(sign_in_.router());
    router().include(pushes_.router());
    router().include(deliveries_.router());
    router().decorate_all(std::bind_front(&AccountsService::choose_machine, this));
    add_health_routes([this] {
        if (token_keeper_ && !token_keeper_->is_ready()) {
            return ready_unless("the mail server's token is not read from the log yet");
        }
        return ready_unless(deliveries_.is_ready() ? "" : "the log has no outbox for mails yet");
    });
}

void AccountsService::start() {
    older_.start();
    if (token_keeper_) token_keeper_->synchronize();
    deliveries_.start();
    if (audit_copier_) audit_copier_->start();
    if (first_machine_ != nullptr) read_ways_of_first_machine();
    clock_ahead_s();  // later readings are compared with this first one
    delete_expired_later();
}

void AccountsService::set_mail(Mailer::Send send, const std::shared_ptr<RefreshToken>& token,
                               std::string push_contact) {
    token_keeper_ =
        token ? std::make_unique<RefreshTokenKeeper>(host_, directory_, token) : nullptr;
    mailer_.set_server(std::move(send));
    pushes_.set_contact(std::move(push_contact));
    // These two append commands, which is not allowed while the caller applies the log.
    host_.loop().post(lifetime_.guard([this] {
        if (token_keeper_) token_keeper_->synchronize();
        deliveries_.start();
    }));
}

void AccountsService::append_to(MetricsPage& page) const {
    page.counter("gavel_audit_rows_total", "Rows received for the audit log.", {}, audit_rows_);
    page.gauge("gavel_mail_server_failing", "1 while the mail server takes no mails.", {},
               mailer_.has_server() && !mailer_.trouble().empty() ? 1 : 0);
    pushes_.append_to(page);
    if (!mailer_.has_server()) return;
    mailer_.append_to(page);
    mails_.append_to(page);
}

// ---- Which machine answers ---------------------------------------------------------------------

void AccountsService::handle(JSONRequest&& request, Responder respond) const {
    if (!request.is_from_service() && !is_health_check(request.path())) {
        return respond(JSONResponse::error(401, wrong_cluster_token));
    }
    JSONRequestHandler::handle(std::move(request), std::move(respond));
}

void AccountsService::choose_machine(const JSONRequest& request, const Responder& respond,
                                     const Router::Route& next) {
    if (next.policy.node == AnsweredBy::receiver) return next.answer(request, respond);
    const auto go_on = [this, request, respond, &next](bool knows_settings) {
        if (!knows_settings) {
            return respond(JSONResponse::unavailable("the settings for mail are not known yet"));
        }
        older_.find_place([this, request, respond, &next](auto place) {
            handle_in(place, request, respond, next);
        });
    };
    const bool lacks_server = next.policy.needs == Need::mail_server && !mailer_.has_server();
    if (lacks_server && await_settings_) return await_settings_(go_on);
    go_on(true);
}

void AccountsService::handle_in(OlderPeopleMove::Place place, const JSONRequest& request,
                                const Responder& respond, const Router::Route& next) const {
    const bool goes_on = first_machine_ != nullptr && !request.header(passed_on_header) &&
                         (place == OlderPeopleMove::Place::first_machine ||
                          needs_first_machine(request, next.policy.needs));
    if (!goes_on) return next.answer(request, respond);
    ServiceRequest outgoing =
        following(request, request.method(), request.target(), request.body());
    outgoing.headers.set(passed_on_header, "1");
    outgoing.takes_stream = true;
    outgoing.timeout_ms = limits::mail_call_timeout_ms;
    pass_on(*first_machine_, "accounts service of the first machine", std::move(outgoing), respond);
}

bool AccountsService::borrows(const char* way) const {
    const json ways = borrowed_ways_.value("sign_in", json::array());
    return std::find(ways.begin(), ways.end(), way) != ways.end();
}

bool AccountsService::needs_first_machine(const JSONRequest& request, std::string_view need) const {
    if (need == Need::mail_server) return !mailer_.has_server() && borrows("email");
    const json proof = need == Need::issuer_of_proof ? try_parse_json(request.body()) : json();
    if (need == Need::provider || proof.contains("code")) {
        return !sign_in_.has_provider() && borrows("provider");
    }
    // A link that release 0.2 has mailed.
    return proof.contains("link") && borrows("email") &&
           !MailedLink::read(text_member(proof, "sealed"), links_);
}

void AccountsService::read_ways_of_first_machine() {
    constexpr std::int64_t again_ms = 5'000;
    ServiceRequest request = by_house("GET", "/sign_in");
    request.headers.set(passed_on_header, "1");
    first_machine_->send(std::move(request), lifetime_.guard([this](const ServiceResult& result) {
        const bool has_answered = result.ok() && result.response.status == 200;
        const json ways = has_answered ? try_parse_json(result.response.body) : json();
        borrowed_ways_ = ways.is_object() ? ways : json::object();
        host_.loop().call_after_ms(again_ms,
                                   lifetime_.guard([this] { read_ways_of_first_machine(); }));
    }));
}

// ---- People ------------------------------------------------------------------------------------

void AccountsService::describe(const JSONRequest& request, const Responder& respond) {
    json answer = sign_in_.ways();
    if (!mailer_.has_server() && borrows("email")) answer["sign_in"].push_back("email");
    if (!sign_in_.has_provider() && borrows("provider")) {
        answer["sign_in"].push_back("provider");
        answer["provider"] = text_member(borrowed_ways_, "provider");
    }
    const auto account = request.query_number("account", max_number).value_or(house_account);
    const auto finish = [answer, respond](const Holder& holder) mutable {
        json& own = answer["account"] = {{"name", holder.person.value("name", json())},
                                         {"email", holder.person.value("email", json())},
                                         {"messages", !holder.address_for_messages().empty()},
                                         {"passkeys", json::object()}};
        if (holder.person.contains("language")) own["language"] = holder.text("language");
        const json passkeys = holder.person.value("passkeys", json::object());
        for (const auto& [id, passkey] : passkeys.items()) {
            own["passkeys"][id]["created_at"] = passkey.value("created_us", 0LL) / 1'000'000;
        }
        respond(JSONResponse(200, answer));
    };
    if (!request.query("account")) return respond(JSONResponse(200, answer));
    if (account == house_account) return Directory::UseHolder(finish)({});
    directory_.read(account, respond, finish);
}

void AccountsService::read_names(const JSONRequest& request, const Responder& respond) {
    const auto finish = [respond,
                         with_emails = request.query("emails") == "1"](const json& people) {
        json answer{{"names", json::object()}};
        if (with_emails) answer["emails"] = json::object();
        for (const auto& [number, person] : people.items()) {
            if (person.contains("name")) answer["names"][number] = person["name"];
            if (with_emails && person.contains("email")) answer["emails"][number] = person["email"];
            if (with_emails && person.contains("email_from_desk"))
                answer["from_desk"][number] = true;
        }
        respond(JSONResponse(200, answer));
    };
    directory_.summarize(read_numbers(request), request.query("public") == "1", respond, finish);
}

void AccountsService::set_name(const JSONRequest& request, const Responder& respond) {
    const AccountNumber account = account_of(request);
    const json named{{"name", read_account_name(request.object())}};
    const auto store = [this, account, named, respond] {
        directory_.change(account, {{"patch", named}}, respond,
                          [respond, named](const Holder&) { respond(JSONResponse(200, named)); });
    };
    if (request.object().value("keeps_name", json()) != true) return store();
    directory_.read(account, respond, [store, named](const Holder& holder) {
        const std::string name = holder.text("name");
        if (name.empty() || name == text_member(named, "name")) return store();
        throw HTTPError({409, "account_bound"},
                        "you cannot change your name while you are selling a lot, may still win "
                        "one, owe money or have a credit: ask the house to change it");
    });
}

void AccountsService::set_address(const JSONRequest& request, const Responder& respond) {
    json patch;
    const auto take = [&](const std::string& name, std::size_t most_bytes) {
        const json text = request.object().value(name, json());
        if (!text.is_string() || text.get_ref<const std::string&>().size() > most_bytes) {
            throw invalid_field(
                name, name + " must be a text of at most " + std::to_string(most_bytes) + " bytes");
        }
        patch[name] = text.get_ref<const std::string&>().empty() ? json() : text;
    };
    take("address", limits::max_address_bytes);
    if (request.object().contains("tax_number")) take("tax_number", limits::max_invoice_text_bytes);
    directory_.change(account_of(request), {{"patch", patch}}, respond,
                      [respond](const Holder&) { respond(no_content()); });
}

void AccountsService::erase_name(const JSONRequest& request, const Responder& respond) {
    const AccountNumber account = account_of(request);
    directory_.ask("DELETE", "/people/" + std::to_string(account), nullptr, respond,
                   [this, account, respond](const json&) {
                       answer_from(disk_, respond, [account](AccountsStore& store) {
                           store.older().erase_links_of(account);
                           return no_content();
                       });
                   });
}

// ---- The audit log and the file ----------------------------------------------------------------

void AccountsService::add_to_audit_log(const JSONRequest& request, const Responder& respond) {
    std::vector<AuditRow> rows;
    try {
        for (const auto& row : request.object().at("rows")) rows.push_back(read_audit_row(row));
    } catch (const json::exception&) {
        throw bad_request("rows must be a list of requests");
    }
    audit_rows_ += rows.size();
    answer_from(disk_, respond,
                [rows = std::move(rows), now_us = host_.wall_clock_us(),
                 ahead_s = clock_ahead_s()](AccountsStore& store) {
                    store.add_to_audit_log(rows, now_us, ahead_s);
                    return no_content();
                });
}

void AccountsService::read_audit_log(const JSONRequest& request, const Responder& respond) {
    AuditQuery query;
    query.account = read_account_query(request, max_number);
    query.before = request.query_number("after", max_number);
    query.limit =
        request.query_number("limit", limits::max_audit_page).value_or(limits::audit_page);
    answer_from(disk_, respond, [query](AccountsStore& store) {
        return JSONResponse::rendered(200, store.audit_page(query));
    });
}

void AccountsService::send_audit_rows(const JSONRequest& request, const Responder& respond) {
    require_from_service(request);  // on the node's port, handle() has not run
    answer_from(disk_, respond,
                [after = request.query_number("after", max_number).value_or(0)](
                    AccountsStore& store) { return JSONResponse(200, store.rows_to_copy(after)); });
}

void AccountsService::send_copy(const JSONRequest&, const Responder& respond) {
    answer_from(disk_, respond, [&loop = host_.loop(), &thread = *thread_](AccountsStore& store) {
        const std::string& path = store.path();
        return copy_response(loop, thread, path, [&path](const std::string& copy) {
            copy_database(path, copy, CopySync::off);
        });
    });
}

std::int64_t AccountsService::clock_ahead_s() {
    retention_clock_.follow(host_.wall_clock_us(), host_.loop().now_us());
    return retention_clock_.ahead_s();
}

void AccountsService::delete_expired_later() {
    next_cleaning_ = host_.loop().call_after_ms(limits::audit_cleaning_ms, [this] {
        const bool queued = disk_.run(
            [now_us = host_.wall_clock_us(), ahead_s = clock_ahead_s()](AccountsStore& store) {
                store.add_to_audit_log({}, now_us, ahead_s);
                store.mails().delete_expired(now_us);
                store.older().delete_expired(now_us);
                return true;
            },
            [](const auto&, bool) {});
        static_cast<void>(queued);  // else the next call does it
        delete_expired_later();
    });
}

}  // namespace gavel::accounts
