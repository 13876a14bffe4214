#include <algorithm>
#include <memory>

#include "common/http/json_request.h"
#include "services/auction/api/subject_handler.h"
#include "services/contract/limits.h"

namespace gavel::auction {
namespace {

// What nodes ask of each other, whichever leads:
//
//     PUT /attachments/records     stores the records in the body
//     POST /attachments/records    the records with the hashes in the body
//     POST /attachments/copy       204 once the node has fetched what it lacked
class AttachmentsHandler : public SubjectHandler {
  public:
    explicit AttachmentsHandler(const Parts& parts) : SubjectHandler(parts) {
        route("PUT", "/attachments/records", internal(AnsweredBy::receiver),
              &AttachmentsHandler::add_copies);
        route("POST", "/attachments/records", internal(AnsweredBy::receiver),
              &AttachmentsHandler::read_copies);
        route("POST", "/attachments/copy", internal(AnsweredBy::receiver),
              &AttachmentsHandler::copy_all);
    }

  private:
    Task<Response> add_copies(JSONRequest request) {
        require_from_service(request);
        const bool is_stored = co_await attachments_.add_copy(read_record_lines(request.body()));
        if (is_stored) co_return no_content();
        co_return JSONResponse::unavailable("the copies are not stored");
    }

    Response read_copies(const JSONRequest& request) {
        require_from_service(request);
        const std::string& hashes = request.body();
        Digest sha256{};
        if (hashes.size() > limits::max_changed_people * sha256.size()) {
            throw bad_request("there are too many hashes");
        }
        Response response;
        response.headers.set("Content-Type", "text/plain");
        const auto& records = attachments_.disk().records();
        for (std::size_t at = 0; at + sha256.size() <= hashes.size(); at += sha256.size()) {
            std::copy_n(hashes.data() + at, sha256.size(), sha256.begin());
            if (const auto* const found = records.find(sha256))
                (response.body += found->bytes()) += '\n';
        }
        return response;
    }

    void copy_all(const JSONRequest& request, const Responder& respond) {
        require_from_service(request);
        // Only the first call of `answer` has an effect. The timer responds before the caller's
        // timeout, because a node that responds too late is assumed to be down.
        constexpr std::int64_t patience_ms = limits::cluster_try_timeout_ms / 2;
        const auto answer = [respond](bool is_done) {
            respond(is_done
                        ? no_content()
                        : JSONResponse::unavailable("pictures and people are still being copied"));
        };
        attachments_.house().scheduler().call_after_ms(patience_ms, [answer] { answer(false); });
        attachments_.copy_all(answer);
    }
};

}  // namespace

std::unique_ptr<SubjectHandler> attachments_handler(const SubjectHandler::Parts& parts) {
    return std::make_unique<AttachmentsHandler>(parts);
}

}  // namespace gavel::auction
