#include "common/http/tls/tls_session.h"

#include <openssl/err.h>
#include <openssl/ssl.h>

#include <array>
#include <new>
#include <utility>

namespace gavel {
namespace {

constexpr std::size_t record_overhead_bytes = 22;  // header, content type and tag
// The start of the response that a server without TLS sends to a ClientHello. The ClientHello
// contains the extension number 10, and that byte is a bare line feed, which is invalid in HTTP. So
// every release of Gavel responds at once instead of waiting for the rest of a request.
constexpr std::string_view bad_request_status = "HTTP/1.1 400";

// OpenSSL flushes after each handshake message, so a flush must succeed. Its other commands ask for
// features that are not needed here.
long control_bio(BIO*, int command, long, void*) {
    return command == BIO_CTRL_FLUSH ? 1 : 0;
}

TLSSession::State failure_of_handshake() {
    switch (ERR_GET_REASON(ERR_peek_last_error())) {
        // A server that does not know the offered key falls back on its certificate. It has none,
        // so it sends this alert.
        case SSL_R_SSLV3_ALERT_HANDSHAKE_FAILURE: return TLSSession::State::other_key;
        case SSL_R_CERTIFICATE_VERIFY_FAILED: return TLSSession::State::certificate;
        default: return TLSSession::State::broken;
    }
}

}  // namespace

bool begins_tls_handshake(std::string_view bytes) {
    return bytes.starts_with(static_cast<char>(SSL3_RT_HANDSHAKE));
}

void TLSSession::Free::operator()(ssl_st* ssl) const {
    ::SSL_free(ssl);
}

// Uses a custom BIO, because OpenSSL's memory BIO would copy each byte, and would keep a buffer as
// large as the largest message for each connection.
TLSSession::TLSSession(ssl_st* ssl) : ssl_(ssl) {
    static const BIO_METHOD* const method = [] {
        BIO_METHOD* const made = ::BIO_meth_new(BIO_TYPE_SOURCE_SINK, "TLSSession");
        if (made == nullptr) throw std::bad_alloc();
        ::BIO_meth_set_read(made, &read_input);
        ::BIO_meth_set_write(made, &write_output);
        ::BIO_meth_set_ctrl(made, &control_bio);
        return made;
    }();
    BIO* const bio = ::BIO_new(method);
    if (bio == nullptr) throw std::bad_alloc();
    ::BIO_set_data(bio, this);
    ::BIO_set_init(bio, 1);
    ::SSL_set_bio(ssl_.get(), bio, bio);
}

TLSSession::~TLSSession() = default;

int TLSSession::read_input(bio_st* bio, char* buffer, int size) {
    std::string_view& input = static_cast<TLSSession*>(::BIO_get_data(bio))->input_;
    BIO_clear_retry_flags(bio);
    if (input.empty()) {
        BIO_set_retry_read(bio);
        return -1;
    }
    const std::size_t count = input.copy(buffer, static_cast<std::size_t>(size));
    input.remove_prefix(count);
    return static_cast<int>(count);
}

int TLSSession::write_output(bio_st* bio, const char* bytes, int size) {
    auto* const session = static_cast<TLSSession*>(::BIO_get_data(bio));
    session->output_.append(bytes, static_cast<std::size_t>(size));
    return size;
}

std::string TLSSession::decrypt(std::string_view bytes) {
    std::string data;
    if (state_ == State::handshaking && takes_as_http(bytes)) return data;
    input_ = bytes;
    // SSL_get_error() would mistake an error that other code has left in the queue for our own.
    ::ERR_clear_error();
    if (state_ == State::handshaking) continue_handshake();
    if (state_ == State::established) read_records(data);
    if (has_failed()) ::ERR_clear_error();
    input_ = {};
    return data;
}

// True if the server's bytes are an HTTP response, which OpenSSL must not read.
bool TLSSession::takes_as_http(std::string_view bytes) {
    if (::SSL_is_server(ssl_.get()) == 1) return false;
    first_bytes_ += bytes.substr(0, bad_request_status.size() - first_bytes_.size());
    if (!first_bytes_.starts_with(bad_request_status.front())) return false;
    if (first_bytes_.size() == bad_request_status.size()) {
        state_ = first_bytes_ == bad_request_status ? State::no_tls : State::busy;
    }
    return true;
}

void TLSSession::continue_handshake() {
    const int result = ::SSL_do_handshake(ssl_.get());
    if (result == 1) {
        // OpenSSL counts a handshake with a pre-shared key as a resumed session.
        state_ = ::SSL_session_reused(ssl_.get()) == 1 ? State::established : State::certificate;
    } else if (::SSL_get_error(ssl_.get(), result) != SSL_ERROR_WANT_READ) {
        state_ = failure_of_handshake();
    }
}

// Consumes all input. Otherwise a complete record could stay unread until the next socket event.
void TLSSession::read_records(std::string& data) {
    std::array<char, SSL3_RT_MAX_PLAIN_LENGTH> buffer;
    while (!input_.empty() || ::SSL_pending(ssl_.get()) > 0) {
        std::size_t count = 0;
        if (::SSL_read_ex(ssl_.get(), buffer.data(), buffer.size(), &count) != 1) {
            if (::SSL_get_error(ssl_.get(), 0) != SSL_ERROR_WANT_READ) state_ = State::broken;
            return;
        }
        data.append(buffer.data(), count);
    }
}

std::string TLSSession::take_output() {
    return std::exchange(output_, {});
}

std::string TLSSession::encrypt(std::string_view bytes) {
    if (state_ != State::established || bytes.empty()) return {};
    const std::size_t records = bytes.size() / SSL3_RT_MAX_PLAIN_LENGTH + 1;
    output_.reserve(output_.size() + bytes.size() + records * record_overhead_bytes);
    std::size_t count = 0;
    if (::SSL_write_ex(ssl_.get(), bytes.data(), bytes.size(), &count) != 1) {
        state_ = State::broken;  // out of memory; the peer's timeout will close the connection
        ::ERR_clear_error();
    }
    return take_output();
}

}  // namespace gavel
