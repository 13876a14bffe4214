#include "services/notifier/notifier_service.h"

#include <algorithm>
#include <limits>
#include <memory>
#include <optional>
#include <utility>

#include "common/base/json.h"
#include "common/http/invalid_field.h"
#include "common/http/json_request.h"
#include "services/contract/fields.h"
#include "services/contract/input.h"
#include "services/contract/limits.h"

namespace gavel::notifier {
namespace {

NoticeQuery read_query(const JSONRequest& request) {
    NoticeQuery query;
    if (const auto text = request.query("auction_id")) {
        query.auction_id = parse_id(*text);
        if (!query.auction_id)
            throw invalid_field("auction_id", "auction_id must be an auction's id");
    }
    if (const auto text = request.query("kinds")) query.kinds = read_kinds(*text);
    query.recipient = request.query("recipient");
    query.after = request.query_number("after", max_position);
    query.limit = static_cast<std::size_t>(
        request.query_number("limit", limits::max_notice_page).value_or(limits::notice_page));
    if (query.limit == 0) throw invalid_field("limit", "limit must be at least 1");
    return query;
}

std::int64_t id_in(const JSONRequest& request, const char* parameter, const char* not_found) {
    const auto id = parse_id(request.path_parameter(parameter));
    if (!id || *id > static_cast<std::uint64_t>(std::numeric_limits<std::int64_t>::max())) {
        throw HTTPError(404, not_found);
    }
    return static_cast<std::int64_t>(*id);
}

constexpr const char* no_webhook = "webhook not found";

std::int64_t webhook_id_of(const JSONRequest& request) {
    return id_in(request, "webhook_id", no_webhook);
}

// A member that is a number of seconds in [0, max].
double read_seconds(const nlohmann::json& object, const char* name, double otherwise, double max) {
    const auto field = Fields(object).find(name);
    if (!field) return otherwise;
    const double seconds = field->value.is_number() ? field->value.get<double>() : -1;
    if (seconds >= 0 && seconds <= max) return seconds;
    throw field->refusal(field->name + " must be a number of seconds, at most " +
                         std::to_string(static_cast<std::int64_t>(max)));
}

WebhookStore::Query read_delivery_query(const JSONRequest& request) {
    WebhookStore::Query query;
    query.webhook = webhook_id_of(request);
    if (const auto text = request.query("status")) {
        for (const auto state :
             {DeliveryState::pending, DeliveryState::delivered, DeliveryState::failed}) {
            if (*text == to_string(state)) query.state = state;
        }
        if (!query.state)
            throw invalid_field("status", "status must be pending, delivered or failed");
    }
    if (const auto before = request.query_number("before", max_position)) {
        query.before = static_cast<std::int64_t>(*before);
    }
    query.limit = static_cast<std::size_t>(
        request.query_number("limit", limits::max_delivery_page).value_or(limits::delivery_page));
    if (query.limit == 0) throw invalid_field("limit", "limit must be at least 1");
    return query;
}

Response one_webhook(int status, const Webhook& webhook, bool with_secret) {
    const nlohmann::ordered_json body{{"webhook", webhook_json(webhook, with_secret)}};
    return JSONResponse::rendered(status, json_text(body));
}

}  // namespace

NotifierService::NotifierService(Host& host, ServiceClient& auctions,
                                 const NotifierOptions& options)
    : JSONRequestHandler("notifier_service"),
      host_(host),
      options_(options),
      trouble_(service(), "notices", options.on_fatal),
      store_(options.path),
      disk_(host.make_thread("notices", {.max_queued = limits::max_queued_notice_tasks})),
      webhook_disk_(host.loop(), *disk_, store_.webhooks(), trouble_),
      mail_disk_(host.loop(), *disk_, store_.mails(), trouble_),
      push_disk_(host.loop(), *disk_, store_.pushes(), trouble_),
      view_(host.loop(), *disk_, store_, trouble_),
      messages_(auctions, mail_disk_, view_),
      registry_({host.loop(), auctions, webhook_disk_, messages_}),
      follower_(service(), host.loop(), auctions, registry_),
      dispatcher_(
          {host, webhook_disk_,
           options.call ? options.call
                        : [stop = stopping_.get_token()](
                              const WebRequest& request) { return call_web(request, stop); },
           [&host] { return host.make_thread("webhooks"); }, options.allow_private_webhooks,
           [this] { return may_call_webhooks(); }, [this] { registry_.publish_changes_soon(); }}),
      courier_({host, mail_disk_, options.accounts, [this] { return may_send_mails(); },
                [this] { registry_.publish_changes_soon(); }}),
      push_courier_({host, push_disk_, options.accounts,
                     [this] { return may_call_webhooks() && follower_.connected(); },
                     [this] { registry_.publish_changes_soon(); }, "/pushes",
                     limits::max_push_calls, limits::max_push_calls}),
      reads_{view_,
             {host.loop(), *disk_, "notifier_service", "the notices",
              "the notifier is overloaded, try again"},
             "the notifier is catching up, try again"} {
    route("GET", "/notifications", internal(AnsweredBy::receiver),
          &NotifierService::get_notifications);
    route("POST", "/webhooks", internal(AnsweredBy::leader), &NotifierService::add_webhook);
    route("GET", "/webhooks", internal(AnsweredBy::leader), &NotifierService::list_webhooks);
    route("DELETE", "/webhooks/<webhook_id>", internal(AnsweredBy::leader),
          &NotifierService::remove_webhook);
    route("PATCH", "/webhooks/<webhook_id>", internal(AnsweredBy::leader),
          &NotifierService::change_webhook);
    route("POST", "/webhooks/<webhook_id>/secret", internal(AnsweredBy::leader),
          &NotifierService::replace_secret);
    route("POST", "/webhooks/<webhook_id>/test", internal(AnsweredBy::leader),
          &NotifierService::test_webhook);
    route("GET", "/webhooks/<webhook_id>/deliveries", internal(AnsweredBy::leader),
          &NotifierService::list_deliveries);
    route("POST", "/webhooks/<webhook_id>/deliveries/<delivery_id>/retry",
          internal(AnsweredBy::leader), &NotifierService::send_again);
    route("POST", "/webhooks/<webhook_id>/retry", internal(AnsweredBy::leader),
          &NotifierService::send_again_since);
    route("GET", "/outbox", internal(AnsweredBy::leader), &NotifierService::describe_outbox);
    route("GET", "/sales/<sale_id>/unsent_mails", internal(AnsweredBy::leader),
          &NotifierService::list_unsent_mails);
    route("PATCH", "/outbox", internal(AnsweredBy::leader), &NotifierService::change_outbox);
    route("POST", "/outbox/retry", internal(AnsweredBy::leader),
          &NotifierService::send_mails_again);
    // Most routes read the view in their last step, when it is too late to refuse the request.
    router().decorate_all(
        [](const JSONRequest& request, const Responder& respond, const Router::Route& next) {
            request.query_number("min_index", max_position);
            next.answer(request, respond);
        });
    add_health_routes([this] { return connected_health(follower_.connected()); });
    view_.on_stored([this](const FeedPage& page) {
        wake_senders();
        check_numbering(page);
    });
}

NotifierService::~NotifierService() {
    request_tasks().clear();
    stopping_.request_stop();
}

void NotifierService::start() {
    follower_.start();
    wake_senders();
    registry_.publish_changes_soon();
    count_pending();
}

void NotifierService::wake_senders() {
    dispatcher_.wake();
    courier_.wake();
    if (store_.pushes().was_on()) push_courier_.wake();
}

// With receivers or private messages, machines store different notices, so counting them must end.
void NotifierService::check_numbering(const FeedPage& page) {
    const bool may_differ = registry_.has_receivers() || page.messages_index > 0;
    if (!may_differ || !page.generations.empty() || !options_.may_call_webhooks()) return;
    if (!is_changing_numbering_) tasks_.add(change_numbering());
}

Task<> NotifierService::change_numbering() {
    is_changing_numbering_ = true;
    try {
        co_await registry_.begin_timed_numbers();
    } catch (const HTTPError&) {
        // The next page causes another attempt.
    }
    is_changing_numbering_ = false;
}

// True once this machine has read from the log which notices are delivered. Starts that read when
// it takes over from another machine.
bool NotifierService::has_taken_over() {
    if (!options_.may_call_webhooks()) {
        take_over_ = TakeOver::none;
    } else if (take_over_ == TakeOver::none) {
        tasks_.add(take_over());
    }
    return take_over_ == TakeOver::done;
}

Task<> NotifierService::take_over() {
    take_over_ = TakeOver::under_way;
    const bool has_read = co_await registry_.try_refresh();
    take_over_ = has_read ? TakeOver::done : TakeOver::none;
    if (has_read) wake_senders();
}

bool NotifierService::may_call_webhooks() {
    return has_taken_over() && !registry_.holds_messages();
}

// An auction service that is out of reach may return from a restore. Mails and push messages cannot
// be composed without it, so waiting for its feed costs nothing.
bool NotifierService::may_send_mails() {
    return may_call_webhooks() && follower_.connected();
}

// Counting takes a disk access, so each page has the number of the page before.
void NotifierService::append_to(MetricsPage& page) {
    follower_.append_to(page);
    dispatcher_.append_to(page);
    courier_.append_to(page);
    page.gauge("gavel_webhook_notices_pending", "Notices that their webhooks have not taken yet.",
               {}, static_cast<double>(pending_));
    count_pending();
}

void NotifierService::count_pending() {
    const auto count = [](WebhookStore& store) {
        std::uint64_t pending = 0;
        for (const auto& webhook : store.list()) pending += webhook.pending;
        return pending;
    };
    // Without room in the thread's queue the number stays.
    static_cast<void>(webhook_disk_.run(count, [this](const auto& error, std::uint64_t pending) {
        if (!error) pending_ = pending;
    }));
}

Task<Response> NotifierService::answer_from_disk(const JSONRequest& request,
                                                 std::function<Response()> work) {
    return response_of(
        [&](const Responder& respond) { reads_.answer(request, respond, std::move(work)); });
}

Task<Response> NotifierService::get_notifications(const JSONRequest& request) {
    return answer_from_disk(request, [&store = store_, query = read_query(request)] {
        return JSONResponse::rendered(200, store.read(query));
    });
}

Task<Response> NotifierService::add_webhook(JSONRequest request) {
    require_from_service(request);
    auto webhook = read_webhook(request.object(), options_.allow_private_webhooks);
    webhook.created_us = host_.wall_clock_us();
    // 409 if another webhook has the id. A gateway chooses it for a request that may be repeated.
    const auto chosen = request.query_number("id", max_position);
    webhook.id = chosen ? static_cast<std::int64_t>(*chosen)
                        : std::max(webhook.created_us / 1000, last_webhook_id_ + 1);
    last_webhook_id_ = std::max(last_webhook_id_, webhook.id);
    if (webhook.secret.empty()) webhook.secret = make_webhook_secret(host_);
    co_await registry_.begin_timed_numbers();
    co_await registry_.add(webhook);
    co_return co_await show_webhook(request, webhook.id, 201, true);
}

Task<Response> NotifierService::show_webhook(const JSONRequest& request, std::int64_t id,
                                             int status, bool with_secret) {
    return answer_from_disk(request, [&store = store_, id, status, with_secret]() -> Response {
        const auto webhook = store.webhooks().find(id);
        if (!webhook) throw HTTPError(404, no_webhook);
        Response shown = one_webhook(status, *webhook, with_secret);
        if (status == 201) shown.headers.set("Location", "/webhooks/" + std::to_string(id));
        return shown;
    });
}

Task<Response> NotifierService::list_webhooks(JSONRequest request) {
    require_from_service(request);
    co_await registry_.refresh();
    const Task<Response> listed = answer_from_disk(request, [&store = store_] {
        nlohmann::ordered_json body{{"webhooks", nlohmann::ordered_json::array()}};
        for (const auto& webhook : store.webhooks().list()) {
            body["webhooks"].push_back(webhook_json(webhook, false));
        }
        return JSONResponse::rendered(200, json_text(body));
    });
    co_return co_await listed;
}

Task<Response> NotifierService::remove_webhook(JSONRequest request) {
    require_from_service(request);
    const auto id = webhook_id_of(request);
    co_await registry_.refresh();
    // The answer has the webhook's last state.
    Response found = co_await show_webhook(request, id, 200, false);
    if (found.status == 200) co_await registry_.remove(id);
    co_return found;
}

Task<Response> NotifierService::change_webhook(JSONRequest request) {
    require_from_service(request);
    const auto id = webhook_id_of(request);
    co_await registry_.change(
        id, read_webhook_change(request.object(), options_.allow_private_webhooks));
    dispatcher_.wake();
    co_return co_await show_webhook(request, id, 200, false);
}

// The replaced secret also signs messages for a while, so no message is refused while the receiver
// changes its copy.
Task<Response> NotifierService::replace_secret(JSONRequest request) {
    require_from_service(request);
    const auto id = webhook_id_of(request);
    const double overlap_s =
        read_seconds(request.object(), "overlap_seconds", limits::secret_overlap_seconds,
                     limits::max_secret_overlap_seconds);
    std::string secret = read_webhook_secret(request.object());
    if (secret.empty()) secret = make_webhook_secret(host_);
    const std::int64_t now_us = host_.wall_clock_us();
    const std::int64_t until_us = now_us + static_cast<std::int64_t>(overlap_s * 1e6);
    const WebhookChange replace = [secret, now_us, until_us](Webhook& webhook) {
        if (webhook.secret == secret) return;
        auto& old = webhook.old_secrets;
        old.push_back({std::exchange(webhook.secret, secret), until_us});
        std::erase_if(old, [now_us](const auto& one) { return one.until_us <= now_us; });
        if (old.size() > limits::max_old_secrets) old.erase(old.begin());
    };
    co_await registry_.change(id, replace);
    co_return co_await show_webhook(request, id, 200, true);
}

Task<Response> NotifierService::test_webhook(JSONRequest request) {
    require_from_service(request);
    const auto id = webhook_id_of(request);
    const auto found = std::make_shared<Webhook>();  // shared with the disk's thread
    const Task<Response> lookup = answer_from_disk(request, [&store = store_, id, found] {
        auto webhook = store.webhooks().find(id);
        if (!webhook) throw HTTPError(404, no_webhook);
        *found = std::move(*webhook);
        return no_content();
    });
    Response read = co_await lookup;
    if (read.status != 204) co_return read;
    const auto answer = co_await dispatcher_.test(*found);
    if (!answer) co_return JSONResponse::unavailable("too many webhooks are being called");
    co_return JSONResponse(200,
                           {{"delivered", answer->is_success()}, {"result", answer_text(*answer)}});
}

Task<Response> NotifierService::list_deliveries(const JSONRequest& request) {
    require_from_service(request);
    return answer_from_disk(
        request, [&store = store_, query = read_delivery_query(request)]() -> Response {
            if (!store.webhooks().find(query.webhook)) throw HTTPError(404, no_webhook);
            return JSONResponse::rendered(200, store.webhooks().deliveries(query));
        });
}

Task<Response> NotifierService::send_again(const JSONRequest& request) {
    require_from_service(request);
    constexpr const char* no_delivery = "delivery not found";
    return queue_again(
        request, [id = webhook_id_of(request),
                  notice = id_in(request, "delivery_id", no_delivery)](WebhookStore& webhooks) {
            const auto count = webhooks.send_again(id, notice);
            if (count == 0) throw HTTPError(404, no_delivery);
            return count;
        });
}

Task<Response> NotifierService::send_again_since(const JSONRequest& request) {
    require_from_service(request);
    const auto& object = request.object();
    const double since_s =
        read_seconds(object, "since", 0, static_cast<double>(limits::max_opens_at_us) / 1e6);
    const bool all = object.contains("all") && Field{object["all"], "all"}.flag();
    return queue_again(
        request,
        [id = webhook_id_of(request), since_us = static_cast<std::int64_t>(since_s * 1e6),
         all](WebhookStore& webhooks) { return webhooks.send_again_since(id, since_us, all); });
}

Task<Response> NotifierService::queue_again(JSONRequest request,
                                            std::function<std::uint64_t(WebhookStore&)> queue) {
    const Task<Response> queuing = answer_from_disk(
        request, [&store = store_, id = webhook_id_of(request), queue = std::move(queue)] {
            const auto webhook = store.webhooks().find(id);
            if (!webhook) throw HTTPError(404, no_webhook);
            if (!webhook->off_reason.empty()) {
                throw HTTPError(409, "the webhook is off; turn it on first");
            }
            return JSONResponse(200, {{"queued", queue(store.webhooks())}});
        });
    Response queued = co_await queuing;
    if (queued.status == 200) {
        dispatcher_.wake();
        registry_.publish_changes_soon();
    }
    co_return queued;
}

// ---- Mails -------------------------------------------------------------------------------------

Task<Response> NotifierService::describe_outbox(const JSONRequest& request) {
    require_from_service(request);
    return answer_from_disk(request, [&store = store_, trouble = courier_.trouble()] {
        auto outbox = store.mails().describe();
        const bool has_trouble = !trouble.empty() && outbox["waiting"] != 0;
        outbox["trouble"] = has_trouble ? nlohmann::json(trouble) : nlohmann::json();
        return JSONResponse(200, outbox);
    });
}

Task<Response> NotifierService::list_unsent_mails(const JSONRequest& request) {
    require_from_service(request);
    const auto sale_id = static_cast<std::uint64_t>(id_in(request, "sale_id", "sale not found"));
    return answer_from_disk(request, [&store = store_, sale_id] {
        return JSONResponse(200, store.mails().describe_unsent(sale_id));
    });
}

Task<Response> NotifierService::change_outbox(JSONRequest request) {
    require_from_service(request);
    const std::string status = text_member(request.object(), "status");
    if (status.empty()) throw invalid_field("status", "status must be on or off");
    const WebhookChange change = read_webhook_change({{"status", status}}, false);
    try {
        co_await registry_.change(mail_transport, change);
    } catch (const HTTPError& error) {
        if (error.status() == 404) throw HTTPError(404, "this server sends no e-mail");
        throw;
    }
    co_return co_await describe_outbox(request);
}

Task<Response> NotifierService::send_mails_again(JSONRequest request) {
    require_from_service(request);
    const Task<Response> queuing = answer_from_disk(request, [&store = store_] {
        if (!store.mails().since_index()) throw HTTPError(409, "mails are off; turn them on first");
        return JSONResponse(200, {{"queued", store.mails().send_again()}});
    });
    Response queued = co_await queuing;
    courier_.resume();
    registry_.publish_changes_soon();
    co_return queued;
}

}  // namespace gavel::notifier
