#include "services/backup/schedule/backup_download.h"

#include <exception>
#include <filesystem>
#include <system_error>
#include <utility>

#include "common/base/clock.h"
#include "common/http/piece_stream.h"
#include "services/backup/backup_archive.h"
#include "services/backup/schedule/backup_place.h"
#include "services/backup/schedule/limits.h"

namespace gavel {

BackupDownload::BackupDownload(Host& host, const std::string& data_dir)
    : host_(host),
      folder_(data_dir + "/download"),
      thread_(host.make_thread("download", {.background = true})) {
    // A killed process may have left a backup here. It must not keep personal data that is later
    // erased from the server.
    clean_up();
}

void BackupDownload::send(const Responder& respond) {
    if (state_ == State::ready) return send_archive(respond);
    if (state_ == State::sending || waiting_) {
        throw HTTPError(503, "another download is running, try again", {{"Retry-After", "5"}});
    }
    if (state_ == State::idle) back_up();
    waiting_ = respond;
    set_timer(limits::download_wait_ms, [this] {
        if (const auto late = std::exchange(waiting_, std::nullopt)) {
            (*late)(JSONResponse::unavailable("the backup is not complete yet, try again"));
        }
    });
}

void BackupDownload::back_up() {
    const auto then =
        lifetime_.guard([this](const Diagnosis& failure, std::shared_ptr<BackupPacker> packer) {
            finish(failure, std::move(packer));
        });
    state_ = State::backing_up;
    static_cast<void>(thread_->submit(
        [&loop = host_.loop(), then, folder = folder_, cancelled = stop_.get_token()] {
            Diagnosis failure = test_backup_folder(folder);
            if (failure.cause.empty()) failure = BackupCommand(folder, cancelled).back_up(false);
            std::shared_ptr<BackupPacker> packer;
            try {
                // A backup that lacks a picture is reported as failed, but contains everything
                // else, so it is still offered for download.
                if (std::filesystem::exists(folder + "/backup.json")) {
                    packer = std::make_shared<BackupPacker>(folder);
                }
            } catch (const std::exception& error) {
                failure = {"other", error.what()};
            }
            loop.post(std::bind_front(then, failure, std::move(packer)));
        }));
}

void BackupDownload::finish(const Diagnosis& failure, std::shared_ptr<BackupPacker> packer) {
    const auto respond = std::exchange(waiting_, std::nullopt);
    if (packer == nullptr) {
        clean_up();
        const bool is_full = failure.cause == "disk_full";
        if (respond) {
            (*respond)(JSONResponse::error(
                is_full ? ErrorStatus{409, "no_room"} : ErrorStatus{409, "backup_failed"},
                "the backup has failed: " + failure.detail));
        }
        return;
    }
    packer_ = std::move(packer);
    state_ = State::ready;
    if (respond) return send_archive(*respond);
    set_timer(limits::download_keep_ms, [this] { clean_up(); });
}

void BackupDownload::send_archive(const Responder& respond) {
    state_ = State::sending;
    host_.loop().cancel(std::exchange(timer_, {}));
    // `at_end` cleans up when the stream releases it. That happens on the loop thread, even if the
    // browser has disconnected.
    const std::shared_ptr<void> at_end(nullptr, lifetime_.guard([this](void*) { clean_up(); }));
    const auto next = [at_end, packer = std::exchange(packer_, nullptr)](std::string& out) {
        return packer->append_next(out) ? Piece::more : Piece::last;
    };
    Response response;
    try {
        response = response_in_pieces(host_.loop(), "application/x-tar", next, thread_.get());
    } catch (const std::exception& error) {
        return respond(JSONResponse::error({409, "backup_failed"}, error.what()));
    }
    const std::string time = utc_text(host_.wall_clock_us() / 1'000'000, "%Y-%m-%d-%H%M");
    response.headers.set("Content-Disposition",
                         "attachment; filename=\"gavel-backup-" + time + ".tar\"");
    response.headers.set("Cache-Control", "no-store");
    respond(std::move(response));
}

// The thread runs its tasks in order, so it removes the folder before it begins the next backup.
void BackupDownload::clean_up() {
    state_ = State::idle;
    packer_ = nullptr;
    static_cast<void>(thread_->submit([folder = folder_] {
        std::error_code ignored;
        std::filesystem::remove_all(folder, ignored);
    }));
}

void BackupDownload::set_timer(std::int64_t delay_ms, Runnable task) {
    host_.loop().cancel(timer_);
    timer_ = host_.loop().call_after_ms(delay_ms, lifetime_.guard(std::move(task)));
}

}  // namespace gavel
