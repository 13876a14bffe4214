#pragma once

#include <cstdint>
#include <functional>
#include <mutex>
#include <string>

namespace gavel {

// The newest refresh token of one OAuth grant. A provider may replace it at each use (RFC 6749,
// section 6), and the first one may then expire. Any thread.
class RefreshToken {
  public:
    struct Version {
        std::string text;
        std::uint64_t number = 0;  // how many times the first token has been replaced
    };

    // `first` is the token in the settings.
    explicit RefreshToken(std::string first);

    const std::string& first() const { return first_; }
    Version newest() const;

    // For a token that the provider has just issued.
    void replace(const std::string& text);
    // `callback` runs within each replace() that changes the token, and must not use this object.
    void on_replaced(std::function<void()> callback);
    // For a token that was stored. Ignores it unless it is newer.
    void adopt(Version stored);

  private:
    const std::string first_;
    mutable std::mutex mutex_;  // protects the next members
    Version newest_;
    std::function<void()> on_replaced_;
};

}  // namespace gavel
