#include "services/runner/setup/setup_service.h"

#include <array>
#include <stdexcept>
#include <utility>

#include "common/base/json.h"
#include "common/http/url.h"
#include "common/metrics/metrics_page.h"
#include "services/accounts/delivery_handler.h"
#include "services/auction/book/auction_book.h"
#include "services/contract/input.h"
#include "services/runner/backups/backup_place.h"
#include "services/runner/setup/addresses.h"
#include "services/runner/setup/connection_tests.h"
#include "services/runner/setup/limits.h"
#include "services/runner/setup/saved_setup.h"
#include "services/runner/setup/settings_change.h"

namespace gavel {
namespace {

nlohmann::json text_or_null(const std::string& text) {
    return text.empty() ? nlohmann::json() : nlohmann::json(text);
}

nlohmann::json describe_settings(const Environment& environment) {
    constexpr std::array sources{"environment", "file", "page", "default"};
    nlohmann::json all;
    for (const auto& [name, is_secret] : page_settings) {
        const auto value = environment.find(name);
        const auto source = static_cast<std::size_t>(environment.source_of(name));
        all[name] = {{"source", sources.at(source)}, {"is_set", value.has_value()}};
        if (value && !is_secret) all[name]["value"] = *value;
    }
    return all;
}

// Leaves out the user name, because some providers use the password as the user name.
nlohmann::json describe_mail(const std::optional<MailServer>& server) {
    if (!server) return nullptr;
    std::string_view authority = server->url;
    authority.remove_prefix(authority.find("//") + 2);
    return {{"server", authority.substr(0, authority.find('/'))}, {"from", server->from}};
}

// False for a house that has only its first operator.
bool may_have_printed_codes(const auction::AuctionBook& book) {
    return book.accounts().last() > 1 || !book.sales().all().empty() || book.created_count() > 0;
}

HTTPError still_starting() {
    return {503, "the server is starting, try again", {{"Retry-After", "1"}}};
}

// QR codes with such a URL have never worked on another device, so changing the URL breaks none.
bool is_local_url(const std::string& url) {
    return url.starts_with("http://localhost:") || url.starts_with("http://127.");
}

HTTPError cannot_save(const std::runtime_error& error) {
    return {{409, "not_saved"}, std::string("nothing was changed: ") + error.what()};
}

}  // namespace

SetupService::SetupService(Parts parts)
    : JSONRequestHandler("setup"),
      parts_(std::move(parts)),
      started_us_(parts_.host.wall_clock_us()) {
    const RoutePolicy here = internal(AnsweredBy::receiver);
    route("GET", "/setup", here, &SetupService::describe);
    route("GET", "/setup/problems", here, &SetupService::list_problems);
    route("PATCH", "/setup", here, &SetupService::change);
    route("POST", "/setup/test", here, &SetupService::test);
    route("POST", "/setup/backup", here, &SetupService::back_up_now);
    route("GET", "/setup/backup", here, &SetupService::download);
    route("POST", "/setup/dismiss", here, &SetupService::dismiss);
    const Settings& settings = parts_.settings;
    if (!parts_.settings.has_all_data()) {
        if (settings.backup_dir.empty()) return;
        service_logger("gavel")->warn(
            "BACKUP_DIR has no effect with SERVICE or AUCTION_LOG=memory:; see docs/backup.md");
        return;
    }
    wait_for_book();
    downloads_ = std::make_unique<BackupDownload>(parts_.host, settings.data_dir);
    if (settings.backup_dir.empty()) return;
    backups_ = std::make_unique<BackupSchedule>(
        BackupSchedule::Parts{parts_.host, settings, parts_.accounts, parts_.book});
}

void SetupService::wait_for_book() {
    constexpr std::int64_t start_check_ms = 100;
    parts_.host.loop().call_after_ms(start_check_ms, lifetime_.guard([this] {
        if (!finish_start()) wait_for_book();
    }));
}

bool SetupService::finish_start() {
    if (outages_ != nullptr || !parts_.settings.has_all_data()) return true;
    const auction::AuctionBook* const book = parts_.book();
    if (book == nullptr) return false;
    const Settings& settings = parts_.settings;
    outages_ = std::make_unique<OutageWatch>(parts_.host, settings.data_dir, parts_.book);
    SavedSetup::try_update(settings.data_dir, [&](SavedSetup& saved) {
        const std::string before = std::exchange(saved.url, settings.public_url);
        if (saved.former_url == saved.url) {
            saved.former_url.clear();
        } else if (before != saved.url && !is_local_url(before) && may_have_printed_codes(*book)) {
            saved.former_url = before;
        }
    });
    return true;
}

void SetupService::shut_down() {
    stop_test_.request_stop();
    if (backups_) backups_->stop();
    if (downloads_) downloads_->stop();
}

Response SetupService::list_problems(const JSONRequest&) {
    using nlohmann::json;
    json problems = json::array();
    if (backups_ && backups_->is_failing()) {
        problems.push_back(json{{"code", "backup_failing"}, {"subject", ""}});
    }
    return JSONResponse(200, {{"problems", problems}, {"backup_service", nullptr}});
}

void SetupService::append_to(MetricsPage& page) const {
    page.gauge("gavel_backup_failing", "1 if the last scheduled backup has failed, else 0.", {},
               backups_ && backups_->is_failing() ? 1 : 0);
}

const char* SetupService::read_only_because() const {
    if (parts_.settings.service != Service::all || parts_.has_other_machines()) {
        return "several_processes";
    }
    return parts_.settings.has_all_data() ? nullptr : "in_memory";
}

void SetupService::require_changeable() const {
    if (is_restarting_) throw HTTPError(503, "the server restarts", {{"Retry-After", "1"}});
    if (read_only_because() == nullptr) return;
    throw HTTPError({409, "setup_read_only"},
                    "with several machines, separate services or AUCTION_LOG=memory:, settings "
                    "are changed in the environment of each process");
}

// ---- Reading -----------------------------------------------------------------------------------

Response SetupService::describe(const JSONRequest&) {
    using nlohmann::json;
    finish_start();
    const Settings& settings = parts_.settings;
    const SavedSetup saved =
        parts_.settings.has_all_data() ? SavedSetup::read(settings.data_dir) : SavedSetup();
    const char* const read_only = read_only_because();
    json setup{{"settings", describe_settings(parts_.environment)},
               {"read_only", read_only == nullptr ? json() : json(read_only)},
               {"is_package", is_sandboxed()},
               {"started_at", static_cast<double>(started_us_) / 1e6},
               {"failure", text_or_null(saved.failure)},
               {"address", describe_address(saved.former_url)},
               {"mail", describe_mail(settings.mail_server)},
               {"cards", nullptr},
               {"backup", backups_ ? backups_->describe() : json()},
               {"can_download", downloads_ != nullptr},
               {"to_enter", json::array()},
               {"outage", nullptr}};
    if (!settings.stripe.secret_key.empty()) {
        setup["cards"] = {{"test_mode", !settings.stripe.is_live()}};
    }
    for (const std::string& name : saved.to_enter) {
        if (!parts_.environment.find(name.c_str())) setup["to_enter"].push_back(name);
    }
    // An outage is not shown if there are other machines, because they may have kept serving.
    const std::int64_t since_s = parts_.host.wall_clock_us() / 1'000'000 - saved.outage_until_s;
    if (since_s < limits::outage_notice_seconds && read_only == nullptr) {
        setup["outage"] = {{"from", saved.outage_from_s}, {"until", saved.outage_until_s}};
    }
    return JSONResponse(200, setup);
}

nlohmann::json SetupService::describe_address(const std::string& former_url) const {
    const Settings& settings = parts_.settings;
    const std::string& host = settings.guard.public_host;
    const bool is_local = host.empty() || host == "localhost" || host.starts_with("127.");
    nlohmann::json choices = nlohmann::json::array();
    for (const auto& [address, interface] : wifi_addresses()) {
        const std::string url = "http://" + ServiceURL{address, settings.frontend_port}.authority();
        choices.push_back({{"url", url}, {"interface", interface}});
    }
    const bool is_loopback = settings.frontend_address().starts_with("127.");
    return {{"url", settings.public_url},
            {"local_url", settings.local_dashboard_url()},
            {"kind", settings.is_on_internet() ? "internet"
                     : is_local                ? "computer"
                                               : "wifi"},
            {"is_port_closed", is_loopback && settings.guard.trusted_proxies.empty()},
            {"is_lost", has_lost_address(parts_.environment, settings)},
            {"former_url", text_or_null(former_url)},
            {"choices", std::move(choices)}};
}

// ---- Changing ----------------------------------------------------------------------------------

void SetupService::change(const JSONRequest& request, const Responder& respond) {
    require_changeable();
    const Environment changed = changed_environment(parts_.environment, request.object());
    const auto folder = changed.find("BACKUP_DIR");
    if (!folder || !request.object().contains("BACKUP_DIR")) return save(changed, respond);
    run_test(test_of_folder(*folder), [this, changed, respond](const Diagnosis& found) {
        if (found.cause.empty()) return save(changed, respond);
        respond(JSONResponse::error(400, "BACKUP_DIR: " + found.detail));
    });
}

void SetupService::save(const Environment& changed, const Responder& respond) {
    const bool restarts = changed.page_values() != parts_.environment.page_values();
    try {
        require_changeable();  // another change may have come during the test
        SavedSetup::update(parts_.settings.data_dir, [&](SavedSetup& saved) {
            saved.failure.clear();
            saved.trial_starts = 0;
            if (restarts) saved.trial = changed.page_values();
        });
    } catch (const HTTPError& refusal) {
        return respond(JSONResponse::error(refusal));
    } catch (const std::runtime_error& error) {
        return respond(JSONResponse::error(cannot_save(error)));
    }
    respond(JSONResponse(200, {{"settings", describe_settings(changed)}, {"restarts", restarts}}));
    is_restarting_ = restarts;
    if (restarts) parts_.restart();
}

Response SetupService::dismiss(const JSONRequest& request) {
    const std::string notice = text_member(request.object(), "notice");
    const auto forget = [&notice](SavedSetup& saved) {
        if (notice == "outage") {
            saved.outage_from_s = saved.outage_until_s = 0;
        } else if (notice == "former_url") {
            saved.former_url.clear();
        } else if (notice == "to_enter") {
            saved.to_enter.clear();
        } else if (notice == "failure") {
            saved.failure.clear();
        } else {
            throw bad_request("notice must be outage, former_url, to_enter or failure");
        }
    };
    SavedSetup unsaved;
    forget(unsaved);
    try {
        if (parts_.settings.has_all_data()) SavedSetup::update(parts_.settings.data_dir, forget);
    } catch (const std::runtime_error& error) {
        throw cannot_save(error);
    }
    return no_content();
}

// ---- Tests and backups -------------------------------------------------------------------------

void SetupService::test(const JSONRequest& request, const Responder& respond) {
    const nlohmann::json& object = request.object();
    const Settings tried = Settings::read(changed_environment(
        parts_.environment, object.value("settings", nlohmann::json::object())));
    const std::string part = text_member(object, "part");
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
        throw bad_request("part must be mail, cards or backup");
    }
    run_test(std::move(work), [respond](const Diagnosis& found) {
        respond(
            JSONResponse(200, {{"cause", text_or_null(found.cause)}, {"detail", found.detail}}));
    });
}

