#include "services/notifier/mail_outbox.h"

#include <algorithm>
#include <map>
#include <nlohmann/json.hpp>
#include <utility>

#include "common/base/crypto.h"
#include "services/contract/account.h"
#include "services/contract/limits.h"
#include "services/notifier/notice_store.h"

namespace gavel::notifier {
namespace {

constexpr std::int64_t postponement_us = 5'000'000;

// The order of the parts in the mail about a payment or purchase. Nothing for other kinds.
std::optional<int> place_in_payment(Notice::Kind kind) {
    using Kind = Notice::Kind;
    if (kind == Kind::order_paid || kind == Kind::purchase_placed ||
        kind == Kind::charge_succeeded) {
        return 0;
    }
    if (kind == Kind::invoice_issued) return 1;
    if (kind == Kind::payment_received) return 2;
    return kind == Kind::gift_receipt ? std::optional(3) : std::nullopt;
}

std::string mail_id_of(Hasher& message_ids) {
    return base64url(bytes_of(message_ids.digest()).substr(0, limits::salt_bytes));
}

PendingMail::Item item_of(const NoticeRow& row) {
    return {row.id, stored_subject(row.notice), row.notice.amount, row.notice.kind};
}

}  // namespace

// Lots may end after the first start with a mail server, but before the log entry that creates the
// mail transport. So when the transport is created, the notices since that start are queued too.
MailOutbox::MailOutbox(ViewFile& file, WebhookStore& webhooks, std::int64_t transport)
    : file_(file), webhooks_(webhooks), transport_(transport) {
    since_index();
    if (transport_ != mail_transport) return;
    webhooks_.on_mail_transport = [this](const Webhook& created) {
        if (created.created_us == 0) return;
        const auto first = file_.number(
            "SELECT id FROM notices WHERE time_us >= ?1 ORDER BY id LIMIT 1", created.created_us);
        if (first) enqueue(static_cast<std::int64_t>(*first));
    };
}

std::optional<std::uint64_t> MailOutbox::since_index() {
    const auto index = file_.number(
        "SELECT since_idx FROM webhooks WHERE id = ?1 AND off_reason = ''", transport_);
    was_on_ = index.has_value();
    return index;
}

// A `lost` notice is sent only if the bidder lost for another reason than being outbid: the lot was
// cancelled, stayed below its reserve, or was a live lot that was passed or never called.
// A correction is not sent if the clerk has only taken back a paddle that he has typed.
// A gift receipt and the confirmation of a payment wait as long as a win, because the desk issues
// the invoice after the payment.
void MailOutbox::enqueue(std::int64_t first_new_notice) {
    using Kind = Notice::Kind;
    constexpr NoticeKinds pushed =
        bit_of(Kind::won) | bit_of(Kind::outbid) | bit_of(Kind::offered) | bit_of(Kind::corrected);
    constexpr NoticeKinds mailed =
        pushed | bit_of(Kind::unpaid) | bit_of(Kind::prolonged) | bit_of(Kind::invoice_issued) |
        bit_of(Kind::gift_receipt) | bit_of(Kind::invitation) | bit_of(Kind::charge_succeeded) |
        bit_of(Kind::charge_failed) | bit_of(Kind::order_paid) | bit_of(Kind::parcel_sent) |
        bit_of(Kind::purchase_placed) | bit_of(Kind::tickets_refunded) |
        bit_of(Kind::refund_corrected) | bit_of(Kind::ticket_announcement) |
        bit_of(Kind::guest_announcement) | bit_of(Kind::ticket) | bit_of(Kind::payment_received) |
        bit_of(Kind::payment_undone);
    constexpr NoticeKinds delayed =
        bit_of(Kind::won) | bit_of(Kind::gift_receipt) | bit_of(Kind::payment_received);
    file_.run(
        "INSERT INTO deliveries(webhook_id, notice_id, recipient, due_us)"
        " SELECT webhooks.id, notices.id, notices.recipient,"
        " time_us + iif((?10 >> kind) & 1, ?3, ?4)"
        " FROM webhooks JOIN notices ON notices.id >= ?2 AND notices.recipient LIKE '#%'"
        " AND ((?5 >> kind) & 1 OR kind = ?6 AND (reason = ?7 OR instr(reason, ?8)"
        " OR instr(reason, ?9))) AND NOT instr(reason, ?11)"
        " AND (notices.idx > webhooks.since_idx OR created_us > 0 AND time_us >= created_us)"
        " AND (notices.idx > webhooks.done_idx"
        " OR notices.idx IN (SELECT value FROM json_each(webhooks.open_idx)))"
        " WHERE webhooks.id = ?1 AND off_reason = ''",
        transport_, first_new_notice, limits::win_delay_us, limits::message_delay_us,
        transport_ == push_transport ? pushed : mailed, static_cast<int>(Kind::lost),
        to_string(Notice::Reason::cancelled), stored_suffix(Notice::Loss::below_reserve),
        stored_suffix(Notice::Loss::no_hammer), delayed, typed_paddle_suffix);
}

MailOutbox::Due MailOutbox::due(std::int64_t now_us, const std::set<std::string>& busy,
                                std::size_t count) {
    Due due;
    std::set<std::string> taken = busy;
    Statement rows = file_.statement(
        "SELECT deliveries.recipient, kind, due_us, tried_us"
        " FROM deliveries INDEXED BY due_deliveries"
        " JOIN notices ON notices.id = notice_id WHERE webhook_id = ?1 AND state = 0"
        " ORDER BY due_us, notice_id",
        transport_);
    while (due.mails.size() < count && rows.step()) {
        if (rows.column_int(2) > now_us) {
            due.next_us = rows.column_int(2);
            break;
        }
        const std::string recipient(rows.column_bytes(0));
        if (!taken.insert(recipient).second) continue;
        due.mails.push_back(
            collect(recipient, static_cast<Notice::Kind>(rows.column_int(1)), rows.column_int(3)));
        add_rest_of_payment(due.mails.back(), rows.column_int(3));
    }
    return due;
}

// Collects the recipient's pending notices of this kind into one mail, including those that are not
// due yet. There are two exceptions. Documents of one kind never share a mail. And a push message
// that was already attempted keeps its set of notices, because some browsers have received it. For
// a push message, the column `answer` lists these browsers, so the reasons for its failures are
// only logged.
PendingMail MailOutbox::collect(const std::string& recipient, Notice::Kind kind,
                                std::int64_t tried_us) {
    PendingMail mail;
    mail.recipient = recipient;
    mail.kind = kind;
    const bool is_document = kind == Notice::Kind::invoice_issued ||
                             kind == Notice::Kind::gift_receipt ||
                             kind == Notice::Kind::invitation ||
                             kind == Notice::Kind::parcel_sent || Notice::is_about_card(kind) ||
                             Notice::is_about_event(kind) || Notice::is_about_payment(kind);
    Statement rows = file_.statement(
        std::string("SELECT attempts, answer, ") + notice_columns +
            " FROM deliveries INDEXED BY deliveries_by_recipient JOIN notices ON notices.id = "
            "notice_id"
            " WHERE webhook_id = ?1 AND deliveries.recipient = ?2 AND deliveries.recipient <> ''"
            " AND state = 0 AND kind = ?3 AND (?5 OR ifnull(tried_us, 0) = ?6)"
            " ORDER BY iif(?7, due_us, 0), notice_id LIMIT ?4",
        transport_, recipient, static_cast<int>(kind),
        is_document ? 1 : limits::max_notices_of_mail, transport_ == push_transport ? 0 : 1,
        tried_us, static_cast<int>(is_document));
    Hasher ids;
    while (rows.step()) {
        const NoticeRow row(rows, 2);
        if (mail.items.empty()) {
            mail.attempts = static_cast<int>(rows.column_int(0));
            if (transport_ == push_transport) mail.served = rows.column_bytes(1);
            mail.since_us = row.notice.time_us;
        }
        mail.items.push_back(item_of(row));
        ids.add(row.message_id());
    }
    mail.id = mail_id_of(ids);
    return mail;
}

// Adds the other notices of the mail's payment or purchase: those of the same sale that have waited
// with it. If two of them have the same place, it is unclear which belong together, and none is
// added.
void MailOutbox::add_rest_of_payment(PendingMail& mail, std::int64_t tried_us) {
    if (!place_in_payment(mail.kind)) return;
    Statement rows = file_.statement(
        std::string("SELECT ") + notice_columns +
            " FROM deliveries INDEXED BY deliveries_by_recipient"
            " JOIN notices ON notices.id = notice_id"
            " WHERE webhook_id = ?1 AND deliveries.recipient = ?2 AND deliveries.recipient <> ''"
            " AND state = 0 AND auction_id = ?3 AND ifnull(tried_us, 0) = ?4"
            " ORDER BY notice_id",
        transport_, mail.recipient, mail.items.front().subject.id, tried_us);
    std::map<int, PendingMail::Item> parts;
    Hasher ids;
    while (rows.step()) {
        const NoticeRow row(rows, 0);
        const auto place = place_in_payment(row.notice.kind);
        if (!place) continue;
        if (!parts.emplace(*place, item_of(row)).second) return;
        ids.add(row.message_id());
    }
    if (parts.size() < 2) return;
    mail.id = mail_id_of(ids);
    mail.items = {parts.extract(parts.begin()).mapped()};
    mail.kind = mail.items.front().kind;
    for (const auto& other : parts) mail.enclosed.push_back(other.second);
}

void MailOutbox::record(const std::vector<AttemptedMail>& attempted) {
    file_.write(ViewFile::Durability::not_synced, [&] {
        for (const auto& [mail, attempt, unix_us] : attempted) update(mail, attempt, unix_us);
    });
}

// A failure of the server does not count as an attempt: the mail stays due, and the courier pauses.
// The mail moves behind the other due mails, in case it has caused the failure itself. A
// postponement does not count as an attempt either. Its delay is constant, so that the mail is sent
// soon after the cause is repaired.
void MailOutbox::update(const PendingMail& mail, const MailAttempt& attempt, std::int64_t now_us) {
    using Result = MailAttempt::Result;
    const bool is_postponed = attempt.result == Result::postponed;
    const int attempts = mail.attempts + (attempt.result == Result::failed || is_postponed ? 0 : 1);
    auto delay_us = attempt.result == Result::deferred ? retry_delay_us(attempts) : std::nullopt;
    if (is_postponed) delay_us = postponement_us;
    if (delay_us) delay_us = std::max(*delay_us, attempt.retry_after_us);
    const std::string& served = attempt.served.empty() ? mail.served : attempt.served;
    const bool waits = (delay_us || attempt.result == Result::failed) &&
                       now_us < mail.since_us + limits::message_keep_us;
    const bool is_done = attempt.result == Result::sent || attempt.result == Result::skipped;
    if (!waits) webhooks_.mark_changed(transport_);
    std::vector<PendingMail::Item> items = mail.items;
    items.insert(items.end(), mail.enclosed.begin(), mail.enclosed.end());
    for (const auto& item : items) {
        if (is_done) {
            file_.run("DELETE FROM deliveries WHERE webhook_id = ?1 AND notice_id = ?2", transport_,
                      item.notice_id);
            continue;
        }
        file_.run(
            "UPDATE deliveries SET state = ?3, attempts = ?4, tried_us = ?5, answer = ?6,"
            " due_us = max(due_us, ?7) WHERE webhook_id = ?1 AND notice_id = ?2",
            transport_, item.notice_id,
            static_cast<int>(waits ? DeliveryState::pending : DeliveryState::failed), attempts,
            now_us, transport_ == push_transport ? served : attempt.reason,
            waits ? now_us + delay_us.value_or(0) : 0);
    }
}

MailOutbox::Counts MailOutbox::counts() {
    Statement row = file_.statement(
        "SELECT total(state = 0), total(state = 2), (SELECT time_us FROM notices WHERE id ="
        " (SELECT min(notice_id) FROM deliveries WHERE webhook_id = ?1 AND state = 0))"
        " FROM deliveries WHERE webhook_id = ?1",
        transport_);
    row.step();
    return {static_cast<std::uint64_t>(row.column_int(0)),
            static_cast<std::uint64_t>(row.column_int(1)), row.column_int(2)};
}

nlohmann::json MailOutbox::describe() {
    const Counts all = counts();
    nlohmann::json body{{"status", since_index() ? "on" : "off"},
                        {"waiting", all.waiting},
                        {"failed", all.failed},
                        {"mails", nlohmann::json::array()}};
    Statement rows = file_.statement(
        std::string("SELECT state, attempts, answer, ") + notice_columns +
            " FROM deliveries JOIN notices ON notices.id = notice_id WHERE webhook_id = ?1"
            " ORDER BY answer <> '' DESC, notice_id DESC LIMIT ?2",
        transport_, limits::delivery_page);
    while (rows.step()) {
        const Notice notice = NoticeRow(rows, 3).notice;
        const std::string reason(rows.column_bytes(2));
        body["mails"].push_back(
            {{"account", parse_account_name(notice.recipient).value_or(house_account)},
             {"kind", to_string(notice.kind)},
             {"auction_id", notice.auction_id == 0
                                ? nlohmann::json()
                                : nlohmann::json(std::to_string(notice.auction_id))},
             {"sale_id", notice.sale_id == 0 ? nlohmann::json()
                                             : nlohmann::json(std::to_string(notice.sale_id))},
             {"time", static_cast<double>(notice.time_us) / 1e6},
             {"status", to_string(static_cast<DeliveryState>(rows.column_int(0)))},
             {"attempts", rows.column_int(1)},
             {"reason", reason.empty() ? nlohmann::json() : nlohmann::json(reason)}});
    }
    return body;
}

// A sent mail leaves no delivery. Neither does a notice from before the house had a mail server.
nlohmann::json MailOutbox::describe_unsent(std::uint64_t sale_id) {
    using Kind = Notice::Kind;
    Statement rows = file_.statement(
        "SELECT newest.recipient, is_invitation, ifnull(state, 2) FROM"
        " (SELECT max(id) AS id, idx, time_us, recipient, kind = ?3 AS is_invitation FROM notices"
        " WHERE auction_id IN (0, ?2) AND kind <> 1 AND kind IN (?3, ?4, ?5, ?6)"
        " AND recipient LIKE '#%' GROUP BY recipient, is_invitation) AS newest"
        " JOIN webhooks ON webhooks.id = ?1"
        " LEFT JOIN deliveries ON webhook_id = ?1 AND notice_id = newest.id"
        " WHERE state IS NOT NULL OR idx <= since_idx AND time_us < created_us ORDER BY newest.id",
        transport_, sale_id, static_cast<int>(Kind::invitation), static_cast<int>(Kind::unpaid),
        static_cast<int>(Kind::invoice_issued), static_cast<int>(Kind::charge_failed));
    nlohmann::json body{{"status", since_index() ? "on" : "off"},
                        {"mails", nlohmann::json::array()}};
    while (rows.step()) {
        body["mails"].push_back(
            {{"account", parse_account_name(rows.column_bytes(0)).value_or(house_account)},
             {"about", rows.column_int(1) != 0 ? "invitation" : "bill"},
             {"status", to_string(static_cast<DeliveryState>(rows.column_int(2)))}});
    }
    return body;
}

std::uint64_t MailOutbox::send_again() {
    const std::uint64_t failed = counts().failed;
    webhooks_.mark_changed(transport_);
    file_.write(ViewFile::Durability::not_synced, [&] {
        file_.run("UPDATE deliveries SET state = 0, attempts = 0, due_us = 0 WHERE webhook_id = ?1",
                  transport_);
    });
    return failed;
}

}  // namespace gavel::notifier
