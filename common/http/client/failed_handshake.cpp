#include "common/http/client/failed_handshake.h"

namespace gavel {

const char* reason_of_failure(TLSSession::State failure) {
    switch (failure) {
        case TLSSession::State::no_tls:
            return "the other server has no TLS, so it was not sent the cluster's secret; check "
                   "its address and port in JOIN or the setting that names it. If it is Gavel, "
                   "remove its CLUSTER_TLS=off, or upgrade it from 0.4 with CLUSTER_TLS=prefer";
        case TLSSession::State::busy:
            return "the other server has answered with an HTTP error; it may have too many "
                   "connections, or not be a process of Gavel";
        case TLSSession::State::other_key: return wrong_cluster_token;
        case TLSSession::State::certificate:
            return "the other server presents a certificate instead of the cluster's key, so it is "
                   "not a process of Gavel";
        case TLSSession::State::handshaking:
        case TLSSession::State::established:
        case TLSSession::State::broken: break;
    }
    return "the other server has sent an invalid TLS handshake, so it may not be a process of "
           "Gavel";
}

Response response_for(TLSSession::State failure) {
    const char* const reason = reason_of_failure(failure);
    if (failure == TLSSession::State::other_key) return JSONResponse::error(unauthorized(reason));
    return JSONResponse::unavailable(reason);
}

ServiceRequest without_secret(ServiceRequest request) {
    request.headers.set(cluster_token_header, "");
    request.caller = {};
    return request;
}

std::optional<ServiceRequest> plain_notice_for(const ServiceRequest& request) {
    constexpr const char* cluster_id_header = "Gavel-Cluster";  // only Raft nodes send it
    const auto cluster_id = request.headers.find(cluster_id_header);
    if (!cluster_id) return std::nullopt;
    ServiceRequest notice{.method = "OPTIONS",
                          .target = request.target.substr(0, request.target.find('?'))};
    notice.headers.set(cluster_id_header, *cluster_id);
    return notice;
}

}  // namespace gavel
