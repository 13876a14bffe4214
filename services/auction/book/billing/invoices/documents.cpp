#include "services/auction/book/billing/invoices/documents.h"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "services/auction/book/billing/gift_receipts/gift_receipts.h"
#include "services/auction/book/billing/issuing.h"
#include "services/auction/book/guests/in_sale.h"
#include "services/auction/book/sums/delivery.h"
#include "services/auction/book/sums/gifts.h"
#include "services/auction/book/sums/positions.h"

namespace gavel::auction {
namespace {

// Returns the current label of each charged lot. The lookup cannot fail, because a lot stays in the
// ledger even when it loses its buyer.
std::map<AuctionId, LotLabel> labels_of(const Charges& charges, const Ledger& ledger) {
    std::map<AuctionId, LotLabel> labels;
    for (const InvoiceLine& line : charges.lines) {
        if (!is_of_lot(line.kind)) continue;
        labels.try_emplace(line.id, ledger.lots.at(line.id).label);
    }
    return labels;
}

// Returns the positions of the documents in force whose lines `next` changes. A discount amends all
// documents with a positive total.
std::vector<std::uint32_t> amended_by(const Document& next, const std::vector<Document>& earlier) {
    if (next.purpose == Document::Purpose::replacement) return earlier.back().amends;
    std::set<std::pair<bool, std::uint64_t>> changed;
    for (const InvoiceLine& line : next.charges.lines)
        changed.emplace(is_of_lot(line.kind), line.id);
    const auto is_changed = [&changed](const InvoiceLine& line) {
        return changed.contains({is_of_lot(line.kind), line.id});
    };
    const bool has_discount = next.charges.sum_of(LineKind::discount) < 0;
    std::vector<std::uint32_t> amended;
    for (std::size_t i = first_in_force(earlier); i < earlier.size(); ++i) {
        const Charges& charges = earlier[i].charges;
        if (next.purpose == Document::Purpose::cancellation ||
            (has_discount && charges.total() > 0) ||
            std::any_of(charges.lines.begin(), charges.lines.end(), is_changed)) {
            amended.push_back(static_cast<std::uint32_t>(i));
        }
    }
    return amended;
}

// Sets the period of supply. A lot counts as supplied when it ends. A document without lots takes
// the period of the documents that it amends, or otherwise its own date.
void set_supply(Document& next, const Ledger& ledger, const std::vector<Document>& earlier) {
    std::set<std::int64_t> times;
    for (const auto& [id, label] : next.labels) times.insert(ledger.lots.at(id).ended_us);
    if (times.empty()) {
        for (const std::uint32_t i : next.amends) {
            times.insert({earlier[i].first_supply_us, earlier[i].last_supply_us});
        }
        times.erase(0);
    }
    next.first_supply_us = times.empty() ? next.time_us : *times.begin();
    next.last_supply_us = times.empty() ? next.time_us : *times.rbegin();
}

// Fills in all but the number, the charges and the purpose.
void complete_document(Document& next, Sale& sale, const Party& party, Side side,
                       const BillingContext& context) {
    const AccountNumber account = account_named(party.bidder);
    next.time_us = context.unix_us;
    next.labels = labels_of(next.charges, sale.ledger);
    next.profile = keep_profile(sale.ledger, context.settings);
    next.people_version = keep_name(sale, party, context);
    if (!context.has_complete_documents()) return;
    const std::vector<Document>& earlier = party.issued(side);
    next.paddle = paddle_in(&sale, context.accounts, account);
    next.sale_name = sale.details.name;
    next.time_zone = sale.details.time_zone;
    next.amends = amended_by(next, earlier);
    set_supply(next, sale.ledger, earlier);
    if (next.purpose == Document::Purpose::cancellation) {
        next.people_version = earlier.back().people_version;
        next.is_exempt = earlier.back().is_exempt;
        next.exemption = earlier.back().exemption;
    } else if (side == Side::buyer) {
        next.is_exempt = party.is_exempt;
        next.exemption = party.exemption;
    }
}

// A number is assigned in the same step that stores its document, so the numbers have no gaps.
OutcomeCode issue_to(Sale& sale, Party& party, const IssueInvoices& issue,
                     const BillingContext& context) {
    const Side side = issue.side;
    std::vector<Document>& documents = side == Side::buyer ? party.documents : party.statements;
    std::vector<std::pair<Document::Purpose, Charges>> due;
    if (issue.replaces) {
        due.emplace_back(Document::Purpose::cancellation, not_issued({}, party, side));
        if (due.back().second.lines.empty()) return OutcomeCode::nothing_to_replace;
        due.emplace_back(Document::Purpose::replacement,
                         not_issued(position_of(sale, party, side), Party(), side));
    } else {
        due.emplace_back(Document::Purpose::difference,
                         not_issued(position_of(sale, party, side), party, side));
    }
    if (due.back().second.lines.empty()) due.pop_back();
    if (documents.size() + due.size() > limits::max_documents) return OutcomeCode::invoice_full;
    for (auto& [purpose, charges] : due) {
        Document next;
        next.number = context.billing.take_number(sale, side);
        next.charges = std::move(charges);
        next.purpose = purpose;
        complete_document(next, sale, party, side, context);
        documents.push_back(std::move(next));
        party.changed_index = sale.ledger.changed_index = context.index;
    }
    return OutcomeCode::accepted;
}

}  // namespace

Outcome decide(Sale& sale, const IssueInvoices& issue, const BillingContext& context) {
    if (issue.of_receipts) return replace_receipts(sale, issue.party, context);
    auto& parties = sale.ledger.parties;
    const bool is_for_all = issue.party.empty();
    const auto [first, end] = is_for_all ? std::pair(parties.begin(), parties.end())
                                         : parties.equal_range(PartyId::of(issue.party));
    if (issue.replaces && first == end) return {.code = OutcomeCode::nothing_to_replace};
    const bool skips_own = is_for_all && context.has_complete_documents() &&
                           is_clerk(context.accounts, context.caller);
    Outcome outcome{.code = OutcomeCode::accepted};
    std::vector<InvoiceMessage> messages;
    std::vector<InvoiceMessage> receipts;
    for (auto entry = first; entry != end; ++entry) {
        Party& party = entry->second;
        if (skips_own && party.bidder == context.caller) continue;
        if (is_for_all && issue.side == Side::buyer &&
            is_bill_incomplete(delivery_state(sale, party))) {
            continue;
        }
        const std::vector<Document>& documents = party.issued(issue.side);
        const std::size_t before = documents.size();
        const OutcomeCode code = issue_to(sale, party, issue, context);
        if (!is_for_all) outcome.code = code;
        for (std::size_t i = before; i < documents.size(); ++i) {
            messages.push_back(
                message_about(party, documents[i].number, documents[i].charges.total()));
        }
        if (documents.size() > before && context.has_complete_documents() &&
            !sale.ledger.issues_receipts && has_prepaid_gift(sale, party)) {
            receipts.push_back(
                message_about(party, documents.back().number, gift_of_format_21(sale, party)));
        }
    }
    outcome.affected = static_cast<std::uint32_t>(messages.size());
    if (issue.side == Side::buyer) {
        queue_messages(Notice::Kind::invoice_issued, sale, std::move(messages), context);
        queue_messages(Notice::Kind::gift_receipt, sale, std::move(receipts), context);
    }
    return outcome;
}

OutcomeCode issue_due(Sale& sale, const PartyId& id, const BillingContext& context, Side side) {
    if (!sale.ledger.parties.contains(id)) return OutcomeCode::accepted;
    return decide(sale, IssueInvoices{sale.id, sale.ledger.party(id).bidder, side}, context).code;
}

bool may_issue_unasked(const BillingContext& context) {
    return !context.records_found_money() && !context.restore.is_waiting &&
           !context.restore.awaits_numbers;
}

Outcome decide(const SkipInvoiceNumbers& skip, const BillingContext& context) {
    context.billing.skip_through(skip.last);
    context.restore.awaits_numbers = false;
    return {.code = OutcomeCode::accepted};
}

}  // namespace gavel::auction
