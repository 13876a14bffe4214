#include "common/http/compression.h"

#include <zlib.h>

#include <algorithm>
#include <new>
#include <optional>
#include <utility>

#include "common/base/money.h"
#include "common/http/headers.h"
#include "common/limits.h"

namespace gavel {
namespace {

// The weight of a coding in `Accept-Encoding: gzip;q=0.5, br`; nothing when it is not listed.
std::optional<double> weight_of(const Headers& headers, std::string_view coding) {
    for (const auto& [name, value] : headers) {
        if (!equal_ignoring_case(name, "Accept-Encoding")) continue;
        std::string_view rest = value;
        while (!rest.empty()) {
            const auto element = rest.substr(0, rest.find(','));
            rest.remove_prefix(std::min(rest.size(), element.size() + 1));
            const auto semicolon = std::min(element.find(';'), element.size());
            if (!equal_ignoring_case(without_outer_blanks(element.substr(0, semicolon)), coding)) {
                continue;
            }
            const auto equals = element.find('=', semicolon);
            if (equals == std::string_view::npos) return 1;
            const std::string weight(without_outer_blanks(element.substr(equals + 1)));
            return parse_python_float(weight).value_or(0);
        }
    }
    return std::nullopt;
}

int level_of(Effort effort) {
    return effort == Effort::none ? Z_NO_COMPRESSION : Z_BEST_SPEED;
}

constexpr int gzip_format = MAX_WBITS + 16;
constexpr int part_format = -MAX_WBITS;  // without head and end

void initialize(z_stream& stream, Effort effort, int format) {
    // Without compression zlib needs no memory for earlier bytes.
    const int memory_level = effort == Effort::none ? 1 : 8;
    if (deflateInit2(&stream, level_of(effort), Z_DEFLATED, format, memory_level,
                     Z_DEFAULT_STRATEGY) != Z_OK) {
        throw std::bad_alloc();
    }
}

std::string deflated(z_stream& stream, std::string_view bytes, int flush) {
    constexpr std::size_t least_bytes = 64;  // zlib needs some for the end of a part
    std::string out;
    // zlib only reads from this pointer, although it is not const.
    stream.next_in = reinterpret_cast<Bytef*>(const_cast<char*>(bytes.data()));
    stream.avail_in = static_cast<uInt>(bytes.size());
    do {
        const std::size_t used = out.size();
        out.resize(used + least_bytes + stream.avail_in + stream.avail_in / 1'000);
        stream.next_out = reinterpret_cast<Bytef*>(out.data() + used);
        stream.avail_out = static_cast<uInt>(out.size() - used);
        deflate(&stream, flush);
        out.resize(out.size() - stream.avail_out);
    } while (stream.avail_out == 0);
    out.shrink_to_fit();
    return out;
}

}  // namespace

bool accepts_gzip(const Headers& request_headers) {
    const auto any = weight_of(request_headers, "*");
    const double gzip = weight_of(request_headers, "gzip").value_or(any.value_or(0));
    return gzip > 0 && gzip >= weight_of(request_headers, "identity").value_or(0);
}

GzipWriter::GzipWriter(Effort effort)
    : stream_(std::make_unique<z_stream>().release(), [](z_stream* stream) {
          deflateEnd(stream);
          delete stream;
      }) {
    initialize(*stream_, effort, gzip_format);
}

std::string GzipWriter::add(std::string_view bytes) {
    return deflated(*stream_, bytes, Z_SYNC_FLUSH);
}

std::string GzipWriter::finish(std::string_view bytes) {
    return deflated(*stream_, bytes, Z_FINISH);
}

std::string gzip_part(std::string_view bytes, Effort effort) {
    z_stream stream{};
    initialize(stream, effort, part_format);
    std::string part = deflated(stream, bytes, Z_SYNC_FLUSH);
    deflateEnd(&stream);
    return part;
}

namespace {

constexpr std::string_view tag_mark = "-gzip\"";

// Returns whether there was one.
bool remove_marks(Headers& headers, const char* name) {
    const auto given = headers.find(name);
    if (!given || given->find(tag_mark) == std::string_view::npos) return false;
    std::string tags(*given);
    for (auto mark = tags.find(tag_mark); mark != std::string::npos; mark = tags.find(tag_mark)) {
        tags.erase(mark, tag_mark.size() - 1);  // not the quote
    }
    headers.set(name, tags);
    return true;
}

void add_mark(Headers& headers) {
    const auto tag = headers.find("ETag");
    if (!tag || !tag->ends_with('"')) return;
    headers.set("ETag", std::string(tag->substr(0, tag->size() - 1)) + std::string(tag_mark));
}

// Compresses a long body on its way to the reader, one piece at a time. Owned by the callbacks of
// the reader, and by the task that compresses.
class CompressedBody : public StreamSink, public std::enable_shared_from_this<CompressedBody> {
  public:
    CompressedBody(Scheduler& scheduler, Executor& thread)
        : scheduler_(scheduler), thread_(thread) {}

