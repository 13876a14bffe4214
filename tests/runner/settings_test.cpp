#include "services/settings/settings.h"

#include <doctest/doctest.h>

#include <filesystem>
#include <map>
#include <string>
#include <vector>

#include "services/settings/ignored_settings.h"
#include "tests/support/temporary_directory.h"

namespace gavel {
namespace {

using Variables = std::map<std::string, std::string>;

// Borrows the variables.
Environment environment_of(const Variables& variables) {
    return Environment([&variables](const char* name) {
        const auto found = variables.find(name);
        return found == variables.end() ? nullptr : found->second.c_str();
    });
}

Settings read(const Variables& variables) {
    return Settings::read(environment_of(variables));
}

CoordinatorSettings read_coordinator(Variables variables) {
    variables["SERVICE"] = "two_phase_coordinator";
    return read(variables).coordinator;
}

// The error text, or "" if the settings are accepted.
template <class Read>
std::string refusal_of(Read read, const Variables& variables) {
    try {
        read(variables);
    } catch (const ConfigError& error) {
        return error.what();
    }
    return "";
}

bool contains(const std::string& text, const std::string& part) {
    return text.find(part) != std::string::npos;
}

TEST_CASE("without settings all services run here, with the ports of the earlier platform") {
    const Settings settings = read({});
    CHECK(settings.service == Service::all);
    CHECK(settings.bind_address == "127.0.0.1");
    CHECK(settings.gateway_port == 8000);
    CHECK(settings.auction_port == 8001);
    CHECK(settings.bidding_port == 8002);
    CHECK(settings.history_port == 8003);
    CHECK(settings.listed.at(Service::notifier).port == 8004);
    CHECK(settings.accounts_port == 8005);
    CHECK(settings.frontend_port == 8080);
    CHECK_FALSE(settings.go_gateway_port);
    CHECK(settings.max_subscribers == 15'000);
    CHECK(settings.raft.log_path == "data/auction.db");
    REQUIRE(settings.auction_urls.size() == 1);
    CHECK(settings.auction_urls[0].authority() == "auction_service:8001");
    CHECK(settings.bidding_url.authority() == "bidding_service:8002");
    CHECK(settings.history_url.authority() == "history_service:8003");
    CHECK(settings.accounts_url.authority() == "accounts_service:8005");
    CHECK(settings.gateway_url.authority() == "gateway:8000");
    CHECK(settings.secrets.admin.empty());
    CHECK_FALSE(settings.webhook_allow_private);
    CHECK_FALSE(settings.rate_limits);
    CHECK(settings.access == AccessMode::open);
    CHECK(settings.guard.trusted_proxies.empty());
    CHECK_FALSE(settings.guard.open_to_all);
    CHECK(settings.guard.public_host.empty());
    CHECK(settings.secrets_dir == "data");
    CHECK(settings.public_url == "http://localhost:8080");
}

TEST_CASE("a service that runs alone listens on all addresses") {
    const std::pair<const char*, Service> rows[] = {
        {"auction_service", Service::auction},   {"bidding_service", Service::bidding},
        {"history_service", Service::history},   {"notifier_service", Service::notifier},
        {"accounts_service", Service::accounts}, {"gateway", Service::gateway},
        {"frontend", Service::frontend}};
    for (const auto& [name, service] : rows) {
        const Settings settings = read({{"SERVICE", name}});
        CHECK(settings.service == service);
        CHECK(settings.bind_address == "0.0.0.0");
    }
}

TEST_CASE("each variable has its setting") {
    const Settings settings = read({{"BIND_ADDRESS", "::1"},
                                    {"DATA_DIR", "/var/gavel"},
                                    {"GATEWAY_PORT", "1"},
                                    {"AUCTION_SERVICE_PORT", "2"},
                                    {"BIDDING_SERVICE_PORT", "3"},
                                    {"HISTORY_SERVICE_PORT", "4"},
                                    {"FRONTEND_PORT", "5"},
                                    {"GO_GATEWAY_PORT", "6"},
                                    {"SSE_MAX_SUBSCRIBERS", "20000"},
                                    {"NOTIFIER_SERVICE_PORT", "7"},
                                    {"NOTIFIER_SERVICE_URL", "http://n:15"},
                                    {"ACCOUNTS_SERVICE_PORT", "8"},
                                    {"ACCOUNTS_SERVICE_URL", "http://ac:16"},
                                    {"AUCTION_SERVICE_URL", "http://localhost:2"},
                                    {"BIDDING_SERVICE_URL", "http://b:12/"},
                                    {"HISTORY_SERVICE_URL", "http://h:13"},
                                    {"GATEWAY_URL", "http://g:14"},
                                    {"STATIC_DIR", "/srv/www"},
                                    {"ADMIN_TOKEN", "sixteen secrets!"},
                                    {"WEBHOOK_ALLOW_PRIVATE", "1"},
                                    {"RATE_LIMIT_PER_SECOND", "50"},
                                    {"TRUSTED_PROXIES", "10.0.0.0/8,::1"},
                                    {"CORS_ORIGINS", "https://shop.example/, http://b:81"},
                                    {"ACCESS", "open"},
                                    {"PUBLIC_URL", "https://auctions.example.org:8443/gavel/"},
                                    {"SECRETS_DIR", "/run/secrets"}});
    CHECK(settings.bind_address == "::1");
    CHECK(settings.raft.log_path == "/var/gavel/auction.db");
    CHECK(settings.gateway_port == 1);
    CHECK(settings.auction_port == 2);
    CHECK(settings.bidding_port == 3);
    CHECK(settings.history_port == 4);
    CHECK(settings.listed.at(Service::notifier).port == 7);
    CHECK(settings.listed.at(Service::notifier).url.authority() == "n:15");
    CHECK(settings.accounts_port == 8);
    CHECK(settings.accounts_url.authority() == "ac:16");
    CHECK(settings.frontend_port == 5);
    CHECK(settings.go_gateway_port == 6);
    CHECK(settings.max_subscribers == 20'000);
    REQUIRE(settings.auction_urls.size() == 1);
    CHECK(settings.auction_urls[0].authority() == "localhost:2");
    CHECK(settings.bidding_url.authority() == "b:12");
    CHECK(settings.history_url.authority() == "h:13");
    CHECK(settings.gateway_url.authority() == "g:14");
    CHECK(settings.static_dir == "/srv/www");
    CHECK(settings.secrets.admin == "sixteen secrets!");
    CHECK(settings.webhook_allow_private);
    REQUIRE(settings.rate_limits);
    CHECK(settings.rate_limits->address.per_second == 50);
    CHECK(settings.rate_limits->address.burst == 50);
    CHECK(settings.access == AccessMode::open);
    CHECK(settings.guard.trusted_proxies.contains("10.1.2.3"));
    CHECK(settings.guard.open_to_all);
    CHECK(settings.guard.public_host == "auctions.example.org");
    CHECK(settings.guard.public_origin == "https://auctions.example.org:8443");
    CHECK(settings.guard.cors_origins ==
          std::vector<std::string>{"https://shop.example", "http://b:81"});
    CHECK(settings.public_url == "https://auctions.example.org:8443/gavel");
    CHECK(settings.path_prefix == "/gavel");
    CHECK(settings.secrets_dir == "/run/secrets");
}

TEST_CASE("the log is text of the level info, unless settings say otherwise") {
    const auto read_log = [](const Variables& variables) {
        return read_log_settings(environment_of(variables));
    };
    CHECK(read_log({}).level == "info");
    CHECK_FALSE(read_log({}).json);
    const LogSettings chosen = read_log({{"LOG_LEVEL", "debug"}, {"LOG_FORMAT", "json"}});
    CHECK(chosen.level == "debug");
    CHECK(chosen.json);
    CHECK(contains(refusal_of(read_log, {{"LOG_FORMAT", "xml"}}), "LOG_FORMAT"));
}

TEST_CASE("AUCTION_LOG overrides DATA_DIR, and an empty variable counts as unset") {
    CHECK(read({{"DATA_DIR", "/var/gavel"}, {"AUCTION_LOG", "memory:"}}).raft.log_path.empty());
    CHECK(read({{"DATA_DIR", ""}}).raft.log_path == "data/auction.db");
}

TEST_CASE("a log in PostgreSQL has its other files in DATA_DIR, and no cluster to join") {
    const char* const url = "postgresql://gavel@a,b/auctions";
    const Settings settings = read({{"DATA_DIR", "/var/gavel"}, {"AUCTION_LOG", url}});
    CHECK(settings.auction_database == url);
    CHECK(settings.raft.log_path == "/var/gavel/auction.db");
    CHECK(settings.raft.advertised_url.empty());
    CHECK(read({{"AUCTION_LOG", url}, {"BIND_ADDRESS", "10.0.0.7"}}).raft.advertised_url ==
          "http://10.0.0.7:8001");
    CHECK_FALSE(settings.accounts_were_elsewhere);
    CHECK(read({{"AUCTION_LOG", url}, {"ACCOUNTS_SERVICE_URL", "http://first:8005"}})
              .accounts_were_elsewhere);
    CHECK(
        contains(refusal_of(read, {{"AUCTION_LOG", url}, {"JOIN", "http://first:8001"}}), "JOIN"));
}

TEST_CASE("an invalid variable is refused with its name and its value") {
    const std::pair<const char*, const char*> rows[] = {
        {"SERVICE", "auction"},
        {"SERVICE", "raft"},
        {"GATEWAY_PORT", "0"},
        {"GATEWAY_PORT", "+80"},
        {"GATEWAY_PORT", "0x50"},
        {"AUCTION_SERVICE_PORT", "65536"},
        {"BIDDING_SERVICE_PORT", "x"},
        {"HISTORY_SERVICE_PORT", "8003 "},
        {"FRONTEND_PORT", "-1"},
        {"GO_GATEWAY_PORT", "7000x"},
        {"AUCTION_SERVICE_URL", "auction:8001"},
        {"AUCTION_SERVICE_URL", "ftp://a"},
        {"BIDDING_SERVICE_URL", "https://b:1"},
        {"BIDDING_SERVICE_URL", "http://b1:1,http://b2:1"},
        {"HISTORY_SERVICE_URL", "http://h:1/x"},
        {"GATEWAY_URL", "http://"},
        {"AUCTION_LOG", "sqlite:"},
        {"AUCTION_LOG", "mysql://x"},
        {"AUCTION_LOG", "memory:x"},
        {"AUCTION_LOG", "/var/auction.db"},
        {"SSE_MAX_SUBSCRIBERS", "0"},
        {"SSE_MAX_SUBSCRIBERS", "-1"},
        {"WEBHOOK_ALLOW_PRIVATE", "yes"},
        {"RATE_LIMIT_PER_SECOND", "0"},
        {"RATE_LIMIT_PER_SECOND", "1.5"},
        {"TRUSTED_PROXIES", "proxy.example"},
        {"ACCESS", "closed"},
        {"PUBLIC_URL", "auctions.example.org"},
        {"PUBLIC_URL", "https://auctions.example.org/gavel?lang=en"},
        {"CORS_ORIGINS", "https://shop.example/page"},
        {"OIDC_ISSUER", "http://login.example.org"},
        {"OIDC_ISSUER", "https://login.example.org"},  // without OIDC_CLIENT_ID
        {"ACCOUNTS_SERVICE_URL", "https://ac:1"},
    };
    for (const auto& row : rows) {
        INFO(row.first << "=" << row.second);
        const auto refusal = refusal_of(read, {{row.first, row.second}});
        CHECK(contains(refusal, row.first));
        CHECK(contains(refusal, row.second));
    }
}

TEST_CASE("an invalid MAIL_URL is refused without its password") {
    const auto refusal = refusal_of(read, {{"MAIL_URL", "smtp://ann:hidden@mail.example.org"}});
    CHECK(refusal.starts_with("MAIL_URL"));
    CHECK_FALSE(contains(refusal, "hidden"));
}

TEST_CASE("a setting that says where the data goes is refused by a process that would ignore it") {
    const auto serve = [](const Variables& variables) {
        refuse_ignored_settings(environment_of(variables), read(variables));
    };
    const Variables::value_type peers{"RAFT_PEERS", "1=http://a:9001,2=http://b:9001"};
    const Variables::value_type id{"RAFT_NODE_ID", "1"};
    const Variables::value_type elsewhere{"AUCTION_SERVICE_URL", "http://a:8001"};
    const Variables::value_type participants{"PARTICIPANTS", "auction_service=http://a:8001"};
    const std::pair<Variables, std::string> refused[] = {
        {{peers, id}, "RAFT_PEERS needs SERVICE=raft_node"},
        {{id}, "RAFT_NODE_ID needs SERVICE=raft_node"},
        {{peers, id, {"SERVICE", "auction_service"}}, "RAFT_PEERS needs SERVICE=raft_node"},
        {{peers, id, {"SERVICE", "raft_node"}, {"AUCTION_LOG", "postgresql://db/gavel"}},
         "AUCTION_LOG does not apply"},
        {{elsewhere}, "AUCTION_SERVICE_URL names another server"},
        {{{"AUCTION_SERVICE_URL", "http://localhost:9001"}}, "AUCTION_SERVICE_URL names another"},
        {{participants}, "PARTICIPANTS needs SERVICE=two_phase_coordinator"}};
    for (const auto& [variables, begin] : refused) {
        INFO(begin);
        CHECK(refusal_of(serve, variables).starts_with(begin));
    }
    // The processes of an installation can share one file of settings.
    const Variables accepted[] = {{peers, id, elsewhere, participants, {"SERVICE", "gateway"}},
                                  {{"AUCTION_SERVICE_URL", "http://localhost:8001"}},
                                  {elsewhere, {"JOIN", "http://a:8001"}},
                                  {participants, {"COORDINATOR_URL", "http://c:9100"}}};
    for (const Variables& variables : accepted) CHECK(refusal_of(serve, variables) == "");
}

TEST_CASE("the auction service can have several nodes, separated by commas") {
    const auto urls =
        read({{"SERVICE", "gateway"},
              {"AUCTION_SERVICE_URL", "http://n1:9001,http://n2:9001/, http://n1:9002 "}})
            .auction_urls;
    REQUIRE(urls.size() == 3);
    CHECK(urls[0].authority() == "n1:9001");
    CHECK(urls[1].authority() == "n2:9001");
    CHECK(urls[2].authority() == "n1:9002");
}

TEST_CASE("an invalid list of nodes is refused with the wrong item") {
    const std::pair<const char*, const char*> rows[] = {
        {"http://n1:9001,n2:9001,http://n3:9001", "\"n2:9001\" is not a valid service URL"},
        {"http://n1:9001,http://n2:x", "\"http://n2:x\" is not a valid service URL"},
        {"http://n1:9001,", "\"\" is not a valid service URL"},
        {",http://n1:9001", "\"\" is not a valid service URL"},
        {"http://n1:9001;http://n2:9001",
         "\"http://n1:9001;http://n2:9001\" is not a valid service URL"},
        {"http://n1:9001,http://n2:9001,http://n1:9001/", "\"http://n1:9001/\" is listed twice"},
    };
    for (const auto& row : rows) {
        INFO(row.first);
        const auto refusal = refusal_of(read, {{"AUCTION_SERVICE_URL", row.first}});
        CHECK(refusal.starts_with("AUCTION_SERVICE_URL"));
        CHECK(contains(refusal, row.second));
    }
}

TEST_CASE("people need accounts if ACCESS says so, or if the dashboard is on the Internet") {
    struct Row {
        const char* access;
        const char* public_url;
        AccessMode mode;
    };
    const Row rows[] = {
        {"", "", AccessMode::open},
        {"", "http://192.168.1.5:8080", AccessMode::open},
        {"", "http://hall.local", AccessMode::open},
        {"", "https://auctions.example.org", AccessMode::accounts},
        {"", "https://8.8.8.8", AccessMode::accounts},
        {"accounts", "", AccessMode::accounts},
        {"accounts", "http://hall.local", AccessMode::accounts},
        {"open", "https://auctions.example.org", AccessMode::open},
        {"open", "http://auctions.example.org", AccessMode::open},
    };
    for (const auto& row : rows) {
        CAPTURE(row.access);
        CAPTURE(row.public_url);
        const auto settings = read({{"ACCESS", row.access}, {"PUBLIC_URL", row.public_url}});
        CHECK(settings.access == row.mode);
        CHECK(settings.guard.serves_internet == (row.mode == AccessMode::accounts));
        CHECK(settings.guard.open_to_all == (std::string(row.access) == "open"));
    }
}

TEST_CASE("BIDDER_TOKEN_KEY alone does not open a server to the Internet or switch accounts off") {
    const auto with_key = [](const char* access, const char* public_url = "") {
        return read({{"ACCESS", access},
                     {"PUBLIC_URL", public_url},
                     {"BIDDER_TOKEN_KEY", "a key of sixteen bytes"}});
    };
    CHECK(with_key("").access == AccessMode::tokens);
    CHECK_FALSE(with_key("").guard.serves_internet);
    CHECK_FALSE(with_key("").guard.open_to_all);
    CHECK(with_key("open").access == AccessMode::tokens);
    CHECK(with_key("accounts").access == AccessMode::accounts);
    CHECK(with_key("", "https://auctions.example.org").access == AccessMode::accounts);
    const auto site = with_key("tokens", "https://auctions.example.org");
    CHECK(site.access == AccessMode::tokens);
    CHECK(site.guard.serves_internet);
    CHECK(site.rate_limits.has_value());
    CHECK_THROWS_WITH(read({{"ACCESS", "tokens"}}), doctest::Contains("needs BIDDER_TOKEN_KEY"));
    CHECK_THROWS_WITH(with_key("tokens", "http://auctions.example.org"),
                      doctest::Contains("https://"));
}

TEST_CASE("on the Internet, people sign in over HTTPS only") {
    for (const char* access : {"", "accounts"}) {
        const auto refusal =
            refusal_of(read, {{"ACCESS", access}, {"PUBLIC_URL", "http://auctions.example.org"}});
        CHECK(refusal.starts_with("PUBLIC_URL must begin with https://"));
    }
}

TEST_CASE("a server with a public address needs ACCESS") {
    const std::pair<const char*, const char*> address{"BIND_ADDRESS", "8.8.8.8"};
    CHECK(contains(refusal_of(read, {address}), "8.8.8.8 is a public address"));
    CHECK(refusal_of(read, {address, {"ACCESS", "open"}}).empty());
    CHECK(refusal_of(read, {address, {"ACCESS", "accounts"}}).empty());
    CHECK(refusal_of(read, {address, {"PUBLIC_URL", "https://auctions.example.org"}}).empty());
    for (const char* other : {"0.0.0.0", "::", "10.0.0.1", "localhost"}) {
        CHECK(refusal_of(read, {{"BIND_ADDRESS", other}}).empty());
    }
}

TEST_CASE("with accounts requests are limited, and an address has the limit of 20 accounts") {
    const auto limits = read({{"ACCESS", "accounts"}}).rate_limits;
    REQUIRE(limits);
    CHECK(limits->account.per_second == 50);
    CHECK(limits->address.per_second == 1'000);
    const auto lower = read({{"ACCESS", "accounts"}, {"RATE_LIMIT_PER_SECOND", "3"}}).rate_limits;
    REQUIRE(lower);
    CHECK(lower->account.burst == 3);
    CHECK(lower->address.burst == 60);
}

TEST_CASE("a secret has at least 16 characters, and no error shows it") {
    for (const char* name : {"ADMIN_TOKEN", "CLUSTER_TOKEN"}) {
        CAPTURE(name);
        const auto refusal = refusal_of(read, {{name, "fifteen letters"}});
        CHECK(refusal.starts_with(name));
        CHECK_FALSE(contains(refusal, "fifteen letters"));
        CHECK(refusal_of(read, {{name, "sixteen letters!"}}).empty());
    }
}

TEST_CASE("processes that share a folder share their secret, which only their user can read") {
    const testing::TemporaryDirectory folder;
    Settings first = read({{"SECRETS_DIR", folder.file("new")}});
    Settings second = first;
    first.open_secrets();
    second.open_secrets();
    CHECK(first.secrets.cluster.size() == 43);
    CHECK(second.secrets.cluster == first.secrets.cluster);
    CHECK(second.raft.token == first.secrets.cluster);
    namespace fs = std::filesystem;
    CHECK(fs::status(folder.file("new/cluster.token")).permissions() ==
          (fs::perms::owner_read | fs::perms::owner_write));
}

TEST_CASE("without settings a coordinator has the usual names and ports of the services") {
    const auto settings = read_coordinator({});
    CHECK(settings.name == "coordinator");
    CHECK(settings.port == 9100);
    CHECK(settings.vote_time_ms == 2'000);
    REQUIRE(settings.participants.size() == 4);
    CHECK(settings.participants[0].name == "auction_service");
    CHECK(settings.participants[3].urls.at(0).authority() == "notifier_service:8004");
}

TEST_CASE("the auction service is the first participant, and each one can have several nodes") {
    const auto participants =
        read_coordinator(
            {{"PARTICIPANTS", "bidding_service=http://b:1,auction_service=http://a:1|http://a:2"}})
            .participants;
    REQUIRE(participants.size() == 2);
    CHECK(participants[0].name == "auction_service");
    REQUIRE(participants[0].urls.size() == 2);
    CHECK(participants[0].urls[1].authority() == "a:2");
}

TEST_CASE("a participant that is none of the services is added, and can have a token") {
    const char* const list = "auction_service=http://a:1,fraud=https://f.example/gavel,";
    const auto added =
        read_coordinator({{"PARTICIPANTS", list}, {"PARTICIPANT_TOKENS", "fraud=a=b"}}).added;
    REQUIRE(added.size() == 1);
    CHECK(added[0].url.https);
    CHECK(added[0].url.target == "/gavel");
    CHECK(added[0].token == "a=b");
    const auto refusal = refusal_of(read_coordinator,
                                    {{"PARTICIPANTS", list}, {"PARTICIPANT_TOKENS", "froud=hush"}});
    CHECK(refusal.starts_with("PARTICIPANT_TOKENS"));
    CHECK_FALSE(contains(refusal, "hush"));
}

TEST_CASE("an invalid list of participants is refused in one line with the reason") {
    const std::pair<const char*, const char*> rows[] = {
        {"auction_service", "has no ="},
        {"=http://a:1", "the length of a name"},
        {"a=", "a has no URL"},
        {"a=nowhere", "nowhere"},
        {",", "has no ="},
        {"a=http://a:1,a=http://b:1", "a is listed twice"},
        {"a=http://a:1,b=http://a:1", "a:1 is listed twice"},
        {"auction_service=http://a:1|http://a:1", "\"http://a:1\" is listed twice"},
        {"a=http://a:1|http://b:1", "needs one URL"},
        {"a=http://a:1,coordinator=http://b:1", "the coordinator itself is not a participant"},
        {"two_phase_coordinator=http://b:1", "the coordinator itself is not a participant"},
        {"a=http://a:1", "auction_service is missing"},
        {"a=http://localhost:9100", "is the coordinator itself"},
        {"a=http://127.0.0.1:9100", "is the coordinator itself"},
    };
    for (const auto& row : rows) {
        CAPTURE(row.first);
        const auto refusal = refusal_of(read_coordinator, {{"PARTICIPANTS", row.first}});
        CHECK(refusal.starts_with("PARTICIPANTS"));
        CHECK(contains(refusal, row.second));
        CHECK_FALSE(contains(refusal, "\n"));
    }
}

TEST_CASE("the time to vote is from 50 ms to a minute") {
    for (const char* bad : {"0", "49", "60001", "2s", "-1"}) {
        CHECK(refusal_of(read_coordinator, {{"TWO_PHASE_TIMEOUT_MS", bad}}) != "");
    }
    CHECK(read_coordinator({{"TWO_PHASE_TIMEOUT_MS", "50"}}).vote_time_ms == 50);
    CHECK(read_coordinator({{"COORDINATOR_NAME", "two"}}).name == "two");
}

TEST_CASE("peers with a public address or name are listed, if the process calls them") {
    using Hosts = std::vector<std::string>;
    CHECK(read({{"SERVICE", "gateway"}}).public_peers().empty());
    const Variables::value_type prefer{"CLUSTER_TLS", "prefer"};
    CHECK(read({prefer, {"JOIN", "http://10.0.0.1:8001"}}).public_peers().empty());
    CHECK(read({prefer, {"JOIN", "http://8.8.8.8:8001"}}).public_peers() == Hosts{"8.8.8.8"});
    CHECK(read({prefer, {"GATEWAY_URL", "http://8.8.8.8:8000"}}).public_peers().empty());
    CHECK(read({{"JOIN", "http://8.8.8.8:8001"}}).public_peers().empty());  // it gets only TLS
    CHECK(read({{"SERVICE", "frontend"}, {"GATEWAY_URL", "http://8.8.8.8:8000"}}).public_peers() ==
          Hosts{"8.8.8.8"});  // it may fall back
    CHECK(read({prefer,
                {"SERVICE", "raft_node"},
                {"RAFT_NODE_ID", "1"},
                {"RAFT_PEERS",
                 "1=http://a.internal:1,2=http://b.example.org:1,3=http://[2600::1]:1"}})
              .public_peers() == Hosts{"2600::1", "b.example.org"});
    const std::string database = "postgresql://ann:secret@10.0.0.1:5432,db.example.org/gavel";
    CHECK(read({{"AUCTION_LOG", database}}).public_peers() == Hosts{"db.example.org"});
    CHECK(read({{"AUCTION_LOG", database + "?sslmode=verify-full"}}).public_peers().empty());
}

TEST_CASE("with CLUSTER_TLS=require only a database counts as a public peer") {
    const auto settings = read({{"CLUSTER_TLS", "require"},
                                {"ADVERTISE_URL", "http://a.example.org:8001"},
                                {"AUCTION_LOG", "postgresql://db.example.org/gavel"}});
    CHECK(settings.public_peers() == std::vector<std::string>{"db.example.org"});
}

TEST_CASE("CLUSTER_TLS has four modes, and by default all calls use TLS") {
    CHECK(read({}).tls_mode == TLSMode::outgoing);
    CHECK(read({{"CLUSTER_TLS", "prefer"}}).tls_mode == TLSMode::prefer);
    CHECK(read({{"CLUSTER_TLS", "off"}}).tls_mode == TLSMode::off);
    CHECK(read({{"CLUSTER_TLS", "require"}}).backup_source().tls_mode == TLSMode::require);
    CHECK(refusal_of(read, {{"CLUSTER_TLS", "on"}}) ==
          "CLUSTER_TLS must be off, prefer, outgoing or require, not \"on\"");
}

TEST_CASE("only a service without accounts, consensus and settings for TLS falls back") {
    const auto falls_back = [](const Variables& variables) {
        return read(variables).on_other_secret == OtherSecret::falls_back;
    };
    const Variables stricter{{"ACCESS", "accounts"},
                             {"PUBLIC_URL", "https://example.org"},
                             {"CLUSTER_TLS", "prefer"},
                             {"CLUSTER_TOKEN", "the secret of the cluster"}};
    for (const char* service : {"frontend", "gateway", "bidding_service", "history_service"}) {
        CHECK(falls_back({{"SERVICE", service}}));
        for (const auto& setting : stricter)
            CHECK_FALSE(falls_back({{"SERVICE", service}, setting}));
    }
    CHECK_FALSE(falls_back({}));
    CHECK_FALSE(falls_back({{"SERVICE", "auction_service"}}));
    CHECK_FALSE(falls_back({{"SERVICE", "raft_node"}, {"JOIN", "http://first:9001"}}));
    CHECK_FALSE(falls_back({{"SERVICE", "gateway"}, {"COORDINATOR_URL", "http://one:9100"}}));
    CHECK_FALSE(falls_back({{"SERVICE", "two_phase_coordinator"},
                            {"PARTICIPANTS", "auction_service=http://auctions:8001"}}));
}

TEST_CASE("the contact for push services is never an http URL") {
    Variables variables;
    CHECK(read(variables).push_contact == "");
    variables["MAIL_URL"] = "smtp://localhost?from=house@example.org";
    CHECK(read(variables).push_contact == "mailto:house@example.org");
    variables["PUBLIC_URL"] = "https://gavel.local";
    CHECK(read(variables).push_contact == "mailto:house@example.org");
    variables["PUBLIC_URL"] = "https://example.org/";
    CHECK(read(variables).push_contact == "https://example.org");
    variables["PUSH_CONTACT"] = "mailto:ann@example.org";
    CHECK(read(variables).push_contact == "mailto:ann@example.org");
    for (const char* wrong :
         {"ann@example.org", "http://a.org", "mailto:a@localhost", "https://"}) {
        CHECK(contains(refusal_of(read, {{"PUSH_CONTACT", wrong}}), "PUSH_CONTACT"));
    }
}

TEST_CASE("OAuth for mails needs TLS, a client and a mailbox") {
    const Variables complete{{"MAIL_URL", "smtp://house@localhost?from=a@b"},
                             {"MAIL_OAUTH_URL", "https://login.example.org/token"},
                             {"MAIL_OAUTH_CLIENT_ID", "gavel"},
                             {"MAIL_OAUTH_CLIENT_SECRET", "hidden"}};
    CHECK(refusal_of(read, complete) == "");
    for (const auto& slip : {std::pair{"MAIL_URL", "smtp://localhost?from=a@b"},
                             {"MAIL_URL", "smtp://house:hidden@localhost?from=a@b"},
                             {"MAIL_OAUTH_URL", "http://login.example.org"},
                             {"MAIL_OAUTH_URL", ""},
                             {"MAIL_OAUTH_CLIENT_ID", ""},
                             {"MAIL_OAUTH_CLIENT_SECRET", ""}}) {
        Variables variables = complete;
        variables[slip.first] = slip.second;
        CHECK(contains(refusal_of(read, variables), slip.first));
        CHECK_FALSE(contains(refusal_of(read, variables), "hidden"));
    }
}

}  // namespace
}  // namespace gavel
