#include "services/contract/search.h"

#include <algorithm>
#include <array>
#include <cstddef>
#include <utility>

#include "common/base/utf8.h"
#include "services/contract/names.h"

namespace gavel {
namespace {

// In both tables, each entry is a character and then its replacement. Browsers cannot call ICU's
// transliterators, so the tables are copies for both sides, which tests compare with each other and
// with ICU's Latin-ASCII and de-ASCII.

// Letters that have no accent to remove, apostrophes, and typographic quotes and dashes.
constexpr std::string_view plain_letters =
    "æae ðd øo þth đd ħh ıi łl ŋn œoe ŧt ' ` ’ ‘ ʼ “\" ”\" „\" ‐- –- —-";
constexpr std::string_view spelled_letters = "äae öoe üue åaa øoe Äae Öoe Üue Åaa Øoe ´";

class Replacements {
  public:
    explicit Replacements(std::string_view table) {
        while (!table.empty()) {
            const std::string_view entry = table.substr(0, table.find(' '));
            const std::string_view character = first_characters(entry, 1);
            entries_.emplace_back(character, entry.substr(character.size()));
            begins_entry_[static_cast<unsigned char>(entry.front())] = true;
            table.remove_prefix(std::min(table.size(), entry.size() + 1));
        }
    }

    std::string applied_to(std::string_view text) const {
        std::string result;
        result.reserve(text.size());
        const auto fits = [&text](const auto& entry) { return text.starts_with(entry.first); };
        while (!text.empty()) {
            const auto entry = begins_entry_[static_cast<unsigned char>(text.front())]
                                   ? std::ranges::find_if(entries_, fits)
                                   : entries_.end();
            if (entry == entries_.end()) {
                result += text.front();
                text.remove_prefix(1);
            } else {
                result += entry->second;
                text.remove_prefix(entry->first.size());
            }
        }
        return result;
    }

  private:
    std::vector<std::pair<std::string_view, std::string_view>> entries_;
    std::array<bool, 256> begins_entry_{};
};

// Some programs store "ü" as a letter and a combining mark.
bool has_separate_marks(std::string_view text) {
    return text.find("\u0308") != std::string_view::npos ||
           text.find("\u030a") != std::string_view::npos;
}

}  // namespace

std::vector<std::string> search_spellings(std::string_view text) {
    static const Replacements plain(plain_letters);
    static const Replacements spelled(spelled_letters);
    std::vector<std::string> all{plain.applied_to(searchable_text(text))};
    const std::string longer = has_separate_marks(text)
                                   ? spelled.applied_to(normalize_name(std::string(text)))
                                   : spelled.applied_to(text);
    if (longer != text) all.push_back(plain.applied_to(searchable_text(longer)));
    return all;
}

std::string search_index(std::string_view text) {
    std::vector<std::string> all = search_spellings(text);
    return all.size() == 1 ? std::move(all.front()) : all.front() + ' ' + all.back();
}

bool SearchWords::are_in(std::string_view index,
                         const std::function<bool(std::string_view)>& is_number) const {
    const auto is_found = [&](std::string_view words) {
        if (is_number && is_number(words)) return true;
        while (!words.empty()) {
            const std::string_view word = words.substr(0, words.find(' '));
            if (index.find(word) == std::string_view::npos && !(is_number && is_number(word)))
                return false;
            words.remove_prefix(std::min(words.size(), word.size() + 1));
        }
        return true;
    };
    return std::ranges::any_of(spellings_, is_found);
}

}  // namespace gavel
