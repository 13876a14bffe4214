#include <array>
#include <memory>
#include <set>
#include <utility>

#include "common/http/invalid_field.h"
#include "common/http/piece_stream.h"
#include "services/auction/api/answers.h"
#include "services/auction/api/cards/card_requests.h"
#include "services/auction/api/cards/saved_card_json.h"
#include "services/auction/api/house_tasks.h"
#include "services/auction/api/subject_handler.h"
#include "services/auction/book/billing/cards/charges.h"
#include "services/auction/book/guests/in_sale.h"
#include "services/auction/book/sums/positions.h"
#include "services/contract/fields.h"
#include "services/contract/list_page.h"

namespace gavel::auction {
namespace {

using nlohmann::json;

std::vector<ChargeCards::Wanted> read_charges(const json& object) {
    std::vector<ChargeCards::Wanted> charges;
    std::set<AccountNumber> accounts;
    for (const json& entry : object.at("charges")) {
        try {
            const Fields fields(entry);
            const AccountNumber account = fields.at("account").account();
            if (!accounts.insert(account).second) {
                throw invalid_field("account", "an earlier entry has the same account");
            }
            ChargeCards::Wanted wanted{account, fields.at("amount").money().units};
            const auto balance = fields.find("balance");
            const std::int64_t seen = balance ? balance->money().units : wanted.units;
            if (wanted.units > seen) throw invalid_field("amount", "amount is above balance");
            if (wanted.units < seen) wanted.balance_units = seen;
            charges.push_back(wanted);
        } catch (const HTTPError& error) {
            throw in_entry(entry_path("charges", charges.size()), error);
        }
    }
    return charges;
}

// Only the staff's lists have this member, and invoices do not: Stripe advises against telling a
// buyer that her card counts as stolen.
void add_decline_code(SaleObject& row, const CardCharge& charge) {
    if (!charge.decline_code.empty()) row.text("decline_code", charge.decline_code);
}

// Writes the charges of a sale, or a preview of those that are due. The list is written in pieces,
// and the book may change between two pieces. The sums include the rows of all pages.
class ChargeList {
  public:
    struct Query {
        bool is_preview = false;
        std::uint64_t batch = 0;  // 0: all
        CardModes modes = {};
        ListPage page = {};
        bool names_batch = false;
    };

    ChargeList(const AuctionBook& book, const People& people, SalesWithLedgers sales, SaleId id,
               Query query)
        : book_(&book),
          people_(&people),
          sales_(std::move(sales)),
          id_(id),
          query_(std::move(query)) {}

    // Finds the rows of the page, which must happen before the first piece.
    const ListPage& choose_page(const Sale& sale) {
        for (const auto& [id, buyer] : sale.ledger.parties) {
            if (!query_.page.needs_keys()) break;
            if (query_.is_preview) {
                if (card_to_charge(sale, buyer) != nullptr && balance_due(sale, buyer) > 0) {
                    query_.page.offer(row_key(id));
                }
                continue;
            }
            for (const CardCharge& charge : buyer.charges) {
                if (is_in_batch(charge)) query_.page.offer(row_key(id, charge.index));
            }
        }
        return query_.page;
    }

    Piece operator()(std::string& out) {
        const Sale* const sale = sales_.find(id_);
        if (sale == nullptr) return Piece::lost;
        if (std::exchange(is_first_, false)) {
            JSONMembers head(out += '{');
            if (query_.names_batch) head.text("batch", std::to_string(query_.batch));
            head.begin(query_.is_preview ? "due" : "charges") += '[';
        }
        const auto& parties = sale->ledger.parties;
        for (auto party = parties.upper_bound(last_); party != parties.end(); ++party) {
            if (out.size() >= limits::response_piece_bytes) return Piece::more;
            last_ = party->first;
            query_.is_preview ? add_due(out, *sale, party->second)
                              : add_results(out, *sale, party->second);
        }
        out += "],";
        add_sums(out, *sale);
        return Piece::last;
    }

