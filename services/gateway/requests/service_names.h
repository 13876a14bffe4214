#pragma once

// The names of the services behind the gateway, in error texts and in PublicRoute::service.

namespace gavel::gateway {

inline constexpr const char* auction_service_name = "auction service";
inline constexpr const char* accounts_service_name = "accounts service";
inline constexpr const char* notifier_name = "notifier service";

}  // namespace gavel::gateway
