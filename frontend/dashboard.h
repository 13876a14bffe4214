#pragma once

#include <functional>
#include <initializer_list>
#include <map>
#include <nlohmann/json_fwd.hpp>
#include <string>
#include <string_view>

#include "common/http/static_files.h"
#include "common/texts/catalogue.h"
#include "common/texts/formatting.h"
#include "frontend/documents.h"

namespace gavel::frontend {

// The dashboard's files, and those generated from them: index.html filled with a document, and the
// texts of each language with their fallbacks (README.md). Immutable; any thread.
class Dashboard {
  public:
    // Throws std::runtime_error if a file of texts is malformed.
    explicit Dashboard(StaticFiles files);

    struct Found {
        const StaticFile* file = nullptr;  // null: there is none
        bool is_immutable = false;         // its path has a hash of its content
    };
    // Returns a substitute for some files that only a page loaded before an upgrade requests.
    Found find(std::string_view path) const;

    // The best available language for an Accept-Language header; English if none matches.
    std::string language_for(std::string_view accept_language) const;
    // The text of a message; "" for an unknown key.
    std::string text(std::string_view language, std::string_view key,
                     std::initializer_list<MessageArgument> arguments = {}) const;

    struct Page {
        std::string html;
        std::string policy;  // its Content-Security-Policy
    };
    // False if index.html has no {{placeholders}}, and so is the same for every visitor.
    bool has_places() const;
    // `house` is the response to GET /api/house, or null.
    Page page(const std::string& language, const nlohmann::json& house,
              const Document& document) const;

  private:
    // Returns the path of the file, relative to the page.
    std::string add_texts(const Catalogue& texts, const std::string& language, const char* name);
    const StaticFile* substitute_for(std::string_view path) const;

    StaticFiles files_;
    Catalogue guest_texts_;
    std::map<std::string, StaticFile, std::less<>> text_files_;  // by path
    std::string languages_;  // JSON: the name and the two files of each language
    std::map<std::string, std::string> guest_text_paths_;  // by language
};

}  // namespace gavel::frontend
