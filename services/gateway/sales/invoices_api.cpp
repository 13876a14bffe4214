#include "services/gateway/sales/invoices_api.h"

#include <cstdint>

#include "common/base/json.h"
#include "common/base/text.h"
#include "common/formats/qr_code.h"
#include "common/http/client/forwarding.h"
#include "common/http/server/page_request.h"
#include "common/http/url.h"
#include "services/contract/input.h"
#include "services/gateway/accounts/credentials.h"
#include "services/gateway/requests/request_parts.h"

namespace gavel::gateway {
namespace {

// A link that is too long for a QR code still works as a link.
void add_qr_code(nlohmann::json& code) {
    constexpr std::size_t most_bytes = 2'331;  // capacity of QR version 40 at level M
    const std::string text = code.at("text");
    code["qr"] = text.size() > most_bytes ? std::vector<std::string>() : qr_code(text);
}

}  // namespace

InvoicesAPI::InvoicesAPI(RouteGate& gate, const AuctionsView& view, WritePath& writes, Relay& relay)
    : PublicHandler(gate), view_(view), writes_(writes), relay_(relay) {
    const std::string invoice = "/api/sales/<sale_id>/invoices/<account>";
    const std::string statement = "/api/sales/<sale_id>/statements/<account>";
    route("GET", invoice, &InvoicesAPI::read);
    route("GET", invoice + "/payment_codes", &InvoicesAPI::read_payment_codes);
    route("POST", invoice + "/payments", &InvoicesAPI::write_money);
    route("POST", invoice + "/refunds", &InvoicesAPI::write_money);
    route("GET", statement, &InvoicesAPI::read);
    route("POST", statement + "/payouts", &InvoicesAPI::write_money);
    route("POST", "/api/stripe/webhook", &InvoicesAPI::take_stripe_message);
}

Task<Response> InvoicesAPI::read(JSONRequest request) {
    Response answer = co_await relay_.fetch(request);
    const auto index =
        parse_number<std::uint64_t>(answer.headers.find(changed_header).value_or(""));
    answer.headers.remove(changed_header);
    if (index) answer.headers.set("ETag", state_tag(view_.log_part_at(*index), *index, false));
    co_return answer;
}

Task<Response> InvoicesAPI::read_payment_codes(JSONRequest request) {
    Response answer = co_await relay_.fetch(request);
    if (answer.status != 200) co_return answer;
    nlohmann::json body = parse_json(answer.body);
    for (auto& code : body.at("codes")) add_qr_code(code);
    answer.body = json_text(body);
    co_return answer;
}

void InvoicesAPI::write_money(const JSONRequest& request, const Responder& respond) {
    if (is_from_own_page(request) && !request.header("If-Match")) {
        throw HTTPError({428, "needs_if_match"},
                        "no money was recorded, because the page has not said which state of the "
                        "bill it shows (If-Match); check the balance, and try again");
    }
    relay_.write(request, Relay::Condition::of_sale, respond);
}

void InvoicesAPI::take_stripe_message(const JSONRequest& request, const Responder& respond) {
    constexpr std::size_t most_signature_bytes = 1'000;  // a valid header is shorter
    const std::string_view header = request.header("Stripe-Signature").value_or("");
    writes_.send_body(
        request,
        "/stripe/webhook?signature=" + percent_encode(header.substr(0, most_signature_bytes)), 0,
        respond);
}

}  // namespace gavel::gateway
