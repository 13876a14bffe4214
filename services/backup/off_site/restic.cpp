#include "services/backup/off_site/restic.h"

#include <unistd.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <ctime>
#include <filesystem>
#include <fstream>
#include <functional>
#include <sstream>
#include <string_view>
#include <utility>

#include "common/base/crypto.h"
#include "common/programs/programs.h"
#include "common/storage/files.h"
#include "services/backup/diagnosis.h"
#include "services/backup/off_site/limits.h"
#include "services/backup/off_site/off_site_error.h"

namespace gavel::off_site {
namespace {

constexpr int status_of_incomplete_snapshot = 3;

// The beginnings of the variables that restic inherits. The last ones are for storage other than
// S3.
constexpr std::array inherited_variables{
    "PATH=",          "HOME=",     "SSL_CERT_FILE=", "SSL_CERT_DIR=", "HTTP_PROXY=",
    "HTTPS_PROXY=",   "NO_PROXY=", "http_proxy=",    "https_proxy=",  "no_proxy=",
    "SSH_AUTH_SOCK=", "RCLONE_",   "RESTIC_REST_",   "B2_",           "AZURE_",
    "GOOGLE_",        "OS_"};

void require_secrets(const OffSiteSettings& settings) {
    const auto require = [](const std::string& name, const std::string& value) {
        if (!value.empty()) return;
        throw Error("incomplete_settings", name + " is not set; it is on the recovery sheet");
    };
    require("BACKUP_REPOSITORY", settings.repository);
    require("BACKUP_PASSWORD", settings.password);
    if (!settings.repository.starts_with("s3:")) return;
    // Without both keys, restic would ask the cloud's metadata service for this machine's rights.
    require("BACKUP_ACCESS_KEY_ID", settings.access_key_id);
    require("BACKUP_SECRET_ACCESS_KEY", settings.secret_access_key);
}

std::vector<std::string> environment_for(const OffSiteSettings& settings) {
    std::vector<std::string> variables{
        "RESTIC_REPOSITORY=" + with_absolute_path(settings.repository),
        "RESTIC_PASSWORD=" + settings.password,
        "AWS_ACCESS_KEY_ID=" + settings.access_key_id,
        "AWS_SECRET_ACCESS_KEY=" + settings.secret_access_key,
        "AWS_DEFAULT_REGION=" + settings.region,
        "TZ=UTC"};
    for (char* const* next = environ; *next != nullptr; ++next) {
        const std::string_view variable = *next;
        const auto begins_it = [variable](const char* start) {
            return variable.starts_with(start);
        };
        if (std::ranges::any_of(inherited_variables, begins_it)) variables.emplace_back(variable);
    }
    return variables;
}

// Decides when a run is given up. restic reports progress only for some commands, and counts bytes
// before it has sent them. So this looks at what the kernel has counted for the process.
class ProgressWatch {
  public:
    explicit ProgressWatch(std::int64_t silence_s) : silence_s_(silence_s) {}

    bool must_stop(int pid, const std::string& output) {
        const auto now = std::chrono::steady_clock::now();
        const Work work = work_of(pid);
        if (work.bytes - last_.bytes >= limits::restic_progress_bytes ||
            work.cpu_ms - last_.cpu_ms >= limits::restic_progress_cpu_ms) {
            last_ = work;
            progressed_at_ = now;
        }
        std::int64_t allowed_s = limits::max_restic_silence_seconds;
        if (work.bytes > 0) {  // otherwise this kernel does not count them
            allowed_s =
                std::min(allowed_s,
                         silence_s_ + work.written_bytes / limits::slowest_upload_bytes_per_second);
        }
        has_timed_out_ =
            (now - progressed_at_ > std::chrono::seconds(allowed_s) && !wants_cpu(pid)) ||
            now - started_at_ > std::chrono::seconds(limits::max_restic_run_seconds);
        has_stopped_ = has_timed_out_ || retries_in_vain(output);
        if (has_stopped_) output_at_stop_ = output;
        return has_stopped_;
    }

