#pragma once

#include <functional>
#include <memory>
#include <stop_token>
#include <string>

#include "common/web/trusted_client.h"

namespace gavel::auction {

struct StripeSettings {
    std::string secret_key = {};      // "": cards are off
    std::string webhook_secret = {};  // "": webhook messages are refused
    WebURL url = {};
    std::string public_url = {};  // of the dashboard, to which guests return
    bool has_test_sales = false;  // all sales accept test cards, and not only rehearsals
    // Blocks. The simulator replaces it.
    std::function<WebResponse(const WebRequest&, const std::stop_token&)> call =
        std::bind_front(&TrustedClient::call, std::make_shared<TrustedClient>());

    bool is_live() const {
        return secret_key.starts_with("sk_live_") || secret_key.starts_with("rk_live_");
    }
};

}  // namespace gavel::auction
