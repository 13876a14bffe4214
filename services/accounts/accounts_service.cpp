#include "services/accounts/accounts_service.h"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <optional>
#include <vector>

#include "common/base/json.h"
#include "common/http/client/forwarding.h"
#include "common/http/invalid_field.h"
#include "common/http/json_request.h"
#include "services/contract/fields.h"
#include "services/contract/input.h"
#include "services/contract/limits.h"
#include "services/contract/person.h"

namespace gavel::accounts {
namespace {

using nlohmann::json;

std::vector<AccountNumber> read_numbers(const JSONRequest& request) {
    constexpr const char* malformed = "numbers must be accounts";
    auto numbers = read_account_numbers(request.query("numbers").value_or(""), malformed);
    const bool fit = std::all_of(numbers.begin(), numbers.end(),
                                 [](AccountNumber number) { return number <= max_number; });
    if (!fit) throw bad_request(malformed);
    return numbers;
}

// Returns null for "", so that a patch removes the member.
json read_clearable_text(const json& object, const std::string& name, std::size_t most_bytes) {
    const json text = object.value(name, json());
    if (!text.is_string() || text.get_ref<const std::string&>().size() > most_bytes) {
        throw invalid_field(
            name, name + " must be a text of at most " + std::to_string(most_bytes) + " bytes");
    }
    return text.get_ref<const std::string&>().empty() ? json() : text;
}

// `unsettled` is the response of `GET /accounts/<account>/unsettled`.
bool awaits_parcel(const json& unsettled) {
    return std::ranges::any_of(unsettled.at("sales"),
                               [](const json& sale) { return sale.contains("unsent_parcels"); });
}

// The member `account` of `GET /sign_in`.
json describe_account(const Holder& holder) {
    json own{{"name", holder.person.value("name", json())},
             {"email", holder.person.value("email", json())},
             {"messages", !holder.address_for_messages().empty()},
             {"passkeys", json::object()}};
    if (is_from_desk(holder.person, holder.text("email"))) own["email_from_desk"] = true;
    if (holder.person.contains("language")) own["language"] = holder.text("language");
    const json passkeys = holder.person.value("passkeys", json::object());
    for (const auto& [id, passkey] : passkeys.items()) {
        own["passkeys"][id]["created_at"] = passkey.value("created_us", 0LL) / 1'000'000;
    }
    return own;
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
      await_settings_(std::move(options.await_settings)),
      trouble_(service(), "accounts", std::move(options.on_fatal)),
      store_(options.path),
      thread_(host.make_thread("accounts", {.max_queued = limits::max_queued_account_tasks})),
      disk_(host.loop(), *thread_, store_, trouble_),
      directory_(auctions),
      links_(host, options.secrets, "mailed links"),
      token_keeper_(options.mail_refresh_token ? std::make_unique<RefreshTokenKeeper>(
                                                     host, directory_, options.mail_refresh_token)
                                               : nullptr),
      mailer_(host, std::move(options.send_mail)),
      mails_(host, disk_, mailer_, options.secrets, std::exchange(stored_mails_, {})),
      sign_in_({host, disk_, directory_, links_, mails_, options.public_url,
                options.secrets.front(), std::move(options.provider)}),
      pushes_({host, directory_, options.secrets.front(), options.push_contact,
               options.allow_private_endpoints}),
      deliveries_({host, directory_, links_, pushes_, mailer_, options.public_url}),
      alarms_copy_(host, options.alarms_path, options.secrets),
      alarms_({host, directory_, mailer_, alarms_copy_, options.public_url}),
      audit_copier_(options.other_machines
                        ? std::make_unique<AuditCopier>(host.loop(), disk_, options.other_machines)
                        : nullptr) {
    request_tasks().answer_unreadable_json_with(unreadable_answer);
    route("GET", "/sign_in", internal(AnsweredBy::receiver), &AccountsService::describe);
    route("GET", "/names", internal(AnsweredBy::receiver), &AccountsService::read_names);
    route("PUT", "/names/<account>", internal(AnsweredBy::receiver), &AccountsService::set_name);
    route("DELETE", "/names/<account>", internal(AnsweredBy::receiver),
          &AccountsService::erase_name);
    route("PUT", "/names/<account>/address", internal(AnsweredBy::receiver),
          &AccountsService::set_address);
    route("POST", "/audit", internal(AnsweredBy::receiver), &AccountsService::add_to_audit_log);
    route("GET", "/audit", internal(AnsweredBy::receiver), &AccountsService::read_audit_log);
    route("GET", "/audit/rows", internal(AnsweredBy::receiver), &AccountsService::send_audit_rows);
    route("GET", "/backup", internal(AnsweredBy::receiver), &AccountsService::send_copy);
    const Router::Decorator with_mail =
        std::bind_front(&AccountsService::await_mail_settings, this);
    router().include(sign_in_.router());
    router().decorate("POST", "/sign_in/mail", with_mail);
    router().include(pushes_.router());
    router().include(deliveries_.router(), with_mail);
    router().include(alarms_.router());
    add_health_routes([this] {
        if (token_keeper_ && !token_keeper_->is_ready()) {
            return ready_unless("the mail server's token is not read from the log yet");
        }
        return ready_unless(deliveries_.is_ready() ? "" : "the log has no outbox for mails yet");
    });
}

void AccountsService::start() {
    if (token_keeper_) token_keeper_->synchronize();
    deliveries_.start();
    if (audit_copier_) audit_copier_->start();
    clock_ahead_s();  // later readings are compared with this first one
    tasks_.add(keep_deleting_expired());
}

void AccountsService::set_mail(Mailer::Send send, const std::shared_ptr<RefreshToken>& token,
                               std::string push_contact) {
    token_keeper_ =
        token ? std::make_unique<RefreshTokenKeeper>(host_, directory_, token) : nullptr;
    mailer_.set_server(std::move(send));
    pushes_.set_contact(std::move(push_contact));
    tasks_.add(start_mail_in_next_turn());
}

// These two calls append commands, which is not allowed while the caller applies the log.
Task<> AccountsService::start_mail_in_next_turn() {
    co_await next_turn(host_.loop());
    if (token_keeper_) token_keeper_->synchronize();
    deliveries_.start();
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

void AccountsService::handle(JSONRequest&& request, Responder respond) const {
    if (!request.is_from_service() && !is_health_check(request.path())) {
        return respond(JSONResponse::error(401, wrong_cluster_token));
    }
    JSONRequestHandler::handle(std::move(request), std::move(respond));
}

void AccountsService::await_mail_settings(const JSONRequest& request, const Responder& respond,
                                          const Router::Route& next) {
    if (mailer_.has_server() || !await_settings_) return next.answer(request, respond);
    tasks_.add(answer_with_settings(request, respond, &next));
}

Task<> AccountsService::answer_with_settings(JSONRequest request, Responder respond,
                                             const Router::Route* next) {
    const bool knows_settings = co_await task_from<bool>(await_settings_);
    if (knows_settings) co_return next->answer(request, respond);
    respond(JSONResponse::unavailable("the settings for mail are not known yet"));
}

// ---- People ------------------------------------------------------------------------------------

Task<Response> AccountsService::describe(JSONRequest request) {
    json answer = sign_in_.ways();
    const auto account = request.query_number("account", max_number).value_or(house_account);
    if (request.query("account")) {
        Holder holder;
        if (account != house_account) holder = co_await directory_.read(account);
        answer["account"] = describe_account(holder);
    }
    co_return JSONResponse(200, answer);
}

Task<Response> AccountsService::read_names(JSONRequest request) {
    const bool with_emails = request.query("emails") == "1";
    const bool only_public = request.query("public") == "1";
    const json people = co_await directory_.summarize(read_numbers(request), only_public);
    json answer{{"names", json::object()}};
    if (with_emails) answer["emails"] = json::object();
    for (const auto& [number, person] : people.items()) {
        if (person.contains("name")) answer["names"][number] = person["name"];
        if (with_emails && person.contains("email")) answer["emails"][number] = person["email"];
        if (with_emails && person.contains("email_from_desk")) answer["from_desk"][number] = true;
    }
    co_return JSONResponse(200, answer);
}

Task<Response> AccountsService::set_name(JSONRequest request) {
    const AccountNumber account = account_of(request);
    const std::string name = read_account_name(request.object());
    if (request.object().value("keeps_name", json()) == true) {
        const Holder holder = co_await directory_.read(account);
        if (!holder.text("name").empty() && holder.text("name") != name) {
            throw HTTPError(
                {409, "account_bound"},
                "you cannot change your name while you are selling a lot, may still win "
                "one, owe money or have a credit: ask the house to change it");
        }
    }
    const json named{{"name", name}};
    co_await directory_.patch(account, named);
    co_return JSONResponse(200, named);
}

Task<Response> AccountsService::set_address(JSONRequest request) {
    const json& object = request.object();
    const AccountNumber account = account_of(request);
    json patch = json::object();
    const bool has_address = object.contains("address") || !object.contains("tax_number");
    if (has_address) {
        patch["address"] = read_clearable_text(object, "address", limits::max_address_bytes);
    }
    const std::string address = text_member(patch, "address");
    if (object.contains("tax_number")) {
        patch["tax_number"] =
            read_clearable_text(object, "tax_number", limits::max_invoice_text_bytes);
    }
    if (const auto field = Fields(object).find("sale_id")) {
        const std::uint64_t sale_id = parse_id(field->text()).value_or(0);
        if (sale_id == 0) throw field->refusal("sale_id must be the id of a sale");
        const json found =
            co_await directory_.get("/sales/" + std::to_string(sale_id) + "?level=linearizable");
        if (found.at("sale").at("rehearsal") == true) patch = patch_in_rehearsal(patch, sale_id);
    }
    if (patch.contains("address") && address.find_first_not_of(" \t\r\n") == std::string::npos) {
        const json unsettled =
            co_await directory_.get("/accounts/" + std::to_string(account) + "/unsettled");
        if (awaits_parcel(unsettled)) {
            throw invalid_field("address", "a parcel is due, so the address cannot be removed",
                                {409, "address_needed"});
        }
    }
    const std::uint64_t origin = request.query_number("origin", UINT64_MAX).value_or(0);
    if (has_address && origin != 0) patch["origins"][postal_key(address)] = origin;
    co_await directory_.patch(account, patch);
    co_return no_content();
}

Task<Response> AccountsService::erase_name(JSONRequest request) {
    const AccountNumber account = account_of(request);
    co_await directory_.ask("DELETE", "/people/" + std::to_string(account), nullptr);
    co_return no_content();
}

// ---- The audit log and the file ----------------------------------------------------------------

Task<Response> AccountsService::add_to_audit_log(const JSONRequest& request) {
    std::vector<AuditRow> rows;
    try {
        for (const auto& row : request.object().at("rows")) rows.push_back(read_audit_row(row));
    } catch (const json::exception&) {
        throw bad_request("rows must be a list of requests");
    }
    audit_rows_ += rows.size();
    return answer_from(disk_, [rows = std::move(rows), now_us = host_.wall_clock_us(),
                               ahead_s = clock_ahead_s()](AccountsStore& store) {
        store.add_to_audit_log(rows, now_us, ahead_s);
        return no_content();
    });
}

Task<Response> AccountsService::read_audit_log(const JSONRequest& request) {
    AuditQuery query;
    query.account = read_account_query(request, max_number);
    query.before = request.query_number("after", max_number);
    query.limit =
        request.query_number("limit", limits::max_audit_page).value_or(limits::audit_page);
    return answer_from(disk_, [query](AccountsStore& store) {
        return JSONResponse::rendered(200, store.audit_page(query));
    });
}

Task<Response> AccountsService::send_audit_rows(const JSONRequest& request) {
    require_from_service(request);  // on the node's port, handle() has not run
    return answer_from(
        disk_, [after = request.query_number("after", max_number).value_or(0)](
                   AccountsStore& store) { return JSONResponse(200, store.rows_to_copy(after)); });
}

Task<Response> AccountsService::send_copy(const JSONRequest&) {
    return answer_from(disk_, [&loop = host_.loop(), &thread = *thread_](AccountsStore& store) {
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

Task<> AccountsService::keep_deleting_expired() {
    for (;;) {
        co_await pause_ms(host_.loop(), limits::audit_cleaning_ms);
        const bool queued = disk_.run(
            [now_us = host_.wall_clock_us(), ahead_s = clock_ahead_s()](AccountsStore& store) {
                store.add_to_audit_log({}, now_us, ahead_s);
                store.mails().delete_expired(now_us);
                return true;
            },
            [](const auto&, bool) {});
        static_cast<void>(queued);  // else the next round does it
    }
}

}  // namespace gavel::accounts
