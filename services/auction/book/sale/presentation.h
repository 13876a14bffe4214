#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "common/base/crypto.h"
#include "services/auction/book/sale/item.h"

// How a sale presents itself to guests. No rule reads any of this.
namespace gavel::auction {

struct Sponsor {
    std::string name;
    std::optional<Digest> logo = {};
    std::string url = {};  // "": none
    bool operator==(const Sponsor&) const = default;
};

// The content of a sale's public page.
struct Announcement {
    std::string description = {};
    std::optional<Digest> cover = {};
    std::string place = {};
    std::int64_t starts_at_us = 0;  // Unix time of the event, not of the bidding; 0: none
    std::int64_t goal_units = 0;    // 0: none
    std::vector<Sponsor> sponsors = {};
    bool operator==(const Announcement&) const = default;
};

// What the desk has chosen for the projectors of a sale.
struct ScreenChoice {
    enum class Show : std::uint8_t { automatic, welcome, lots, item, sponsors, thanks };

    Show show = Show::automatic;
    // These two are only for Show::item. The item may have been removed since.
    ItemId item = 0;
    std::int64_t level_units = 0;  // the gift that the auctioneer asks for; 0: none
    bool operator==(const ScreenChoice&) const = default;
};

}  // namespace gavel::auction
