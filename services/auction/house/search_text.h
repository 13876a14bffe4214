#pragma once

#include <string>
#include <string_view>

#include "services/auction/book/auction.h"
#include "services/auction/lot_json/lot_fields.h"
#include "services/auction/rules/catalogue.h"
#include "services/contract/names.h"
#include "services/contract/search.h"

namespace gavel::auction {

// The texts of a lot that a search compares.
class SearchText {
  public:
    explicit SearchText(const Auction& auction)
        : number_(auction.place ? search_spellings(auction.place->lot_number).front()
                                : std::to_string(auction.number)),
          category_(auction.details ? searchable_text(normalize_name(auction.details->category))
                                    : ""),
          text_(search_index(auction.name + ' ' + auction.description.value_or("") +
                             (auction.details ? searched_details(*auction.details) : "") + ' ' +
                             (auction.details ? normalize_name(auction.details->category) : ""))) {}

    // REQUIRES: the argument is a searchable_text()
    bool has_category(std::string_view category) const { return category == category_; }

    // Each word is the lot's number, or a part of its texts.
    bool has_words(const SearchWords& words) const {
        return words.are_in(text_, [this](std::string_view word) {
            return std::is_eq(compare_lot_numbers(word, number_));
        });
    }

  private:
    std::string number_;
    std::string category_;
    std::string text_;
};

}  // namespace gavel::auction