    void start(const std::shared_ptr<StreamSink>& reader) {
        reader_ = reader;
        reader->on_close([self = shared_from_this()] {
            self->on_drain_ = nullptr;
            if (const auto closed = std::exchange(self->on_close_, nullptr)) closed();
        });
        reader->on_drain([self = shared_from_this()] { self->continue_writing(); });
    }

    void write(std::shared_ptr<const std::string> bytes) override {
        waiting_ += *bytes;
        compress();
    }
    std::size_t queued_bytes() const override {
        const auto reader = reader_.lock();
        return waiting_.size() + under_way_bytes_ + (reader ? reader->queued_bytes() : 0);
    }
    void close(bool discard) override {
        if (!discard) {
            is_complete_ = true;
            compress();
        } else if (const auto reader = reader_.lock()) {
            reader->close(true);
        }
    }
    void on_drain(std::function<void()> callback) override { on_drain_ = std::move(callback); }
    void on_close(std::function<void()> callback) override { on_close_ = std::move(callback); }

  private:
    void compress() {
        if (std::exchange(is_compressing_, true)) return;
        under_way_bytes_ = waiting_.size();
        const bool queued =
            thread_.submit([self = shared_from_this(), bytes = std::exchange(waiting_, {}),
                            is_last = is_complete_]() mutable {
                std::string out = is_last ? self->gzip_.finish(bytes) : self->gzip_.add(bytes);
                Scheduler& scheduler = self->scheduler_;
                // This object is always destroyed on the loop.
                scheduler.post([self = std::exchange(self, nullptr), out = std::move(out),
                                is_last]() mutable { self->pass_on(std::move(out), is_last); });
            });
        if (!queued) close(true);
    }

    void pass_on(std::string bytes, bool is_last) {
        is_compressing_ = false;
        under_way_bytes_ = 0;
        const auto reader = reader_.lock();
        if (reader == nullptr) return;
        reader->write(std::make_shared<const std::string>(std::move(bytes)));
        if (is_last) {
            reader->close();
        } else if (is_complete_ || !waiting_.empty()) {
            compress();
        } else {
            continue_writing();
        }
    }

    void continue_writing() {
        if (is_complete_ || queued_bytes() > 0) return;
        const auto drained = on_drain_;  // a copy: the callback may replace or reset it
        if (drained) drained();
    }

    Scheduler& scheduler_;
    Executor& thread_;
    std::weak_ptr<StreamSink> reader_;
    GzipWriter gzip_{Effort::fast};  // the thread's while is_compressing_
    std::string waiting_;
    std::size_t under_way_bytes_ = 0;
    bool is_compressing_ = false;
    bool is_complete_ = false;
    std::function<void()> on_drain_;
    std::function<void()> on_close_;
};

}  // namespace

Responder ResponseCompression::responder_for(JSONRequest& request, Responder respond) const {
    const bool has_compressed = remove_marks(request.headers(), "If-None-Match");
    remove_marks(request.headers(), "If-Match");
    if (!is_read(request.method())) return respond;
    return Responder([this, has_compressed, accepts = accepts_gzip(request.headers()),
                      respond = std::move(respond)](Response response) {
        const bool is_event_stream = response.stream && !response.has_end;
        const bool is_long = response.stream || response.body.size() >= limits::min_gzip_bytes;
        const bool is_coded =
            response.headers.find("Content-Encoding").has_value() ||
            response.headers.find("Content-Type").value_or("").starts_with("image/");
        if (!is_event_stream && !is_coded) response.headers.add("Vary", "Accept-Encoding");
        if (response.status == 304 && has_compressed) add_mark(response.headers);
        if (accepts && response.status == 200 && is_long && !is_event_stream && !is_coded) {
            compress(std::move(response), respond);
        } else {
            respond(std::move(response));
        }
    });
}

void ResponseCompression::compress(Response response, const Responder& respond) const {
    add_mark(response.headers);
    response.headers.set("Content-Encoding", "gzip");
    if (response.stream) {
        const auto body = std::make_shared<CompressedBody>(scheduler_, thread_);
        response.stream = [body, begin = std::move(response.stream)](const auto& reader) {
            body->start(reader);
            begin(body);
        };
        return respond(std::move(response));
    }
    const bool queued = thread_.submit([&scheduler = scheduler_, respond,
                                        response = std::move(response)]() mutable {
        response.body = GzipWriter(Effort::fast).finish(response.body);
        scheduler.post([respond = std::move(respond), response = std::move(response)]() mutable {
            respond(std::move(response));
        });
    });
    if (!queued) respond(JSONResponse::unavailable("too many requests are waiting, try again"));
}

}  // namespace gavel
