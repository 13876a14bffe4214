#include "services/gateway/sales/sales_api.h"

#include <algorithm>
#include <cstdint>
#include <utility>

#include "common/base/json.h"
#include "common/formats/calendar.h"
#include "common/http/client/forwarding.h"
#include "common/http/server/page_request.h"
#include "services/contract/input.h"
#include "services/contract/public_url.h"
#include "services/contract/sale_calendar.h"

namespace gavel::gateway {
namespace {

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

SalesAPI::SalesAPI(RouteGate& gate, Parts parts) : PublicHandler(gate), parts_(std::move(parts)) {
    route("GET", "/api/sales/<sale_id>/calendar.ics", &SalesAPI::read_calendar);
    route("PATCH", "/api/sales/<sale_id>/guests", &SalesAPI::change_guests);
    route("GET", "/api/sales/<sale_id>/open_work", &SalesAPI::read_open_work);
    route("GET", "/api/restore", &SalesAPI::read_restore);
}

Task<Response> SalesAPI::read_calendar(JSONRequest request) {
    const std::int64_t unix_us = parts_.host.wall_clock_us();
    const std::uint64_t id = parse_id(request.path_parameter("sale_id")).value_or(0);
    const std::string target = "/sales/" + std::to_string(id) + "?level=linearizable";
    Response answer =
        co_await pass_on(parts_.auctions, auction_service_name, forwarded(request, target, ""));
    if (answer.status != 200) co_return answer;
    const Response profile =
        co_await pass_on(parts_.auctions, auction_service_name, forwarded(request, "/house", ""));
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

// A developer can try a program's invitations on one machine, by setting such an address herself.
void SalesAPI::change_guests(const JSONRequest& request, const Responder& respond) {
    const bool is_trial = parts_.is_url_set && !is_from_own_page(request);
    if (!is_trial && leads_to_own_machine(parts_.public_url) && invites_anybody(request)) {
        throw HTTPError({409, "local_address"},
                        "nobody was invited, because the links would lead to " + parts_.public_url +
                            ", which guests cannot open; choose the house's address on the page "
                            "Setup, or set PUBLIC_URL");
    }
    parts_.relay.write(request, Relay::Condition::none, respond);
}

Task<Response> SalesAPI::read_open_work(JSONRequest request) {
    Response work = co_await parts_.relay.fetch(request);
    ServiceClient* const notifier = parts_.relay.find_listed(notifier_name);
    if (work.status != 200 || notifier == nullptr) co_return work;
    const Response outbox =
        co_await pass_on(*notifier, notifier_name, forwarded(request, "/outbox", ""));
    work.body = with_failed_mails(work.body, outbox, request);
    co_return work;
}

Task<Response> SalesAPI::read_restore(JSONRequest request) {
    Response answer = co_await parts_.relay.fetch(request);
    ServiceClient* const notifier = parts_.relay.find_listed(notifier_name);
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

}  // namespace gavel::gateway
