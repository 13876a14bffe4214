#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include "common/base/json_writer.h"
#include "common/runtime/task.h"
#include "services/auction/api/invoices/invoice_context.h"
#include "services/auction/api/submitter.h"
#include "services/auction/cards/card_courier.h"

namespace gavel::auction {

// Throws HTTPError if no Stripe key is configured.
void require_cards(const CardCourier& courier);
// Also throws if the sale does not accept the cards of that key. The book refuses a null sale.
void require_cards_in(const CardCourier& courier, const Sale* sale);
// The error for a test card where only a real one is accepted.
HTTPError test_cards_refused();
// Throws if a test card that the account saves would replace a real one, or give a limit in a real
// sale, or if the house has no rehearsal for it.
void require_place_for_card(const CardCourier& courier, const AuctionBook& book,
                            AccountNumber account);
// A 503 that the gateway passes on without trying another node.
Response stripe_timeout_response();

// A response that has waited for Stripe keeps the headers that it had when its command was logged.
Response with_headers(Response response, const Headers& first);

// The requests that wait for Stripe. The caller has found the sale and the buyer, and checked that
// the client may see the invoice. All functions throw HTTPError. Loop thread only. Borrows the
// submitter and the courier.
class CardRequests {
  public:
    // The page of an order, or for saving a card.
    struct Page {
        SaleId sale = 0;
        std::string party;
        int status = 200;
        std::function<const Checkout*(const Outcome&)> find;  // null if it has ended
        std::function<void(JSONMembers&, const Checkout&)> add_members = {};
    };

    CardRequests(Submitter& submitter, CardCourier& courier)
        : submitter_(submitter), courier_(courier) {}

    // That of the key, whichever sales accept its cards.
    CardMode mode() const;
    const CardCourier& courier() const { return courier_; }

    // The URL to which the guest returns from a card page, from the request's `return_to`. Throws
    // if no Stripe key is configured.
    std::string return_url(const JSONRequest& request) const;
    // Logs the action, and responds with the `url` of its page as soon as Stripe has opened that.
    Task<Response> open_page(JSONRequest request, Action action, Page page);
    Task<Response> checkout(JSONRequest request, SaleId sale, std::string party);
    // Ends when the log has Stripe's state of the buyer's bill, or at the deadline. `with_list`:
    // also reads the refunds and disputes that began at Stripe.
    Task<> check(SaleId sale, std::string party, bool with_list);
    RefundCard read_refund(const JSONRequest& request, const Sale& sale,
                           const std::string& party) const;
    GiveUpRefund read_give_up(const JSONRequest& request, SaleId sale,
                              const std::string& party) const;
    Response take_message(const JSONRequest& request);

  private:
    const AuctionBook& book() const { return submitter_.house().live().book(); }
    std::int64_t chargeable_balance(const StartCheckout& start) const;
    // The response after a round of checkout(); nothing if the buyer has no page to pay on yet.
    // `is_repeated`: the client has used its idempotency key before.
    std::optional<Response> result_of_round(const StartCheckout& start, bool is_repeated) const;
    Response answer_with(const Page& page, const Outcome& outcome,
                         const std::string& refusal) const;

    Submitter& submitter_;
    CardCourier& courier_;
};

}  // namespace gavel::auction
