#include "services/auction/api/submitter.h"

#include <algorithm>
#include <variant>

#include "common/base/crypto.h"
#include "common/base/json.h"
#include "common/base/json_text.h"
#include "common/http/client/forwarding.h"
#include "common/http/tracing/trace.h"
#include "services/auction/api/answers.h"
#include "services/auction/api/bids/secret_bids.h"
#include "services/auction/api/house_tasks.h"
#include "services/auction/api/lots/consignor_fields.h"
#include "services/auction/api/repeated_writes.h"
#include "services/auction/book/action_traits.h"
#include "services/auction/book/decisions/transactions.h"
#include "services/auction/book/merging/name_on_lot.h"
#include "services/auction/house/admission.h"
#include "services/contract/input.h"

namespace gavel::auction {
namespace {

// Appending a "text"sv literal avoids a call of strlen().
using namespace std::string_view_literals;

// The number of keys that a command with a new key counts as. A list of refused bids is in the log
// only for its key, so it counts as one key for each bid.
std::uint64_t keys_in(const Command& command, const AuctionBook& book) {
    const auto* bids = std::get_if<PlaceBids>(&command.action);
    if (bids == nullptr) return 1;
    Command without_key = command;
    without_key.idempotency.reset();
    const bool is_refused = final_outcome(book, without_key).has_value();
    return is_refused ? std::max<std::uint64_t>(bids->offers.size(), 1) : 1;
}

// Adds the values that the log's owner decides: the seed for the commitments to an auction's
// secrets and, for a new auction, whether it permanently requires accounts, and which bids extend
// its soft close.
void complete_action(Action& action, AccessMode mode, AuctionHouse& house) {
    auto* edit = std::get_if<EditAuction>(&action);
    const auto* const correct = std::get_if<CorrectAuction>(&action);
    if (correct != nullptr && correct->amendment) edit = &*correct->amendment;
    if (edit != nullptr && edit->changes_rules())
        edit->seed = house.host().random_bytes(limits::seed_bytes);
    auto* const create = std::get_if<CreateAuction>(&action);
    if (create == nullptr) return;
    create->needs_account = mode == AccessMode::accounts;
    if (!create->rules) return;
    create->seed = house.host().random_bytes(limits::seed_bytes);
    create->rules->new_leaders_extend = create->rules->soft_close.has_value();
}

// True for a bidder whose limit is 0. Anybody can create such an account, so its refused bids and
// orders are not logged merely to record their idempotency keys.
bool cannot_spend(const CallingAccount& caller, const AccountTable& accounts) {
    return caller.role == Role::bidder && accounts.find(caller.number)->rights.limit_units == 0;
}

// Null unless the action creates or edits a lot of a sale.
const Sale* sale_of_written_lot(const Action& action, const Auction* auction,
                                const AuctionBook& book) {
    if (const auto* const create = std::get_if<CreateAuction>(&action)) {
        return book.sales().find(create->sale_id);
    }
    const bool edits = std::holds_alternative<EditAuction>(action) && auction != nullptr;
    return edits ? book.sales().find(auction->sale_id()) : nullptr;
}

// Null unless the command is a bid on a live lot.
const Auction* live_lot_of(const Command& command, const AuctionBook& book) {
    const auto* const bid = std::get_if<PlaceBid>(&command.action);
    const Auction* const lot = bid != nullptr ? book.find(bid->auction_id) : nullptr;
    return lot != nullptr && lot->live() != nullptr ? lot : nullptr;
}

// Nothing unless the command is a bid of an amount on a live lot. `live_lot` is its live_lot_of().
std::optional<RivalBids::Ask> ask_of(const Command& command, const Auction* live_lot) {
    if (live_lot == nullptr) return std::nullopt;
    const auto* const bid = std::get_if<PlaceBid>(&command.action);
    if (bid->is_maximum) return std::nullopt;
    return RivalBids::Ask(live_lot->id, bid->amount.units);
}

// True if the right to perform the action depends on what the book knows about the caller or about
// the auction's owner.
bool needs_current_book(const Caller& caller, const Action& action) {
    return caller.credential || std::holds_alternative<CloseAuction>(action) ||
           std::holds_alternative<EditAuction>(action);
}

// True if the action grants something that would outlast the revocation of the caller's credential.
// That revocation may be in the log already, but not yet applied, so the book must check again.
bool grants_access(const Action& action) {
    if (const auto* const order = std::get_if<PlaceOrder>(&action)) {
        return order->keep_card.has_value();
    }
    return std::holds_alternative<AddCredential>(action) ||
           std::holds_alternative<CreateAccounts>(action) ||
           std::holds_alternative<ConsentToCharges>(action);
}

// `time_us` serves admission only; the house sets the time again when it appends the command.
Command command_of(Action&& action, const CallingAccount& caller, std::int64_t time_us) {
    Command command{.action = std::move(action)};
    if (caller.role) command.caller = caller.name();
    if (grants_access(command.action)) command.if_credential = caller.credential;
    command.time_us = time_us;
    return command;
}

// Null unless the request is a step of a transaction.
const TransactionStep* transaction_step_of(const JSONRequest* request) {
    return request != nullptr ? dynamic_cast<const TransactionStep*>(request->context()) : nullptr;
}

// A route can read another action from the same request, as after a change of a sale's defaults.
// Throws HTTPError.
void add_ballot(const TransactionStep& step, Command& command) {
    const auto kind = voted_kind(command.action);
    if (!kind) throw bad_request("a transaction must create, edit or close a lot");
    if (!step.vote && step.fingerprint != fingerprint_of(command.action)) {
        throw HTTPError({409, "aborted"}, "the lot differs from the one that was voted on");
    }
    command.ballot = step.ballot;
    command.ballot->kind = *kind;
}

// Replaces the names in the action by those under which its auction knows the same persons. This
// must follow Submitter::read_keys(), so that a repeated request has the same fingerprint even if
// the auction has learned another spelling of the name since. The names of bidder tokens are ids,
// in which case matters.
void use_known_names(Action& action, const Auction* auction, AccessMode mode,
                     const LiveBook& live) {
    if (mode == AccessMode::open && auction != nullptr) use_known_spelling(action, *auction, live);
    use_names_on_lot(action, auction, live.book().accounts());
}

// For a refusal without a log entry, which a deposed leader would decide from an outdated book.
Render for_current_leader(Render render) {
    return [render = std::move(render)](const Outcome& outcome) {
        Response refusal = render(outcome);
        refusal.may_be_outdated = true;
        return refusal;
    };
}

}  // namespace

Render render_accepted(Render accepted) {
    return [accepted = std::move(accepted)](const Outcome& outcome) {
        if (outcome.code != OutcomeCode::accepted) return answer_for(outcome, nullptr, 200, true);
        Response response = accepted(outcome);
        response.headers.set("Gavel-Index", std::to_string(outcome.index));
        return response;
    };
}

Render render_accepted(int status) {
    return render_accepted([status](const Outcome&) { return JSONResponse::rendered(status, ""); });
}

Render render_count(const char* name) {
    return render_accepted([name](const Outcome& outcome) {
        return JSONResponse(200, {{name, outcome.affected}});
    });
}

void Submitter::Reply::operator()(Response&& response) const {
    name_account(caller, response.headers);
    respond(std::move(response));
}

void Submitter::submit(const Caller& sender, const JSONRequest* request, Action action,
                       Render render, const Responder& respond) {
    if (refuse_if_book_is_behind(sender, action, respond)) return;

    const std::int64_t began_us = house_.scheduler().now_us();
    const std::int64_t time_us = house_.clock().to_log_us(began_us);
    const CallingAccount caller = find_account(sender, book().accounts(), time_us);
    const Auction* const auction = house_.live().find(auction_of(action));
    const AccessMode mode =
        auction != nullptr && auction->needs_account ? AccessMode::accounts : mode_;
    const TransactionStep* const step = transaction_step_of(request);

    check_rights(action, sender, caller, request, auction, mode);
    complete_action(action, mode, house_);
    Command command = command_of(std::move(action), caller, time_us);
    if (step != nullptr) add_ballot(*step, command);
    if (request != nullptr) read_keys(*request, caller, command);
    use_known_names(command.action, auction, mode, house_.live());

    const bool needs_client = caller.number == house_account && command.idempotency;
    Sender waiting{.client = needs_client ? client_of(*request) : std::string(),
                   .began_us = began_us,
                   .render = std::move(render),
                   .reply = {caller, respond, request != nullptr && is_repeated_write(*request)},
                   .salts = {command.action, auction},
                   .trace = request != nullptr ? request->trace() : nullptr,
                   .vote = step != nullptr ? step->vote : nullptr};
    admit(std::move(command), std::move(waiting));
}

// The order of the steps decides which refusal a command gets if several apply.
void Submitter::admit(Command&& command, Sender&& sender) {
    if (!book().batches_to_search(command).empty()) return search_key(std::move(command), sender);
    if (refuse_if_on_hold(command, sender)) return;
    if (answer_if_final(command, sender)) return;

    const Auction* const live_lot = live_lot_of(command, book());
    if (live_lot != nullptr) {
        watch_for_late_bid(command, sender);
        if (refuse_if_missed(command, *live_lot, sender)) return;
    }

    if (sender.vote) return sender.reply(sender.vote(command, for_current_leader(sender.render)));
    if (refuse_if_without_votes(command, sender)) return;
    if (refuse_if_logged_only_for_key(command, sender)) return;

    const auto ask = ask_of(command, live_lot);
    if (ask && sender.waits < limits::max_waits_for_rivals && rivals_.can_wait(*ask)) {
        return wait_for_rival(*ask, std::move(command), std::move(sender));
    }

    if (refuse_if_over_key_quota(command, sender)) return;
    append(std::move(command), std::move(sender), ask);
}

Task<Response> Submitter::submit(const Caller& sender, const JSONRequest* request, Action action,
                                 Render render) {
    return response_of([&](const Responder& respond) {
        submit(sender, request, std::move(action), std::move(render), respond);
    });
}

Task<Submitter::Submitted> Submitter::submit_for_outcome(JSONRequest request, Action action,
                                                         Render render) {
    const auto rendered = std::make_shared<Outcome>();
    Render keep = [rendered, render = std::move(render)](const Outcome& outcome) {
        *rendered = outcome;
        return render(outcome);
    };
    Response response = co_await submit(request, std::move(action), std::move(keep));
    co_return Submitted{std::move(response), std::move(*rendered)};
}

Task<LogResult> Submitter::find_outcome(const JSONRequest& request, const CallingAccount& caller,
                                        Action action) {
    Command command;
    if (caller.role) command.caller = caller.name();
    command.action = std::move(action);
    read_keys(request, caller, command);
    if (!book().batches_to_search(command).empty()) {
        return task_from<LogResult>([&](const auto& done) {
            house_.search_key(std::move(command), done,
                              [done](const Command&) { done(SubmitError::none, nullptr); });
        });
    }
    const auto first = book().first_outcome(command);
    return ready(LogResult(SubmitError::none, first ? &*first : nullptr));
}

// ---- The steps of submit() ----------------------------------------------------------------------

// The steps that every bid passes are inlined, since -O1 would not do that, and each call would
// cost about 20 instructions.

[[gnu::always_inline]] inline bool Submitter::refuse_if_book_is_behind(
    const Caller& sender, const Action& action, const Responder& respond) const {
    if (!needs_current_book(sender, action)) return false;
    const SubmitError missing = house_.not_caught_up();
    if (missing == SubmitError::none) return false;
    respond(answer_for(missing));
    return true;
}

[[gnu::always_inline]] inline void Submitter::check_rights(Action& action, const Caller& sender,
                                                           const CallingAccount& caller,
                                                           const JSONRequest* request,
                                                           const Auction* auction,
                                                           AccessMode mode) const {
    authorize(action, sender, caller, mode, book(), auction);
    const Sale* const sale = sale_of_written_lot(action, auction, book());
    if (sale != nullptr && request != nullptr && caller.role != Role::manager) {
        require_consignor_fields(request->object(), auction == nullptr, *sale, caller);
    }
}

void Submitter::read_keys(const JSONRequest& request, const CallingAccount& caller,
                          Command& command) const {
    // Keys are scoped to the caller's account. The house does not count as one, since several
    // programs may act for it.
    const bool has_account = caller.number != house_account;
    command.idempotency =
        read_idempotency(request, command.action, has_account ? command.caller : std::nullopt);
    command.session = read_session(request);
    if (takes_condition(command.action)) command.unchanged_since = read_unchanged_since(request);
    // A coordinator repeats a request with another transaction id, so the fingerprint must not
    // depend on that id.
    if (command.ballot && command.session) {
        command.session->fingerprint = fingerprint_of(command.action);
    }
    match_older_fingerprint(command, book(), request);
}

// ---- The steps of admit() -----------------------------------------------------------------------

// Searches the batches on disk for the command's idempotency key. This must happen before any check
// refuses the command, because the first command with this key may have been accepted.
void Submitter::search_key(Command command, const Sender& sender) {
    house_.search_key(
        std::move(command),
        [this, alive = alive_, sender](SubmitError refusal, const Outcome* first) {
            if (first == nullptr || !*alive) return sender.reply(answer_for(refusal));
            answer(sender.render, sender.salts, *first, true, sender.reply);
        },
        [this, alive = alive_, sender](Command searched) {
            if (*alive) admit(std::move(searched), Sender(sender));
        });
}

[[gnu::always_inline]] inline bool Submitter::refuse_if_on_hold(const Command& command,
                                                                const Sender& sender) const {
    const SubmitError hold = house_.hold_on(command);
    if (hold == SubmitError::none || book().first_outcome(command)) return false;
    sender.reply(answer_for(hold));
    return true;
}

bool Submitter::answer_if_final(const Command& command, const Sender& sender) {
    const AuctionBook& book = this->book();
    auto known = final_outcome(book, command);
    const AuctionId id = auction_of(command.action);
    const bool has_left = book.may_have_left(id) && !book.first_outcome(command);
    const auto archived = has_left ? house_.live().archived(id) : nullptr;
    if (archived) known = outcome_in_archive(archived->state, book, command);
    if (!known) return false;
    const bool is_repeat = book.first_outcome(command).has_value();
    // The log must store the refusal, so that an earlier try gets it too.
    const bool must_be_stored = sender.reply.has_earlier_try && !is_repeat && !archived;
    if (must_be_stored && auction::is_lasting(known->code)) return false;
    if (BidMetrics::counts(command) && !is_repeat) bids_.note(&*known);
    // An account's limit and the seats of a sale can change, but a price or an end cannot.
    const bool is_lasting = is_repeat || !command.caller || known->code == OutcomeCode::too_low ||
                            known->code == OutcomeCode::not_open;
    answer(is_lasting ? sender.render : for_current_leader(sender.render), sender.salts, *known,
           is_repeat && command.idempotency, sender.reply);
    return true;
}

void Submitter::watch_for_late_bid(const Command& command, Sender& sender) {
    if (sender.waits != 0) return;  // the first admission has done it
    sender.render = [this, command, usual = std::move(sender.render)](const Outcome& outcome) {
        if (outcome.code == OutcomeCode::after_hammer) late_bids_.note(book(), command);
        return usual(outcome);
    };
}

bool Submitter::refuse_if_missed(const Command& command, const Auction& live_lot,
                                 const Sender& sender) {
    if (!house_.is_caught_up_owner() || sender.reply.has_earlier_try) return false;
    const auto refusal = present_refusal(book(), live_lot, command);
    if (!refusal) return false;
    bids_.note(&*refusal);
    answer(for_current_leader(sender.render), sender.salts, *refusal, false, sender.reply);
    return true;
}

[[gnu::always_inline]] inline bool Submitter::refuse_if_without_votes(const Command& command,
                                                                      const Sender& sender) const {
    if (command.ballot || !lacks_votes(book(), command)) return false;
    const Outcome refusal{.index = book().last_index(), .code = OutcomeCode::needs_transaction};
    sender.reply(for_current_leader(sender.render)(refusal));
    return true;
}

[[gnu::always_inline]] inline bool Submitter::refuse_if_logged_only_for_key(const Command& command,
                                                                            const Sender& sender) {
    if (!command.idempotency || !cannot_spend(sender.reply.caller, book().accounts())) return false;
    Command without_key = command;
    without_key.idempotency.reset();
    return answer_if_final(without_key, sender);
}

void Submitter::wait_for_rival(const RivalBids::Ask& ask, Command&& command, Sender&& sender) {
    ++sender.waits;
    rivals_.wait(ask, [this, command = std::move(command), sender = std::move(sender)]() mutable {
        admit(std::move(command), std::move(sender));
    });
}

[[gnu::always_inline]] inline bool Submitter::refuse_if_over_key_quota(const Command& command,
                                                                       const Sender& sender) {
    if (!command.idempotency || take_key(sender, command)) return false;
    Response refusal = answer_for(SubmitError::key_quota);
    if (sender.reply.caller.number != house_account) {
        refusal.headers.set("Retry-After",
                            std::to_string(KeyQuota::seconds_to_next_day(sender.began_us)));
    }
    sender.reply(std::move(refusal));
    return true;
}

bool Submitter::take_key(const Sender& sender, const Command& command) {
    const CallingAccount& caller = sender.reply.caller;
    const std::uint64_t count = keys_in(command, book());
    const std::int64_t now_us = house_.scheduler().now_us();
    if (caller.number == house_account) return key_quota_.take(sender.client, now_us, count);
    const bool is_desk = works_at_desk(caller.role.value_or(Role::bidder));
    return key_quota_.take(caller.number, now_us, count,
                           is_desk ? limits::max_desk_keys_a_day : limits::max_account_keys_a_day);
}

// ---- The log and the response -------------------------------------------------------------------

[[gnu::always_inline]] inline void Submitter::append(Command&& command, Sender&& sender,
                                                     const std::optional<RivalBids::Ask>& ask) {
    std::vector<Digest> images = images_in(command.action);
    if (images.empty()) {
        Done done = when_decided(command, std::move(sender), ask);
        return house_.submit(std::move(command), std::move(done));
    }
    Reply reply = sender.reply;
    Done done = when_decided(command, std::move(sender), ask);
    tasks_.add(append_with_images(std::move(images), std::move(command), std::move(done),
                                  std::move(reply)));
}

Task<> Submitter::append_with_images(std::vector<Digest> images, Command command, Done done,
                                     Reply reply) {
    std::optional<Response> refusal = co_await image_library_.require(std::move(images));
    if (refusal) {
        reply(std::move(*refusal));
    } else {
        house_.submit(std::move(command), std::move(done));
    }
}

[[gnu::always_inline]] inline Done Submitter::when_decided(
    const Command& command, Sender&& sender, const std::optional<RivalBids::Ask>& ask) {
    const std::int64_t admitted_us = sender.trace ? house_.scheduler().now_us() : 0;
    const auto awaited_ask = ask && rivals_.begin(*ask) ? ask : std::nullopt;
    return
        [this, alive = alive_, render = std::move(sender.render), reply = std::move(sender.reply),
         salts = sender.salts, trace = std::move(sender.trace), began_us = sender.began_us,
         admitted_us, awaited_ask, is_bid = BidMetrics::counts(command),
         has_key = command.idempotency.has_value()](SubmitError refusal, const Outcome* outcome) {
            if (!*alive) return reply(answer_for(refusal));
            if (trace && outcome != nullptr) trace_commit(*trace, *outcome, admitted_us);
            if (is_bid) count_bid(outcome, began_us);
            if (outcome == nullptr) {
                reply(answer_for(refusal));
            } else {
                const bool is_replayed = has_key && outcome->is_replayed;
                answer(render, salts, *outcome, is_replayed, reply);
            }
            if (awaited_ask && *alive) rivals_.decided(*awaited_ask);
        };
}

void Submitter::trace_commit(Trace& trace, const Outcome& outcome, std::int64_t admitted_us) const {
    const auto write_us = house_.recent_writes().duration_us(outcome.index);
    if (write_us && !outcome.is_replayed) trace.add("log_write", *write_us);
    trace.add("log_commit", house_.scheduler().now_us() - admitted_us);
    trace.note_index(outcome.index);
}

[[gnu::always_inline]] inline void Submitter::count_bid(const Outcome* outcome,
                                                        std::int64_t began_us) {
    bids_.note(outcome);
    if (outcome != nullptr) bids_.note_duration(house_.scheduler().now_us() - began_us);
}

void Submitter::answer(const Render& render, const SaltHeader& salts, const Outcome& outcome,
                       bool is_replayed, const Reply& respond) {
    const auto censored = without_earlier_secrets(outcome, respond.caller, book());
    Response response = render(censored ? *censored : outcome);
    if (is_replayed && outcome.code != OutcomeCode::key_reused) {
        response.headers.set(replayed_header, "true");
    }
    if (respond.has_earlier_try && response.status >= 400 && is_lasting(outcome.code)) {
        mark_as_stored(response);
    }
    // A refusal gets no receipt: if it was not appended, its index is that of another command.
    if (!has_effect(outcome)) return respond(std::move(response));
    const auto add_evidence = [this, salts](Response& to, const Outcome& of,
                                            const Receipt& receipt) {
        add_receipt(to, receipt);
        const Auction* const lot = salts.is_needed() ? house_.live().find(of.auction_id) : nullptr;
        if (lot != nullptr) salts.add_to(to, *lot, of.bids, receipt);
    };
    if (const Receipt* const receipt = house_.live().receipt(outcome.index)) {
        add_evidence(response, outcome, *receipt);
        return respond(std::move(response));
    }
    receipts_.find(
        outcome.auction_id, outcome.index,
        [respond, add_evidence, outcome, waiting = std::make_shared<Response>(std::move(response))](
            const std::optional<Receipt>& older) {
            if (older) add_evidence(*waiting, outcome, *older);
            respond(std::move(*waiting));
        });
}

void Submitter::add_receipt(Response& response, const Receipt& receipt) {
    std::string& value = receipt_buffer_;
    value.clear();
    value += "index="sv;
    append_number(value, receipt.index);
    value += ", time_us="sv;
    append_number(value, receipt.time_us);
    value += ", hash=\""sv;
    append_hex(value, bytes_of(receipt.hash));
    value += '"';
    response.headers.add("Gavel-Receipt", value);
}

Render Submitter::render_auction(bool lean, int success_status) const {
    return [this, success_status, lean](const Outcome& outcome) {
        const bool is_accepted = outcome.code == OutcomeCode::accepted;
        // Other refusals do not depend on the auction, which may be over and not rendered.
        const bool shows_auction = is_accepted || outcome.code == OutcomeCode::too_low;
        const auto document = shows_auction ? house_.live().document(outcome) : nullptr;
        const AuctionDocument::Version version{outcome.bid_count, outcome.status};
        const bool is_long =
            is_accepted && document->size_bytes(version, lean) > limits::response_piece_bytes;
        if (is_long) {
            Response response = auction_answer(house_.scheduler(), document, version, lean);
            response.status = success_status;
            response.headers.set("Gavel-Index", std::to_string(outcome.index));
            return response;
        }
        Response response = answer_for(outcome, document.get(), success_status, lean);
        if (is_accepted && success_status == 201) {
            response.headers.set("Location", "/auctions/" + std::to_string(outcome.auction_id));
        }
        return response;
    };
}

Render Submitter::render_own_auction(const JSONRequest& request, int success_status) const {
    return [this, sender = request.caller(), lean = request.prefers_minimal(),
            render = render_auction(request, success_status)](const Outcome& outcome) {
        Response response = render(outcome);
        const Auction* const lot = house_.live().find(outcome.auction_id);
        if (outcome.code != OutcomeCode::accepted || lot == nullptr) return response;
        const CallingAccount caller =
            find_reader(sender, book().accounts(), house_.clock().now_us());
        std::string reference = reference_for(sender, caller, *lot, book().accounts());
        if (reference.empty()) return response;
        Response own =
            auction_answer(house_.scheduler(), house_.live().document(outcome),
                           {outcome.bid_count, outcome.status}, lean, std::move(reference));
        own.status = response.status;
        own.headers = std::move(response.headers);
        return own;
    };
}

}  // namespace gavel::auction
