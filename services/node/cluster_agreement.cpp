#include "services/node/cluster_agreement.h"

#include <algorithm>
#include <cstdlib>
#include <memory>
#include <utility>
#include <vector>

#include "common/base/json.h"
#include "common/http/client/json_response.h"
#include "common/logging/logging.h"
#include "services/auction/api/auction_handler.h"
#include "services/node/older_releases.h"

namespace gavel {
namespace {

constexpr std::int64_t clock_exchange_ms = 1'000;
constexpr int max_spare_rounds = 3;
constexpr std::int64_t reported_difference_us = 1'000'000;

void follow_time_of(const nlohmann::json& other_node, LogClock& time) {
    time.follow(other_node.value("log_time_us", std::int64_t{0}));
    time.set_disputed_unix_us(other_node.value("disputed_us", std::int64_t{0}));
}

// The members of a response are used one after the other, so all their types are checked first.
bool is_readable_clock(const nlohmann::json& answer) {
    for (const char* name : {"rules_version", "agreed_rules_version", "wall_clock_us",
                             "log_time_us", "disputed_us", "served_us", "gateway_served_us"}) {
        if (!answer.value(name, nlohmann::json(0)).is_number_integer()) return false;
    }
    return answer.value("requires_accounts", nlohmann::json(false)).is_boolean() &&
           answer.value("requires_tokens", nlohmann::json(false)).is_boolean() &&
           answer.contains("wall_clock_us");
}

void add_served(nlohmann::json& message, const auction::ServedTimes& served) {
    message["served_us"] = served.direct_us;
    message["gateway_served_us"] = served.gateway_us;
}

void learn_served(const nlohmann::json& other_node, auction::OutageWatch& outages) {
    outages.learn({other_node.value("served_us", std::int64_t{0}),
                   other_node.value("gateway_served_us", std::int64_t{0})});
}

}  // namespace

ClusterAgreement::ClusterAgreement(const Parts& parts)
    : JSONRequestHandler(parts.auctions.service()),
      host_(parts.house.host()),
      node_(parts.node),
      house_(parts.house),
      auctions_(parts.auctions),
      on_settled_(parts.on_settled),
      on_fatal_(parts.on_fatal),
      rules_(auction::Command::current_rules_version),
      spare_rounds_(parts.is_elected ? max_spare_rounds : 0) {
    rules_.note_agreed(parts.founders_version);
    if (!parts.begins_alone) house_.set_common_rules(rules_.agreed());
    route("POST", "/clock", internal(AnsweredBy::receiver), &ClusterAgreement::clock);
}

ClusterAgreement::~ClusterAgreement() {
    host_.loop().cancel(clock_timer_);
}

void ClusterAgreement::exchange() {
    host_.loop().cancel(clock_timer_);
    if (!node_.leads()) {
        rules_.forget_answers();
        has_asked_others_ = false;
        has_marked_lots_ = false;
        began_with_older_log_.reset();
        if (may_have_older_log()) {
            for (const auto& member : node_.members()) tasks_.add(check_release(member.id));
        }
        compare_rules();
        on_settled_();
        return;
    }
    clock_timer_ = host_.loop().call_after_ms(clock_exchange_ms, [this] { exchange(); });
    if (!began_with_older_log_) began_with_older_log_ = may_have_older_log();
    const auto members = node_.members();
    std::vector<LogClock::Voter> voters;
    for (const auto& member : members) {
        if (member.is_voter && member.id != node_.id()) voters.push_back(member.id);
    }
    house_.clock().set_voters(voters);
    compare_rules();
    require_accounts_for_open_lots();
    const auto round = std::make_shared<Round>(Round{.is_guess = !house_.clock().is_running()});
    if (!round->is_guess || voters.empty()) spare_rounds_ = 0;
    for (const auto& member : members) tasks_.add(ask(member.id, round));
    count_answer(*round);
}

Task<> ClusterAgreement::ask(LogNode::Id node, std::shared_ptr<Round> round) {
    ServiceClient* const client = node_.client(node);
    if (client == nullptr) co_return;
    nlohmann::json values{{"log_time_us", house_.clock().now_us()},
                          {"log_time_is_guess", round->is_guess},
                          {"disputed_us", house_.clock().disputed_unix_us()},
                          {"agreed_rules_version", rules_.agreed()},
                          {"requires_accounts", requires_accounts()},
                          {"requires_tokens", auctions_.mode() == AccessMode::tokens}};
    add_served(values, house_.outages().served());
    ServiceRequest request{"POST", "/clock", json_text(values)};
    request.timeout_ms = clock_exchange_ms;
    const std::int64_t sent_us = host_.loop().now_us();
    ++round->unanswered;
    const ServiceResult result = co_await client->call(std::move(request));
    read_clock(node, sent_us, result);
    count_answer(*round);
}

void ClusterAgreement::count_answer(Round& round) {
    if (--round.unanswered == 0 && node_.leads()) {
        has_asked_others_ = spare_rounds_ == 0;
        if (spare_rounds_ > 0) --spare_rounds_;
    }
    const bool may_have_waited = round.is_guess || began_with_older_log_.value_or(false);
    if (may_have_waited && node_.leads()) house_.owner_changed();
    if (!waits_for_others()) on_settled_();
}

void ClusterAgreement::read_clock(LogNode::Id node, std::int64_t sent_us,
                                  const ServiceResult& result) {
    if (!read_json(result, is_readable_clock).value_or(false)) return;
    const auto answer = parse_json(result.response.body);
    const auto format = answer.value("rules_version", std::uint8_t{0});
    if (is_older_format(format)) return refuse_older(node);
    const std::int64_t error_us = (host_.loop().now_us() - sent_us) / 2;
    const std::int64_t then_us = host_.wall_clock_us() - error_us;
    const std::int64_t offset_us = answer.value("wall_clock_us", std::int64_t{0}) - then_us;
    house_.clock().saw_clock(node, offset_us, error_us);
    report_clock(node, offset_us, error_us);
    spare_rounds_ = 0;
    if (!house_.clock().is_running() && answer.contains("log_time_us")) {
        follow_time_of(answer, house_.clock());
    }
    learn_served(answer, house_.outages());
    rules_.note_agreed(answer.value("agreed_rules_version", std::uint8_t{0}));
    if (node_.leads()) rules_.note_answer(node, format);
    compare_rules();
    compare_access(answer);
}

void ClusterAgreement::report_clock(LogNode::Id node, std::int64_t offset_us,
                                    std::int64_t error_us) {
    if (std::abs(offset_us) + error_us < reported_difference_us) differing_clocks_.erase(node);
    const bool differs = std::abs(offset_us) - error_us > reported_difference_us;
    if (!differs || !differing_clocks_.insert(node).second) return;
    service_logger("auction_service")
        ->warn(
            "the clocks disagree: that of node {} is {} s {} this machine's; set the wrong one "
            "(docs/operators/cluster.md, \"Clocks\")",
            node, (std::abs(offset_us) + 500'000) / 1'000'000,
            offset_us > 0 ? "ahead of" : "behind");
}

// Also true while the book has not applied the log yet.
bool ClusterAgreement::may_have_older_log() const {
    return house_.live().book().rules_version() < auction::Command::oldest_rules_in_cluster;
}

Task<> ClusterAgreement::check_release(LogNode::Id node) {
    ServiceClient* const client = node_.client(node);
    if (client == nullptr) co_return;
    const std::uint8_t format = co_await ask_for_format(&host_, client);
    if (is_older_format(format)) refuse_older(node);
}

// As long as the older nodes can read the log, they keep it, and this node ends. Afterwards, an
// older node ends by itself when it meets the first new record.
void ClusterAgreement::refuse_older(LogNode::Id node) {
    if (!older_nodes_.insert(node).second) return;
    const std::string why =
        older_release_refusal("node " + std::to_string(node) + " at " + node_.url(node));
    if (may_have_older_log()) return on_fatal_(why);
    service_logger("auction_service")->error("{}", why);
}

// Commands use new rules only when every node knows them.
void ClusterAgreement::compare_rules() {
    if (!node_.leads() && !node_.is_alone()) return house_.set_common_rules(rules_.agreed());
    std::vector<LogNode::Id> others;
    for (const auto& member : node_.members()) {
        if (member.id != node_.id()) others.push_back(member.id);
    }
    const std::uint8_t common = rules_.common_with(others);
    rules_.note_agreed(common);
    house_.set_common_rules(common);
}

std::optional<bool> ClusterAgreement::shares_format(LogNode::Id node, std::uint8_t format) const {
    return rules_.answer_of(node).transform(
        [&](std::uint8_t named) { return std::min(named, house_.rules_version()) >= format; });
}

bool ClusterAgreement::waits_for_time() const {
    const bool must_ask =
        !house_.clock().is_running() || began_with_older_log_.value_or(may_have_older_log());
    return must_ask && !has_asked_others_ && !node_.is_alone();
}

bool ClusterAgreement::waits_for_others() const {
    return node_.leads() && !has_asked_others_ &&
           (waits_for_time() || house_.rules_version() < auction::Command::current_rules_version);
}

Response ClusterAgreement::clock(const JSONRequest& request) {
    require_from_service(request);
    LogClock& time = house_.clock();
    if (!node_.leads() && !request.object().value("log_time_is_guess", false)) {
        follow_time_of(request.object(), time);
        learn_served(request.object(), house_.outages());
    }
    rules_.note_agreed(request.object().value("agreed_rules_version", std::uint8_t{0}));
    compare_rules();
    compare_access(request.object());
    nlohmann::json answer{{"wall_clock_us", host_.wall_clock_us()},
                          {"disputed_us", time.disputed_unix_us()},
                          {"rules_version", auction::Command::current_rules_version},
                          {"agreed_rules_version", rules_.agreed()},
                          {"requires_accounts", requires_accounts()},
                          {"requires_tokens", auctions_.mode() == AccessMode::tokens}};
    add_served(answer, house_.outages().served());
    if (time.is_running()) answer["log_time_us"] = time.now_us();
    return JSONResponse(200, answer);
}

bool ClusterAgreement::requires_accounts() const {
    return auctions_.mode() == AccessMode::accounts;
}

// The leader decides who may bid, and any node can become the leader. So if another node requires
// accounts or bidder tokens, this one does too. Otherwise a node that was started without the
// others' settings would open the auctions to everybody.
void ClusterAgreement::compare_access(const nlohmann::json& other_node) {
    const AccessMode other = other_node.value("requires_accounts", false) ? AccessMode::accounts
                             : other_node.value("requires_tokens", false) ? AccessMode::tokens
                                                                          : AccessMode::open;
    if (other <= auctions_.mode()) return;
    auctions_.set_mode(other);
    service_logger("auction_service")
        ->warn(
            "only people with {} can bid, because another machine of the cluster has this "
            "setting; start this one with the same ACCESS, PUBLIC_URL and BIDDER_TOKEN_KEY",
            other == AccessMode::accounts ? "an account" : "a bidder token or an account");
}

// Sets `needs_account` on the lots that are already open. New lots get this flag from the command
// that creates them.
void ClusterAgreement::require_accounts_for_open_lots() {
    if (has_marked_lots_ || !requires_accounts() || !house_.is_caught_up_owner()) return;
    const auto& auctions = house_.live().book().auctions();
    has_marked_lots_ = std::all_of(auctions.begin(), auctions.end(), [](const auto& lot) {
        return lot->needs_account || is_over(lot->status);
    });
    if (has_marked_lots_) return;
    // After a failure the next call tries again.
    const auto report = [](auction::SubmitError, const auction::Outcome* outcome) {
        if (outcome == nullptr) return;
        service_logger("auction_service")->info("all open lots need an account from now on");
    };
    house_.submit({.action = auction::RequireAccounts()}, report);
}

}  // namespace gavel
