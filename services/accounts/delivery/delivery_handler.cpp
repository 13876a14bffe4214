#include "services/accounts/delivery/delivery_handler.h"

#include <algorithm>
#include <cmath>
#include <map>
#include <set>
#include <utility>

#include "common/base/json.h"
#include "common/http/json_request.h"
#include "common/http/url.h"
#include "services/accounts/mails/event_mails.h"
#include "services/accounts/mails/recipient.h"
#include "services/accounts/records/route_needs.h"
#include "services/contract/input.h"
#include "services/contract/limits.h"
#include "services/contract/person.h"

namespace gavel::accounts {
namespace {

using nlohmann::json;

constexpr std::int64_t start_again_ms = 200;

Response delivery_answer(const char* result, const std::string& reason) {
    return JSONResponse(200, {{"result", result}, {"reason", reason}});
}

Response delivery_answer(const MailOutcome& outcome, const Mailer& mailer) {
    constexpr const char* results[] = {"sent", "refused", "deferred", "failed"};
    return JSONResponse(200, {{"result", results[static_cast<int>(outcome.result)]},
                              {"reason", outcome.reason},
                              {"under_way", outcome.is_under_way},
                              {"pause_us", mailer.pause_left_us()}});
}

constexpr std::int64_t push_lifetime_seconds = 6 * 3'600;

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
        return bidder.is(settlement.value("winner", winner)) ? Standing::has_won
                                                             : Standing::owes_nothing;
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
        case Kind::ticket_announcement:
        case Kind::charge_succeeded:
        case Kind::charge_failed: return false;
    }
    return true;
}

// Returns "" if the holder gets no mails of this kind.
std::string address_for(Notice::Kind kind, const Holder& holder) {
    return can_be_turned_off(kind) ? holder.address_for_messages() : holder.text("email");
}

std::vector<AccountNumber> debtors_in(const JSONRequest& request) {
    return read_account_numbers(text_member(request.object(), "accounts"),
                                "accounts must be like 42,57");
}

Response reminded(const std::vector<AccountNumber>& accounts) {
    return JSONResponse(200, {{"reminded", accounts}});
}

}  // namespace

// The data that is collected for one mail or push message before it is sent.
struct DeliveryHandler::Draft {
    Responder respond;
    std::string id;
    bool is_push = false;
    std::string served = {};  // see PushHandler::send()
    Notice::Kind kind = Notice::Kind::won;
    std::map<std::uint64_t, Money> amounts = {};  // by auction: the amount in its last notice
    AccountNumber addressed = house_account;  // the holder, or an account that was merged into it
    Holder holder = {};
    std::map<std::uint64_t, MailedLot> lots = {};
    std::vector<json> papers = {};         // invoices, gift receipts, or an entry of a guest list
    std::set<std::uint64_t> sales = {};    // whose documents are not read yet
    std::set<std::uint64_t> numbers = {};  // of these documents; see Notice::number
    using LotsBySale = std::map<std::string, std::vector<std::uint64_t>>;
    LotsBySale lots_in_sales = {};      // lots whose sale is not read yet
    LotsBySale won_in_sales = {};       // lots whose cost is not read yet
    std::vector<MailedLot> debts = {};  // debts that belong to no lot
    Money sum = {};                     // of a payment or refund
    json event = nullptr;               // the sale, if the paper has the facts for event_mail()

    std::string address() const { return address_for(kind, holder); }

    Mail mail(const Letterhead& head, const std::vector<MailedLot>& all_lots,
              const std::string& secret, std::int64_t unix_us) const {
        const std::string key = can_be_turned_off(kind) ? holder.text("key") : "";
        if (!event.is_null()) {
            return event_mail(head, {kind, sum, event, papers.front(), holder.account,
                                     holder.text("name"), secret, key, unix_us});
        }
        if (Notice::is_about_card(kind)) return card_mail(head, kind, papers.front(), secret);
        if (!all_lots.empty()) return lots_mail(head, kind, all_lots, secret, key);
        const auto papers_mail = kind == Notice::Kind::gift_receipt  ? &gift_receipts_mail
                                 : kind == Notice::Kind::invitation  ? &invitation_mail
                                 : kind == Notice::Kind::parcel_sent ? &parcel_mail
                                                                     : &invoices_mail;
        return papers_mail(head, papers, secret, key);
    }

