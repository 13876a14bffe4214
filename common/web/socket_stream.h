#pragma once

#include <httplib.h>
#include <openssl/ssl.h>

#include <cstddef>
#include <expected>
#include <memory>
#include <string>

#include "common/web/web_client.h"

namespace gavel {

// The stream through which httplib uses a connected socket, with or without TLS.
//
// It limits the head of each response. httplib has no such limit, and it matches the status line
// with a recursive regular expression, so a line of 30,000 bytes would overflow the stack.
//
// Borrows the socket, which blocks. Another thread ends a read or a write by shutting it down.
class SocketStream : public httplib::Stream {
  public:
    explicit SocketStream(int socket) : socket_(socket) {}

    // Verifies the server against the trusted authorities (authorities.h).
    std::expected<void, WebResponse::Failure> begin_tls(const std::string& host);

    void expect_head() { head_bytes_left_ = max_head_bytes; }
    void end_head() { head_bytes_left_ = std::string::npos; }

    ssize_t read(char* bytes, std::size_t size) override;
    ssize_t write(const char* bytes, std::size_t size) override;
    bool is_readable() const override { return true; }
    bool is_writable() const override { return true; }
    void get_remote_ip_and_port(std::string&, int&) const override {}  // only for httplib's server
    void get_local_ip_and_port(std::string&, int&) const override {}
    socket_t socket() const override { return socket_; }

  private:
    static constexpr std::size_t max_head_bytes = std::size_t{16} * 1024;

    const int socket_;
    std::unique_ptr<SSL, decltype(&SSL_free)> tls_{nullptr, &SSL_free};  // null: plain
    std::size_t head_bytes_left_ = max_head_bytes;
};

}  // namespace gavel
