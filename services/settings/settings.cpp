#include "services/settings/settings.h"

#include <algorithm>
#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <iostream>
#include <map>
#include <set>
#include <stdexcept>
#include <string_view>

#include "common/base/crypto.h"
#include "common/base/text.h"
#include "common/http/headers.h"
#include "common/http/network_address.h"
#include "common/postgres/connection_string.h"
#include "common/storage/files.h"
#include "common/web/web_client.h"
#include "consensus/table_log/driver/postgres_database.h"
#include "services/backup/backup.h"
#include "services/backup/stored_log.h"
#include "services/contract/limits.h"
#include "services/runner/service_table.h"
#include "services/settings/house/saved_setup.h"
#include "services/settings/house/start_copy.h"
#include "services/settings/settings_file.h"

namespace gavel {

namespace {

constexpr const char* fixed_settings_help =
    R"(Environment:
Settings are environment variables, with their defaults in parentheses. Lines NAME=VALUE in
/etc/gavel/gavel.conf set variables that the environment does not have.

Running a server:
  SERVICE                auction_service, bidding_service, history_service, accounts_service,
                         backup_service, gateway, frontend, or one of those that have a section
                         below (all in one process)
  DATA_DIR               folder of the databases, and of the settings from the page Setup (data)
  AUCTION_LOG            sqlite:PATH, postgresql://USER:PASSWORD@HOST/DATABASE, or memory: to store
                         nothing (sqlite:$DATA_DIR/auction.db)
  STATIC_DIR             folder of the dashboard's files (the files in the executable)
  LOG_LEVEL              trace, debug, info, warning, error, critical or off (info)
  LOG_FORMAT             text or json (text)
  SETTINGS_FILE          another file of settings (/etc/gavel/gavel.conf)

Addresses and proxies:
  BIND_ADDRESS           address to listen on (127.0.0.1; 0.0.0.0 for one service and with JOIN)
  FRONTEND_BIND_ADDRESS  the same for the dashboard's port alone ($BIND_ADDRESS)
  PUBLIC_URL             URL of the dashboard for browsers; it may have a path
                         (http://localhost:$FRONTEND_PORT)
  TRUSTED_PROXIES        addresses and networks of reverse proxies, separated by commas; their
                         X-Forwarded-For names the client (none)
  PUBLISH_ADDRESS        the host's address on which Docker publishes the ports; with 127.0.0.1, the
                         page Setup takes a private client for a browser on the server (none)
  CORS_ORIGINS           other sites whose pages may use the API, as in https://example.org,
                         separated by commas; to write they need a token (none)

Ports:
  GATEWAY_PORT           (8000)      AUCTION_SERVICE_PORT   (8001)
  BIDDING_SERVICE_PORT   (8002)      HISTORY_SERVICE_PORT   (8003)
  ACCOUNTS_SERVICE_PORT  (8005)      BACKUP_SERVICE_PORT    (8006)
  FRONTEND_PORT          (8080)
  GO_GATEWAY_PORT        additional port that serves the Go dialect only (none)

Access and signing in:
  ACCESS                 accounts: only people with an account can bid; open: everybody can, from
                         any address and under any name (accounts if PUBLIC_URL is on the Internet,
                         else open for private networks)
  ADMIN_TOKEN            secret with the rights of an operator, for Authorization: Bearer (none)
  BIDDER_TOKEN_KEY       signs the tokens of gavel token; with open access, maximum bids, hidden
                         bids, retractions and sellers then need the token of their name (none)
  OIDC_ISSUER            URL of an OpenID Connect provider at which people can sign in (none)
  OIDC_CLIENT_ID         this server's name there (none)
  OIDC_CLIENT_SECRET     its secret there (none)

Mail, push messages and webhooks:
  MAIL_URL               server that sends sign-in links and mails about lots, as in
                         smtp://USER:PASSWORD@HOST:587?from=auction@example.org (none)
  MAIL_OAUTH_URL         token endpoint of OAuth 2.0; its tokens replace that PASSWORD (none)
  MAIL_OAUTH_CLIENT_ID   this server's name there (none)
  MAIL_OAUTH_CLIENT_SECRET
                         its secret there (none)
  MAIL_OAUTH_REFRESH_TOKEN
                         the grant of the mailbox's owner (none: the client acts for itself)
  MAIL_OAUTH_SCOPE       scope of the tokens (none)
  PUSH_CONTACT           mailto: or https: URL at which push services can reach the operator
                         ($PUBLIC_URL if it has https and a public name, else the sender of mails)
  WEBHOOK_ALLOW_PRIVATE  1: webhooks may have addresses in private networks (0)

Card payments:
  STRIPE_SECRET_KEY      lets guests pay by card; the same on all auction nodes (none)
  STRIPE_WEBHOOK_SECRET  signing secret of Stripe's messages to /api/stripe/webhook (none)
  STRIPE_URL             another server for Stripe's API, for tests (https://api.stripe.com)

Backups:
  BACKUP_DIR             folder for scheduled backups, without SERVICE or for backup_service (none)
  BACKUP_INTERVAL_SECONDS
                         least time between two scheduled backups (15 with BACKUP_REPOSITORY, and
                         while lots are about to end; else 3600)
  BACKUP_REPOSITORY      restic repository for a copy of each scheduled backup, as in
                         s3:https://HOST/BUCKET (none)
  BACKUP_PASSWORD        encrypts that copy (none)
  BACKUP_ACCESS_KEY_ID   access key of the S3 storage (none)
  BACKUP_SECRET_ACCESS_KEY
                         its secret key (none)
  BACKUP_REGION          its region (none)

Limits:
  SSE_MAX_SUBSCRIBERS    event streams at the same time (15000)
  IMAGES_MAX_MB          size of all pictures of lots (4000)
  RATE_LIMIT_PER_SECOND  requests of one account each second, or of one address without accounts
                         (50 with accounts, else no limit)
  RATE_LIMIT_BURST       requests at once ($RATE_LIMIT_PER_SECOND)

The secret of an installation:
  SECRETS_DIR            folder of cluster.token, which the first start creates ($DATA_DIR)
  CLUSTER_TOKEN          secret that all processes share (the content of cluster.token)
  OTHER_CLUSTER_TOKEN    a second secret that is accepted while the first is replaced (none)

URLs of the other services, for a process that runs one service:
  AUCTION_SERVICE_URL    URLs of the nodes, separated by commas (http://auction_service:8001)
  BIDDING_SERVICE_URL    (http://bidding_service:8002)
  HISTORY_SERVICE_URL    (http://history_service:8003)
  ACCOUNTS_SERVICE_URL   (http://accounts_service:8005)
  BACKUP_SERVICE_URL     for the gateway, if there is such a service (none)
  GATEWAY_URL            (http://gateway:8000)
  COORDINATOR_URL        URLs of coordinators, separated by commas; with them, auctions are created
                         and closed by two-phase commit (none)

Running a cluster:
  JOIN                   URL of a running node, http://HOST:8001; this node joins its cluster (none)
  CLUSTER_TLS            TLS between machines, with a key from CLUSTER_TOKEN: off, prefer (plain
                         only with a peer that has no TLS) or require (prefer)
  NEW_HOUSE              1: an empty house serves although another cluster calls its address (0)
  ADVERTISE_URL          URL of this node for the others (the address that its requests come from)
  RAFT_HEARTBEAT_MS      time between two heartbeats of the leader (1000)
  RAFT_ELECTION_TIMEOUT_MS
                         time without a heartbeat after which an election begins (1500-3000)
  RAFT_SNAPSHOT_ENTRIES  log entries between two snapshots (200000)
  RAFT_LOG_DATA          1: log each call between nodes that carries entries (0)

SERVICE=raft_node:
  RAFT_NODE_ID           number of this node in RAFT_PEERS (none)
  RAFT_PEERS             all nodes, as in 1=http://raft_node_1:9001,2=http://raft_node_2:9001 (none)
  RAFT_NODE_PORT         (9001)
  RAFT_JOIN              1: a new node, which waits until POST /raft/members adds it to the cluster
                         of RAFT_PEERS; JOIN does both steps (0)

SERVICE=two_phase_coordinator:
  COORDINATOR_PORT       (9100)
  COORDINATOR_NAME       name in logs (coordinator)
  PARTICIPANTS           services that vote, as in auction_service=http://auction_service:8001,...
                         (all four services at their default URLs)
  TWO_PHASE_TIMEOUT_MS   time to vote (2000))";

constexpr std::int64_t max_node_id = 1'000'000;
constexpr std::int64_t max_rate = 1'000'000;
constexpr std::size_t max_name_bytes = 64;
constexpr std::size_t min_secret_bytes = 16;

constexpr const char* default_settings_file = "/etc/gavel/gavel.conf";

constexpr const char* auction_service = "auction_service";
constexpr const char* default_participants =
    "auction_service=http://auction_service:8001,bidding_service=http://bidding_service:8002,"
    "history_service=http://history_service:8003,notifier_service=http://notifier_service:8004";

constexpr std::pair<std::string_view, Service> services[] = {
    {auction_service, Service::auction},
    {"bidding_service", Service::bidding},
    {"history_service", Service::history},
    {"accounts_service", Service::accounts},
    {"backup_service", Service::backup},
    {"gateway", Service::gateway},
    {"frontend", Service::frontend},
    {"raft_node", Service::raft_node},
    {"two_phase_coordinator", Service::two_phase_coordinator}};

// Adds the label to the error of a function that parses.
template <class Parse>
auto with_label(const std::string& label, const Parse& parse) {
    try {
        return parse();
    } catch (const std::invalid_argument& error) {
        throw ConfigError(label + ": " + error.what());
    }
}

std::int64_t parse_within(const std::string& name, std::string_view text, std::int64_t min,
                          std::int64_t max) {
    const auto value = parse_number<std::int64_t>(text);
    if (value && *value >= min && *value <= max) return *value;
    throw ConfigError(name + " must be a whole number from " + std::to_string(min) + " to " +
                      std::to_string(max) + ", not \"" + std::string(text) + "\"");
}

std::vector<std::string> split(std::string_view text, char separator) {
    std::vector<std::string> parts;
    for (;;) {
        const auto part = text.substr(0, text.find(separator));
        parts.emplace_back(without_outer_blanks(part));
        if (part.size() == text.size()) return parts;
        text.remove_prefix(part.size() + 1);
    }
}

// "NAME=VALUE"
std::pair<std::string, std::string> parse_pair(const std::string& text) {
    const auto equals = text.find('=');
    if (equals == std::string::npos) throw std::invalid_argument("\"" + text + "\" has no =");
    return {text.substr(0, equals), text.substr(equals + 1)};
}

// Throws for a URL that is listed twice, also under another spelling.
std::vector<ServiceURL> parse_urls(std::string_view list, char separator) {
    std::vector<ServiceURL> urls;
    std::set<std::string> known;
    for (const auto& text : split(list, separator)) {
        urls.push_back(ServiceURL::parse(text));
        if (!known.insert(urls.back().authority()).second) {
            throw std::invalid_argument("\"" + text + "\" is listed twice");
        }
    }
    return urls;
}

ServiceURL read_url(const Environment& environment, const char* name, const char* fallback) {
    return with_label(name, [&] { return ServiceURL::parse(environment.text(name, fallback)); });
}

std::vector<ServiceURL> read_urls(const Environment& environment, const char* name,
                                  const char* fallback) {
    return with_label(name, [&] { return parse_urls(environment.text(name, fallback), ','); });
}

CoordinatorSettings::Participant parse_participant(const std::string& text) {
    const auto [name, urls] = parse_pair(text);
    if (name.empty() || name.size() > max_name_bytes) {
        throw std::invalid_argument("the length of a name must be 1 to " +
                                    std::to_string(max_name_bytes) + " bytes");
    }
    if (urls.empty()) throw std::invalid_argument(name + " has no URL");
    return {name, parse_urls(urls, '|')};
}

void check_participants(const CoordinatorSettings& settings) {
    const auto& participants = settings.participants;
    if (participants.size() > limits::max_participants) {
        throw std::invalid_argument("there are more than " +
                                    std::to_string(limits::max_participants));
    }
    std::set<std::string> known;
    const auto expect_new = [&known](const std::string& text) {
        if (!known.insert(text).second) throw std::invalid_argument(text + " is listed twice");
    };
    for (const auto& [name, urls] : participants) {
        expect_new(name);
        if (name == settings.name || name == "two_phase_coordinator") {
            throw std::invalid_argument("the coordinator itself is not a participant");
        }
        for (const auto& url : urls) {
            expect_new(url.authority());
            const bool is_here = url.host == "localhost" || url.host == "127.0.0.1" ||
                                 url.host == "::1" || url.host == "0.0.0.0";
            if (is_here && url.port == settings.port) {
                throw std::invalid_argument(url.authority() + " is the coordinator itself");
            }
        }
    }
    if (participants.front().name != auction_service) {
        throw std::invalid_argument("auction_service is missing; it stores the decisions");
    }
}

Service read_service(const Environment& environment) {
    const auto name = environment.find("SERVICE");
    if (!name) return Service::all;
    std::string known;
    for (const auto& [service_name, service] : services) {
        if (*name == service_name) return service;
        known += std::string(service_name) + ", ";
    }
    for (const ListedService& listed : listed_services()) {
        if (*name == listed.service_name()) return Service::listed;
        known += listed.service_name() + ", ";
    }
    throw ConfigError("SERVICE must be " + known + "or unset to run all of them, not \"" + *name +
                      "\"");
}

TLSMode read_tls_mode(const Environment& environment) {
    const std::string mode = environment.text("CLUSTER_TLS", "prefer");
    if (mode == "off") return TLSMode::off;
    if (mode == "prefer") return TLSMode::prefer;
    if (mode == "require") return TLSMode::require;
    throw ConfigError("CLUSTER_TLS must be off, prefer or require, not \"" + mode + "\"");
}

// A process that takes part in Raft or two-phase commit never falls back. Neither do backups and
// commands, which have a ClusterTLS of their own.
OtherSecret read_other_secret_rule(const Environment& environment, const Settings& settings) {
    if (settings.access == AccessMode::accounts || environment.find("CLUSTER_TLS") ||
        environment.find("CLUSTER_TOKEN")) {
        return OtherSecret::is_error;
    }
    switch (settings.service) {
        case Service::all:
        case Service::backup:
        case Service::raft_node:
        case Service::two_phase_coordinator: return OtherSecret::is_error;
        case Service::auction: return OtherSecret::is_expected;
        case Service::gateway:
            if (!settings.coordinator_urls.empty()) return OtherSecret::is_expected;
            break;
        case Service::bidding:
        case Service::history:
        case Service::listed:
        case Service::accounts:
        case Service::frontend: break;
    }
    return OtherSecret::falls_back;
}

std::optional<RateLimiter::Options> read_rate_limits(const Environment& environment,
                                                     AccessMode access) {
    const bool has_accounts = access == AccessMode::accounts;
    if (!has_accounts && !environment.find("RATE_LIMIT_PER_SECOND")) return std::nullopt;
    const auto per_second = environment.number("RATE_LIMIT_PER_SECOND",
                                               limits::account_requests_per_second, 1, max_rate);
    const auto burst = environment.number("RATE_LIMIT_BURST", per_second, 1, max_rate);
    const RateLimit account{static_cast<std::uint64_t>(per_second),
                            static_cast<std::uint64_t>(burst)};
    const std::uint64_t factor = has_accounts ? limits::accounts_of_address : 1;
    return RateLimiter::Options{.account = account,
                                .address = {account.per_second * factor, account.burst * factor}};
}

void read_log(const Environment& environment, Settings& settings) {
    constexpr std::string_view sqlite = "sqlite:";
    const std::string own = settings.data_dir + "/auction.db";
    const std::string text = environment.text("AUCTION_LOG", std::string(sqlite) + own);
    if (is_postgres_url(text)) {
        const std::string why = syntax_error_in(text);
        if (!why.empty()) throw ConfigError("AUCTION_LOG: " + why);
        settings.auction_database = text;
        settings.connect_database = [](const std::string& url) {
            return std::make_shared<table_log::PostgresDatabase>(url, mark_of_restored_database);
        };
        settings.raft.log_path = own;  // for the files beside the log
    } else if (text.starts_with(sqlite) && text.size() > sqlite.size()) {
        settings.raft.log_path = text.substr(sqlite.size());
    } else if (text != "memory:") {
        throw ConfigError("AUCTION_LOG must be memory:, sqlite:PATH or postgresql://…, not \"" +
                          without_passwords(text, {text}) + "\"");
    }
}

void read_election_timeout(const Environment& environment, raft::NodeSettings& node) {
    const std::string range = environment.text("RAFT_ELECTION_TIMEOUT_MS", "1500-3000");
    const auto ends = split(range, '-');
    if (ends.size() != 2) {
        throw ConfigError("RAFT_ELECTION_TIMEOUT_MS must be a range as in 1500-3000, not \"" +
                          range + "\"");
    }
    const std::string name = "each end of RAFT_ELECTION_TIMEOUT_MS";
    node.election_min_ms = parse_within(name, ends[0], 20, 600'000);
    node.election_max_ms = parse_within(name, ends[1], 20, 600'000);
    if (node.election_min_ms <= node.heartbeat_ms || node.election_max_ms < node.election_min_ms) {
        throw ConfigError("RAFT_ELECTION_TIMEOUT_MS must be a range above RAFT_HEARTBEAT_MS (" +
                          std::to_string(node.heartbeat_ms) + "), not \"" + range + "\"");
    }
}

raft::NodeSettings read_raft(const Environment& environment) {
    raft::NodeSettings node;
    const auto optional_url = [&environment](const char* name) {
        if (environment.find(name)) read_url(environment, name, "");
        return environment.text(name, "");
    };
    node.join_url = optional_url("JOIN");
    node.advertised_url = optional_url("ADVERTISE_URL");
    node.heartbeat_ms = environment.number("RAFT_HEARTBEAT_MS", node.heartbeat_ms, 10, 60'000);
    read_election_timeout(environment, node);
    node.log_data = environment.flag("RAFT_LOG_DATA");
    node.snapshot_interval_entries = static_cast<std::uint64_t>(environment.number(
        "RAFT_SNAPSHOT_ENTRIES", static_cast<std::int64_t>(node.snapshot_interval_entries), 100,
        1'000'000'000));
    return node;
}

// The nodes that create a cluster together.
void read_founders(const Environment& environment, raft::NodeSettings& node) {
    if (!environment.find("RAFT_NODE_ID")) {
        throw ConfigError(
            "RAFT_NODE_ID must be set to the number of this node in RAFT_PEERS. To join a running "
            "cluster, set JOIN instead");
    }
    node.id = static_cast<raft::NodeId>(environment.number("RAFT_NODE_ID", 0, 1, max_node_id));
    const std::string text = environment.text("RAFT_PEERS", "");
    with_label("RAFT_PEERS must list every node as in 1=http://a:9001,2=http://b:9001, not \"" +
                   text + "\"",
               [&] {
                   for (const auto& part : split(text, ',')) {
                       const auto [id_text, url] = parse_pair(part);
                       const auto id =
                           parse_within("a node id of RAFT_PEERS", id_text, 1, max_node_id);
                       static_cast<void>(ServiceURL::parse(url));
                       if (!node.peers.emplace(id, url).second) {
                           throw std::invalid_argument("node " + id_text + " is listed twice");
                       }
                   }
               });
    if (node.peers.count(node.id) == 0) {
        throw ConfigError("RAFT_PEERS does not name this node, RAFT_NODE_ID=" +
                          std::to_string(node.id));
    }
}

std::string origin_of(const WebURL& url) {
    return (url.https ? "https://" : "http://") + url.authority();
}

// Browsers send no path in `Origin`.
std::string parse_origin(const std::string& text) {
    const auto url = WebURL::parse(text);
    if (url.target != "/") throw std::invalid_argument("\"" + text + "\" has a path");
    return origin_of(url);
}

// The dashboard's URL. Returns true if it is on the Internet.
bool read_public_url(const Environment& environment, Settings& settings) {
    settings.public_url = environment.text(
        "PUBLIC_URL", "http://localhost:" + std::to_string(settings.frontend_port));
    while (settings.public_url.ends_with('/')) settings.public_url.pop_back();
    if (!environment.find("PUBLIC_URL")) return false;
    const auto url = with_label("PUBLIC_URL=" + settings.public_url,
                                [&] { return WebURL::parse(settings.public_url); });
    settings.guard.public_host = url.host;
    settings.guard.public_origin = origin_of(url);
    if (url.target.find('?') != std::string::npos) {
        throw ConfigError("PUBLIC_URL=" + settings.public_url + ": it has a query (?)");
    }
    if (url.target != "/") settings.path_prefix = url.target;
    return settings.is_on_internet();
}

// Who may do what, and which requests the servers accept (RequestGuard).
void read_access(const Environment& environment, Settings& settings) {
    const std::string access = environment.text("ACCESS", "");
    if (!access.empty() && access != "open" && access != "accounts") {
        throw ConfigError(
            "ACCESS must be accounts, open, or unset to serve private networks only; not \"" +
            access + "\"");
    }
    const bool is_on_internet = read_public_url(environment, settings);
    const bool has_accounts = access == "accounts" || (access.empty() && is_on_internet);
    if (has_accounts && is_on_internet && settings.public_url.starts_with("http://")) {
        throw ConfigError(
            "PUBLIC_URL must begin with https://, since people sign in there, not \"" +
            settings.public_url + "\"; ACCESS=open works without accounts");
    }
    for (const char* name : {"BIND_ADDRESS", "FRONTEND_BIND_ADDRESS"}) {
        const std::string address = environment.text(name, "");
        if (!access.empty() || has_accounts || !is_public(address)) continue;
        throw ConfigError(name + ('=' + address) +
                          " is a public address: set ACCESS=accounts, or ACCESS=open to let "
                          "everybody bid under any name");
    }
    settings.access = has_accounts ? AccessMode::accounts : AccessMode::open;
    settings.guard.has_accounts = has_accounts;
    settings.guard.open_to_all = access == "open";
    if (is_public(settings.bind_address)) {
        settings.guard.own_address = AddressSet::parse(settings.bind_address);
    }
    settings.guard.trusted_proxies = with_label("TRUSTED_PROXIES", [&] {
        return AddressSet::parse(environment.text("TRUSTED_PROXIES", ""));
    });
    if (!environment.find("CORS_ORIGINS")) return;
    with_label("CORS_ORIGINS", [&] {
        for (const auto& origin : split(environment.text("CORS_ORIGINS", ""), ',')) {
            settings.guard.cors_origins.push_back(parse_origin(origin));
        }
    });
}

std::optional<MailServer> read_mail_server(const Environment& environment,
                                           const std::string& own_host) {
    const auto url = environment.find("MAIL_URL");
    if (!url) return std::nullopt;
    MailServer server = with_label("MAIL_URL", [&] { return MailServer::parse(*url, own_host); });
    const MailOAuth oauth{.token_url = environment.text("MAIL_OAUTH_URL", ""),
                          .client_id = environment.text("MAIL_OAUTH_CLIENT_ID", ""),
                          .client_secret = environment.text("MAIL_OAUTH_CLIENT_SECRET", ""),
                          .refresh_token = environment.text("MAIL_OAUTH_REFRESH_TOKEN", ""),
                          .scope = environment.text("MAIL_OAUTH_SCOPE", "")};
    if (oauth.token_url.empty() && oauth.client_id.empty()) return server;
    with_label("MAIL_OAUTH_URL", [&] { oauth.check(); });
    if (server.user.empty() || !server.password.empty()) {
        throw ConfigError(
            "with MAIL_OAUTH_URL, MAIL_URL must have a user and no password, as in "
            "smtp://auction%40example.org@HOST:587?from=auction@example.org");
    }
    server.oauth = oauth;
    return server;
}

// RFC 8292, section 2.1. Apple also refuses names that are not public.
std::string read_push_contact(const Environment& environment, const Settings& settings) {
    const std::string mailto = "mailto:";
    const auto is_usable = [&mailto](const std::string& contact) {
        if (contact.starts_with("https://")) return is_public_name(WebURL::parse(contact).host);
        return contact.starts_with(mailto) && is_mail_address(contact.substr(mailto.size())) &&
               is_public_name(contact.substr(contact.rfind('@') + 1));
    };
    if (const auto chosen = environment.find("PUSH_CONTACT")) {
        if (with_label("PUSH_CONTACT", [&] { return is_usable(*chosen); })) return *chosen;
        throw ConfigError(
            "PUSH_CONTACT must be like mailto:ann@example.org or "
            "https://example.org, with a public name; not \"" +
            *chosen + "\"");
    }
    if (is_usable(settings.public_url)) return settings.public_url;
    if (settings.mail_server && is_usable(mailto + settings.mail_server->from)) {
        return mailto + settings.mail_server->from;
    }
    return settings.public_url.starts_with("https://") ? settings.public_url : "";
}

// "postgresql://USER:PASSWORD@HOST:PORT,HOST/DATABASE?OPTIONS"
std::vector<std::string> database_hosts(std::string_view url) {
    url.remove_prefix(url.find("://") + 3);
    url = url.substr(0, url.find_first_of("/?"));
    url.remove_prefix(url.rfind('@') + 1);
    std::vector<std::string> hosts;
    for (const auto& part : split(url, ',')) {
        // Encoded text is the folder of a local socket.
        if (!part.starts_with('%')) hosts.emplace_back(split_host_port(part).host);
    }
    return hosts;
}

// If the file cannot be used, the process creates its own secret and still serves clients.
std::string shared_secret(const std::string& path) {
    try {
        return read_or_create_secret(path);
    } catch (const std::exception& error) {
        service_logger("gavel")->warn(
            "{}; other processes of this installation will refuse requests of this one: set "
            "CLUSTER_TOKEN, or SECRETS_DIR to a folder that all of them share",
            error.what());
        return base64url(random_bytes(secret_bytes));
    }
}

// Throws if SETTINGS_FILE does not exist. Without the default file there are no further settings.
std::map<std::string, std::string> read_settings_file() {
    const char* const chosen = std::getenv("SETTINGS_FILE");
    const std::string path = Environment::settings_file();
    std::ifstream file(path);
    if (!file) {
        if (chosen == nullptr && errno == ENOENT) return {};
        throw ConfigError("cannot read the settings in " + path + ": " + std::strerror(errno));
    }
    std::string text(limits::max_settings_file_bytes + 1, '\0');
    file.read(text.data(), std::ssize(text));
    if (file.bad())
        throw ConfigError("cannot read the settings in " + path + ": it is not a readable file");
    text.resize(static_cast<std::size_t>(file.gcount()));
    SettingsFile parsed = parse_settings_file(text, path, [](const std::string& named) {
        std::error_code unreadable;
        return std::filesystem::exists(named, unreadable);
    });
    // The log has no settings yet.
    for (const std::string& doubt : parsed.doubts) std::cerr << "gavel: " << doubt << '\n';
    return std::move(parsed.values);
}

auction::StripeSettings read_stripe(const Environment& environment, const std::string& public_url) {
    const std::string key = environment.text("STRIPE_SECRET_KEY", "");
    const bool is_secret_key =
        (key.starts_with("sk_") || key.starts_with("rk_")) &&
        std::all_of(key.begin(), key.end(), [](char c) { return c > ' ' && c <= '~'; });
    if (!key.empty() && !is_secret_key) {
        throw ConfigError("STRIPE_SECRET_KEY must be a secret key (sk_) or a restricted one (rk_)");
    }
    const auto url = with_label("STRIPE_URL", [&] {
        return WebURL::parse(environment.text("STRIPE_URL", "https://api.stripe.com"));
    });
    auction::StripeSettings stripe{key, environment.text("STRIPE_WEBHOOK_SECRET", ""), url,
                                   public_url};
    if (stripe.is_live() && !url.is_protected()) {
        throw ConfigError("STRIPE_URL must begin with https://, because a live key is sent to it");
    }
    return stripe;
}

void read_backups(const Environment& environment, Settings& settings) {
    settings.backup_dir = environment.text("BACKUP_DIR", "");
    if (environment.find("BACKUP_INTERVAL_SECONDS")) {
        settings.backup_interval_s = environment.number("BACKUP_INTERVAL_SECONDS", 0, 1, 86'400);
    }
    settings.off_site = {.repository = environment.text("BACKUP_REPOSITORY", ""),
                         .password = environment.text("BACKUP_PASSWORD", ""),
                         .access_key_id = environment.text("BACKUP_ACCESS_KEY_ID", ""),
                         .secret_access_key = environment.text("BACKUP_SECRET_ACCESS_KEY", ""),
                         .region = environment.text("BACKUP_REGION", "")};
}

// An empty variable, as from `ACCESS=${ACCESS:-}`, must not undo such a line of the file.
bool restricts_access(std::string_view name, std::string_view value) {
    return (name == "ACCESS" && value != "open") || name == "PUBLIC_URL" ||
           name == "BIDDER_TOKEN_KEY";
}

}  // namespace

const std::string& settings_help() {
    static const std::string help = [] {
        std::string text = fixed_settings_help;
        for (const ListedService& one : listed_services()) {
            text += "\n\nSERVICE=" + one.service_name() + ":\n  " + one.setting("PORT") + "  (" +
                    std::to_string(one.port) + ")\n  " + one.setting("URL") + "   (" +
                    one.default_url() + ')';
        }
        return text;
    }();
    return help;
}

Environment::Environment()
    : lookup_([file = read_settings_file()](const char* name) -> const char* {
          const char* const value = std::getenv(name);
          const auto found = file.find(name);
          if (found == file.end()) return value;
          const bool is_unset =
              value == nullptr || (*value == '\0' && restricts_access(name, found->second));
          return is_unset ? found->second.c_str() : value;
      }),
      has_file_(true) {
    house_values_ = read_start_copy(secrets_dir());
    *this = with_own_values(SavedSetup::read(data_dir()).values);
}

Environment Environment::with_own_values(const SettingValues& values) const {
    Environment changed = with_page_values(without_unset(with_parts(house_values_, values)));
    changed.own_values_ = values;
    return changed;
}

std::string Environment::settings_file() {
    const char* const chosen = std::getenv("SETTINGS_FILE");
    return chosen == nullptr ? default_settings_file : chosen;
}

Environment Environment::with_page_values(SettingValues values) const {
    Environment changed = *this;
    changed.page_values_ = std::move(values);
    return changed;
}

Environment::Source Environment::source_of(const char* name) const {
    const auto is_set = [](const char* value) { return value != nullptr && *value != '\0'; };
    if (!is_set(lookup_(name))) return page_values_.contains(name) ? Source::page : Source::none;
    return has_file_ && !is_set(std::getenv(name)) ? Source::file : Source::environment;
}

std::optional<std::string> Environment::find(const char* name) const {
    const char* value = lookup_(name);
    if (value != nullptr && *value != '\0') return value;
    const auto saved = page_values_.find(name);
    if (saved == page_values_.end()) return std::nullopt;
    return saved->second;
}

std::string Environment::text(const char* name, const std::string& fallback) const {
    return find(name).value_or(fallback);
}

std::int64_t Environment::number(const char* name, std::int64_t fallback, std::int64_t min,
                                 std::int64_t max) const {
    const auto text = find(name);
    return text ? parse_within(name, *text, min, max) : fallback;
}

std::uint16_t Environment::port(const char* name, std::uint16_t fallback) const {
    return static_cast<std::uint16_t>(number(name, fallback, 1, 65'535));
}

bool Environment::flag(const char* name) const {
    const std::string value = text(name, "0");
    if (value == "0" || value == "1") return value == "1";
    throw ConfigError(std::string(name) + " must be 0 or 1, not \"" + value + "\"");
}

std::string Environment::secret(const char* name) const {
    std::string secret = text(name, "");
    if (secret.empty() || secret.size() >= min_secret_bytes) return secret;
    throw ConfigError(std::string(name) + " must have at least " +
                      std::to_string(min_secret_bytes) +
                      " characters, since a shorter one can be guessed");
}

LogSettings read_log_settings(const Environment& environment) {
    LogSettings logging;
    logging.level = environment.text("LOG_LEVEL", logging.level);
    const std::string format = environment.text("LOG_FORMAT", "text");
    if (format != "text" && format != "json") {
        throw ConfigError("LOG_FORMAT must be text or json, not \"" + format + "\"");
    }
    logging.json = format == "json";
    return logging;
}

CoordinatorSettings CoordinatorSettings::read(const Environment& environment) {
    CoordinatorSettings settings;
    settings.name = environment.text("COORDINATOR_NAME", settings.name);
    if (settings.name.size() > max_name_bytes) {
        throw ConfigError("COORDINATOR_NAME must have at most " + std::to_string(max_name_bytes) +
                          " bytes");
    }
    settings.port = environment.port("COORDINATOR_PORT", settings.port);
    settings.vote_time_ms = environment.number("TWO_PHASE_TIMEOUT_MS", settings.vote_time_ms, 50,
                                               limits::max_vote_time_ms);
    const auto text = environment.text("PARTICIPANTS", default_participants);
    with_label(
        "PARTICIPANTS must list every participant as in "
        "auction_service=http://a:8001|http://b:8001,"
        "history_service=http://c:8003, not \"" +
            text + "\"",
        [&] {
            for (const auto& part : split(text, ',')) {
                settings.participants.push_back(parse_participant(part));
            }
            std::stable_partition(
                settings.participants.begin(), settings.participants.end(),
                [](const auto& participant) { return participant.name == auction_service; });
            check_participants(settings);
        });
    return settings;
}

void Settings::open_secrets() {
    if (secrets.cluster.empty()) secrets.cluster = shared_secret(secrets_dir + "/cluster.token");
    raft.token = secrets.cluster;
}

bool Settings::runs(Service one) const {
    return service == one || service == Service::all;
}

bool Settings::listens_on_all_addresses() const {
    return bind_address == "0.0.0.0" || bind_address == "::";
}

bool Settings::is_on_internet() const {
    return is_public_name(guard.public_host) || is_public(guard.public_host);
}

std::string Settings::local_dashboard_url() const {
    const std::string& address = frontend_address();
    const bool has_localhost = address == "127.0.0.1" || address == "0.0.0.0" || address == "::";
    return "http://" +
           ServiceURL{has_localhost ? "localhost" : address, frontend_port}.authority() +
           path_prefix;
}

ServiceURL Settings::local_url(std::uint16_t port) const {
    return {listens_on_all_addresses() ? "127.0.0.1" : bind_address, port};
}

std::vector<std::string> Settings::start_lines() const {
    // Without PUBLIC_URL, the URL of the port that programs on this machine can call.
    const bool has_public_url = !guard.public_origin.empty();
    const auto url = [&](std::uint16_t port) {
        const ServiceURL local = local_url(port);
        const bool is_localhost = local.host == "127.0.0.1";
        return has_public_url ? public_url
                              : "http://" + (is_localhost ? "localhost:" + std::to_string(port)
                                                          : local.authority());
    };
    return {"the dashboard is at " + (has_public_url ? public_url : local_dashboard_url()) + "/",
            "the API is described at " + url(gateway_port) + "/docs"};
}

std::vector<std::string> Settings::public_peers() const {
    std::vector<std::string> hosts;
    const auto add_text = [&hosts](const std::string& url) {
        if (!url.empty()) hosts.push_back(ServiceURL::parse(url).host);
    };
    const auto add_unless_here = [&](Service one, const ServiceURL& url) {
        if (!runs(one)) hosts.push_back(url.host);
    };
    for (const auto& url : auction_urls) add_unless_here(Service::auction, url);
    add_unless_here(Service::bidding, bidding_url);
    add_unless_here(Service::history, history_url);
    for (const auto& [name, place] : listed) {
        if (!place.runs_here) hosts.push_back(place.url.host);
    }
    if (backup_url) hosts.push_back(backup_url->host);
    add_unless_here(Service::accounts, accounts_url);
    add_unless_here(Service::gateway, gateway_url);
    for (const auto& url : coordinator_urls) hosts.push_back(url.host);
    for (const auto& participant : coordinator.participants) {
        for (const auto& url : participant.urls) hosts.push_back(url.host);
    }
    for (const auto& peer : raft.peers) add_text(peer.second);
    add_text(raft.join_url);
    add_text(raft.advertised_url);
    if (tls_mode == TLSMode::require) hosts.clear();
    if (!auction_database.empty() &&
        auction_database.find("sslmode=verify-") == std::string::npos) {
        for (auto& host : database_hosts(auction_database)) hosts.push_back(std::move(host));
    }
    std::erase_if(hosts, [](const auto& host) { return !may_be_public(host); });
    std::sort(hosts.begin(), hosts.end());
    hosts.erase(std::unique(hosts.begin(), hosts.end()), hosts.end());
    return hosts;
}

void Settings::read_secrets() {
    if (!secrets.cluster.empty()) return;
    const std::string path = secrets_dir + "/cluster.token";
    std::ifstream file(path);
    if (std::getline(file, secrets.cluster) && !secrets.cluster.empty()) return;
    if (std::error_code denied; !std::filesystem::exists(path, denied) && !denied) {
        throw ConfigError(path +
                          " does not exist; start the server first, run this command with its "
                          "DATA_DIR, or set CLUSTER_TOKEN");
    }
    throw ConfigError("cannot read the server's secret in " + path +
                      "; run this command as the server's user and with its DATA_DIR, or set "
                      "CLUSTER_TOKEN");
}

Settings Settings::read(const Environment& environment) {
    Settings settings;
    settings.service = read_service(environment);
    // Other machines must reach a single service and a machine that joins them.
    const bool is_local = settings.service == Service::all && !environment.find("JOIN");
    settings.bind_address = environment.text("BIND_ADDRESS", is_local ? "127.0.0.1" : "0.0.0.0");
    settings.frontend_bind_address = environment.text("FRONTEND_BIND_ADDRESS", "");
    settings.data_dir = environment.data_dir();
    read_backups(environment, settings);
    settings.secrets_dir = environment.secrets_dir();
    settings.raft = read_raft(environment);
    settings.is_new_house = environment.flag("NEW_HOUSE");
    read_log(environment, settings);
    settings.static_dir = environment.text("STATIC_DIR", "");

    settings.auction_port = environment.port("AUCTION_SERVICE_PORT", settings.auction_port);
    settings.bidding_port = environment.port("BIDDING_SERVICE_PORT", settings.bidding_port);
    settings.history_port = environment.port("HISTORY_SERVICE_PORT", settings.history_port);
    settings.gateway_port = environment.port("GATEWAY_PORT", settings.gateway_port);
    settings.accounts_port = environment.port("ACCOUNTS_SERVICE_PORT", settings.accounts_port);
    settings.backup_port = environment.port("BACKUP_SERVICE_PORT", settings.backup_port);
    settings.frontend_port = environment.port("FRONTEND_PORT", settings.frontend_port);
    if (environment.find("GO_GATEWAY_PORT")) {
        settings.go_gateway_port = environment.port("GO_GATEWAY_PORT", 0);
    }
    settings.max_subscribers = static_cast<std::size_t>(
        environment.number("SSE_MAX_SUBSCRIBERS", limits::max_subscribers, 1, 1'000'000));
    settings.max_image_bytes =
        1'000'000 * static_cast<std::uint64_t>(
                        environment.number("IMAGES_MAX_MB", limits::max_images_mb, 0, 100'000'000));

    settings.auction_urls =
        read_urls(environment, "AUCTION_SERVICE_URL", "http://auction_service:8001");
    settings.bidding_url =
        read_url(environment, "BIDDING_SERVICE_URL", "http://bidding_service:8002");
    settings.history_url =
        read_url(environment, "HISTORY_SERVICE_URL", "http://history_service:8003");
    for (const ListedService& one : listed_services()) {
        settings.listed[one.name] = {
            environment.text("SERVICE", one.service_name()) == one.service_name(),
            environment.port(one.setting("PORT").c_str(), one.port),
            read_url(environment, one.setting("URL").c_str(), one.default_url().c_str())};
    }
    settings.accounts_url =
        read_url(environment, "ACCOUNTS_SERVICE_URL", "http://accounts_service:8005");
    if (settings.service == Service::gateway && environment.find("BACKUP_SERVICE_URL")) {
        settings.backup_url = read_url(environment, "BACKUP_SERVICE_URL", "");
    }
    settings.gateway_url = read_url(environment, "GATEWAY_URL", "http://gateway:8000");
    if (environment.find("COORDINATOR_URL")) {
        settings.coordinator_urls = read_urls(environment, "COORDINATOR_URL", "");
    }

    settings.secrets.cluster = environment.secret("CLUSTER_TOKEN");
    settings.secrets.other_cluster = environment.secret("OTHER_CLUSTER_TOKEN");
    settings.tls_mode = read_tls_mode(environment);
    settings.secrets.admin = environment.secret("ADMIN_TOKEN");
    settings.bidder_token_key = environment.secret("BIDDER_TOKEN_KEY");
    if (const auto issuer = environment.find("OIDC_ISSUER")) {
        settings.provider = {*issuer, environment.text("OIDC_CLIENT_ID", ""),
                             environment.text("OIDC_CLIENT_SECRET", "")};
        with_label("OIDC_ISSUER=" + *issuer, [&] { settings.provider->check(); });
    }
    settings.webhook_allow_private = environment.flag("WEBHOOK_ALLOW_PRIVATE");
    read_access(environment, settings);
    settings.is_published_on_loopback =
        settings.service == Service::gateway && environment.find("PUBLISH_ADDRESS") == "127.0.0.1";
    settings.on_other_secret = read_other_secret_rule(environment, settings);
    settings.stripe = read_stripe(environment, settings.public_url);
    settings.mail_server = read_mail_server(environment, settings.guard.public_host);
    settings.push_contact = read_push_contact(environment, settings);
    settings.rate_limits = read_rate_limits(environment, settings.access);

    settings.raft.port = settings.auction_port;
    if (settings.service == Service::raft_node) {
        if (settings.raft.join_url.empty()) read_founders(environment, settings.raft);
        settings.waits_to_be_added =
            environment.flag("RAFT_JOIN") && settings.raft.join_url.empty();
        settings.raft.log_path = settings.data_dir + "/raft.db";
        settings.raft.port = environment.port("RAFT_NODE_PORT", 9001);
        settings.raft.is_dedicated = true;
    }
    if (!settings.auction_database.empty()) {
        // The others find this process at the only address on which it listens, else at the one
        // from which it connects to the database.
        const bool has_one_address =
            !settings.listens_on_all_addresses() && !settings.bind_address.starts_with("127.");
        if (settings.raft.advertised_url.empty() && has_one_address) {
            settings.raft.advertised_url =
                "http://" + settings.local_url(settings.raft.port).authority();
        }
        settings.accounts_were_elsewhere =
            environment.find("ACCOUNTS_SERVICE_URL") &&
            settings.accounts_url.authority() !=
                settings.local_url(settings.accounts_port).authority();
    }
    if (!settings.raft.join_url.empty()) {
        if (settings.raft.log_path.empty() || !settings.auction_database.empty()) {
            throw ConfigError("JOIN needs a log on disk; leave AUCTION_LOG unset");
        }
        settings.accounts_were_elsewhere = true;
        if (!environment.find("ACCOUNTS_SERVICE_URL")) {
            settings.accounts_url = {ServiceURL::parse(settings.raft.join_url).host,
                                     settings.accounts_port};
        }
    }
    if (settings.service == Service::two_phase_coordinator) {
        settings.coordinator = CoordinatorSettings::read(environment);
        settings.auction_urls = settings.coordinator.participants.front().urls;
    }
    return settings;
}

BackupSource Settings::backup_source() const {
    const bool has_log = runs(Service::auction) || service == Service::raft_node;
    return {.auction_urls = has_log ? std::vector{local_url(raft.port)} : auction_urls,
            .accounts_url = url_of(Service::accounts, accounts_port, accounts_url),
            .history_url = url_of(Service::history, history_port, history_url),
            .cluster_token = secrets.cluster,
            .tls_mode = tls_mode};
}

RestoreTarget Settings::restore_target() const {
    if (raft.peers.size() > 1) {
        throw ConfigError(
            "RAFT_PEERS must list only this node, because a restore begins a new cluster. "
            "Afterwards, start the other nodes with JOIN and empty data folders. With "
            "docker-compose.yml, run `docker compose run --rm restore` instead");
    }
    const auto stores = [this](Service one) { return service == Service::all || service == one; };
    RestoreTarget target{.data_dir = data_dir,
                         .has_log = stores(Service::auction) || service == Service::raft_node,
                         .has_accounts = stores(Service::accounts),
                         .has_history = stores(Service::history),
                         .node = raft};
    if (service != Service::raft_node) target.database = auction_database;
    if (target.has_log && raft.log_path.empty()) {
        throw ConfigError("AUCTION_LOG=memory: stores nothing");
    }
    if (!target.has_log && !target.has_accounts && !target.has_history) {
        throw ConfigError("there is nothing to restore: backups contain no data for this SERVICE");
    }
    return target;
}

}  // namespace gavel