    // Adds the lot, unless the notice is outdated.
    void add(std::uint64_t auction_id, const json& auction) {
        const bool is_about_bidding =
            kind == Notice::Kind::outbid || kind == Notice::Kind::prolonged;
        const bool leads = holder.is(text_member(auction, "highest_bidder"));
        if (is_about_bidding && (leads || auction.at("status") != "OPEN")) return;
        const json corrections = auction.value("corrections", json::array());
        const bool is_corrected =
            kind == Notice::Kind::corrected || (kind == Notice::Kind::won && !corrections.empty());
        const MailedLot::Standing standing = standing_in(auction, holder);
        const bool has_won = standing == MailedLot::Standing::has_won;
        // An undo can discard a copy of a live lot. Its buyer may already have been mailed about
        // the win, so the correction is sent although the lot is discarded.
        const bool is_voided_copy = kind == Notice::Kind::corrected && auction.contains("live") &&
                                    !corrections.empty() &&
                                    corrections.back().at("kind") == "void_result";
        if ((auction.contains("discarded") && !is_voided_copy) ||
            (is_corrected && kind == Notice::Kind::won && !has_won))
            return;
        const std::string outcome =
            kind == Notice::Kind::lost ? text_member(auction, "outcome") : "";
        if (outcome == "SOLD" && has_won) return;
        const bool is_mailed_win = kind == Notice::Kind::won && !is_push;
        if (is_mailed_win && auction.contains("sale_id")) {
            won_in_sales[text_member(auction, "sale_id")].push_back(auction_id);
        }
        const json end = auction.value("closing_time", json());
        if ((is_mailed_win || (is_about_bidding && end.is_number())) &&
            auction.contains("sale_id")) {
            lots_in_sales[text_member(auction, "sale_id")].push_back(auction_id);
        }
        lots[auction_id] = {
            auction_id,
            auction.at("name"),
            is_about_bidding || is_corrected ? price_in(auction) : amounts.at(auction_id),
            text_member(auction, "currency"),
            end.is_number() ? static_cast<std::int64_t>(end.get<double>()) : 0,
            standing};
        lots[auction_id].units = auction.value("units", std::int64_t{1});
        if (outcome != "UNSOLD" && outcome != "SOLD") return;
        const bool has_no_hammer = auction.contains("live") && auction.value("reserve_met", true);
        lots[auction_id].loss =
            has_no_hammer ? MailedLot::Loss::no_hammer : MailedLot::Loss::below_reserve;
    }
};

DeliveryHandler::DeliveryHandler(Parts parts)
    : JSONRequestHandler("accounts_service"), parts_(std::move(parts)) {
    route("POST", "/mails", needing(Need::mail_server), &DeliveryHandler::deliver_mail);
    route("POST", "/pushes", needing(Need::people), &DeliveryHandler::deliver_push);
    route("GET", "/mails/server", needing(Need::mail_server), &DeliveryHandler::describe_server);
    route("POST", "/mails/test", needing(Need::mail_server), &DeliveryHandler::send_test);
    route("POST", "/mails/backup", needing(Need::mail_server), &DeliveryHandler::report_backup);
    route("POST", "/mails/reminders", needing(Need::mail_server), &DeliveryHandler::remind);
    route("POST", "/mails/reachable", needing(Need::mail_server), &DeliveryHandler::list_reachable);
    route("POST", "/messages", needing(Need::people), &DeliveryHandler::take_older_messages);
}

void DeliveryHandler::start() {
    if (!is_ready()) open_outbox(parts_.host.wall_clock_us() - limits::start_spread_us);
}

