#include "services/runner/data_guard/data_guard.h"

#include <algorithm>
#include <cstdint>
#include <exception>
#include <filesystem>
#include <future>
#include <stdexcept>
#include <utility>

#include "common/logging/logging.h"
#include "common/storage/files.h"

namespace gavel {
namespace {

namespace fs = std::filesystem;
using Databases = std::vector<std::shared_ptr<const HeldFiles>>;

constexpr std::int64_t check_interval_ms = 250;
constexpr std::int64_t last_responses_ms = 20;

// Copies the databases to the folder PREFIX-N. It takes the first number that lacks them, so that
// processes that share a data folder also share this one. Creates no parent of the folder: somebody
// may be about to give that name to a copy.
std::string copy_to_new_folder(const Databases& databases, const std::string& prefix) {
    std::uint64_t bytes = 0;
    for (const auto& database : databases) bytes += database->size_bytes();
    const fs::path parent = fs::path(prefix).parent_path();
    if (fs::space(parent).available / 2 < bytes) {
        throw std::runtime_error("the disk of " + parent.string() + " has too little room");
    }
    for (int number = 1;; ++number) {
        std::string folder = prefix + '-' + std::to_string(number);
        const auto is_there = [&](const auto& one) {
            return fs::exists(folder + '/' + one->name());
        };
        if (std::ranges::any_of(databases, is_there)) continue;
        make_folder(folder);
        for (const auto& database : databases) database->copy_to(folder);
        return folder;
    }
}

// The place beside the data folder comes first, because that folder may still be being deleted.
std::vector<std::string> rescue_prefixes(const std::string& data_dir) {
    fs::path data = fs::absolute(data_dir).lexically_normal();
    if (!data.has_filename()) data = data.parent_path();  // the path ends with a slash
    return {data.string() + ".rescued", (data / "rescued").string()};
}

}  // namespace

DataGuard::DataGuard(ServingHost& host, ClusterTLS& tls, const Settings& settings)
    : host_(host), tls_(tls), settings_(settings) {}

void DataGuard::watch(std::vector<std::string> databases) {
    databases_ = std::move(databases);
    if (databases_.empty()) return;
    tasks_.add(check_regularly());
    for (const std::string& prefix : rescue_prefixes(settings_.data_dir)) {
        if (std::error_code denied; !fs::exists(prefix + "-1", denied)) continue;
        service_logger("gavel")->warn(
            "{}-1 has rescued databases, which may have bids that this data folder lacks; use or "
            "delete them (docs/operators/troubleshooting.md, \"The data folder was replaced\")",
            prefix);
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
    if (replacement_) return true;
    replacement_ = HeldFiles::find_replacement(databases_);
    if (!replacement_) return false;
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
    std::string errors;
    for (const std::string& prefix : rescue_prefixes(settings_.data_dir)) {
        try {
            service_logger("gavel")->warn(
                "the databases, with every accepted write, are rescued in {}. Stop the server, "
                "copy these files into the data folder, and start it again "
                "(docs/operators/troubleshooting.md, \"The data folder was replaced\")",
                copy_to_new_folder(replacement_->all, prefix));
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
