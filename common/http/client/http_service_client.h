#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <unordered_set>
#include <vector>

#include "common/http/client/address_race.h"
#include "common/http/client/name_cache.h"
#include "common/http/client/service_client.h"
#include "common/http/output_queue.h"
#include "common/http/parser.h"
#include "common/http/tls/cluster_tls.h"
#include "common/http/url.h"
#include "common/runtime/deadlines.h"
#include "common/runtime/event_loop.h"
#include "common/runtime/file_descriptor.h"
#include "common/runtime/lifetime.h"

namespace gavel {

// One connection to a service. Sends one request after the other.
// Loop thread only; owned by its HTTPServiceClient.
class ClientConnection : public IOHandler, public std::enable_shared_from_this<ClientConnection> {
  public:
    struct Exchange : ServiceResult {
        bool was_sent = false;  // after a failure: the service may have received the request
        // If the TLS handshake has failed: how. Nothing of the request was sent.
        std::optional<TLSSession::State> handshake_failure;
    };
    using Answered = std::function<void(Exchange)>;
    // Called when the connection is idle, or closed if it is not reusable.
    using Released = std::function<void(const std::shared_ptr<ClientConnection>&, bool reusable)>;

    ClientConnection(EventLoop& loop, Released released);
    ~ClientConnection() override;

    // Starts to connect to the port of `url`, at the first of the addresses that accepts.
    // exchange() may be called immediately. `tls` is borrowed; null: the connection is plain.
    void connect(NameCache::Addresses addresses, const ServiceURL& url, ClusterTLS* tls = nullptr);
    // Starts to connect without TLS to the peer that has refused the key of `failed`.
    void connect_as_stranger(const ClientConnection& failed);
    // True after connect_as_stranger(). No request on this connection may contain the secret.
    bool is_stranger() const { return is_stranger_; }
    // Sends a request. Releases the connection and calls `answered`, once. `takes_stream`: see
    // ServiceRequest.
    void exchange(std::string bytes, bool head_request, bool takes_stream, Answered answered);
    // Closes the connection without calling `answered`.
    void abort();

    const ResolvedAddress& address() const { return address_; }
    bool is_connecting() const { return state_ == State::connecting; }
    std::int64_t idle_since_us() const { return idle_since_us_; }

    void on_io(std::uint32_t events) override;

  private:
    enum class State : std::uint8_t {
        connecting,
        handshaking,
        idle,
        exchanging,
        streaming,
        closed
    };

    // With `offered_tls`, the address that accepts decides whether there is a handshake.
    void open_socket(NameCache::Addresses addresses, ClusterTLS* offered_tls);
    void connected(ClusterTLS* offered_tls);
    void continue_handshake(std::string_view bytes);
    void send_request();
    void flush();
    void receive();
    void take_records(std::string_view bytes);
    void take(std::string_view bytes);
    void finish_exchange(bool reusable);
    void begin_stream();
    void feed_stream(const std::shared_ptr<StreamSink>& sink);
    void pass_on();
    void end_stream();
    void keep_after_stream();
    void fail(ServiceFailure failure);
    void release(bool reusable);
    void close_socket();
    void watch();

    EventLoop& loop_;
    Released released_;
    FileDescriptor socket_;
    IOWatch watch_;
    State state_ = State::closed;
    std::unique_ptr<AddressRace> race_;  // while it connects
    TimerId handshake_timer_;

    ResolvedAddress address_;
    ServiceURL url_;
    ClusterTLS* tls_ = nullptr;            // null for an address of this machine
    std::unique_ptr<TLSSession> session_;  // null: the connection is plain
    std::shared_ptr<void> plain_note_;
    bool is_stranger_ = false;

    std::string request_;  // until the connection is ready for it
    OutputQueue output_;
    ResponseParser parser_;
    Answered answered_;
    bool takes_stream_ = false;
    bool sent_any_ = false;
    std::int64_t idle_since_us_ = 0;

