#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "common/http/server/client_limits.h"
#include "common/http/server/middleware.h"
#include "common/http/server/request_guard.h"
#include "common/http/tls/tls_mode.h"
#include "common/http/url.h"
#include "common/logging/logging.h"
#include "common/mail/mailer.h"
#include "common/web/web_client.h"
#include "consensus/raft/driver/raft_node.h"
#include "consensus/table_log/driver/log_database.h"
#include "services/accounts/sign_in/provider.h"
#include "services/auction/cards/stripe_settings.h"
#include "services/backup/backup.h"
#include "services/contract/account.h"
#include "services/contract/limits.h"
#include "services/settings/environment.h"
#include "services/settings/off_site_settings.h"
#include "services/settings/service_table.h"

namespace gavel {
namespace auction {
struct Command;
}

// The settings of a coordinator of two-phase commit.
struct CoordinatorSettings {
    struct Participant {
        std::string name;
        std::vector<ServiceURL> urls;  // one, or the nodes of a cluster
    };
    // A participant that is not one of Gavel's services.
    struct Added {
        std::string name;
        WebURL url;
        std::string token = {};  // "": none
    };

    std::string name;
    std::uint16_t port = 0;
    std::vector<Participant> participants;  // first the auction service, which has the decisions
    std::vector<Added> added;
    std::int64_t vote_time_ms = 0;
    // Only the simulator sets it: makes the client of the added participant with this name.
    std::function<std::unique_ptr<ServiceClient>(const std::string& name)> connect_added;
};

// LOG_LEVEL and LOG_FORMAT. They are read before the other settings, whose errors are logged.
// Throws ConfigError.
LogSettings read_log_settings(const Environment& environment);

// The other settings of a process. Their names, defaults and readers are in setting_table.cpp.
struct Settings {  // NOLINT(clang-analyzer-optin.performance.Padding): ordered by topic
    Service service = Service::all;
    AccessMode access = AccessMode::open;
    std::string bind_address;
    std::string frontend_bind_address = {};  // "": bind_address
    std::string data_dir;
    std::string secrets_dir;       // of cluster.token
    std::string auction_database;  // URL of the database that has the log; "": it is on this disk
    // Opens auction_database. The simulator has a model of it.
    std::function<std::shared_ptr<table_log::LogDatabase>(const std::string& url)> connect_database;
    // Only the simulator sets it (AuctionHouse::Options).
    std::function<void(const auction::Command&, std::string_view record)> check_record;
    std::string static_dir;  // "": the dashboard's files are in the executable

    std::uint16_t auction_port = 0;
    std::uint16_t bidding_port = 0;
    std::uint16_t history_port = 0;
    std::uint16_t accounts_port = 0;
    std::uint16_t backup_port = 0;
    std::uint16_t gateway_port = 0;
    std::uint16_t frontend_port = 0;
    std::optional<std::uint16_t> go_gateway_port;
    // Release 0.2 ran no accounts service with these settings, and used the one at accounts_url.
    bool accounts_were_elsewhere = false;
    std::size_t max_subscribers = 0;
    std::uint64_t max_image_bytes = 0;  // of all images together

    std::vector<ServiceURL> auction_urls;  // one, or the nodes of a cluster
    ServiceURL bidding_url;
    ServiceURL history_url;
    ServiceURL accounts_url;
    std::optional<ServiceURL> backup_url;  // nothing: there is no backup service
    ServiceURL gateway_url;
    std::vector<ServiceURL> coordinator_urls;  // empty: no two-phase commit

    struct Place {
        std::uint16_t port = 0;
        ServiceURL url;
    };
    std::map<Service, Place> listed;  // see ServiceRow::is_listed

    Middleware::Secrets secrets;
    TLSMode tls_mode = default_tls_mode;
    OtherSecret on_other_secret = OtherSecret::is_error;
    std::string bidder_token_key;  // "": free names need no token
    std::string public_url;        // of the dashboard for browsers, without a slash at its end
    std::string path_prefix;       // the path of public_url: "/gavel", or ""
    bool is_published_on_loopback = false;  // PUBLISH_ADDRESS
    RequestGuard::Options guard;
    std::optional<MailServer> mail_server;  // nothing: the services send no e-mail
    Mailer::Send send_mail;                 // replaces the server in the simulator
    std::string push_contact;               // a mailto: or https: URL; "": none
    std::optional<accounts::ProviderSettings> provider;
    auction::StripeSettings stripe;
    bool webhook_allow_private = false;
    std::string backup_dir = {};                         // "": no backups are scheduled
    std::optional<std::int64_t> backup_interval_s = {};  // nothing: see BackupPace
    OffSiteSettings off_site = {};                       // may lack its secrets, as after a restore
    std::optional<RateLimiter::Options> rate_limits;     // nothing: no limits

    // Of the auction service; a single machine is a group of one node. Without a log_path the log
    // is in memory.
    raft::NodeSettings raft;
    bool is_new_house = false;        // NEW_HOUSE
    CoordinatorSettings coordinator;  // for Service::two_phase_coordinator only

    // Throws ConfigError.
    static Settings read(const Environment& environment);
    // Reads the cluster's secret from its file in secrets_dir, unless the environment has it. The
    // first process of an installation creates the file.
    void open_secrets();
    // The process runs this service, or all of them.
    bool runs(Service one) const;
    bool listens_on_all_addresses() const;
    const std::string& frontend_address() const {
        return frontend_bind_address.empty() ? bind_address : frontend_bind_address;
    }
    // PUBLIC_URL has a public name or address.
    bool is_on_internet() const;
    // This process runs all services, and keeps the log in a file.
    bool has_all_data() const { return service == Service::all && !raft.log_path.empty(); }
    // The URL of the dashboard for a browser on this machine, without a slash at its end.
    std::string local_dashboard_url() const;
    // The URL of a port that this process listens on, for other processes on this machine.
    ServiceURL local_url(std::uint16_t port) const;
    // The URL of a service for them: on this port if the process runs it, else elsewhere.
    ServiceURL url_of(Service one, std::uint16_t port, const ServiceURL& elsewhere) const {
        return runs(one) ? local_url(port) : elsewhere;
    }
    // The URLs of the dashboard and the API, as lines for the log of a start.
    std::vector<std::string> start_lines() const;
    bool may_call_without_tls() const;
    // The hosts of services, nodes and the database that this process calls, if they may be on the
    // Internet. Services and nodes are left out unless may_call_without_tls(), and a database if
    // its certificate is checked.
    std::vector<std::string> public_peers() const;
    // open_secrets() for a command that calls a running server: it throws without the file.
    void read_secrets();
    // The services that `gavel backup` reads. REQUIRES: read_secrets()
    BackupSource backup_source() const;
    // The data that `gavel restore` writes. Throws ConfigError.
    RestoreTarget restore_target() const;
};

}  // namespace gavel