void DeliveryHandler::open_outbox(std::int64_t since_us) {
    const Responder again(lifetime_.guard([this, since_us](const Response& answer) {
        has_outbox_ = answer.status == 204;
        if (has_outbox_) return;
        parts_.host.loop().call_after_ms(
            start_again_ms, lifetime_.guard([this, since_us] { open_outbox(since_us); }));
    }));
    const auto create = [this, again, since_us](const json& answer) {
        const json& all = answer.at("settings");
        const auto is_outbox = [](const json& one) {
            return one.at("name") == mail_outbox_setting;
        };
        if (std::any_of(all.begin(), all.end(), is_outbox)) return again(no_content());
        parts_.directory.ask(
            "PUT", std::string("/settings/") + mail_outbox_setting,
            {{"value", json_text(json{{"created_us", since_us}})}, {"when", "new"}}, again,
            [again](const json&) { again(no_content()); });
    };
    parts_.directory.ask("GET", "/settings?level=linearizable", nullptr, again, create);
}

Mailer& DeliveryHandler::mailer() const {
    if (!parts_.mailer.has_server()) throw HTTPError(404, no_mail_server);
    return parts_.mailer;
}

// ---- Mails about lots --------------------------------------------------------------------------

void DeliveryHandler::deliver_mail(const JSONRequest& request, const Responder& respond) {
    if (mailer().pause_left_us() > 0) {
        return respond(delivery_answer({MailResult::failed, mailer().trouble()}, mailer()));
    }
    deliver(request, respond, false);
}

void DeliveryHandler::deliver_push(const JSONRequest& request, const Responder& respond) {
    deliver(request, respond, true);
}

void DeliveryHandler::deliver(const JSONRequest& request, const Responder& respond, bool is_push) {
    const json& object = request.object();
    const auto draft = std::make_shared<Draft>(Draft{respond, text_member(object, "id"), is_push});
    draft->served = text_member(object, "served");
    try {
        draft->addressed = object.at("account");
        draft->kind = object.at("kind");
        for (const json& stored : object.at("notices")) {
            Notice notice;
            notice.kind = draft->kind;
            read_subject(stored.at("auction_id"), text_member(stored, "reason"), notice);
            if (notice.is_about_invoice()) {
                draft->sales.insert(notice.sale_id);
                draft->numbers.insert(notice.number);
                draft->sum = {stored.value("amount_units", std::int64_t{0})};
            } else {
                draft->amounts[notice.auction_id] = {stored.at("amount_units")};
            }
        }
    } catch (const json::exception&) {
        throw bad_request("a mail needs id, account, kind and notices");
    }
    const Responder unless_unknown([respond](Response answer) {
        respond(answer.status == 404 ? delivery_answer("skipped", "there is no such account")
                                     : std::move(answer));
    });
    draft->respond = unless_unknown;
    parts_.directory.read_recipient(
        draft->addressed, unless_unknown, [this, draft](const Holder& holder) {
            if (holder.is_lost) {
                return draft->respond(
                    delivery_answer("postponed",
                                    "the e-mail address of this account is missing on all nodes; "
                                    "restore the file people.db"));
            }
            draft->holder = holder;
            if (draft->is_push ? !PushHandler::has_browsers(holder) : draft->address().empty()) {
                return draft->respond(delivery_answer("skipped", "the account gets no mails"));
            }
            if (Notice::is_about_event(draft->kind)) return read_event(draft);
            if (Notice::is_about_card(draft->kind)) return read_card_payment(draft);
            if (draft->kind == Notice::Kind::unpaid) return read_debts(draft, "");
            if (draft->kind == Notice::Kind::invoice_issued) return read_invoices(draft);
            if (draft->kind == Notice::Kind::gift_receipt) return read_gift_receipts(draft);
            if (draft->kind == Notice::Kind::invitation) return read_invitation(draft);
            if (draft->kind == Notice::Kind::parcel_sent)
                return read_parcel(draft, draft->addressed);
            read_lots(draft);
        });
}

void DeliveryHandler::read_lots(const std::shared_ptr<Draft>& draft) {
    if (draft->amounts.empty()) return send(draft);
    const auto open = std::make_shared<std::size_t>(draft->amounts.size());
    for (const auto& [id, amount] : draft->amounts) {
        parts_.directory.ask("GET", "/auctions/" + std::to_string(id) + "?level=linearizable",
                             nullptr, draft->respond,
                             [this, draft, open, auction_id = id](const json& answer) {
                                 draft->add(auction_id, answer.at("auction"));
                                 if (--*open == 0) read_sales(draft);
                             });
    }
}

