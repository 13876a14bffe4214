#include "services/gateway/accounts/audit_queue.h"

#include <memory>
#include <optional>
#include <string_view>
#include <utility>

#include "common/base/json.h"
#include "common/base/json_writer.h"
#include "common/base/text.h"
#include "common/http/client/forwarding.h"
#include "services/contract/limits.h"
#include "services/gateway/accounts/audit_values.h"

namespace gavel::gateway {
namespace {

using nlohmann::json;

// An action that the accounts service stores once for each account and address.
constexpr const char* new_address = "new_address";

std::string audited_path(std::string_view path, const Audit& audit) {
    if (audit.has_secret_in_path) path = path.substr(0, path.rfind('/', path.size() - 2) + 1);
    return std::string(path.substr(0, limits::max_audit_target_bytes));
}

// False if the request gets a row only when it is refused.
bool may_need_row(const JSONRequest& request, Audit::When when) {
    switch (when) {
        case Audit::When::never:
        case Audit::When::refused: return false;
        case Audit::When::for_others:
            return request.caller().has_credential() && may_name_bidder(request.body());
        case Audit::When::with_credential: return request.caller().has_credential();
        case Audit::When::always: break;
    }
    return true;
}

}  // namespace

// A request that waits for its response.
struct AuditQueue::Pending {
    Pending(AuditQueue& owner, const JSONRequest& request, const Audit& its_audit)
        : queue(owner),
          is_queue_alive(owner.lifetime_.alive()),
          audit(its_audit),
          row{.account = std::nullopt,
              .address = request.client(),
              .action = request.method(),
              .target = audited_path(request.path(), audit),
              .is_of_house = request.caller().is_house},
          is_candidate(may_need_row(request, audit.when)) {
        if (is_candidate && request.caller().has_credential()) body = request.body();
    }

    AuditQueue& queue;
    std::shared_ptr<const bool> is_queue_alive;
    Audit audit;
    Row row;
    bool is_candidate;
    std::string body;
};

AuditQueue::Recorder AuditQueue::recorder(const JSONRequest& request, const Audit& audit) {
    if (accounts_ == nullptr || audit.when == Audit::When::never) return {};
    return {std::make_shared<Pending>(*this, request, audit)};
}

void AuditQueue::Recorder::operator()(const Response& answer) const {
    if (pending != nullptr && *pending->is_queue_alive) pending->queue.record(*pending, answer);
}

void AuditQueue::record(Pending& pending, const Response& answer) {
    Row& row = pending.row;
    row.account = parse_number<AccountNumber>(answer.headers.find(account_header).value_or(""));
    row.status = answer.status;
    note_address(row);
    if (answer.status == 401 || answer.status == 403) return add(std::move(row));
    if (!pending.is_candidate) return;
    const bool is_accepted = answer.status < 300;
    row.is_for_other = pending.audit.when == Audit::When::for_others;
    if (row.is_for_other && !(is_accepted && names_other_bidder(pending.body, row.account))) return;
    if (is_accepted) row.change = change_in(pending.body, pending.audit.values);
    add(std::move(row));
}

void AuditQueue::note_address(const Row& row) {
    if (!row.account) return;
    const std::size_t place = *row.account % limits::max_known_addresses;
    if (place >= last_addresses_.size()) last_addresses_.resize(place + 1);
    auto& [account, address] = last_addresses_[place];
    if (account == *row.account && address == row.address) return;
    add({row.account, row.address, new_address, "", 200});
    account = *row.account;
    address = row.address;
}

void AuditQueue::add(Row row) {
    if (row.change.size() > limits::max_audit_value_bytes) {
        std::size_t bytes = row.change.size();
        for (const auto& [other, requests] : waiting_) bytes += other.change.size();
        if (bytes > limits::max_waiting_audit_bytes) std::string().swap(row.change);
    }
    const auto known = waiting_.find(row);
    std::size_t most = limits::max_waiting_audit_rows;
    if (row.is_for_other) most = limits::max_waiting_audit_bids;
    if (!row.account && !row.is_of_house) most = limits::max_waiting_audit_strangers;
    if (known != waiting_.end()) {
        ++known->second.count;
    } else if (waiting_.size() + sent_rows_ < most) {
        waiting_.emplace(std::move(row), Requests{1, added_++});
    } else {
        ++lost_;
    }
    if (!std::exchange(is_sending_, true)) tasks_.add(send_later(limits::audit_delay_ms));
}

Task<> AuditQueue::send_later(std::int64_t delay_ms) {
    co_await pause_ms(scheduler_, delay_ms);
    co_await send();
}

bool AuditQueue::flush() {
    tasks_.add(send());
    return waiting_.empty() && sent_rows_ == 0;
}

Task<> AuditQueue::send() {
    if (waiting_.empty() || sent_rows_ > 0) co_return;  // flush() came before the timer
    Rows sent;
    std::string body = take_oldest(sent);
    sent_rows_ = sent.size();
    const bool has_more = !waiting_.empty();
    const ServiceResult result =
        co_await accounts_->call(by_house("POST", "/audit", std::move(body)));
    // If only the answer was lost, the rows are counted twice.
    const bool is_done = result.ok() && result.response.status < 500;
    for (const auto& [row, requests] : sent) {
        if (!is_done) waiting_[row] = {waiting_[row].count + requests.count, requests.place};
    }
    is_sending_ = !waiting_.empty();
    sent_rows_ = 0;
    if (is_sending_) tasks_.add(send_later(is_done && has_more ? 0 : limits::audit_delay_ms));
}

std::string AuditQueue::take_oldest(Rows& taken) {
    std::map<std::uint64_t, Rows::iterator> oldest_first;
    for (auto at = waiting_.begin(); at != waiting_.end(); ++at)
        oldest_first[at->second.place] = at;
    std::string body;
    {
        JSONObject object(body);
        JSONList rows = object.list("rows");
        const std::size_t head_bytes = body.size();
        for (const auto& [place, at] : oldest_first) {
            if (body.size() - head_bytes >= limits::audit_request_bytes) break;
            const auto& [row, requests] = *taken.insert(waiting_.extract(at)).position;
            json one{{"account", row.account ? json(*row.account) : json()},
                     {"address", row.address},
                     {"action", row.action},
                     {"target", row.target},
                     {"status", row.status},
                     {"count", requests.count}};
            if (!row.change.empty()) one["change"] = row.change;
            rows.next() += json_text(one);
        }
    }
    return body;
}

void AuditQueue::append_to(MetricsPage& page) const {
    if (accounts_ == nullptr) return;
    page.counter("gavel_audit_lost_total",
                 "Requests that are missing in the audit log, since its service was down.", {},
                 lost_);
}

}  // namespace gavel::gateway