    const std::string& output_at_stop() const { return output_at_stop_; }
    bool has_stopped() const { return has_stopped_; }
    bool has_timed_out() const { return has_timed_out_; }

  private:
    struct Work {
        std::int64_t bytes = 0;  // read and written
        std::int64_t written_bytes = 0;
        std::int64_t cpu_ms = 0;
    };

    // On a busy machine, restic may be slow because of its low priority, and not the storage.
    static bool wants_cpu(int pid) {
        std::error_code ended;
        std::filesystem::directory_iterator thread("/proc/" + std::to_string(pid) + "/task", ended);
        for (; thread != std::filesystem::directory_iterator(); thread.increment(ended)) {
            std::string status;
            std::getline(std::ifstream(thread->path() / "stat"), status);
            if (status.find(") R ") != std::string::npos) return true;
        }
        return false;
    }

    static Work work_of(int pid) {
        Work work;
        std::ifstream counters("/proc/" + std::to_string(pid) + "/io");
        std::string label;
        counters >> label >> work.bytes >> label >> work.written_bytes;
        work.bytes += work.written_bytes;
        clockid_t cpu_clock{};
        timespec used{};
        if (::clock_getcpuclockid(pid, &cpu_clock) == 0) ::clock_gettime(cpu_clock, &used);
        work.cpu_ms = used.tv_sec * 1'000 + used.tv_nsec / 1'000'000;
        return work;
    }