void DeliveryHandler::read_sales(const std::shared_ptr<Draft>& draft) {
    if (draft->lots_in_sales.empty()) return read_costs(draft);
    const auto sale = draft->lots_in_sales.extract(draft->lots_in_sales.begin());
    const auto note = [this, draft, ids = sale.mapped()](const json& answer) {
        for (const std::uint64_t id : ids) {
            draft->lots[id].time_zone = text_member(answer.at("sale"), "time_zone");
            draft->lots[id].sale_name = text_member(answer.at("sale"), "name");
        }
        read_sales(draft);
    };
    const std::string target = "/sales/" + sale.key() + "?level=linearizable";
    parts_.directory.ask("GET", target, nullptr, draft->respond, note);
}

// Tax is rounded once for all lots won in a sale, so their total cost is assigned to the first of
// them, and 0 to the others.
void DeliveryHandler::read_costs(const std::shared_ptr<Draft>& draft) {
    if (draft->won_in_sales.empty()) return send(draft);
    const auto sale = draft->won_in_sales.extract(draft->won_in_sales.begin());
    std::string target = "/sales/" + sale.key() + "/invoices/" +
                         std::to_string(draft->holder.account) + "?level=linearizable&cost_of=";
    for (const std::uint64_t id : sale.mapped()) target += std::to_string(id) + ',';
    const auto note = [this, draft, ids = sale.mapped()](const json& answer) {
        if (answer.contains("cost")) {  // a node of an earlier release answers with the invoice
            Money cost = money_of_sum(answer["cost"]);
            for (const std::uint64_t id : ids) draft->lots[id].owed = std::exchange(cost, {});
        }
        for (const std::uint64_t id : ids)
            draft->lots[id].delivery = text_member(answer, "delivery");
        read_costs(draft);
    };
    parts_.directory.ask("GET", target, nullptr, draft->respond, note);
}

void DeliveryHandler::read_invoices(const std::shared_ptr<Draft>& draft) {
    if (draft->sales.empty()) return send(draft);
    const std::uint64_t sale_id = draft->sales.extract(draft->sales.begin()).value();
    const std::string target = "/sales/" + std::to_string(sale_id) + "/invoices/" +
                               std::to_string(draft->addressed) + "?level=linearizable";
    parts_.directory.ask("GET", target, nullptr, draft->respond, [this, draft](const json& answer) {
        json invoice = answer.at("invoice");
        const json documents = std::exchange(invoice.at("documents"), {});
        for (const json& document : documents) {
            const json& number = document.at("number");
            // A notifier of an earlier release sends no document numbers. In that case, mail the
            // newest document.
            const bool is_meant =
                draft->numbers.contains(0)
                    ? &document == &documents.back()
                    : number.is_number() && draft->numbers.contains(number.get<std::uint64_t>());
            if (!is_meant) continue;
            invoice["documents"] = json::array({document});
            draft->papers.push_back(invoice);
        }
        read_invoices(draft);
    });
}

// A notice from before format 22 carries no receipt number. If its invoice has been reopened since,
// no mail is sent.
void DeliveryHandler::read_gift_receipts(const std::shared_ptr<Draft>& draft) {
    if (draft->sales.empty()) return send(draft);
    const std::uint64_t sale_id = draft->sales.extract(draft->sales.begin()).value();
    const std::string target =
        "/sales/" + std::to_string(sale_id) + "/invoices/" + std::to_string(draft->holder.account) +
        "/gift_receipt?level=linearizable&mailed=" + std::to_string(*draft->numbers.begin());
    const Responder next(lifetime_.guard([this, draft](Response answer) {
        const bool goes_on = answer.status == 204 || answer.status == 409;  // 409: not settled
        goes_on ? read_gift_receipts(draft) : draft->respond(std::move(answer));
    }));
    parts_.directory.ask("GET", target, nullptr, next, [draft, next](const json& answer) {
        const json& receipt = answer.at("gift_receipt");
        // Only an issued receipt has `issued_at`. It is mailed even if a correction has reduced the
        // gift to 0.
        if (receipt.at("gift") > 0 || receipt.contains("issued_at"))
            draft->papers.push_back(receipt);
        next(no_content());
    });
}

