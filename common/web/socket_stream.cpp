#include "common/web/socket_stream.h"

#include <openssl/err.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <climits>

#include "common/http/network_address.h"
#include "common/web/authorities.h"

namespace gavel {
namespace {

int size_for_openssl(std::size_t size) {
    return static_cast<int>(std::min<std::size_t>(size, INT_MAX));
}

}  // namespace

std::expected<void, WebResponse::Failure> SocketStream::begin_tls(const std::string& host) {
    const std::unique_ptr<SSL_CTX, decltype(&SSL_CTX_free)> context(
        SSL_CTX_new(TLS_client_method()), &SSL_CTX_free);
    if (context && use_trusted_authorities(context.get())) tls_.reset(SSL_new(context.get()));
    if (!tls_ || SSL_set_fd(tls_.get(), socket_) != 1 ||
        SSL_set1_host(tls_.get(), host.c_str()) != 1) {
        return std::unexpected(WebResponse::Failure::no_tls);
    }
    SSL_set_verify(tls_.get(), SSL_VERIFY_PEER, nullptr);
    // An address is not a valid server name (RFC 6066, section 3).
    if (!address_in(host)) {
        SSL_ctrl(tls_.get(), SSL_CTRL_SET_TLSEXT_HOSTNAME, TLSEXT_NAMETYPE_host_name,
                 std::string(host).data());
    }
    ERR_clear_error();
    if (SSL_connect(tls_.get()) == 1) return {};
    return std::unexpected(failure_of_handshake(SSL_get_verify_result(tls_.get())));
}

ssize_t SocketStream::read(char* bytes, std::size_t size) {
    if (head_bytes_left_ == 0) return -1;
    size = std::min(size, head_bytes_left_);
    const ssize_t count = tls_ ? SSL_read(tls_.get(), bytes, size_for_openssl(size))
                               : TEMP_FAILURE_RETRY(::recv(socket_, bytes, size, 0));
    if (count > 0) head_bytes_left_ -= static_cast<std::size_t>(count);
    return count;
}

ssize_t SocketStream::write(const char* bytes, std::size_t size) {
    if (!tls_) return TEMP_FAILURE_RETRY(::send(socket_, bytes, size, MSG_NOSIGNAL));
    const int count = SSL_write(tls_.get(), bytes, size_for_openssl(size));
    return count > 0 ? count : -1;
}

}  // namespace gavel
