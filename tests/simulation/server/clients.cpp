#include "tests/simulation/server/clients.h"

#include <algorithm>
#include <charconv>
#include <iterator>

#include "common/base/json.h"
#include "common/base/text.h"
#include "services/gateway/stream/stream_window.h"

namespace gavel::server_simulation {
namespace {

using nlohmann::json;

constexpr std::int64_t client_timeout_ms = 15'000;
constexpr std::size_t auctions_in_use = 8;  // clients write to the newest ones

std::string receipt_of(const Response& answer) {
    const std::string text(answer.headers.find("Gavel-Receipt").value_or(""));
    const auto begin = text.find("hash=\"");
    if (begin == std::string::npos) return {};
    return text.substr(begin + 6, text.find('"', begin + 6) - begin - 6);
}

bool is_accepted(int status) {
    return status == 200 || status == 201;
}
// The caller has lost its rights. An earlier attempt may have taken effect before.
bool has_no_rights(const Response& answer) {
    const auto code = answer.headers.find("Gavel-Error").value_or("");
    return code == "suspended" || code == "unknown_credential";
}
// An answer with Retry-After is no refusal: the client may send the request again (RFC 9110,
// section 10.2.3).
bool is_refused(const ServiceResult& result) {
    const int status = result.ok() ? result.response.status : 0;
    return status >= 400 && status < 500 && !result.response.headers.find("Retry-After") &&
           !has_no_rights(result.response);
}

json some_images(World& world) {
    json images = json::array();
    const auto& known = world.shared().images;
    if (known.empty()) return images;
    for (std::int64_t i = world.queue().random(3); i > 0; --i) {
        const auto any = static_cast<std::size_t>(world.queue().random(std::ssize(known)));
        images.push_back({{"large", known[any]}, {"small", known[any]}});
    }
    return images;
}

// Successive numbers give each combination of the fields.
void add_catalogue_fields(json& body, std::size_t number) {
    if ((number & 1) != 0) body["donor"] = "donor " + std::to_string(number);
    if ((number & 2) != 0) body["estimate_low"] = 10 + number % 7;
    if ((number & 4) != 0) body["estimate_high"] = 20.5;
}

}  // namespace

std::uint64_t index_of(const Response& answer) {
    std::uint64_t index = 0;
    if (const auto text = answer.headers.find("Gavel-Index")) {
        std::from_chars(text->data(), text->data() + text->size(), index);
    }
    return index;
}

// ---- writes ------------------------------------------------------------------------------------

Client::Client(World& world, int number)
    : world_(world),
      name_("c" + std::to_string(number)),
      number_(number),
      account_(world.accounts() ? &world.accounts()->of_client(number) : nullptr),
      machine_(world.queue(), name_),
      host_(world.queue(), world.network(), machine_) {}

ServiceClient& Client::gateway() {
    const std::string authority = world_.any_gateway();
    auto& link = gateways_[authority];
    if (link == nullptr) link = host_.connect(ServiceURL::parse("http://" + authority));
    return *link;
}

void Client::think() {
    current_ = nullptr;
    const std::int64_t us = world_.queue().between(20'000, 1'800'000);
    host_.loop().call_after_ms(us / 1000, [this] { begin_write(); });
}

std::unique_ptr<Write> Client::make_write() {
    EventQueue& queue = world_.queue();
    auto write = std::make_unique<Write>();
    write->name = name_ + "-" + std::to_string(writes_.size() + 1);
    if (queue.happens(0.85)) write->key = "key of " + write->name;
    auto& known = world_.shared().auctions;
    if (known.size() < 3 || queue.happens(0.12)) {
        write->kind = Write::Kind::create;
        write->duration_s = queue.happens(0.4) ? 0 : queue.between(3, 40);
        write->target = "/api/auctions";
        json body{{"name", write->name},
                  {"starting_bid", queue.between(1, 20)},
                  {"duration_seconds", write->duration_s},
                  {"images", some_images(world_)}};
        add_catalogue_fields(body, writes_.size());
        if ((writes_.size() & 8) != 0) body["reference"] = std::to_string(writes_.size());
        write->body = json_text(body);
        return write;
    }
    if (!own_auction_.empty() && queue.happens(0.08)) {
        make_edit(*write);
        return write;
    }
    const auto in_use = static_cast<std::int64_t>(std::min(known.size(), auctions_in_use));
    auto& auction = known[known.size() - 1 - static_cast<std::size_t>(queue.random(in_use))];
    write->auction_id = auction.id;
    write->target = "/api/auctions/" + auction.id;
    if (queue.happens(needs_coordinators(world_.bug()) ? 0.15 : 0.04)) {
        // An account can close only its own auctions.
        if (account_ != nullptr && !own_auction_.empty()) write->auction_id = own_auction_;
        write->kind = Write::Kind::close;
        write->target = "/api/auctions/" + write->auction_id + "/close";
    } else {
        write->kind = Write::Kind::bid;
        write->target += "/bid";
        auction.price += queue.between(0, 4);  // some are too low
        set_offer(*write, auction.price);
    }
    return write;
}

// It is refused if somebody has bid already.
void Client::make_edit(Write& write) {
    EventQueue& queue = world_.queue();
    write.kind = Write::Kind::edit;
    write.auction_id = own_auction_;
    write.target = "/api/auctions/" + own_auction_;
    json body{{"name", write.name}, {"images", some_images(world_)}};
    if (queue.happens(0.5)) body["starting_bid"] = queue.between(1, 20);
    add_catalogue_fields(body, writes_.size());
    write.body = json_text(body);
}

void Client::set_offer(Write& write, std::int64_t price) {
    write.bidder = account_ ? name_of_account(account_->number) : write.name;
    write.units = price * Money::units_per_whole;
    json body{{"bidder", write.bidder}, {"amount", price}};
    if (account_ != nullptr) {
        write.units += number_ * 1'000 + ++offers_ % 1'000;  // decimals that no other bid has
        body["amount"] = static_cast<double>(write.units) / Money::units_per_whole;
        if (world_.queue().happens(0.5)) body.erase("bidder");
    }
    write.body = json_text(body);
}

void Client::begin_write() {
    if (world_.is_over()) return;
    if (account_ != nullptr && account_->secret().empty()) {
        think();
        return;
    }
    writes_.push_back(make_write());
    current_ = writes_.back().get();
    const bool conditional = current_->kind != Write::Kind::create && world_.queue().happens(0.15);
    if (conditional) {
        read_then_write(*current_);
    } else {
        send(*current_);
    }
}

Headers Client::credential() const {
    if (account_ == nullptr) return {};
    return {{"Authorization", "Bearer " + account_->secret()}};
}

void Client::read_then_write(Write& write) {
    gateway().send(
        {"GET", "/api/auctions/" + write.auction_id, "", {}, ""},
        [this, &write](const ServiceResult& result) {
            const auto tag = result.ok() ? result.response.headers.find("ETag") : std::nullopt;
            if (result.ok() && result.response.status == 200 && tag) {
                write.if_match = *tag;
                const auto index = tag->substr(tag->rfind('-') + 1);
                write.seen_index =
                    parse_number<std::uint64_t>(index.substr(0, index.size() - 1)).value_or(0);
                if (write.kind == Write::Kind::bid) {
                    const auto price =
                        parse_json(result.response.body)["auction"]["current_bid"].get<double>();
                    set_offer(write, static_cast<std::int64_t>(price) + 6);
                }
            }
            // Others may change the auction meanwhile.
            host_.loop().call_after_ms(world_.queue().between(1, 2'000),
                                       [this, &write] { send(write); });
        });
}

ServiceRequest Client::request_for(const Write& write) const {
    const char* const method = write.kind == Write::Kind::edit ? "PATCH" : "POST";
    return {method, write.target, write.body, credential(), ""};
}

void Client::send(Write& write) {
    const bool again = write.first_sent_us != 0;
    if (!again) {
        write.first_sent_us = world_.queue().now_us();
        write.acknowledged_before = world_.shared().acknowledged;
    }
    ServiceRequest request = request_for(write);
    if (!write.key.empty()) {
        const bool changes_key = again && world_.bug() == PlantedBug::changed_key;
        request.headers.set("Idempotency-Key", changes_key ? write.key + " again" : write.key);
    }
    if (!write.if_match.empty() && world_.bug() != PlantedBug::dropped_condition) {
        request.headers.set("If-Match", write.if_match);
    }
    request.idempotent = !write.key.empty();
    request.timeout_ms = client_timeout_ms;
    if (account_ != nullptr && write.kind == Write::Kind::bid) {
        world_.accounts()->bid_is_sent(*account_);
    }
    gateway().send(std::move(request),
                   [this, &write](const ServiceResult& result) { answered(write, result); });
}

void Client::answered(Write& write, const ServiceResult& result) {
    const int status = result.ok() ? result.response.status : 0;
    if (is_accepted(status) || is_refused(result)) {
        finish(write, result.response);
        think();
    } else if (!write.key.empty() && !has_no_rights(result.response)) {
        ++world_.statistics().repeats;
        host_.loop().call_after_ms(world_.queue().between(100, 1'500),
                                   [this, &write] { send(write); });
    } else {
        const bool nothing_was_done = result.failure == ServiceFailure::unreachable ||
                                      (result.ok() && result.response.headers.find("Retry-After"));
        write.outcome = nothing_was_done ? Write::Outcome::refused : Write::Outcome::unknown;
        write.status = status;
        think();
    }
}

void Client::finish(Write& write, const Response& answer) {
    auto& shared = world_.shared();
    write.status = answer.status;
    write.answered_us = world_.queue().now_us();
    const bool is_misreported = world_.bug() == PlantedBug::refused_but_applied &&
                                write.kind == Write::Kind::bid && world_.queue().happens(0.05);
    if (!is_accepted(answer.status) || is_misreported) {
        write.outcome = Write::Outcome::refused;
        ++world_.statistics().refusals;
    } else {
        write.outcome = Write::Outcome::accepted;
        write.index = index_of(answer);
        write.receipt = receipt_of(answer);
        if (world_.bug() == PlantedBug::wrong_receipt && !write.receipt.empty()) {
            write.receipt[0] = write.receipt[0] == '0' ? '1' : '0';
        }
        ++world_.statistics().commands;
        if (world_.is_healed()) ++accepted_after_healing_;
        if (write.kind == Write::Kind::create) {
            const json auction = parse_json(answer.body)["auction"];
            write.auction_id = auction["id"].get<std::string>();
            own_auction_ = write.auction_id;
            shared.auctions.push_back(
                {write.auction_id,
                 static_cast<std::int64_t>(auction["current_bid"].get<double>())});
        }
        ++world_.statistics().checks;
        // The answer to a close of a closed auction may have the entry that closed it.
        if (write.kind != Write::Kind::close && write.index <= write.acknowledged_before) {
            world_.report(Check::real_time_order, write.name + " took effect at entry " +
                                                      std::to_string(write.index) + ", but entry " +
                                                      std::to_string(write.acknowledged_before) +
                                                      " was acknowledged before it was sent");
        }
        shared.acknowledged = std::max(shared.acknowledged, write.index);
    }
    // A veto is not stored under the key, so a repetition is decided anew.
    if (answer.headers.find("Gavel-Error") == "vetoed") return;
    if (write.key.empty() || !world_.queue().happens(0.15)) return;
    host_.loop().call_after_ms(world_.queue().between(100, 20'000),
                               [this, &write] { repeat(write); });
}

// A repeated request with the same key gets the first outcome, even if the auction has changed.
void Client::repeat(const Write& write) {
    ServiceRequest request = request_for(write);
    request.headers.set("Idempotency-Key", write.key);
    if (!write.if_match.empty()) request.headers.set("If-Match", write.if_match);
    request.idempotent = true;
    request.timeout_ms = client_timeout_ms;
    ++world_.statistics().repeats;
    gateway().send(std::move(request), [this, &write](const ServiceResult& result) {
        const int status = result.ok() ? result.response.status : 0;
        if (!is_accepted(status) && !is_refused(result)) return;
        ++world_.statistics().checks;
        const std::uint64_t index = index_of(result.response);
        // The answer to a close of a closed auction has the newest entry.
        const bool has_own_index = is_accepted(status) && write.kind != Write::Kind::close;
        const bool same = status == write.status && (!has_own_index || index == write.index);
        if (same) return;
        world_.report(Check::first_outcome,
                      write.name + " was answered with " + std::to_string(write.status) +
                          " at entry " + std::to_string(write.index) + ", its repeat with " +
                          std::to_string(status) + " at entry " + std::to_string(index));
    });
}

// ---- the event stream --------------------------------------------------------------------------

class Subscriber::Reader : public StreamSink {
  public:
    explicit Reader(Subscriber& subscriber) : subscriber_(subscriber) {}

    void write(std::shared_ptr<const std::string> bytes) override {
        text_ += *bytes;
        for (auto end = text_.find("\n\n"); end != std::string::npos; end = text_.find("\n\n")) {
            const std::string frame = text_.substr(0, end);
            text_.erase(0, end + 2);
            subscriber_.frame(field(frame, "id"), field(frame, "event"), field(frame, "data"));
        }
    }
    std::size_t queued_bytes() const override { return 0; }
    void close(bool) override {
        subscriber_.host_.loop().call_after_ms(
            subscriber_.world_.queue().between(100, 3'000),
            [&subscriber = subscriber_] { subscriber.connect(); });
    }
    void on_drain(std::function<void()>) override {}
    void on_close(std::function<void()>) override {}

  private:
    static std::string field(const std::string& frame, const std::string& name) {
        const auto begin = ("\n" + frame).find("\n" + name + ": ");
        if (begin == std::string::npos) return {};
        const auto value = begin + name.size() + 2;
        return frame.substr(value, frame.find('\n', value) - value);
    }

    Subscriber& subscriber_;
    std::string text_;
};

Subscriber::Subscriber(World& world, int number)
    : world_(world),
      machine_(world.queue(), "s" + std::to_string(number)),
      host_(world.queue(), world.network(), machine_) {}

void Subscriber::connect() {
    gateway_ = host_.connect(ServiceURL::parse("http://" + world_.any_gateway()));
    ServiceRequest request{"GET", "/api/updates/stream"};
    if (!last_id_.empty() && world_.queue().happens(0.9)) {
        request.headers.set("Last-Event-ID", last_id_);
    }
    request.takes_stream = true;
    gateway_->send(std::move(request), [this](const ServiceResult& result) {
        const auto reader = std::make_shared<Reader>(*this);
        if (result.ok() && result.response.stream) {
            result.response.stream(reader);
        } else {
            reader->close(false);
        }
    });
}

void Subscriber::frame(const std::string& id, const std::string& event, const std::string& data) {
    const auto parsed = gateway::StreamEventId::parse(id);
    if (!parsed) return;  // a ping
    last_id_ = id;
    const Position position{parsed->position.index, parsed->position.n};
    if (event == "snapshot") {
        segments_.push_back({parsed->log_id, position, {}});
        return;
    }
    if (event != "history") return;
    auto& queue = world_.queue();
    if (world_.bug() == PlantedBug::lost_event && queue.happens(0.01)) return;
    ++world_.statistics().stream_events;
    const json received = parse_json(data);
    if (received["event_type"] == "ended") {
        const std::string auction_id = received["auction_id"];
        const auto [end, is_first] =
            world_.shared().end_seen_us.try_emplace(auction_id, queue.now_us());
        if (is_first) world_.trace(name() + " sees that auction " + auction_id + " has ended");
    }
    if (segments_.empty()) {
        world_.report(Check::streams_are_complete, "a stream begins without a snapshot");
        return;
    }
    segments_.back().events.push_back(position);
    if (world_.bug() == PlantedBug::repeated_event && queue.happens(0.01)) {
        segments_.back().events.push_back(position);
    }
}

}  // namespace gavel::server_simulation
