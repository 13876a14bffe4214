#include "services/accounts/alarms/alarms.h"

#include <cstdlib>

#include "common/base/json.h"

namespace gavel::accounts {
namespace {

// A problem is mailed when it has lasted this long, and is over when it has been absent this long.
constexpr std::int64_t alarm_delay_s = 300;
// What would be due within this time shares the mail.
constexpr std::int64_t alarm_sharing_s = 60;
// Several gateways may report in turn, so a problem counts as present for a few verdicts.
constexpr std::int64_t alarm_presence_s = 12;
constexpr std::int64_t alarm_reminder_s = 86'400;
constexpr std::size_t max_alarms = 100;  // further problems are left out

bool is_urgent(const Alarms::Problem& problem) {
    return problem.code == "disk_full" || problem.code == "node_disk_full" ||
           problem.code == "data_replaced" || problem.code == "node_data_replaced";
}

}  // namespace

void Alarms::observe(const std::vector<Problem>& problems, Now now) {
    std::erase_if(problems_, [now](const auto& entry) {
        return !entry.second.is_mailed && now.steady_s - entry.second.seen_s >= alarm_delay_s;
    });
    for (const Problem& problem : problems) {
        if (problems_.size() >= max_alarms && !problems_.contains(problem)) continue;
        problems_.try_emplace(problem, State{now.steady_s}).first->second.seen_s = now.steady_s;
    }
}

std::optional<Alarms::Message> Alarms::due(Now now) const {
    const bool reminds = std::abs(now.unix_s - mailed_unix_s_) >= alarm_reminder_s;
    bool is_due = false;
    Message message;
    for (const auto& [problem, state] : problems_) {
        const std::int64_t absent_s = now.steady_s - state.seen_s;
        const std::int64_t lasted_s =
            is_urgent(problem) ? alarm_delay_s : state.seen_s - state.since_s;
        const bool is_present = absent_s <= alarm_presence_s;
        if (state.is_mailed && absent_s >= alarm_delay_s - alarm_sharing_s) {
            message.over.push_back(problem);
            is_due = is_due || absent_s >= alarm_delay_s;
        } else if (state.is_mailed) {
            message.lasting.push_back(problem);
            is_due = is_due || (reminds && is_present);
        } else if (is_present && lasted_s >= alarm_delay_s - alarm_sharing_s) {
            message.lasting.push_back(problem);
            is_due = is_due || lasted_s >= alarm_delay_s;
        }
    }
    return is_due ? std::optional(message) : std::nullopt;
}

void Alarms::note_sent(const Message& message, Now now) {
    for (const Problem& problem : message.over) problems_.erase(problem);
    for (const Problem& problem : message.lasting) {
        problems_.try_emplace(problem, State{now.steady_s, now.steady_s}).first->second.is_mailed =
            true;
    }
    mailed_unix_s_ = now.unix_s;
}

std::string Alarms::sent_text() const {
    nlohmann::json mailed = nlohmann::json::array();
    for (const auto& [problem, state] : problems_) {
        if (!state.is_mailed) continue;
        mailed.push_back({{"code", problem.code}, {"subject", problem.subject}});
    }
    return json_text(nlohmann::json{{"mailed_at", mailed_unix_s_}, {"problems", mailed}});
}

void Alarms::adopt(const std::string& sent_text, Now now) {
    Message told;
    std::int64_t mailed_s = 0;
    try {
        const nlohmann::json sent = parse_json(sent_text);
        sent.at("mailed_at").get_to(mailed_s);
        for (const auto& one : sent.at("problems")) {
            told.lasting.push_back({one.at("code"), one.at("subject")});
        }
    } catch (const nlohmann::json::exception&) {
        return;
    }
    if (mailed_s <= mailed_unix_s_) return;
    for (auto& [problem, state] : problems_) state.is_mailed = false;
    note_sent(told, {now.steady_s, mailed_s});
}

}  // namespace gavel::accounts
