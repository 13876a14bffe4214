#include <sys/stat.h>
#include <unistd.h>

// CLI11 is large and runs once, so it is not worth the optimizer's time.
#ifdef __clang__
#pragma clang optimize off
#endif
#include <CLI/CLI.hpp>
#ifdef __clang__
#pragma clang optimize on
#endif

#include <algorithm>
#include <chrono>
#include <csignal>
#include <cstdint>
#include <exception>
#include <filesystem>
#include <functional>
#include <future>
#include <iostream>
#include <iterator>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <thread>
#include <vector>

#include "common/base/clock.h"
#include "common/base/json.h"
#include "common/base/money.h"
#include "common/base/text.h"
#include "common/host/linux_host.h"
#include "common/http/tls/cluster_tls.h"
#include "common/logging/logging.h"
#include "common/postgres/connection_string.h"
#include "common/storage/files.h"
#include "common/storage/sqlite.h"
#include "common/web/trusted_client.h"
#include "services/auction/book/command.h"
#include "services/auction/proofs/proof_check.h"
#include "services/backup/backup.h"
#include "services/backup/backup_archive.h"
#include "services/backup/backup_refusal.h"
#include "services/backup/off_site/snapshots.h"
#include "services/backup/restore/restore_command.h"
#include "services/backup/schedule/backup_user.h"
#include "services/backup/stored_log.h"
#include "services/backup/volumes/restore_volumes.h"
#include "services/contract/account.h"
#include "services/contract/api/nearest_name.h"
#include "services/contract/bidder_tokens.h"
#include "services/gateway/accounts/credentials.h"
#include "services/history/history_store.h"
#include "services/runner/commands/confirm_restore.h"
#include "services/runner/commands/demo.h"
#include "services/runner/commands/gateway_client.h"
#include "services/runner/commands/members_command.h"
#include "services/runner/commands/rejoin.h"
#include "services/runner/commands/status_command.h"
#include "services/runner/machine.h"
#include "services/runner/package/allow_backups.h"
#include "services/runner/package/publish.h"
#include "services/runner/process.h"
#include "services/runner/serve.h"
#include "services/settings/house/saved_setup.h"
#include "services/settings/settings.h"
#include "services/settings/settings_help.h"
#include "services/setup/addresses.h"

