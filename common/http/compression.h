#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "common/http/json_request.h"
#include "common/http/response.h"
#include "common/runtime/scheduler.h"
#include "common/runtime/worker.h"

struct z_stream_s;

namespace gavel {

// True if the client accepts the content coding gzip, and does not prefer uncompressed responses
// (RFC 9110, section 12.5.3).
bool accepts_gzip(const Headers& request_headers);

// The compression level: more processor time for a smaller result.
enum class Effort : std::uint8_t {
    none,  // not compressed, but in the same format
    fast,  // about 150 MB a second
};

// Writes one gzip stream (RFC 1952). Used by one thread at a time.
class GzipWriter {
  public:
    explicit GzipWriter(Effort effort);

    // The reader can decompress everything that was added.
    std::string add(std::string_view bytes);
    // Adds the last bytes.
    std::string finish(std::string_view bytes = {});

  private:
    std::unique_ptr<z_stream_s, void (*)(z_stream_s*)> stream_;
};

// A gzip stream can also be made of parts that do not depend on each other, so that many streams
// share them: each stream has gzip_head, and then any parts. It has no end.
inline constexpr std::string_view gzip_head{"\x1f\x8b\x08\0\0\0\0\0\0\xff", 10};
std::string gzip_part(std::string_view bytes, Effort effort);
// How a part with Effort::none ends if its text is a complete server-sent event.
inline constexpr std::string_view gzip_event_end{"\n\n\0\0\0\xff\xff", 7};

// Compresses the responses to GET requests for clients that accept it, on a thread of its own.
// Short responses stay as they are; the EventHub compresses event streams. So do answers to writes:
// bids are not delayed, and no secret, which only writes return, can be guessed from a length.
//
// A compressed response has another ETag: "7-gzip" for "7". Handlers know only the ETags without
// this mark. Loop thread only; borrows its parts.
class ResponseCompression {
  public:
    ResponseCompression(Scheduler& scheduler, Executor& thread)
        : scheduler_(scheduler), thread_(thread) {}

    // Removes the marks from the ETags of the request. Returns the responder for its handler.
    Responder responder_for(JSONRequest& request, Responder respond) const;

  private:
    void compress(Response response, const Responder& respond) const;

    Scheduler& scheduler_;
    Executor& thread_;
};

}  // namespace gavel