// The current backup folder is not required to be empty, because it may contain the files of an
// interrupted first backup.
SetupService::Test SetupService::test_of_folder(const std::string& folder) const {
    if (folder == parts_.settings.backup_dir || !parts_.settings.has_all_data()) {
        return [folder](const std::stop_token&) { return test_backup_folder(folder); };
    }
    const std::string log_id = parts_.log_id();
    if (log_id.empty()) throw still_starting();
    return [=](const std::stop_token&) { return test_new_backup_folder(folder, log_id); };
}

void SetupService::run_test(Test work, std::function<void(const Diagnosis&)> then) {
    if (std::exchange(is_testing_, true)) {
        throw HTTPError(503, "another test is running, try again", {{"Retry-After", "2"}});
    }
    if (thread_ == nullptr) thread_ = parts_.host.make_thread("setup", {});
    stop_test_ = {};
    Scheduler& loop = parts_.host.loop();
    loop.call_after_ms(limits::connection_test_ms,
                       [stop = stop_test_]() mutable { stop.request_stop(); });
    auto finish = lifetime_.guard([this, then = std::move(then)](const Diagnosis& found) {
        is_testing_ = false;
        then(found);
    });
    // The task moves `finish` back to the loop, where its responder must be destroyed.
    static_cast<void>(thread_->submit([&loop, work = std::move(work), finish = std::move(finish),
                                       cancelled = stop_test_.get_token()]() mutable {
        loop.post(std::bind_front(std::move(finish), work(cancelled)));
    }));
}

Response SetupService::back_up_now(const JSONRequest&) {
    if (backups_ == nullptr) throw HTTPError(409, "BACKUP_DIR is not set");
    backups_->request();
    return no_content();
}

void SetupService::download(const JSONRequest&, const Responder& respond) {
    if (downloads_ == nullptr) {
        throw HTTPError({409, "setup_read_only"},
                        "with separate services, make a backup with `gavel backup`");
    }
    if (parts_.book() == nullptr) throw still_starting();
    downloads_->send(respond);
}

}  // namespace gavel
