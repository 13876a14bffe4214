#include "services/auction/api/cards/card_requests.h"

#include <algorithm>
#include <utility>

#include "common/base/json.h"
#include "common/http/client/cluster_service_client.h"
#include "common/http/client/forwarding.h"
#include "common/http/invalid_field.h"
#include "services/auction/api/answers.h"
#include "services/auction/api/invoices/reduced_line.h"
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
    std::string path = given ? given->text(limits::max_return_path_bytes) : "/";
    const auto is_plain = [](char c) { return c > ' ' && c <= '~'; };
    if (path.starts_with('/') && std::all_of(path.begin(), path.end(), is_plain)) return path;
    throw invalid_field("return_to",
                        "return_to must be a path of the dashboard in ASCII, like /#/mine");
}

void refuse_as_stripe(const std::string& refusal) {
    if (refusal.starts_with("amount_too_")) throw unfit_for_cards();
    if (refusal.empty()) return;
    throw HTTPError({409, "card_refused"},
                    "Stripe refuses the house's request (" + refusal + "): pay at the desk");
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

void submit_or_refuse(const CardRequests::Submit& submit, const Responder& logged) {
    try {
        submit(logged);
    } catch (const HTTPError& error) {
        logged(JSONResponse::error(error));
    }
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

CardMode CardRequests::mode() const {
    if (!courier_.is_on()) return CardMode::off;
    return courier_.settings().is_live() ? CardMode::live : CardMode::test;
}

std::int64_t CardRequests::chargeable_balance(const StartCheckout& start) const {
    const Sale* const sale = submitter_.house().live().book().sales().find(start.sale_id);
    if (sale == nullptr) throw HTTPError(404, no_sale_message);
    if (sale->details.is_rehearsal)
        throw HTTPError({409, "rehearsal"}, "a rehearsal charges no card");
    const Units balance = balance_of(*sale, sale->ledger.party(PartyId::of(start.party)));
    if (balance <= 0) throw HTTPError({409, "nothing_to_pay"}, "the invoice has no open balance");
    if (!StripeAmounts(sale->details.currency).can_charge(balance)) throw unfit_for_cards();
    return static_cast<std::int64_t>(balance);
}

std::string CardRequests::return_url(const JSONRequest& request) const {
    const std::string path = read_return_path(Fields(request.object()));
    require_cards(courier_);
    return courier_.settings().public_url + path;
}

void CardRequests::open_page(const JSONRequest& request, Action action, const Page& page,
                             const Responder& respond) {
    const auto accepted = std::make_shared<Outcome>();
    const auto render = [accepted](const Outcome& outcome) -> Response {
        *accepted = outcome;
        if (outcome.code != OutcomeCode::accepted) return answer_for(outcome, nullptr, 200, true);
        return JSONResponse::rendered(200, "{}");
    };
    const Responder logged(
        lifetime_.guard([=, this, until_us = courier_.deadline()](Response first) {
            if (first.status != 200) return respond(std::move(first));
            const auto answer = [=, this, headers = first.headers](const std::string& refusal) {
                respond(with_headers(answer_with(page, *accepted, refusal), headers));
            };
            courier_.attend(page.sale, page.party, false, until_us, lifetime_.guard(answer));
        }));
    submit_or_refuse(
        [&](const Responder& then) { submitter_.submit(request, std::move(action), render, then); },
        logged);
}

Response CardRequests::answer_with(const Page& page, const Outcome& outcome,
                                   const std::string& refusal) const {
    const Checkout* const checkout = page.find(outcome);
    if (checkout == nullptr || !checkout->is_offered()) {
        try {
            refuse_as_stripe(refusal);
        } catch (const HTTPError& error) {
            return JSONResponse::error(error);
        }
        return JSONResponse::error(page_has_ended());
    }
    if (checkout->url.empty()) return stripe_timeout_response();
    std::string body = "{";
    JSONMembers members(body);
    if (page.add_members) page.add_members(members, *checkout);
    members.text("url", checkout->url);
    members.flag("test_mode", mode() == CardMode::test);
    return JSONResponse::rendered(page.status, body + '}');
}

void CardRequests::checkout(const JSONRequest& request, SaleId sale, const std::string& party,
                            const Responder& respond) {
    StartCheckout start{sale, party, 0, return_url(request), mode() == CardMode::live};
    start.balance_units = chargeable_balance(start);
    const AuctionBook& book = submitter_.house().live().book();
    if (book.billing().cards().has_mismatch(sale, book.accounts().person(party))) {
        throw HTTPError({409, "card_mismatch"},
                        "a card payment for this invoice is not recorded yet: ask at the desk");
    }
    start_round({request.caller(), std::move(start), courier_.deadline(), respond}, &request);
}

void CardRequests::start_round(Attempt attempt, const JSONRequest* request) {
    ++attempt.rounds;
    if (attempt.is_repeated) return await_page(attempt);
    const auto render = [](const Outcome& outcome) -> Response {
        if (outcome.code == OutcomeCode::accepted || outcome.code == OutcomeCode::changed) {
            return JSONResponse::rendered(200, "{}");
        }
        return answer_for(outcome, nullptr, 200, true);
    };
    const Responder logged(lifetime_.guard([this, attempt](Response answer) mutable {
        if (answer.status != 200) return attempt.respond(std::move(answer));
        attempt.is_repeated = answer.headers.find(replayed_header).has_value();
        await_page(attempt);
    }));
    const auto submit = [&](const Responder& then) {
        submitter_.submit(attempt.caller, request, attempt.start, render, then);
    };
    submit_or_refuse(submit, logged);
}

void CardRequests::await_page(const Attempt& attempt) {
    courier_.attend(attempt.start.sale_id, attempt.start.party, false, attempt.deadline_us,
                    lifetime_.guard(std::bind_front(&CardRequests::end_round, this, attempt)));
}

Response CardRequests::page_for(const Attempt& attempt, const Checkout& page) const {
    Response response =
        JSONResponse(200, {{"url", page.url}, {"test_mode", mode() == CardMode::test}});
    if (attempt.is_repeated) response.headers.set(replayed_header, "true");
    return response;
}

void CardRequests::end_round(Attempt attempt, const std::string& refusal) {
    try {
        refuse_as_stripe(refusal);
        AuctionHouse& house = submitter_.house();
        attempt.start.balance_units = chargeable_balance(attempt.start);
        const CardTable& cards = house.live().book().billing().cards();
        const Checkout* const page = cards.checkout_for(attempt.start);
        const Sale& sale = *house.live().book().sales().find(attempt.start.sale_id);
        if (sale.ledger.party(PartyId::of(attempt.start.party)).has_pending_charge()) {
            return attempt.respond(
                answer_for({.code = OutcomeCode::charge_pending}, nullptr, 200, true));
        }
        if (page == nullptr && attempt.is_repeated) throw page_has_ended();
        if (page != nullptr && !page->url.empty() &&
            !cards.may_have_lost_page(sale.id,
                                      house.live().book().accounts().person(attempt.start.party))) {
            return attempt.respond(page_for(attempt, *page));
        }
        if (attempt.rounds < checkout_rounds && house.scheduler().now_us() < attempt.deadline_us) {
            return start_round(attempt, nullptr);
        }
        attempt.respond(stripe_timeout_response());
    } catch (const HTTPError& error) {
        attempt.respond(JSONResponse::error(error));
    }
}

void CardRequests::check(SaleId sale, const std::string& party, bool with_list,
                         const Invoice& invoice, const Responder& respond) {
    courier_.attend(
        sale, party, with_list, courier_.deadline(),
        // NOLINTNEXTLINE(clang-analyzer-cplusplus.NewDeleteLeaks): std::function frees its copy
        lifetime_.guard([invoice, respond](const std::string&) { respond(invoice()); }));
}

RefundCard CardRequests::read_refund(const JSONRequest& request, const Sale& sale,
                                     const std::string& party) const {
    const Fields fields(request.object());
    const Money amount = fields.at("amount").money();
    const auto payment = fields.find("payment");
    const ReducedLine reduced = read_reduced_line(fields);
    const bool reduces_price = read_reduce_price(fields, reduced);
    require_cards(courier_);
    const Currency& currency = sale.details.currency;
    if (currency.can_express(amount) && !StripeAmounts(currency).can_express(amount.units)) {
        throw unfit_for_cards();
    }
    return {sale.id,       party,
            amount.units,  payment ? payment->text(limits::max_provider_id_bytes) : "",
            reduces_price, reduced};
}

void CardRequests::refund(const RefundCard& wish, const Submit& submit, const Invoice& invoice,
                          const Responder& respond) {
    // NOLINTNEXTLINE(clang-analyzer-cplusplus.NewDeleteLeaks): the Responder frees its copy
    const Responder after_log(lifetime_.guard([this, wish, invoice, respond](Response logged) {
        if (logged.status != 200) return respond(std::move(logged));
        const auto with_first_headers = [invoice, first = logged.headers] {
            return with_headers(invoice(), first);
        };
        check(wish.sale_id, wish.party, false, with_first_headers, respond);
    }));
    submit_or_refuse(submit, after_log);
}

GiveUpRefund CardRequests::read_give_up(const JSONRequest& request, SaleId sale,
                                        const std::string& party) const {
    const Fields fields(request.object());
    GiveUpRefund wish{sale, party, fields.at("refund").text(limits::max_provider_id_bytes)};
    const auto force = fields.find("force");
    if (!force || !force->flag()) {
        throw HTTPError({409, "refund_may_arrive"},
                        "Stripe may have this refund, and the guest would get the money twice if "
                        "you return it in another way: look it up there, then send force: true");
    }
    const auto& cases = submitter_.house().live().book().billing().cards().cases_of(sale);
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