    const std::int64_t silence_s_;
    const std::chrono::steady_clock::time_point started_at_ = std::chrono::steady_clock::now();
    std::chrono::steady_clock::time_point progressed_at_ = started_at_;
    Work last_;
    bool has_stopped_ = false;
    bool has_timed_out_ = false;
    std::string output_at_stop_;
};

// What restic says once it is interrupted is misleading: 0.18 reports a wrong password if it was
// still trying to load the key file.
Error error_of_run(const ProgramResult& result, const ProgressWatch& watch,
                   const OffSiteSettings& settings) {
    Error last = error_in(watch.has_stopped() ? watch.output_at_stop() : result.output, settings);
    if (last.cause() != "other") return last;
    // After damaged data, a restore complains about each file that it has not written.
    Error first = error_in(result.first_output, settings);
    return first.cause() == "damaged" ? first : last;
}

// restic has the same words for a full storage and a full disk of this machine.
void refuse_full_disk(const std::string& folder) {
    std::error_code unknown;
    if (std::filesystem::space(folder, unknown).available >= limits::backup_room_bytes) return;
    throw Error("disk_full", "the disk of " + folder + " is full; make room there");
}

}  // namespace

std::string with_absolute_path(const std::string& repository) {
    constexpr std::string_view local = "local:";
    if (repository.starts_with(local)) {
        return std::filesystem::current_path() / repository.substr(local.size());
    }
    if (repository.starts_with('/') || repository.find(':') != std::string::npos) return repository;
    return std::filesystem::current_path() / repository;
}

Restic::Restic(OffSiteSettings settings, std::string work_folder)
    : settings_(std::move(settings)), work_folder_(std::move(work_folder)) {}

Restic::Output Restic::run(const Call& call, const std::stop_token& cancelled) {
    try {
        Output output = run_unlocking(call, cancelled);
        if (output.unread.empty() || call.arguments.front() == "backup") return output;
        if (!repair_cache(cancelled)) return output;
    } catch (const Error&) {
        if (!repair_cache(cancelled)) throw;
    }
    return run_unlocking(call, cancelled);
}

// A cached file is named after the SHA-256 of its content. The intact ones stay, because another
// run may be reading them, and the storage may charge for each download.
bool Restic::repair_cache(const std::stop_token& cancelled) const {
    if (work_folder_.empty()) return false;
    bool has_deleted = false;
    std::error_code ignored;
    std::filesystem::recursive_directory_iterator file(cache_folder(), ignored);
    for (; file != std::filesystem::recursive_directory_iterator(); file.increment(ignored)) {
        if (cancelled.stop_requested()) return false;
        const std::string name = file->path().filename();
        if (!digest_from_hex(name) || !file->is_regular_file(ignored)) continue;
        std::ostringstream content;
        content << std::ifstream(file->path(), std::ios::binary).rdbuf();
        if (sha256_text(content.view()) == name) continue;
        has_deleted = std::filesystem::remove(file->path(), ignored) || has_deleted;
    }
    return has_deleted;
}

// For restic, a lock is stale if its process on this host has ended, or if it has not been renewed
// for 30 minutes. No other lock is removed, because a copy during a prune could lose its data.
Restic::Output Restic::run_unlocking(const Call& call, const std::stop_token& cancelled) {
    try {
        return run_once(call, cancelled);
    } catch (const Error& error) {
        if (error.cause() != "locked") throw;
    }
    run_once({.arguments = {"unlock"}, .is_awaited = call.is_awaited}, cancelled);
    return run_once(call, cancelled);
}

Restic::Output Restic::run_once(const Call& call, const std::stop_token& cancelled) {
    require_secrets(settings_);
    ProgressWatch watch(call.is_awaited ? limits::awaited_restic_silence_seconds
                                        : limits::restic_silence_seconds);
    Supervision supervision{.environment = environment_for(settings_),
                            .folder = call.folder,
                            .input = call.reads_new_password ? settings_.password + '\n' : "",
                            .max_data_bytes = limits::max_restic_output_bytes,
                            .must_stop = std::bind_front(&ProgressWatch::must_stop, &watch)};
    std::vector<std::string> arguments{"restic"};
    arguments.insert(arguments.end(), call.arguments.begin(), call.arguments.end());
    // By default, its S3 library makes ten attempts before restic reports the first failure.
    arguments.insert(arguments.end(), {"--quiet", "--option=s3.retries=3"});
    // Otherwise it would list two folders at each start, to detect the layout of the repository.
    arguments.emplace_back("--option=s3.layout=default");
    if (work_folder_.empty()) {
        arguments.emplace_back("--no-cache");
    } else {
        make_folder(work_folder_);
        // Beside a running server, restic leaves the other cores to the bids.
        supervision.environment.emplace_back("GOMAXPROCS=1");
        supervision.environment.push_back("TMPDIR=" + work_folder_);
        supervision.environment.push_back("RESTIC_CACHE_DIR=" + cache_folder());
    }
    ProgramResult result = run_supervised(std::move(arguments), supervision, cancelled);
    cpu_us_ += result.cpu_us;
    if (result.is_missing) {
        throw Error("no_restic",
                    "the off-site copy needs the program restic; install it, as with sudo apt "
                    "install restic");
    }
    if (cancelled.stop_requested()) throw Error("other", "the operation was cancelled");

    if (result.has_succeeded && !watch.has_stopped()) {
        if (call.arguments.front() != "snapshots") return {std::move(result.data)};
        const auto skipped = skipped_snapshot_in(result.output, settings_);
        if (!skipped) return {std::move(result.data)};
        if (call.needs_all_snapshots && skipped->cause() != "damaged") throw Error(*skipped);
        return {std::move(result.data), skipped->what()};
    }
    const Error error = error_of_run(result, watch, settings_);
    if (result.exit_status == status_of_incomplete_snapshot && call.arguments.front() == "backup") {
        return {std::move(result.data), error.what()};
    }
    if (watch.has_timed_out()) {
        throw Error("timeout",
                    "the storage does not answer, or is too slow; check it and the network");
    }
    if (error.cause() == "storage_full") {
        refuse_full_disk(work_folder_.empty() ? call.folder : work_folder_);
    }
    throw Error(error);
}

}  // namespace gavel::off_site
