#include "services/setup/setup_service.h"

#include <algorithm>
#include <set>
#include <stdexcept>
#include <utility>

#include "common/base/json.h"
#include "common/http/client/forwarding.h"
#include "common/http/invalid_field.h"
#include "common/http/network_address.h"
#include "common/http/url.h"
#include "common/logging/logging.h"
#include "common/metrics/metrics_page.h"
#include "services/auction/book/auction_book.h"
#include "services/backup/schedule/backup_place.h"
#include "services/contract/input.h"
#include "services/node/auction_node.h"
#include "services/settings/house/house_settings.h"
#include "services/settings/house/saved_setup.h"
#include "services/setup/addresses.h"
#include "services/setup/limits.h"
#include "services/setup/settings_change.h"
#include "services/setup/setup_agent.h"

namespace gavel {
namespace {

// False for a house that has only its first operator.
bool may_have_printed_codes(const auction::AuctionBook& book) {
    return book.accounts().last() > 1 || !book.sales().all().empty() || book.created_count() > 0;
}

// QR codes with such a URL have never worked on another device, so changing the URL breaks none.
bool is_local_url(const std::string& url) {
    return url.starts_with("http://localhost:") || url.starts_with("http://127.");
}

HTTPError cannot_save(const std::runtime_error& error) {
    return {{409, "not_saved"}, std::string("nothing was changed: ") + error.what()};
}

nlohmann::json settings_in_force(const SetupReports& reports) {
    nlohmann::json all = reports.all.front().settings;
    for (const PageSetting& setting : page_settings) {
        const nlohmann::json& used = reports.speaking_for_setting(setting.name).settings;
        if (used.contains(setting.name)) all[setting.name] = used[setting.name];
    }
    return all;
}

std::set<std::string> unset_among(const auto& names, const SetupReports& reports) {
    std::set<std::string> unset(names.begin(), names.end());
    std::erase_if(unset, [&reports](const std::string& name) {
        return reports.speaking_for_setting(name).source_of(name) != Environment::Source::none;
    });
    return unset;
}

// A ConfigError names the damaged file or the setting, which the operator needs to know.
Task<Response> showing_damage(Task<Response> answer) {
    try {
        co_return co_await answer;
    } catch (const ConfigError& damage) {
        throw HTTPError(500, damage.what());
    }
}

}  // namespace

SetupService::SetupService(Parts parts)
    : JSONRequestHandler("setup"),
      parts_(std::move(parts)),
      own_agent_(parts_.host.loop(), parts_.agent),
      probe_(parts_.host.loop(), limits::report_timeout_ms,
             [this] {
                 std::vector<gateway::SharedProbe::Target> targets;
                 asked_.clear();
                 for (const auto& other : parts_.others()) {
                     asked_.push_back(other.address);
                     targets.push_back({other.client, "/setup/report"});
                 }
                 return targets;
             }),
      started_us_(parts_.host.wall_clock_us()) {
    const RoutePolicy here = internal(AnsweredBy::receiver);
    route_task("GET", "/setup", here,
               [this](const JSONRequest&) { return showing_damage(read()); });
    route_task("GET", "/setup/problems", here,
               [this](const JSONRequest&) { return list_problems(); });
    route_task("PATCH", "/setup", here,
               [this](const JSONRequest& request) { return showing_damage(change(request)); });
    route("POST", "/setup/test", here, &SetupService::test);
    route("POST", "/setup/backup", here, &SetupService::back_up_now);
    route("GET", "/setup/backup", here, &SetupService::pass_to_backups);
    route("POST", "/setup/dismiss", here, &SetupService::dismiss);
    tasks_.add(wait_for_book());
}

Task<> SetupService::wait_for_book() {
    constexpr std::int64_t start_check_ms = 100;
    do {
        co_await pause_ms(parts_.host.loop(), start_check_ms);
    } while (!finish_start());
}

bool SetupService::finish_start() {
    const Settings& settings = parts_.settings;
    if (has_finished_start_ || !settings.has_all_data()) return true;
    if (!parts_.house.has_state()) return false;
    has_finished_start_ = true;
    const auction::AuctionBook& book = parts_.node->house()->live().book();
    SavedSetup::try_update(settings.data_dir, [&](SavedSetup& saved) {
        const std::string before = std::exchange(saved.url, settings.public_url);
        if (saved.former_url == saved.url) {
            saved.former_url.clear();
        } else if (before != saved.url && !is_local_url(before) && may_have_printed_codes(book)) {
            saved.former_url = before;
        }
    });
    return true;
}

bool SetupService::is_single() const {
    return parts_.settings.service == Service::all && parts_.settings.raft.join_url.empty() &&
           (parts_.node == nullptr || parts_.node->is_alone());
}

bool SetupService::is_fixed(const std::string& name) const {
    const SetupPart part = page_setting(name).part;
    return !is_single() && (part == setup_part::address || part == setup_part::machine);
}

const char* SetupService::read_only_because() const {
    if (is_single()) return parts_.settings.has_all_data() ? nullptr : "in_memory";
    if (!parts_.house.has_state()) return "several_processes";
    return parts_.house.state().is_durable ? nullptr : "in_memory";
}

// ---- The other processes -----------------------------------------------------------------------

std::string SetupService::own_name() const {
    if (is_single()) return "";
    if (parts_.node == nullptr) return "gateway";
    for (const auto& member : parts_.node->members()) {
        const bool is_other = std::ranges::count(asked_, member.address) > 0;
        if (member.client != nullptr && !is_other) return member.address;
    }
    return "";
}

// While the age is unknown, the copy must be assumed to fall behind.
void SetupService::note_off_site(const SetupReports& reports) {
    const nlohmann::json& copy = reports.speaking_for(setup_part::off_site).off_site;
    const std::int64_t now_s = parts_.host.wall_clock_us() / 1'000'000;
    const nlohmann::json age =
        copy.contains("uncopied_seconds") ? copy["uncopied_seconds"] : nlohmann::json();
    if (age == 0 || (copy.is_null() && !reports.lacks_off_site_copier())) {
        uncopied_since_s_.reset();
    } else {
        uncopied_since_s_ =
            age.is_number() ? now_s - age.get<std::int64_t>() : uncopied_since_s_.value_or(now_s);
    }
}

void SetupService::append_to(MetricsPage& page) const {
    const std::int64_t now_s = parts_.host.wall_clock_us() / 1'000'000;
    page.gauge("gavel_off_site_uncopied_seconds",
               "Age of the oldest change that the off-site copy lacks; 0 if there is none.", {},
               static_cast<double>(now_s - uncopied_since_s_.value_or(now_s)));
}

ServiceClient& SetupService::agent_for(const SetupReports& reports, SetupPart part) {
    for (const auto& other : parts_.others()) {
        if (other.address == reports.speaking_for(part).process) return *other.client;
    }
    return own_agent_;
}

Task<SetupReports> SetupService::ask_processes() {
    const auto ask = [this](const auto& done) { probe_.read(done); };
    const auto answers = co_await task_from<std::vector<gateway::SharedProbe::Answer>>(ask);
    SetupReports reports;
    reports.all.push_back(parts_.agent.report());
    reports.all.front().process = own_name();
    for (std::size_t i = 0; i < answers.size(); ++i) {
        auto report = SetupReport::from_json(answers[i].object());
        if (report) reports.all.emplace_back(std::move(*report)).process = asked_[i];
    }
    note_off_site(reports);
    co_return reports;
}

std::vector<SetupPart> SetupService::unknown_parts(const SetupReports& reports) const {
    std::vector<SetupPart> unknown{setup_part::mail, setup_part::cards};
    if (parts_.settings.backup_url) {
        unknown.push_back(setup_part::backup);
        unknown.push_back(setup_part::off_site);
    }
    std::erase_if(unknown,
                  [&](SetupPart part) { return reports.responsible_for(part) != nullptr; });
    return unknown;
}

void SetupService::require_known(const SetupReports& reports, SetupPart part) const {
    if (std::ranges::count(unknown_parts(reports), part) == 0) return;
    throw HTTPError(503,
                    "the service that uses the settings for " + std::string(part) +
                        " does not answer, try again",
                    {{"Retry-After", "1"}});
}

Task<Response> SetupService::test(const JSONRequest& request) {
    const std::string named = text_member(request.object(), "part");
    const auto* const part = std::ranges::find(setup_part::all, named);
    return pass_to(part == setup_part::all.end() ? setup_part::machine : *part, request);
}

// In a cluster, this machine backs up into its folder, but the leader makes the off-site copy.
Task<Response> SetupService::back_up_now(JSONRequest request) {
    const SetupReports reports = co_await ask_processes();
    const SetupReport& copier = reports.speaking_for(setup_part::off_site);
    if (!copier.off_site.is_null() && &copier != &reports.speaking_for(setup_part::backup)) {
        agent_for(reports, setup_part::off_site)
            .send(by_house("POST", "/setup/backup"), [](const ServiceResult&) {});
    }
    co_return co_await pass_to_backups(request);
}

Task<Response> SetupService::pass_to_backups(const JSONRequest& request) {
    return pass_to(setup_part::backup, request);
}

Task<Response> SetupService::pass_to(SetupPart part, JSONRequest request) {
    const SetupReports reports = co_await ask_processes();
    // Services with another secret leave the tests to the gateway.
    if (read_only_because() == nullptr) require_known(reports, part);
    ServiceRequest outgoing =
        following(request, request.method(), request.target(), request.body());
    outgoing.timeout_ms = limits::response_timeout_ms;
    outgoing.takes_stream = true;
    ServiceResult result = co_await agent_for(reports, part).call(std::move(outgoing));
    const Headers all = result.response.headers;
    Response response = passed_back(std::move(result), "responsible service");
    for (const char* name : {"Content-Disposition", "Cache-Control"}) {
        if (const auto value = all.find(name)) response.headers.set(name, *value);
    }
    co_return response;
}

// ---- Reading -----------------------------------------------------------------------------------

Task<Response> SetupService::read() {
    co_await parts_.house.refresh();
    const std::optional<bool> has_address = co_await parts_.agent.has_operator_address();
    const nlohmann::json outage = co_await parts_.agent.last_outage();
    const SetupReports reports = co_await ask_processes();
    finish_start();
    advance_start(reports);
    nlohmann::json setup = describe(reports);
    setup["outage"] = outage;
    if (has_address) setup["has_operator_address"] = *has_address;
    co_return JSONResponse(200, setup);
}

Task<Response> SetupService::list_problems() {
    const SetupReports reports = co_await ask_processes();
    nlohmann::json found{{"problems", reports.problems()}, {"backup_service", nullptr}};
    const auto add = [&found](const char* code) {
        found["problems"].push_back({{"code", code}, {"subject", ""}});
    };
    if (!unset_among(parts_.house.missing_secrets(), reports).empty()) add("secrets_unreadable");
    if (parts_.settings.backup_url) {
        const bool answers = reports.responsible_for(setup_part::backup) != nullptr;
        found["backup_service"] = answers;
        if (!answers) add("backup_service_lost");
    } else if (reports.lacks_backups() && parts_.house.environment().find("BACKUP_DIR") != "off") {
        add("no_backups");
    }
    co_return JSONResponse(200, found);
}

// After a change, clients poll until `started_at` differs. So it advances once all processes that
// answer have the change in force, also if none has restarted.
void SetupService::advance_start(const SetupReports& reports) {
    const auto is_behind = [wanted = parts_.house.state().setup.revision](const SetupReport& one) {
        return one.revision < wanted;
    };
    if (is_restarting_ || !parts_.house.has_state() ||
        std::ranges::any_of(reports.all, is_behind)) {
        return;
    }
    const SettingValues& values = parts_.house.environment().page_values();
    if (std::exchange(has_saved_, false) || shown_values_.value_or(values) != values) {
        started_us_ = std::max(parts_.host.wall_clock_us(), started_us_ + 1'000);
    }
    shown_values_ = values;
}

nlohmann::json SetupService::describe(const SetupReports& reports) {
    using nlohmann::json;
    const Settings& settings = parts_.settings;
    SavedSetup saved = settings.has_all_data() ? SavedSetup::read(settings.data_dir) : SavedSetup();
    for (const std::string& name : parts_.house.missing_secrets()) saved.to_enter.insert(name);
    std::set<std::string> disputed;
    for (const SetupReport& one : reports.all) {
        if (saved.failure.empty()) saved.failure = one.failure;
        disputed.insert(one.disputed_parts.begin(), one.disputed_parts.end());
    }
    const char* const read_only = read_only_because();
    json setup{{"settings", settings_in_force(reports)},
               {"read_only", read_only == nullptr ? json() : json(read_only)},
               {"read_only_settings", json::array()},
               {"unknown_parts", unknown_parts(reports)},
               {"disputed_parts", disputed},
               {"is_package", is_sandboxed()},
               {"is_compose", parts_.house.environment().find("PUBLISH_ADDRESS").has_value()},
               {"started_at", static_cast<double>(started_us_) / 1e6},
               {"failure", text_or_null(saved.failure)},
               {"address", describe_address(saved.former_url)},
               {"mail", reports.speaking_for(setup_part::mail).mail},
               {"cards", reports.speaking_for(setup_part::cards).cards},
               {"backup", reports.speaking_for(setup_part::backup).backup},
               {"off_site", reports.speaking_for(setup_part::off_site).off_site},
               {"can_download", reports.responsible_for(setup_part::backup) != nullptr},
               {"to_enter", unset_among(saved.to_enter, reports)}};
    for (const PageSetting& setting : page_settings) {
        if (is_fixed(setting.name)) setup["read_only_settings"].push_back(setting.name);
    }
    return setup;
}

nlohmann::json SetupService::describe_address(const std::string& former_url) const {
    const Settings& settings = parts_.settings;
    const bool is_local = has_local_url(settings);
    nlohmann::json choices = nlohmann::json::array();
    for (const auto& [address, interface] : wifi_addresses()) {
        const std::string url = ServiceURL{address, settings.frontend_port}.text();
        choices.push_back({{"url", url}, {"interface", interface}});
    }
    const bool is_bound_locally = is_loopback(settings.frontend_address());
    return {{"url", settings.public_url},
            {"local_url", settings.local_dashboard_url()},
            {"kind", settings.is_on_internet() ? "internet"
                     : is_local                ? "computer"
                                               : "wifi"},
            {"is_port_closed", is_bound_locally && settings.guard.trusted_proxies.empty()},
            {"is_lost", is_single() && has_lost_address(parts_.house.environment(), settings)},
            {"former_url", text_or_null(former_url)},
            {"choices", std::move(choices)}};
}

// ---- Changing ----------------------------------------------------------------------------------

Environment SetupService::checked_change(const nlohmann::json& change,
                                         const SetupReports& reports) const {
    if (is_restarting_) throw HTTPError(503, "the server restarts", {{"Retry-After", "1"}});
    if (read_only_because() != nullptr) {
        throw HTTPError({409, "setup_read_only"},
                        "settings can be changed here only if the log is on disk and all processes "
                        "share the cluster's secret; until then, change them in the environment "
                        "of each process");
    }
    for (const auto& member : change.items()) {
        const std::string& name = member.key();
        if (is_fixed(name)) {
            throw HTTPError({409, "setup_read_only"},
                            "with several machines or separate services, " + name +
                                " is changed in the environment of each process");
        }
        require_known(reports, page_setting(name).part);
        const bool sets_repository = name == "BACKUP_REPOSITORY" && !member.value().is_null();
        if (sets_repository && reports.responsible_for(setup_part::off_site) == nullptr) {
            throw no_off_site_copier();
        }
        require_unlocked(name, reports.speaking_for_setting(name).source_of(name));
    }
    return changed_environment(parts_.house.environment(), change);
}

Task<Response> SetupService::change(JSONRequest request) {
    const nlohmann::json& wanted = request.object();
    co_await parts_.house.refresh();
    SetupReports reports = co_await ask_processes();
    const auto folder = checked_change(wanted, reports).find("BACKUP_DIR");
    if (folder && *folder != "off" && wanted.contains("BACKUP_DIR")) {
        co_await require_backup_folder(*folder);
    }
    co_return co_await save(wanted, std::move(reports));
}

Task<> SetupService::require_backup_folder(std::string folder) {
    const nlohmann::json body{{"part", "backup"},
                              {"settings", {{"BACKUP_DIR", std::move(folder)}}}};
    ServiceRequest request = by_house("POST", "/setup/test", json_text(body));
    request.timeout_ms = limits::response_timeout_ms;
    const nlohmann::json found =
        object_of(co_await pass_on(own_agent_, "backup folder", std::move(request)));
    if (found.at("cause").is_null()) co_return;
    throw invalid_field("BACKUP_DIR", "BACKUP_DIR: " + text_member(found, "detail"));
}

// Checks the change again, because another one may have come during the test of a folder.
Task<Response> SetupService::save(nlohmann::json change, SetupReports reports) {
    const Environment& present = parts_.house.environment();
    const Environment changed = checked_change(change, reports);
    const SettingValues values = values_to_save(present, changed, change);
    const auto is_decided = [&values](const SetupReport& one) {
        return std::ranges::any_of(one.disputed_parts, [&values](const std::string& part) {
            return !only_part(values, part).empty();
        });
    };
    const bool has_effect = changed.page_values() != present.page_values() ||
                            std::ranges::any_of(reports.all, is_decided);
    nlohmann::json body{{"settings", settings_in_force(reports)}, {"restarts", has_effect}};
    const nlohmann::json described = describe_settings(changed);
    for (const auto& [name, value] : values) body["settings"][name] = described.at(name);

    if (is_single() &&
        needing_restart(changed.page_values()) != needing_restart(present.page_values())) {
        co_await save_for_trial(values);
        is_restarting_ = true;
        // The restart waits for the audit log, which learns of this request from its response.
        parts_.host.loop().post(parts_.restart);
        co_return JSONResponse(200, body);
    }
    const auto choose = [values](OpenedSetup& house) { house.choose(values); };
    Response stored = co_await parts_.house.change(choose);
    if (stored.status >= 300) co_return stored;
    co_await save_on_machine(values);
    has_saved_ = has_saved_ || has_effect;
    co_return JSONResponse(200, body);
}

Task<> SetupService::save_for_trial(SettingValues values) {
    const auto begin_trial =
        [trial = with_parts(parts_.house.own_values(), values)](SavedSetup& saved) {
            saved.failure.clear();
            saved.trial_starts = 0;
            saved.trial = trial;
        };
    try {
        co_await parts_.house.update_file(begin_trial);
    } catch (const std::runtime_error& error) {
        throw cannot_save(error);
    }
}

// The log has the house's parts of `values` by now, so the file must no longer override them.
Task<> SetupService::save_on_machine(SettingValues values) {
    if (!parts_.settings.has_all_data()) co_return;
    const auto keep_own = [values](const SettingValues& before) {
        SettingValues own = with_parts(before, values);
        for (const auto& [name, value] : without_part(values, setup_part::machine)) own.erase(name);
        return own;
    };
    const auto forget_notices = [values](SavedSetup& saved) {
        saved.failure.clear();
        for (const auto& [name, value] : values) saved.to_enter.erase(name);
    };
    try {
        co_await parts_.house.change_own_values(keep_own);
    } catch (const std::runtime_error& error) {
        throw HTTPError({409, "not_saved"},
                        std::string("this machine's settings were not changed: ") + error.what());
    }
    try {
        co_await parts_.house.update_file(forget_notices);
    } catch (const std::runtime_error& error) {
        service_logger("gavel")->warn("{}", error.what());
    }
}

Task<Response> SetupService::dismiss(JSONRequest request) {
    const std::string notice = text_member(request.object(), "notice");
    const auto forget = [notice](SavedSetup& saved) {
        if (notice == "former_url") {
            saved.former_url.clear();
        } else if (notice == "to_enter") {
            saved.to_enter.clear();
        } else if (notice == "failure") {
            saved.failure.clear();
        } else if (notice != "outage") {
            throw invalid_field("notice", "notice must be outage, former_url, to_enter or failure");
        }
    };
    SavedSetup unsaved;
    forget(unsaved);
    try {
        if (parts_.settings.has_all_data()) co_await parts_.house.update_file(forget);
    } catch (const std::runtime_error& error) {
        throw cannot_save(error);
    }
    const nlohmann::json outage = co_await parts_.agent.last_outage();
    const auto forget_in_house = [notice, outage](OpenedSetup& house) {
        if (notice == "outage" && outage.is_object())
            house.setup.outage_until_s = outage.at("until");
        if (notice == "to_enter") house.forget_missing_secrets();
    };
    co_await parts_.house.refresh();
    co_return co_await parts_.house.change(forget_in_house);
}

}  // namespace gavel
