#include <string>

#include "services/auction/api/gifts/gift_json.h"
#include "services/auction/api/invoices/invoice_routes.h"
#include "services/auction/api/object_response.h"

namespace gavel::auction {
namespace {

constexpr Paper giver_paper{
    "giver", Side::buyer, &is_giver,
    [](std::string& out, const Sale& sale, const Party& buyer, const InvoiceContext& context,
       Detail) { append_giver(out, sale, buyer, context); }};

// Gift receipts, and the list of givers.
class GiftsHandler : public InvoiceRoutes {
  public:
    explicit GiftsHandler(const Parts& parts) : InvoiceRoutes(parts) {
        const std::string invoice = "/sales/<sale_id>/invoices/<party>";
        route("GET", invoice + "/gift_receipt", internal(AnsweredBy::any_node),
              &GiftsHandler::read_gift_receipt);
        route("POST", invoice + "/gift_receipt/replace", internal(AnsweredBy::leader),
              &GiftsHandler::replace_gift_receipt);
        route("GET", "/sales/<sale_id>/givers", internal(AnsweredBy::any_node),
              &GiftsHandler::list_givers);
        read_ledger_before_routes();
    }

  private:
    Response read_gift_receipt(const JSONRequest& request) {
        const std::string named = party_in_path(request);
        const Sale& sale = sale_in(request);
        const PartyId id = PartyId::of(owner_of_positions(sale, named, Side::buyer));
        const Party& buyer = sale.ledger.party(id);
        // When a receipt is mailed, `mailed` is its number. In a notice from before format 22, it
        // is the number of an invoice instead.
        const std::uint64_t mailed = request.query_number("mailed", UINT64_MAX).value_or(0);
        return object_response(200, [&](JSONObject& out) {
            std::string& receipt = out.begin("gift_receipt");
            const InvoiceContext context = invoice_context("", origin_of_reader(request));
            if (append_gift_receipt(receipt, sale, id.account, mailed, context)) return;
            if (!buyer.has_invoice() || balance_of(sale, buyer) > 0) {
                throw HTTPError({409, "not_settled"}, "a gift receipt needs a paid invoice");
            }
            append_gift_summary(receipt, sale, buyer, context);
        });
    }

    void replace_gift_receipt(const JSONRequest& request, const Responder& respond) {
        issue_for_party(request, invoice_paper, /*replaces=*/true, /*of_receipts=*/true, respond);
    }

    // The list contains e-mail addresses, so auditors may not read it.
    Response list_givers(const JSONRequest& request) {
        require(AccessMode::accounts, Right::desk, account_of(request), Relation::nobody);
        return list_papers(request, giver_paper);
    }
};

}  // namespace

std::unique_ptr<SubjectHandler> gifts_handler(const SubjectHandler::Parts& parts) {
    return std::make_unique<GiftsHandler>(parts);
}

}  // namespace gavel::auction
