#include <array>
#include <memory>
#include <nlohmann/json.hpp>
#include <utility>

#include "common/base/json.h"
#include "services/auction/api/house_tasks.h"
#include "services/auction/api/subject_handler.h"
#include "services/auction/attachments/people.h"
#include "services/auction/book/guests/announcements.h"
#include "services/auction/lot_json/lot_values.h"
#include "services/contract/fields.h"

namespace gavel::auction {
namespace {

SendAnnouncement read_announcement_request(const JSONRequest& request, bool is_preview) {
    constexpr std::array groups = {"ticket_holders", "guests"};
    const Fields fields(request.object());
    SendAnnouncement wanted{parse_id(request.path_parameter("sale_id")).value_or(0),
                            read_code<SendAnnouncement::To>(fields.at("to"), groups)};
    if (const auto subject = fields.find("subject")) wanted.subject = subject->line();
    if (const auto text = fields.find("text")) {
        wanted.text = text->text();
        std::erase_if(wanted.text,
                      [](unsigned char c) { return c < ' ' && c != '\n' && c != '\t'; });
    }
    if (is_preview) return wanted;
    if (wanted.subject.empty()) throw fields.refusal("subject", "subject is required");
    if (wanted.text.find_first_not_of(" \t\n") == std::string::npos) {
        throw fields.refusal("text", "text is required");
    }
    return wanted;
}

// Why no mail of this sale is sent; null if they are.
nlohmann::json obstacle_to_mails(const Sale& sale, const SettingsTable& settings) {
    if (sale.details.is_rehearsal) return "rehearsal";
    const auto outbox = settings.all().find(mail_outbox_setting);
    const bool is_on = outbox != settings.all().end() &&
                       text_member(try_parse_json(outbox->second.value), "off_reason").empty();
    return is_on ? nlohmann::json() : nlohmann::json("no_mail");
}

// An operator's mail to the guests of a sale, and its preview.
class AnnouncementsHandler : public SubjectHandler {
  public:
    explicit AnnouncementsHandler(const Parts& parts) : SubjectHandler(parts) {
        route("POST", "/sales/<sale_id>/announcements", internal(AnsweredBy::leader),
              &AnnouncementsHandler::announce);
    }

  private:
    struct Tally {
        std::size_t reached = 0;
        std::size_t without_address = 0;
        std::size_t unsubscribed = 0;
    };

    // The recipients are counted before the command, so that no request fails after its mails were
    // queued.
    Task<Response> announce(JSONRequest request) {
        require_caught_up(house_);
        require(AccessMode::accounts, Right::operate, caller_of(request), Relation::nobody);
        const bool is_preview = Fields(request.object()).is_set("preview");
        const SendAnnouncement wanted = read_announcement_request(request, is_preview);
        co_await people_.require_complete();
        const LedgerRead read = co_await read_sale(house_, wanted.sale_id);
        const Sale& with_ledger = read.sale();
        const Sale& sale = *book().sales().find(wanted.sale_id);
        const nlohmann::json obstacle = obstacle_to_mails(sale, book().settings());
        const Tally tally =
            co_await count(addressees_of(with_ledger, sale.guests, book().accounts(), wanted.to));
        const nlohmann::json reach{{"count", tally.reached},
                                   {"without_address", tally.without_address},
                                   {"unsubscribed", tally.unsubscribed},
                                   {"queued", !is_preview && obstacle.is_null()},
                                   {"obstacle", obstacle}};
        if (is_preview) co_return JSONResponse(200, reach);
        const Render render = [reach](const Outcome&) { return JSONResponse(200, reach); };
        co_return co_await submitter_.submit(request, wanted, render_accepted(render));
    }

    // Reads a few records in each turn of the event loop, so that bids do not wait for all.
    Task<Tally> count(Addressees uncounted) {
        constexpr std::size_t records_in_turn = 200;
        Tally tally;
        for (std::size_t records = 1;; ++records) {
            const bool has_ticket = !uncounted.ticket_holders.empty();
            auto& left = has_ticket ? uncounted.ticket_holders : uncounted.other_guests;
            if (left.empty()) co_return tally;
            const nlohmann::json person = people_.joined(left.extract(left.begin()).value());
            if (text_member(person, "email").empty()) {
                ++tally.without_address;
            } else if (!has_ticket && person.value("quiet", false)) {
                ++tally.unsubscribed;
            } else {
                ++tally.reached;
            }
            if (records % records_in_turn == 0) co_await next_turn(house_.scheduler());
        }
    }
};

}  // namespace

std::unique_ptr<SubjectHandler> announcements_handler(const SubjectHandler::Parts& parts) {
    return std::make_unique<AnnouncementsHandler>(parts);
}

}  // namespace gavel::auction