// Reads the invoice, because a mail about a failed charge is dropped if the guest has paid since.
void DeliveryHandler::read_card_payment(const std::shared_ptr<Draft>& draft) {
    if (draft->sales.empty()) return send(draft);
    const std::string target = "/sales/" + std::to_string(*draft->sales.begin()) + "/invoices/" +
                               std::to_string(draft->holder.account) + "?level=linearizable";
    parts_.directory.ask("GET", target, nullptr, draft->respond, [this, draft](const json& answer) {
        const json& invoice = answer.at("invoice");
        if (draft->kind != Notice::Kind::charge_failed || invoice.at("balance") > 0) {
            draft->papers.push_back({{"invoice", invoice},
                                     {"amount_units", draft->sum.units},
                                     {"order", std::to_string(*draft->numbers.begin())}});
        }
        send(draft);
    });
}

// There are no facts if the purchase was voided meanwhile, or if a node of an earlier release
// answers. A payment by card is then confirmed from the invoice alone.
void DeliveryHandler::read_event(const std::shared_ptr<Draft>& draft) {
    if (draft->sales.empty()) return send(draft);
    const std::string sale = "/sales/" + std::to_string(*draft->sales.begin());
    const Responder without_facts(lifetime_.guard([this, draft](Response answer) {
        if (answer.status == 204) return;
        if (answer.status != 404) return draft->respond(std::move(answer));
        draft->kind == Notice::Kind::order_paid ? read_card_payment(draft) : send(draft);
    }));
    const auto note_sale = [this, draft](const json& answer) {
        draft->event = answer.at("sale");
        send(draft);
    };
    const auto note_facts = [=, this](const json& facts) {
        without_facts(no_content());  // a responder must be called
        draft->papers.push_back(facts);
        parts_.directory.ask("GET", sale + "?level=linearizable", nullptr, draft->respond,
                             note_sale);
    };
    const std::string query = "&kind=" + std::to_string(static_cast<int>(draft->kind)) +
                              "&account=" + std::to_string(draft->addressed) +
                              "&number=" + std::to_string(*draft->numbers.begin()) +
                              "&units=" + std::to_string(draft->sum.units);
    parts_.directory.ask("GET", sale + "/mail_facts?level=linearizable" + query, nullptr,
                         without_facts, note_facts);
}

// A merge may have moved the parcel to the invoice of the buyer's holder.
void DeliveryHandler::read_parcel(const std::shared_ptr<Draft>& draft, AccountNumber buyer) {
    if (draft->sales.empty()) return send(draft);
    const std::string target = "/sales/" + std::to_string(*draft->sales.begin()) + "/invoices/" +
                               std::to_string(buyer) + "?level=linearizable";
    const auto note = [this, draft, buyer](const json& answer) {
        const json& invoice = answer.at("invoice");
        for (json parcel :
             invoice.value("delivery", json::object()).value("parcels", json::array())) {
            if (text_member(parcel, "id") != std::to_string(*draft->numbers.begin())) continue;
            parcel["sale_name"] = invoice.at("sale_name");
            draft->papers.push_back(std::move(parcel));
        }
        const bool may_be_moved = draft->papers.empty() && buyer != draft->holder.account;
        may_be_moved ? read_parcel(draft, draft->holder.account) : send(draft);
    };
    parts_.directory.ask("GET", target, nullptr, draft->respond, note);
}

void DeliveryHandler::read_invitation(const std::shared_ptr<Draft>& draft) {
    if (draft->sales.empty()) return send(draft);
    const std::string sale = "/sales/" + std::to_string(*draft->sales.begin());
    const auto read_guest = [this, draft, sale](const json& answer) {
        const std::string target = sale + "/guests?level=linearizable&q=" +
                                   percent_encode(name_of_account(draft->holder.account));
        const auto note = [this, draft, event = answer.at("sale")](const json& page) {
            for (json guest : page.at("guests")) {
                guest["sale"] = event;
                if (guest.at("listed") == true) draft->papers.push_back(std::move(guest));
            }
            send(draft);
        };
        parts_.directory.ask("GET", target, nullptr, draft->respond, note);
    };
    parts_.directory.ask("GET", sale + "?level=linearizable", nullptr, draft->respond, read_guest);
}

