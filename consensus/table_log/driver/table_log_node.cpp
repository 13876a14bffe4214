#include "consensus/table_log/driver/table_log_node.h"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <set>
#include <utility>

#include "common/base/crypto.h"
#include "common/base/text.h"
#include "common/http/json_request.h"
#include "common/http/network_address.h"
#include "common/logging/logging.h"
#include "common/storage/migrations.h"

namespace gavel::table_log {
namespace {

constexpr std::int64_t open_again_ms = 500;
constexpr std::int64_t removal_check_ms = 100;
constexpr int removal_checks = 40;
constexpr std::int64_t rival_check_ms = 100;
constexpr std::size_t name_bytes = 8;
constexpr std::size_t log_id_bytes = 16;
// Of several standbys that wait for the same owner, one should be first.
constexpr std::uint64_t patience_spread = 3;

std::vector<LogMember> as_log_members(const std::vector<Member>& members) {
    std::vector<LogMember> all;
    all.reserve(members.size());
    for (const auto& member : members) all.push_back({member.id, member.process.url});
    return all;
}

// `calling` is the address from which this process has reached the database; "" for a Unix socket.
std::string published_address(const std::string& calling, bool listens_on_ipv4_only) {
    if (calling.empty()) return "127.0.0.1";
    // A server on 0.0.0.0 also listens on ::1.
    const bool is_ipv6 = calling.find(':') != std::string::npos && calling != "::1";
    if (!is_ipv6 || !listens_on_ipv4_only) return calling;
    std::string ipv4 = ipv4_beside(calling, interface_addresses());
    if (!ipv4.empty()) return ipv4;
    // The URL also identifies the process, so two machines must not share a loopback address.
    service_logger("log")->warn(
        "other machines cannot call this one, because it listens on IPv4 only and has no IPv4 "
        "address beside {}; set BIND_ADDRESS=:: or ADVERTISE_URL",
        calling);
    return calling;
}

// A URL identifies its process, so no two can share one. And a process at a loopback address cannot
// work with those of other machines, where that address leads elsewhere.
bool rules_out(const std::string& other_url, const std::string& own_url) {
    if (other_url == own_url) return true;
    const ServiceURL other = ServiceURL::parse(other_url);
    const ServiceURL own = ServiceURL::parse(own_url);
    if (is_loopback(own.host)) return !is_loopback(other.host);
    return is_loopback(other.host) && other.port == own.port;
}

}  // namespace

TableLogNode::TableLogNode(Host& host, Settings settings, MakeReader make_reader)
    : host_(host),
      settings_(std::move(settings)),
      make_reader_(std::move(make_reader)),
      opener_(host.make_thread("log-open")) {}

// ---- Opening -----------------------------------------------------------------------------------

Task<> TableLogNode::open_when_reachable() {
    std::optional<LogDatabase::Contents> contents;
    std::string url;
    std::string reported;  // the last error that was logged
    while (!contents) {
        const auto read = [database = settings_.database,
                           new_log_id = to_hex(host_.random_bytes(log_id_bytes))] {
            return database->open(new_log_id);
        };
        try {
            auto opened = co_await run_on(*opener_, host_.loop(), read);
            url = own_url(opened);
            const std::string rival = co_await find_rival(url);
            if (!rival.empty()) {
                co_return on_fatal_("another process uses the log as " + rival +
                                    ", and this one would be " + url +
                                    "; on each machine, set ADVERTISE_URL to the address at which "
                                    "the others reach it");
            }
            contents = std::move(opened);
        } catch (const ThreadBusy&) {
            co_return on_fatal_("the queue of the database is full");
        } catch (const UnknownSchema& error) {
            co_return on_fatal_(error.what());
        } catch (const std::exception& error) {
            if (std::exchange(reported, error.what()) != error.what()) {
                service_logger("log")->warn("the log's database: {}; trying again", reported);
            }
        }
        if (!contents) co_await pause_ms(host_.loop(), open_again_ms);
    }
    open(*contents, url);
}

std::string TableLogNode::own_url(const LogDatabase::Contents& contents) const {
    if (!settings_.advertised_url.empty()) return settings_.advertised_url;
    return ServiceURL{published_address(contents.own_address, settings_.listens_on_ipv4_only),
                      settings_.port}
        .text();
}

// A recent member may be this machine's previous process, which was killed. Only a running process
// goes on writing heartbeats. The last one of a killed process can arrive late, so a third is
// needed.
Task<std::string> TableLogNode::find_rival(std::string url) {
    constexpr std::size_t beats_of_running = 3;
    std::map<std::string, std::set<std::string>> beats;  // by the name of the process
    const auto read = [database = settings_.database] { return database->recent_members(); };
    for (;;) {
        std::vector<Member> recent = co_await run_on(*opener_, host_.loop(), read);
        std::erase_if(recent, [&](const Member& one) { return !rules_out(one.process.url, url); });
        if (recent.empty()) co_return "";
        for (const Member& one : recent) {
            std::set<std::string>& seen = beats[one.process.name];
            seen.insert(one.seen);
            if (seen.size() == beats_of_running) co_return one.process.url;
        }
        co_await pause_ms(host_.loop(), rival_check_ms);
    }
}

void TableLogNode::open(const LogDatabase::Contents& contents, const std::string& url) {
    TableLog::Options options;
    options.start = contents.start;
    options.snapshot_interval_entries = settings_.snapshot_interval_entries;
    options.core.self.name = to_hex(host_.random_bytes(name_bytes));
    options.core.self.url = url;
    options.core.patience += static_cast<std::uint32_t>(host_.random() % patience_spread);
    log_id_ = contents.log_id;
    try {
        StateMachine& reader =
            make_reader_({contents.log_id, contents.last.index, false, contents.snapshot});
        log_ = std::make_unique<TableLog>(options,
                                          TableLog::Parts{host_, *settings_.database, reader});
    } catch (const std::exception& error) {
        return on_fatal_(error.what());
    }
    log_->on_fatal(on_fatal_);
    log_->on_change([this] {
        connect_members();
        if (on_change_) on_change_();
    });
    service_logger("log")->info("{} uses log {}, which ends at entry {}", options.core.self.url,
                                contents.log_id, contents.last.index);
    if (on_open_) on_open_();
    log_->start();
}

// ---- The others --------------------------------------------------------------------------------

void TableLogNode::connect_members() {
    for (const auto& member : log_->core().members()) {
        const std::string& url = member.process.url;
        if (url == log_->core().self().url || clients_.count(url) > 0) continue;
        try {
            clients_[url] = std::make_unique<AuthenticatedServiceClient>(
                host_.connect(ServiceURL::parse(url)), settings_.token);
        } catch (const std::invalid_argument& error) {
            service_logger("log")->warn("a member of the log has the URL {}: {}", url,
                                        error.what());
        }
    }
}

const Member* TableLogNode::member(Id node) const {
    if (log_ == nullptr) return nullptr;
    const auto& members = log_->core().members();
    const auto found = std::find_if(members.begin(), members.end(),
                                    [node](const Member& one) { return one.id == node; });
    return found == members.end() ? nullptr : &*found;
}

std::vector<LogMember> TableLogNode::members() const {
    return log_ ? as_log_members(log_->core().members()) : std::vector<LogMember>();
}

std::vector<LogMember> TableLogNode::lost_members() const {
    return log_ ? as_log_members(log_->core().lost_members()) : std::vector<LogMember>();
}

LogNode::Id TableLogNode::id() const {
    if (log_ == nullptr) return 0;
    for (const auto& member : log_->core().members()) {
        if (member.process.url == log_->core().self().url) return member.id;
    }
    return 0;
}

LogNode::Id TableLogNode::owner() const {
    if (log_ == nullptr) return 0;
    const Process& owner = log_->core().owner().process;
    if (owner == log_->core().self() && !log_->is_owner()) return 0;  // the database is down
    for (const auto& member : log_->core().members()) {
        if (member.process == owner) return member.id;
    }
    return 0;
}

ServiceClient* TableLogNode::client(Id node) const {
    const auto found = clients_.find(url(node));
    return found == clients_.end() ? nullptr : found->second.get();
}

std::string TableLogNode::url(Id node) const {
    const Member* const found = member(node);
    return found == nullptr ? "" : found->process.url;
}

bool TableLogNode::hand_over() {
    if (log_ == nullptr) return false;
    log_->leave();
    return true;
}

// ---- Requests ----------------------------------------------------------------------------------

TableLogHandler::TableLogHandler(Scheduler& scheduler, TableLogNode& node)
    : JSONRequestHandler("auction_service"), scheduler_(scheduler), node_(node) {
    route("GET", "/raft/status", internal(AnsweredBy::receiver), &TableLogHandler::status);
    route("GET", "/raft/members", internal(AnsweredBy::receiver), &TableLogHandler::members);
    route("DELETE", "/raft/members/<id>", internal(AnsweredBy::receiver),
          &TableLogHandler::remove_member);
}

Response TableLogHandler::status(const JSONRequest&) {
    const auto* const log = node_.log();
    nlohmann::json body = {{"node_id", node_.id()}, {"cluster_id", node_.log_id()}};
    body["log"] = "postgresql";
    if (log == nullptr) {
        body["role"] = "starting";
        body["waits_for"] = node_.waits_for();
        return JSONResponse(200, body);
    }
    const auto owner = node_.owner();
    body["role"] = log->is_owner() ? "leader" : "follower";
    body["term"] = log->epoch();
    body["leader_id"] = owner == 0 ? nlohmann::json() : nlohmann::json(owner);
    for (const char* name : {"commit_index", "applied_index", "last_index"}) {
        body[name] = node_.applied_index();
    }
    for (const auto& member : node_.lost_members()) body["lost_members"].push_back(member.id);
    return JSONResponse(200, body);
}

Response TableLogHandler::members(const JSONRequest& request) {
    require_from_service(request);
    auto list = nlohmann::json::array();
    for (const auto& member : node_.members()) {
        list.push_back({{"id", member.id}, {"url", member.url}, {"role", "voter"}});
    }
    for (const auto& member : node_.lost_members()) {
        list.push_back({{"id", member.id}, {"url", member.url}, {"role", "lost"}});
    }
    return JSONResponse(200, {{"members", list}});
}

bool TableLogHandler::is_lost(LogNode::Id id) const {
    const auto lost = node_.lost_members();
    return std::any_of(lost.begin(), lost.end(), [id](const auto& one) { return one.id == id; });
}

Task<Response> TableLogHandler::remove_member(JSONRequest request) {
    require_from_service(request);
    const auto id = parse_number<LogNode::Id>(request.path_parameter("id")).value_or(0);
    if (!node_.url(id).empty()) {
        throw HTTPError(409,
                        "this machine has used the database within the last minute; stop it, or "
                        "try again in a minute if it has crashed");
    }
    if (!is_lost(id)) throw HTTPError(404, "no such member");
    for (int check = 0; check < removal_checks && is_lost(id); ++check) {
        node_.forget(id);
        co_await pause_ms(scheduler_, removal_check_ms);
    }
    if (is_lost(id)) throw HTTPError(504, "the database has not confirmed the removal; ask again");
    co_return members(request);
}

}  // namespace gavel::table_log
