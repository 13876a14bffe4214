#include "services/gateway/house/relay_api.h"

#include <algorithm>
#include <cstdint>
#include <string_view>
#include <utility>

#include "common/base/json.h"
#include "common/formats/calendar.h"
#include "common/http/client/forwarding.h"
#include "common/http/server/page_request.h"
#include "services/contract/input.h"
#include "services/contract/limits.h"
#include "services/contract/public_url.h"
#include "services/contract/sale_calendar.h"
#include "services/gateway/requests/answer_links.h"
#include "services/gateway/requests/request_parts.h"

namespace gavel::gateway {
namespace {

std::string target_after_api(const JSONRequest& request) {
    return request.target().substr(std::string_view("/api").size());
}

// Appends the client's query. If a parameter occurs twice, the first occurrence is used, so a
// client cannot override the parameters that the gateway has set.
std::string with_query(std::string target, const JSONRequest& request) {
    const auto mark = request.target().find('?');
    if (mark != std::string::npos) target += "&" + request.target().substr(mark + 1);
    return target;
}

// Any node may answer this request, but only after it has applied all acknowledged writes. A client
// must be able to find every receipt that it was given.
ServiceRequest linearizable(const JSONRequest& request) {
    ServiceRequest outgoing = forwarded(
        request, with_query(path_after_api(request) + "?level=linearizable", request), {});
    outgoing.headers.set(client_header, client_digest(request));
    return outgoing;
}

Response not_to_be_stored(Response answer) {
    answer.headers.set("Cache-Control", "no-store");
    return answer;
}

// For the lists whose services call their cursor `before`.
JSONRequest with_after_as_before(JSONRequest request) {
    if (const auto after = request.query_number("after", INT64_MAX)) {
        const std::string path(request.path());
        request.set_target(with_query(path + "?before=" + std::to_string(*after), request));
    }
    return request;
}

// Puts the transactions that only the leader's memory has before those of the log.
void add_pending_transactions(Response& page, const Response& of_leader, std::uint64_t limit) {
    nlohmann::json body = try_parse_json(page.body);
    nlohmann::json pending = try_parse_json(of_leader.body);
    if (!body.contains("transactions") || !pending.contains("transactions")) return;
    nlohmann::json& list = body["transactions"];
    for (nlohmann::json& one : pending["transactions"]) {
        const auto is_same = [&one](const auto& logged) { return logged.at("id") == one.at("id"); };
        if (std::none_of(list.begin(), list.end(), is_same))
            list.insert(list.begin(), std::move(one));
    }
    while (list.size() > limit) list.erase(list.size() - 1);
    page.body = json_text(body);
}

// The service does not say whether more transactions follow, so every full page has a `next`.
void add_next_transaction(Response& page, std::uint64_t limit) {
    nlohmann::json body = try_parse_json(page.body);
    if (page.status != 200 || !body.contains("transactions")) return;
    const nlohmann::json& list = body["transactions"];
    const bool is_full = !list.empty() && list.size() >= limit;
    const nlohmann::json next = is_full ? list.back().at("position") : nlohmann::json();
    if (is_full) page.headers.set(next_header, json_text(next));
    body["next"] = next;
    page.body = json_text(body);
}

// Adds the number of failed mails to a sale's open work. A mail that belongs to no sale, such as
// one about a standalone lot, is counted for every sale.
std::string with_failed_mails(const std::string& open_work, const Response& outbox,
                              const JSONRequest& request) {
    nlohmann::json work = parse_json(open_work);
    const nlohmann::json known =
        outbox.status == 200 ? try_parse_json(outbox.body) : nlohmann::json();
    if (!known.contains("mails")) {
        if (outbox.status != 404) work["incomplete"] = true;  // 404: there is no mail server
        return json_text(work);
    }
    const auto account = read_account_query(request);
    const nlohmann::json& mails = known["mails"];
    const auto count = std::count_if(mails.begin(), mails.end(), [&](const nlohmann::json& mail) {
        const std::string sale = text_member(mail, "sale_id");
        return mail.at("status") == "failed" && (!account || mail.at("account") == *account) &&
               (sale.empty() || sale == request.path_parameter("sale_id"));
    });
    if (count > 0) work["open_work"].push_back({{"kind", "failed_mail"}, {"count", count}});
    return json_text(work);
}

bool invites_anybody(const JSONRequest& request) {
    const nlohmann::json body = try_parse_json(request.body());
    if (!body.contains("guests") || !body["guests"].is_array()) return false;
    return std::ranges::any_of(body["guests"], [](const nlohmann::json& guest) {
        return guest.contains("invite") && guest["invite"] == true;
    });
}

}  // namespace

ServiceClient& RelayAPI::listed(const char* name) const {
    if (ServiceClient* const client = client_named(parts_.listed, name)) return *client;
    throw HTTPError(404, std::string("there is no ") + name);
}

Task<Response> RelayAPI::read_history(const JSONRequest& request) {
    return read_from_service(&parts_.history, "history service", "/events", request);
}

Task<Response> RelayAPI::read_notifications(JSONRequest request) {
    co_return with_next_page(co_await read_from_service(&listed(notifier_name), notifier_name,
                                                        "/notifications", request));
}

Task<Response> RelayAPI::read_transactions(JSONRequest request) {
    const auto limit = request.query_number("limit", limits::max_transaction_page);
    std::optional<Task<Response>> pending;
    if (parts_.writes.has_coordinator() && !request.query("after") && !request.query("before")) {
        constexpr std::int64_t leader_patience_ms = 250;  // the list also works without a leader
        ServiceRequest question = following(request, "GET", "/two_phase/pending");
        question.timeout_ms = leader_patience_ms;
        pending = pass_on(parts_.auctions, "auction service", std::move(question));
    }
    Response list = co_await read_from_service(&parts_.auctions, "auction service", "/transactions",
                                               with_after_as_before(request));
    if (pending) {
        const Response of_leader = co_await *pending;
        add_pending_transactions(list, of_leader, limit.value_or(limits::max_transaction_page));
    }
    const bool is_page = limit || request.query("after");
    if (is_page) add_next_transaction(list, limit.value_or(limits::max_transaction_page));
    co_return list;
}

Task<Response> RelayAPI::read_deliveries(JSONRequest request, CallerCheck check) {
    co_return co_await ask_listed(notifier_name, with_after_as_before(request), std::move(check));
}

// `min_index` makes the service wait until it has caught up with everything that clients of this
// gateway have seen.
Task<Response> RelayAPI::read_from_service(ServiceClient* service, const char* name,
                                           const char* path, JSONRequest request) {
    const auto min_index = request.query_number("min_index", ~0ULL).value_or(0);
    const auto index =
        std::max({min_index, parts_.writes.acknowledged_index(), parts_.view.index()});
    const auto target =
        with_query(std::string(path) + "?min_index=" + std::to_string(index), request);
    const auto shown_index = std::to_string(parts_.view.last_event_index());
    Response answer = co_await pass_on(*service, name, forwarded(request, target, ""));
    if (answer.status == 200) answer.headers.set("Gavel-Index", shown_index);
    co_return answer;
}

Task<Response> RelayAPI::fetch(const JSONRequest& request) {
    return pass_on(parts_.auctions, "auction service", linearizable(request));
}

Task<Response> RelayAPI::fetch_secret(JSONRequest request) {
    co_return not_to_be_stored(co_await fetch(request));
}

void RelayAPI::read_linearizable(const JSONRequest& request, const Responder& respond) {
    pass_on(parts_.auctions, "auction service", linearizable(request), respond);
}

void RelayAPI::read_secret(const JSONRequest& request, const Responder& respond) {
    pass_on(parts_.auctions, "auction service", linearizable(request),
            [respond](Response answer) { respond(not_to_be_stored(std::move(answer))); });
}

void RelayAPI::read_public(const JSONRequest& request, const Responder& respond) {
    if (!asks_as_guest(request)) return read_secret(request, respond);
    read_secret(from_nobody(request), respond);
}

Task<Response> RelayAPI::read_open_work(JSONRequest request) {
    Response work = co_await fetch_secret(request);
    ServiceClient* const notifier = client_named(parts_.listed, notifier_name);
    if (work.status != 200 || notifier == nullptr) co_return work;
    const Response outbox =
        co_await pass_on(*notifier, notifier_name, forwarded(request, "/outbox", ""));
    work.body = with_failed_mails(work.body, outbox, request);
    co_return work;
}

Task<Response> RelayAPI::read_restore(JSONRequest request) {
    Response answer = co_await fetch_secret(request);
    ServiceClient* const notifier = client_named(parts_.listed, notifier_name);
    if (answer.status != 200 || notifier == nullptr) co_return answer;
    const Response outbox =
        co_await pass_on(*notifier, notifier_name, forwarded(request, "/outbox", ""));
    nlohmann::json restore = parse_json(answer.body);
    restore["public_url"] = parts_.public_url;
    const nlohmann::json mails = try_parse_json(outbox.body);
    if (mails.contains("waiting")) restore["waiting_mails"] = mails["waiting"];
    answer.body = json_text(restore);
    co_return answer;
}

Task<Response> RelayAPI::read_outbox(const JSONRequest& request) {
    return pass_on(listed(notifier_name), notifier_name, following(request, "GET", "/outbox"));
}

Task<Response> RelayAPI::read_unsent_mails(JSONRequest request, CallerCheck check) {
    ServiceClient& notifier = listed(notifier_name);
    co_await check;
    const std::string path = path_after_api(request);
    co_return not_to_be_stored(
        co_await read_from_service(&notifier, notifier_name, path.c_str(), request));
}

// A developer can try a program's invitations on one machine, by setting such an address herself.
Task<Response> RelayAPI::change_guests(JSONRequest request, CallerCheck check) {
    const bool is_trial = parts_.is_url_set && !is_from_own_page(request);
    if (is_trial || !leads_to_own_machine(parts_.public_url) || !invites_anybody(request)) {
        co_return co_await write(request, std::move(check));
    }
    co_await check;
    throw HTTPError({409, "local_address"},
                    "nobody was invited, because the links would lead to " + parts_.public_url +
                        ", which guests cannot open; choose the house's address on the page "
                        "Setup, or set PUBLIC_URL");
}

void RelayAPI::read_page(const JSONRequest& request, const Responder& respond) {
    pass_on(parts_.auctions, "auction service", linearizable(request),
            [respond](Response page) { respond(with_next_page(std::move(page))); });
}

Task<Response> RelayAPI::read_calendar(JSONRequest request) {
    const std::int64_t unix_us = parts_.host.wall_clock_us();
    const std::uint64_t id = parse_id(request.path_parameter("sale_id")).value_or(0);
    const std::string target = "/sales/" + std::to_string(id) + "?level=linearizable";
    Response answer =
        co_await pass_on(parts_.auctions, "auction service", forwarded(request, target, ""));
    if (answer.status != 200) co_return answer;
    const Response profile =
        co_await pass_on(parts_.auctions, "auction service", forwarded(request, "/house", ""));
    if (profile.status != 200) co_return profile;
    const std::string house = text_member(parse_json(profile.body), "name");
    answer.body =
        sale_calendar(parse_json(answer.body).at("sale"), house, parts_.public_url, unix_us);
    if (answer.body.empty()) throw HTTPError(404, "this sale has no starts_at");
    answer.headers.set("Content-Type", calendar_type);
    answer.headers.set("Content-Disposition",
                       std::string("attachment; filename=") + calendar_file_name);
    answer.headers.set("Cache-Control", "no-store");
    answer.headers.set("X-Robots-Tag", "noindex");  // the sale may be unlisted
    co_return answer;
}

Task<Response> RelayAPI::write(JSONRequest request, CallerCheck check) {
    const bool is_of_auction = !request.path_parameter("auction_id").empty();
    const std::uint64_t auction_id = is_of_auction ? auction_id_of(request) : 0;
    co_await check;
    const Task<Response> written = task_from<Response>([&](const auto& done) {
        parts_.writes.send_body(request, path_after_api(request), auction_id, done);
    });
    co_return co_await written;
}

Task<Response> RelayAPI::ask_listed(const char* name, JSONRequest request, CallerCheck check) {
    ServiceClient& service = listed(name);
    co_await check;
    Response answer = co_await pass_on(
        service, name, forwarded(request, target_after_api(request), request.body()));
    if (!is_read(request.method())) co_return answer;
    co_return with_next_page(std::move(answer));
}

}  // namespace gavel::gateway
