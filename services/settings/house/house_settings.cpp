#include "services/settings/house/house_settings.h"

#include <algorithm>
#include <stdexcept>
#include <utility>

#include "common/base/json.h"
#include "common/http/client/forwarding.h"
#include "common/http/client/json_response.h"
#include "common/runtime/unreadable_json.h"
#include "services/node/auction_node.h"
#include "services/settings/house/saved_setup.h"
#include "services/settings/house/sealed_secrets.h"
#include "services/settings/house/start_copy.h"
#include "services/settings/limits.h"

namespace gavel {
namespace {

std::vector<std::string> cluster_secrets_of(const Settings& settings) {
    std::vector<std::string> all{settings.secrets.cluster, settings.secrets.other_cluster};
    std::erase(all, "");
    return all;
}

std::string mail_copy_path(const Settings& settings) {
    const bool is_needed = settings.runs(Service::accounts) && !settings.secrets.cluster.empty();
    return is_needed ? settings.data_dir + "/mail.sealed" : "";
}

std::optional<SetupState> setup_state_in(const ServiceResult& result) {
    return read_json(result, SetupState::from_json);
}

}  // namespace

HouseSettings::HouseSettings(Parts parts)
    : parts_(std::move(parts)),
      cluster_secrets_(cluster_secrets_of(parts_.settings)),
      house_(parts_.environment.house_values()),
      own_(parts_.environment.own_values()),
      start_copy_(house_),
      mail_copy_(parts_.host, mail_copy_path(parts_.settings), cluster_secrets_),
      environment_(parts_.environment),
      settings_(parts_.settings) {
    tasks_.add(keep_running(&parts_.host.loop(), [this] { return watch(); }));
}

std::vector<std::string> HouseSettings::missing_secrets() const {
    return state_.awaits_sealed ? std::vector<std::string>() : opened_.missing_secrets();
}

std::vector<SetupPart> HouseSettings::disputed_parts() const {
    std::vector<SetupPart> disputed;
    const auto is_in_force = [this](const auto& one) {
        return environment_.source_of(one.first.c_str()) == Environment::Source::page;
    };
    for (const SetupPart part : setup_part::of_house) {
        if (part == setup_part::off_site && has_machine_repository(own_)) continue;
        if (has_moved_ && std::ranges::any_of(only_part(own_, part), is_in_force)) {
            disputed.push_back(part);
        }
    }
    return disputed;
}

void HouseSettings::warn_once(const std::string& text) {
    if (std::exchange(last_warning_, text) != text) service_logger("gavel")->warn("{}", text);
}

// ---- Reading -----------------------------------------------------------------------------------

Task<> HouseSettings::watch() {
    co_await next_turn(parts_.host.loop());
    for (std::int64_t polls = 0;; ++polls) {
        if (polls == limits::polls_before_mail_copy && !is_known()) use_mail_copy();
        if (parts_.node != nullptr) {
            read_node();
        } else if (!is_polling_) {
            tasks_.add(poll());
        }
        keep_start_copy();
        move_own_values();
        co_await pause_ms(parts_.host.loop(), limits::settings_poll_ms);
    }
}

// This process may have stored a change that its own node has not applied yet.
void HouseSettings::read_node() {
    auto state = parts_.node->setup_state();
    if (state && state->setup.revision >= state_.setup.revision) take(std::move(*state));
    if (needs_sealing_) tasks_.add(move_in_next_turn());
}

// Any node answers a poll, perhaps from an old state. Only a difference costs a confirmed read.
Task<> HouseSettings::poll() {
    is_polling_ = true;
    bool may_differ = true;
    if (has_state_) {
        const ServiceResult result =
            co_await parts_.auctions.call(by_house("GET", "/house_setup?level=none"));
        may_differ = setup_state_in(result).value_or(state_) != state_;
    }
    if (may_differ) co_await refresh();
    is_polling_ = false;
}

Task<> HouseSettings::refresh() {
    if (parts_.node != nullptr && parts_.node->is_alone()) {
        read_node();
        co_return;
    }
    const ServiceResult result =
        co_await parts_.auctions.call(by_house("GET", "/house_setup?level=linearizable"));
    is_refused_ = result.ok() && result.response.status / 100 == 4;
    if (auto state = setup_state_in(result)) take(std::move(*state));
}

void HouseSettings::when_known(const std::function<void(bool)>& then) {
    if (is_known()) return then(true);
    tasks_.add(refresh_and_tell(then));
}

Task<> HouseSettings::refresh_and_tell(std::function<void(bool)> then) {
    co_await refresh();
    then(is_known());
}

void HouseSettings::take(SetupState state) {
    if (std::exchange(has_state_, true) && state == state_) return;
    state_ = std::move(state);
    if (!state_.is_durable) return;
    auto [secrets, needs_sealing] = unseal_secrets(parts_.host, cluster_secrets_, state_.sealed);
    opened_ = {state_.setup, std::move(secrets)};
    needs_sealing_ = needs_sealing;
    if (!state_.sealed.empty() && opened_.secrets.empty() && !missing_secrets().empty()) {
        warn_once(
            "the secrets from the page Setup cannot be decrypted; if the cluster's secret has "
            "changed, set OTHER_CLUSTER_TOKEN to the old one before you enter any of them again");
    }

    // New values must not be combined with old secrets, as in a login at another server.
    const SettingValues before = house_;
    house_ = state_.awaits_sealed ? with_parts(before, needing_restart(state_.setup.values))
                                  : opened_.values();
    // Accounts stay on even if the log was restored from a time without them.
    house_.merge(only_part(before, setup_part::access));
    if (!state_.awaits_sealed) {
        revision_ = state_.setup.revision;
        mail_copy_.store(only_part(house_, setup_part::mail));
    }
    put_in_force();
}

void HouseSettings::use_mail_copy() {
    if (!mail_copy_.value().is_object()) return;
    house_.merge(mail_copy_.value().get<SettingValues>());
    put_in_force();
}

// A part that this process's environment contradicts keeps its values, and holds up no other part.
void HouseSettings::put_in_force() {
    const SettingValues wanted = without_unset(with_parts(house_, own_));
    failure_.clear();
    for (const SetupPart part : setup_part::all) {
        SettingValues values = without_part(environment_.page_values(), part);
        values.merge(only_part(wanted, part));
        if (values == environment_.page_values()) continue;
        try {
            const Environment next = environment_.with_page_values(std::move(values));
            settings_ = Settings::read(next);
            environment_ = next;
            parts_.apply(part, settings_);
        } catch (const ConfigError& error) {
            failure_ = error.what();
            warn_once("a setting from the page Setup cannot be used here: " + failure_);
        }
    }
    keep_start_copy();
    has_moved_ = false;
    tasks_.add(move_in_next_turn());
}

// The process restarts only after the copy is written. Otherwise it would restart for ever. The
// loop waits for this write, because it must not go on serving with an ACCESS that is outdated.
void HouseSettings::keep_start_copy() {
    if (const SettingValues wanted = needing_restart(house_); wanted != start_copy_) {
        try {
            write_start_copy(parts_.host, parts_.settings.secrets_dir, wanted);
        } catch (const std::runtime_error&) {
            return warn_once("the house's ACCESS and PUBLIC_URL cannot be written to " +
                             parts_.settings.secrets_dir +
                             "; set them in the environment, or choose another SECRETS_DIR");
        }
        start_copy_ = wanted;
    }
    const bool differs = settings_.access != parts_.settings.access ||
                         settings_.public_url != parts_.settings.public_url;
    if (differs && !std::exchange(is_restarting_, true)) parts_.restart();
}

// ---- Writing -----------------------------------------------------------------------------------

Task<> HouseSettings::update_file(std::function<void(SavedSetup&)> edit) {
    if (file_thread_ == nullptr) file_thread_ = parts_.host.make_thread("setup file");
    return run_on(*file_thread_, parts_.host.loop(),
                  std::bind_front(&SavedSetup::update, parts_.settings.data_dir, std::move(edit)));
}

Task<> HouseSettings::change_own_values(std::function<SettingValues(const SettingValues&)> edit) {
    constexpr std::int64_t check_again_ms = 20;
    while (is_changing_own_) co_await pause_ms(parts_.host.loop(), check_again_ms);
    const SettingValues values = edit(own_);
    if (values == own_) co_return;
    is_changing_own_ = true;
    const auto replace = [values](SavedSetup& saved) { saved.values = values; };
    try {
        co_await update_file(replace);
    } catch (...) {
        is_changing_own_ = false;
        throw;
    }
    is_changing_own_ = false;
    own_ = values;
    put_in_force();
}

// A value leaves setup.json only after the log and the start copy have it, so a kill at any point
// loses nothing, and the next start continues the move. The leader also seals the secrets again
// when the cluster's secret is replaced.
void HouseSettings::move_own_values() {
    const bool seals = needs_sealing_ && parts_.node != nullptr && parts_.node->leads();
    const bool is_possible = state_.is_durable && !state_.awaits_sealed;
    if ((has_moved_ && !seals) || is_moving_ || is_restarting_ || !is_possible) return;
    if (is_changing_own_) return;  // its end begins another move
    try {
        const SavedSetup saved = SavedSetup::read(parts_.settings.data_dir);
        const auto move_into = [this, saved](OpenedSetup& house) {
            house.replace(only_part(house_, setup_part::access));
            if (saved.is_chosen) house.choose(own_);
            return house.adopt(own_);
        };
        OpenedSetup moved = opened_;
        const SettingValues kept = move_into(moved);
        if (moved != opened_ || seals) return tasks_.add(store_move(move_into));
        if (needing_restart(house_) != start_copy_) return;
        has_moved_ = kept == own_ && !saved.is_chosen;
        if (!has_moved_) tasks_.add(finish_move(kept));
    } catch (const std::runtime_error& error) {
        warn_once(error.what());
    }
}

// Removes from setup.json what has moved to the log. Another move checks that nothing is left.
Task<> HouseSettings::finish_move(SettingValues kept) {
    const auto keep = [kept](const SettingValues&) { return kept; };
    const auto unmark = [](SavedSetup& file) { file.is_chosen = false; };
    is_moving_ = true;
    try {
        co_await change_own_values(keep);
        co_await update_file(unmark);
        tasks_.add(move_in_next_turn());
    } catch (const std::runtime_error& error) {
        warn_once(error.what());
    }
    is_moving_ = false;
}

// For callers that may run while the log is applied, when no command can be appended.
Task<> HouseSettings::move_in_next_turn() {
    co_await next_turn(parts_.host.loop());
    move_own_values();
}

Task<> HouseSettings::store_move(Edit move) {
    is_moving_ = true;
    try {
        co_await change(std::move(move));
    } catch (...) {
        is_moving_ = false;  // the next tick tries again
        throw;
    }
    is_moving_ = false;
}

Task<Response> HouseSettings::change(Edit edit) {
    for (int conflicts = 0;; ++conflicts) {
        OpenedSetup edited = opened_;
        edit(edited);
        const bool has_new_secrets = edited.secrets != opened_.secrets ||
                                     edited.setup.secret_names != opened_.setup.secret_names;
        if (state_.awaits_sealed && has_new_secrets) {
            co_return JSONResponse::unavailable(
                "the saved secrets may be on a node that does not answer; start or remove it");
        }
        if (edited == opened_ && !needs_sealing_) co_return no_content();
        SetupState next = state_;
        next.setup = edited.setup;
        if (edited.secrets != opened_.secrets || needs_sealing_) {
            next.sealed = seal_secrets(parts_.host, cluster_secrets_, edited.secrets);
        }
        ServiceRequest request = by_house("PUT", "/house_setup", json_text(next.to_json()));
        request.idempotent = true;
        Response answer = co_await pass_on(parts_.auctions, "auction service", std::move(request));
        ++next.setup.revision;
        if (answer.status == 204 && next.setup.revision >= state_.setup.revision) {
            take(std::move(next));
        }
        if (answer.status != 412) co_return answer;
        if (conflicts == limits::max_settings_conflicts) {
            co_return JSONResponse::unavailable("others keep changing the settings");
        }
        co_await refresh();
    }
}

}  // namespace gavel
