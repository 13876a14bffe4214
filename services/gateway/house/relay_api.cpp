#include "services/gateway/house/relay_api.h"

#include <algorithm>
#include <cstdint>
#include <string_view>
#include <utility>

#include "common/base/json.h"
#include "common/formats/calendar.h"
#include "common/http/client/forwarding.h"
#include "services/contract/input.h"
#include "services/contract/limits.h"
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

// For the lists whose services call their cursor `before`. The gateway translates `after`, so that
// a service of an earlier release understands it, too.
JSONRequest with_after_as_before(JSONRequest request) {
    if (const auto after = request.query_number("after", INT64_MAX)) {
        const std::string path(request.path());
        request.set_target(with_query(path + "?before=" + std::to_string(*after), request));
    }
    return request;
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

}  // namespace

ServiceClient& RelayAPI::listed(const char* name) const {
    if (ServiceClient* const client = client_named(parts_.listed, name)) return *client;
    throw HTTPError(404, std::string("there is no ") + name);
}

// NOLINTBEGIN(clang-analyzer-cplusplus.NewDeleteLeaks): std::function frees its copy
void RelayAPI::read_history(const JSONRequest& request, const Responder& respond) {
    read_from_service(parts_.history, "history service", "/events", request, respond);
}

void RelayAPI::read_notifications(const JSONRequest& request, const Responder& respond) {
    read_from_service(listed("notifier service"), "notifier service", "/notifications", request,
                      noting_next_page(respond));
}

void RelayAPI::read_transactions(const JSONRequest& request, const Responder& respond) {
    const auto limit = request.query_number("limit", limits::max_transaction_page);
    const bool is_page = limit || request.query("after");
    read_from_service(parts_.auctions, "auction service", "/transactions",
                      with_after_as_before(request), [is_page, limit, respond](Response list) {
                          if (is_page) {
                              add_next_transaction(list,
                                                   limit.value_or(limits::max_transaction_page));
                          }
                          respond(std::move(list));
                      });
}

AfterCheck RelayAPI::read_deliveries(const JSONRequest& request) {
    return ask_listed("notifier service", with_after_as_before(request));
}
// NOLINTEND(clang-analyzer-cplusplus.NewDeleteLeaks)

// `min_index` makes the service wait until it has caught up with everything that clients of this
// gateway have seen.
void RelayAPI::read_from_service(ServiceClient& service, const char* name, const std::string& path,
                                 const JSONRequest& request,
                                 std::function<void(Response)> respond) {
    const auto min_index = request.query_number("min_index", ~0ULL).value_or(0);
    const auto index =
        std::max({min_index, parts_.writes.acknowledged_index(), parts_.view.index()});
    const auto target = with_query(path + "?min_index=" + std::to_string(index), request);
    const auto shown_index = std::to_string(parts_.view.last_event_index());
    pass_on(service, name, forwarded(request, target, {}),
            [respond = std::move(respond), shown_index](Response answer) {
                if (answer.status == 200) answer.headers.set("Gavel-Index", shown_index);
                respond(std::move(answer));
            });
}

void RelayAPI::read_linearizable(const JSONRequest& request, const Responder& respond) {
    pass_on(parts_.auctions, "auction service", linearizable(request), respond);
}

void RelayAPI::read_secret(const JSONRequest& request, const Responder& respond) {
    pass_on(parts_.auctions, "auction service", linearizable(request), [respond](Response answer) {
        answer.headers.set("Cache-Control", "no-store");
        respond(std::move(answer));
    });
}

void RelayAPI::read_public(const JSONRequest& request, const Responder& respond) {
    if (!asks_as_guest(request)) return read_secret(request, respond);
    JSONRequest by_nobody = request;
    by_nobody.set_caller({});
    read_secret(by_nobody, respond);
}

void RelayAPI::read_with_outbox(
    const JSONRequest& request, const Responder& respond,
    std::function<std::string(const std::string&, const Response&)> join) {
    const auto add_mails = [notifier = client_named(parts_.listed, "notifier service"), request,
                            respond, join = std::move(join)](Response first) {
        if (first.status != 200 || notifier == nullptr) return respond(std::move(first));
        const auto answer = std::make_shared<Response>(std::move(first));
        pass_on(*notifier, "notifier service", forwarded(request, "/outbox", {}),
                [join, respond, answer](const Response& outbox) {
                    answer->body = join(answer->body, outbox);
                    respond(std::move(*answer));
                });
    };
    read_secret(request, Responder(add_mails));
}

// NOLINTBEGIN(clang-analyzer-cplusplus.NewDeleteLeaks): std::function frees its copy
void RelayAPI::read_open_work(const JSONRequest& request, const Responder& respond) {
    read_with_outbox(request, respond, [request](const std::string& work, const Response& outbox) {
        return with_failed_mails(work, outbox, request);
    });
}

void RelayAPI::read_restore(const JSONRequest& request, const Responder& respond) {
    const auto join = [url = parts_.public_url](const std::string& body, const Response& outbox) {
        nlohmann::json restore = parse_json(body);
        restore["public_url"] = url;
        const nlohmann::json mails = try_parse_json(outbox.body);
        if (mails.contains("waiting")) restore["waiting_mails"] = mails["waiting"];
        return json_text(restore);
    };
    read_with_outbox(request, respond, join);
}
// NOLINTEND(clang-analyzer-cplusplus.NewDeleteLeaks)

void RelayAPI::read_outbox(const JSONRequest& request, const Responder& respond) {
    pass_on(listed("notifier service"), "notifier service", following(request, "GET", "/outbox"),
            respond);
}

void RelayAPI::read_page(const JSONRequest& request, const Responder& respond) {
    pass_on(parts_.auctions, "auction service", linearizable(request), noting_next_page(respond));
}

void RelayAPI::read_calendar(const JSONRequest& request, const Responder& respond) {
    const auto convert = [respond, url = parts_.public_url,
                          unix_us = parts_.host.wall_clock_us()](Response answer) {
        if (answer.status != 200) return respond(std::move(answer));
        answer.body = sale_calendar(parse_json(answer.body).at("sale"), url, unix_us);
        if (answer.body.empty())
            return respond(JSONResponse::error(404, "this sale has no starts_at"));
        answer.headers.set("Content-Type", calendar_type);
        answer.headers.set("Content-Disposition",
                           std::string("attachment; filename=") + calendar_file_name);
        answer.headers.set("Cache-Control", "no-store");
        answer.headers.set("X-Robots-Tag", "noindex");  // the sale may be unlisted
        respond(std::move(answer));
    };
    const std::uint64_t id = parse_id(request.path_parameter("sale_id")).value_or(0);
    const std::string target = "/sales/" + std::to_string(id) + "?level=linearizable";
    pass_on(parts_.auctions, "auction service", forwarded(request, target, {}), convert);
}

AfterCheck RelayAPI::write(const JSONRequest& request) {
    const bool is_of_auction = !request.path_parameter("auction_id").empty();
    const std::uint64_t auction_id = is_of_auction ? auction_id_of(request) : 0;
    return [this, request, auction_id](const auto&, const Responder& respond) {
        parts_.writes.send_body(request, path_after_api(request), auction_id, respond);
    };
}

AfterCheck RelayAPI::ask_listed(const char* name, const JSONRequest& request) {
    return [&service = listed(name), name, request](const auto&, const Responder& respond) {
        pass_on(service, name, forwarded(request, target_after_api(request), request.body()),
                is_read(request.method()) ? noting_next_page(respond) : respond);
    };
}

}  // namespace gavel::gateway