    std::shared_ptr<StreamSink> sink_;  // the reader of a stream
    bool paused_ = false;               // the reader is slow, or there is none yet
    bool has_end_ = false;              // see Response
    // The callbacks of a stream do nothing once this has grown: the connection serves others then.
    std::uint64_t completed_streams_ = 0;
};

// Sends requests to a service over HTTP/1.1, with a pool of persistent connections. Borrows the
// cache of names.
//
// If a persistent connection fails, because the service may have closed it while it was idle, the
// request is sent a second time over a new connection. This requires that nothing of it was sent,
// or that it is `idempotent`; the second one has repeat_header. Loop thread only.
//
// With `tls`, which is borrowed, each new connection to another machine begins with a handshake,
// unless the mode is `off`. The mode `prefer` connects again without TLS if the server has none.
// OtherSecret::falls_back does so if the server has no TLS or another key, but withholds the
// secret. After any other failed handshake the caller gets a response from failed_handshake.h.
class HTTPServiceClient : public ServiceClient {
  public:
    HTTPServiceClient(EventLoop& loop, NameCache& names, ServiceURL url, ClusterTLS* tls = nullptr);
    ~HTTPServiceClient() override;
    HTTPServiceClient(const HTTPServiceClient&) = delete;
    HTTPServiceClient& operator=(const HTTPServiceClient&) = delete;

    void send(ServiceRequest request, Callback callback) override;

  private:
    struct Call : PendingCall, std::enable_shared_from_this<Call> {
        Call(HTTPServiceClient& owner, ServiceRequest sent, Callback callback)
            : PendingCall(owner.deadlines_, sent.timeout_ms, std::move(callback)),
              client(owner),
              request(std::move(sent)) {}
        void passed() override { client.time_out(shared_from_this()); }

        HTTPServiceClient& client;  // owns all calls that are not finished
        ServiceRequest request;
        std::shared_ptr<ClientConnection> connection;  // null while it waits for one
        bool retried = false;
        bool was_sent = false;  // by the first try
    };
    using CallPointer = std::shared_ptr<Call>;

    void time_out(const CallPointer& call);
    // `addresses`: for new connections; none: ask the cache.
    void start_waiting(NameCache::Addresses addresses = {});
    std::shared_ptr<ClientConnection> add_connection();
    void send_over(const CallPointer& call, const std::shared_ptr<ClientConnection>& connection,
                   bool is_reused);
    void resolve();
    void resolved(const NameCache::Addresses& addresses);
    void released(const std::shared_ptr<ClientConnection>& connection, bool reusable);
    void answered(const CallPointer& call, ClientConnection::Exchange exchange, bool is_reused);
    void repeat_as_stranger(const CallPointer& call, const ClientConnection& failed);
    void report_failed_handshake(const CallPointer& call, TLSSession::State failure,
                                 const ResolvedAddress& address);
    void send_notice(const ServiceRequest& notice, const ResolvedAddress& address);
    void leave_pool(const std::shared_ptr<ClientConnection>& connection);
    static void finish(const CallPointer& call, ServiceResult result);
    void close_idle();

    EventLoop& loop_;
    std::shared_ptr<Deadlines> deadlines_ = std::make_shared<Deadlines>(loop_);
    NameCache& names_;
    const ServiceURL url_;
    const bool has_public_name_;  // so its requests need process_header
    ClusterTLS* const tls_;

    std::vector<std::shared_ptr<ClientConnection>> idle_;  // the most recently used one is last
    std::unordered_set<std::shared_ptr<ClientConnection>> pool_;  // idle or in use
    // Connections with a stream are not in the pool. Their number is limited by the streams'
    // readers.
    std::unordered_set<std::shared_ptr<ClientConnection>> streams_;
    std::deque<CallPointer> waiting_;           // for a connection
    std::shared_ptr<ClientConnection> notice_;  // of the last plain notice
    std::int64_t noticed_us_ = 0;

    bool resolving_ = false;

    TimerId idle_timer_;
    Lifetime lifetime_;
};

}  // namespace gavel