  private:
    static std::string row_key(const PartyId& buyer, std::uint64_t batch = 0) {
        return list_key(buyer.account, buyer.name, batch);
    }
    bool is_in_batch(const CardCharge& charge) const {
        return query_.batch == 0 || charge.index == query_.batch;
    }
    static Units balance_due(const Sale& sale, const Party& buyer) {
        return buyer.has_invoice() ? balance_of(sale, buyer) : 0;
    }
    const SavedCard* card_to_charge(const Sale& sale, const Party& buyer) const {
        const SavedCard* const card = book_->accounts().cards().find(account_named(buyer.bidder));
        const bool is_refused =
            query_.modes.in(sale) == CardMode::off && query_.modes.of_rehearsals == CardMode::test;
        return shows_saved_card(sale, card) && !is_refused ? card : nullptr;
    }

    // Appends a row that identifies the buyer, and calls `fill` to add its other members.
    void add_row(std::string& out, const Sale& sale, const Party& buyer, const auto& fill) {
        const AccountNumber number = account_named(buyer.bidder);
        const json person = people_->joined(book_->accounts().holder_of(number));
        std::string text;
        {
            SaleObject row(text, sale);
            row.party(buyer);
            row.text_or_null("paddle",
                             paddle_in(book_->sales().find(id_), book_->accounts(), number));
            row.text_or_null("name", text_member(person, "name"));
            fill(row, person);
        }
        out += (std::exchange(has_rows_, true) ? "," : "") + text;
    }

    void add_results(std::string& out, const Sale& sale, const Party& buyer) {
        for (const CardCharge& charge : buyer.charges) {
            if (!is_in_batch(charge)) continue;
            ++counts_.at(static_cast<std::size_t>(charge.status));
            if (charge.status == CardCharge::Status::succeeded) sum_ += charge.units;
            if (!query_.page.contains(row_key(last_, charge.index))) continue;
            add_row(out, sale, buyer, [&](SaleObject& row, const json&) {
                add_charge(row, charge);
                add_decline_code(row, charge);
            });
        }
    }

    void add_due(std::string& out, const Sale& sale, const Party& buyer) {
        const AccountNumber number = account_named(buyer.bidder);
        const SavedCard* const card = card_to_charge(sale, buyer);
        const Units balance = balance_due(sale, buyer);
        if (balance <= 0) return;
        if (card == nullptr) {
            ++without_card_;
            return;
        }
        const std::string obstacle = obstacle_in_batch(sale, buyer, *book_, query_.modes.in(sale));
        if (obstacle.empty()) sum_ += balance;
        if (!query_.page.contains(row_key(last_))) return;
        add_row(out, sale, buyer, [&](SaleObject& row, const json& person) {
            row.units("amount", balance);
            add_saved_card(row, "card", book_->accounts(), number, person);
            row.units("card_consent", agreed_units(sale, book_->accounts(), number));
            row.text_or_null("obstacle", obstacle);
            if (const Units part =
                    part_in_batch(sale, buyer, *book_, query_.modes.in(sale), obstacle)) {
                row.units("part", part);
            }
            if (const CardCharge* const last = last_charge(buyer);
                last != nullptr && last->card == card->key) {
                add_decline_code(row, *last);
            }
            if (has_lines_of_desk(buyer)) row.flag("has_desk_lines", true);
        });
    }

    void add_sums(std::string& out, const Sale& sale) const {
        std::string text;
        {
            SaleObject sums(text, sale);
            sums.text("currency", sale.details.currency.code);
            sums.units("total", sum_);
            if (query_.is_preview) {
                sums.number("without_card", without_card_);
            } else {
                JSONObject progress(sums.begin("progress"));
                for (std::size_t i = 0; i < counts_.size(); ++i) {
                    progress.number(charge_statuses.at(i), counts_.at(i));
                }
            }
            add_restore_state(sums, book_->billing().cards());
        }
        out += text.substr(1);
    }

