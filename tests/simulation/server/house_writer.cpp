#include "tests/simulation/server/house_writer.h"

#include <iterator>

#include "common/base/json.h"
#include "tests/simulation/server/world.h"

namespace gavel::server_simulation {

void HouseWriter::pause() {
    is_waiting_ = false;
    world_.script().after(world_.queue().between(200'000, 2'000'000), [this] {
        if (!world_.is_over()) next_();
    });
}

void HouseWriter::write(const std::string& method, const std::string& target,
                        const nlohmann::json& body, const Then& accepted, const Caller& caller) {
    ++writes_;
    key_ = next_key_ != 0 ? std::exchange(next_key_, 0) : writes_;
    is_waiting_ = true;
    send(method, target, json_text(body), accepted, caller);
}

void HouseWriter::send(const std::string& method, const std::string& target,
                       const std::string& body, const Then& accepted, const Caller& caller) {
    const auto& nodes = world_.auction_nodes();
    const auto any = static_cast<std::size_t>(world_.queue().random(std::ssize(nodes)));
    ServiceRequest request{method, target, body, {}, ""};
    request.headers.set("Idempotency-Key", name_ + " " + std::to_string(key_));
    request.headers.set("Gavel-Client", name_);
    request.idempotent = true;
    request.caller = caller;
    const std::string to = target.starts_with("/api/") ? world_.any_gateway() : nodes[any];
    world_.send(to, std::move(request), [=, this](const ServiceResult& result) {
        const int status = result.ok() ? result.response.status : 0;
        world_.trace(name_ + " gets " + std::to_string(status) + " for " + target + " " + body);
        if (status == 0 || status >= 500) {
            world_.script().after(500'000,
                                  [=, this] { send(method, target, body, accepted, caller); });
            return;
        }
        if (status >= 400) world_.trace(name_ + " is refused: " + result.response.body);
        if (status < 300 && accepted) accepted(try_parse_json(result.response.body));
        pause();
    });
}

}  // namespace gavel::server_simulation
