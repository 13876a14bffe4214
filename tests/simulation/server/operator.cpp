#include "tests/simulation/server/operator.h"

#include <iterator>
#include <memory>
#include <utility>

#include "common/base/json.h"
#include "tests/auction/images.h"
#include "tests/simulation/server/clients.h"
#include "tests/simulation/server/world.h"

namespace gavel::server_simulation {

using nlohmann::json;

void Operator::begin() {
    if (world_.auction_nodes().size() < 3) return;
    ask("GET", "/raft/status", [this](int, const json& status) {
        if (!status.contains("leader_id") || status["leader_id"].is_null()) return;
        leader_ = "a" + json_text(status["leader_id"]);
        for (std::size_t id = 1; id <= world_.auction_nodes().size(); ++id) {
            Node& node = world_.node("a" + std::to_string(id));
            if (node.name() != leader_) followers_.push_back(&node);
        }
        switch (world_.queue().random(4)) {
            case 0: restore_old_disk(); break;
            case 1: remove_needed_node(); break;
            case 2: add_nodes(); break;
            default: remove_node(); break;
        }
    });
}

void Operator::set_key_batch(std::int64_t keys) {
    if (world_.is_over()) return;
    ServiceRequest request{
        "PUT", "/settings/key_batch", json_text(json{{"value", std::to_string(keys)}}), {}, ""};
    world_.send(world_.auction_nodes().front(), std::move(request),
                [this, keys](const ServiceResult& result) {
                    if (result.ok() && result.response.status == 200) return;
                    after_s(1, [this, keys] { set_key_batch(keys); });
                });
}

void Operator::extend_auctions() {
    if (world_.is_over()) return;
    const auto& nodes = world_.auction_nodes();
    const auto any = static_cast<std::size_t>(world_.queue().random(std::ssize(nodes)));
    ServiceRequest request{
        "POST", "/auctions/extend", json_text(json{{"seconds", Extension::seconds}}), {}, ""};
    request.headers.set("Idempotency-Key", "after an outage");
    request.idempotent = true;
    world_.send(nodes[any], std::move(request), [this](const ServiceResult& result) {
        const bool is_answered = result.ok() && result.response.status == 200;
        Extension& extension = world_.shared().extension;
        if (is_answered && extension.index == 0) {
            extension.index = index_of(result.response);
            extension.answered_us = world_.queue().now_us();
            world_.trace("OPERATOR has extended all auctions at entry " +
                         std::to_string(extension.index));
        } else if (is_answered) {
            has_repeated_extension_ = true;
        }
        if (!has_repeated_extension_) after_s(1, [this] { extend_auctions(); });
    });
}

void Operator::upload_images() {
    constexpr std::size_t enough = 10;
    const std::size_t count = world_.shared().images.size();
    if (world_.is_over() || count == enough) return;
    const auto& nodes = world_.auction_nodes();
    const auto any = static_cast<std::size_t>(world_.queue().random(std::ssize(nodes)));
    const std::string data = "picture " + std::to_string(count);
    ServiceRequest request{"POST", "/images", testing::jpeg(10, 10, "", data), {}, ""};
    request.idempotent = true;
    world_.send(nodes[any], std::move(request), [this](const ServiceResult& result) {
        if (result.ok() && result.response.status == 201) {
            const json image = parse_json(result.response.body);
            world_.shared().images.push_back(image["hash"].get<std::string>());
        }
        after_s(1, [this] { upload_images(); });
    });
}

void Operator::settle_lots() {
    if (world_.is_over()) return;
    after_s(3, [this] { settle_lots(); });
    const auto& nodes = world_.auction_nodes();
    const auto any = static_cast<std::size_t>(world_.queue().random(std::ssize(nodes)));
    const auto settle = [this](const ServiceResult& result) {
        if (!result.ok() || result.response.status != 200) return;
        const json page = parse_json(result.response.body);
        for (const json& row : page["winners"]) {
            for (const json& lot : row["lots"]) {
                const std::string id = lot["auction_id"];
                const std::string offers = "/auctions/" + id + "/offer";
                if (lot.contains("next_offer") && world_.queue().happens(0.1)) {
                    const json bidder{{"bidder", lot["next_offer"]["bidder"]}};
                    const bool accepts = world_.queue().happens(0.8);
                    json offer = bidder;
                    offer["force"] = world_.queue().happens(0.7);
                    write(offers, offer, [this, offers, bidder, accepts] {
                        write(offers + (accepts ? "/accept" : "/decline"), bidder);
                    });
                } else if (world_.queue().happens(0.02)) {
                    const char* const mark = lot.contains("sale_id") ? "collected" : "paid";
                    write("/settlement", {{"auctions", {id}}, {mark, true}});
                }
            }
        }
    };
    world_.send(nodes[any], {"GET", "/settlement", "", {}, ""}, settle);
}

void Operator::write(const std::string& target, const json& body, std::function<void()> then) {
    const auto& nodes = world_.auction_nodes();
    const auto any = static_cast<std::size_t>(world_.queue().random(std::ssize(nodes)));
    world_.send(nodes[any], {"POST", target, json_text(body), {}, ""},
                [this, target, then = std::move(then)](const ServiceResult& result) {
                    const int status = result.ok() ? result.response.status : 0;
                    world_.trace("OPERATOR gets " + std::to_string(status) + " for " + target);
                    if (status == 200) then();
                });
}

void Operator::restore_old_disk() {
    Node& node = *followers_.front();
    world_.trace("OPERATOR copies the disk of " + node.name());
    const auto copy = std::make_shared<SimDisk::Copy>(node.machine().disk.copy());
    after_s(5, [this, &node, copy] {
        world_.trace("OPERATOR restores the disk of " + node.name());
        node.kill();
        node.machine().disk.restore(*copy);
        node.start();
        expect_end(node, "it has an older copy of its disk");
    });
}

void Operator::remove_needed_node() {
    const std::size_t down = followers_.size() / 2;
    for (std::size_t i = 0; i < down; ++i) followers_[i]->kill();
    Node& needed = *followers_.back();
    world_.trace("OPERATOR asks for the removal of " + needed.name() + ", while others are down");
    ask("DELETE", "/raft/members/" + needed.name().substr(1), [](int, const json&) {});
    after_s(12, [this, down] {
        for (std::size_t i = 0; i < down; ++i) followers_[i]->start();
    });
}

void Operator::add_nodes() {
    for (const char* name : {"j1", "j2", "j3"}) {
        world_.add_joining_node(name, "http://" + leader_ + ":9001");
    }
    Node& failing = world_.node("j1");
    failing.start();
    after_s(1, [&failing] { failing.kill(); });
    after_s(4, [this] {
        world_.trace("OPERATOR starts two more nodes, since j1 has crashed");
        for (const char* name : {"j2", "j3"}) world_.node(name).start();
    });
    after_s(13, [this] {
        ask("GET", "/raft/members", [this](int, const json& body) {
            // A single learner waits for another one, so that the number of voters stays odd.
            int waiting = 0;
            for (const auto& member : body.value("members", json::array())) {
                const std::string url = member["url"];
                const bool is_running = url.find("//j1") == std::string::npos;
                if (is_running && member["role"] == "learner") ++waiting;
            }
            if (waiting > 1) world_.report(Check::membership_changes, "j2 and j3 are not voters");
        });
    });
}

void Operator::remove_node() {
    Node& node = *followers_.front();
    world_.trace("OPERATOR removes " + node.name());
    node.allow_end();
    ask("DELETE", "/raft/members/" + node.name().substr(1), [this, &node](int status, const json&) {
        if (status == 200) expect_end(node, "it was removed");
    });
}

void Operator::expect_end(Node& node, const std::string& why) {
    world_.remove_auction_node(node.name());
    node.disable_restart();
    after_s(8, [this, &node, why] {
        if (node.runs())
            world_.report(Check::membership_changes, node.name() + " still runs, although " + why);
    });
}

void Operator::after_s(int seconds, std::function<void()> task) {
    world_.script().after(seconds * World::second_us, std::move(task));
}

void Operator::ask(const std::string& method, const std::string& target,
                   std::function<void(int status, const json& body)> then) {
    const std::string authority = leader_.empty() ? "a1:9001" : leader_ + ":9001";
    world_.send(authority, {method, target, "", {}, ""},
                [then = std::move(then)](const ServiceResult& result) {
                    const auto body = try_parse_json(result.response.body);
                    then(result.ok() ? result.response.status : 0,
                         body.is_object() ? body : json::object());
                });
}

}  // namespace gavel::server_simulation
