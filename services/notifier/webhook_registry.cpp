#include "services/notifier/webhook_registry.h"

#include <arpa/inet.h>

#include <algorithm>
#include <cstdint>
#include <stdexcept>
#include <utility>
#include <vector>

#include "common/base/json.h"
#include "common/http/client/forwarding.h"
#include "common/http/invalid_field.h"
#include "common/http/network_address.h"
#include "services/contract/fields.h"
#include "services/contract/limits.h"
#include "services/contract/store_tasks.h"
#include "services/notifier/notice_numbers.h"
#include "services/notifier/webhook_dispatcher.h"

namespace gavel::notifier {
namespace {

using nlohmann::json;

constexpr std::int64_t publish_after_ms = 1'000;
constexpr std::string_view setting_prefix = "webhook-";
constexpr const char* overloaded = "the notifier is overloaded, try again";
constexpr const char* not_written = "the webhooks could not be written to disk";

std::string text_of(const json& object, const char* name) {
    const auto field = Fields(object).find(name);
    return field ? field->text() : "";
}

bool is_private_address(const std::string& host) {
    in6_addr address;  // has room for both
    const bool is_address = ::inet_pton(AF_INET, host.c_str(), &address) == 1 ||
                            ::inet_pton(AF_INET6, host.c_str(), &address) == 1;
    return is_address && !is_public(host);
}

std::string read_url(const json& object, bool allow_private) {
    const std::string text = text_of(object, "url");
    if (text.empty()) throw invalid_field("url", "url is required");
    if (text.size() > limits::max_webhook_url_bytes) throw invalid_field("url", "url is too long");
    try {
        const auto url = WebURL::parse(text);
        if (!allow_private && is_private_address(url.host)) {
            throw invalid_field(
                "url", "url leads into a private network; WEBHOOK_ALLOW_PRIVATE=1 allows it");
        }
    } catch (const std::invalid_argument& error) {
        throw invalid_field("url", std::string("url cannot be used: ") + error.what());
    }
    return text;
}

// Only webhooks can have the requested kinds.
NoticeKinds bit_named(std::string_view name, bool is_for_webhook) {
    if (const auto kind = parse_notice_kind(name)) return bit_of(*kind);
    std::string known;
    for (const auto kind : Notice::kinds) {
        known += std::string(known.empty() ? "" : ", ") + to_string(kind);
    }
    for (const auto kind : Notice::requested_kinds) {
        if (!is_for_webhook) break;
        if (name == to_string(kind)) return bit_of(kind);
        known += std::string(", ") + to_string(kind);
    }
    throw invalid_field("kinds", "kinds must be one or more of: " + known);
}

NoticeKinds kinds_of(const json& object) {
    const auto field = Fields(object).find("kinds");
    if (!field) return all_kinds();
    const json& names = field->list(1, SIZE_MAX, "kinds must be a non-empty list");
    NoticeKinds kinds = 0;
    for (std::size_t i = 0; i < names.size(); ++i) {
        if (!names[i].is_string()) {
            throw field->entry(i, "kinds").refusal("kinds must be a list of texts");
        }
        kinds |= bit_named(names[i].get<std::string>(), true);
    }
    return kinds;
}

json setting_of(const Webhook& webhook) {
    return json{{"url", webhook.url},
                {"secret", webhook.secret},
                {"old_secrets", old_secrets_json(webhook)},
                {"kinds", webhook.kinds},
                {"created_us", webhook.created_us},
                {"off_reason", webhook.off_reason},
                {"failing_since_us", webhook.failing_since_us},
                {"done_index", webhook.done_index},
                {"open", webhook.open},
                {"failed", webhook.failed ? json(*webhook.failed) : json()}};
}

std::vector<Webhook> webhooks_in(const json& settings) {
    std::vector<Webhook> webhooks;
    // A loop over null would find no webhook, and the copy would lose all with their deliveries.
    for (const auto& setting : settings.get_ref<const json::array_t&>()) {
        const std::string name = setting.at("name");
        const std::int64_t transport = name == mail_outbox_setting   ? mail_transport
                                       : name == push_outbox_setting ? push_transport
                                                                     : 0;
        if (!name.starts_with(setting_prefix) && transport == 0) continue;
        // The accounts service creates the setting of a transport with `created_us` at most.
        json value = setting_of({});
        value.update(parse_json(setting.at("value").get<std::string>()));
        Webhook webhook;
        webhook.id = transport != 0 ? transport : std::stoll(name.substr(setting_prefix.size()));
        webhook.url = value.at("url");
        webhook.secret = value.at("secret");
        webhook.old_secrets = read_old_secrets(value.value("old_secrets", json::array()));
        webhook.kinds = value.at("kinds");
        webhook.created_us = value.at("created_us");
        webhook.off_reason = value.at("off_reason");
        webhook.failing_since_us = value.value("failing_since_us", std::int64_t{0});
        // Releases up to 0.7 have stored it under the first name.
        webhook.done_index =
            value.value("done_except_open", value.at("done_index").get<std::int64_t>());
        webhook.open = value.value("open", std::vector<std::int64_t>());
        if (!value.at("failed").is_null()) webhook.failed = value.at("failed").get<Failures>();
        webhook.since_index = value.value("since", setting.at("since").get<std::int64_t>());
        webhooks.push_back(std::move(webhook));
    }
    return webhooks;
}

// The wait after a restore does not count as a time in which a server has failed. Dropped mails
// count as done, until the log has their transport's progress from after the confirmation.
void follow_restore(Webhook& webhook, const json& restore) {
    if (webhook.failing_since_us != 0) {
        webhook.failing_since_us =
            std::max(webhook.failing_since_us, restore.at("resumed_us").get<std::int64_t>());
    }
    const std::int64_t dropped = restore.at("mails_dropped_through");
    const bool is_transport = webhook.id == mail_transport || webhook.id == push_transport;
    if (!is_transport || dropped == 0 || webhook.done_index > dropped) return;
    webhook.done_index = dropped;
    webhook.open.clear();
    webhook.has_dropped = true;
}

// The answer for the client after work on the disk has failed.
template <class Value>
Response refusal_for(const StoreResult<Value>& failed) {
    return JSONResponse::unavailable(failed.was_queued ? not_written : overloaded);
}

}  // namespace

Webhook read_webhook(const json& object, bool allow_private) {
    Webhook webhook;
    webhook.url = read_url(object, allow_private);
    webhook.kinds = kinds_of(object);
    webhook.secret = read_webhook_secret(object);
    return webhook;
}

std::string read_webhook_secret(const json& object) {
    std::string secret = text_of(object, "secret");
    if (!secret.empty() && !is_webhook_secret(secret)) {
        throw invalid_field(
            "secret",
            "secret must be whsec_ followed by 24 to 64 bytes in base64; leave it out to have one "
            "generated");
    }
    return secret;
}

WebhookChange read_webhook_change(const json& object, bool allow_private) {
    const std::string url = object.contains("url") ? read_url(object, allow_private) : "";
    const NoticeKinds kinds = object.contains("kinds") ? kinds_of(object) : 0;
    const std::string status = text_of(object, "status");
    if (!status.empty() && status != "on" && status != "off") {
        throw invalid_field("status", "status must be on or off");
    }
    if (url.empty() && kinds == 0 && status.empty()) {
        throw bad_request("url, kinds or status is required");
    }
    return [url, kinds, status](Webhook& webhook) {
        if (!url.empty()) webhook.url = url;
        if (kinds != 0) webhook.kinds = kinds;
        if (status == "off" && webhook.off_reason.empty()) {
            webhook.off_reason = "an operator turned it off";
        }
        if (status != "on") return;
        webhook.off_reason.clear();
        webhook.failures = 0;
        webhook.failing_since_us = 0;
        webhook.paused_until_us = 0;
    };
}

NoticeKinds read_kinds(std::string_view list) {
    NoticeKinds kinds = 0;
    for (;;) {
        const auto name = list.substr(0, list.find(','));
        kinds |= bit_named(name, false);
        if (name.size() == list.size()) return kinds;
        list.remove_prefix(name.size() + 1);
    }
}

nlohmann::ordered_json webhook_json(const Webhook& webhook, bool with_secret) {
    auto kinds = nlohmann::ordered_json::array();
    const auto add = [&](Notice::Kind kind) {
        if ((webhook.kinds & bit_of(kind)) != 0) kinds.push_back(to_string(kind));
    };
    for (const auto kind : Notice::kinds) add(kind);
    for (const auto kind : Notice::requested_kinds) add(kind);
    const bool is_on = webhook.off_reason.empty();
    nlohmann::ordered_json out{{"id", webhook.id},
                               {"url", webhook.url},
                               {"kinds", std::move(kinds)},
                               {"status", is_on ? "on" : "off"}};
    if (!is_on) out["reason"] = webhook.off_reason;
    out["created"] = static_cast<double>(webhook.created_us) / 1e6;
    out["pending"] = webhook.pending;
    out["failures"] = webhook.failures;
    if (!webhook.old_secrets.empty()) {
        const auto last =
            std::max_element(webhook.old_secrets.begin(), webhook.old_secrets.end(),
                             [](const auto& a, const auto& b) { return a.until_us < b.until_us; });
        out["old_secrets_until"] = static_cast<double>(last->until_us) / 1e6;
    }
    if (with_secret) out["secret"] = webhook.secret;
    return out;
}

Task<std::string> WebhookRegistry::send(ServiceRequest request) {
    request.timeout_ms = limits::behind_cluster_timeout_ms;
    ServiceResult result = co_await parts_.auctions.call(std::move(request));
    if (!result.ok()) throw HTTPError(response_for(result.failure, "auction service"));
    if (result.response.status != 200) throw HTTPError(std::move(result.response));
    co_return std::move(result.response.body);
}

// Until the first publication, the log may lack webhooks of an earlier version. A webhook that an
// operator has seen must be there, for a backup and for its removal.
Task<> WebhookRegistry::refresh() {
    constexpr int max_tries = 3;
    if (!has_published_) co_await next_publication();
    for (int tries = 0; tries < max_tries; ++tries) {
        std::string settings = co_await send(by_house("GET", "/settings?level=linearizable"));
        const bool is_replaced = co_await replace_copy(std::move(settings));
        if (is_replaced) co_return;
    }
    throw HTTPError(JSONResponse::unavailable(overloaded));
}

Task<bool> WebhookRegistry::try_refresh() {
    try {
        co_await refresh();
        co_return true;
    } catch (const HTTPError&) {
        co_return false;
    }
}

Task<bool> WebhookRegistry::replace_copy(std::string settings) {
    std::uint64_t settings_index = 0;
    std::vector<Webhook> webhooks;
    std::optional<std::uint64_t> timed_numbers_index;
    bool is_waiting = false;
    bool holds_results = false;
    try {
        const auto answer = parse_json(settings);
        settings_index = answer.at("settings_index");
        webhooks = webhooks_in(answer.at("settings"));
        holds_results = answer.contains("holds_results");
        if (answer.contains("restore")) {
            is_waiting = answer["restore"].at("waiting");
            for (Webhook& webhook : webhooks) follow_restore(webhook, answer["restore"]);
        }
        for (const auto& setting : answer.at("settings")) {
            if (setting.at("name") != timed_numbers_setting) continue;
            timed_numbers_index = setting.at("since").get<std::uint64_t>();
        }
    } catch (const std::exception&) {
        throw HTTPError(502, "the auction service's settings cannot be read");
    }
    if (settings_index < written_index_) co_return false;
    has_receivers_ = !webhooks.empty();
    has_timed_numbers_ = timed_numbers_index.has_value();
    const auto replacement = run_on(
        parts_.disk, [webhooks = std::move(webhooks), timed_numbers_index](WebhookStore& store) {
            store.timed_numbers_index = timed_numbers_index;
            store.replace_copy(webhooks);
            return store.list(WebhookStore::Pending::uncounted).size();
        });
    const auto count = co_await replacement;
    if (!count.ok()) throw HTTPError(refusal_for(count));
    if (settings_index >= settings_index_) holds_messages_ = is_waiting || holds_results;
    if (holds_results && !is_awaiting_release_) tasks_.add(await_release());
    settings_index_ = settings_index;
    count_ = count.value;
    co_return true;
}

// The hold after a start ends without an entry in the log, so the feed does not announce its end.
Task<> WebhookRegistry::await_release() {
    constexpr std::int64_t ask_again_ms = 1'000;
    is_awaiting_release_ = true;
    do {
        co_await pause_ms(parts_.scheduler, ask_again_ms);
        co_await try_refresh();
    } while (holds_messages_);
    is_awaiting_release_ = false;
}

Task<> WebhookRegistry::set(std::int64_t id, std::string value, When when) {
    const std::string name = id == mail_transport ? mail_outbox_setting
                             : id == push_transport
                                 ? push_outbox_setting
                                 : std::string(setting_prefix) + std::to_string(id);
    const json change{{"value", value}, {"when", when == When::is_new ? "new" : "exists"}};
    json answer =
        try_parse_json(co_await send(by_house("PUT", "/settings/" + name, json_text(change))));
    if (answer.is_object() && answer["settings_index"].is_number_unsigned()) {
        written_index_ = answer["settings_index"];
    }
}

Task<> WebhookRegistry::begin_timed_numbers() {
    if (has_timed_numbers_) co_return;
    try {
        co_await send(by_house("PUT", std::string("/settings/") + timed_numbers_setting,
                               R"({"value":"1","when":"new"})"));
    } catch (const HTTPError& error) {
        if (error.status() != 409) throw;  // 409: the setting exists
    }
    co_await refresh();  // otherwise a page that precedes the entry would cause a second one
}

Task<> WebhookRegistry::add(Webhook webhook) {
    co_await refresh();
    if (count_ >= limits::max_webhooks) {
        throw HTTPError(409, "there are too many webhooks; delete one first");
    }
    co_await set(webhook.id, json_text(setting_of(webhook)), When::is_new);
    co_await refresh();
}

Task<> WebhookRegistry::remove(std::int64_t id) {
    co_await set(id, "", When::exists);
    co_await refresh();
}

Task<> WebhookRegistry::change(std::int64_t id, WebhookChange change) {
    co_await refresh();
    const auto changing = run_on(
        parts_.disk,
        [id, change = std::move(change)](WebhookStore& store) { return store.change(id, change); });
    const auto is_found = co_await changing;
    if (!is_found.ok()) throw HTTPError(refusal_for(is_found));
    if (!is_found.value) throw HTTPError(404, "webhook not found");
    Refusal refusal = co_await next_publication();
    if (refusal) throw HTTPError(std::move(*refusal));
}

void WebhookRegistry::publish_changes_soon() {
    if (timer_ != TimerId()) return;
    timer_ = parts_.scheduler.call_after_ms(publish_after_ms, [this] {
        timer_ = {};
        if (is_publishing_) return publish_changes_soon();
        tasks_.add(publish_changes());
    });
}

Task<WebhookRegistry::Refusal> WebhookRegistry::next_publication() {
    return task_from<Refusal>([this](const Completion<Refusal>& done) {
        to_publish_.push_back(done);
        if (!is_publishing_) tasks_.add(publish_changes());
    });
}

Task<> WebhookRegistry::publish_changes() {
    is_publishing_ = true;
    const auto callers = std::exchange(to_publish_, {});
    const auto lookup = run_on(parts_.disk, [](WebhookStore& store) { return store.changed(); });
    const auto changed = co_await lookup;
    Refusal refusal;
    if (!changed.ok()) refusal = refusal_for(changed);
    std::vector<Task<Refusal>> writes;  // they run at once
    writes.reserve(changed.value.size());
    for (const WebhookStore::Changed& one : changed.value) writes.push_back(publish(one));
    for (const Task<Refusal>& write : writes) {
        Refusal failure = co_await write;
        if (failure) refusal = std::move(failure);
    }
    is_publishing_ = false;
    has_published_ = has_published_ || !refusal;
    if (refusal) publish_changes_soon();
    for (const Completion<Refusal>& done : callers) done(refusal);
    if (!to_publish_.empty() && !is_publishing_) tasks_.add(publish_changes());
}

Task<WebhookRegistry::Refusal> WebhookRegistry::publish(WebhookStore::Changed changed) {
    const std::int64_t id = changed.webhook.id;
    // The log does not have a webhook that an earlier version registered.
    const When when = changed.webhook.since_index < 0 ? When::is_new : When::exists;
    json setting = setting_of(changed.webhook);
    // It is older than its setting, so it also gets the notices of the entries in between.
    if (changed.webhook.since_index <= 0) setting["since"] = 0;
    try {
        co_await set(id, json_text(setting), when);
    } catch (const HTTPError& error) {
        const bool was_removed = error.status() == 409;
        if (!was_removed) co_return JSONResponse::error(error);
    }
    // When the disk is overloaded, the change is published once more.
    (void)parts_.disk.run(
        [id, version = changed.version](WebhookStore& store) {
            store.published(id, version);
            return true;
        },
        [](const auto&, bool) {});
    co_return std::nullopt;
}

void WebhookRegistry::apply(FeedPage page, std::function<void(bool)> done) {
    // A wait counts as a change of the settings, so a log without any has none.
    if (page.settings_index == 0 && settings_index_ == 0) holds_messages_ = false;
    // A restored log may have no setting at all, and the copy a webhook of its lost entries.
    const bool may_be_stale = index() == 0 && !page.generations.empty();
    if (page.settings_index <= settings_index_ && !may_be_stale) {
        return parts_.view.apply(std::move(page), std::move(done));
    }
    tasks_.add(refresh_and_apply(std::move(page), std::move(done)));
}

Task<> WebhookRegistry::refresh_and_apply(FeedPage page, std::function<void(bool)> done) {
    const bool is_refreshed = co_await try_refresh();
    if (!is_refreshed) co_return done(false);
    parts_.view.apply(std::move(page), std::move(done));
}

void WebhookRegistry::restart(const std::string& log_id) {
    settings_index_ = 0;
    written_index_ = 0;
    holds_messages_ = true;
    has_receivers_ = false;
    has_timed_numbers_ = false;
    parts_.view.restart(log_id);
}

}  // namespace gavel::notifier
