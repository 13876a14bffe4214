#include <algorithm>
#include <nlohmann/json.hpp>
#include <utility>

#include "common/base/bytes.h"
#include "common/base/crypto.h"
#include "common/http/json_request.h"
#include "common/http/server/client_limits.h"
#include "services/auction/api/answers.h"
#include "services/auction/api/authorization.h"
#include "services/auction/api/idempotency.h"
#include "services/auction/api/resources/handlers.h"

namespace gavel::auction {
namespace {

constexpr std::int64_t us_per_s = 1'000'000;

Digest hash_in_path(const JSONRequest& request) {
    const auto sha256 = digest_from_hex(request.path_parameter("sha256"));
    if (!sha256) throw HTTPError(404, "no such picture");
    return *sha256;
}

class ImagesHandler : public JSONRequestHandler {
  public:
    ImagesHandler(Submitter& submitter, ImageLibrary& library)
        : JSONRequestHandler("auction_service"),
          house_(submitter.house()),
          library_(library),
          attachments_(library.attachments()),
          submitter_(submitter) {
        route("POST", "/images", internal(AnsweredBy::leader), &ImagesHandler::upload);
        route("GET", "/images", internal(AnsweredBy::any_node), &ImagesHandler::list);
        route("GET", "/images/<sha256>", internal(AnsweredBy::any_node), &ImagesHandler::read);
        route("PUT", "/images/<sha256>", internal(AnsweredBy::receiver), &ImagesHandler::add_copy);
        route("DELETE", "/images/<sha256>", internal(AnsweredBy::leader), &ImagesHandler::remove);
    }

  private:
    // Callers that may create auctions may upload images.
    void upload(const JSONRequest& request, const Responder& respond) {
        if (const auto missing = house_.not_caught_up(); missing != SubmitError::none) {
            return respond(answer_for(missing));
        }
        const AuctionBook& book = house_.live().book();
        const CallingAccount caller =
            find_account(request.caller(), book.accounts(), house_.clock().now_us());
        Action create = CreateAuction();
        authorize(create, caller, submitter_.mode(), book, nullptr);
        const std::string client = client_of(request);
        auto place = uploads_.take(client);
        if (place == nullptr)
            throw HTTPError(503, "too many pictures are being uploaded, try again");
        count_upload(request, caller);
        library_.upload(request.body(),
                        [reply = naming_account(caller, respond), place = std::move(place)](
                            const auto& refusal, const StoredImage& image) {
                            if (refusal) return reply(JSONResponse::error(*refusal));
                            const std::string hash = to_hex(bytes_of(image.sha256));
                            JSONResponse stored(201, {{"hash", hash},
                                                      {"type", image.type},
                                                      {"width", image.width},
                                                      {"height", image.height},
                                                      {"bytes", image.bytes}});
                            stored.headers.set("Location", "/images/" + hash);
                            reply(std::move(stored));
                        });
    }

    // Throws HTTPError 429 if the caller has uploaded too much.
    void count_upload(const JSONRequest& request, const CallingAccount& caller) {
        if (caller.role == Role::manager) return;
        constexpr std::uint64_t seconds_a_day = 86'400;
        constexpr RateLimit limit{limits::image_tokens_a_day / seconds_a_day,
                                  limits::image_tokens_a_day};
        const std::string sender = caller.role ? caller.name() : client_of(request);
        const auto result = quotas_[fnv1a(sender) % quotas_.size()].take(
            limit, house_.scheduler().now_us(),
            std::max<std::uint64_t>(request.body().size() / 1'024, limits::min_image_tokens));
        if (result.allowed) return;
        const std::int64_t wait_s = result.retry_after_us / us_per_s + 1;
        throw HTTPError({429, "too_many_images"},
                        "you have uploaded too many pictures within a day: try again in " +
                            std::to_string(wait_s / 60 + 1) + " minutes",
                        {{"Retry-After", std::to_string(wait_s)}});
    }

    void read(const JSONRequest& request, const Responder& respond) {
        const Digest sha256 = hash_in_path(request);
        if (attachments_.is_removed(sha256)) {
            throw HTTPError({410, "image_removed"}, "an operator has removed this picture");
        }
        const std::string etag = '"' + to_hex(bytes_of(sha256)) + '"';
        if (has_current(request.headers(), etag) && library_.has(sha256)) {
            return respond(not_modified());
        }
        const bool is_here_only = request.query("here") == "1";
        const auto answer = [&attachments = attachments_, sha256, is_here_only, respond](
                                const ImageBytes& bytes, std::int64_t age_us, bool) {
            if (bytes == nullptr && !is_here_only && attachments.may_come(sha256)) {
                return respond(
                    JSONResponse::unavailable("this picture is being copied, try again"));
            }
            if (bytes == nullptr) return respond(JSONResponse::error(404, "no such picture"));
            Response response;
            response.headers.set("Content-Type", image_type_of(*bytes));
            response.headers.set("Age", std::to_string(age_us / us_per_s));
            response.body = *bytes;
            respond(std::move(response));
        };
        if (is_here_only) return attachments_.find_image_here(sha256, answer);
        attachments_.find_image(sha256, answer);
    }

    void remove(const JSONRequest& request, const Responder& respond) {
        const auto render = [](const Outcome& outcome) -> Response {
            if (outcome.code == OutcomeCode::accepted) return no_content();
            if (outcome.code != OutcomeCode::ignored)
                return answer_for(outcome, nullptr, 204, true);
            return JSONResponse::error(
                409,
                "no more pictures can be removed, because the list of removed pictures is full");
        };
        submitter_.submit(request, RemoveImage{hash_in_path(request)}, render, respond);
    }

    void add_copy(const JSONRequest& request, const Responder& respond) {
        require_from_service(request);
        library_.add_copy(hash_in_path(request), request.body(), [respond](bool is_stored) {
            respond(is_stored ? no_content() : JSONResponse::unavailable("the copy is not stored"));
        });
    }

    Response list(const JSONRequest& request) {
        require_from_service(request);
        const NamedImages named =
            named_images(house_.live().book(), request.query_number("after", ~0ULL).value_or(0),
                         limits::auctions_compared_at_once);
        auto hashes = nlohmann::json::array();
        for (const Digest& sha256 : named.hashes) {
            if (!attachments_.is_removed(sha256)) hashes.push_back(to_hex(bytes_of(sha256)));
        }
        return JSONResponse(
            200, {{"images", std::move(hashes)},
                  {"next", named.next != 0 ? nlohmann::json(named.next) : nlohmann::json()}});
    }

    AuctionHouse& house_;
    ImageLibrary& library_;
    Attachments& attachments_;
    Submitter& submitter_;
    FairShare uploads_{limits::max_image_uploads};
    std::vector<TokenBucket> quotas_ = std::vector<TokenBucket>(limits::key_quota_buckets);
};

}  // namespace

std::unique_ptr<JSONRequestHandler> images_handler(Submitter& submitter, ImageLibrary& library) {
    return std::make_unique<ImagesHandler>(submitter, library);
}

}  // namespace gavel::auction
