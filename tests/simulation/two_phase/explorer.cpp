#include "tests/simulation/two_phase/explorer.h"

#include <algorithm>
#include <deque>
#include <set>
#include <stdexcept>
#include <utility>

#include "common/limits.h"
#include "services/auction/book/decisions/transactions.h"

namespace gavel::two_phase::simulation {
namespace {

using auction::AuctionBook;
using auction::Command;
using auction::OutcomeCode;
using RecordState = auction::TransactionTable::State;

constexpr std::int64_t time_step_us = 1'000'000;
constexpr std::uint8_t last_time = 2;
constexpr const char* record_owner = "auction_service";

std::int64_t now_us(std::uint8_t time) {
    return 1'000 * time_step_us + time * time_step_us;
}

Command stamped(auction::Action action, std::uint8_t time) {
    Command command;
    command.time_us = now_us(time);
    command.action = std::move(action);
    return command;
}

auction::CreateAuction new_auction() {
    return {"Lamp", "", {Money::units_per_whole, Money::Notation::integer}, 0};
}

CoordinatorConfig config_of(std::size_t coordinator) {
    return {"c" + std::to_string(coordinator + 1), time_step_us / 2, time_step_us / 2};
}

std::string id_of(std::size_t request) {
    return "t" + std::to_string(request + 1);
}

std::size_t request_of(const Message& message) {
    return static_cast<std::size_t>(message.id[1] - '1');
}

// Everything that later steps depend on.
std::string summary_of(const AuctionBook& book, std::size_t requests) {
    std::string text = "at " + std::to_string(book.time_us()) + "\n";
    for (const auto& auction : book.auctions()) {
        text += "auction " + std::to_string(static_cast<int>(auction->status)) +
                (auction::edit_count(*auction) > 0 ? " edited\n" : "\n");
    }
    for (std::size_t request = 0; request < requests; ++request) {
        const auto* entry = book.transactions().find(id_of(request));
        if (entry == nullptr) continue;
        text += id_of(request) + " " + std::to_string(static_cast<int>(entry->state)) +
                (entry->details.finished_us != 0 ? " finished" : "");
        if (entry->state == RecordState::prepared) {
            text += " until " + std::to_string(entry->deadline_us);
        }
        if (entry->has_added_participants) text += " begun";
        const bool is_late = entry->state == RecordState::committed && entry->fingerprint == 0 &&
                             entry->decided_us > entry->deadline_us;
        if (is_late) text += " late";
        text += "\n";
    }
    return text;
}

}  // namespace

std::vector<Scenario> Scenario::all() {
    // The small ones come first, because the search for a known bug ends at the first failure.
    return {
        {"three participants", 3, 1, false, false, 1, 2},
        {"an edit during a close", 2, 1, false, false, 1, 2, Vote::memory, true},
        {"a veto, and an abandoned try", 2, 1, true, true, 2, 0, Vote::begin, false, true},
        {"an added participant", 3, 1, false, false, 1, 2, Vote::begin},
        {"a request repeated at another coordinator", 2, 2, true, true, 2, 0},
        {"an added participant, and a repeated request", 2, 1, true, true, 2, 0, Vote::begin},
        {"two requests close one auction", 2, 2, false, false, 2, 0},
    };
}

Explorer::Explorer(const Scenario& scenario, std::uint64_t max_states)
    : scenario_(scenario), max_states_(max_states), participants_{record_owner} {
    for (std::size_t i = 1; i < scenario.participants; ++i) {
        participants_.push_back("p" + std::to_string(i));
    }
    if (scenario.vote == Scenario::Vote::begin) added_.insert(participants_.back());
}

Explorer::Result Explorer::run() {
    AuctionBook book;
    const Command create = stamped(new_auction(), 0);
    if (!scenario_.creates) auction_ = book.apply(create, 1).outcome.auction_id;
    State first;
    first.book = number_of(book);
    for (std::size_t i = 0; i < scenario_.coordinators; ++i) {
        first.coordinators[i] = coordinators_.number_of(Coordinator(config_of(i)));
    }
    Result result;
    visited_.insert(first.hash());
    origins_.push_back({});
    std::deque<std::pair<std::uint32_t, State>> frontier{{0, first}};
    while (!frontier.empty()) {
        const auto [number, state] = frontier.front();
        frontier.pop_front();
        for (const auto& event : events_of(state)) {
            State next = state;
            apply(event, next);
            ++result.steps;
            if (!visited_.insert(next.hash())) continue;
            const auto next_number = static_cast<std::uint32_t>(origins_.size());
            origins_.push_back({number, event});
            auto broken = broken_rule(next);
            if (!broken) broken = broken_progress(next);
            if (!broken && origins_.size() > max_states_) broken = "too many states";
            if (broken) {
                result.broken = steps_to(next_number, *broken);
                result.states = visited_.size();
                return result;
            }
            frontier.emplace_back(next_number, next);
        }
    }
    result.states = visited_.size();
    return result;
}

StateSet::Hash Explorer::State::hash() const {
    StateSet::Hasher hasher;
    hasher.add((std::uint64_t{book} << 32) | (std::uint64_t{begun} << 16) |
               (std::uint64_t{time} << 8) | crashes);
    for (const auto number : coordinators) hasher.add(number);
    for (const auto ballot : ballots) hasher.add(ballot);
    for (const auto word : sent) hasher.add(word);
    return hasher.hash();
}

// ---- steps -------------------------------------------------------------------------------------

std::vector<Explorer::Event> Explorer::events_of(const State& state) const {
    std::vector<Event> events;
    for (std::uint8_t request = 0; request < scenario_.requests; ++request) {
        if ((state.begun >> request & 1) == 0) events.push_back({Action::begin, request, 0});
    }
    for (std::uint16_t number = 0; number < packets_.size(); ++number) {
        const Packet& packet = packets_.at(number);
        if (!state.has(number) || packet.kind == Packet::Kind::result) continue;
        events.push_back({Action::deliver, 0, number});
        if (packet.message.from[0] != 'c') continue;
        events.push_back({Action::lose, 0, number});
        if (packet.message.type == MessageType::vote_request) {
            events.push_back({Action::refuse, 0, number});
        }
    }
    for (std::uint8_t i = 0; i < scenario_.coordinators; ++i) {
        events.push_back({Action::tick, i, 0});
        events.push_back({Action::take_over, i, 0});
        if (state.crashes < scenario_.max_crashes) events.push_back({Action::crash, i, 0});
    }
    events.push_back({Action::expire, 0, 0});
    if (scenario_.edits && !is_edited(state)) events.push_back({Action::edit, 0, 0});
    if (state.time < last_time) events.push_back({Action::time_passes, 0, 0});
    return events;
}

void Explorer::apply(const Event& event, State& state) {
    const auto sends = [&state](const Step& step) {
        for (const auto packet : step.sent) {
            state.sent[packet / 64] |= std::uint64_t{1} << (packet % 64);
        }
    };
    const auto coordinator = [&](std::size_t number) {
        const Step& step = coordinator_step(event, state.coordinators.at(number), state);
        state.coordinators.at(number) = step.node;
        sends(step);
    };
    switch (event.action) {
        case Action::time_passes: ++state.time; return;
        case Action::begin:
            state.begun |= static_cast<std::uint8_t>(1 << event.actor);
            coordinator(coordinator_of(event.actor));
            return;
        case Action::crash: ++state.crashes; [[fallthrough]];
        case Action::tick:
        case Action::take_over: coordinator(event.actor); return;
        case Action::expire:
        case Action::edit: state.book = book_step(event, state.book, state.time, 0).node; return;
        default: break;
    }
    const Message& message = packets_.at(event.packet).message;
    if (event.action != Action::lose && message.to == record_owner) {
        if (event.action == Action::refuse) return;  // the vote follows from the book
        std::uint8_t& ballot = state.ballots.at(request_of(message));
        if (message.type == MessageType::vote_request && ballot == 0) {
            ballot = static_cast<std::uint8_t>(1 + 2 * state.time + (is_edited(state) ? 1 : 0));
        }
        const Step& step = book_step(event, state.book, state.time, ballot);
        state.book = step.node;
        sends(step);
    } else if (event.action == Action::lose || message.to[0] == 'c') {
        const std::string& name = event.action == Action::lose ? message.from : message.to;
        coordinator(static_cast<std::size_t>(name[1] - '1'));
    } else {
        sends(participant_step(event));
    }
}

std::uint64_t Explorer::key_of(const Event& event, Number node, std::uint8_t time, Number book) {
    constexpr int number_bits = 24;
    if (std::max(node, book) >> number_bits != 0 || event.actor > 1) {
        throw std::runtime_error("a step has too large numbers for its key");
    }
    std::uint64_t key = static_cast<std::uint64_t>(event.action);  // below 16
    key = key << 1 | event.actor;                                  // a coordinator or a request
    key = key << 7 | event.packet;                                 // below packet_words * 64
    key = key << 2 | time;                                         // up to last_time + 1
    return (key << number_bits | node) << number_bits | book;
}

const Explorer::Step& Explorer::coordinator_step(const Event& event, Number node,
                                                 const State& state) {
    const Number book = event.action == Action::take_over ? state.book : 0;
    const auto key = key_of(event, node, state.time, book);
    if (const auto known = steps_.find(key); known != steps_.end()) return known->second;
    Coordinator coordinator = coordinators_.at(node);
    const std::int64_t now = now_us(state.time);
    switch (event.action) {
        case Action::begin: coordinator.begin(transaction_of(event.actor), now); break;
        case Action::deliver: coordinator.step(packets_.at(event.packet).message); break;
        case Action::lose: coordinator.unanswered(packets_.at(event.packet).message); break;
        case Action::tick: coordinator.tick(now); break;
        case Action::crash: coordinator = Coordinator(config_of(event.actor)); break;
        default: {
            const auto records = AuctionBook::deserialize(*books_.at(state.book).bytes);
            for (const auto& [id, entry] : records.transactions().unfinished(100)) {
                const bool commits = entry->state == RecordState::committed;
                coordinator.take_over(
                    {id, entry->details.participants, added_},
                    commits ? MessageType::global_commit : MessageType::global_abort);
            }
        }
    }
    Step made;
    auto output = coordinator.take_output();
    for (auto& message : output.messages) {
        Packet packet;
        packet.message = std::move(message);
        made.sent.push_back(number_of(std::move(packet)));
    }
    for (auto& result : output.results) {
        Packet packet;
        packet.kind = Packet::Kind::result;
        packet.result = std::move(result);
        made.sent.push_back(number_of(std::move(packet)));
    }
    made.node = coordinators_.number_of(coordinator);
    return steps_.emplace(key, std::move(made)).first->second;
}

const Explorer::Step& Explorer::book_step(const Event& event, Number node, std::uint8_t time,
                                          std::uint8_t ballot) {
    const auto key = key_of(event, node, time, ballot);
    if (const auto known = steps_.find(key); known != steps_.end()) return known->second;
    AuctionBook book = AuctionBook::deserialize(*books_.at(node).bytes);
    Step made;
    if (event.action == Action::expire) {
        for (const auto& id : book.transactions().overdue(now_us(time), 100)) {
            book.apply(stamped(auction::AbortTransaction{id}, time), book.last_index() + 1);
        }
    } else if (event.action == Action::edit) {
        book.apply(stamped(auction::EditAuction{auction_, "Vase"}, time), book.last_index() + 1);
    } else {
        const Message& message = packets_.at(event.packet).message;
        Packet packet;
        packet.message = message.type == MessageType::finished
                             ? finish(book, message, time)
                             : ask_with_ballot(book, message, time, ballot);
        made.sent.push_back(number_of(std::move(packet)));
    }
    made.node = number_of(book);
    return steps_.emplace(key, std::move(made)).first->second;
}

const Explorer::Step& Explorer::participant_step(const Event& event) {
    const auto key = key_of(event, 0, 0, 0);
    if (const auto known = steps_.find(key); known != steps_.end()) return known->second;
    Packet answer;
    answer.message = packets_.at(event.packet).message;
    std::swap(answer.message.from, answer.message.to);
    answer.message.names.clear();
    answer.message.type = answer.message.type != MessageType::vote_request
                              ? MessageType::acknowledgement
                          : event.action == Action::refuse ? MessageType::vote_abort
                                                           : MessageType::vote_commit;
    return steps_.emplace(key, Step{0, {number_of(std::move(answer))}}).first->second;
}

Message Explorer::finish(AuctionBook& book, const Message& message, std::uint8_t time) {
    const auction::FinishTransaction finish{message.id,
                                            {message.names.begin(), message.names.end()}};
    book.apply(stamped(finish, time), book.last_index() + 1);
    Message answer;
    answer.type = MessageType::acknowledgement;
    answer.from = record_owner;
    answer.to = message.from;
    answer.id = message.id;
    return answer;
}

// The same as the auction service's BallotBox answers.
Message Explorer::ask_with_ballot(AuctionBook& book, const Message& message, std::uint8_t time,
                                  std::uint8_t ballot) const {
    Command write = stamped(auction::CloseAuction{auction_}, time);
    if (scenario_.creates) write.action = new_auction();
    write.idempotency = auction::IdempotencyKey{"", scenario_.one_key ? "k" : message.id, 1};
    const std::int64_t began_us = now_us(static_cast<std::uint8_t>((ballot - 1) / 2));
    const auction::Ballot voted{
        .transaction = message.id,
        .kind = auction::voted_kind(write.action).value_or(auction::Ballot::Kind::close),
        .lot = auction_,
        .participants = participants_,
        .began_us = began_us,
        .deadline_us = began_us + time_step_us / 2,
        .edits = (ballot - 1U) % 2,
        .key_hash = auction::TransactionTable::key_hash(write)};
    const auto apply = [&book](const Command& command) {
        return book.apply(command, book.last_index() + 1).outcome.code;
    };
    Message answer;
    answer.from = record_owner;
    answer.to = message.from;
    answer.id = message.id;
    if (message.type == MessageType::vote_request) {
        const bool is_outdated =
            scenario_.are_tries && book.transactions().has_abort_since(0, voted);
        const bool agrees = !book.first_outcome(write) && !is_outdated &&
                            (added_.empty() || apply(stamped(auction::BeginTransaction{voted},
                                                             time)) == OutcomeCode::prepared);
        answer.type = agrees ? MessageType::vote_commit : MessageType::vote_abort;
    } else if (message.type == MessageType::global_commit) {
        write.ballot = voted;
        apply(write);
        const bool commits = book.transactions().find(message.id)->state == RecordState::committed;
        answer.type = commits ? MessageType::acknowledgement : MessageType::global_abort;
    } else {
        auction::AbortTransaction abort{message.id};
        if (ballot != 0) abort.ballot = voted;  // the abort can overtake the vote_request
        apply(stamped(abort, time));
        answer.type = MessageType::acknowledgement;
    }
    return answer;
}

bool Explorer::is_edited(const State& state) const {
    return books_.at(state.book).summary.find(" edited") != std::string::npos;
}

Explorer::Number Explorer::number_of(const AuctionBook& book) {
    return books_.number_of({summary_of(book, scenario_.requests),
                             std::make_shared<const std::string>(book.serialize())});
}

std::uint16_t Explorer::number_of(Packet packet) {
    packet.message.reason.clear();  // only text
    packet.message.refused_by.clear();
    if (packet.message.type != MessageType::finished) packet.message.names.clear();
    packet.result.names.clear();
    const Number number = packets_.number_of(packet);
    if (number >= packet_words * 64) throw std::runtime_error("too many different messages");
    return static_cast<std::uint16_t>(number);
}

Transaction Explorer::transaction_of(std::size_t request) const {
    return {id_of(request), participants_, added_};
}

// ---- rules -------------------------------------------------------------------------------------

// Atomicity and durability, over all nodes and all messages.
std::optional<std::string> Explorer::broken_rule(const State& state) const {
    const std::string& book = books_.at(state.book).summary;
    std::size_t made = 0;
    for (auto at = book.find("auction"); at != std::string::npos;
         at = book.find("auction", at + 1)) {
        ++made;
    }
    if (scenario_.one_key && made > 1) return "a repeated request took effect twice";
    if (book.find(" late") != std::string::npos) return "a commit took effect after its deadline";
    std::size_t commits = 0;
    bool is_vetoed = false;
    for (std::size_t request = 0; request < scenario_.requests; ++request) {
        const Transaction transaction = transaction_of(request);
        const std::string& id = transaction.id;
        const auto committed_text =
            "\n" + id + " " + std::to_string(static_cast<int>(RecordState::committed));
        const bool committed = ("\n" + book).find(committed_text) != std::string::npos;
        const bool finished =
            book.find(committed_text.substr(1) + " finished") != std::string::npos;
        const bool is_known = book.find("\n" + id + " ") != std::string::npos;
        const auto aborted_text = id + " " + std::to_string(static_cast<int>(RecordState::aborted));
        const bool abort_is_finished = book.find(aborted_text + " finished") != std::string::npos;
        // All requests of a scenario have one key, or close one auction.
        if (committed && ++commits > 1) return "two transactions are committed for one effect";
        if (committed && is_edited(state) && state.ballots.at(request) % 2 == 1) {
            return id + ": the auction was edited between the vote and the commit";
        }
        bool is_refused = false;
        bool has_veto = false;
        std::set<std::string> agreed;
        std::set<std::string> acknowledged;
        for (std::size_t number = 0; number < packets_.size(); ++number) {
            if (!state.has(number)) continue;
            const Packet& packet = packets_.at(static_cast<Number>(number));
            if (packet.kind == Packet::Kind::result) {
                if (packet.result.id != id) continue;
                using Kind = two_phase::Result::Kind;
                const auto kind = packet.result.kind;
                is_refused |= kind == Kind::refused;
                if (kind == Kind::committed && !committed) {
                    return id + ": the client gets a commit that was not decided";
                }
                if (kind != Kind::committed && kind != Kind::unknown && committed) {
                    return id + ": the client gets an abort after a commit";
                }
                continue;
            }
            const Message& message = packet.message;
            if (message.id != id) continue;
            const bool is_commit =
                message.type == MessageType::global_commit && message.to != record_owner;
            if (is_commit && !committed) {
                return id + ": a participant gets a commit that was not decided";
            }
            if (message.type == MessageType::global_abort && committed) {
                return id + ": an abort is sent after a commit";
            }
            if (message.type == MessageType::vote_request && added_.contains(message.to) &&
                !is_known) {
                return id + ": an added participant is asked before the log has the transaction";
            }
            has_veto |= message.type == MessageType::vote_abort && added_.contains(message.from);
            if (message.type == MessageType::vote_commit) agreed.insert(message.from);
            if (message.type == MessageType::acknowledgement) acknowledged.insert(message.from);
        }
        is_vetoed |= is_refused && has_veto;
        if (committed && agreed.size() < participants_.size()) {
            return id + ": COMMIT was decided without the vote of every participant";
        }
        if (abort_is_finished && !std::ranges::includes(acknowledged, added_)) {
            return id + ": finished before the added participant has acknowledged the abort";
        }
        if (finished && acknowledged.size() < participants_.size()) {
            return id + ": finished before every participant has acknowledged";
        }
    }
    if (scenario_.are_tries && is_vetoed && commits > 0) return "a vetoed request took effect";
    return std::nullopt;
}

std::optional<std::string> Explorer::broken_progress(State state) {
    StateSet::Hasher hasher;
    hasher.add(state.book);
    hasher.add(state.time);
    if (!checked_progress_.insert(hasher.hash())) return std::nullopt;
    const auto is_pending = [this](const State& at) {
        const auto records = AuctionBook::deserialize(*books_.at(at.book).bytes);
        return std::ranges::any_of(records.transactions().entries(), [](const auto& entry) {
            return entry.second.state == RecordState::prepared;
        });
    };
    // All coordinators have failed.
    State alone = state;
    alone.time = last_time + 1;
    apply({Action::expire, 0, 0}, alone);
    if (is_pending(alone)) return "a transaction is pending after its deadline";
    // One coordinator runs, and no message is lost.
    alone.coordinators[0] = coordinators_.number_of(Coordinator(config_of(0)));
    apply({Action::take_over, 0, 0}, alone);
    for (int round = 0; round < 4; ++round) {
        for (std::uint16_t packet = 0; packet < packets_.size(); ++packet) {
            const auto& message = packets_.at(packet).message;
            const bool is_answer_or_decision = packets_.at(packet).kind == Packet::Kind::message &&
                                               message.type != MessageType::vote_request;
            if (alone.has(packet) && is_answer_or_decision)
                apply({Action::deliver, 0, packet}, alone);
        }
    }
    const auto book = AuctionBook::deserialize(*books_.at(alone.book).bytes);
    if (!book.transactions().unfinished(1).empty()) return "a commit is never acknowledged by all";
    for (const auto& [id, entry] : book.transactions().entries()) {
        if (entry.has_added_participants && entry.details.finished_us == 0) {
            return "an added participant never learns a decision";
        }
    }
    return std::nullopt;
}

// ---- description -------------------------------------------------------------------------------

std::string Explorer::describe(const Event& event) const {
    const std::string name = "c" + std::to_string(event.actor + 1);
    switch (event.action) {
        case Action::begin: return "a client asks for t" + std::to_string(event.actor + 1);
        case Action::tick: return name + " checks its deadlines";
        case Action::crash: return name + " crashes and starts again";
        case Action::take_over: return name + " looks for unfinished commits";
        case Action::expire: return "the log's owner aborts overdue transactions";
        case Action::edit: return "the auction is edited";
        case Action::time_passes: return "every deadline passes";
        default: break;
    }
    const Message& message = packets_.at(event.packet).message;
    const std::string text = std::string(name_of(message.type)) + " of " + message.id + " from " +
                             message.from + " to " + message.to;
    return event.action == Action::deliver  ? text + " arrives"
           : event.action == Action::refuse ? text + " arrives, and is refused"
                                            : text + " gets no answer";
}

std::string Explorer::steps_to(std::uint32_t state, const std::string& broken) const {
    std::vector<Event> steps;
    for (; state != 0; state = origins_[state].state) steps.push_back(origins_[state].event);
    std::string text = broken + "\n";
    for (auto event = steps.rbegin(); event != steps.rend(); ++event) {
        text += "    " + describe(*event) + "\n";
    }
    return text;
}

}  // namespace gavel::two_phase::simulation
