#include "services/accounts/delivery/draft.h"

#include <cmath>
#include <utility>

#include "common/http/response.h"
#include "common/http/url.h"
#include "services/accounts/mails/bill_text.h"
#include "services/accounts/mails/event_mails.h"
#include "services/contract/input.h"
#include "services/contract/person.h"

namespace gavel::accounts {
namespace {

using nlohmann::json;

// If an offer for the lot was accepted, its price takes precedence over the highest bid.
Money price_in(const json& auction) {
    const json settlement = auction.value("settlement", json::object());
    return read_money(settlement.value("price", auction.at("current_bid")), "price");
}

// Does not use read_money(), since a sum may be 0 or exceed the limit for a single amount.
Money money_of_sum(const json& sum) {
    return {std::llround(sum.get<double>() * Money::units_per_whole)};
}

MailedLot::Standing standing_in(const json& auction, const Holder& bidder) {
    using Standing = MailedLot::Standing;
    const std::string leader = text_member(auction, "highest_bidder");
    if (auction.at("status") != "OPEN") {
        const std::string winner =
            auction.contains("outcome") ? text_member(auction, "winner") : leader;
        const json settlement = auction.value("settlement", json::object());
        if (bidder.is(settlement.value("winner", winner))) return Standing::has_won;
        return settlement.contains("winner") ? Standing::passed_on : Standing::owes_nothing;
    }
    if (!bidder.is(leader)) return Standing::trails;
    for (const json& correction : auction.value("corrections", json::array())) {
        if (bidder.is(text_member(correction, "shown_maximum_of"))) return Standing::leads_again;
    }
    return Standing::leads;
}

// A person can turn off news about lots and sales, but not mails about her tickets, or about what
// she owes or has paid.
bool can_be_turned_off(Notice::Kind kind) {
    using Kind = Notice::Kind;
    switch (kind) {
        case Kind::won:
        case Kind::outbid:
        case Kind::lost:
        case Kind::unsold:
        case Kind::created:
        case Kind::bid:
        case Kind::extended:
        case Kind::prolonged:
        case Kind::offered:
        case Kind::corrected:
        case Kind::guest_announcement:
        case Kind::invitation: break;
        case Kind::unpaid:
        case Kind::invoice_issued:
        case Kind::invoice_paid:
        case Kind::gift_receipt:
        case Kind::order_placed:
        case Kind::order_voided:
        case Kind::order_paid:
        case Kind::refund_recorded:
        case Kind::refund_reversed:
        case Kind::dispute_opened:
        case Kind::dispute_won:
        case Kind::dispute_lost:
        case Kind::parcel_sent:
        case Kind::purchase_placed:
        case Kind::tickets_refunded:
        case Kind::payment_received:
        case Kind::payment_undone:
        case Kind::refund_corrected:
        case Kind::ticket:
        case Kind::ticket_announcement:
        case Kind::charge_succeeded:
        case Kind::charge_failed: return false;
    }
    return true;
}

std::string sale_path(std::uint64_t sale_id) {
    return "/sales/" + std::to_string(sale_id);
}

std::string invoice_path(std::uint64_t sale_id, AccountNumber buyer) {
    return sale_path(sale_id) + "/invoices/" + std::to_string(buyer);
}

// The query that reads a bill for a mail. If only the desk has typed the recipient's address, the
// bill lacks the postal address and the card's digits.
std::string query_for(const Holder& recipient) {
    const std::uint64_t origin =
        origin_of(recipient.person, email_identity(recipient.text("email")), recipient.account);
    return "?level=linearizable" + (origin == 0 ? "" : "&origin=" + std::to_string(origin));
}

}  // namespace

std::string address_for(Notice::Kind kind, const Holder& holder) {
    return can_be_turned_off(kind) ? holder.address_for_messages() : holder.text("email");
}

Draft::Draft(Directory& directory, const json& request, bool is_push)
    : directory_(directory), id_(text_member(request, "id")), is_push_(is_push) {
    try {
        addressed_ = request.at("account");
        kind_ = request.at("kind");
        for (const json& stored : request.at("notices")) {
            Notice notice;
            notice.kind = kind_;
            read_subject(stored.at("auction_id"), text_member(stored, "reason"), notice);
            if (notice.is_about_invoice()) {
                sales_.insert(notice.sale_id);
                numbers_.insert(notice.undone ? notice.undone->id : notice.number);
                sum_ = {stored.value("amount_units", std::int64_t{0})};
            } else {
                amounts_[notice.auction_id] = {stored.at("amount_units")};
            }
            if (notice.reason == Notice::Reason::result_changed)
                new_results_.insert(notice.auction_id);
        }
        for (json part : request.value("enclosed", json::array())) {
            part["account"] = addressed_;
            enclosed_.emplace_back(directory, part, is_push);
        }
    } catch (const json::exception&) {
        throw bad_request("a mail needs id, account, kind and notices");
    }
}

Task<> Draft::collect(Holder holder) {
    holder_ = std::move(holder);
    co_await read_own_content();
    for (Draft& part : enclosed_) co_await part.collect(holder_);
    enclosed_.remove_if([](const Draft& part) { return part.is_empty(); });
}

Task<> Draft::read_own_content() {
    if (Notice::is_about_event(kind_)) return read_event();
    if (Notice::is_about_card(kind_)) return read_card_payment();
    if (Notice::is_about_payment(kind_)) return read_payment();
    if (kind_ == Notice::Kind::unpaid) return read_debts();
    if (kind_ == Notice::Kind::invoice_issued) return read_invoices();
    if (kind_ == Notice::Kind::gift_receipt) return read_gift_receipts();
    if (kind_ == Notice::Kind::invitation) return read_invitation();
    if (kind_ == Notice::Kind::parcel_sent) return read_parcel();
    return read_lots();
}

std::vector<MailedLot> Draft::lots() const {
    std::vector<MailedLot> all = debts_;
    for (const auto& [auction_id, lot] : lots_) all.push_back(lot);
    return all;
}

// If the draft's own notice is outdated, the first enclosed one takes its place.
Mail Draft::mail(const Letterhead& head, const std::string& link_secret,
                 std::int64_t unix_us) const {
    const Draft& first = has_own_content() ? *this : enclosed_.front();
    Enclosure enclosure;
    for (const Draft& part : enclosed_) {
        if (&part != &first) enclosure.add(head, part.kind_, part.papers_.front());
    }
    return first.own_mail(head, link_secret, unix_us, enclosure);
}

Mail Draft::own_mail(const Letterhead& head, const std::string& link_secret, std::int64_t unix_us,
                     const Enclosure& enclosure) const {
    const std::string key = can_be_turned_off(kind_) ? holder_.text("key") : "";
    if (!event_.is_null()) {
        const MailText papers =
            enclosure.payment.empty() ? enclosure.text : '\n' + enclosure.payment + enclosure.text;
        return event_mail(head, {kind_, sum_, event_, papers_.front(), holder_.account,
                                 holder_.text("name"), link_secret, key, unix_us, papers});
    }
    if (Notice::is_about_card(kind_)) {
        return card_mail(head, kind_, papers_.front(), link_secret, enclosure);
    }
    if (Notice::is_about_payment(kind_)) {
        return bill_payment_mail(head, papers_.front(), link_secret, enclosure);
    }
    if (kind_ == Notice::Kind::invoice_issued) {
        return invoices_mail(head, papers_, link_secret, key, enclosure);
    }
    if (const auto all = lots(); !all.empty()) return lots_mail(head, kind_, all, link_secret, key);
    const auto papers_mail = kind_ == Notice::Kind::gift_receipt ? &gift_receipts_mail
                             : kind_ == Notice::Kind::invitation ? &invitation_mail
                                                                 : &parcel_mail;
    return papers_mail(head, papers_, link_secret, key);
}

// ---- Lots --------------------------------------------------------------------------------------

Task<> Draft::read_lots() {
    std::map<std::uint64_t, Task<json>> requests;  // all lots are requested at once
    for (const auto& lot : amounts_) {
        const std::string path = "/auctions/" + std::to_string(lot.first);
        requests.emplace(lot.first, directory_.get(path + "?level=linearizable"));
    }
    for (const auto& request : requests) {
        const json answer = co_await request.second;
        add_lot(request.first, answer.at("auction"));
    }
    for (const auto& sale : lots_in_sales_) co_await read_sale_of(sale.first, sale.second);
    for (const auto& sale : won_in_sales_) co_await read_cost_of(sale.first, sale.second);
    if (kind_ == Notice::Kind::offered) co_await read_offers();
    if (kind_ != Notice::Kind::corrected) co_return;
    for (const auto& sale : lots_in_sales_) co_await read_credit(sale.first, sale.second.front());
}

void Draft::add_lot(std::uint64_t auction_id, const json& auction) {
    const bool is_about_bidding = kind_ == Notice::Kind::outbid || kind_ == Notice::Kind::prolonged;
    const bool leads = holder_.is(text_member(auction, "highest_bidder"));
    if (is_about_bidding && (leads || auction.at("status") != "OPEN")) return;
    const json corrections = auction.value("corrections", json::array());
    const bool is_corrected =
        kind_ == Notice::Kind::corrected || (kind_ == Notice::Kind::won && !corrections.empty());
    const MailedLot::Standing standing = standing_in(auction, holder_);
    const bool has_won = standing == MailedLot::Standing::has_won;
    // An undo can discard a copy of a live lot. Its buyer may already have been mailed about the
    // win, so the correction is sent although the lot is discarded.
    const bool is_voided_copy = kind_ == Notice::Kind::corrected && auction.contains("live") &&
                                !corrections.empty() &&
                                corrections.back().at("kind") == "void_result";
    if ((auction.contains("discarded") && !is_voided_copy) ||
        (kind_ == Notice::Kind::won && !has_won &&
         (is_corrected || standing == MailedLot::Standing::passed_on)))
        return;
    const std::string outcome = kind_ == Notice::Kind::lost ? text_member(auction, "outcome") : "";
    if (outcome == "SOLD" && has_won) return;
    const bool is_mailed_win = kind_ == Notice::Kind::won && !is_push_;
    if (is_mailed_win && auction.contains("sale_id")) {
        won_in_sales_[text_member(auction, "sale_id")].push_back(auction_id);
    }
    const json end = auction.value("closing_time", json());
    const bool has_new_result = new_results_.contains(auction_id);
    const bool needs_sale = is_mailed_win || has_new_result || kind_ == Notice::Kind::offered ||
                            (is_about_bidding && end.is_number());
    if (needs_sale && auction.contains("sale_id")) {
        lots_in_sales_[text_member(auction, "sale_id")].push_back(auction_id);
    }
    lots_[auction_id] = {
        auction_id,
        auction.at("name"),
        is_about_bidding || is_corrected ? price_in(auction) : amounts_.at(auction_id),
        text_member(auction, "currency"),
        end.is_number() ? static_cast<std::int64_t>(end.get<double>()) : 0,
        standing};
    lots_[auction_id].units = auction.value("units", std::int64_t{1});
    lots_[auction_id].may_be_paid = has_new_result && !has_won && !auction.contains("sale_id");
    if (outcome != "UNSOLD" && outcome != "SOLD") return;
    const bool has_no_hammer = auction.contains("live") && auction.value("reserve_met", true);
    lots_[auction_id].loss =
        has_no_hammer ? MailedLot::Loss::no_hammer : MailedLot::Loss::below_reserve;
}

Task<> Draft::read_sale_of(std::string sale_id, std::vector<std::uint64_t> lot_ids) {
    const json answer = co_await directory_.get("/sales/" + sale_id + "?level=linearizable");
    for (const std::uint64_t lot : lot_ids) {
        lots_[lot].time_zone = text_member(answer.at("sale"), "time_zone");
        lots_[lot].sale_name = text_member(answer.at("sale"), "name");
    }
}

// Tax is rounded once for all lots won in a sale, so their total cost is assigned to the first of
// them, and 0 to the others.
Task<> Draft::read_cost_of(std::string sale_id, std::vector<std::uint64_t> lot_ids) {
    std::string target = "/sales/" + sale_id + "/invoices/" + std::to_string(holder_.account) +
                         query_for(holder_) + "&cost_of=";
    for (const std::uint64_t lot : lot_ids) target += std::to_string(lot) + ',';
    const json answer = co_await directory_.get(target);
    Money cost = money_of_sum(answer.at("cost"));
    for (const std::uint64_t lot : lot_ids) {
        lots_[lot].owed = std::exchange(cost, {});
        lots_[lot].delivery = text_member(answer, "delivery");
        lots_[lot].card = card_to_charge_in(answer);
    }
}

Task<> Draft::read_offers() {
    const json page = co_await directory_.get("/settlement?level=linearizable&limit=1&bidder=" +
                                              percent_encode(name_of_account(holder_.account)));
    std::map<std::uint64_t, MailedLot> open;
    for (const json& offer : page.at("offers")) {
        auto entry = lots_.extract(parse_id(text_member(offer, "auction_id")).value_or(0));
        if (entry.empty()) continue;
        const double end = offer.at("settlement").at("offer").at("ends_at");
        entry.mapped().closing_time = static_cast<std::int64_t>(end);
        if (offer.contains("cost")) entry.mapped().owed = money_of_sum(offer["cost"]);
        open.insert(std::move(entry));
    }
    lots_ = std::move(open);
}

Task<> Draft::read_credit(std::string sale_id, std::uint64_t lot_id) {
    const std::string path = invoice_path(parse_id(sale_id).value_or(0), holder_.account);
    const json answer = co_await directory_.get(path + query_for(holder_));
    const Money balance = money_of_sum(answer.at("invoice").at("balance"));
    if (balance.units < 0) lots_[lot_id].credit = {-balance.units};
}

Task<> Draft::read_debts() {
    const std::string target =
        "/settlement?level=linearizable&bidder=" + percent_encode(name_of_account(holder_.account));
    std::string position = "&debts=1";
    for (;;) {
        const json page = co_await directory_.get(target + position);
        add_debts(page);
        const std::string next = text_member(page, "next");
        if (next.empty()) break;
        position = "&after=" + next;
    }
    for (const std::uint64_t sale_id : sales_) co_await read_open_bill(sale_id);
}

Task<> Draft::read_open_bill(std::uint64_t sale_id) {
    const json answer =
        co_await directory_.get(invoice_path(sale_id, holder_.account) + query_for(holder_));
    const json& invoice = answer.at("invoice");
    const std::string delivery = text_member(invoice.value("delivery", json::object()), "state");
    if (!asks_to_pay(invoice) || delivery == "needs_postage") co_return;
    MailedLot& debt = debts_.emplace_back();
    debt.name = text_member(invoice, "sale_name");
    debt.amount = money_of_sum(invoice.at("balance"));
    debt.currency = text_member(invoice, "currency");
    debt.delivery = delivery;
    debt.card = card_to_charge_in(invoice);
    debt.bill = std::make_shared<const json>(invoice);
}

void Draft::add_debts(const json& page) {
    for (const json& row : page.at("winners")) {
        for (const json& lot : row.at("lots")) {
            if (const auto sale_id = parse_id(text_member(lot, "sale_id"))) {
                if (!lot.contains("rehearsal") && lot.value("owed", 0.0) > 0)
                    sales_.insert(*sale_id);
                continue;
            }
            if (lot.value("settlement", json::object()).contains("paid_at")) continue;
            const std::uint64_t auction_id = parse_id(text_member(lot, "auction_id")).value_or(0);
            MailedLot& unpaid = lots_[auction_id];
            unpaid = {auction_id, lot.at("name"), read_money(lot.at("price"), "price"),
                      text_member(lot, "currency")};
            unpaid.units = lot.value("units", std::int64_t{1});
        }
    }
    for (const json& debt : page.value("debts", json::array())) {
        if (const auto sale_id = parse_id(text_member(debt, "sale_id"))) sales_.insert(*sale_id);
    }
}

// ---- Documents ---------------------------------------------------------------------------------

Task<> Draft::read_invoices() {
    for (const std::uint64_t sale_id : sales_) {
        json answer =
            co_await directory_.get(invoice_path(sale_id, addressed_) + query_for(holder_));
        json& invoice = answer.at("invoice");
        const json documents = std::exchange(invoice.at("documents"), {});
        for (const json& document : documents) {
            const json& number = document.at("number");
            // A notice that an earlier release has queued has no document number. In that case,
            // mail the newest document.
            const bool is_meant =
                numbers_.contains(0)
                    ? &document == &documents.back()
                    : number.is_number() && numbers_.contains(number.get<std::uint64_t>());
            if (!is_meant) continue;
            invoice["documents"] = json::array({document});
            papers_.push_back(invoice);
        }
    }
}

// A notice from before format 22 carries no receipt number. If its invoice has been reopened since,
// no mail is sent.
Task<> Draft::read_gift_receipts() {
    for (const std::uint64_t sale_id : sales_) {
        const std::string target = invoice_path(sale_id, holder_.account) + "/gift_receipt" +
                                   query_for(holder_) +
                                   "&mailed=" + std::to_string(*numbers_.begin());
        try {
            const json answer = co_await directory_.get(target);
            const json& receipt = answer.at("gift_receipt");
            // Only an issued receipt has `issued_at`. It is mailed even if a correction has reduced
            // the gift to 0.
            if (receipt.at("gift") > 0 || receipt.contains("issued_at")) papers_.push_back(receipt);
        } catch (const HTTPError& error) {
            if (error.status() != 409) throw;  // 409: the invoice is not settled
        }
    }
}

// Reads the invoice, because a mail about a failed charge is dropped if the guest has paid since.
Task<> Draft::read_card_payment() {
    if (sales_.empty()) co_return;
    const std::string path = invoice_path(*sales_.begin(), holder_.account);
    const json answer = co_await directory_.get(path + query_for(holder_));
    const json& invoice = answer.at("invoice");
    if (kind_ != Notice::Kind::charge_failed || asks_to_pay(invoice)) {
        papers_.push_back({{"invoice", invoice},
                           {"amount_units", sum_.units},
                           {"order", std::to_string(*numbers_.begin())}});
    }
}

// There are no facts if the purchase was voided meanwhile. A payment by card is then confirmed
// from the invoice alone.
Task<> Draft::read_event() {
    if (sales_.empty()) co_return;
    const std::string sale = sale_path(*sales_.begin());
    const std::string query = "&kind=" + std::to_string(static_cast<int>(kind_)) +
                              "&account=" + std::to_string(addressed_) +
                              "&number=" + std::to_string(*numbers_.begin()) +
                              "&units=" + std::to_string(sum_.units);
    try {
        papers_.push_back(co_await directory_.get(sale + "/mail_facts?level=linearizable" + query));
    } catch (const HTTPError& error) {
        if (error.status() != 404) throw;
    }
    if (!papers_.empty()) {
        const json answer = co_await directory_.get(sale + "?level=linearizable");
        event_ = answer.at("sale");
    } else if (kind_ == Notice::Kind::order_paid) {
        co_await read_card_payment();
    }
}

Task<std::vector<json>> Draft::read_own_invoices() {
    std::vector<json> invoices;
    if (sales_.empty()) co_return invoices;
    const std::set<AccountNumber> buyers{addressed_, holder_.account};
    for (const AccountNumber buyer : buyers) {
        const std::string path = invoice_path(*sales_.begin(), buyer);
        const json answer = co_await directory_.get(path + query_for(holder_));
        invoices.push_back(answer.at("invoice"));
    }
    co_return invoices;
}

// A payment that was undone meanwhile is not confirmed. The undo of a refund or a payout finds no
// payment here.
Task<> Draft::read_payment() {
    const std::vector<json> invoices = co_await read_own_invoices();
    for (const json& invoice : invoices) {
        for (const json& payment : invoice.at("payments")) {
            if (text_member(payment, "id") == std::to_string(*numbers_.begin()) &&
                payment.at("amount") > 0 &&
                payment.contains("undone") == (kind_ == Notice::Kind::payment_undone)) {
                papers_.push_back({{"invoice", invoice}, {"payment", payment}});
            }
        }
    }
}

Task<> Draft::read_parcel() {
    const std::vector<json> invoices = co_await read_own_invoices();
    for (const json& invoice : invoices) {
        for (json parcel :
             invoice.value("delivery", json::object()).value("parcels", json::array())) {
            if (text_member(parcel, "id") != std::to_string(*numbers_.begin())) continue;
            parcel["sale_name"] = invoice.at("sale_name");
            papers_.push_back(std::move(parcel));
        }
    }
}

Task<> Draft::read_invitation() {
    if (sales_.empty()) co_return;
    const std::string sale = sale_path(*sales_.begin());
    const json answer = co_await directory_.get(sale + "?level=linearizable");
    const json& event = answer.at("sale");
    const json page = co_await directory_.get(
        sale + "/guests?level=linearizable&q=" + percent_encode(name_of_account(holder_.account)));
    for (json guest : page.at("guests")) {
        guest["sale"] = event;
        if (guest.at("listed") == true) papers_.push_back(std::move(guest));
    }
}

}  // namespace gavel::accounts
