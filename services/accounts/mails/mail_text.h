#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace gavel::accounts {

// The words of a mail, with the parts that its HTML sets apart. Those parts are not marked within
// the text, so users' text cannot imitate them. Pure.
class MailText {
  public:
    enum class Kind : std::uint8_t { words, code, row, total_row };

    struct Part {
        Kind kind = Kind::words;
        std::string plain;  // for the mail's plain text
        // For its HTML: the code, or what the row is about. Only a row has the other two.
        std::string label = {};
        std::string amount = {};
        std::string note = {};  // in small print, below the label
    };

    MailText() = default;
    explicit MailText(Part part);
    // These two are implicit, so that a text is joined with + like a string.
    MailText(std::string words);  // NOLINT(google-explicit-constructor)
    MailText(const char* words);  // NOLINT(google-explicit-constructor)

    MailText& operator+=(const MailText& more);
    friend MailText operator+(MailText text, const MailText& more) { return text += more; }

    // No two adjacent parts are words.
    const std::vector<Part>& parts() const { return parts_; }
    std::string plain() const;

  private:
    std::vector<Part> parts_;
};

}  // namespace gavel::accounts
