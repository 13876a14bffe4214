#pragma once

#include <cstddef>
#include <cstdint>
#include <list>
#include <memory>
#include <string>
#include <unordered_map>
#include <vector>

#include "common/http/client/service_client.h"
#include "common/http/json_request.h"
#include "common/http/response.h"
#include "common/metrics/metrics_page.h"
#include "common/runtime/scheduler.h"
#include "common/runtime/task.h"
#include "common/runtime/worker.h"
#include "services/gateway/backend/write_path.h"
#include "services/gateway/routes/public_handler.h"

namespace gavel::gateway {

// The images of lots: `/api/images`. The auction service stores them.
//
// When an auction becomes popular, thousands of browsers load its images within seconds. So the
// gateway keeps the last ones in memory, up to limits::image_cache_bytes, and requests for one
// image that arrive together cause one request to the auction service. An operator can remove a
// image at any gateway, so each one asks again after limits::image_cache_us; while the auction
// service does not answer, it goes on serving what it has.
//
// With `?format=jpeg` a WebP image is converted on the thread `converter`. The JPEG is kept with
// the image, so it is dropped and removed with it.
//
// Loop thread only; borrows everything.
class ImagesAPI : public PublicHandler {
  public:
    ImagesAPI(RouteGate& gate, Scheduler& scheduler, ServiceClient& auctions, WritePath& writes,
              Executor& converter);

    void append_to(MetricsPage& page) const;

  private:
    void upload(const JSONRequest& request, const Responder& respond);
    void read(const JSONRequest& request, const Responder& respond);
    Task<Response> remove(JSONRequest request);

    struct Image {
        std::string hash;
        std::string type;
        std::shared_ptr<const std::string> bytes;
        std::int64_t checked_us = 0;
        // Null until the image is converted; empty if that has failed.
        std::shared_ptr<const std::string> jpeg = {};

        std::size_t size_bytes() const { return bytes->size() + (jpeg ? jpeg->size() : 0); }
    };
    using Images = std::list<Image>;  // by their last use, the newest first
    struct Reader {
        Responder respond;
        bool wants_jpeg = false;
    };

    ServiceRequest request_for(const JSONRequest& request, const std::string& hash) const;
    // Asks the auction service, and answers the readers that wait for this image.
    Task<> fetch(std::string hash, ServiceRequest request);
    void keep(Image image);
    void drop(const std::string& hash);
    void drop_least_used();
    void answer(const Image& image, const Reader& reader);
    void convert(const Image& image, const Responder& respond);
    // Converts the image, and answers the readers that wait for its JPEG.
    Task<> make_jpeg(std::string hash, std::shared_ptr<const std::string> webp);

    Scheduler& scheduler_;
    ServiceClient& auctions_;
    WritePath& writes_;
    Executor& converter_;
    Images images_;
    std::unordered_map<std::string, Images::iterator> by_hash_;
    std::size_t bytes_ = 0;
    std::unordered_map<std::string, std::vector<Reader>> waiting_;        // by the image's hash
    std::unordered_map<std::string, std::vector<Responder>> converting_;  // likewise
    std::uint64_t requests_ = 0;
    std::uint64_t asked_ = 0;
    Tasks tasks_;
};

}  // namespace gavel::gateway
