#include "services/setup/setup_agent.h"

#include <utility>

#include "common/base/crypto.h"
#include "common/base/json.h"
#include "common/http/client/forwarding.h"
#include "common/http/invalid_field.h"
#include "common/metrics/metrics_page.h"
#include "services/accounts/mails/recipient.h"
#include "services/auction/api/settings/house_setup_handler.h"
#include "services/backup/off_site/off_site_error.h"
#include "services/backup/off_site/repository.h"
#include "services/backup/schedule/backup_place.h"
#include "services/contract/input.h"
#include "services/node/auction_node.h"
#include "services/settings/house/house_settings.h"
#include "services/setup/connection_tests.h"
#include "services/setup/limits.h"
#include "services/setup/settings_change.h"

namespace gavel {
namespace {

// Leaves out the user name, because some providers use the password as the user name.
nlohmann::json describe_mail(const std::optional<MailServer>& server) {
    if (!server) return nullptr;
    std::string_view authority = server->url;
    authority.remove_prefix(authority.find("//") + 2);
    return {{"server", authority.substr(0, authority.find('/'))}, {"from", server->from}};
}

// ACCESS and PUBLIC_URL count as the process was started with them.
std::string digest_of_part(SetupPart part, const Environment& environment, const Settings& start) {
    if (part == setup_part::access) return start.access == AccessMode::accounts ? "on" : "off";
    if (part == setup_part::address) return start.guard.public_origin + start.path_prefix;
    std::string lines;
    for (const PageSetting& setting : page_settings) {
        if (setting.part == part) (lines += environment.text(setting.name, "")) += '\n';
    }
    return sha256_text(lines);
}

bool has_house_to_back_up(const AuctionNode* node) {
    return node != nullptr && node->house() != nullptr &&
           auction::needs_backups(node->house()->live().book());
}

HTTPError still_starting() {
    return {503, "the server is starting, try again", {{"Retry-After", "1"}}};
}

}  // namespace

SetupAgent::SetupAgent(const Parts& parts)
    : JSONRequestHandler(parts.settings.service == Service::backup ? "backup_service" : "setup"),
      parts_(parts) {
    const RoutePolicy here = internal(AnsweredBy::receiver);
    route("GET", "/setup/report", here, &SetupAgent::send_report);
    route("POST", "/setup/test", here, &SetupAgent::test);
    route("POST", "/setup/backup", here, &SetupAgent::back_up_now);
    route("GET", "/setup/backup", here, &SetupAgent::download);
    router().decorate_all(
        [](const JSONRequest& request, const Responder& respond, const Router::Route& next) {
            require_from_service(request);
            next.answer(request, respond);
        });
    const Settings& settings = parts.settings;
    if (settings.service == Service::backup) add_health_routes();
    if (uses(setup_part::backup)) {
        downloads_ = std::make_unique<BackupDownload>(parts.host, settings.data_dir);
        const auto is_responsible = [node = parts.node] {
            return node == nullptr || node->leads();
        };
        std::function<bool()> needs_backups;
        if (parts.node != nullptr)
            needs_backups = std::bind_front(has_house_to_back_up, parts.node);
        backups_ = std::make_unique<BackupSchedule>(BackupSchedule::Parts{
            parts.host, parts.house, parts.auctions, is_responsible, needs_backups});
    } else if (settings.runs(Service::gateway) && !settings.backup_dir.empty() &&
               !settings.backup_url) {
        service_logger("gavel")->warn(
            "BACKUP_DIR has no effect with this SERVICE or AUCTION_LOG=memory:; see "
            "docs/operators/backup.md");
    }
}

SetupAgent::~SetupAgent() {
    request_tasks().clear();
    shut_down();
}

void SetupAgent::shut_down() {
    stop_test_.request_stop();
    if (backups_) backups_->stop();
    if (downloads_) downloads_->stop();
}

void SetupAgent::append_to(MetricsPage& page) const {
    page.gauge("gavel_backup_failing",
               "1 if the last scheduled backup or off-site copy has failed, else 0.", {},
               backups_ && backups_->is_failing() ? 1 : 0);
}

// ---- The report --------------------------------------------------------------------------------

bool SetupAgent::uses(SetupPart part) const {
    const Settings& settings = parts_.settings;
    if (part == setup_part::mail) return settings.runs(Service::accounts);
    if (part == setup_part::cards) return settings.runs(Service::auction) || parts_.node != nullptr;
    if (part != setup_part::backup && part != setup_part::off_site) return true;
    return settings.has_all_data() || settings.service == Service::backup;
}

SetupReport SetupAgent::report() {
    const HouseSettings& house = parts_.house;
    SetupReport report{.revision = house.revision(),
                       .leads = parts_.node != nullptr && parts_.node->leads(),
                       .needs_backups = has_house_to_back_up(parts_.node),
                       .failure = house.failure(),
                       .settings = describe_settings(house.environment()),
                       .mail = describe_mail(house.settings().mail_server)};
    for (const SetupPart part : setup_part::of_house) {
        if (!uses(part)) continue;
        report.digests.emplace(part, digest_of_part(part, house.environment(), parts_.settings));
    }
    for (const SetupPart part : house.disputed_parts()) report.disputed_parts.emplace_back(part);
    const auction::StripeSettings& stripe = house.settings().stripe;
    if (!stripe.secret_key.empty()) report.cards = {{"test_mode", !stripe.is_live()}};
    if (backups_) {
        report.backup = backups_->describe();
        report.off_site = backups_->describe_off_site();
    }
    return report;
}

Task<std::optional<bool>> SetupAgent::has_operator_address() const {
    const ServiceResult result =
        co_await parts_.auctions.call(by_house("GET", "/house_setup/operators"));
    const nlohmann::json found = try_parse_json(result.response.body);
    if (!found.contains("addressed")) co_return std::nullopt;
    co_return !found["addressed"].empty();
}

Task<nlohmann::json> SetupAgent::last_outage() const {
    const ServiceResult result = co_await parts_.auctions.call(by_house("GET", "/outage"));
    const nlohmann::json found = try_parse_json(result.response.body);
    co_return found.contains("outage") ? found["outage"] : nlohmann::json();
}

Response SetupAgent::send_report(const JSONRequest&) {
    return JSONResponse(200, report().to_json());
}

// ---- Tests and backups -------------------------------------------------------------------------

Task<Response> SetupAgent::test(const JSONRequest& request) {
    const nlohmann::json& object = request.object();
    const Settings tried = Settings::read(changed_environment(
        parts_.house.environment(), object.value("settings", nlohmann::json::object())));
    const std::string part = text_member(object, "part");
    if (part == setup_part::off_site) return test_repository(tried.off_site);
    Test work;
    if (part == "mail") {
        if (!tried.mail_server) throw bad_request("MAIL_URL is not set");
        // The provider may replace the token, and only the server's own connection stores that.
        if (tried.mail_server->oauth && !tried.mail_server->oauth->refresh_token.empty()) {
            throw HTTPError(409,
                            "settings with a refresh token cannot be tested before they are saved: "
                            "save them, then send a test mail under Mails");
        }
        work = std::bind_front(test_mail_server, tried, accounts::read_email(object),
                               accounts::read_language(object));
    } else if (part == "cards") {
        if (tried.stripe.secret_key.empty()) throw bad_request("STRIPE_SECRET_KEY is not set");
        work = std::bind_front(test_stripe_key, tried);
    } else if (part == "backup") {
        if (tried.backup_dir.empty()) throw bad_request("BACKUP_DIR is not set");
        work = test_of_folder(tried.backup_dir);
    } else {
        throw invalid_field("part", "part must be mail, cards, backup or off_site");
    }
    return run_test(std::move(work));
}

Task<Response> SetupAgent::test_repository(OffSiteSettings tried) {
    if (tried.repository.empty()) throw bad_request("BACKUP_REPOSITORY is not set");
    if (backups_ == nullptr) throw no_off_site_copier();
    const std::optional<HouseProgress> known = co_await ask_for_progress(parts_.auctions);
    if (!known || known->log_id.empty()) throw still_starting();
    const auto work = [tried, house = *known,
                       data_dir = parts_.settings.data_dir](const std::stop_token& cancelled) {
        return off_site::diagnose([&] {
            off_site::Repository(tried, data_dir)
                .test(house.log_id, !house.is_restore_waiting, cancelled);
        });
    };
    co_return co_await run_test(work);
}

// The current backup folder is not required to be empty, because it may contain the files of an
// interrupted first backup.
SetupAgent::Test SetupAgent::test_of_folder(const std::string& folder) const {
    if ((backups_ && folder == backups_->folder()) || parts_.node == nullptr) {
        return [folder](const std::stop_token&) { return test_backup_folder(folder); };
    }
    if (parts_.node->house() == nullptr) throw still_starting();
    const std::string log_id = parts_.node->house()->log_id();
    return [=](const std::stop_token&) { return test_new_backup_folder(folder, log_id); };
}

Task<Response> SetupAgent::run_test(Test work) {
    if (std::exchange(is_testing_, true)) {
        throw HTTPError(503, "another test is running, try again", {{"Retry-After", "2"}});
    }
    if (thread_ == nullptr) thread_ = parts_.host.make_thread("setup", {});
    stop_test_ = {};
    Scheduler& loop = parts_.host.loop();
    loop.call_after_ms(limits::connection_test_ms,
                       [stop = stop_test_]() mutable { stop.request_stop(); });
    auto run = std::bind_front(std::move(work), stop_test_.get_token());
    Diagnosis found;
    try {
        found = co_await run_on(*thread_, loop, std::move(run));
    } catch (...) {
        is_testing_ = false;
        throw;
    }
    is_testing_ = false;
    const nlohmann::json body{{"cause", text_or_null(found.cause)}, {"detail", found.detail}};
    co_return JSONResponse(200, body);
}

Response SetupAgent::back_up_now(const JSONRequest&) {
    if (backups_ == nullptr || !backups_->makes_backups()) {
        throw HTTPError(409, "BACKUP_DIR is not set");
    }
    backups_->request();
    return no_content();
}

void SetupAgent::download(const JSONRequest&, const Responder& respond) {
    if (downloads_ == nullptr) {
        throw HTTPError({409, "setup_read_only"},
                        "without a backup service, make a backup with `gavel backup`");
    }
    if (parts_.node != nullptr && !parts_.house.has_state()) throw still_starting();
    downloads_->send(respond);
}

}  // namespace gavel
