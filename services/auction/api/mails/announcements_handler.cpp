#include <array>
#include <functional>
#include <memory>
#include <nlohmann/json.hpp>
#include <utility>

#include "common/base/json.h"
#include "common/runtime/lifetime.h"
#include "services/auction/api/answers.h"
#include "services/auction/api/mails/handlers.h"
#include "services/auction/api/submitter.h"
#include "services/auction/attachments/people.h"
#include "services/auction/book/guests/announcements.h"
#include "services/auction/json/lot_values.h"
#include "services/contract/fields.h"

namespace gavel::auction {
namespace {

SendAnnouncement read_announcement_request(const JSONRequest& request, bool is_preview) {
    constexpr std::array groups = {"ticket_holders", "guests"};
    const Fields fields(request.object());
    SendAnnouncement wanted{parse_id(request.path_parameter("sale_id")).value_or(0),
                            read_code<SendAnnouncement::To>(fields.at("to"), groups)};
    if (const auto subject = fields.find("subject")) {
        wanted.subject = read_line(*subject, limits::max_announcement_subject_bytes);
    }
    if (const auto text = fields.find("text")) {
        wanted.text = text->text(limits::max_announcement_text_bytes);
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

class AnnouncementsHandler : public JSONRequestHandler {
  public:
    AnnouncementsHandler(Submitter& submitter, People& people)
        : JSONRequestHandler("auction_service"),
          house_(submitter.house()),
          submitter_(submitter),
          people_(people) {
        route("POST", "/sales/<sale_id>/announcements", internal(AnsweredBy::leader),
              &AnnouncementsHandler::announce);
    }

  private:
    // A request whose recipients are being counted. That comes before the command, so that no
    // request fails after its mails were queued.
    struct Tally {
        JSONRequest request;
        Responder respond;
        SendAnnouncement wanted;
        bool is_preview = false;
        Addressees uncounted = {};
        nlohmann::json obstacle = nullptr;
        std::size_t reached = 0;
        std::size_t without_address = 0;
        std::size_t unsubscribed = 0;
    };

    const AuctionBook& book() const { return house_.live().book(); }

    void announce(const JSONRequest& request, const Responder& respond) {
        const SubmitError missing = house_.not_caught_up();
        if (missing != SubmitError::none) return respond(answer_for(missing));
        require(AccessMode::accounts, Right::operate,
                find_account(request.caller(), book().accounts(), house_.clock().now_us()),
                Relation::nobody);
        const auto preview = Fields(request.object()).find("preview");
        const bool is_preview = preview && preview->flag();
        const auto tally = std::make_shared<Tally>(
            Tally{request, respond, read_announcement_request(request, is_preview), is_preview});
        people_.when_complete(lifetime_.guard([this, tally](bool is_complete) {
            if (!is_complete) return tally->respond(JSONResponse::error(people_are_missing()));
            house_.ledgers().read(tally->wanted.sale_id,
                                  std::bind_front(&AnnouncementsHandler::begin_count, this, tally));
        }));
    }

    void begin_count(const std::shared_ptr<Tally>& tally, const SalesWithLedgers* sales) {
        if (sales == nullptr) return tally->respond(archive_unavailable());
        const Sale* const sale = book().sales().find(tally->wanted.sale_id);
        const Sale* const with_ledger = sales->find(tally->wanted.sale_id);
        if (sale == nullptr || with_ledger == nullptr) {
            return tally->respond(JSONResponse::error(404, no_sale_message));
        }
        tally->obstacle = obstacle_to_mails(*sale, book().settings());
        tally->uncounted =
            addressees_of(*with_ledger, sale->guests, book().accounts(), tally->wanted.to);
        count_more(tally);
    }

    // Reads a few records in each turn of the event loop, so that bids do not wait for all.
    void count_more(const std::shared_ptr<Tally>& tally) {
        constexpr int records_in_turn = 200;
        for (int i = 0; i < records_in_turn; ++i) {
            const bool has_ticket = !tally->uncounted.ticket_holders.empty();
            auto& left =
                has_ticket ? tally->uncounted.ticket_holders : tally->uncounted.other_guests;
            if (left.empty()) return finish(*tally);
            const nlohmann::json person = people_.joined(left.extract(left.begin()).value());
            if (text_member(person, "email").empty()) {
                ++tally->without_address;
            } else if (!has_ticket && person.value("quiet", false)) {
                ++tally->unsubscribed;
            } else {
                ++tally->reached;
            }
        }
        house_.scheduler().post(lifetime_.guard([this, tally] { count_more(tally); }));
    }

    void finish(const Tally& tally) {
        const nlohmann::json reach{{"count", tally.reached},
                                   {"without_address", tally.without_address},
                                   {"unsubscribed", tally.unsubscribed},
                                   {"queued", !tally.is_preview && tally.obstacle.is_null()},
                                   {"obstacle", tally.obstacle}};
        if (tally.is_preview) return tally.respond(JSONResponse(200, reach));
        const auto render = [reach](const Outcome& outcome) -> Response {
            if (outcome.code != OutcomeCode::accepted) {
                return answer_for(outcome, nullptr, 200, true);
            }
            Response response = JSONResponse::rendered(200, json_text(reach));
            response.headers.set("Gavel-Index", std::to_string(outcome.index));
            return response;
        };
        try {
            submitter_.submit(tally.request, tally.wanted, render, tally.respond);
        } catch (const HTTPError& error) {
            tally.respond(JSONResponse::error(error));
        }
    }

    AuctionHouse& house_;
    Submitter& submitter_;
    People& people_;
    Lifetime lifetime_;
};

}  // namespace

std::unique_ptr<JSONRequestHandler> announcements_handler(Submitter& submitter, People& people) {
    return std::make_unique<AnnouncementsHandler>(submitter, people);
}

}  // namespace gavel::auction
