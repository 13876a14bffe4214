#pragma once

#include <atomic>
#include <cstdint>
#include <deque>
#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "services/contract/notice.h"
#include "services/contract/stored_view.h"
#include "services/notifier/webhook_store.h"

namespace gavel::notifier {

// Notices for one account, which share a mail.
struct PendingMail {
    struct Item {
        std::int64_t notice_id = 0;
        StoredSubject subject;
        Money amount;
        Notice::Kind kind = Notice::Kind::won;
    };
    std::string id;  // the same for the same notices, on every machine
    std::string recipient;
    Notice::Kind kind = Notice::Kind::won;
    int attempts = 0;            // before this one
    std::int64_t since_us = 0;   // Unix time of the oldest notice
    std::vector<Item> items;     // of `kind`
    std::string served;          // MailAttempt::served of the last attempt
    std::vector<Item> enclosed;  // the other papers of the same payment or purchase
};

// What became of an attempt; see DeliveryHandler of the accounts service.
struct MailAttempt {
    enum class Result : std::uint8_t { sent, skipped, refused, deferred, postponed, failed };
    Result result = Result::failed;
    std::string reason = {};
    // Of a deferred push message: the browsers that need no further attempt, and the least delay.
    std::string served = {};
    std::int64_t retry_after_us = 0;
};

struct AttemptedMail {
    PendingMail mail;
    MailAttempt attempt;
    std::int64_t unix_us = 0;
};

// Mails in the outbox of the webhooks. The mail transport is a row of their table, with the id
// mail_transport. So a mail is queued in the transaction of its notice, and its progress reaches
// the log and the next leader, as that of a webhook does. The outbox has account numbers, but no
// address. Used by the disk's thread only. Borrows its arguments. Fails as ViewFile does.
class MailOutbox {
  public:
    // With push_transport, its "mails" are messages of Web Push.
    MailOutbox(ViewFile& file, WebhookStore& webhooks, std::int64_t transport = mail_transport);
    MailOutbox(const MailOutbox&) = delete;
    MailOutbox& operator=(const MailOutbox&) = delete;

    // Stages messages that are in the log but result from no event, in log order. They replace
    // those staged before. Each becomes a notice when the feed page with its entry is stored
    // (NoticeStore::append()).
    void stage(std::deque<Notice> messages) { staged_ = std::move(messages); }
    const std::deque<Notice>& staged() const { return staged_; }

    // The entry of the log after which notices are mailed; nothing if none are.
    std::optional<std::uint64_t> since_index();
    // Whether mailing was on at the last call of since_index(). Any thread.
    bool was_on() const { return was_on_; }
    // Queues the notices with this id and later ones. REQUIRES: within ViewFile::write()
    void enqueue(std::int64_t first_new_notice);

    struct Due {
        std::vector<PendingMail> mails;
        std::optional<std::int64_t> next_us;  // when further ones are due
    };
    // At most `count` mails, none to the `busy` recipients.
    Due due(std::int64_t now_us, const std::set<std::string>& busy, std::size_t count);
    // In one transaction.
    void record(const std::vector<AttemptedMail>& attempted);

    struct Counts {
        std::uint64_t waiting = 0;
        std::uint64_t failed = 0;
        std::int64_t oldest_us = 0;  // Unix time of the oldest waiting notice; 0: none
    };
    Counts counts();
    // For operators: {status, waiting, failed, mails: […]}, with the newest that are not sent.
    nlohmann::json describe();
    // For the desk: {status, mails: […]}, with each guest's newest invitation to the sale and her
    // newest request to pay its bill, if the mail server has not accepted them.
    nlohmann::json describe_unsent(std::uint64_t sale_id);
    // Queues the failed mails again, and makes the waiting ones due. Returns the number of failed
    // ones.
    std::uint64_t send_again();

  private:
    PendingMail collect(const std::string& recipient, Notice::Kind kind, std::int64_t tried_us);
    void add_rest_of_payment(PendingMail& mail, std::int64_t tried_us);
    void update(const PendingMail& mail, const MailAttempt& attempt, std::int64_t now_us);

    ViewFile& file_;
    WebhookStore& webhooks_;
    const std::int64_t transport_;
    std::atomic<bool> was_on_ = false;
    std::deque<Notice> staged_;
};

using MailDisk = StoreThread<MailOutbox>;

}  // namespace gavel::notifier
