#include "services/runner/data_guard/rescue_folders.h"

#include <algorithm>
#include <filesystem>
#include <stdexcept>
#include <system_error>

#include "common/base/json.h"
#include "common/storage/files.h"

namespace gavel {
namespace {

// The numbers are tried one by one, because the server may not be allowed to list the parent.
constexpr int max_rescue_folders = 1'000;
constexpr const char* rescue_note_name = "log-progress.json";

}  // namespace

std::vector<std::string> rescue_prefixes(const std::string& data_dir) {
    std::filesystem::path data = std::filesystem::absolute(data_dir).lexically_normal();
    if (!data.has_filename()) data = data.parent_path();  // the path ends with a slash
    return {data.string() + ".rescued", (data / "rescued").string()};
}

std::vector<std::string> rescue_folders(const std::string& data_dir) {
    std::vector<std::string> folders;
    for (const std::string& prefix : rescue_prefixes(data_dir)) {
        for (int number = 1; number <= max_rescue_folders; ++number) {
            const std::string folder = prefix + '-' + std::to_string(number);
            std::error_code denied;
            if (std::filesystem::exists(folder, denied)) folders.push_back(folder);
        }
    }
    return folders;
}

std::string make_rescue_folder(const std::string& prefix, const std::vector<std::string>& names,
                               std::uint64_t bytes) {
    const std::filesystem::path parent = std::filesystem::path(prefix).parent_path();
    if (std::filesystem::space(parent).available / 2 < bytes) {
        throw std::runtime_error("the disk of " + parent.string() + " has too little room");
    }
    for (int number = 1; number <= max_rescue_folders; ++number) {
        std::string folder = prefix + '-' + std::to_string(number);
        const auto is_there = [&folder](const std::string& name) {
            return std::filesystem::exists(folder + '/' + name);
        };
        if (std::ranges::any_of(names, is_there)) continue;
        make_folder(folder);
        return folder;
    }
    throw std::runtime_error("there are too many folders " + prefix + "-N");
}

void write_rescue_note(const std::string& prefix, const LogProgress& progress) {
    const std::string text = indented_json_text({{"log_id", progress.log_id},
                                                 {"index", progress.index},
                                                 {"generations", progress.generations}});
    const std::string folder = make_rescue_folder(prefix, {rescue_note_name}, text.size());
    write_private_file(folder + '/' + rescue_note_name, text);
}

std::optional<LogProgress> read_rescue_note(const std::string& folder) {
    try {
        const auto text = read_file(folder + '/' + rescue_note_name);
        if (!text) return std::nullopt;
        const nlohmann::json note = parse_json(*text);
        return LogProgress{note.at("log_id").get<std::string>(),
                           note.at("index").get<std::uint64_t>(),
                           note.at("generations").get<Generations>()};
    } catch (const std::exception&) {
        return std::nullopt;
    }
}

}  // namespace gavel
