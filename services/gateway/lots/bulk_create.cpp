#include "services/gateway/lots/bulk_create.h"

#include <algorithm>
#include <deque>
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
#include "services/contract/api/request_check.h"
#include "services/contract/fields.h"
#include "services/contract/limits.h"
#include "services/gateway/requests/answers.h"

namespace gavel::gateway {
namespace {

// The lots of a larger body are sent in groups, and the event loop serves bids before each group.
constexpr std::size_t large_body_bytes = std::size_t{128} * 1024;
constexpr std::size_t lots_in_group = 25;
constexpr std::int64_t pause_before_group_ms = 1;
// A coordinator has about this many votes of an added participant under way. Further lots wait
// here, where their time limits have not begun yet.
constexpr std::size_t max_lots_in_votes = 12;

class BulkCreate {
  public:
    BulkCreate(WritePath& writes, JSONRequest request)
        : writes_(writes),
          request_(std::move(request)),
          items_(request_.object().at("auctions")),
          key_(read_write_key(request_).value_or("")),
          results_(items_.size()) {}

    static Task<Response> run(Scheduler* loop, WritePath* writes, JSONRequest request) {
        const bool is_large = request.body().size() > large_body_bytes;
        BulkCreate bulk(*writes, std::move(request));
        std::deque<Task<>> under_way;
        for (std::size_t number = 0; number < bulk.items_.size(); ++number) {
            if (!bulk.items_[number].contains("lot_number")) {
                for (const Task<>& earlier : under_way) co_await earlier;
                under_way.clear();
            }
            if (writes->has_coordinator() && under_way.size() == max_lots_in_votes) {
                const Task<>& oldest = under_way.front();
                co_await oldest;
                under_way.pop_front();
            }
            if (is_large && number % lots_in_group == 0) {
                co_await pause_ms(*loop, pause_before_group_ms);
            }
            under_way.push_back(bulk.create(number));
        }
        for (const Task<>& last : under_way) co_await last;
        co_return bulk.answer();
    }

  private:
    Task<> create(std::size_t number) {
        Response result;
        try {
            result = co_await send(number);
        } catch (const HTTPError& error) {
            result = JSONResponse::error(error);
        }
        if (const auto field = result.headers.find(param_header)) {
            result.headers.set(param_header, member_path(entry_path("auctions", number), *field));
        } else if (result.status == 400) {
            result.headers.set(param_header, entry_path("auctions", number));
        }
        is_unavailable_ |= result.status >= 500;
        results_[number] = std::move(result);
    }

    Task<Response> send(std::size_t number) {
        if (is_unavailable_) {
            return ready<Response>(JSONResponse::unavailable("this lot was not sent, try again"));
        }
        if (!items_[number].is_object()) throw bad_request("each of auctions must be an object");
        if (!key_.empty()) {
            request_.headers().set("Idempotency-Key",
                                   sha256_text(key_) + '-' + std::to_string(number));
        }
        return task_from<Response>(
            [&](const auto& done) { writes_.create(request_, items_[number], done); });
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
            JSONList results = members.list("results");
            for (const Response& result : results_) {
                JSONObject item = results.object();
                item.number("status", result.status);
                if (const auto code = result.headers.find(error_header)) item.text("code", *code);
                if (const auto path = result.headers.find(param_header)) item.text("param", *path);
                item.begin("response") += result.body.empty() ? "{}" : result.body;
            }
        }
        Response response =
            JSONResponse::rendered(has_any ? 200 : results_.front().status, std::move(body));
        response.headers = (has_any ? *last : results_.front()).headers;
        for (const char* of_one : {"Location", "ETag", "Gavel-Receipt"})
            response.headers.remove(of_one);
        return response;
    }

    WritePath& writes_;
    JSONRequest request_;  // never is_from_service(), so limits::max_json_values applies
    const nlohmann::json& items_;
    const std::string key_;
    std::vector<Response> results_;
    bool is_unavailable_ = false;
};

}  // namespace

Task<Response> create_auctions(Scheduler& loop, WritePath& writes, const JSONRequest& request) {
    JSONRequest limited(request.method(), request.target(), request.body(), request.headers());
    limited.set_request_id(request.request_id());
    limited.set_client(request.client());
    limited.set_caller(request.caller());
    limited.set_trace(request.trace());
    if (!request.is_from_service()) limited.reuse(request.long_body());
    static const auto& operation = api::operation_at("POST", "/api/auctions/bulk");
    api::check_request(operation, limited, api::Checked::body);
    // Each lot goes to a route of the Python platform, which would be lenient without a credential.
    limited.headers().add("Prefer", "handling=strict");
    return BulkCreate::run(&loop, &writes, std::move(limited));
}

}  // namespace gavel::gateway
