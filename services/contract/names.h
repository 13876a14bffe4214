#pragma once

#include <string>
#include <string_view>

namespace gavel {

// Stands for a bidder in the room of a live sale, until the clerk names one. It is no account, and
// free names cannot begin with #.
inline constexpr std::string_view room_bidder = "#room";

// Names of persons, by RFC 8266. A name is normalised where it enters an installation, and
// compared without case afterwards. ASCII names need no tables of Unicode.

// The name without control characters, invisible characters and outer blanks, with one space for
// each run of inner blanks, in NFC. "" if nothing is left, or if the text is not UTF-8. It can be
// longer than the argument.
std::string normalize_name(std::string name);

// normalize_name() for a field of a request whose length is checked afterwards. A text above
// limits::max_raw_line_bytes is returned unchanged, so that this check refuses it at little cost.
std::string normalize_input(std::string line);

// A text that is equal for all spellings of a name, such as "Ann" and "ANN". Only for comparisons.
// REQUIRES: the name is normalised.
std::string comparable_name(std::string_view name);

// The std::hash of comparable_name(), for a stored name with which many bids are compared. Each
// thread caches the results, since ligatures can make a comparable name eleven times as long.
std::size_t spelling_hash(std::string_view name);

// comparable_name(a) == comparable_name(b)
bool is_same_name(std::string_view a, std::string_view b);

// The text without case and accents, for searches.
std::string searchable_text(std::string_view text);

}  // namespace gavel
