#include "services/contract/sale_calendar.h"

#include <nlohmann/json.hpp>

#include "common/formats/calendar.h"
#include "services/contract/input.h"
#include "services/contract/names.h"
#include "services/contract/public_url.h"

namespace gavel {
namespace {

// Nobody replies to a published entry, so this address only identifies the house.
std::string organizer_email(const std::string& public_url) {
    const std::string host(host_of_public_url(public_url));
    return "noreply@" + (host.empty() || host.starts_with('[') ? "gavel.invalid" : host);
}

}  // namespace

// The UID leaves out the house's address, which may change. A sale's id is the millisecond of its
// creation, so it also differs from those of other houses.
std::string sale_calendar(const nlohmann::json& sale, const std::string& house,
                          const std::string& public_url, std::int64_t unix_us) {
    const nlohmann::json start = sale.value("starts_at", nlohmann::json());
    if (!start.is_number()) return "";
    const nlohmann::json end = sale.value("ends_at", nlohmann::json());
    const std::string id = text_member(sale, "id");
    return calendar_file({.uid = "gavel-sale-" + id,
                          .title = normalize_name(text_member(sale, "name")),
                          .place = normalize_name(text_member(sale, "place")),
                          .url = public_url + "/#/sales/" + id,
                          .organizer = normalize_name(house),
                          .organizer_email = organizer_email(public_url),
                          .starts_at = start.get<std::int64_t>(),
                          .ends_at = end.is_number() ? end.get<std::int64_t>() : 0,
                          .written_at = unix_us / 1'000'000});
}

}  // namespace gavel
