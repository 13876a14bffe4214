#include <utility>

#include "common/base/json.h"
#include "common/base/text.h"
#include "common/http/invalid_field.h"
#include "common/zones/time_zone.h"
#include "services/auction/api/answers.h"
#include "services/auction/api/payments/payment_codes.h"
#include "services/auction/api/settings/house_profile.h"
#include "services/auction/api/subject_handler.h"
#include "services/contract/input.h"

namespace gavel::auction {
namespace {

// The profile of the house, and the settings and messages that other services keep in the log.
class SettingsHandler : public SubjectHandler {
  public:
    explicit SettingsHandler(const Parts& parts) : SubjectHandler(parts) {
        route("GET", "/settings", internal(AnsweredBy::any_node), &SettingsHandler::list_settings);
        route("PUT", "/settings/<name>", internal(AnsweredBy::leader),
              &SettingsHandler::set_setting);
        route("GET", "/house", internal(AnsweredBy::any_node), &SettingsHandler::read_house);
        route("PUT", "/house", internal(AnsweredBy::leader), &SettingsHandler::change_house);
        route("GET", "/messages", internal(AnsweredBy::any_node), &SettingsHandler::list_messages);
        route("POST", "/messages", internal(AnsweredBy::leader), &SettingsHandler::queue_reminders);
    }

  private:
    Response list_settings(const JSONRequest& request) {
        require_from_service(request);
        const SettingsTable& settings = house_.live().book().settings();
        auto list = nlohmann::json::array();
        for (const auto& [name, setting] : settings.all()) {
            list.push_back({{"name", name}, {"value", setting.value}, {"since", setting.since}});
        }
        nlohmann::json body{{"settings_index", settings.changed_index()},
                            {"settings", std::move(list)}};
        if (const LastRestore& restore = house_.live().book().last_restore(); restore.index != 0) {
            body["restore"] = {{"waiting", restore.is_waiting},
                               {"resumed_us", restore.resumed_us},
                               {"mails_dropped_through", restore.mails_dropped_through}};
        }
        if (house_.holds_results()) body["holds_results"] = true;
        return JSONResponse(200, body);
    }

    void set_setting(const JSONRequest& request, const Responder& respond) {
        require_from_service(request);
        SetSetting change;
        change.name = request.path_parameter("name");
        if (!request.object().contains("value")) throw invalid_field("value", "value is missing");
        const auto& value = request.object().at("value");
        if (!value.is_string()) throw invalid_field("value", "value must be a text");
        change.value = value.get<std::string>();
        const bool is_archive_time = change.name == SettingsTable::archive_setting;
        const auto days = parse_number<std::int64_t>(change.value);
        if (is_archive_time && (!days || *days < 1 || *days > limits::max_archive_days)) {
            throw invalid_field("value", "value must be a number of days, from 1 to " +
                                             std::to_string(limits::max_archive_days));
        }
        const auto keys = parse_number<std::size_t>(change.value);
        if (change.name == SettingsTable::key_batch_setting &&
            (!keys || *keys < 1 || *keys > limits::key_batch_keys)) {
            throw invalid_field("value", "value must be a number of keys, from 1 to " +
                                             std::to_string(limits::key_batch_keys));
        }
        if (change.name.size() > limits::max_setting_name_bytes ||
            change.value.size() > limits::max_setting_value_bytes) {
            throw bad_request("the setting is too long");
        }
        const std::string when = text_member(request.object(), "when");
        if (when == "new") change.when = SetSetting::When::is_new;
        if (when == "exists") change.when = SetSetting::When::exists;
        const auto render = [](const Outcome& outcome) -> Response {
            if (outcome.code == OutcomeCode::accepted) {
                return JSONResponse(200, {{"settings_index", outcome.index}});
            }
            return JSONResponse::error(409, "the setting was changed by somebody else");
        };
        submitter_.submit(request, std::move(change), render, respond);
    }

    Response read_house(const JSONRequest&) {
        return JSONResponse::rendered(200, profile_in(house_.live().book().settings()));
    }

    void change_house(const JSONRequest& request, const Responder& respond) {
        std::string changes = read_profile_changes(request.object());
        const std::string zone = text_member(request.object(), "time_zone");
        if (!zone.empty() && !is_time_zone(zone)) {
            throw invalid_field("time_zone",
                                "time_zone must be null, or a time zone, like Europe/Berlin");
        }
        check_placeholders(text_member(request.object(), "payment_link"));
        const Render render_profile = render_accepted([this](const Outcome&) {
            return JSONResponse::rendered(200, profile_in(house_.live().book().settings()));
        });
        const auto render = [this, render_profile](const Outcome& outcome) -> Response {
            if (outcome.code != OutcomeCode::ignored) return render_profile(outcome);
            return house_.live().book().settings().all().contains(profile_setting)
                       ? JSONResponse::error(profile_too_long())
                       : JSONResponse::error(409, "there is no room for more settings");
        };
        submitter_.submit(request,
                          SetSetting{profile_setting, std::move(changes), SetSetting::When::merged},
                          render, respond);
    }

    Response list_messages(const JSONRequest& request) {
        require_from_service(request);
        const auto after = request.query_number("after", any_index).value_or(0);
        const auto through = request.query_number("through", any_index).value_or(any_index);
        // A notifier names the last kind that it can read.
        const auto last_kind = request.query_number("last_kind", any_index).value_or(any_index);
        const AuctionBook& book = house_.live().book();
        auto list = nlohmann::json::array();
        for (const auto& queued : book.messages().all()) {
            if (queued.index <= after || queued.index > through) continue;
            if (static_cast<std::uint64_t>(queued.kind) > last_kind) continue;
            list.push_back({{"index", queued.index},
                            {"time_us", book.public_clock().at(queued.time_us)},
                            {"kind", static_cast<int>(queued.kind)},
                            {"accounts", queued.accounts}});
            if (!queued.provider_id.empty()) list.back()["provider_id"] = queued.provider_id;
            if (const auto& entry = queued.undone) {
                list.back()["undone"] = {{"id", entry->id},
                                         {"kind", entry->kind},
                                         {"method", entry->method},
                                         {"time_us", entry->time_us},
                                         {"by", entry->by}};
            }
            for (const InvoiceMessage& invoice : queued.invoices) {
                list.back()["invoices"].push_back({{"sale_id", queued.sale_id},
                                                   {"buyer", invoice.buyer},
                                                   {"number", invoice.number},
                                                   {"units", invoice.units}});
            }
        }
        return JSONResponse(200, {{"messages", std::move(list)}});
    }

    void queue_reminders(const JSONRequest& request, const Responder& respond) {
        require_from_service(request);
        static_assert(limits::max_names <= limits::max_queued_recipients);
        QueueMessages reminders{Notice::Kind::unpaid,
                                read_account_numbers(text_member(request.object(), "accounts"),
                                                     "accounts must be like 42,57")};
        const auto render = [](const Outcome& outcome) -> Response {
            // A repeated request may find other debtors than the one that has queued its mails.
            const bool is_queued =
                outcome.code == OutcomeCode::accepted || outcome.code == OutcomeCode::key_reused;
            if (is_queued) return no_content();
            return JSONResponse::error(409, "too many reminders were sent in the last days");
        };
        submitter_.submit(request, std::move(reminders), render, respond);
    }
};

}  // namespace

std::unique_ptr<SubjectHandler> settings_handler(const SubjectHandler::Parts& parts) {
    return std::make_unique<SettingsHandler>(parts);
}

}  // namespace gavel::auction
