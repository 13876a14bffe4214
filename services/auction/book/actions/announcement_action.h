#pragma once

#include <cstdint>
#include <string>

#include "services/auction/book/auction.h"

namespace gavel::auction {

// Queues an operator's mail to the guests of a sale (guests/announcements.h). The book chooses the
// recipients, so a repeated request is the same command even if the guests have changed.
struct SendAnnouncement {
    enum class To : std::uint8_t { ticket_holders, guests };

    SaleId sale_id = 0;
    To to = To::ticket_holders;
    std::string subject = {};
    std::string text = {};
    bool operator==(const SendAnnouncement&) const = default;
};

}  // namespace gavel::auction
