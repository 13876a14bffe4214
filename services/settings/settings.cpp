#include "services/settings/settings.h"

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <string_view>

#include "common/base/crypto.h"
#include "common/http/network_address.h"
#include "common/storage/files.h"
#include "services/settings/setting_table.h"

namespace gavel {
namespace {

// "postgresql://USER:PASSWORD@HOST:PORT,HOST/DATABASE?OPTIONS"
std::vector<std::string> database_hosts(std::string_view url) {
    url.remove_prefix(url.find("://") + 3);
    url = url.substr(0, url.find_first_of("/?"));
    url.remove_prefix(url.rfind('@') + 1);
    std::vector<std::string> hosts;
    for (const auto& part : split_setting(url, ',')) {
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

}  // namespace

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

Settings Settings::read(const Environment& environment) {
    Settings settings;
    for (const SettingRow& row : setting_table()) {
        if (!row.read || !row.applies_to(settings.service)) continue;
        const auto given = environment.find(row.name);
        row.read({environment, row.name, given.value_or(row.fallback.text), given.has_value()},
                 settings);
    }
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
    return ServiceURL{has_localhost ? "localhost" : address, frontend_port}.text() + path_prefix;
}

ServiceURL Settings::local_url(std::uint16_t port) const {
    return {listens_on_all_addresses() ? "127.0.0.1" : bind_address, port};
}

std::vector<std::string> Settings::start_lines() const {
    // Without PUBLIC_URL, the URL of the port that programs on this machine can call.
    const bool has_public_url = !guard.public_origin.empty();
    const auto url = [&](std::uint16_t port) {
        ServiceURL local = local_url(port);
        if (local.host == "127.0.0.1") local.host = "localhost";
        return has_public_url ? public_url : local.text();
    };
    return {"the dashboard is at " + (has_public_url ? public_url : local_dashboard_url()) + "/",
            "the API is described at " + url(gateway_port) + "/docs"};
}

bool Settings::may_call_without_tls() const {
    return tls_mode == TLSMode::off || tls_mode == TLSMode::prefer ||
           on_other_secret == OtherSecret::falls_back;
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
    for (const auto& [one, place] : listed) add_unless_here(one, place.url);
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
    if (!may_call_without_tls()) hosts.clear();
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
