#include "tests/simulation/server/lot_watcher.h"

#include <nlohmann/json.hpp>
#include <utility>

#include "common/base/json.h"
#include "services/gateway/stream/stream_window.h"
#include "tests/gateway/fake_sink.h"
#include "tests/simulation/server/world.h"

namespace gavel::server_simulation {
namespace {

constexpr std::size_t watched_lots = 10;

}  // namespace

class LotWatcher::Reader : public gateway::FakeSink {
  public:
    explicit Reader(LotWatcher& watcher) : watcher_(watcher) {}

    void write(std::shared_ptr<const std::string> bytes) override {
        FakeSink::write(std::move(bytes));
        for (const auto& frame : frames()) watcher_.take(frame.id, frame.event, frame.data);
    }
    void close(bool /*discard*/) override {
        watcher_.start_in(watcher_.world_.queue().between(100'000, 3 * World::second_us));
    }
    // A simulated gateway ends without closing its streams.
    void on_drain(std::function<void()> /*callback*/) override {}
    void on_close(std::function<void()> /*callback*/) override {}

  private:
    LotWatcher& watcher_;
};

LotWatcher::LotWatcher(World& world, int number)
    : world_(world),
      machine_(world.queue(), "v" + std::to_string(number)),
      host_(world.queue(), world.network(), machine_) {}

void LotWatcher::start_in(std::int64_t delay_us) {
    host_.loop().call_after_ms(delay_us / 1'000, [this] { connect(); });
}

void LotWatcher::connect() {
    const auto& known = world_.shared().auctions;
    for (auto lot = known.rbegin(); lot != known.rend() && lots_.size() < watched_lots; ++lot) {
        lots_.try_emplace(lot->id);
    }
    std::string ids;
    for (const auto& [id, seen] : lots_) ids += (ids.empty() ? "" : ",") + id;
    gateway_ = world_.any_gateway();
    client_ = host_.connect(ServiceURL::parse("http://" + gateway_));
    ServiceRequest request{"GET", "/api/updates/stream?lots=" + ids};
    request.takes_stream = true;
    client_->send(std::move(request), [this](const ServiceResult& result) {
        const auto reader = std::make_shared<Reader>(*this);
        if (result.ok() && result.response.stream) {
            result.response.stream(reader);
        } else {
            reader->close(false);
        }
    });
}

void LotWatcher::wrong(const std::string& what) const {
    world_.report(Check::streams_are_complete, machine_.name + ", which names its lots, " + what);
}

void LotWatcher::take(const std::string& id, const std::string& event, const std::string& data) {
    if (event == "history") return wrong("got history");
    const nlohmann::json value = parse_json(data);
    const auto note = [this](const nlohmann::json& lot, std::uint64_t index) {
        const auto seen = lots_.find(lot.at("id").get<std::string>());
        if (seen == lots_.end()) return wrong("got another one: " + json_text(lot));
        if (index < seen->second.index) return wrong("got an older state: " + json_text(lot));
        seen->second = {json_text(lot), index};
    };
    if (event == "snapshot") {
        for (auto& [lot, seen] : lots_) seen = {};
        for (const auto& lot : value.at("auctions")) note(lot, 0);
    } else if (event == "auction") {
        const auto parsed = gateway::StreamEventId::parse(id);
        if (!parsed) return wrong("got a state with the id " + id);
        note(value, parsed->position.index);
    }
}

std::map<std::string, std::string> LotWatcher::states_at_gateway() const {
    std::map<std::string, std::string> states;
    for (const auto& [id, seen] : lots_) {
        const auto answer = world_.ask(gateway_, "/api/auctions/" + id + "?bids=0");
        if (!answer || answer->status != 200) continue;
        nlohmann::json lot = parse_json(answer->body).at("auction");
        lot.erase("reference");  // the house can read it, but no stream may have it
        states[id] = json_text(lot);
    }
    return states;
}

// Lots can still end. A state that has lasted for two seconds must have arrived.
void LotWatcher::check() {
    const auto before = states_at_gateway();
    world_.queue().run_until(world_.queue().now_us() + 2 * World::second_us);
    const auto seen = lots_;
    for (const auto& [id, state] : states_at_gateway()) {
        if (!before.contains(id) || before.at(id) != state) continue;
        ++world_.statistics().checks;
        if (seen.at(id).state != state) wrong("has " + seen.at(id).state + " instead of " + state);
    }
}

}  // namespace gavel::server_simulation
