#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

// The rule by which a search compares names, of people and of lots alike. The page has the same
// rule in format/search.js. It does not decide whether two bidders are the same; names.h does.
namespace gavel {

// The spellings of a text, without case, accents and apostrophes. The first has plain letters, as
// in "jorg" and "soren". A second exists if letters can be spelled out, as in "joerg" and "soeren".
std::vector<std::string> search_spellings(std::string_view text);

// All spellings in one text, in which SearchWords looks.
std::string search_index(std::string_view text);

// What somebody has typed into a search.
class SearchWords {
  public:
    explicit SearchWords(std::string_view typed) : spellings_(search_spellings(typed)) {}

    // True if, in one spelling, each word is a part of the search_index(). A word, or the
    // whole text, also counts as found if `is_number` accepts it.
    bool are_in(std::string_view index,
                const std::function<bool(std::string_view)>& is_number = {}) const;

  private:
    std::vector<std::string> spellings_;
};

}  // namespace gavel
