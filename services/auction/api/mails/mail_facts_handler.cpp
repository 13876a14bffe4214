#include <algorithm>
#include <map>
#include <nlohmann/json.hpp>
#include <utility>
#include <vector>

#include "common/base/json.h"
#include "services/auction/api/house_tasks.h"
#include "services/auction/api/sales/sale_object.h"
#include "services/auction/api/subject_handler.h"
#include "services/auction/book/sums/allocation.h"
#include "services/auction/book/sums/positions.h"
#include "services/auction/book/sums/purchases.h"
#include "services/auction/book/sums/reductions.h"
#include "services/auction/house/auction_house.h"
#include "services/contract/input.h"

namespace gavel::auction {
namespace {

using nlohmann::json;

// The bills of all accounts of one person.
using MailedBills = std::vector<const Party*>;

std::int64_t seats_on_lines(const Sale& sale, const std::vector<InvoiceLine>& lines) {
    std::int64_t seats = 0;
    for (const InvoiceLine& line : lines) {
        if (line.order == 0) continue;
        const Order& order = sale.ledger.order(line.order);
        if (sale.items.at(order.item).details.admits) seats += order.standing_seats();
    }
    return seats;
}

// As an invoice has them, but only the rates that add something.
json taxes_in(const Sale& sale, std::map<Percent, TaxSum> taxes) {
    std::erase_if(taxes, [](const auto& rate) { return rate.second.tax == 0; });
    std::string text;
    SaleObject(text, sale).taxes(taxes);
    return parse_json(text).at("taxes");
}

// The facts about the standing orders that `is_meant` selects. A mail with a ticket states all
// seats of the buyer, since her QR code admits all of them.
json order_facts(const Sale& sale, const MailedBills& bills, const auto& is_meant) {
    std::vector<InvoiceLine> lines;
    std::vector<std::string> texts;
    std::vector<std::size_t> gifts;  // positions in `texts`
    std::int64_t all_seats = 0;
    Units balance = 0;
    Units open = 0;
    const auto counts = [&](OrderId id) {
        return id != 0 && is_meant(id) && sale.ledger.order(id).standing_quantity() != 0;
    };
    for (const Party* const bill : bills) {
        all_seats += seats_on_lines(sale, bill->free_lines);
        balance += balance_of(sale, *bill);
        for (const Allocation::Line& line : allocation_of(sale, *bill).lines) {
            if (counts(line.order) && !line.is_paid()) open += line.open;
        }
        const Charges position = position_of(sale, *bill);
        for (const InvoiceLine& line : position.lines) {
            const InvoiceLine* const reduced = find_reduced(bill->free_lines, line.reduces);
            if (!counts((reduced != nullptr ? *reduced : line).order)) continue;
            lines.push_back(line);
            if (reduced != nullptr) continue;
            const Order& order = sale.ledger.order(line.order);
            if (line.kind == LineKind::gift) gifts.push_back(texts.size());
            texts.push_back(order.returned == 0 ? line.text
                                                : times_text(order.standing_quantity()) +
                                                      sale.items.at(order.item).details.name);
        }
    }
    const Charges charges = with_tax(lines, sale.details.currency.smallest_units());
    const Units total = charges.total();
    const auto is_gift = [](const InvoiceLine& line) { return line.kind == LineKind::gift; };
    return {{"lines", texts},
            {"gift_lines", gifts},
            {"seats", seats_on_lines(sale, lines) == 0 ? 0 : all_seats},
            {"taxes", taxes_in(sale, charges.taxes)},
            {"total_units", static_cast<std::int64_t>(total)},
            {"due_units",
             static_cast<std::int64_t>(std::max<Units>(std::min({balance, open, total}), 0))},
            {"is_gift", std::ranges::all_of(lines, is_gift)}};
}

// Null if all of the purchase has been voided or returned.
json purchase_facts(const Sale& sale, const MailedBills& bills, std::uint64_t order) {
    if (order == 0 || order > sale.ledger.orders.size()) return nullptr;
    const OrderId purchase = purchase_of(sale.ledger, static_cast<OrderId>(order));
    const json facts = order_facts(
        sale, bills, [&](OrderId id) { return purchase_of(sale.ledger, id) == purchase; });
    return facts.at("lines").empty() ? json() : facts;
}

json ticket_facts(const Sale& sale, const MailedBills& bills) {
    return order_facts(sale, bills, [&sale](OrderId id) {
        return sale.items.at(sale.ledger.order(id).item).details.admits;
    });
}

// Null if the desk has undone the refund before it was mailed. A notice from before format 35 has
// only the refund's amount, and not its id.
json refund_facts(const Sale& sale, const MailedBills& bills, const Notice& notice) {
    bool is_due = notice.kind == Notice::Kind::refund_corrected;
    std::int64_t seats = 0;
    for (const Party* const bill : bills) {
        for (std::size_t i = 0; i < bill->payments.size(); ++i) {
            const Payment& one = bill->payments[i];
            const bool is_meant = notice.number != 0
                                      ? bill->id_of_entry(Side::buyer, i) == notice.number
                                      : one.units == -notice.amount.units;
            is_due = is_due || (is_meant && one.stands());
        }
        seats += seats_on_lines(sale, bill->free_lines);
    }
    return is_due ? json{{"seats", seats}} : json();
}

// Null if the book no longer keeps the text. If two recipients were merged while their mails
// waited, only the first of them gets the mail.
json announcement_facts(const AuctionBook& book, const Notice& notice) {
    const auto entries = std::ranges::equal_range(book.messages().all(), notice.number, {},
                                                  &MessageTable::Messages::index);
    if (entries.empty()) return nullptr;
    json facts{{"subject", entries.front().subject}, {"text", entries.front().text}};
    const Person person = book.accounts().person(account_named(notice.recipient));
    if (!person.has_several_numbers()) return facts;
    for (const auto& entry : entries) {
        for (const InvoiceMessage& message : entry.invoices) {
            if (person.is(message.buyer)) return message.buyer == notice.recipient ? facts : json();
        }
    }
    return nullptr;
}

json facts_for_mail(const AuctionBook& book, const Sale& sale, const Notice& notice) {
    if (Notice::is_announcement(notice.kind)) return announcement_facts(book, notice);
    MailedBills bills;
    for (const AccountNumber number : book.accounts().numbers_of(account_named(notice.recipient))) {
        bills.push_back(&sale.ledger.party({number}));
    }
    if (notice.kind == Notice::Kind::ticket) return ticket_facts(sale, bills);
    const bool is_about_refund = notice.kind == Notice::Kind::tickets_refunded ||
                                 notice.kind == Notice::Kind::refund_corrected;
    return is_about_refund ? refund_facts(sale, bills, notice)
                           : purchase_facts(sale, bills, notice.number);
}

// What the accounts service needs to write the mail for a notice, at the time of sending. Amounts
// are in units of Money. The status is 404 if the mail is no longer due.
//
//     GET /sales/ID/mail_facts?kind=&account=&number=&units=
//
//     a purchase         {lines, seats, total_units, due_units, is_gift}
//     a refund           {seats}: those that the buyer has left
//     an announcement    {subject, text}
class MailFactsHandler : public SubjectHandler {
  public:
    explicit MailFactsHandler(const Parts& parts) : SubjectHandler(parts) {
        route("GET", "/sales/<sale_id>/mail_facts", internal(AnsweredBy::any_node),
              &MailFactsHandler::read_facts);
    }

  private:
    Task<Response> read_facts(JSONRequest request) {
        require_from_service(request);
        const auto number = [&request](const char* name, std::uint64_t most) {
            return request.query_number(name, most).value_or(0);
        };
        Notice notice;
        notice.kind = static_cast<Notice::Kind>(number("kind", UINT8_MAX));
        notice.sale_id = parse_id(request.path_parameter("sale_id")).value_or(0);
        notice.recipient = name_of_account(number("account", limits::max_accounts));
        notice.number = number("number", INT64_MAX);
        notice.amount.units = static_cast<std::int64_t>(number("units", INT64_MAX));
        const LedgerRead read = co_await read_sale(house_, notice.sale_id);
        const json facts = facts_for_mail(book(), read.sale(), notice);
        if (facts.is_null()) throw HTTPError(404, "no such mail is due");
        co_return JSONResponse(200, facts);
    }
};

}  // namespace

std::unique_ptr<SubjectHandler> mail_facts_handler(const SubjectHandler::Parts& parts) {
    return std::make_unique<MailFactsHandler>(parts);
}

}  // namespace gavel::auction
