#pragma once

#include "common/http/json_request_handler.h"

namespace gavel {

// Adds bidder tokens to the handler of a port: it passes a token on, and shows `bidder_tokens` in
// the status. Loop thread only; borrows the handler.
class BidderTokenHandler : public JSONRequestHandler {
  public:
    // `has_tokens`: BIDDER_TOKEN_KEY is set.
    BidderTokenHandler(const JSONRequestHandler& inner, bool has_tokens)
        : JSONRequestHandler(inner.service()), inner_(inner), has_tokens_(has_tokens) {}

    void handle(JSONRequest&& request, Responder respond) const override;

  private:
    const JSONRequestHandler& inner_;
    const bool has_tokens_;
};

}  // namespace gavel
