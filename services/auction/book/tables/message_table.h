#pragma once

#include <algorithm>
#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "services/auction/book/command.h"
#include "services/auction/book/format/codec.h"
#include "services/contract/limits.h"
#include "services/contract/notice.h"

namespace gavel::auction {

// A message about a buyer's invoice, for example that it was issued or paid. Invitations use this
// type too, with only `buyer` set, to the invited guest.
struct InvoiceMessage {
    std::string buyer;
    std::uint64_t number = 0;  // 0: it was paid without a document
    std::int64_t units = 0;    // the total of the document, or all that was paid
    bool operator==(const InvoiceMessage&) const = default;
    friend void fields(Is<InvoiceMessage> auto& message, auto& codec) {
        codec(message.buyer, message.number, message.units);
    }
};

void fields(Is<UndoneEntry> auto& entry, auto& codec) {
    codec(entry.id, entry.kind, entry.method, entry.time_us, entry.by);
}

// Messages that follow from no public event: reminders and invoices. The notifier reads them beside
// the feed, and delivers them like other notices. They are kept for as long as it may attempt
// delivery. Part of the book.
class MessageTable {
  public:
    struct Messages {
        std::uint64_t index = 0;   // the entry of the log that queued them
        std::int64_t time_us = 0;  // log time
        Notice::Kind kind = Notice::Kind::unpaid;
        std::vector<AccountNumber> accounts;  // of a reminder
        SaleId sale_id = 0;
        std::vector<InvoiceMessage> invoices = {};
        std::string provider_id = {};  // of a refund or dispute, which has a single message
        // Of an announcement. Only its entry of the kind `ticket_announcement` has them.
        std::string subject = {};
        std::string text = {};
        std::optional<UndoneEntry> undone = {};  // as in Notice, for a single message
        bool operator==(const Messages&) const = default;
        friend void fields(Is<Messages> auto& messages, auto& codec) {
            codec(messages.index, messages.time_us, messages.kind, messages.accounts);
            codec.numbered(field<1, 19>(messages.sale_id),      //
                           field<2, 19>(messages.invoices),     //
                           field<3, 30>(messages.provider_id),  //
                           field<4, 33>(messages.subject),      //
                           field<5, 33>(messages.text),         //
                           field<6, 35>(messages.undone));
        }
    };

    // False, without a change, if the table has limits::max_message_entries reminders.
    bool add(const QueueMessages& queued, std::uint64_t index, std::int64_t now_us) {
        if (count(Notice::Kind::unpaid) >= limits::max_message_entries) return false;
        all_.push_back({index, now_us, queued.kind, queued.accounts});
        return true;
    }
    // Never refuses. The limits on ledgers already bound the number of these messages, and the book
    // checks the number of invitations and announcements before it calls this.
    Messages& add(Notice::Kind kind, SaleId sale_id, std::vector<InvoiceMessage> invoices,
                  std::uint64_t index, std::int64_t now_us, std::string provider_id = "") {
        all_.push_back(
            {index, now_us, kind, {}, sale_id, std::move(invoices), std::move(provider_id)});
        return all_.back();
    }
    void evict(std::int64_t now_us) {
        while (!all_.empty() && all_.front().time_us + limits::message_keep_us <= now_us) {
            all_.pop_front();
        }
    }

    // The number of entries of the log that have queued messages of this kind.
    std::size_t count(Notice::Kind kind) const {
        return static_cast<std::size_t>(std::count_if(
            all_.begin(), all_.end(), [kind](const Messages& one) { return one.kind == kind; }));
    }
    // In the order of the log.
    const std::deque<Messages>& all() const { return all_; }
    // The entry that queued the newest ones; 0: there are none.
    std::uint64_t last_index() const { return all_.empty() ? 0 : all_.back().index; }

    bool operator==(const MessageTable&) const = default;
    friend void fields(Is<MessageTable> auto& table, auto& codec) { codec(table.all_); }

  private:
    std::deque<Messages> all_;
};

}  // namespace gavel::auction
