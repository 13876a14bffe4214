#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "services/auction/api/invoices/invoice_json.h"
#include "services/auction/api/subject_handler.h"
#include "services/auction/book/persons/moved_lines.h"

namespace gavel::auction {

// An invoice, a statement, or a row of the list of givers.
struct Paper {
    const char* name;
    Side side;
    bool (*exists)(const Sale&, const Party&);
    decltype(&append_invoice) append;

    std::string plural() const { return std::string(name) + 's'; }
};
inline constexpr Paper invoice_paper{
    "invoice", Side::buyer, [](const Sale&, const Party& party) { return party.has_invoice(); },
    &append_invoice};
inline constexpr Paper statement_paper{
    "statement", Side::consignor,
    [](const Sale&, const Party& party) { return party.has_statement(); }, &append_statement};

// What the handlers of invoices, payments, card payments and gift receipts have in common.
class InvoiceRoutes : public SubjectHandler {
  protected:
    explicit InvoiceRoutes(const Parts& parts) : SubjectHandler(parts) {}

    // Makes the routes that exist so far wait for the ledger of the sale in their path. A subclass
    // calls this at the end of its constructor.
    void read_ledger_before_routes();

    const Sale* find_sale(SaleId id) const;
    const Sale& sale_in(const JSONRequest& request) const;
    // `reader` is the result of origin_of_reader().
    InvoiceContext invoice_context(std::string only = "", std::uint64_t reader = 0) const;

    // Like caller_of(), but throws HTTPError 401 if the caller is anonymous.
    CallingAccount account_of(const JSONRequest& request) const;
    // The origin (contract/person.h) of the caller, or of the address to which the house mails.
    std::uint64_t origin_of_reader(const JSONRequest& request) const;
    // Handlers call this before they look up the buyer, so an error does not reveal who has bought.
    void require_staff_or_own(const JSONRequest& request) const;

    std::string party_in(const JSONRequest& request) const;
    std::string party_in_path(const JSONRequest& request) const;
    // Returns the party with this key (party_key.h). A number means an account, unless the caller
    // is staff and the ledger knows that number only as a free name.
    std::string party_named(const JSONRequest& request, const std::string& text) const;
    // The buyer or consignor with this name, spelled as in the lots, also if these are still open.
    std::optional<std::string> find_party(const Sale& sale, const std::string& name) const;
    // A bank transfer may carry the reference of a merged account, so a write is redirected to the
    // holder once the positions of the invoice or statement have moved there.
    std::string redirected(const JSONRequest& request, const std::string& named) const;
    // The party itself, or its holder if a merge has moved its positions.
    std::string owner_of_positions(const Sale& sale, const std::string& named, Side side) const;

    Response answer(const Paper& paper, SaleId id, const std::string& bidder,
                    std::uint64_t reader) const;
    // Sends the list in pieces. The book may change between two pieces.
    Response list_papers(const JSONRequest& request, const Paper& paper) const;
    // The response to a repeated request shows the current state of the invoice or statement.
    Response answer_to_write(const Paper& paper, SaleId id, const std::string& bidder,
                             const Outcome& outcome, std::uint64_t reader = 0) const;
    // Issues or replaces the documents of the party in the path.
    void issue_for_party(const JSONRequest& request, const Paper& paper, bool replaces,
                         bool of_receipts, const Responder& respond);

    void submit(const JSONRequest& request, const Paper& paper, const OnLedger auto& action,
                const Responder& respond) {
        const auto render = [this, &paper, id = action.sale_id, bidder = action.party,
                             reader = origin_of_reader(request)](const Outcome& outcome) {
            return answer_to_write(paper, id, bidder, outcome, reader);
        };
        submitter_.submit(request, with_owner_of_line(request, action), render, respond);
    }

    // An action on a line of a merged account keeps that account's number, so that the book can
    // follow the line (persons/moved_lines.h). A reduction with an id that this account never had
    // means the holder's line.
    template <OnLedger T>
    T with_owner_of_line(const JSONRequest& request, T action) const {
        const std::uint64_t* const line = named_line(action);
        if (line == nullptr) return action;
        const std::string named = party_in_path(request);
        const Party& party = sale_in(request).ledger.party(PartyId::of(named));
        if (request.method() == "DELETE" || *line <= party.last_free_line) action.party = named;
        return action;
    }

  private:
    // A read waits until this node has the records of all people, so that no document is shown
    // without a name that is still being copied here.
    Task<Response> answer_with_ledger(JSONRequest request, const Router::Route* next) const;
};

}  // namespace gavel::auction
