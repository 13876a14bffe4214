#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "common/base/crypto.h"
#include "common/http/response.h"
#include "common/metrics/metrics_page.h"
#include "common/runtime/task.h"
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

    // Reads a client's file (read_image()), and stores the image on a majority of the nodes. Throws
    // HTTPError.
    Task<StoredImage> upload(std::string file);

    // Stores a copy that another node has sent, if it has this hash.
    Task<bool> add_copy(Digest sha256, std::string bytes);

    // The refusal, or nothing if a new auction may name all of the images. Fetches those that only
    // other nodes have. 409 is final; 503 if this node cannot get one of them now.
    Task<std::optional<Response>> require(std::vector<Digest> images);

    void append_to(MetricsPage& page) const;

  private:
    // Throws HTTPError.
    void check_upload(const Digest& sha256, std::size_t bytes) const;

    Attachments& attachments_;
    const std::uint64_t max_bytes_;
};

}  // namespace gavel::auction