    const AuctionBook* book_;
    const People* people_;
    SalesWithLedgers sales_;
    SaleId id_;
    Query query_;
    PartyId last_;
    bool is_first_ = true;
    bool has_rows_ = false;
    std::array<std::int64_t, charge_statuses.size()> counts_{};
    std::int64_t without_card_ = 0;
    Units sum_ = 0;
};

// The charges of a sale's saved cards.
class ChargesHandler : public SubjectHandler {
  public:
    explicit ChargesHandler(const Parts& parts)
        : SubjectHandler(parts), cards_(submitter_, courier_) {
        const std::string all = "/sales/<sale_id>/charges";
        route("GET", all, internal(AnsweredBy::any_node), &ChargesHandler::list<false>);
        route("GET", all + "/preview", internal(AnsweredBy::any_node), &ChargesHandler::list<true>);
        route("POST", all, internal(AnsweredBy::leader), &ChargesHandler::charge);
        route("POST", all + "/give_up", internal(AnsweredBy::leader), &ChargesHandler::give_up);
    }

  private:
    static SaleId sale_named(const JSONRequest& request) {
        if (const auto id = parse_id(request.path_parameter("sale_id"))) return *id;
        throw HTTPError(404, no_sale_message);
    }

    template <bool IsPreview>
    Task<Response> list(const JSONRequest& request) {
        const CallingAccount caller = caller_of(request);
        if (!is_active_staff(caller)) {
            require(AccessMode::accounts, Right::desk, caller, Relation::nobody);
        }
        const std::uint64_t batch = request.query_number("batch", any_index).value_or(0);
        const SaleId id = sale_named(request);
        return answer(id, {IsPreview, batch, courier_.modes(), ListPage(request)});
    }

    Task<Response> answer(SaleId id, ChargeList::Query query) {
        const LedgerRead read = co_await read_sale(house_, id);
        ChargeList rows(book(), people_, read.sales(), id, std::move(query));
        const ListPage& page = rows.choose_page(read.sale());
        co_return page.answer_in_pieces(house_.scheduler(), rows);
    }

    // If the request contains only one charge, the response waits briefly for its result.
    Task<Response> charge(JSONRequest request) {
        const ChargeCards wanted{sale_named(request), read_charges(request.object()),
                                 cards_.mode() == CardMode::live};
        require_cards_in(courier_, book().sales().find(wanted.sale_id));
        const std::int64_t deadline_us = courier_.deadline();
        const Submitter::Submitted logged =
            co_await submitter_.submit_for_outcome(request, wanted, render_accepted(202));
        if (logged.response.status != 202) co_return logged.response;
        if (wanted.charges.size() == 1) {
            const std::string buyer = name_of_account(wanted.charges.front().account);
            co_await courier_.attend(wanted.sale_id, buyer, false, deadline_us);
        }
        co_return with_headers(batch_answer(wanted.sale_id, logged.outcome.index),
                               logged.response.headers);
    }

    // Builds the whole response at once, since a batch has at most limits::max_charges_of_request
    // rows.
    Response batch_answer(SaleId id, std::uint64_t batch) const {
        ChargeList list(book(), people_, house_.ledgers().in_memory(), id,
                        {.batch = batch, .names_batch = true});
        std::string body;
        for (Piece piece = Piece::more; piece == Piece::more;) {
            std::string part;
            piece = list(part);
            if (piece == Piece::lost) return JSONResponse::error(404, no_sale_message);
            body += part;
        }
        return JSONResponse::rendered(202, std::move(body));
    }

    void give_up(const JSONRequest& request, const Responder& respond) {
        const Fields fields(request.object());
        const auto account = fields.find("account");
        const GiveUpCharges wish{sale_named(request), account ? account->account() : 0};
        if (!fields.is_set("force")) {
            throw HTTPError({409, "charge_may_arrive"},
                            "Stripe may have charged the card, and the guest would pay twice if "
                            "you take the money in another way: look it up there, then send "
                            "force: true");
        }
        submitter_.submit(request, wish, render_count("given_up"), respond);
    }

    CardRequests cards_;
};

}  // namespace

std::unique_ptr<SubjectHandler> charges_handler(const SubjectHandler::Parts& parts) {
    return std::make_unique<ChargesHandler>(parts);
}

}  // namespace gavel::auction
