#pragma once

#include <algorithm>
#include <string>
#include <string_view>

#include "services/auction/book/auction.h"
#include "services/auction/json/lot_fields.h"
#include "services/auction/rules/catalogue.h"
#include "services/contract/names.h"

namespace gavel::auction {

// The texts of a lot that a search compares. The member functions expect arguments that are
// normalized with searchable_text().
class SearchText {
  public:
    explicit SearchText(const Auction& auction)
        : number_(auction.place ? searchable_text(auction.place->lot_number)
                                : std::to_string(auction.number)),
          category_(auction.details ? searchable_text(normalize_name(auction.details->category))
                                    : ""),
          text_(searchable_text(auction.name + ' ' + auction.description.value_or("") +
                                (auction.details ? searched_details(*auction.details) : "")) +
                ' ' + category_) {}

    bool has_category(std::string_view category) const { return category == category_; }

    // Each word is the lot's number, or a part of its texts.
    bool has_words(std::string_view words) const {
        if (std::is_eq(compare_lot_numbers(words, number_))) return true;
        while (!words.empty()) {
            const std::string_view word = words.substr(0, words.find(' '));
            const bool is_found = text_.find(word) != std::string::npos ||
                                  std::is_eq(compare_lot_numbers(word, number_));
            if (!is_found) return false;
            words.remove_prefix(std::min(words.size(), word.size() + 1));
        }
        return true;
    }

  private:
    std::string number_;
    std::string category_;
    std::string text_;
};

}  // namespace gavel::auction
