#pragma once

#include <sys/socket.h>

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <nlohmann/json.hpp>
#include <random>
#include <string>
#include <string_view>
#include <vector>

#include "common/http/parser.h"
#include "common/runtime/file_descriptor.h"
#include "evaluation/measurement.h"

struct ssl_ctx_st;
struct ssl_st;

namespace gavel::evaluation {

// The server that is measured, and one thread's connections to it.
class Server {
  public:
    // Resolves "http://host:port" once. With "https://" it accepts any certificate, because the
    // measurement starts its own servers. With `first`, the connections to both servers are
    // handled by the wait() of either. Throws std::exception.
    explicit Server(const std::string& url, const Server* first = nullptr);

    const std::string& authority() const { return authority_; }  // "host:port"
    // Lets connections handle what arrives until then, or until something has arrived.
    void wait(std::int64_t until_ns);

  private:
    friend class Connection;

    FileDescriptor epoll_;
    std::shared_ptr<ssl_ctx_st> tls_;  // null for plain HTTP
    std::string host_;
    std::string authority_;
    sockaddr_storage address_{};
    socklen_t address_bytes_ = 0;
};

// One HTTP connection with one request at a time. It never blocks. Borrows the server.
class Connection {
  public:
    explicit Connection(Server& server) : server_(server) {}
    virtual ~Connection() = default;
    Connection(const Connection&) = delete;
    Connection& operator=(const Connection&) = delete;

    // Connects, anew if it was connected. 0 leaves the size of the receive buffer to the system.
    // Throws std::system_error.
    void open(int receive_buffer_bytes = 0);
    void close();
    // REQUIRES: connected()
    void send(std::string_view request);

    // From now on nothing is read, as by a client that hangs.
    void stop_reading() { reads_ = false; }

    bool connected() const { return connected_; }

  protected:
    // Where arriving bytes go: to on_answer(), unparsed to on_bytes(), or nowhere, without a copy.
    enum class Reading : std::uint8_t { parsed, raw, dropped };

    const Server& server() const { return server_; }
    // From now on arrived_ns() is when the newest bytes came to the socket, by the clock of
    // now_ns(). This process may read them later, and clients on other machines would not wait for
    // it. With HTTPS it is when this process has read them. REQUIRES: open() was called
    void stamp_arrivals();
    std::int64_t arrived_ns() const { return arrived_ns_; }

    virtual void on_connected() = 0;
    // Some bytes of the answer have arrived. It may be complete; the next request may be sent here.
    virtual void on_answer(ResponseParser& answer) = 0;
    virtual Reading reading() const { return Reading::parsed; }
    virtual void on_bytes(std::string_view /*bytes*/) {}
    // The connection is closed. `why` has two or three words.
    virtual void on_failure(const std::string& why) = 0;

  private:
    friend class Server;
    void on_ready(std::uint32_t events);
    // False until the handshake is complete, and if it has failed.
    bool shake_hands();
    ssize_t receive(char* buffer, std::size_t size, int flags);
    ssize_t receive_decrypted(char* buffer, std::size_t size);
    void fail(const std::string& why);

    Server& server_;
    FileDescriptor socket_;
    std::shared_ptr<ssl_st> tls_;  // null for plain HTTP
    ResponseParser answer_;
    bool stamps_arrivals_ = false;
    std::int64_t arrived_ns_ = 0;
    bool connected_ = false;
    bool reads_ = true;
};

// The source of a load's requests.
class Requests {
  public:
    virtual ~Requests() = default;

    // The next request; valid until the next call. Empty when there are no more.
    virtual std::string_view next() = 0;
    virtual std::uint64_t number() const = 0;  // of the next request, from 0
};

// The requests of a load, made from templates such as
//
//   POST /api/auctions/{auction}/bid {"bidder":"bidder{1-1000}","amount":{amount}}
//
// {auction} is the id of the next auction; {amount} is above all that were sent to this auction
// before; {number} counts requests from 0; {LOW-HIGH} is a random number of that range, from the
// same sequence in every run. Other braces mean themselves.
class Workload : public Requests {
  public:
    struct Options {
        std::vector<std::string> templates = {};  // used in turn
        std::vector<std::string> auctions = {};   // ids
        std::size_t at_once = 50;                 // so many auctions get bids at a time
        std::uint64_t fresh_after = 0;  // bids after which the next ones replace them; 0: never
        std::uint64_t first_amount = 2;
        bool lean = false;                      // ask for answers without the auction's bids
        std::vector<std::string> headers = {};  // further ones: "NAME: VALUE"
        std::vector<std::string> callers = {};  // headers of which each request has one, in turn
        bool keys = false;                      // each request has a new Idempotency-Key
    };

