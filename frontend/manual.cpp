#include "frontend/manual.h"

#include <string>

namespace gavel::frontend {

namespace manual {
const EmbeddedFiles& embedded_files();  // from scripts/cmake/manual.cmake
}

namespace {

// Earlier releases served these pages, whose sections are now a part of another page.
std::string_view present_name(std::string_view page) {
    if (page == "saved-cards.html") return "cards.html";
    if (page == "tickets-api.html" || page == "door-api.html") return "guests.html";
    if (page == "buying-tickets.html") return "tickets.html";
    return page == "selling-twice.html" ? "live-sale.html" : page;
}

}  // namespace

const StaticFile* Manual::find(std::string_view path) {
    constexpr std::string_view folder = "/manual/";
    if (!path.starts_with(folder)) return nullptr;
    const std::string_view wanted =
        path == folder ? "index.html" : present_name(path.substr(folder.size()));
    if (const auto known = requested_.find(wanted); known != requested_.end()) {
        return &known->second;
    }
    for (const auto& [name, bytes] : manual::embedded_files()) {
        if (name == wanted) return &(requested_[name] = StaticFile::of(name, std::string(bytes)));
    }
    return nullptr;
}

}  // namespace gavel::frontend
