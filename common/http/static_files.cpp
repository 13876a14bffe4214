#include "common/http/static_files.h"

#include <libdeflate.h>

#include <array>
#include <fstream>
#include <iterator>
#include <memory>
#include <new>
#include <stdexcept>
#include <utility>

#include "common/base/bytes.h"
#include "common/http/compression.h"
#include "common/http/url.h"

namespace gavel {
namespace {

namespace fs = std::filesystem;

std::string content_type_of(const fs::path& file) {
    static constexpr std::array<std::pair<std::string_view, std::string_view>, 12> types{{
        {".html", "text/html; charset=utf-8"},
        {".css", "text/css; charset=utf-8"},
        {".js", "text/javascript; charset=utf-8"},
        {".mjs", "text/javascript; charset=utf-8"},
        {".json", "application/json"},
        {".map", "application/json"},
        {".txt", "text/plain; charset=utf-8"},
        {".svg", "image/svg+xml"},
        {".png", "image/png"},
        {".ico", "image/x-icon"},
        {".webmanifest", "application/manifest+json"},
        {".woff2", "font/woff2"},
    }};
    const std::string ending = file.extension().string();
    for (const auto& [known, type] : types) {
        if (ending == known) return std::string(type);
    }
    return "application/octet-stream";
}

// `form` distinguishes the compressed file from the plain one.
std::string etag_of(std::string_view bytes, const char* form = "") {
    return '"' + std::to_string(fnv1a(bytes)) + form + '"';
}

// For the files that the server generates. libdeflate cannot write a stream, but compresses a whole
// file several times as fast as zlib does.
std::string gzip_of(std::string_view bytes) {
    constexpr int level = 6;
    const std::unique_ptr<libdeflate_compressor, decltype(&::libdeflate_free_compressor)> library(
        ::libdeflate_alloc_compressor(level), &::libdeflate_free_compressor);
    if (library == nullptr) throw std::bad_alloc();
    std::string out(::libdeflate_gzip_compress_bound(library.get(), bytes.size()), '\0');
    out.resize(::libdeflate_gzip_compress(library.get(), bytes.data(), bytes.size(), out.data(),
                                          out.size()));
    out.shrink_to_fit();
    return out;
}

std::string read_bytes(const fs::path& file) {
    std::ifstream in(file, std::ios::binary);
    std::string bytes{std::istreambuf_iterator<char>(in), std::istreambuf_iterator<char>()};
    if (!in) throw std::runtime_error("cannot read the static file " + file.string());
    return bytes;
}

std::string url_path_of(const fs::path& relative) {
    std::string path;
    for (const auto& segment : relative) path += '/' + percent_encode(segment.string());
    return path;
}

fs::recursive_directory_iterator walk(const fs::path& directory) {
    std::error_code error;
    fs::recursive_directory_iterator files(directory, error);
    if (error) {
        throw std::runtime_error("the directory of static files " + directory.string() +
                                 " cannot be read: " + error.message());
    }
    return files;
}

}  // namespace

StaticFiles::StaticFiles(const fs::path& directory, std::size_t max_bytes) {
    std::size_t total_bytes = 0;
    for (const auto& entry : walk(directory)) {
        if (entry.is_symlink() || !entry.is_regular_file()) continue;
        // Before reading, since the file may be huge.
        total_bytes += static_cast<std::size_t>(entry.file_size());
        if (total_bytes > max_bytes) {
            throw std::runtime_error("the static files in " + directory.string() +
                                     " are larger than " + std::to_string(max_bytes) +
                                     " bytes together");
        }
        add(entry.path().lexically_relative(directory), read_bytes(entry.path()));
    }
    if (find("/") == nullptr) {
        throw std::runtime_error("the directory of static files " + directory.string() +
                                 " has no index.html");
    }
}

StaticFiles::StaticFiles(const EmbeddedFiles& files) {
    constexpr std::string_view ending = ".gz";
    const std::map<std::string_view, std::string_view> by_name(files.begin(), files.end());
    for (const auto& [path, bytes] : files) {
        if (path.ends_with(ending) && by_name.contains(path.substr(0, path.rfind(ending))))
            continue;
        const auto gzipped = by_name.find(std::string(path).append(ending));
        add(path, std::string(bytes), gzipped == by_name.end() ? "" : std::string(gzipped->second));
    }
}

StaticFile StaticFile::of(fs::path name, std::string bytes, std::string gzipped) {
    StaticFile file;
    if (name.extension() == ".gz") {
        name.replace_extension();
        file.gzipped.etag = etag_of(bytes);
        file.gzipped.bytes = std::move(bytes);
    } else {
        if (gzipped.empty()) gzipped = gzip_of(bytes);
        if (gzipped.size() < bytes.size()) {
            file.gzipped = {std::move(gzipped), etag_of(bytes, "-gzip")};
        }
        file.plain.etag = etag_of(bytes);
        file.plain.bytes = std::move(bytes);
    }
    file.content_type = content_type_of(name);
    return file;
}

void StaticFiles::add(fs::path relative, std::string bytes, std::string gzipped) {
    StaticFile file = StaticFile::of(relative, std::move(bytes), std::move(gzipped));
    if (relative.extension() == ".gz") relative.replace_extension();
    files_.emplace(url_path_of(relative), std::move(file));
}

const StaticFile* StaticFiles::find(std::string_view path) const {
    const auto found = files_.find(path == "/" ? "/index.html" : path);
    return found == files_.end() ? nullptr : &found->second;
}

namespace {

Response with_security_headers(Response response) {
    response.headers.set("X-Content-Type-Options", "nosniff");
    response.headers.set("Cross-Origin-Resource-Policy", "same-origin");
    return response;
}

}  // namespace

Response with_page_headers(Response response, const char* policy) {
    response.headers.set("Content-Security-Policy", policy);
    response.headers.set("X-Frame-Options", "DENY");
    response.headers.set("Referrer-Policy", "no-referrer");
    response.headers.set("Cross-Origin-Opener-Policy", "same-origin");
    response.headers.set("Permissions-Policy", "camera=(), geolocation=(), microphone=()");
    return with_security_headers(std::move(response));
}

Response serve(const JSONRequest& request, const StaticFile& file, const char* policy) {
    const auto& headers = request.headers();
    const bool compressed =
        !file.gzipped.bytes.empty() && (file.plain.etag.empty() || accepts_gzip(headers));
    const StaticFile::Form& form = compressed ? file.gzipped : file.plain;
    Response response;
    if (has_current(headers, form.etag)) {
        response = not_modified();
    } else {
        response.body = form.bytes;
        if (compressed) response.headers.set("Content-Encoding", "gzip");
    }
    response.headers.set("ETag", form.etag);
    response.headers.set("Cache-Control", "no-cache");  // caches must revalidate it
    response.headers.set("Vary", "Accept-Encoding");
    response.headers.set("Content-Type", file.content_type);
    // The headers of pages have no effect on scripts and styles, of which the first page loads
    // many.
    const bool is_page = !file.content_type.starts_with("text/javascript") &&
                         !file.content_type.starts_with("text/css");
    return is_page ? with_page_headers(std::move(response), policy)
                   : with_security_headers(std::move(response));
}

}  // namespace gavel
