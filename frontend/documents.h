#pragma once

#include <cstdint>
#include <nlohmann/json_fwd.hpp>
#include <string>

// What a page shows before any script runs, for search engines, previews in chats and slow phones.
// No bidder's name is in it. The JSON values are those of the API. Pure.

namespace gavel::frontend {

class Dashboard;

// The parts of index.html that differ between pages. All members are HTML.
struct Document {
    int status = 200;
    std::string title = {};
    std::string head = {};
    std::string body = {};
    std::string root = {};     // the dashboard's folder, relative to the page; "" on the front page
    std::string address = {};  // the view that the script opens, like "#/auctions/12"
};

// Borrows all members.
struct Site {
    const Dashboard& dashboard;
    const std::string& language;
    const std::string& public_url;
    const nlohmann::json& house;  // null if the gateway has not answered
    std::int64_t unix_us = 0;     // the present time, on which falling prices depend
};

Document front_document(const Site& site);
Document about_document(const Site& site);
// `list` is the response to GET /api/sales.
Document sales_document(const Site& site, const nlohmann::json& list);
// A null `sale` stands for the lots without one. `page` is a page of GET /api/auctions, which
// begins after the lot `after`, or with the first one if that is "".
Document sale_document(const Site& site, const nlohmann::json& sale, const nlohmann::json& page,
                       const std::string& after);
// `sale` is null if the lot has none.
Document lot_document(const Site& site, const nlohmann::json& lot, const nlohmann::json& sale);
// For the address of a lot or a sale that could not be read. The page's script keeps trying.
Document unavailable_document(const Site& site, int status);
Document missing_lot_document(const Site& site);
Document missing_sale_document(const Site& site);

// False for a rehearsal and for a sale that is not listed.
bool is_indexed(const nlohmann::json& sale);

}  // namespace gavel::frontend
