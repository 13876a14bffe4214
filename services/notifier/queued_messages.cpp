#include "services/notifier/queued_messages.h"

#include <optional>
#include <tuple>
#include <utility>

#include "common/base/bytes.h"
#include "common/base/json.h"
#include "common/http/client/forwarding.h"
#include "services/contract/account.h"
#include "services/contract/store_tasks.h"

namespace gavel::notifier {
namespace {

std::optional<std::deque<Notice>> messages_in(const ServiceResult& result) {
    if (!result.ok() || result.response.status != 200) return std::nullopt;
    std::deque<Notice> notices;
    try {
        const auto answer = parse_json(result.response.body);
        for (const auto& queued : answer.at("messages").get_ref<const nlohmann::json::array_t&>()) {
            Notice notice;
            notice.kind = queued.at("kind");
            notice.index = queued.at("index");
            notice.time_us = queued.at("time_us");
            notice.provider_id = queued.value("provider_id", "");
            if (const auto entry = queued.find("undone"); entry != queued.end()) {
                notice.undone = {entry->at("id"), entry->at("kind"), entry->at("method"),
                                 entry->at("time_us"), entry->at("by")};
            }
            for (const AccountNumber account :
                 queued.at("accounts").get<std::vector<AccountNumber>>()) {
                notice.recipient = name_of_account(account);
                notices.push_back(notice);
            }
            for (const auto& invoice : queued.value("invoices", nlohmann::json::array())) {
                notice.sale_id = invoice.at("sale_id");
                notice.recipient = invoice.at("buyer");
                notice.amount.units = invoice.at("units");
                notice.number = invoice.at("number");
                // One log entry can pay a buyer's invoices in several sales, so `n` is derived from
                // the sale to keep these notices distinct. Likewise, the assignment of a found
                // payment can record several of its refunds.
                notice.n = static_cast<std::uint32_t>(
                    fnv1a(std::to_string(notice.sale_id) + notice.provider_id));
                // A replacement issues two documents to the same buyer, so the second needs a
                // different `n`.
                const auto key_of = [](const Notice& one) {
                    return std::tie(one.index, one.kind, one.sale_id, one.recipient);
                };
                if (!notices.empty() && key_of(notices.back()) == key_of(notice)) {
                    notice.n = notices.back().n + 1;
                }
                notices.push_back(notice);
            }
        }
    } catch (const nlohmann::json::exception&) {
        return std::nullopt;
    }
    return notices;
}

}  // namespace

void QueuedMessages::apply(FeedPage page, std::function<void(bool)> done) {
    if (page.messages_index <= view_.index()) return view_.apply(std::move(page), std::move(done));
    tasks_.add(stage_and_apply(std::move(page), std::move(done)));
}

Task<> QueuedMessages::stage_and_apply(FeedPage page, std::function<void(bool)> done) {
    const std::string target =
        "/messages?level=linearizable&after=" + std::to_string(view_.index()) +
        "&through=" + std::to_string(page.index) +
        "&last_kind=" + std::to_string(static_cast<int>(Notice::last_kind));
    auto notices = messages_in(co_await auctions_.call(by_house("GET", target)));
    if (!notices) co_return done(false);
    const auto staging = run_on(disk_, [messages = std::move(*notices)](MailOutbox& outbox) {
        outbox.stage(messages);
        return true;
    });
    const auto staged = co_await staging;
    if (!staged.was_queued) co_return done(false);
    view_.apply(std::move(page), std::move(done));
}

}  // namespace gavel::notifier
