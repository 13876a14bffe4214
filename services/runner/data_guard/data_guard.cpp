#include "services/runner/data_guard/data_guard.h"

#include <algorithm>
#include <cstdint>
#include <exception>
#include <future>
#include <utility>

#include "common/logging/logging.h"
#include "services/runner/data_guard/rescue_folders.h"
#include "services/runner/data_guard/shortened_mappings.h"

namespace gavel {
namespace {

constexpr std::int64_t check_interval_ms = 250;
constexpr std::int64_t last_responses_ms = 20;

// Returns the new folder.
std::string copy_to_new_folder(const std::vector<std::shared_ptr<const HeldFiles>>& databases,
                               const std::string& prefix) {
    std::uint64_t bytes = 0;
    std::vector<std::string> names;
    for (const auto& database : databases) {
        bytes += database->size_bytes();
        names.push_back(database->name());
    }
    std::string folder = make_rescue_folder(prefix, names, bytes);
    for (const auto& database : databases) database->copy_to(folder);
    return folder;
}

}  // namespace

DataGuard::DataGuard(ServingHost& host, ClusterTLS& tls, const Settings& settings)
    : host_(host), tls_(tls), settings_(settings) {}

void DataGuard::watch(std::vector<std::string> databases, ReadProgress progress) {
    databases_ = std::move(databases);
    read_progress_ = std::move(progress);
    if (databases_.empty()) return;
    wait_for_shortened_mappings();
    tasks_.add(check_regularly());
    for (const std::string& folder : rescue_folders(settings_.data_dir)) {
        service_logger("gavel")->warn(
            "{} has rescued databases or a note about them; delete it once you have checked the "
            "house (docs/operators/troubleshooting.md, \"The data folder was replaced\")",
            folder);
    }
}

// A commit checks only its own database, and an idle one has no commits.
Task<> DataGuard::check_regularly() {
    const auto is_replaced = [databases = databases_] {
        return HeldFiles::find_replacement(databases).has_value();
    };
    while (true) {
        co_await pause_ms(host_.loop(), check_interval_ms);
        const bool has_found = co_await run_on(disk_, host_.loop(), is_replaced);
        if (has_found && check()) co_return;
    }
}

bool DataGuard::check() {
    // Writes are acknowledged until the loop stops, so the last call has the progress that counts.
    const bool was_found = replacement_.has_value();
    if (!was_found) replacement_ = HeldFiles::find_replacement(databases_);
    if (!replacement_) return false;
    progress_ = read_progress_();
    if (was_found) return true;
    service_logger("gavel")->critical(
        "{} was deleted, moved or replaced while this server was using it. The next start would "
        "not find further writes, so the server now refuses all requests",
        replacement_->path);
    host_.loop().call_after_ms(last_responses_ms, [&loop = host_.event_loop()] { loop.stop(); });
    try {
        refusing_.emplace(settings_, tls_, host_.close_ports(), replacement_->path);
    } catch (const std::exception& error) {  // the data must still be rescued
        service_logger("gavel")->error("{}", error.what());
    }
    // Only now, so that the next request of these clients finds the port open.
    host_.answer_waiting(JSONResponse::error(
        504,
        "the data files of this server were deleted, moved or replaced; the request may or may not "
        "have taken effect"));
    return true;
}

bool DataGuard::rescue() const {
    const auto is_overwritten = [](const auto& one) { return one->is_overwritten(); };
    if (std::ranges::none_of(replacement_->all, is_overwritten)) {
        if (copy_databases(replacement_->all)) return true;
        leave_note();
        return false;
    }
    // The other files may be overwritten at any moment, unless they have left the folder.
    Databases moved = replacement_->all;
    std::erase_if(moved,
                  [](const auto& one) { return one->is_overwritten() || !one->has_moved(); });
    const bool is_done = leave_note() && (moved.empty() || copy_databases(moved));
    service_logger("gavel")->error(
        "files were overwritten in place, so their newest content cannot be rescued. Stop the "
        "server and start it again: if the log lacks accepted writes, it says what you can restore "
        "(docs/operators/troubleshooting.md, \"The data folder was replaced\")");
    return is_done;
}

bool DataGuard::leave_note() const {
    if (!progress_) return true;
    for (const std::string& prefix : rescue_prefixes(settings_.data_dir)) {
        try {
            write_rescue_note(prefix, *progress_);
            return true;
        } catch (const std::exception& error) {
            service_logger("gavel")->info("{}", error.what());
        }
    }
    service_logger("gavel")->error("cannot leave a note that the log had {} entries",
                                   progress_->index);
    return false;
}

bool DataGuard::copy_databases(const Databases& databases) const {
    std::string errors;
    for (const std::string& prefix : rescue_prefixes(settings_.data_dir)) {
        try {
            service_logger("gavel")->warn(
                "the databases, with every accepted write, are rescued in {}. Stop the server, "
                "copy these files into the data folder, and start it again "
                "(docs/operators/troubleshooting.md, \"The data folder was replaced\")",
                copy_to_new_folder(databases, prefix));
            return true;
        } catch (const std::exception& error) {
            errors += std::string("; ") + error.what();
        }
    }
    service_logger("gavel")->error(
        "cannot rescue the databases{}. The server tries again when it is stopped, so first make "
        "sure that {} exists and has room",
        errors, settings_.data_dir);
    return false;
}

bool DataGuard::rescue_and_refuse() {
    auto is_rescued = std::async(std::launch::async, [this] { return rescue(); });
    if (refusing_) refusing_->run();
    return is_rescued.get() || rescue();
}

}  // namespace gavel
