#pragma once

#include <memory>
#include <utility>

namespace gavel {

// Protects callbacks that may run after the destruction of their owner. The owner has a Lifetime as
// a member and wraps its callbacks with guard(): they do nothing once the owner is destroyed. Loop
// thread only.
class Lifetime {
  public:
    Lifetime() = default;
    ~Lifetime() { *alive_ = false; }
    Lifetime(const Lifetime&) = delete;
    Lifetime& operator=(const Lifetime&) = delete;

    template <class Callback>
    auto guard(Callback callback) const {
        return [alive = alive_, callback = std::move(callback)](auto&&... arguments) mutable {
            if (*alive) callback(std::forward<decltype(arguments)>(arguments)...);
        };
    }
    // For a callback that checks by itself. The value is false once the owner is destroyed.
    std::shared_ptr<const bool> alive() const { return alive_; }

  private:
    const std::shared_ptr<bool> alive_ = std::make_shared<bool>(true);
};

}  // namespace gavel
