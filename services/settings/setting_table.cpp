#include "services/settings/setting_table.h"

#include <algorithm>

#include "common/http/network_address.h"
#include "common/limits.h"
#include "services/contract/limits.h"
#include "services/settings/setting_readers.h"

namespace gavel {
namespace {

using In = const SettingValue&;

// For a default that is not a value, or that the reader works out.
SettingRow::Default described(const char* words) {
    return {"", words};
}

SettingRow check_row(void (*check)(const Environment&, Settings&)) {
    return {"", Topic::server, "", "", [check](In in, Settings& to) { check(in.environment, to); }};
}

SettingRow port_row(Service service, SettingRow::Place place, SettingRow::Reader read) {
    const ServiceRow& row = row_of(service);
    return {row.port_setting, place, "", std::to_string(row.port), std::move(read)};
}

SettingRow port_row(Service service, std::uint16_t Settings::*port, int rank = 0) {
    return port_row(service, {Topic::ports, rank},
                    [port](In in, Settings& to) { to.*port = in.port(); });
}

SettingRow url_row(Service service, SettingRow::Place place, SettingRow::Reader read) {
    const ServiceRow& row = row_of(service);
    return {row.url_setting, place, "", row.default_url(), std::move(read)};
}

SettingRow url_row(Service service, ServiceURL Settings::*url) {
    return url_row(service, Topic::urls, [url](In in, Settings& to) { to.*url = in.url(); });
}

SettingRow::Reader into_mail_oauth(std::string MailOAuth::*member) {
    return [member](In in, Settings& to) {
        if (to.mail_server) (*to.mail_server->oauth).*member = in.text;
    };
}

std::string service_help() {
    std::string text;
    for (const ServiceRow& row : service_table) {
        if (row.service < Service::raft_node) text.append(row.name).append(", ");
    }
    return text + "or one of those that have a section below";
}

std::string default_participants() {
    std::string text;
    for (const Service one :
         {Service::auction, Service::bidding, Service::history, Service::notifier}) {
        if (!text.empty()) text += ',';
        text.append(row_of(one).name).append("=").append(row_of(one).default_url());
    }
    return text;
}

std::vector<SettingRow> make_setting_table() {
    namespace read = setting_readers;
    using std::to_string;
    const SettingRow::Default none = described("none");
    const raft::NodeSettings node;
    const auto on_page = [](SetupPart part) { return PageRule{.part = part}; };
    const auto secret_on_page = [](SetupPart part) {
        return PageRule{.part = part, .is_secret = true};
    };
    const auto on_page_with_restart = [](SetupPart part) {
        return PageRule{.part = part, .needs_restart = true};
    };

    std::vector<SettingRow> rows;
    const auto add = [&rows](SettingRow row) { rows.push_back(std::move(row)); };

    // Name, section of the help, help, default, reader, and the rule for the page Setup.
    // clang-format off
    add(check_row(read::refuse_removed));
    add({"SERVICE", Topic::server, service_help(), described("all in one process"), read::service});
    add({"DATA_DIR", Topic::server,
         "folder of the databases, and of the settings from the page Setup", default_data_dir,
         [](In in, Settings& to) { to.data_dir = in.text; }});

    add({"BACKUP_DIR", Topic::backups,
         "folder for scheduled backups, or off; without SERVICE or for backup_service",
         described("with accounts or a sale, /var/backups/gavel for the package, and else "
                   "scheduled-backup in DATA_DIR"),
         [](In in, Settings& to) { to.backup_dir = in.text == "off" ? "" : in.text; },
         on_page(setup_part::machine)});
    add({"BACKUP_INTERVAL_SECONDS", Topic::backups, "least time between two scheduled backups",
         described("15 with BACKUP_REPOSITORY, and while lots are about to end; else 3600"),
         [](In in, Settings& to) { if (in.is_set) to.backup_interval_s = in.number(1, 86'400); },
         on_page(setup_part::backup)});
    add({"BACKUP_REPOSITORY", Topic::backups,
         "restic repository for a copy of each scheduled backup, as in s3:https://HOST/BUCKET",
         none, [](In in, Settings& to) { to.off_site.repository = in.text; },
         on_page(setup_part::off_site)});
    add({"BACKUP_PASSWORD", Topic::backups, "encrypts that copy", none,
         [](In in, Settings& to) { to.off_site.password = in.text; },
         secret_on_page(setup_part::off_site)});
    add({"BACKUP_ACCESS_KEY_ID", Topic::backups, "access key of the S3 storage", none,
         [](In in, Settings& to) { to.off_site.access_key_id = in.text; },
         secret_on_page(setup_part::off_site)});
    add({"BACKUP_SECRET_ACCESS_KEY", Topic::backups, "its secret key", none,
         [](In in, Settings& to) { to.off_site.secret_access_key = in.text; },
         secret_on_page(setup_part::off_site)});
    add({"BACKUP_REGION", Topic::backups, "its region", none,
         [](In in, Settings& to) { to.off_site.region = in.text; }, on_page(setup_part::off_site)});

    add({"JOIN", {Topic::cluster, -3},
         "URL of a running node, http://HOST:8001; this node joins its cluster", none,
         [](In in, Settings& to) { to.raft.join_url = in.url_text(); }});
    add({"ADVERTISE_URL", Topic::cluster, "URL of this node for the others",
         described("the address that its requests come from"),
         [](In in, Settings& to) { to.raft.advertised_url = in.url_text(); }});
    add({"RAFT_HEARTBEAT_MS", Topic::cluster, "time between two heartbeats of the leader",
         to_string(node.heartbeat_ms),
         [](In in, Settings& to) { to.raft.heartbeat_ms = in.number(10, 60'000); }});
    add({"RAFT_ELECTION_TIMEOUT_MS", Topic::cluster,
         "time without a heartbeat after which an election begins",
         to_string(node.election_min_ms) + '-' + to_string(node.election_max_ms),
         read::election_timeout});
    add({"RAFT_FAST_FAILOVER", Topic::cluster,
         "off: a crashed leader is replaced only after the election timeout", "on",
         read::fast_failover});
    add({"RAFT_LOG_DATA", {Topic::cluster, 1},
         "1: log each call between nodes that carries entries", "0",
         [](In in, Settings& to) { to.raft.log_data = in.flag(); }});
    add({"RAFT_SNAPSHOT_ENTRIES", Topic::cluster, "log entries between two snapshots",
         to_string(node.snapshot_interval_entries), [](In in, Settings& to) {
             to.raft.snapshot_interval_entries = in.number(100, 1'000'000'000);
         }});
    add({"NEW_HOUSE", {Topic::cluster, -1},
         "1: serve although a backup, rescued data or a cluster knows a later state", "0",
         [](In in, Settings& to) { to.is_new_house = in.flag(); }});

    add({"AUCTION_LOG", Topic::server,
         "sqlite:PATH, postgresql://USER:PASSWORD@HOST/DATABASE, or memory: to store nothing",
         described("sqlite:$DATA_DIR/auction.db"), read::auction_log});
    add({"STATIC_DIR", Topic::server, "folder of the dashboard's files",
         described("the files in the executable"),
         [](In in, Settings& to) { to.static_dir = in.text; }});
    add({"LOG_LEVEL", Topic::server, "trace, debug, info, warning, error, critical or off",
         LogSettings().level, nullptr});
    add({"LOG_FORMAT", Topic::server, "text or json", "text", nullptr});
    add({"SETTINGS_FILE", Topic::server, "another file of settings", default_settings_file,
         nullptr});

    add({"BIND_ADDRESS", Topic::addresses, "address to listen on",
         {"127.0.0.1", "127.0.0.1; 0.0.0.0 for one service and with JOIN"},
         [](In in, Settings& to) {
             // Other machines must reach a single service and a machine that joins them.
             const bool is_local = to.service == Service::all && to.raft.join_url.empty();
             to.bind_address = in.is_set || is_local ? in.text : "0.0.0.0";
         }});
    add({"FRONTEND_BIND_ADDRESS", Topic::addresses, "the same for the dashboard's port alone",
         described("$BIND_ADDRESS"),
         [](In in, Settings& to) { to.frontend_bind_address = in.text; },
         on_page_with_restart(setup_part::machine)});

    add(port_row(Service::auction, Topic::ports,
                 [](In in, Settings& to) { to.raft.port = to.auction_port = in.port(); }));
    add(port_row(Service::bidding, &Settings::bidding_port));
    add(port_row(Service::history, &Settings::history_port));
    add(port_row(Service::gateway, &Settings::gateway_port, -1));
    add(port_row(Service::accounts, &Settings::accounts_port));
    add(port_row(Service::backup, &Settings::backup_port));
    add(port_row(Service::frontend, &Settings::frontend_port));
    add({"GO_GATEWAY_PORT", Topic::ports, "additional port that serves the Go dialect only", none,
         [](In in, Settings& to) { if (in.is_set) to.go_gateway_port = in.port(); }});

    add({"SSE_MAX_SUBSCRIBERS", Topic::limits, "event streams at the same time",
         to_string(limits::max_subscribers),
         [](In in, Settings& to) { to.max_subscribers = in.number(1, 1'000'000); }});
    add({"IMAGES_MAX_MB", Topic::limits, "size of all pictures of lots",
         to_string(limits::max_images_mb),
         [](In in, Settings& to) { to.max_image_bytes = 1'000'000 * in.number(0, 100'000'000); }});

    add({row_of(Service::auction).url_setting, Topic::urls,
         "URLs of the nodes, separated by commas", row_of(Service::auction).default_url(),
         [](In in, Settings& to) { to.auction_urls = in.urls(); }});
    add(url_row(Service::bidding, &Settings::bidding_url));
    add(url_row(Service::history, &Settings::history_url));
    for (const ServiceRow& row : service_table) {
        if (!row.is_listed) continue;
        const Service one = row.service;
        add(port_row(one, one, [one](In in, Settings& to) { to.listed[one].port = in.port(); }));
        add(url_row(one, one, [one](In in, Settings& to) { to.listed[one].url = in.url(); }));
    }
    add(url_row(Service::accounts, &Settings::accounts_url));
    add({row_of(Service::backup).url_setting, Topic::urls,
         "for the gateway, if there is such a service", none, [](In in, Settings& to) {
             if (in.is_set && to.service == Service::gateway) to.backup_url = in.url();
         }});
    add(url_row(Service::gateway, &Settings::gateway_url));
    add({row_of(Service::two_phase_coordinator).url_setting, Topic::urls,
         "URLs of coordinators, separated by commas; with them, auctions are created and closed by "
         "two-phase commit", none,
         [](In in, Settings& to) { if (in.is_set) to.coordinator_urls = in.urls(); }});

    add({"SECRETS_DIR", Topic::secret, "folder of cluster.token, which the first start creates",
         described("$DATA_DIR"),
         [](In in, Settings& to) { to.secrets_dir = in.environment.secrets_dir(); }});
    add({"CLUSTER_TOKEN", Topic::secret, "secret that all processes share",
         described("the content of cluster.token"),
         [](In in, Settings& to) { to.secrets.cluster = in.secret(); }});
    add({"OTHER_CLUSTER_TOKEN", Topic::secret,
         "a second secret that is accepted while the first is replaced", none,
         [](In in, Settings& to) { to.secrets.other_cluster = in.secret(); }});
    add({"CLUSTER_TLS", {Topic::cluster, -2},
         "TLS between machines, with a key from CLUSTER_TOKEN: off, prefer (plain with a peer "
         "that has no TLS), outgoing (accepts plain calls, but makes none) or require", "outgoing",
         read::tls_mode});

    add({"ADMIN_TOKEN", Topic::access,
         "secret with the rights of an operator, for Authorization: Bearer", none,
         [](In in, Settings& to) { to.secrets.admin = in.secret(); }});
    add({"BIDDER_TOKEN_KEY", Topic::access,
         "signs bidder tokens, as gavel token does; without an account, each write and each "
         "private read then needs the token of its name", none,
         [](In in, Settings& to) { to.bidder_token_key = in.secret(); }});
    add({"OIDC_ISSUER", Topic::access,
         "URL of an OpenID Connect provider at which people can sign in", none,
         [](In in, Settings& to) { if (in.is_set) to.provider = {in.text, "", ""}; }});
    add({"OIDC_CLIENT_ID", Topic::access, "this server's name there", none,
         [](In in, Settings& to) { if (to.provider) to.provider->client_id = in.text; }});
    add({"OIDC_CLIENT_SECRET", Topic::access, "its secret there", none,
         [](In in, Settings& to) { if (to.provider) to.provider->client_secret = in.text; }});
    add(check_row(read::check_provider));
    add({"WEBHOOK_ALLOW_PRIVATE", {Topic::mail, 1},
         "1: webhooks may have addresses in private networks", "0",
         [](In in, Settings& to) { to.webhook_allow_private = in.flag(); }});

    add({"ACCESS", {Topic::access, -1},
         "accounts: only people with an account can bid; tokens: so can the holders of bidder "
         "tokens; open: everybody can, from any address and under any name",
         described("accounts if PUBLIC_URL is on the Internet, else open for private networks"),
         read::access, on_page_with_restart(setup_part::access)});
    add({"PUBLIC_URL", Topic::addresses, "URL of the dashboard for browsers; it may have a path",
         described("http://localhost:$FRONTEND_PORT"), read::public_url,
         on_page_with_restart(setup_part::address)});
    add(check_row(read::settle_access));
    add({"TRUSTED_PROXIES", Topic::addresses,
         "addresses and networks of reverse proxies, separated by commas; their X-Forwarded-For "
         "names the client", none, [](In in, Settings& to) {
             to.guard.trusted_proxies =
                 with_label(in.name, [&] { return AddressSet::parse(in.text); });
         }});
    add({"PUBLISH_ADDRESS", Topic::addresses,
         "the host's address on which Docker publishes the ports; with 127.0.0.1, the page Setup "
         "takes a private client for a browser on the server", none, [](In in, Settings& to) {
             to.is_published_on_loopback = to.service == Service::gateway && in.text == "127.0.0.1";
         }});
    add({"CORS_ORIGINS", Topic::addresses,
         "other sites whose pages may use the API, as in https://example.org, separated by commas; "
         "to write they need a token", none, read::cors_origins});
    add(check_row(read::settle_other_secret));

    add({"STRIPE_SECRET_KEY", Topic::cards,
         "lets guests pay by card; the same on all auction nodes", none, read::stripe_key,
         secret_on_page(setup_part::cards)});
    add({"STRIPE_WEBHOOK_SECRET", Topic::cards,
         "signing secret of Stripe's messages to /api/stripe/webhook", none,
         [](In in, Settings& to) { to.stripe.webhook_secret = in.text; },
         secret_on_page(setup_part::cards)});
    add({"STRIPE_TEST_SALES", Topic::cards,
         "1: on a staging server, test cards pay in all sales, and not only in rehearsals", "0",
         [](In in, Settings& to) { to.stripe.has_test_sales = in.flag(); }});
    add({"STRIPE_URL", Topic::cards, "another server for Stripe's API, for tests",
         "https://api.stripe.com", read::stripe_url});

    add({"MAIL_URL", Topic::mail,
         "server that sends sign-in links and mails about lots, as in "
         "smtp://USER:PASSWORD@HOST:587?from=auction@example.org", none, read::mail_server,
         secret_on_page(setup_part::mail)});
    add({"MAIL_OAUTH_URL", Topic::mail,
         "token endpoint of OAuth 2.0; its tokens replace that PASSWORD", none,
         into_mail_oauth(&MailOAuth::token_url), on_page(setup_part::mail)});
    add({"MAIL_OAUTH_CLIENT_ID", Topic::mail, "this server's name there", none,
         into_mail_oauth(&MailOAuth::client_id), on_page(setup_part::mail)});
    add({"MAIL_OAUTH_CLIENT_SECRET", Topic::mail, "its secret there", none,
         into_mail_oauth(&MailOAuth::client_secret), secret_on_page(setup_part::mail)});
    add({"MAIL_OAUTH_REFRESH_TOKEN", Topic::mail, "the grant of the mailbox's owner",
         described("none: the client acts for itself"),
         into_mail_oauth(&MailOAuth::refresh_token), secret_on_page(setup_part::mail)});
    add({"MAIL_OAUTH_SCOPE", Topic::mail, "scope of the tokens", none,
         into_mail_oauth(&MailOAuth::scope), on_page(setup_part::mail)});
    add(check_row(read::settle_mail_oauth));
    add({"PUSH_CONTACT", Topic::mail,
         "mailto: or https: URL at which push services can reach the operator",
         described("$PUBLIC_URL if it has https and a public name, else the sender of mails"),
         read::push_contact});

    const std::string usual_rate = to_string(limits::account_requests_per_second);
    add({"RATE_LIMIT_PER_SECOND", Topic::limits,
         "requests of one account each second, or of one address without accounts\n",
         {usual_rate, usual_rate + " with accounts, else no limit"}, read::rate_limit});
    add({"RATE_LIMIT_BURST", Topic::limits, "requests at once", described("$RATE_LIMIT_PER_SECOND"),
         read::rate_limit_burst});

    add({"RAFT_NODE_ID", Service::raft_node, "number of this node in RAFT_PEERS", none,
         read::node_id});
    add({"RAFT_PEERS", Service::raft_node,
         "all nodes, as in 1=http://raft_node_1:9001,2=http://raft_node_2:9001", none,
         read::peers});
    add(port_row(Service::raft_node, Service::raft_node, [](In in, Settings& to) {
        to.raft.port = in.port();
    }));
    add(check_row(read::settle_node));

    add({"COORDINATOR_NAME", Service::two_phase_coordinator, "name in logs", "coordinator",
         read::coordinator_name});
    add(port_row(Service::two_phase_coordinator, {Service::two_phase_coordinator, -1},
                 [](In in, Settings& to) { to.coordinator.port = in.port(); }));
    add({"TWO_PHASE_TIMEOUT_MS", {Service::two_phase_coordinator, 1}, "time to vote", "2000",
         [](In in, Settings& to) {
             to.coordinator.vote_time_ms = in.number(50, limits::max_vote_time_ms);
         }});
    add({"PARTICIPANTS", Service::two_phase_coordinator,
         "services that vote, as in auction_service=http://auction_service:8001,...",
         {default_participants(), "all four services at their default URLs"}, read::participants});
    add({"PARTICIPANT_TOKENS", Service::two_phase_coordinator,
         "secrets that added participants get from the coordinator, as in fraud_check=TOKEN,...",
         none, read::participant_tokens});
    // clang-format on
    return rows;
}

}  // namespace

bool SettingRow::applies_to(Service running) const {
    return place.topic != Topic::one_service || place.service == running ||
           row_of(place.service).is_listed;
}

const std::vector<SettingRow>& setting_table() {
    static const std::vector<SettingRow> table = make_setting_table();
    return table;
}

std::string removal_of(std::string_view name) {
    constexpr std::pair<const char*, const char*> removed[] = {
        {"RAFT_JOIN", "remove it, and start a node that is not a member yet with JOIN"},
        {"TLS", "remove it, or use CLUSTER_TLS"},
        {"URL", "remove it, or use PUBLIC_URL"}};
    for (const auto& [setting, advice] : removed) {
        if (name == setting) return std::string(setting) + " is no longer accepted: " + advice;
    }
    return "";
}

std::vector<const SettingRow*> settings_in_help_order() {
    std::vector<const SettingRow*> rows;
    for (const SettingRow& row : setting_table()) {
        if (*row.name != '\0') rows.push_back(&row);
    }
    std::stable_sort(rows.begin(), rows.end(),
                     [](const auto* one, const auto* other) { return one->place < other->place; });
    return rows;
}

}  // namespace gavel
