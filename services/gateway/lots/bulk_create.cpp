#include "services/gateway/lots/bulk_create.h"

#include <algorithm>
#include <memory>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "common/base/crypto.h"
#include "common/base/json_writer.h"
#include "common/http/client/forwarding.h"
#include "common/http/headers.h"
#include "common/http/invalid_field.h"
#include "services/contract/api/unknown_names.h"
#include "services/contract/limits.h"

namespace gavel::gateway {
namespace {

// The lots of a larger body are sent in groups, and the event loop serves bids before each group.
constexpr std::size_t large_body_bytes = std::size_t{128} * 1024;
constexpr std::size_t lots_in_group = 25;
constexpr std::int64_t pause_before_group_ms = 1;

const nlohmann::json& read_lots(const nlohmann::json& object) {
    const auto items = object.find("auctions");
    if (items == object.end() || !items->is_array() || items->empty() ||
        items->size() > limits::max_bulk_auctions) {
        throw invalid_field("auctions", "auctions must be a list of 1 to " +
                                            std::to_string(limits::max_bulk_auctions) + " lots");
    }
    return *items;
}

class BulkCreate : public std::enable_shared_from_this<BulkCreate> {
  public:
    BulkCreate(Scheduler& loop, WritePath& writes, const Lifetime& lifetime, JSONRequest request,
               Responder respond)
        : loop_(loop),
          writes_(writes),
          lifetime_(lifetime),
          request_(std::move(request)),
          items_(read_lots(request_.object())),
          key_(read_write_key(request_).value_or("")),
          results_(items_.size()),
          respond_(std::move(respond)) {}

    void send_next() {
        // An immediate refusal calls this function again from within the loop below.
        if (std::exchange(is_sending_, true)) return;
        while (sent_ < items_.size() &&
               (sent_ == answered_ || items_[sent_].contains("lot_number"))) {
            if (sent_ == end_of_group_ && request_.body().size() > large_body_bytes) return pause();
            send(sent_++);
        }
        is_sending_ = false;
        if (answered_ == items_.size()) respond_(answer());
    }

  private:
    // is_sending_ stays set meanwhile, so that the responses to earlier lots do not end the pause.
    void pause() {
        end_of_group_ += lots_in_group;
        const auto resume = [self = shared_from_this()] {
            self->is_sending_ = false;
            self->send_next();
        };
        loop_.call_after_ms(pause_before_group_ms, lifetime_.guard(resume));
    }

    void send(std::size_t number) {
        const auto take = [self = shared_from_this(), number](Response result) {
            if (const auto field = result.headers.find(param_header)) {
                result.headers.set(param_header,
                                   member_path(entry_path("auctions", number), *field));
            } else if (result.status == 400) {
                result.headers.set(param_header, entry_path("auctions", number));
            }
            self->is_unavailable_ |= result.status >= 500;
            self->results_[number] = std::move(result);
            ++self->answered_;
            self->send_next();
        };
        if (is_unavailable_)
            return take(JSONResponse::unavailable("this lot was not sent, try again"));
        if (!key_.empty()) {
            request_.headers().set("Idempotency-Key",
                                   sha256_text(key_) + '-' + std::to_string(number));
        }
        try {
            if (!items_[number].is_object())
                throw bad_request("each of auctions must be an object");
            writes_.create(request_, items_[number], lifetime_.guard(take));
        } catch (const HTTPError& error) {
            take(JSONResponse::error(error));
        }
    }

    // If no lot was created, the status and the headers are those of the first refusal.
    Response answer() const {
        const auto is_created = [](const Response& result) { return result.status == 201; };
        const auto last = std::find_if(results_.rbegin(), results_.rend(), is_created);
        const bool has_any = last != results_.rend();
        std::string body;
        {
            JSONObject members(body);
            members.number("submitted", std::ssize(results_));
            members.number("created", std::count_if(results_.begin(), results_.end(), is_created));
            members.begin("results") += '[';
            for (const Response& result : results_) {
                JSONObject item(body);
                item.number("status", result.status);
                if (const auto code = result.headers.find(error_header)) item.text("code", *code);
                if (const auto path = result.headers.find(param_header)) item.text("param", *path);
                item.begin("response") += result.body.empty() ? "{}" : result.body;
            }
            body += ']';
        }
        Response response =
            JSONResponse::rendered(has_any ? 200 : results_.front().status, std::move(body));
        response.headers = (has_any ? *last : results_.front()).headers;
        for (const char* of_one : {"Location", "ETag", "Gavel-Receipt"})
            response.headers.remove(of_one);
        return response;
    }

    Scheduler& loop_;
    WritePath& writes_;
    const Lifetime& lifetime_;
    JSONRequest request_;  // never is_from_service(), so limits::max_json_values applies
    const nlohmann::json& items_;
    const std::string key_;
    std::vector<Response> results_;
    const Responder respond_;
    std::size_t sent_ = 0;
    std::size_t end_of_group_ = 0;
    std::size_t answered_ = 0;
    bool is_sending_ = false;
    bool is_unavailable_ = false;
};

}  // namespace

void create_auctions(Scheduler& loop, WritePath& writes, const Lifetime& lifetime,
                     const JSONRequest& request, const Responder& respond) {
    JSONRequest limited(request.method(), request.target(), request.body(), request.headers());
    limited.set_request_id(request.request_id());
    limited.set_client(request.client());
    limited.set_caller(request.caller());
    limited.set_trace(request.trace());
    static const auto& operation = api::operation_at("POST", "/api/auctions/bulk");
    api::with_warnings(
        api::check_names(operation, limited, api::Checked::body), respond,
        [&](const Responder& warning) {
            std::make_shared<BulkCreate>(loop, writes, lifetime, limited, warning)->send_next();
        });
}

}  // namespace gavel::gateway
