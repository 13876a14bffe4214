#include "tests/simulation/server/sim_stripe.h"

#include <iterator>
#include <sstream>

#include "common/base/json.h"
#include "common/http/url.h"
#include "tests/simulation/server/world.h"

namespace gavel::server_simulation {

using nlohmann::json;

namespace {

WebResponse stripe_object(const json& object) {
    return {.status = 200, .body = json_text(object)};
}

WebResponse stripe_error(int status) {
    return {.status = status, .body = R"({"error":{}})"};
}

WebResponse stripe_refusal(int status, const char* code) {
    const json error{{"type", "invalid_request_error"}, {"code", code}};
    return {.status = status, .body = json_text(json{{"error", error}})};
}

WebResponse stripe_missing(int status) {
    return stripe_refusal(status, "resource_missing");
}

std::map<std::string, std::string> stripe_form(const std::string& text) {
    std::map<std::string, std::string> form;
    std::istringstream items(text);
    for (std::string item; std::getline(items, item, '&');) {
        const std::size_t sign = item.find('=');
        form[percent_decode(item.substr(0, sign))] = percent_decode(item.substr(sign + 1), true);
    }
    return form;
}

json metadata_in(const std::map<std::string, std::string>& form) {
    const std::string start = "metadata[";
    json metadata = json::object();
    for (const auto& [name, value] : form) {
        if (!name.starts_with(start)) continue;
        metadata[name.substr(start.size(), name.size() - start.size() - 1)] = value;
    }
    return metadata;
}

// docs.stripe.com/api/metadata
bool fits_metadata(const json& metadata) {
    for (const auto& entry : metadata.items()) {
        if (entry.key().size() > 40 || entry.value().get<std::string>().size() > 500) return false;
    }
    return metadata.size() <= 50;
}

}  // namespace

void SimStripe::begin() {
    is_in_use_ = true;
    if (world_.bug() != PlantedBug::none) return;
    EventQueue& queue = world_.queue();
    if (queue.happens(0.3)) {
        ++world_.statistics().faults["Stripe refuses for good"];
        refuses_from_us_ = queue.random(World::healed_us);
        refuses_only_refunds_ = queue.happens(0.7);
    }
    if (queue.happens(0.5)) {
        paused_from_us_ = queue.random(World::healed_us);
        paused_until_us_ = paused_from_us_ + queue.between(10, 40) * World::second_us;
        pauses_only_confirmations_ = queue.happens(0.5);
    }
    if (!queue.happens(0.25)) return;
    world_.script().after(queue.random(World::healed_us), [this] {
        ++world_.statistics().faults["Stripe's account changes"];
        world_.trace("FAULT Stripe's account changes");
        ++account_;
        by_key_.clear();
        events_.clear();
    });
}

int SimStripe::refusal_of(const WebRequest& request) const {
    if (world_.is_healed() || world_.queue().now_us() < refuses_from_us_) return 0;
    if (!refuses_only_refunds_) return 401;
    return request.url.target.starts_with("/v1/refunds") ? 403 : 0;
}

bool SimStripe::is_paused_for(const WebRequest& request) const {
    const std::int64_t now_us = world_.queue().now_us();
    if (world_.is_healed() || now_us < paused_from_us_ || now_us >= paused_until_us_) return false;
    const std::string& target = request.url.target;
    if (target.ends_with("/confirm")) return true;
    return !pauses_only_confirmations_ &&
           (target == "/v1/payment_intents" || target == "/v1/refunds" ||
            request.body.starts_with("mode=payment"));
}

bool SimStripe::is_of_former_account(const std::string& id) const {
    return objects_.contains(id) && !is_known(id);
}

bool SimStripe::is_known(const std::string& id) const {
    return objects_.contains(id) && objects_.at(id)["account"] == account_;
}

void SimStripe::announce(const json& object) {
    if (object["account"] != account_) return;
    events_.push_back(
        {{"id", "evt_" + std::to_string(events_.size()) + '_' + std::to_string(account_)},
         {"created", 1 + world_.queue().now_us() / World::second_us},
         {"data", {{"object", object}}}});
}

bool SimStripe::has_fault(double probability, const char* fault) {
    if (world_.is_healed() || !world_.queue().happens(probability)) return false;
    ++world_.statistics().faults[fault];
    world_.trace(std::string("FAULT ") + fault);
    return true;
}

WebResponse SimStripe::take(const WebRequest& request) {
    if (request.method != "GET") ++writes_;
    if (!fits_metadata(metadata_in(stripe_form(request.body)))) {
        world_.report(Check::payments_are_kept, "too much metadata: " + request.body);
    }
    world_.queue().spend_us(
        world_.queue().between(1'000, has_fault(0.05, "Stripe slow") ? 4'000'000 : 100'000));
    world_.trace("STRIPE " + request.method + ' ' + request.url.target);
    if (has_fault(0.05, "Stripe unreachable")) return {WebResponse::Failure::unreachable};
    if (has_fault(0.05, "Stripe 429")) return stripe_error(429);
    if (const int status = refusal_of(request)) return stripe_error(status);
    const std::string key(request.headers.find("Idempotency-Key").value_or(""));
    if (key.empty() || !by_key_.contains(key)) {
        WebResponse fresh = has_fault(0.04, "Stripe 500") ? stripe_error(500) : execute(request);
        if (has_fault(0.05, "Stripe 500 with effect")) fresh = stripe_error(500);
        by_key_[key] = {request.body, fresh};
    }
    const auto& [body, response] = by_key_[key];
    if (body != request.body) world_.report(Check::payments_are_kept, key + " names two calls");
    if (has_fault(0.15, "answer of Stripe lost")) return {WebResponse::Failure::timed_out};
    return response;
}

json& SimStripe::add(const std::string& kind, json object) {
    const std::string id = kind + '_' + std::to_string(1000 + objects_.size());
    object.update({{"id", id}, {"currency", "eur"}, {"livemode", true}});
    object.emplace("account", account_);
    return objects_[id] = std::move(object);
}

WebResponse SimStripe::open_session(Form form) {
    json& session =
        add("cs", {{"mode", form["mode"]}, {"status", "open"}, {"payment_status", "unpaid"}});
    if (form["mode"] == "payment") {
        session["amount_total"] = std::stoll(form["line_items[0][price_data][unit_amount]"]);
        session["keeps_card"] = form["customer_creation"] == "always" &&
                                form["payment_intent_data[setup_future_usage]"] == "off_session";
    }
    session["url"] = "https://pay.example/" + session["id"].get<std::string>();
    session["metadata"] = metadata_in(form);
    return stripe_object(session);
}

json SimStripe::attach_card(json& session, const std::string& failure) {
    const json customer =
        add("cus", {{"status", "kept"}, {"failure", failure}, {"account", session["account"]}});
    const json card{{"brand", "visa"}, {"last4", "4242"}, {"exp_year", 2040U}, {"exp_month", 7U}};
    session["customer"] = customer["id"];
    return {{"status", "succeeded"}, {"payment_method", {{"id", "pm_1"}, {"card", card}}}};
}

void SimStripe::save_card(const std::string& url, const std::string& failure) {
    json& session = objects_.at(url.substr(url.rfind('/') + 1));
    if (session["status"] != "open") return;
    session.update({{"status", "complete"}, {"setup_intent", attach_card(session, failure)}});
    ++world_.statistics().workload["saved cards"];
    announce(session);
}

WebResponse SimStripe::create_payment(Form form) {
    const std::string customer = form["customer"];
    if (!is_known(customer) || objects_.at(customer)["status"] != "kept")
        return stripe_missing(400);
    return stripe_object(add("pi", {{"amount", std::stoll(form["amount"])},
                                    {"status", "requires_confirmation"},
                                    {"customer", customer},
                                    {"metadata", metadata_in(form)}}));
}

WebResponse SimStripe::confirm(json& payment) {
    const json& customer = objects_.at(payment["customer"]);
    if (payment["status"] != "requires_confirmation" || customer["status"] != "kept") {
        return stripe_refusal(400, "payment_intent_unexpected_state");
    }
    if (const json& failure = customer["failure"]; !failure.get<std::string>().empty()) {
        const json error{
            {"type", "card_error"}, {"code", "card_declined"}, {"decline_code", failure}};
        payment.update({{"status", "requires_payment_method"}, {"last_payment_error", error}});
        ++world_.statistics().workload["declined charges"];
        return {.status = 402, .body = json_text(json{{"error", error}})};
    }
    payment.update({{"status", "succeeded"}, {"amount_received", payment["amount"]}});
    ++world_.statistics().workload["charges of saved cards"];
    return stripe_object(payment);
}

WebResponse SimStripe::list_events(Form query) const {
    const std::int64_t since = std::stoll(query["created[gte]"]);
    json page = json::array();
    for (auto event = events_.rbegin(); event != events_.rend(); ++event) {
        if ((*event)["created"] >= since) page.push_back(*event);
    }
    return stripe_object({{"data", page}, {"has_more", false}});
}

WebResponse SimStripe::execute(const WebRequest& request) {
    if (is_paused_for(request)) {
        ++world_.statistics().faults["Stripe's account is paused"];
        world_.trace("FAULT Stripe's account is paused");
        return world_.queue().happens(0.5) ? stripe_error(400)
                                           : stripe_refusal(402, "testmode_charges_only");
    }
    std::string path = request.url.target;
    if (const std::size_t mark = path.find('?'); mark != std::string::npos) {
        const Form query = stripe_form(path.substr(mark + 1));
        path.erase(mark);
        if (path == "/v1/events") return list_events(query);
        if (path == "/v1/refunds") return list("re", query);
        if (path == "/v1/disputes") return list("dp", query);
        if (path == "/v1/checkout/sessions") return list("cs", query);
        if (path == "/v1/payment_intents") return list("pi", query);
    }
    Form form = stripe_form(request.body);
    if (path == "/v1/refunds") {
        if (!is_known(form["payment_intent"])) return stripe_missing(400);
        return refund(form["payment_intent"], std::stoll(form["amount"]), metadata_in(form));
    }
    if (path == "/v1/checkout/sessions") return open_session(form);
    if (path == "/v1/payment_intents") return create_payment(form);
    const std::string act = request.method == "POST" ? path.substr(path.rfind('/') + 1) : "";
    if (!act.empty()) path.erase(path.rfind('/'));
    const std::string id = path.substr(path.rfind('/') + 1);
    if (!is_known(id)) return stripe_missing(404);
    json& object = objects_.at(id);
    json& status = object["status"];
    if (act == "confirm") return confirm(object);
    if (act == "expire" || act == "cancel") {
        const bool can_end = status == "open" || status == "requires_confirmation" ||
                             status == "requires_payment_method";
        if (!can_end && act == "cancel")
            return stripe_refusal(400, "payment_intent_unexpected_state");
        if (!can_end) return stripe_error(400);
        status = act == "expire" ? "expired" : "canceled";
    } else if (request.method == "DELETE") {
        if (status != "kept") return stripe_missing(404);
        status = "deleted";
    } else if (request.url.target.ends_with("=payment_intent.payment_method") &&
               object.contains("payment_intent")) {
        json expanded = object;
        expanded["payment_intent"] = objects_.at(object["payment_intent"]);
        return stripe_object(expanded);
    }
    return stripe_object(object);
}

WebResponse SimStripe::list(const std::string& kind, Form query) const {
    constexpr std::size_t page_objects = 5;
    const std::string last = query["starting_after"];
    const std::string payment = query["payment_intent"];
    if (!payment.empty() && !is_known(payment)) return stripe_missing(400);
    json page = json::array();
    for (auto entry = objects_.rbegin(); entry != objects_.rend(); ++entry) {
        const auto& [id, object] = *entry;
        if (!id.starts_with(kind) || !is_known(id) || (!last.empty() && id >= last)) continue;
        if (!payment.empty() && object["payment_intent"] != payment) continue;
        if (page.size() == page_objects) return stripe_object({{"data", page}, {"has_more", true}});
        page.push_back(object);
    }
    return stripe_object({{"data", page}, {"has_more", false}});
}

WebResponse SimStripe::refund(const std::string& payment, std::int64_t cents, json metadata) {
    const std::string key = metadata["gavel_key"];
    std::int64_t rest = objects_.at(payment)["amount"];
    for (const auto& [id, object] : objects_) {
        if (!id.starts_with("re") || object["payment_intent"] != payment) continue;
        if (object["status"] != "failed") rest -= object["amount"].get<std::int64_t>();
        if (!key.empty() && object["metadata"]["gavel_key"] == key) {
            world_.report(Check::payments_are_kept, key + " is refunded twice");
        }
    }
    if (cents > rest) return stripe_refusal(400, "amount_too_large");
    ++world_.statistics().workload["card refunds"];
    const json& made = add(
        "re", {{"payment_intent", payment},
               {"amount", cents},
               {"status", delays_refunds_ && world_.queue().happens(0.3) ? "pending" : "succeeded"},
               {"metadata", metadata}});
    announce(made);
    return stripe_object(made);
}

std::string SimStripe::pay(const std::string& url) {
    json& session = objects_.at(url.substr(url.rfind('/') + 1));
    if (session["status"] != "open") return "";
    const json payment = add("pi", {{"amount", session["amount_total"]},
                                    {"status", "succeeded"},
                                    {"page", session["metadata"]},
                                    {"account", session["account"]}});
    session.update(
        {{"status", "complete"}, {"payment_status", "paid"}, {"payment_intent", payment["id"]}});
    if (session["keeps_card"] == true) objects_.at(payment["id"]).update(attach_card(session, ""));
    ++world_.statistics().workload["card payments"];
    announce(session);
    return payment["id"];
}

void SimStripe::act_by_itself() {
    if (objects_.empty()) return;
    EventQueue& queue = world_.queue();
    auto& [id, object] = *std::next(objects_.begin(), queue.random(std::ssize(objects_)));
    if (!is_known(id)) return;
    json& status = object["status"];
    const json marks = object.value("page", object.value("metadata", json::object()));
    if (id.starts_with("pi") &&
        (status != "succeeded" || left_alone_.contains(marks.value("gavel_buyer", "")))) {
        return;
    }
    const bool heads = queue.happens(0.5);
    if (id.starts_with("pi") && heads) {
        refund(id, 7, {{"gavel_key", ""}});
    } else if (id.starts_with("pi")) {
        const char* const first = queue.happens(0.3) ? "warning_needs_response" : "needs_response";
        announce(add("dp", {{"payment_intent", id}, {"amount", 11}, {"status", first}}));
    } else if (id.starts_with("re")) {
        status = status == "pending" && heads ? "succeeded" : "failed";
        announce(object);
    } else if (id.starts_with("dp")) {
        const bool is_inquiry = status == "warning_needs_response" || status == "warning_closed";
        if (is_inquiry) {
            status = heads ? "needs_response" : "warning_closed";
        } else {
            status = status == "needs_response" && heads ? "lost" : "won";
        }
        announce(object);
    }
}

std::vector<std::int64_t> SimStripe::payments_of(const std::string& sale, std::uint64_t account,
                                                 bool only_charges) const {
    std::vector<std::int64_t> cents;
    for (const auto& [id, object] : objects_) {
        if (!id.starts_with("pi") || object["status"] != "succeeded") continue;
        if (only_charges && object.contains("page")) continue;
        const json& marks = object[object.contains("page") ? "page" : "metadata"];
        if (marks["gavel_sale"] == sale && marks["gavel_buyer"] == std::to_string(account)) {
            cents.push_back(object["amount"]);
        }
    }
    return cents;
}

std::size_t SimStripe::declines_of(std::uint64_t account) const {
    std::size_t count = 0;
    for (const auto& [id, object] : objects_) {
        if (!object.contains("last_payment_error")) continue;
        if (object["metadata"]["gavel_buyer"] == std::to_string(account)) ++count;
    }
    return count;
}

std::size_t SimStripe::customers() const {
    std::size_t count = 0;
    for (const auto& [id, object] : objects_)
        count += is_known(id) && object["status"] == "kept" ? 1U : 0U;
    return count;
}

std::map<std::string, std::int64_t> SimStripe::moved_cents() const {
    std::map<std::string, std::int64_t> moved;
    for (const auto& [id, object] : objects_) {
        if (object["status"] != "succeeded" && object["status"] != "lost") continue;
        moved[id] = object["amount"].get<std::int64_t>() * (id.starts_with("pi") ? 1 : -1);
    }
    return moved;
}

}  // namespace gavel::server_simulation