    Workload(const std::string& authority, Options options);

    // The next request; valid until the next call. Empty when all auctions have had their bids.
    std::string_view next() override;
    std::uint64_t number() const override { return number_; }

  private:
    struct Part {
        std::string text;   // comes first
        std::string value;  // name of the placeholder; empty for a range, or without one
        std::uint64_t low;
        std::uint64_t high;
    };
    struct Request {
        std::vector<Part> head;  // "METHOD TARGET"
        std::vector<Part> body;  // none: without a body
    };

    static std::vector<Part> parse(std::string text);
    bool append(std::string& text, const std::vector<Part>& parts);

    Options options_;
    std::string fields_;
    std::string key_prefix_;  // differs between runs, which would otherwise repeat their keys
    std::vector<Request> requests_;
    std::string request_;
    std::string body_;
    std::uint64_t number_ = 0;
    std::mt19937_64 random_{1};
};

// Sends a workload and measures the answers. Borrows all it is given.
//
// Closed loop: each connection sends its next request when it has its answer. Open loop: requests
// are due at a fixed rate whether answers come or not. One that finds no free connection waits, and
// its latency counts from when it was due, so a stall shows in all requests that it delays.
class Load {
  public:
    struct Options {
        std::size_t connections = 64;
        double rate = 0;             // requests a second of an open loop; 0: closed loop
        double warmup_s = 0;         // not measured
        double seconds = 0;          // measured; 0: until all requests are answered
        std::uint64_t requests = 0;  // so many at most; 0: no such limit
        double timeout_s = 10;
        std::vector<std::string> observed = {};  // processes whose CPU time is measured
        std::function<bool()> may_send = {};     // further requests wait until it returns true
        std::function<void(std::uint64_t number, std::int64_t due_ns)> on_sent = {};
        std::function<void(std::uint64_t number, int status, const std::string& body)> on_answered =
            {};
        // For each measured request. The status is 0 without an answer.
        std::function<void(int status, std::int64_t latency_ns)> on_measured = {};
    };

    Load(Server& server, Requests& workload, Options options);
    ~Load();

    // Opens all connections, then runs the load to its end. Throws std::runtime_error when they
    // cannot be opened.
    void run();
    // Measured requests by outcome: 2xx and 304 are accepted, 409 is refused, others have failed.
    nlohmann::ordered_json json() const;
    std::uint64_t failed() const { return failed_; }

  private:
    class Channel;

    void connect();
    std::int64_t due_ns() const;
    bool may_send(std::int64_t due_ns) const;
    void send_due();
    void sweep(std::int64_t now);
    void count(const Channel& channel, int status, const std::string& error);

    Server& server_;
    Requests& workload_;
    const Options options_;
    std::vector<std::unique_ptr<Channel>> channels_;
    std::deque<Channel*> idle_;
    std::size_t in_flight_ = 0;
    std::uint64_t sent_ = 0;
    bool workload_ended_ = false;

    std::int64_t start_ns_ = 0;
    std::int64_t measured_from_ns_ = 0;
    std::int64_t measured_to_ns_ = 0;
    std::int64_t last_answer_ns_ = 0;

    std::uint64_t accepted_ = 0;
    std::uint64_t refused_ = 0;
    std::uint64_t failed_ = 0;
    std::uint64_t unanswered_ = 0;  // due in the measured time, and not answered at the end
    std::map<std::string, std::uint64_t> errors_;
    Latencies latencies_;  // of accepted and refused requests
    double cpu_seconds_ = 0;
};

// Creates auctions with so many bids each, at the path that a template such as
// "POST /api/auctions/{auction}/bid" has before "/{auction}". Returns their ids when the server
// shows all of it. Throws std::runtime_error.
std::vector<std::string> create_auctions(Server& server, const std::string& path,
                                         std::uint64_t count, std::uint64_t bids_on_each,
                                         const std::vector<std::string>& headers = {});

}  // namespace gavel::evaluation
