#include "services/settings/setting_readers.h"

#include <algorithm>
#include <set>
#include <string_view>
#include <utility>

#include "common/http/network_address.h"
#include "common/postgres/connection_string.h"
#include "common/web/web_client.h"
#include "consensus/table_log/driver/postgres_database.h"
#include "services/backup/backup.h"
#include "services/backup/stored_log.h"
#include "services/contract/limits.h"
#include "services/settings/setting_table.h"

namespace gavel::setting_readers {
namespace {

constexpr std::int64_t max_node_id = 1'000'000;
constexpr std::int64_t max_rate = 1'000'000;
constexpr std::size_t max_name_bytes = 64;

// "NAME=VALUE"
std::pair<std::string, std::string> parse_pair(const std::string& text) {
    const auto equals = text.find('=');
    if (equals == std::string::npos) throw std::invalid_argument("\"" + text + "\" has no =");
    return {text.substr(0, equals), text.substr(equals + 1)};
}

void add_participant(const std::string& text, CoordinatorSettings& to) {
    const auto [name, urls] = parse_pair(text);
    if (name.empty() || name.size() > max_name_bytes) {
        throw std::invalid_argument("the length of a name must be 1 to " +
                                    std::to_string(max_name_bytes) + " bytes");
    }
    if (urls.empty()) throw std::invalid_argument(name + " has no URL");
    const bool is_service = std::ranges::any_of(
        service_table, [&wanted = name](const ServiceRow& row) { return wanted == row.name; });
    if (is_service) {
        to.participants.push_back({name, parse_urls(urls, '|')});
    } else if (urls.find_first_of("|?") != std::string::npos) {
        throw std::invalid_argument(name +
                                    " is an added participant, and needs one URL without a query");
    } else {
        to.added.push_back({name, WebURL::parse(urls)});
    }
}

bool is_auction_service(const CoordinatorSettings::Participant& participant) {
    return participant.name == row_of(Service::auction).name;
}

void check_participants(const CoordinatorSettings& settings) {
    const auto& participants = settings.participants;
    if (participants.size() + settings.added.size() > limits::max_participants) {
        throw std::invalid_argument("there are more than " +
                                    std::to_string(limits::max_participants));
    }
    std::set<std::string> known;
    const auto expect_new = [&known](const std::string& text) {
        if (!known.insert(text).second) throw std::invalid_argument(text + " is listed twice");
    };
    const auto check_name = [&](const std::string& name) {
        expect_new(name);
        if (name == settings.name || name == row_of(Service::two_phase_coordinator).name) {
            throw std::invalid_argument("the coordinator itself is not a participant");
        }
    };
    const auto check_address = [&](const auto& url, const std::string& path) {
        expect_new(url.authority() + path);
        const bool is_here = url.host == "localhost" || url.host == "127.0.0.1" ||
                             url.host == "::1" || url.host == "0.0.0.0";
        if (is_here && url.port == settings.port) {
            throw std::invalid_argument(url.authority() + " is the coordinator itself");
        }
    };
    for (const auto& [name, urls] : participants) {
        check_name(name);
        for (const auto& url : urls) check_address(url, "");
    }
    for (const auto& added : settings.added) {
        check_name(added.name);
        check_address(added.url, added.url.target == "/" ? "" : added.url.target);
    }
    if (participants.empty() || !is_auction_service(participants.front())) {
        throw std::invalid_argument("auction_service is missing; it stores the decisions");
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

// On the Internet, the limit of an address is that of several accounts.
void set_rate_limits(Settings& settings, RateLimit account) {
    const std::uint64_t factor = settings.guard.serves_internet ? limits::accounts_of_address : 1;
    settings.rate_limits = RateLimiter::Options{
        .account = account, .address = {account.per_second * factor, account.burst * factor}};
}

}  // namespace

// TLS and URL never had an effect, and other programs use these names in the environment.
void refuse_removed(const Environment& environment, Settings&) {
    if (environment.find("RAFT_JOIN")) throw ConfigError(removal_of("RAFT_JOIN"));
}

void service(const SettingValue& in, Settings& to) {
    if (!in.is_set) return;
    std::string known;
    for (const ServiceRow& row : service_table) {
        if (in.text == row.name) {
            to.service = row.service;
            return;
        }
        known.append(row.name).append(", ");
    }
    throw ConfigError("SERVICE must be " + known + "or unset to run all of them, not \"" + in.text +
                      "\"");
}

void election_timeout(const SettingValue& in, Settings& to) {
    raft::NodeSettings& node = to.raft;
    const auto ends = split_setting(in.text, '-');
    if (ends.size() != 2) {
        throw ConfigError("RAFT_ELECTION_TIMEOUT_MS must be a range as in 1500-3000, not \"" +
                          in.text + "\"");
    }
    const std::string name = "each end of RAFT_ELECTION_TIMEOUT_MS";
    node.election_min_ms = parse_within(name, ends[0], 20, 600'000);
    node.election_max_ms = parse_within(name, ends[1], 20, 600'000);
    if (node.election_min_ms <= node.heartbeat_ms || node.election_max_ms < node.election_min_ms) {
        throw ConfigError("RAFT_ELECTION_TIMEOUT_MS must be a range above RAFT_HEARTBEAT_MS (" +
                          std::to_string(node.heartbeat_ms) + "), not \"" + in.text + "\"");
    }
}

void fast_failover(const SettingValue& in, Settings& to) {
    if (in.text != "on" && in.text != "off") {
        throw ConfigError("RAFT_FAST_FAILOVER must be on or off, not \"" + in.text + "\"");
    }
    to.raft.fast_failover = in.text == "on";
}

void auction_log(const SettingValue& in, Settings& to) {
    constexpr std::string_view sqlite = "sqlite:";
    const std::string own = to.data_dir + "/auction.db";
    const std::string text = in.is_set ? in.text : std::string(sqlite) + own;
    if (is_postgres_url(text)) {
        const std::string why = syntax_error_in(text);
        if (!why.empty()) throw ConfigError("AUCTION_LOG: " + why);
        to.auction_database = text;
        to.connect_database = [](const std::string& url) {
            return std::make_shared<table_log::PostgresDatabase>(url, mark_of_restored_database);
        };
        to.raft.log_path = own;  // for the files beside the log
    } else if (text.starts_with(sqlite) && text.size() > sqlite.size()) {
        to.raft.log_path = text.substr(sqlite.size());
    } else if (text != "memory:") {
        throw ConfigError("AUCTION_LOG must be memory:, sqlite:PATH or postgresql://…, not \"" +
                          without_passwords(text, {text}) + "\"");
    }
}

void tls_mode(const SettingValue& in, Settings& to) {
    if (in.text == "off") {
        to.tls_mode = TLSMode::off;
    } else if (in.text == "prefer") {
        to.tls_mode = TLSMode::prefer;
    } else if (in.text == "outgoing") {
        to.tls_mode = TLSMode::outgoing;
    } else if (in.text == "require") {
        to.tls_mode = TLSMode::require;
    } else {
        throw ConfigError("CLUSTER_TLS must be off, prefer, outgoing or require, not \"" + in.text +
                          "\"");
    }
}

void check_provider(const Environment&, Settings& to) {
    if (!to.provider) return;
    with_label("OIDC_ISSUER=" + to.provider->issuer, [&] { to.provider->check(); });
}

void access(const SettingValue& in, Settings& to) {
    if (in.text == "accounts") to.access = AccessMode::accounts;
    if (in.text == "tokens") to.access = AccessMode::tokens;
    to.guard.serves_internet = to.access != AccessMode::open;
    to.guard.open_to_all = in.text == "open";
    if (in.text.empty() || to.guard.serves_internet || to.guard.open_to_all) return;
    throw ConfigError(
        "ACCESS must be accounts, tokens, open, or unset to serve private networks only; not \"" +
        in.text + "\"");
}

void public_url(const SettingValue& in, Settings& to) {
    to.public_url = in.is_set ? in.text : "http://localhost:" + std::to_string(to.frontend_port);
    while (to.public_url.ends_with('/')) to.public_url.pop_back();
    if (!in.is_set) return;
    const auto url =
        with_label("PUBLIC_URL=" + to.public_url, [&] { return WebURL::parse(to.public_url); });
    to.guard.public_host = url.host;
    to.guard.public_origin = origin_of(url);
    if (url.target.find('?') != std::string::npos) {
        throw ConfigError("PUBLIC_URL=" + to.public_url + ": it has a query (?)");
    }
    if (url.target != "/") to.path_prefix = url.target;
}

void settle_access(const Environment& environment, Settings& to) {
    RequestGuard::Options& guard = to.guard;
    if (to.is_on_internet() && !guard.open_to_all) {
        if (!std::exchange(guard.serves_internet, true)) to.access = AccessMode::accounts;
        if (to.public_url.starts_with("http://")) {
            throw ConfigError(
                "PUBLIC_URL must begin with https://, since people sign in there, not \"" +
                to.public_url + "\"; ACCESS=open works without accounts");
        }
    }
    for (const char* name : {"BIND_ADDRESS", "FRONTEND_BIND_ADDRESS"}) {
        const std::string address = environment.text(name, "");
        if (guard.open_to_all || guard.serves_internet || !is_public(address)) continue;
        throw ConfigError(name + ('=' + address) +
                          " is a public address: set ACCESS=accounts, or ACCESS=open to let "
                          "everybody bid under any name");
    }
    const bool has_key = !environment.secret("BIDDER_TOKEN_KEY").empty();
    if (to.access == AccessMode::tokens && !has_key) {
        throw ConfigError("ACCESS=tokens needs BIDDER_TOKEN_KEY, with which your site signs them");
    }
    if (to.access == AccessMode::open && has_key) to.access = AccessMode::tokens;
    if (is_public(to.bind_address)) guard.own_address = AddressSet::parse(to.bind_address);
}

void cors_origins(const SettingValue& in, Settings& to) {
    if (!in.is_set) return;
    for (const auto& origin : split_setting(in.text, ',')) {
        to.guard.cors_origins.push_back(with_label(in.name, [&] { return parse_origin(origin); }));
    }
}

// A process that takes part in Raft or two-phase commit never falls back. Neither do backups and
// commands, which have a ClusterTLS of their own.
void settle_other_secret(const Environment& environment, Settings& to) {
    const bool is_strict = to.access != AccessMode::open || environment.find("CLUSTER_TLS") ||
                           environment.find("CLUSTER_TOKEN");
    if (is_strict || to.service == Service::all || to.service == Service::backup ||
        to.service == Service::raft_node || to.service == Service::two_phase_coordinator) {
        to.on_other_secret = OtherSecret::is_error;
    } else if (to.service == Service::auction ||
               (to.service == Service::gateway && !to.coordinator_urls.empty())) {
        to.on_other_secret = OtherSecret::is_expected;
    } else {
        to.on_other_secret = OtherSecret::falls_back;
    }
}

void stripe_key(const SettingValue& in, Settings& to) {
    const std::string& key = in.text;
    const bool is_secret_key =
        (key.starts_with("sk_") || key.starts_with("rk_")) &&
        std::all_of(key.begin(), key.end(), [](char c) { return c > ' ' && c <= '~'; });
    if (!key.empty() && !is_secret_key) {
        throw ConfigError("STRIPE_SECRET_KEY must be a secret key (sk_) or a restricted one (rk_)");
    }
    to.stripe.secret_key = key;
    to.stripe.public_url = to.public_url;
}

void stripe_url(const SettingValue& in, Settings& to) {
    to.stripe.url = with_label(in.name, [&] { return WebURL::parse(in.text); });
    if (to.stripe.is_live() && !to.stripe.url.is_protected()) {
        throw ConfigError("STRIPE_URL must begin with https://, because a live key is sent to it");
    }
}

void mail_server(const SettingValue& in, Settings& to) {
    if (!in.is_set) return;
    to.mail_server =
        with_label(in.name, [&] { return MailServer::parse(in.text, to.guard.public_host); });
    to.mail_server->oauth = MailOAuth();
}

void settle_mail_oauth(const Environment&, Settings& to) {
    if (!to.mail_server) return;
    MailServer& server = *to.mail_server;
    if (server.oauth->token_url.empty() && server.oauth->client_id.empty()) {
        server.oauth.reset();
        return;
    }
    with_label("MAIL_OAUTH_URL", [&] { server.oauth->check(); });
    if (server.user.empty() || !server.password.empty()) {
        throw ConfigError(
            "with MAIL_OAUTH_URL, MAIL_URL must have a user and no password, as in "
            "smtp://auction%40example.org@HOST:587?from=auction@example.org");
    }
}

// RFC 8292, section 2.1. Apple also refuses names that are not public.
void push_contact(const SettingValue& in, Settings& to) {
    const std::string mailto = "mailto:";
    const auto is_usable = [&mailto](const std::string& contact) {
        if (contact.starts_with("https://")) return is_public_name(WebURL::parse(contact).host);
        return contact.starts_with(mailto) && is_mail_address(contact.substr(mailto.size())) &&
               is_public_name(contact.substr(contact.rfind('@') + 1));
    };
    if (in.is_set) {
        if (!with_label(in.name, [&] { return is_usable(in.text); })) {
            throw ConfigError(
                "PUSH_CONTACT must be like mailto:ann@example.org or "
                "https://example.org, with a public name; not \"" +
                in.text + "\"");
        }
        to.push_contact = in.text;
    } else if (!is_usable(to.public_url) && to.mail_server &&
               is_usable(mailto + to.mail_server->from)) {
        to.push_contact = mailto + to.mail_server->from;
    } else if (to.public_url.starts_with("https://")) {
        to.push_contact = to.public_url;
    }
}

void rate_limit(const SettingValue& in, Settings& to) {
    if (!in.is_set && !to.guard.serves_internet) return;
    const auto per_second = static_cast<std::uint64_t>(in.number(1, max_rate));
    set_rate_limits(to, {per_second, per_second});
}

void rate_limit_burst(const SettingValue& in, Settings& to) {
    if (!in.is_set || !to.rate_limits) return;
    const auto burst = static_cast<std::uint64_t>(in.number(1, max_rate));
    set_rate_limits(to, {to.rate_limits->account.per_second, burst});
}

void node_id(const SettingValue& in, Settings& to) {
    if (!to.raft.join_url.empty()) return;
    if (!in.is_set) {
        throw ConfigError(
            "RAFT_NODE_ID must be set to the number of this node in RAFT_PEERS. To join a running "
            "cluster, set JOIN instead");
    }
    to.raft.id = static_cast<raft::NodeId>(in.number(1, max_node_id));
}

void peers(const SettingValue& in, Settings& to) {
    raft::NodeSettings& node = to.raft;
    if (!node.join_url.empty()) return;
    const std::string label =
        "RAFT_PEERS must list every node as in 1=http://a:9001,2=http://b:9001, not \"" + in.text +
        "\"";
    with_label(label, [&] {
        for (const auto& part : split_setting(in.text, ',')) {
            const auto [id_text, url] = parse_pair(part);
            const auto id = parse_within("a node id of RAFT_PEERS", id_text, 1, max_node_id);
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

void settle_node(const Environment& environment, Settings& to) {
    if (to.service == Service::raft_node) {
        to.raft.log_path = to.data_dir + "/raft.db";
        to.raft.is_dedicated = true;
    }
    // The others find this process at the only address on which it listens, else at the one from
    // which it calls the database or the cluster. Of several IPv6 addresses, that may be any.
    const bool has_one_address =
        !to.listens_on_all_addresses() && !to.bind_address.starts_with("127.");
    const bool joins_over_ipv6 =
        !to.raft.join_url.empty() && to.bind_address.find(':') != std::string::npos;
    if (to.raft.advertised_url.empty() && has_one_address &&
        (!to.auction_database.empty() || joins_over_ipv6)) {
        to.raft.advertised_url = to.local_url(to.raft.port).text();
    }
    to.raft.listens_on_ipv4_only = to.bind_address == "0.0.0.0";
    if (!to.auction_database.empty()) {
        to.accounts_were_elsewhere =
            environment.find(row_of(Service::accounts).url_setting).has_value() &&
            to.accounts_url.authority() != to.local_url(to.accounts_port).authority();
    }
    if (!to.raft.join_url.empty()) {
        if (to.raft.log_path.empty() || !to.auction_database.empty()) {
            throw ConfigError("JOIN needs a log on disk; leave AUCTION_LOG unset");
        }
        to.accounts_were_elsewhere = true;
    }
}

void coordinator_name(const SettingValue& in, Settings& to) {
    if (in.text.size() > max_name_bytes) {
        throw ConfigError("COORDINATOR_NAME must have at most " + std::to_string(max_name_bytes) +
                          " bytes");
    }
    to.coordinator.name = in.text;
}

void participants(const SettingValue& in, Settings& to) {
    auto& all = to.coordinator.participants;
    const std::string label =
        "PARTICIPANTS must list every participant as in "
        "auction_service=http://a:8001|http://b:8001,history_service=http://c:8003, not \"" +
        in.text + "\"";
    with_label(label, [&] {
        // The compose file appends a variable, which is usually empty, after a comma.
        const std::string list = in.text.substr(
            0, in.text.size() - (in.text.size() > 1 && in.text.ends_with(',') ? 1 : 0));
        for (const auto& part : split_setting(list, ',')) add_participant(part, to.coordinator);
        std::stable_partition(all.begin(), all.end(), is_auction_service);
        check_participants(to.coordinator);
    });
    to.auction_urls = all.front().urls;
}

// The errors do not repeat the text, which has secrets.
void participant_tokens(const SettingValue& in, Settings& to) {
    if (in.text.empty()) return;
    for (const auto& part : split_setting(in.text, ',')) {
        const std::size_t equals = part.find('=');
        auto& added = to.coordinator.added;
        const auto named =
            std::ranges::find(added, part.substr(0, equals), &CoordinatorSettings::Added::name);
        const std::string token = equals == std::string::npos ? "" : part.substr(equals + 1);
        const bool is_printable =
            std::ranges::all_of(token, [](char c) { return c > ' ' && c < 127; });
        if (named == added.end() || token.empty() || !is_printable) {
            throw ConfigError(
                "PARTICIPANT_TOKENS must have the form name=token,name=token, with the names of "
                "added participants in PARTICIPANTS, and tokens in ASCII without blanks");
        }
        named->token = token;
    }
}

}  // namespace gavel::setting_readers
