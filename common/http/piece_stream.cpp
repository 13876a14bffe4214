#include "common/http/piece_stream.h"

#include <exception>
#include <memory>
#include <utility>

namespace gavel {
namespace {

constexpr std::int64_t full_disk_queue_pause_ms = 10;

// Owned by its sink's callbacks, and by the task that renders the next piece.
class PieceStream : public std::enable_shared_from_this<PieceStream> {
  public:
    PieceStream(Scheduler& scheduler, Executor* disk, std::string first,
                std::function<Piece(std::string&)> next)
        : scheduler_(scheduler), disk_(disk), first_(std::move(first)), next_(std::move(next)) {}

    void start(const std::shared_ptr<StreamSink>& sink) {
        sink_ = sink;
        sink->on_close([self = shared_from_this()] { self->sink_.reset(); });
        sink->on_drain([self = shared_from_this()] { self->schedule(); });
        sink->write(std::make_shared<const std::string>(std::move(first_)));
        schedule();
    }

  private:
    void schedule() {
        if (std::exchange(scheduled_, true)) return;
        scheduler_.post([self = shared_from_this()] { self->render(); });
    }

    void render() {
        const auto sink = sink_.lock();
        if (sink == nullptr || sink->queued_bytes() > 0) {
            scheduled_ = false;
        } else if (disk_ == nullptr) {
            std::string text;
            const Piece piece = next_(text);
            write(piece, std::move(text));
        } else if (!disk_->submit(render_on_disk())) {
            scheduler_.call_after_ms(full_disk_queue_pause_ms,
                                     [self = shared_from_this()] { self->render(); });
        }
    }

    // The task moves its reference to the stream back to the loop, so that the stream is always
    // destroyed there.
    Runnable render_on_disk() {
        return [self = shared_from_this()]() mutable {
            std::string text;
            Piece piece = Piece::lost;
            try {
                piece = self->next_(text);
            } catch (const std::exception&) {
                piece = Piece::lost;
            }
            Scheduler& scheduler = self->scheduler_;
            scheduler.post(
                [self = std::exchange(self, nullptr), piece, text = std::move(text)]() mutable {
                    self->write(piece, std::move(text));
                });
        };
    }

    void write(Piece piece, std::string text) {
        scheduled_ = false;
        const auto sink = sink_.lock();
        if (sink == nullptr) return;
        if (piece == Piece::lost) {
            sink->close(true);
            return;
        }
        sink->write(std::make_shared<const std::string>(std::move(text)));
        if (piece == Piece::last) {
            sink->close();
        } else {
            schedule();
        }
    }

    Scheduler& scheduler_;
    Executor* const disk_;
    std::string first_;
    std::function<Piece(std::string&)> next_;
    std::weak_ptr<StreamSink> sink_;
    bool scheduled_ = false;  // the next piece is being rendered, or will be
};

}  // namespace

Response response_in_pieces(Scheduler& scheduler, const char* content_type,
                            std::function<Piece(std::string&)> next, Executor* disk) {
    Response response;
    response.headers.set("Content-Type", content_type);
    const Piece first = next(response.body);
    if (first == Piece::lost) return JSONResponse::error(500, "internal error");
    if (first == Piece::last) return response;
    auto stream = std::make_shared<PieceStream>(scheduler, disk, std::exchange(response.body, {}),
                                                std::move(next));
    response.has_end = true;
    response.stream = [stream](const std::shared_ptr<StreamSink>& sink) { stream->start(sink); };
    return response;
}

}  // namespace gavel
