#include "services/auction/api/cards/card_requests.h"

#include <algorithm>
#include <utility>

#include "common/base/json.h"
#include "common/http/client/cluster_service_client.h"
#include "common/http/client/forwarding.h"
#include "common/http/invalid_field.h"
#include "services/auction/api/answers.h"
#include "services/auction/api/invoices/reduced_line.h"
#include "services/auction/api/object_response.h"
#include "services/auction/book/billing/invoices/refunds.h"
#include "services/auction/book/sums/positions.h"
#include "services/auction/cards/stripe_amounts.h"
#include "services/auction/cards/stripe_signature.h"
#include "services/contract/fields.h"

namespace gavel::auction {
namespace {

// How often one request tries to get a card page. A round fails if the balance changes meanwhile,
// or if the buyer's earlier page has expired.
constexpr int checkout_rounds = 3;

HTTPError unfit_for_cards() {
    return {{409, "card_amount"},
            "Stripe does not accept this amount: it is too small or too large, or has too many "
            "decimals"};
}

std::string read_return_path(const Fields& fields) {
    const auto given = fields.find("return_to");
    return given ? given->text() : "/";
}

HTTPError refused_by_stripe(const std::string& refusal) {
    if (refusal.starts_with("amount_too_")) return unfit_for_cards();
    return {{409, "card_refused"},
            "Stripe refuses the house's request (" + refusal + "): pay at the desk"};
}

HTTPError page_has_ended() {
    return {{409, "checkout_ended"},
            "the card page that was opened with this Idempotency-Key is no longer open: repeat the "
            "request with a new key"};
}

}  // namespace

Response stripe_timeout_response() {
    Response later = JSONResponse::unavailable("Stripe has not answered yet, try again");
    later.headers.set(final_header, "1");
    return later;
}

Response with_headers(Response response, const Headers& first) {
    for (const auto& [name, value] : first) {
        if (!response.headers.find(name)) response.headers.add(name, value);
    }
    return response;
}

void require_cards(const CardCourier& courier) {
    if (courier.is_on()) return;
    throw HTTPError({409, "cards_off"},
                    "this house does not accept cards: STRIPE_SECRET_KEY is not set");
}

HTTPError test_cards_refused() {
    return {{409, "test_key"},
            "only a rehearsal accepts test cards: enter a live key of Stripe, or set "
            "STRIPE_TEST_SALES=1 on a staging server"};
}

void require_cards_in(const CardCourier& courier, const Sale* sale) {
    require_cards(courier);
    if (sale == nullptr || courier.modes().in(*sale) != CardMode::off) return;
    if (!sale->details.is_rehearsal) throw test_cards_refused();
    throw HTTPError({409, "rehearsal"}, "a rehearsal accepts only test cards");
}

void require_place_for_card(const CardCourier& courier, const AuctionBook& book,
                            AccountNumber account) {
    if (courier.modes().of_sales != CardMode::off) return;
    const SavedCard* const card = book.accounts().cards().find(account);
    bool is_real_bidder = card != nullptr && card->is_live;
    bool has_rehearsal = false;
    for (const auto& [id, sale] : book.sales().all()) {
        if (courier.modes().in(sale) == CardMode::test) {
            has_rehearsal = true;
        } else if (sale.card_consents.contains(account)) {
            is_real_bidder = true;
        }
    }
    if (!has_rehearsal) throw test_cards_refused();
    if (!is_real_bidder) return;
    throw HTTPError({409, "test_key"},
                    "this account has a real card or a consent in a real sale, so it cannot save a "
                    "test card: rehearse with another account");
}

CardMode CardRequests::mode() const {
    if (!courier_.is_on()) return CardMode::off;
    return courier_.settings().is_live() ? CardMode::live : CardMode::test;
}

std::int64_t CardRequests::chargeable_balance(const StartCheckout& start) const {
    const Sale* const sale = book().sales().find(start.sale_id);
    if (sale == nullptr) throw HTTPError(404, no_sale_message);
    require_cards_in(courier_, sale);
    const Party& buyer = sale->ledger.party(PartyId::of(start.party));
    if (undecided_refunds(*sale, buyer, book().billing().cards()) > 0) {
        throw HTTPError(
            {409, "refund_undecided"},
            "the desk must first decide whether a refund on this invoice is owed again");
    }
    const Units balance = balance_of(*sale, buyer);
    if (balance <= 0) throw HTTPError({409, "nothing_to_pay"}, "the invoice has no open balance");
    if (!StripeAmounts(sale->details.currency).can_charge(balance)) throw unfit_for_cards();
    return static_cast<std::int64_t>(balance);
}

std::string CardRequests::return_url(const JSONRequest& request) const {
    const std::string path = read_return_path(Fields(request.object()));
    require_cards(courier_);
    return courier_.settings().public_url + path;
}

Task<Response> CardRequests::open_page(JSONRequest request, Action action, Page page) {
    const std::int64_t deadline_us = courier_.deadline();
    const Render render = [](const Outcome& outcome) -> Response {
        if (outcome.code != OutcomeCode::accepted) return answer_for(outcome, nullptr, 200, true);
        return JSONResponse::rendered(200, "");
    };
    const Submitter::Submitted logged =
        co_await submitter_.submit_for_outcome(std::move(request), std::move(action), render);
    if (logged.response.status != 200) co_return logged.response;
    const std::string refusal = co_await courier_.attend(page.sale, page.party, false, deadline_us);
    co_return with_headers(answer_with(page, logged.outcome, refusal), logged.response.headers);
}

Response CardRequests::answer_with(const Page& page, const Outcome& outcome,
                                   const std::string& refusal) const {
    const Checkout* const checkout = page.find(outcome);
    if (checkout == nullptr || !checkout->is_offered()) {
        return JSONResponse::error(refusal.empty() ? page_has_ended() : refused_by_stripe(refusal));
    }
    if (checkout->url.empty()) return stripe_timeout_response();
    return object_response(page.status, [&](JSONObject& out) {
        if (page.add_members) page.add_members(out, *checkout);
        out.text("url", checkout->url);
        out.flag("test_mode", mode() == CardMode::test);
    });
}

Task<Response> CardRequests::checkout(JSONRequest request, SaleId sale, std::string party) {
    StartCheckout start{sale, party, 0, return_url(request), mode() == CardMode::live};
    start.balance_units = chargeable_balance(start);
    if (book().billing().cards().has_mismatch(sale, book().accounts().person(party))) {
        throw HTTPError({409, "card_mismatch"},
                        "a card payment for this invoice is not recorded yet: ask at the desk");
    }
    const Render render = [](const Outcome& outcome) -> Response {
        if (outcome.code == OutcomeCode::accepted || outcome.code == OutcomeCode::changed) {
            return JSONResponse::rendered(200, "");
        }
        return answer_for(outcome, nullptr, 200, true);
    };
    const std::int64_t deadline_us = courier_.deadline();
    bool is_repeated = false;
    for (int round = 0; round < checkout_rounds; ++round) {
        if (!is_repeated) {
            // Only the first round uses the idempotency key.
            const JSONRequest* const keys = round == 0 ? &request : nullptr;
            Response logged = co_await submitter_.submit(request.caller(), keys, start, render);
            if (logged.status != 200) co_return logged;
            is_repeated = logged.headers.find(replayed_header).has_value();
        }
        const std::string refusal = co_await courier_.attend(sale, party, false, deadline_us);
        if (!refusal.empty()) throw refused_by_stripe(refusal);
        start.balance_units = chargeable_balance(start);
        if (auto result = result_of_round(start, is_repeated)) co_return std::move(*result);
        if (submitter_.house().scheduler().now_us() >= deadline_us) break;
    }
    co_return stripe_timeout_response();
}

std::optional<Response> CardRequests::result_of_round(const StartCheckout& start,
                                                      bool is_repeated) const {
    const CardTable& cards = book().billing().cards();
    const Checkout* const page = cards.checkout_for(start);
    const Sale& sale = *book().sales().find(start.sale_id);
    if (sale.ledger.party(PartyId::of(start.party)).has_pending_charge()) {
        return answer_for({.code = OutcomeCode::charge_pending}, nullptr, 200, true);
    }
    if (page == nullptr && is_repeated) throw page_has_ended();
    if (page == nullptr || page->url.empty() ||
        cards.may_have_lost_page(sale.id, book().accounts().person(start.party))) {
        return std::nullopt;
    }
    Response response =
        JSONResponse(200, {{"url", page->url}, {"test_mode", mode() == CardMode::test}});
    if (is_repeated) response.headers.set(replayed_header, "true");
    return response;
}

Task<> CardRequests::check(SaleId sale, std::string party, bool with_list) {
    co_await courier_.attend(sale, party, with_list, courier_.deadline());
}

RefundCard CardRequests::read_refund(const JSONRequest& request, const Sale& sale,
                                     const std::string& party) const {
    const Fields fields(request.object());
    const Money amount = fields.at("amount").money();
    const auto payment = fields.find("payment");
    const ReducedLine reduced = read_refunded_line(fields);
    const bool reduces_price = read_reduce_price(fields, reduced);
    require_cards(courier_);
    const Currency& currency = sale.details.currency;
    if (currency.can_express(amount) && !StripeAmounts(currency).can_express(amount.units)) {
        throw unfit_for_cards();
    }
    return {sale.id,
            party,
            amount.units,
            payment ? payment->text() : "",
            reduces_price,
            reduced,
            is_refund_undecided(fields, reduced)};
}

GiveUpRefund CardRequests::read_give_up(const JSONRequest& request, SaleId sale,
                                        const std::string& party) const {
    const Fields fields(request.object());
    GiveUpRefund wish{sale, party, fields.at("refund").text()};
    if (!fields.is_set("force")) {
        throw HTTPError({409, "refund_may_arrive"},
                        "Stripe may have this refund, and the guest would get the money twice if "
                        "you return it in another way: look it up there, then send force: true");
    }
    const auto& cases = book().billing().cards().cases_of(sale);
    const auto is_named = [&wish](const CardCase& one) { return one.name() == wish.refund; };
    if (std::none_of(cases.begin(), cases.end(), is_named)) {
        throw HTTPError(404, "the sale has no refund with this id");
    }
    return wish;
}

// Handles a webhook message. Only the ids in it are used, to read those objects from Stripe sooner,
// so messages may arrive out of order or more than once.
Response CardRequests::take_message(const JSONRequest& request) {
    if (!is_signed_by_stripe(request.query("signature").value_or(""), request.body(),
                             courier_.settings().webhook_secret,
                             submitter_.house().host().wall_clock_us() / 1'000'000)) {
        throw bad_request("Stripe-Signature is too old, or does not match STRIPE_WEBHOOK_SECRET");
    }
    const Fields data(Fields(request.object()).at("data"));
    const Field object = data.at("object");
    courier_.poll_now(text_member(object.value, "id"), text_member(object.value, "payment_intent"));
    return JSONResponse(200, {{"received", true}});
}

}  // namespace gavel::auction
