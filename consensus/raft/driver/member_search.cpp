#include "consensus/raft/driver/member_search.h"

#include <memory>
#include <stdexcept>
#include <utility>

#include "common/base/json.h"
#include "common/http/url.h"
#include "common/logging/logging.h"
#include "consensus/raft/driver/bootstrap.h"

namespace gavel::raft {
namespace {

std::string text_at(const nlohmann::json& object, const std::string& name) {
    const auto found = object.find(name);
    return found != object.end() && found->is_string() ? found->get<std::string>() : "";
}

bool is_node_url(const std::string& url) {
    if (url.empty() || url.size() > limits::max_address_bytes) return false;
    try {
        static_cast<void>(ServiceURL::parse(url));
        return true;
    } catch (const std::invalid_argument&) {
        return false;
    }
}

}  // namespace

MemberSearch::MemberSearch(PeerLinks& links, const NodeIdentity& self, Options options)
    : links_(links), self_(self), options_(std::move(options)) {}

void MemberSearch::set_members(const Membership& membership) {
    std::erase_if(others_, [&](const auto& one) { return membership.find(one.first) == nullptr; });
    for (const Member& member : membership.members()) {
        if (member.id != self_.node_id)
            others_[member.id].logged = MemberAddress::parse(member.address);
    }
    link();
}

void MemberSearch::link() {
    std::map<NodeId, std::string> urls;
    for (const auto& [id, other] : others_) {
        urls[id] = other.found_url.empty() ? other.logged.url : other.found_url;
    }
    links_.set_peers(urls);
}

void MemberSearch::greet(const Greeted& greeted) {
    if (unanswered_ > 0) return;
    missing_.clear();
    has_new_hint_ = false;
    const auto results = std::make_shared<std::vector<ServiceResult>>();
    const auto end_round = [this, results, greeted] {
        if (unanswered_ > 0) return;
        greeted(*results);
        search();
    };
    // Hold the round open while sending, because a request may fail before the next one is sent.
    ++unanswered_;
    for (const auto& [id, other] : others_) {
        // The first log entries contain no URL for a member that began as a single machine.
        if (other.logged.url.empty()) continue;
        send(other.logged.url,
             [this, member = id, results, end_round](const ServiceResult& result) {
                 if (read_response(result) != member) {
                     missing_.insert(member);
                 } else if (!std::exchange(others_.at(member).found_url, "").empty()) {
                     link();
                 }
                 results->push_back(result);
                 end_round();
             });
    }
    --unanswered_;
    end_round();
}

void MemberSearch::search() {
    std::set<std::string> urls;
    for (const auto& [id, other] : others_) {
        if (!missing_.contains(id)) continue;
        for (const auto& url :
             {options_.join_url, other.own_hint, other.passed_hint, other.found_url}) {
            if (!url.empty() && url != other.logged.url) urls.insert(url);
        }
    }
    // NOLINTNEXTLINE(clang-analyzer-cplusplus.NewDeleteLeaks): std::function frees its copy
    for (const std::string& url : urls) {
        send(url, [this, url](const ServiceResult& result) { searched(url, result); });
    }
}

// A member may answer at several URLs. The first one stays in use until it fails.
void MemberSearch::searched(const std::string& url, const ServiceResult& result) {
    const NodeId sender = read_response(result);
    for (auto& [id, other] : others_) {
        if (other.found_url == url) {
            other.answers_there = id == sender;
        } else if (id == sender && missing_.contains(id) &&
                   (other.found_url.empty() || !other.answers_there)) {
            service_logger("raft")->warn("node {} answers at {}, not at {}", id, url,
                                         other.logged.url);
            other.found_url = url;
            other.answers_there = true;
            link();
        }
    }
}

void MemberSearch::send(const std::string& url, ServiceClient::Callback then) {
    auto greeting = self_.to_json();
    greeting["url"] = options_.advertised_url;
    greeting["port"] = options_.port;
    greeting["run_id"] = options_.run_id;
    ServiceRequest request = hello_request(self_, options_.caller);
    request.body = json_text(greeting);
    ServiceClient* client = nullptr;
    for (const auto& [id, other] : others_) {
        if (links_.url(id) == url) client = links_.client(id);
    }
    if (client == nullptr) client = &links_.client_for_one_request(url);
    ++unanswered_;
    client->send(std::move(request),
                 lifetime_.guard([this, then = std::move(then)](const ServiceResult& result) {
                     --unanswered_;
                     then(result);
                 }));
}

NodeId MemberSearch::read_response(const ServiceResult& result) {
    if (!result.ok() || result.response.status != 200) return no_node;
    const auto body = try_parse_json(result.response.body);
    if (text_at(body, "cluster_id") != self_.cluster_id) return no_node;
    const auto found = body.value("found", nlohmann::json());
    NodeId sender = no_node;
    for (auto& [id, other] : others_) {
        if (text_at(body, "disk_id") == other.logged.disk_id) sender = id;
        const std::string url = text_at(found, std::to_string(id));
        if (is_node_url(url)) other.passed_hint = url;
    }
    return sender;
}

void MemberSearch::note_greeting(NodeId from, const nlohmann::json& greeting,
                                 const std::string& peer) {
    std::string url = text_at(greeting, "url");
    const auto port = greeting.value("port", nlohmann::json());
    if (url.empty() && port.is_number_unsigned() && port != 0) {
        url = ServiceURL{peer, port.get<std::uint16_t>()}.text();
    }
    const auto sender = others_.find(from);
    if (sender == others_.end() || !is_node_url(url)) return;
    Other& other = sender->second;
    // The member may have moved, so ask for another round of greetings to find out.
    if (url != other.own_hint && url != other.logged.url) has_new_hint_ = true;
    other.own_hint = url;
}

void MemberSearch::add_found(nlohmann::json& response) const {
    for (const auto& [id, other] : others_) {
        if (!other.found_url.empty()) response["found"][std::to_string(id)] = other.found_url;
    }
}

}  // namespace gavel::raft