namespace gavel {
namespace {

int probe(const std::string& url) {
    WebRequest request;
    request.method = "GET";
    request.time_limit_ms = 3'000;
    try {
        request.url = WebURL::parse(url);
    } catch (const std::invalid_argument& error) {
        throw std::runtime_error("\"" + url + "\" cannot be called: " + error.what());
    }
    return call_trusted_server(request).is_success() ? 0 : 1;
}

// Sends a POST request as the house to a running gateway, and returns its answer.
nlohmann::json ask_gateway(const std::string& path, const nlohmann::json& body) {
    Settings settings = Settings::read(Environment());
    settings.read_secrets();
    return GatewayClient(settings).call("POST", path, json_text(body));
}

// Runs the services only as long as they need to store the sample catalogue.
std::optional<std::string> fill_stopped_installation(Settings settings,
                                                     const demo::Options& options) {
    struct stat folder {};
    if (::stat(settings.data_dir.c_str(), &folder) == 0 && folder.st_uid != ::geteuid()) {
        // The server could not open the files that this user creates.
        throw std::runtime_error(
            settings.data_dir +
            " belongs to another user: start the server first, or run this command as that user");
    }
    configure_logging({.level = "error"});
    settings.open_secrets();
    ClusterTLS tls({settings.tls_mode, settings.secrets.cluster, settings.secrets.other_cluster});
    LinuxHost host(tls);
    std::optional<Process> process;
    const auto stop = [&process] { process->shut_down(); };
    const Signals signals(host.event_loop(), stop);
    process.emplace(host, settings, [&host](int) { host.event_loop().stop(); });
    auto done = std::async(std::launch::async, [&] {
        std::packaged_task<std::optional<std::string>()> fill(
            [&] { return demo::fill(GatewayClient(settings), options); });
        fill();
        host.event_loop().post(stop);
        return fill.get_future().get();
    });
    host.event_loop().run();
    process.reset();
    return done.get();
}

void fill_with_demo(const demo::Options& options) {
    Settings settings = Settings::read(Environment());
    const bool is_stopped = settings.has_all_data() && settings.raft.join_url.empty() &&
                            !GatewayClient(settings).answers();
    try {
        if (!is_stopped) settings.read_secrets();
    } catch (const ConfigError& error) {
        if (!settings.has_all_data() || !settings.raft.join_url.empty()) throw;
        throw ConfigError(
            "a server is running already; if it has another DATA_DIR, stop it first (" +
            std::string(error.what()) + ")");
    }
    const auto created = is_stopped ? fill_stopped_installation(settings, options)
                                    : demo::fill(GatewayClient(settings), options);
    if (!created) {
        std::cout << "this installation has lots already, so no samples were added; to see "
                     "them, set DATA_DIR to a new folder\n";
    } else if (is_stopped) {
        std::cout << *created << " in " << settings.data_dir
                  << (options.if_empty ? "\n" : "; start the server to see them\n");
    } else {
        std::cout << *created << "; " << settings.start_lines().front() << "\n";
    }
}

void print_token(const std::string& name, const std::string& seconds) {
    constexpr std::int64_t max_seconds = 10LL * 365 * 86'400;
    const std::string key = Environment().secret("BIDDER_TOKEN_KEY");
    if (key.empty()) throw ConfigError("BIDDER_TOKEN_KEY must be set, as it is for the server");
    const std::int64_t lasts = parse_python_int(seconds).value_or(0);
    if (lasts < 1 || lasts > max_seconds) {
        throw ConfigError("the lifetime of a token must be 1 to " + std::to_string(max_seconds) +
                          " seconds");
    }
    std::cout << make_bidder_token(key, name, wall_clock_us() / 1'000'000 + lasts) << "\n";
}

// `account` is house_account for the link of a new operator.
void print_link(AccountNumber account) {
    nlohmann::json wanted{{"role", to_string(Role::manager)}, {"uses", 1}};
    if (account != house_account) wanted = {{"account", account}};
    std::cout << ask_gateway("/api/links", wanted).at("link").get<std::string>() << "\n";
}

// The active operator with this number, or the first one for house_account; nothing if there is
// none.
std::optional<AccountNumber> find_operator(const GatewayClient& gateway, AccountNumber wanted) {
    for (nlohmann::json after = 0; !after.is_null();) {
        const auto page = gateway.call("GET", "/api/accounts?limit=1000&after=" + json_text(after));
        for (const auto& account : page.at("accounts")) {
            const AccountNumber number = account.at("number");
            if ((wanted == house_account || wanted == number) &&
                account.at("role") == to_string(Role::manager) &&
                account.at("state") == to_string(AccountState::active)) {
                return number;
            }
        }
        after = page.at("next");
    }
    return std::nullopt;
}

// It makes an operator's account only if the house has none. `url` is the dashboard's; "":
// setup_url().
std::string make_setup_link(AccountNumber account, const std::string& url = "") {
    const Environment environment;
    Settings settings = Settings::read(environment);
    settings.read_secrets();
    const GatewayClient gateway(settings);
    nlohmann::json wanted{{"role", to_string(Role::manager)}, {"uses", 1}};
    if (const auto found = find_operator(gateway, account)) {
        wanted = {{"account", *found}, {"keep_others", true}};  // such as a printed recovery code
    } else if (account != house_account) {
        throw std::runtime_error(name_of_account(account) + " is not an active operator");
    }
    const std::string link = gateway.call("POST", "/api/links", json_text(wanted)).at("link");
    return gateway::setup_link_with(gateway::secret_in(link),
                                    url.empty() ? setup_url(environment, settings) : url,
                                    settings.secrets.cluster);
}

void publish_and_print_link(const PublishOptions& options) {
    if (options.name.empty())
        throw std::runtime_error("the server's host name is required, as in auctions.example.org");
    const std::string url = publish(options, std::cout);
    std::cout << "\nGavel is at " << url << "/\n"
              << "Open this link to sign in and set it up. It works once, within an hour:\n\n"
              << make_setup_link(house_account, url) << "\n";
}

// Moves the end of all open auctions.
void extend_auctions(std::int64_t seconds) {
    const auto answer = ask_gateway("/api/auctions/extend", {{"seconds", seconds}});
    std::cout << answer.at("extended") << " auctions end " << seconds << " s later\n";
}

CLI::Validator duration_in_seconds() {
    return CLI::AsNumberWithUnit(
               std::map<std::string, std::int64_t>{
                   {"s", 1}, {"m", 60}, {"h", 3'600}, {"d", 86'400}},
               CLI::AsNumberWithUnit::UNIT_REQUIRED)
        .description("");
}

std::string version_text() {
    const std::string format = std::to_string(auction::Command::current_rules_version);
    return "gavel " GAVEL_VERSION " (format " + format + ")";
}

DataFiles data_files(const Settings& settings) {
    DataFiles files;
    const bool has_log = settings.runs(Service::auction) || settings.service == Service::raft_node;
    if (has_log && !settings.raft.log_path.empty()) {
        if (settings.auction_database.empty()) files.log = settings.raft.log_path;
        files.events = settings.raft.log_path + ".events";
        files.people = settings.data_dir + "/people.db";
        files.images = settings.data_dir + "/images.db";
    }
    if (settings.runs(Service::accounts)) files.accounts = settings.data_dir + "/accounts.db";
    if (settings.runs(Service::history)) files.history = settings.data_dir + "/history.db";
    files.copy_posted_events = history::copy_posted_events;
    return files;
}

std::string backup(BackupOptions options, bool is_offline) {
    const Environment environment;
    Settings settings = Settings::read(environment);
    options.setting_names = names_for_backup(environment, settings.access);
    const DataFiles files = data_files(settings);
    if (!is_offline) settings.read_secrets();
    become_user_for_backup(options.folder, files);
    if (!is_offline) return back_up(settings.backup_source(), files, options);
    if (files.log.empty()) {
        throw ConfigError(
            "--offline works only if the log is a file: set SERVICE and AUCTION_LOG as on the "
            "stopped machine. If the log is in PostgreSQL, start any machine and run the command "
            "without --offline");
    }
    return back_up_offline(files, options);
}

std::string verify_folder_or_archive(const std::string& path) {
    // A scheduled check must not hold up bids.
    [[maybe_unused]] const int priority = ::nice(10);
    std::error_code none;  // then only an archive cannot be checked
    return verify_backup(OpenedBackup(path, std::filesystem::temp_directory_path(none)).folder());
}

// A script runs the command just after it has started the server, which then creates its secret and
// opens its port. If that takes too long, the command reports the error.
void wait_for_starting_server() {
    const auto answers = [] {
        try {
            Settings settings = Settings::read(Environment());
            settings.read_secrets();
            return GatewayClient(settings).answers();
        } catch (const ConfigError&) {
            return false;
        }
    };
    const auto until = std::chrono::steady_clock::now() + std::chrono::seconds(10);
    while (!answers() && std::chrono::steady_clock::now() < until) {
        std::this_thread::sleep_for(std::chrono::milliseconds(100));
    }
}

// A restored server restarts once it has read the house's address from the log.
std::string setup_link_of_starting_server() {
    const auto until = std::chrono::steady_clock::now() + std::chrono::minutes(2);
    for (;;) {
        try {
            return make_setup_link(house_account);
        } catch (const std::runtime_error& error) {
            if (std::chrono::steady_clock::now() > until) {
                throw std::runtime_error(std::string("the house is restored, but not ready yet (") +
                                         error.what() + "); run sudo gavel link --setup later");
            }
        }
        std::this_thread::sleep_for(std::chrono::milliseconds(500));
    }
}

void restore_and_print_link(const RestoreOptions& options) {
    const bool has_started_service = run_restore_command(options, std::cout);
    if (!has_started_service) return;
    const std::string link = setup_link_of_starting_server();
    std::cout << "\nGavel is running. Open this link to sign in. It works once, within an hour:\n\n"
              << link << "\n";
    if (link.starts_with("https://")) return;
    std::cout
        << "\nOn a server, run sudo gavel publish NAME now, which prints a link with that name.\n";
}

void add_wait_options(CLI::App& command, bool& waits) {
    auto* const wait = command.add_flag("--wait")->description(
        "the house waits until the restore is confirmed; the default");
    command
        .add_flag_callback(
            "--no-wait", [&waits] { waits = false; },
            "the house goes on at once; only if nothing has happened since")
        ->excludes(wait);
}

// `backup` is the command's argument for a folder or an archive.
void add_restore_options(CLI::App& command, CLI::Option* backup, RestoreOptions& options) {
    add_wait_options(command, options.waits);
    auto* const is_off_site =
        command.add_flag("--off-site", options.is_off_site, "restore from BACKUP_REPOSITORY");
    is_off_site->excludes(backup);
    command.add_flag("--list", options.lists, "only list the snapshots")->needs(is_off_site);
    const auto check_time = [](const std::string& text) -> std::string {
        return off_site::parse_time(text) ? "" : "write the time as in 2026-05-16T22:30:00Z";
    };
    command.add_option("--at", options.at, "ignore the snapshots after this time; UTC by default")
        ->type_name("TIME")
        ->check(check_time)
        ->needs(is_off_site);
    command.add_option("--snapshot", options.snapshot, "take this snapshot of the list")
        ->type_name("ID")
        ->needs(is_off_site)
        ->excludes("--at", "--list");
}

std::string read_existing_file(const std::string& path) {
    if (path == "-") return {std::istreambuf_iterator<char>(std::cin), {}};
    const auto text = read_file(path);
    if (!text) throw std::runtime_error("the file " + path + " does not exist");
    return *text;
}

// `heads_path` is "" without published heads.
int verify(const std::string& proof_path, const std::string& heads_path,
           const std::vector<std::string>& receipt_paths) {
    const std::string proof = read_existing_file(proof_path);
    std::optional<std::string> heads;
    if (!heads_path.empty()) heads = read_existing_file(heads_path);
    std::vector<std::string> receipts;
    for (const std::string& path : receipt_paths) receipts.push_back(read_existing_file(path));
    const auto report = auction::check_proof(proof, heads, receipts);
    for (const auto& note : report.notes) std::cout << note << "\n";
    for (const auto& fault : report.faults) {
        std::cout << "BAD";
        if (fault.n != 0) std::cout << " entry " << fault.n;
        if (fault.index != 0) std::cout << " index " << fault.index;
        std::cout << ": " << fault.what << "\n";
    }
    if (!report.holds()) return 1;
    std::cout << "OK auction " << report.auction_id << ", head " << report.head << "\n";
    return 0;
}

void export_to(const std::string& file, const std::string& log, bool is_public) {
    const std::size_t count = is_public ? export_public(log, file) : export_log(log, file);
    (file == "-" ? std::cerr : std::cout) << count << (is_public ? " auctions\n" : " entries\n");
}

// The help begins with this text. help2man makes a section of the manual page from "Examples:".
constexpr const char* introduction = R"(A distributed auction server.
Without a command it runs all services, or the one that SERVICE names.

Examples:
  gavel                  run the server; its dashboard is at http://localhost:8080/
  gavel demo             fill an empty installation with sample lots
  gavel link             print a link that signs you in as an operator
  gavel status           check the health of the running server
  gavel backup saved     write a backup of it to the folder saved
  gavel help backup      explain a command and its options
)";

// Explains that `word` is not a command, and names the most similar one; "" if it is a command.
std::string check_command(const CLI::App& app, const std::string& word) {
    std::vector<std::string_view> names;
    for (const CLI::App* command : app.get_subcommands({})) names.emplace_back(command->get_name());
    if (std::ranges::find(names, word) != names.end()) return "";
    const std::string nearest(api::nearest_name(word, names));
    return "there is no command \"" + word + '"' +
           (nearest.empty() ? "" : " (did you mean gavel " + nearest + "?)");
}

// Runs the command that the arguments name.
int run(std::vector<std::string> arguments) {
    CLI::App app(introduction, "gavel");
    app.set_help_flag("-h,--help", "print this text");
    app.set_version_flag("--version", version_text(),
                         "print the version, and that of the stored format");
    app.require_subcommand(0, 1);
    app.get_formatter()->column_width(25);
    app.get_formatter()->label("SUBCOMMAND", "COMMAND");
    for (const char* noise : {"TEXT", "UINT", "REQUIRED"}) app.get_formatter()->label(noise, "");

    int status = 0;
    std::function<void()> run_command = [&status] { status = run_services(); };
    const char* task = "";  // the help's heading for the commands that are added next
    const auto add = [&](const char* name, const char* description, const auto& command) {
        CLI::App* const added = app.add_subcommand(name, description)->group(task);
        added->callback([&run_command, command] { run_command = command; });
        return added;
    };
    std::string url, log, file, folder, heads;
    AccountNumber account = house_account;
    std::int64_t seconds = 0;
    bool is_public = false;
    bool is_quiet = false;
    bool prunes = false;
    bool is_quick = false;
    bool verifies = false;
    bool is_offline = false;
    bool is_for_setup = false;
    bool undoes = false;
    PublishOptions site;
    demo::Options sample;
    bool wants_credits = false;
    std::string bidder;
    std::string lifetime = "86400";

    task = "Commands for getting started";
    auto* command =
        add("demo", "fill an installation that has no lots with a sample catalogue", [&] {
            sample.now_s = wall_clock_us() / 1'000'000;
            if (!wants_credits) return fill_with_demo(sample);
            std::cout << demo::credits();
        });
    command->add_option("--count", sample.count, "the number of lots; the 30 samples repeat")
        ->check(CLI::Range(1, 100'000).description(""))
        ->type_name("N");
    command->add_option("--language", sample.language, "of the lots' texts")
        ->check(CLI::IsMember({"en", "de"}));
    command->add_flag("--if-empty", sample.if_empty, "succeed without a change if there are lots");
    command->add_flag("--credits", wants_credits, "only print the sources of the pictures");
    command->footer(
        "It needs the settings of the server. One that runs all services may be stopped.");

    command = add("link", "print a link that makes an operator's account, or signs in, once", [&] {
        if (!is_for_setup) return print_link(account);
        std::cout << make_setup_link(account) << "\n";
    });
    command->add_flag("--setup", is_for_setup,
                      "sign in to an operator's account, with the right to change settings");
    command->add_option("NUMBER", account, "the link signs in to the account with this number")
        ->check([](const std::string& text) {
            const auto number = parse_number<AccountNumber>(text).value_or(house_account);
            return number == house_account ? "no account has the number " + text : "";
        });
    command->footer("It needs the settings of a running server, which may be on another machine.");

    command =
        add("publish", "put the installed service on the Internet, with HTTPS; needs root", [&] {
            if (undoes) return unpublish(std::cout);
            publish_and_print_link(site);
        });
    command->add_option("NAME", site.name, "the server's name, as in auctions.example.org");
    command->add_flag("--undo", undoes, "take it off the Internet again")->excludes("NAME");
    command->add_option("--wait", site.wait_seconds, "seconds to wait for the certificate (120)")
        ->check(CLI::Range(1, 3'600).description(""))
        ->type_name("N");
    command
        ->add_option("--acme-url", site.acme_url, "the directory of another certificate authority")
        ->type_name("URL");
    command->add_option("--acme-root", site.acme_root, "the root certificate of that URL's server")
        ->needs("--acme-url")
        ->type_name("FILE");

    std::string topic;
    command = add("help", "print this text, or explain a command", [&] {
        // App::help() of `app` would explain the chosen command, which is `help`.
        std::cout << (topic.empty() ? app.get_formatter()->make_help(&app, "gavel",
                                                                     CLI::AppFormatMode::Normal)
                                    : app.get_subcommand(topic)->help("gavel"));
    });
    command->add_option("COMMAND", topic, "such as backup")->check([&app](const std::string& word) {
        return check_command(app, word);
    });

    add("version", "print the version, and that of the stored format",
        [] { std::cout << version_text() << "\n"; });

    task = "Commands for checking a server";
    command = add("status", "print the verdict on health; exit with 0 (ok), 1 (degraded) or 2",
                  [&] { status = print_status(std::cout, std::cerr); });
    command->footer("It needs the settings of a running server, which may be on another machine.");

    command = add("probe", "check that a URL answers with status 2xx within 3 seconds",
                  [&] { status = probe(url); });
    command->add_option("URL", url)->required();

    task = "Commands for auctions";
    command = add("token", "print a token that proves a bidder's name, with BIDDER_TOKEN_KEY",
                  [&] { print_token(bidder, lifetime); });
    command->add_option("NAME", bidder, "the bidder or seller")->required();
    command->add_option("SECONDS", lifetime, "how long the token is valid (86400)");

    command = add("extend", "end all open auctions later", [&] { extend_auctions(seconds); });
    command->add_option("TIME", seconds, "such as 90s, 10m or 2h")
        ->required()
        ->transform(duration_in_seconds());

    std::vector<std::string> receipts;
    command = add("verify", "check the proof of an auction, and exit with 1 if it is wrong",
                  [&] { status = verify(file, heads, receipts); });
    command->add_option("FILE", file, "the proof, or - for standard input")->required();
    command->add_option("--head", heads, "compare it with these published heads")
        ->type_name("FILE");
    command
        ->add_option("--receipt", receipts, "compare it with this signed bid receipt; repeatable")
        ->type_name("FILE")
        ->allow_extra_args(false);

    task = "Commands for backups";
    bool is_for_schedule = false;
    command = add("backup", "write a backup of a running server, or add to it what is new", [&] {
        try {
            const std::string done =
                verifies ? verify_folder_or_archive(folder)
                         : backup({folder, version_text(), prunes, {}, is_quick}, is_offline);
            if (!is_quiet) std::cout << done << "\n";
        } catch (const BackupRefused& refusal) {
            if (!is_for_schedule) throw;
            std::cerr << "gavel: " << refusal.what() << "\n";
            status = static_cast<int>(refusal.reason());
        }
    });
    command->add_flag("--for-schedule", is_for_schedule)->group("");  // not in the help
    command->add_option("DIR", folder, "the folder of the backup")->required();
    command->add_flag("--quiet", is_quiet, "print only errors");
    command->add_flag("--prune", prunes,
                      "then delete old log entries from the server; only the backup has them");
    command
        ->add_flag("--verify", verifies, "only check the folder or archive; this needs no server")
        ->excludes("--prune");
    command->add_flag("--offline", is_offline, "read the DATA_DIR of a stopped server")
        ->excludes("--prune", "--verify");
    command->add_flag("--quick", is_quick, "do not check the files that are already in the folder")
        ->excludes("--prune", "--verify", "--offline");

    RestoreOptions source;
    auto* const restore = add("restore", "check a backup, and write it to an empty DATA_DIR",
                              [&] { restore_and_print_link(source); });
    auto* named =
        restore->add_option("DIR", source.backup,
                            "the folder of the backup, a downloaded file, or - for standard input");
    add_restore_options(*restore, named, source);
    restore->footer(
        "With --off-site in a terminal, it asks for the recovery sheet. See "
        "docs/operators/restore.md.");

    RestoreConfirmation confirmation;
    command = add("confirm-restore", "let a restored house go on", [&] {
        wait_for_starting_server();
        std::cout << confirm_restore(confirmation);
    });
    command
        ->add_option("--extend", confirmation.extend_seconds,
                     "more time for the running lots, such as 2h or 0s (Gavel's proposal)")
        ->transform(duration_in_seconds())
        ->type_name("TIME");
    command
        ->add_option("--next-number", confirmation.next_number,
                     "of invoices, statements and gift receipts (Gavel's proposal)")
        ->type_name("N");
    command->add_flag("--send-mails", confirmation.sends_mails,
                      "send the mails that have waited, instead of dropping them");
    command->add_flag("--desk-payments-entered", confirmation.has_desk_payments,
                      "the desk's lost payments are entered again, so saved cards may be charged");
    command->footer("It needs the settings of a running server, which may be on another machine.");

    VolumeRestore volumes;
    command = add("restore-volumes", "check a backup, and write it to the folders of all services",
                  [&] { std::cout << restore_volumes(volumes) << "\n"; });
    command->add_option("ROOT", volumes.root, "has a folder for each service, such as raft_node_1")
        ->required();
    named =
        command->add_option("BACKUP", volumes.source.backup, "as for gavel restore (BACKUP_DIR)");
    add_restore_options(*command, named, volumes.source);
    command->add_flag("--replace", volumes.replaces, "set the present data aside");
    command->add_option("--only", volumes.only, "restore one service, while the others run")
        ->check(CLI::IsMember({"accounts_service", "history_service"}))
        ->excludes("--wait", "--no-wait");
    command->footer("It needs the settings of a node. docker compose run --rm restore runs it.");

    bool upgrades = false;
    command = add("allow-backups", "let the installed service write to a folder; needs root", [&] {
        std::cout << (upgrades ? upgrade_allowed_backups() : allow_backups(folder) + "\n");
    });
    command->add_option("DIR", folder, "a new or empty folder, or one with a backup");
    command->add_flag("--upgrade", upgrades,
                      "convert what release 0.5 allowed; the package runs this");
    command->require_option(1);

    task = "Commands for a cluster";
    MembersOptions members;
    command = add("members", "list or change the members of a running cluster",
                  [&] { std::cout << run_members_command(members); });
    command->add_option("URL", members.url, "of any node, as in JOIN (the node of these settings)");
    auto* const remove = command->add_option("--remove", members.remove, "remove this member");
    command->add_option("--lead", members.lead, "make this member the leader")
        ->type_name("ID")
        ->excludes(remove->type_name("ID"));
    command->footer("It needs the cluster's secret: CLUSTER_TOKEN, or the DATA_DIR of a member.");

    bool replaces_log = false;
    command = add("rejoin", "let a node of RAFT_PEERS that lost its data return as a new member",
                  [&] { std::cout << rejoin_cluster(replaces_log) << "\n"; });
    command->add_flag("--replace", replaces_log, "set a damaged or outdated log aside");
    command->footer("It needs the settings of the stopped node, and a majority of running nodes.");

    task = "Commands for the log of auctions";
    command = add("export", "write a log as JSON Lines, including secrets",
                  [&] { export_to(file, log, is_public); });
    command->add_option("LOG", log, "PATH or a value of AUCTION_LOG; a server may use it")
        ->required();
    command->add_option("FILE", file, "a new file, or - for standard output")->required();
    command->add_flag("--public", is_public, "write the proofs of all auctions, without secrets");

    bool waits = true;
    command = add("import", "create a log from exported JSON Lines", [&] {
        std::cout << import_log(file, log, waits) << " entries\n";
        if (!waits) std::cerr << "warning: an export lacks the invoices since it was made. ";
        std::cerr << (waits ? notice_of_wait : invoice_numbers_warning) << '\n';
    });
    add_wait_options(*command, waits);
    command->add_option("FILE", file, "the backup, or - for standard input")->required();
    command->add_option("LOG", log, "PATH or a value of AUCTION_LOG; it must not exist")
        ->required();

    command = add("replay", "check every entry of a log, and print the auctions as JSON",
                  [&] { print_replay(log, std::cout); });
    command->add_option("LOG", log, "PATH or a value of AUCTION_LOG; a server may use it")
        ->required();

    app.footer(settings_help());  // after the commands, which would inherit it

    std::reverse(arguments.begin(), arguments.end());  // as CLI11 expects them
    const std::vector<std::string> given = arguments;
    try {
        app.parse(arguments);
        if (restore->parsed() && source.backup.empty() && !source.is_off_site) {
            throw CLI::RequiredError("DIR");
        }
    } catch (const CLI::ParseError& error) {
        if (error.get_exit_code() == 0) return app.exit(error);  // --help or --version
        const bool is_unknown = app.get_subcommands().empty() && !given.back().starts_with('-');
        const std::string fault = is_unknown ? check_command(app, given.back()) : error.what();
        std::cerr << "gavel: " << without_passwords(fault, given) << "; see gavel ";
        for (const auto* chosen : app.get_subcommands()) std::cerr << chosen->get_name() << " ";
        std::cerr << "--help";
        if (app.get_subcommands().empty()) {
            std::cerr << ". Without arguments, gavel runs the server, whose settings are "
                         "environment variables such as GATEWAY_PORT";
        }
        std::cerr << "\n";
        return 2;
    }
    run_command();
    return status;
}

}  // namespace
}  // namespace gavel

int main(int argc, char** argv) {
    ::umask(077);  // the files contain secrets: only this user may read them
    std::signal(SIGPIPE, SIG_IGN);
    gavel::configure_sqlite();
    try {
        const int status = gavel::run(std::vector<std::string>(argv + 1, argv + argc));
        if (!std::cout.flush()) throw std::runtime_error("cannot write to standard output");
        return status;
    } catch (const std::exception& error) {
        std::cerr << "gavel: " << gavel::without_passwords(error.what(), {argv + 1, argv + argc})
                  << "\n";
        return 1;
    }
}
