#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

struct bio_st;
struct ssl_st;

namespace gavel {

// True if a connection that begins with these bytes is a TLS connection. No HTTP request does.
bool begins_tls_handshake(std::string_view bytes);

// One end of a TLS connection, without I/O: its owner moves the bytes from and to the socket. So
// the queues of a connection hold encrypted bytes, which any thread can send.
//
// It sends no close_notify. Each HTTP message between Gavel's processes has a length or a last
// chunk, so a reader detects a truncated one. Used by one thread at a time.
class TLSSession {
  public:
    enum class State : std::uint8_t {
        handshaking,
        established,  // both ends have proven that they have the key
        // The session has failed in each of the following states.
        no_tls,       // the server has answered the handshake with the HTTP status 400
        busy,         // the server has answered with another HTTP status, such as 503
        other_key,    // the server has refused the client's key
        certificate,  // the server has presented a certificate instead of the key
        broken,       // any other violation of the protocol, or a record that was changed
    };

    // Takes over the object, which is set up as a client or a server. See ClusterTLS.
    explicit TLSSession(ssl_st* ssl);
    ~TLSSession();
    TLSSession(const TLSSession&) = delete;
    TLSSession& operator=(const TLSSession&) = delete;

    State state() const { return state_; }
    bool has_failed() const { return state_ > State::established; }

    // Takes bytes from the peer, and returns the application data in their complete records. A
    // client begins its handshake with a call without bytes. A failed session ignores the bytes.
    std::string decrypt(std::string_view bytes);
    // The handshake messages or the alert that decrypt() has produced for the peer.
    std::string take_output();
    // Returns the records for these bytes, which must be sent in the order of the calls. Returns ""
    // unless the session is established.
    std::string encrypt(std::string_view bytes);

  private:
    struct Free {
        void operator()(ssl_st* ssl) const;
    };

    static int read_input(bio_st* bio, char* buffer, int size);
    static int write_output(bio_st* bio, const char* bytes, int size);

    bool takes_as_http(std::string_view bytes);
    void continue_handshake();
    void read_records(std::string& data);

    const std::unique_ptr<ssl_st, Free> ssl_;
    State state_ = State::handshaking;
    std::string_view input_;  // during decrypt(): the bytes that OpenSSL has not read yet
    std::string output_;
    std::string first_bytes_;  // from a server, up to the length of an HTTP status
};

}  // namespace gavel
