#pragma once

#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace gavel {

// Texts for people in several languages, as ICU messages (docs/organisers/languages.md). A language
// is a tag of BCP 47, like "de" or "pt-BR". Its const functions may be called on any thread.
class Catalogue {
  public:
    // The language of the texts that all others are translated from.
    static constexpr const char* source_language = "en";

    struct Message {
        std::string_view language;  // the one that has the message
        std::string_view pattern;
    };

    // `folder` is where the language files come from. It is used only in error messages.
    explicit Catalogue(std::string folder) : folder_(std::move(folder)) {}

    // `file_name` is like "pt-BR.json" or "pt_BR.json". The file has an object of sections, each an
    // object of messages. An empty message counts as missing. Throws std::runtime_error for other
    // content.
    void add(std::string_view file_name, std::string_view json);

    const std::string& folder() const { return folder_; }
    std::vector<std::string> languages() const;
    // The language that serves a reader of this tag best; "" if there is none.
    std::string language_for(std::string_view tag) const;
    // Applies language_for() to the tags of an Accept-Language header, and returns the first match.
    std::string preferred_language(std::string_view accept_language) const;

    // The message "section.key" of the language, or else of the language without its last part, or
    // else in English. Both members are empty for an unknown key.
    Message find(std::string_view language, std::string_view key) const;
    // The keys of the English messages.
    std::vector<std::string> keys() const;

  private:
    std::string folder_;
    using Messages = std::map<std::string, std::string, std::less<>>;
    std::map<std::string, Messages, std::less<>> by_language_;
};

// The country of a tag, like "BR" of "pt-BR"; "" if it has none.
std::string region_of(std::string_view tag);
// The first country that an Accept-Language header has; "" if it has none.
std::string preferred_region(std::string_view accept_language);

}  // namespace gavel