void DeliveryHandler::read_debts(const std::shared_ptr<Draft>& draft, const std::string& after) {
    const std::string target = "/settlement?level=linearizable&bidder=" +
                               percent_encode(name_of_account(draft->holder.account)) +
                               (after.empty() ? "&debts=1" : "&after=" + after);
    parts_.directory.ask("GET", target, nullptr, draft->respond, [this, draft](const json& page) {
        for (const json& row : page.at("winners")) {
            for (const json& lot : row.at("lots")) {
                if (lot.value("settlement", json::object()).contains("paid_at")) continue;
                const std::string delivery = text_member(lot, "delivery");
                if (lot.contains("rehearsal") || delivery == "needs_postage") continue;
                const std::uint64_t id = parse_id(text_member(lot, "auction_id")).value_or(0);
                draft->lots[id] = {id, lot.at("name"), read_money(lot.at("price"), "price"),
                                   text_member(lot, "currency")};
                draft->lots[id].units = lot.value("units", std::int64_t{1});
                draft->lots[id].delivery = delivery;
                if (lot.contains("owed")) draft->lots[id].owed = money_of_sum(lot["owed"]);
            }
        }
        for (const json& debt : page.value("debts", json::array())) {
            draft->debts.push_back({0, debt.at("sale_name"), money_of_sum(debt.at("owed")),
                                    text_member(debt, "currency")});
        }
        const std::string next = text_member(page, "next");
        if (next.empty()) return send(draft);
        read_debts(draft, next);
    });
}

void DeliveryHandler::send(const std::shared_ptr<Draft>& draft) {
    if (draft->lots.empty() && draft->papers.empty() && draft->debts.empty())
        return draft->respond(delivery_answer("skipped", "it is no longer true"));
    parts_.directory.read_house(draft->respond, [this, draft](const House& house) {
        const json& profile = house.profile;
        const Holder& holder = draft->holder;
        std::vector<MailedLot> lots = draft->debts;
        for (const auto& [id, lot] : draft->lots) lots.push_back(lot);
        if (draft->is_push) {
            // A newer message about the lot replaces one that the phone has not fetched.
            const std::string topic =
                lots.size() == 1 ? std::to_string(lots.front().auction_id) : draft->id;
            const auto message_in = [&](const std::string& language) {
                return PushMessage{
                    push_text({parts_.public_url, profile, language, holder.text("region")},
                              draft->kind, lots),
                    sha256_text(topic).substr(0, 32), push_lifetime_seconds};
            };
            return parts_.pushes.send(holder, draft->served, message_in, draft->respond);
        }
        const MailedLink link{MailedLink::Use::message,
                              parts_.host.wall_clock_us() + limits::message_link_us, holder.account,
                              holder.revocations, holder.generation};
        const Letterhead head(parts_.public_url, profile, holder.text("language"),
                              holder.text("region"), house.logo);
        Mail mail = draft->mail(head, lots, link.secret(parts_.links), parts_.host.wall_clock_us());
        mail.to = draft->address();
        mail.id = draft->id;
        parts_.mailer.send(std::move(mail),
                           lifetime_.guard([this, draft](const MailOutcome& outcome) {
                               draft->respond(delivery_answer(outcome, parts_.mailer));
                           }));
    });
}

// ---- Reminders ---------------------------------------------------------------------------------

void DeliveryHandler::remind(const JSONRequest& request, const Responder& respond) {
    mailer();
    queue_reminders(debtors_in(request), text_member(request.object(), "key"), respond);
}

void DeliveryHandler::list_reachable(const JSONRequest& request, const Responder& respond) {
    find_reachable(debtors_in(request), respond,
                   [respond](const auto& reached) { respond(reminded(reached)); });
}

