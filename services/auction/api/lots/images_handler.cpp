#include <algorithm>
#include <nlohmann/json.hpp>
#include <utility>

#include "common/base/bytes.h"
#include "common/base/crypto.h"
#include "common/http/json_request.h"
#include "common/http/server/client_limits.h"
#include "services/auction/api/answers.h"
#include "services/auction/api/authorization.h"
#include "services/auction/api/house_tasks.h"
#include "services/auction/api/idempotency.h"
#include "services/auction/api/subject_handler.h"

namespace gavel::auction {
namespace {

constexpr std::int64_t us_per_s = 1'000'000;

Digest hash_in_path(const JSONRequest& request) {
    const auto sha256 = digest_from_hex(request.path_parameter("sha256"));
    if (!sha256) throw HTTPError(404, "no such picture");
    return *sha256;
}

// The routes for the images of lots:
//
//     POST /images            stores the image in the body; the log's owner answers
//     GET /images/HASH        the image; with `here=1` only if this node has it
//     DELETE /images/HASH     removes it for ever; for operators
//     PUT /images/HASH        a copy from another node
//     GET /images?after=N     for backups: the hashes of the images that auctions name, without
//                             removed ones, from the position N on, and that of the next page
class ImagesHandler : public SubjectHandler {
  public:
    explicit ImagesHandler(const Parts& parts) : SubjectHandler(parts), library_(parts.images) {
        route("POST", "/images", internal(AnsweredBy::leader), &ImagesHandler::upload);
        route("GET", "/images", internal(AnsweredBy::any_node), &ImagesHandler::list);
        route("GET", "/images/<sha256>", internal(AnsweredBy::any_node), &ImagesHandler::read);
        route("PUT", "/images/<sha256>", internal(AnsweredBy::receiver), &ImagesHandler::add_copy);
        route("DELETE", "/images/<sha256>", internal(AnsweredBy::leader), &ImagesHandler::remove);
    }

  private:
    // Callers that may create auctions may upload images.
    Task<Response> upload(JSONRequest request) {
        require_caught_up(house_);
        const AuctionBook& book = house_.live().book();
        const CallingAccount caller = caller_of(request);
        Action create = CreateAuction();
        authorize(create, request.caller(), caller, submitter_.mode(), book, nullptr);
        const std::string client = client_of(request);
        const FairShare::Place place = uploads_.take(client);
        if (place == nullptr)
            throw HTTPError(503, "too many pictures are being uploaded, try again");
        count_upload(request, caller);
        name_account(caller, request);
        const StoredImage image = co_await library_.upload(request.body());
        co_return describe(image);
    }

    static Response describe(const StoredImage& image) {
        const std::string hash = to_hex(bytes_of(image.sha256));
        Response stored = JSONResponse(201, {{"hash", hash},
                                             {"type", image.type},
                                             {"width", image.width},
                                             {"height", image.height},
                                             {"bytes", image.bytes}});
        stored.headers.set("Location", "/images/" + hash);
        return stored;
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

    Task<Response> read(JSONRequest request) {
        const Digest sha256 = hash_in_path(request);
        if (attachments_.is_removed(sha256)) {
            throw HTTPError({410, "image_removed"}, "an operator has removed this picture");
        }
        const std::string etag = '"' + to_hex(bytes_of(sha256)) + '"';
        if (has_current(request.headers(), etag) && library_.has(sha256)) co_return not_modified();
        const bool is_here_only = request.query("here") == "1";
        Task<Attachments::FoundImage> search =
            is_here_only ? attachments_.find_image_here(sha256) : attachments_.find_image(sha256);
        const Attachments::FoundImage image = co_await search;
        if (image.bytes == nullptr && !is_here_only && attachments_.may_come(sha256)) {
            co_return JSONResponse::unavailable("this picture is being copied, try again");
        }
        if (image.bytes == nullptr) throw HTTPError(404, "no such picture");
        Response response;
        response.headers.set("Content-Type", image_type_of(*image.bytes));
        response.headers.set("Age", std::to_string(image.age_us / us_per_s));
        response.body = *image.bytes;
        co_return response;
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

    Task<Response> add_copy(JSONRequest request) {
        require_from_service(request);
        const Digest sha256 = hash_in_path(request);
        const bool is_stored = co_await library_.add_copy(sha256, request.body());
        if (is_stored) co_return no_content();
        co_return JSONResponse::unavailable("the copy is not stored");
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

    ImageLibrary& library_;
    FairShare uploads_{limits::max_image_uploads};
    std::vector<TokenBucket> quotas_ = std::vector<TokenBucket>(limits::key_quota_buckets);
};

}  // namespace

std::unique_ptr<SubjectHandler> images_handler(const SubjectHandler::Parts& parts) {
    return std::make_unique<ImagesHandler>(parts);
}

}  // namespace gavel::auction
