#pragma once

#include <string>
#include <vector>

// Both functions are pure, and throw std::runtime_error if the text is too long for a QR code.
namespace gavel {

// A string of 0 (white) and 1 (black) for each row.
std::vector<std::string> qr_code(const std::string& text);

// A PNG file. It has its own white margin, so that it can be scanned on a dark background.
std::string qr_code_png(const std::string& text);

}  // namespace gavel
