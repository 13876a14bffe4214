#include "services/runner/serve.h"

#include <sys/prctl.h>
#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <exception>
#include <functional>
#include <optional>
#include <stdexcept>
#include <string>
#include <utility>

#include "common/http/tls/cluster_tls.h"
#include "common/http/tls/limits.h"
#include "common/logging/logging.h"
#include "common/programs/programs.h"
#include "services/backup/volumes/volume.h"
#include "services/contract/limits.h"
#include "services/gateway/accounts/credentials.h"
#include "services/runner/data_guard/data_guard.h"
#include "services/runner/data_guard/start_check.h"
#include "services/runner/free_memory.h"
#include "services/runner/machine.h"
#include "services/runner/process.h"
#include "services/settings/house/saved_setup.h"
#include "services/settings/ignored_settings.h"
#include "services/settings/settings.h"
#include "services/setup/addresses.h"
#include "services/setup/limits.h"

namespace gavel {
namespace {

// Raises the limit of open files, and warns if it is too low for SSE_MAX_SUBSCRIBERS.
void make_room_for_connections(const Settings& settings) {
    const bool has_streams = settings.runs(Service::gateway) || settings.runs(Service::frontend);
    const std::size_t wanted =
        has_streams ? settings.max_subscribers + limits::descriptors_beside_subscribers : 0;
    const std::size_t granted = raise_descriptor_limit(wanted);
    if (granted >= wanted) return;
    service_logger("gavel")->warn(
        "this process may open {} files only, too few for SSE_MAX_SUBSCRIBERS={}; raise the limit "
        "to {} (ulimit -n, LimitNOFILE=) or lower SSE_MAX_SUBSCRIBERS",
        granted, settings.max_subscribers, wanted);
}

// No warning is needed if the process listens only on loopback: either it is not in a cluster, or
// its peers log the warning.
void warn_of_weak_secret(const Settings& settings) {
    const bool is_local =
        is_localhost(settings.bind_address) || settings.bind_address == "localhost";
    if (is_local || settings.tls_mode == TLSMode::off) return;
    if (!is_weak_secret(settings.secrets.cluster)) return;
    service_logger("gavel")->warn(
        "the cluster's secret is too weak for a TLS key, because somebody who records a handshake "
        "can try to guess it; replace it with at least {} random characters "
        "(docs/operators/cluster.md, "
        "\"Replacing the secret\")",
        limits::strong_secret_bytes);
}

// Prints instructions for a person at a terminal, below the log output.
void print_next_steps(const Environment& environment, const Settings& settings,
                      const std::string& link_secret) {
    const std::string url = setup_url(environment, settings);
    std::string text = "\n  Gavel is running.\n\n";
    if (link_secret.empty()) {
        text += "  Open " + url + "/ in a browser.\n\n";
    } else {
        text += "  Open this link to sign in and set it up. It works once, within an hour:\n\n    ";
        text += gateway::setup_link_with(link_secret, url, settings.secrets.cluster) + "\n\n";
    }
    if (has_lost_address(environment, settings)) {
        text += "  This computer has a new address. Choose it on the page Setup.\n";
    } else if (settings.guard.public_host.empty()) {
        text += "  To let the guests' phones in, choose an address on the page Setup.\n";
    } else {
        text += "  Guests open " + settings.public_url + "/\n";
    }
    text += "  The manual is at " + url + "/manual/\n  Ctrl-C stops Gavel.\n\n";
    std::fputs(text.c_str(), stdout);
    std::fflush(stdout);
}

// Called once the services have started. If the settings were on trial, they have worked, and are
// now saved permanently.
void note_start(const Environment& environment, const Settings& settings) {
    if (!settings.has_all_data()) return;
    SavedSetup::try_update(environment.data_dir(), [&](SavedSetup& saved) {
        if (saved.trial == environment.own_values()) {
            saved.failure.clear();
            saved.is_chosen = true;
        }
        saved.values = environment.own_values();
        saved.trial.reset();
        std::erase_if(saved.to_enter,
                      [&](const std::string& name) { return environment.find(name.c_str()); });
    });
    if (!has_lost_address(environment, settings)) return;
    service_logger("gavel")->warn(
        "this machine no longer has the address of {}; run `gavel link --setup`, open its link, "
        "and choose the new address",
        settings.public_url);
}

// Sets `has_started` once the data and all ports are open.
int serve(const Environment& environment, bool is_at_terminal, bool& has_started) {
    Settings settings = Settings::read(environment);
    refuse_ignored_settings(environment, settings);
    refuse_unfinished_volume(settings.data_dir);
    refuse_outdated_data(settings);
    settings.open_secrets();
    make_room_for_connections(settings);
    warn_of_weak_secret(settings);
    int exit_status = 0;
    bool restarts = false;
    {
        ClusterTLS tls({settings.tls_mode, settings.secrets.cluster, settings.secrets.other_cluster,
                        service_logger("tls"), settings.on_other_secret});
        ServingHost host(tls);
        std::optional<Process> process;
        const Signals signals(host.event_loop(), [&] {
            // During a restart the process is already stopping, and must not be cut short.
            if (!std::exchange(restarts, false)) process->shut_down();
        });
        DataGuard guard(host, tls, settings);
        write_logs_regularly();
        const Task<> returning_memory = return_free_memory_regularly(&host.event_loop());
        ProcessSetup setup{environment, [&] {
                               if (restarts || process->is_stopping()) return;
                               restarts = true;
                               process->shut_down_for_restart();
                           }};
        setup.plain_peers = [&tls] { return tls.plain_peers(); };
        setup.handle_failure = [&guard] { return guard.check(); };
        if (is_at_terminal && settings.service == Service::all) {
            setup.announce = std::bind_front(print_next_steps, environment, settings);
        }
        const auto end = [&](int status) {
            exit_status = status;
            host.event_loop().stop();
        };
        process.emplace(host, settings, end, std::move(setup));
        has_started = true;
        guard.watch(process->databases(), [&process] { return process->log_progress(); });
        note_start(environment, settings);
        process->when_open(report_ready);
        host.event_loop().run();
        if (guard.check()) {
            const bool is_told_to_stop = process->is_stopping() && !restarts;
            process.reset();
            if (is_told_to_stop) return guard.rescue() ? 0 : 1;
            return guard.rescue_and_refuse() ? 0 : 1;
        }
        // Throw, so that the reason becomes the last line of the output, as it does for an error
        // during startup.
        if (const auto& why = process->failure()) throw std::runtime_error(*why);
    }
    if (restarts) execute_again();
    return exit_status;
}

// Tries the settings that were just saved on the Setup page. If the server cannot start with them,
// falls back on the previous settings.
int serve_with_trial(const Environment& environment, bool is_at_terminal) {
    const SavedSetup found = SavedSetup::read(environment.data_dir());
    bool has_started = false;
    if (!found.trial || environment.find("SERVICE")) {
        return serve(environment, is_at_terminal, has_started);
    }
    std::string failure = "the server has died each time that it started with them";
    if (found.trial_starts < limits::max_trial_starts) {
        SavedSetup::try_update(environment.data_dir(),
                               [](SavedSetup& saved) { ++saved.trial_starts; });
        try {
            return serve(environment.with_own_values(*found.trial), is_at_terminal, has_started);
        } catch (const std::exception& error) {
            if (has_started) throw;
            failure = error.what();
        }
    }
    service_logger("gavel")->warn("the new settings do not work, so the previous ones return: {}",
                                  failure);
    // The trial stays in the file until the previous settings have started. If those fail as well,
    // the trial was not the cause, and the next start uses it again.
    SavedSetup::try_update(environment.data_dir(),
                           [&failure](SavedSetup& saved) { saved.failure = failure; });
    return serve(environment, is_at_terminal, has_started);
}

}  // namespace

// If the log format is JSON, the reason for a failed start is also logged as JSON, so that a
// program that reads the log finds it.
int run_services() {
    // After execute_again() the process is named "exe", so restore its name.
    ::prctl(PR_SET_NAME, program_invocation_short_name);
    const Environment environment;
    const LogSettings logging = read_log_settings(environment);
    try {
        configure_logging(logging);
        return serve_with_trial(environment, ::isatty(STDOUT_FILENO) == 1 && !logging.json);
    } catch (const std::exception& error) {
        if (!logging.json) throw;
        service_logger("gavel")->critical("{}", error.what());
        return 1;
    }
}

}  // namespace gavel
