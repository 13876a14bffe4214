#pragma once

#include <optional>

#include "common/http/client/service_client.h"
#include "common/http/tls/tls_session.h"

namespace gavel {

// Why a client's handshake has ended in this state, for operators.
const char* reason_of_failure(TLSSession::State failure);

// The response that stands for a failed handshake, so that callers need not know of TLS: 401 if the
// server has another secret, as without TLS, and else 503, because the request had no effect.
Response response_for(TLSSession::State failure);

// The request as it is sent to a server with another secret. The header of the secret stays, but
// empty: without it, a gateway would take a frontend for an unknown proxy, and refuse its requests.
ServiceRequest without_secret(ServiceRequest request);

// The plain request that follows the failed handshake of this one, if it needs one.
//
// A first machine on an empty folder has a new secret, and learns only from the calls of the other
// members that it has begun a second house (services/node/second_house_guard.h). The notice has
// what that guard reads: the path, and the id of the caller's cluster, which is public.
std::optional<ServiceRequest> plain_notice_for(const ServiceRequest& request);

}  // namespace gavel