// Handles messages from a gateway of release 0.2. Only the payment reminders are queued, since the
// outbox derives all other messages from the log.
void DeliveryHandler::take_older_messages(const JSONRequest& request, const Responder& respond) {
    mailer();
    std::vector<AccountNumber> debtors;
    try {
        for (const json& message : request.object().at("messages")) {
            if (message.at("kind") == "unpaid") debtors.push_back(message.at("account"));
        }
    } catch (const json::exception&) {
        throw bad_request("messages must be a list of messages");
    }
    queue_reminders(debtors, "", Responder([respond](Response answer) {
                        respond(answer.status == 200 ? no_content() : std::move(answer));
                    }));
}

void DeliveryHandler::find_reachable(const std::vector<AccountNumber>& accounts,
                                     const Responder& respond,
                                     std::function<void(const std::vector<AccountNumber>&)> then) {
    parts_.directory.summarize(
        accounts, false, respond, [accounts, then = std::move(then)](const json& people) {
            std::vector<AccountNumber> reached;
            for (const AccountNumber account : accounts) {
                const Holder holder{account, people.value(std::to_string(account), json::object())};
                if (!address_for(Notice::Kind::unpaid, holder).empty()) reached.push_back(account);
            }
            then(reached);
        });
}

void DeliveryHandler::queue_reminders(const std::vector<AccountNumber>& accounts,
                                      const std::string& key, const Responder& respond) {
    find_reachable(accounts, respond, [this, key, respond](const auto& reached) {
        const auto answer = [reached, respond](const json&) { respond(reminded(reached)); };
        if (reached.empty()) return answer({});
        parts_.directory.ask("POST", "/messages", {{"accounts", account_numbers_text(reached)}},
                             respond, answer, key);
    });
}

// ---- The server --------------------------------------------------------------------------------

Response DeliveryHandler::describe_server(const JSONRequest&) {
    const std::string& trouble = mailer().trouble();
    return JSONResponse(200, {{"trouble", trouble.empty() ? json() : json(trouble)},
                              {"sign_in_mails", mailer().awaited()}});
}

void DeliveryHandler::send_test(const JSONRequest& request, const Responder& respond) {
    mailer();
    const auto write = [this, respond, email = read_email(request.object()),
                        language = read_language(request.object())](const House& house) {
        Mail mail = test_mail({parts_.public_url, house.profile, language, "", house.logo});
        mail.to = email;
        mail.id = base64url(parts_.host.random_bytes(limits::salt_bytes));
        parts_.mailer.resume();
        parts_.mailer.send(std::move(mail), [respond](const MailOutcome& outcome) {
            const bool is_sent = outcome.result == MailResult::sent;
            respond(JSONResponse(
                200, {{"delivered", is_sent},
                      {"result", is_sent ? "the server has accepted the mail" : outcome.reason}}));
        });
    };
    parts_.directory.read_house(respond, write);
}

// Operators get this mail even if they have turned off the mails about lots.
void DeliveryHandler::report_backup(const JSONRequest& request, const Responder& respond) {
    require_from_service(request);
    mailer();
    const auto account = parse_id(text_member(request.object(), "account"));
    if (!account) throw bad_request("account must be like \"42\"");
    const auto write = [this, respond, reason = text_member(request.object(), "reason")](
                           const Holder& holder, const House& house) {
        Mail mail = backup_failure_mail(
            {parts_.public_url, house.profile, holder.text("language"), "", house.logo}, reason);
        mail.to = holder.text("email");
        if (mail.to.empty()) return respond(delivery_answer("skipped", "there is no address"));
        mail.id = base64url(parts_.host.random_bytes(limits::salt_bytes));
        parts_.mailer.send(std::move(mail),
                           lifetime_.guard([this, respond](const MailOutcome& outcome) {
                               respond(delivery_answer(outcome, parts_.mailer));
                           }));
    };
    parts_.directory.read(*account, respond, [this, respond, write](const Holder& holder) {
        parts_.directory.read_house(respond, std::bind_front(write, holder));
    });
}

}  // namespace gavel::accounts
