#pragma once

#include <map>
#include <string_view>

#include "common/http/static_files.h"

namespace gavel::frontend {

// The pages of docs/ under /manual/, for a hall without the Internet. Each file is compressed at
// its first request, so that neither the start nor a bid waits for all of them. Not thread-safe.
class Manual {
  public:
    // Null if the path is not that of a file of the manual.
    const StaticFile* find(std::string_view path);

  private:
    std::map<std::string_view, StaticFile> requested_;  // by name
};

}  // namespace gavel::frontend
