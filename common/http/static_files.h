#pragma once

#include <cstddef>
#include <filesystem>
#include <map>
#include <string>
#include <string_view>

#include "common/http/embedded_files.h"
#include "common/http/json_request.h"
#include "common/http/response.h"
#include "common/limits.h"

namespace gavel {

struct StaticFile {
    // The ending of `name` gives the content type. Compresses the bytes, unless `gzipped` has them
    // in that form.
    static StaticFile of(std::filesystem::path name, std::string bytes, std::string gzipped = {});

    struct Form {
        std::string bytes;
        std::string etag;  // with its quotes; depends on the bytes alone
    };

    std::string content_type;
    Form plain;    // empty if the file was compressed already (NAME.gz)
    Form gzipped;  // empty if it would not be smaller
};

// Files for browsers, in memory. A request's path is only compared with the paths of the files that
// were found at the start, so no path can lead out of the directory. Symbolic links are ignored.
// Immutable; any thread.
class StaticFiles {
  public:
    // Throws std::runtime_error when the directory cannot be read, has no index.html, or has more
    // than `max_bytes`.
    explicit StaticFiles(const std::filesystem::path& directory,
                         std::size_t max_bytes = limits::max_static_bytes);
    // If there are both NAME and NAME.gz, they are the two forms of one file.
    explicit StaticFiles(const EmbeddedFiles& files);

    // `path` is that of a request, percent-encoded; "/" is index.html. Null when there is no such
    // file.
    const StaticFile* find(std::string_view path) const;

    const std::map<std::string, StaticFile, std::less<>>& by_path() const { return files_; }

  private:
    void add(std::filesystem::path relative, std::string bytes, std::string gzipped = {});

    std::map<std::string, StaticFile, std::less<>> files_;  // by percent-encoded path
};

// The response to GET or HEAD for this file. `policy` is the Content-Security-Policy of pages.
Response serve(const JSONRequest& request, const StaticFile& file, const char* policy);

// For everything that a browser may show as a page.
Response with_page_headers(Response response, const char* policy);

}  // namespace gavel
