#include "services/backup/schedule/backup_download.h"

#include <exception>
#include <filesystem>
#include <functional>
#include <system_error>
#include <utility>

#include "common/base/clock.h"
#include "common/http/piece_stream.h"
#include "services/backup/backup_archive.h"
#include "services/backup/diagnosis.h"
#include "services/backup/schedule/backup_place.h"
#include "services/backup/schedule/limits.h"

namespace gavel {
namespace {

struct PackedBackup {
    Diagnosis failure;
    std::shared_ptr<BackupPacker> packer;  // null: there is no backup
};

// Blocks.
PackedBackup make_packed_backup(const std::string& folder, const std::stop_token& cancelled) {
    Diagnosis failure = test_backup_folder(folder);
    if (failure.cause.empty()) failure = BackupCommand(folder, cancelled).back_up(false);
    try {
        // A backup that lacks a picture is reported as failed, but contains everything else, so it
        // is still offered for download.
        if (!std::filesystem::exists(folder + "/backup.json")) return {failure, nullptr};
        return {failure, std::make_shared<BackupPacker>(folder)};
    } catch (const std::exception& error) {
        return {{"other", error.what()}, nullptr};
    }
}

}  // namespace

BackupDownload::BackupDownload(Host& host, const std::string& data_dir)
    : host_(host),
      folder_(data_dir + "/download"),
      thread_(host.make_thread("download", {.background = true})) {
    // A killed process may have left a backup here. It must not keep personal data that is later
    // erased from the server.
    clean_up();
}

BackupDownload::~BackupDownload() {
    stop();
    host_.loop().cancel(timer_);
}

void BackupDownload::send(const Responder& respond) {
    if (state_ == State::ready) return tasks_.add(send_archive(respond));
    if (state_ == State::sending || waiting_) {
        throw HTTPError(503, "another download is running, try again", {{"Retry-After", "5"}});
    }
    if (state_ == State::idle) tasks_.add(back_up());
    waiting_ = respond;
    set_timer(limits::download_wait_ms, [this] {
        if (const auto late = std::exchange(waiting_, std::nullopt)) {
            (*late)(JSONResponse::unavailable("the backup is not complete yet, try again"));
        }
    });
}

Task<> BackupDownload::back_up() {
    state_ = State::backing_up;
    auto work = std::bind_front(make_packed_backup, folder_, stop_.get_token());
    PackedBackup made = co_await run_on(*thread_, host_.loop(), std::move(work));
    const auto respond = std::exchange(waiting_, std::nullopt);
    if (made.packer == nullptr) {
        clean_up();
        const bool is_full = made.failure.cause == "disk_full";
        const auto status =
            is_full ? ErrorStatus{409, "no_room"} : ErrorStatus{409, "backup_failed"};
        const std::string why = "the backup has failed: " + made.failure.detail;
        if (respond) (*respond)(JSONResponse::error(status, why));
        co_return;
    }
    packer_ = std::move(made.packer);
    state_ = State::ready;
    if (respond) {
        co_await send_archive(*respond);
    } else {
        set_timer(limits::download_keep_ms, [this] { clean_up(); });
    }
}

Task<> BackupDownload::send_archive(Responder respond) {
    state_ = State::sending;
    host_.loop().cancel(std::exchange(timer_, {}));
    // The stream releases `at_end` on the loop thread, even if the browser has disconnected.
    const auto stream = [&](const Completion<>& done) {
        const std::shared_ptr<void> at_end(nullptr, [done](void*) { done(); });
        respond(archive_response(at_end));
    };
    co_await task_from(stream);
    clean_up();
}

Response BackupDownload::archive_response(const std::shared_ptr<void>& at_end) {
    const auto next = [at_end, packer = std::exchange(packer_, nullptr)](std::string& out) {
        return packer->append_next(out) ? Piece::more : Piece::last;
    };
    Response response;
    try {
        response = response_in_pieces(host_.loop(), "application/x-tar", next, thread_.get());
    } catch (const std::exception& error) {
        return JSONResponse::error({409, "backup_failed"}, error.what());
    }
    const std::string time = utc_text(host_.wall_clock_us() / 1'000'000, "%Y-%m-%d-%H%M");
    response.headers.set("Content-Disposition",
                         "attachment; filename=\"gavel-backup-" + time + ".tar\"");
    response.headers.set("Cache-Control", "no-store");
    return response;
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
    timer_ = host_.loop().call_after_ms(delay_ms, std::move(task));
}

}  // namespace gavel
