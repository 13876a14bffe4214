#include "frontend/manual.h"

#include <string>

namespace gavel::frontend {

namespace manual {
const EmbeddedFiles& embedded_files();  // from scripts/render_manual.py
}

const StaticFile* Manual::find(std::string_view path) {
    constexpr std::string_view folder = "/manual/";
    if (!path.starts_with(folder)) return nullptr;
    const std::string_view wanted = path == folder ? "index.html" : path.substr(folder.size());
    if (const auto known = requested_.find(wanted); known != requested_.end()) {
        return &known->second;
    }
    for (const auto& [name, bytes] : manual::embedded_files()) {
        if (name == wanted) return &(requested_[name] = StaticFile::of(name, std::string(bytes)));
    }
    return nullptr;
}

}  // namespace gavel::frontend
