#include "services/accounts/mails/event_mails.h"

#include <memory>
#include <nlohmann/json.hpp>
#include <utility>
#include <vector>

#include "common/formats/calendar.h"
#include "common/formats/qr_code.h"
#include "services/accounts/mails/bill_text.h"
#include "services/accounts/mails/mails.h"
#include "services/contract/input.h"
#include "services/contract/names.h"
#include "services/contract/sale_calendar.h"

namespace gavel::accounts {
namespace {

// Composes one mail. Borrows its arguments.
class EventMailWriter {
  public:
    EventMailWriter(const Letterhead& head, const EventLetter& letter)
        : head_(head),
          letter_(letter),
          sale_name_(text_member(letter.sale, "name")),
          sale_path_("sales/" + text_member(letter.sale, "id")),
          seats_(letter.facts.value("seats", std::int64_t{0})) {}

    Mail purchase() const {
        const bool is_gift = letter_.facts.at("is_gift");
        const std::string text =
            say(is_gift ? "thanks.giver" : "thanks.buyer") + "\n\n" + lines() + how_to_pay();
        if (seats_ > 0) return ticket(text);
        return head_.payment_mail(say(is_paid_by_card() ? "card.orderPaidSubject" : "gift.subject"),
                                  text + letter_.documents, "",
                                  invoices_button(head_, letter_.link_secret), "");
    }

    Mail present_seats() const {
        if (seats_ > 0) return ticket(say("ticket.current") + "\n\n" + lines() + how_to_pay());
        return head_.button_mail(
            say("ticket.cancelledSubject"),
            {say("ticket.cancelled") + ' ' + say("refund.seats") + "\n\n" + say("link.event"),
             say("button.event"), sale_path_});
    }

    Mail refund() const {
        const bool corrects = letter_.kind == Notice::Kind::refund_corrected;
        return head_.payment_mail(
            say(corrects ? "refund.correctedSubject" : "refund.subject"),
            say(corrects ? "refund.corrected" : "refund.text") + '\n' + say("refund.seats") + '\n',
            "", invoices_button(head_, letter_.link_secret), "");
    }

    Mail announcement() const {
        const MailButton button =
            letter_.kind == Notice::Kind::ticket_announcement
                ? ticket_button()
                : MailButton{say("link.event"), say("button.event"), sale_path_};
        return with_calendar(
            head_.linked_mail(text_member(letter_.facts, "subject"),
                              text_member(letter_.facts, "text") + "\n\n" + event(), button,
                              letter_.unsubscribe_key));
    }

  private:
    bool is_paid_by_card() const { return letter_.kind == Notice::Kind::order_paid; }

    std::string amount(Money money) const {
        return head_.amount(money, text_member(letter_.sale, "currency"));
    }

    std::string say(const char* key) const {
        return head_.say(key, {{"house", head_.house},
                               {"sale", sale_name_},
                               {"count", seats_},
                               {"amount", amount(letter_.amount)}});
    }

    std::string event() const { return sale_name_ + when_and_where(head_, letter_.sale) + '\n'; }

    std::string lines() const {
        std::string text = is_paid_by_card() ? say("card.orderPaid") + "\n\n" : "";
        std::vector<std::string> lines = letter_.facts.at("lines");
        if (letter_.facts.at("is_gift") == false) {
            for (const std::size_t gift : letter_.facts.value("gift_lines", nlohmann::json())) {
                lines.at(gift) = line_text(head_, {{"kind", "gift"}, {"text", lines.at(gift)}});
            }
        }
        for (const std::string& line : lines) text += normalize_name(line) + '\n';
        const nlohmann::json taxes = letter_.facts.value("taxes", nlohmann::json::array());
        if (is_paid_by_card() && taxes.empty()) return text;
        const Money total{letter_.facts.at("total_units")};
        if (total.units == 0) return text + say("ticket.free") + '\n';
        return text + tax_rows(head_, letter_.sale, taxes).plain() +
               sum_row(head_, say("sum.total"), amount(total)).plain();
    }

    std::string how_to_pay() const {
        const Money due{letter_.facts.at("due_units")};
        if (is_paid_by_card() || letter_.facts.at("total_units") == 0) return "";
        if (due.units == 0) return say("ticket.paid") + '\n';
        const bool is_at_door = seats_ > 0 && letter_.sale.value("pay_at_door", false);
        const std::string request = head_.say("ticket.onBill", {{"amount", amount(due)}});
        const PaymentFacts facts{.due_at_door = is_at_door ? amount(due) : ""};
        return '\n' + how_it_is_paid(head_, facts, request) + '\n' +
               (is_at_door ? "" : head_.payment);
    }

    // Guests forward tickets to their companions and open them weeks later, so unlike the links
    // in other mails, this one signs nobody in and does not expire.
    MailButton ticket_button() const {
        return {say("link.ticket"), say("button.ticket"), sale_path_ + "/ticket"};
    }

    Mail ticket(const std::string& about_purchase) const {
        std::string text = about_purchase + '\n' + event() + say("ticket.seats") + '\n';
        if (!letter_.name.empty()) {
            text += head_.say("ticket.name", {{"name", normalize_name(letter_.name)}}) + '\n';
        }
        MailButton button = ticket_button();
        button.about = text + '\n' + say("ticket.atDoor") + ' ' + button.about;
        MailText last_words =
            say("ticket.seller") + (head_.address.empty() ? "" : '\n' + head_.address);
        if (!letter_.documents.parts().empty()) last_words += "\n" + letter_.documents;
        const std::string door = head_.public_url + "/#/operators/" + sale_path_ +
                                 "/door?party=" + std::to_string(letter_.account);
        const auto code =
            std::make_shared<const MailFile>(MailFile{"image/png", qr_code_png(door), "code"});
        return with_calendar(head_.button_mail(say("ticket.subject"), button, last_words, code));
    }

    Mail with_calendar(Mail mail) const {
        std::string file =
            sale_calendar(letter_.sale, head_.house, head_.public_url, letter_.unix_us);
        if (!file.empty()) mail.attachment = {calendar_type, std::move(file), calendar_file_name};
        return mail;
    }

    const Letterhead& head_;
    const EventLetter& letter_;
    const std::string sale_name_;
    const std::string sale_path_;
    const std::int64_t seats_;
};

}  // namespace

Mail event_mail(const Letterhead& head, const EventLetter& letter) {
    const EventMailWriter writer(head, letter);
    if (Notice::is_announcement(letter.kind)) return writer.announcement();
    if (letter.kind == Notice::Kind::ticket) return writer.present_seats();
    const bool is_purchase =
        letter.kind == Notice::Kind::order_paid || letter.kind == Notice::Kind::purchase_placed;
    return is_purchase ? writer.purchase() : writer.refund();
}

}  // namespace gavel::accounts
