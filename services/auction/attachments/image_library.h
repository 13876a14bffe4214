#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "common/base/crypto.h"
#include "common/http/response.h"
#include "common/metrics/metrics_page.h"
#include "services/auction/attachments/attachments.h"
#include "services/auction/attachments/image_file.h"
#include "services/auction/attachments/named_images.h"

namespace gavel::auction {

// The answer to an upload.
struct StoredImage {
    Digest sha256{};
    const char* type = "";
    std::uint32_t width = 0;
    std::uint32_t height = 0;
    std::size_t bytes = 0;
};

// Admits the pictures of clients to the attachments, and to auctions. Loop thread only; borrows the
// attachments.
class ImageLibrary {
  public:
    // `max_bytes`: of all pictures; more: 409
    ImageLibrary(Attachments& attachments, std::uint64_t max_bytes)
        : attachments_(attachments), max_bytes_(max_bytes) {}

    Attachments& attachments() const { return attachments_; }

    // This node has the image, and a new auction may name it.
    bool has(const Digest& sha256) const;

    // Reads a client's file (read_image()), and stores the image on a majority of the nodes.
    using Uploaded =
        std::function<void(const std::optional<HTTPError>& refusal, const StoredImage&)>;
    void upload(std::string file, Uploaded done);

    // Stores a copy that another node has sent, if it has this hash.
    void add_copy(const Digest& sha256, std::string bytes, Attachments::Done done);

    // Calls `then` without a refusal if a new auction may name all of the images. Fetches those
    // that only other nodes have. 409 is final; 503 if this node cannot get one of them now.
    void require(std::vector<Digest> images,
                 std::function<void(std::optional<Response> refusal)> then);

    void append_to(MetricsPage& page) const;

  private:
    void distribute(const Digest& sha256, ImageFile image, const Uploaded& done);

    Attachments& attachments_;
    const std::uint64_t max_bytes_;
};

}  // namespace gavel::auction
