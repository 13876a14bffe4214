#pragma once

#include <any>
#include <concepts>
#include <cstdint>
#include <functional>
#include <memory>
#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>
#include <typeinfo>
#include <utility>

#include "common/http/headers.h"

namespace gavel {

// "OK" for 200 and so on; "Status" for an unknown one.
const char* reason_phrase(int status);

// The reader of a streaming response. Loop thread only.
class StreamSink {
  public:
    virtual ~StreamSink() = default;

    // Sends the bytes, or queues them while the reader is slow. The text is shared, not copied.
    // Ignored once the stream is closed.
    virtual void write(std::shared_ptr<const std::string> bytes) = 0;
    // Bytes that the reader has not taken yet. The writer must keep this bounded.
    virtual std::size_t queued_bytes() const = 0;
    // Ends the stream after the queued bytes, or at once when `discard` is set.
    virtual void close(bool discard = false) = 0;

    // `callback` is called whenever the queue has become empty. Never called from within write().
    virtual void on_drain(std::function<void()> callback) = 0;
    // `callback` is called once, when the reader has disconnected or close() has finished, and is
    // the last call.
    virtual void on_close(std::function<void()> callback) = 0;
};

// The response of a handler: a status, headers, and either a complete body or a stream.
struct Response {
    int status = 200;
    Headers headers;
    std::string body;
    // When set, the response is a stream: called once with the sink after the head was sent.
    std::function<void(std::shared_ptr<StreamSink>)> stream;
    // The stream is a long body, sent in chunks: its reader can distinguish a complete one from one
    // that was broken off. Else it is an event stream, which lasts as long as its connection.
    bool has_end = false;
    // A refusal that is right only if the node has the newest state (AnsweredBy::leader).
    bool may_be_outdated = false;
    // In place of the body, if the request takes_value(): the content as the type that the route
    // names.
    std::any value;
};

// Appends "HTTP/1.1 404 Not Found".
void append_status_line(std::string& out, int status);

// How a response's body ends, and whether its connection stays open.
struct HeadOptions {
    bool keep_alive = true;
    bool http_1_0 = false;
    std::string_view request_id;
    bool chunked = false;      // RFC 9112, section 7.1
    std::int64_t unix_us = 0;  // the current time
};

// Appends the status line and the headers of a response, with the empty line behind them. Adds
// Date, Content-Type (JSON unless the response has one), Content-Length (except for streams),
// X-Request-Id, and, unless the response has them, Gavel-Time and the error_header of its status.
void append_response_head(std::string& out, const Response& response, const HeadOptions& options);

// In every error response: its code, which programs can compare. Texts may change, codes do not.
inline constexpr const char* error_header = "Gavel-Error";

// The status of an error with its code. A status alone has a general code: 404 has "not_found".
//
//     throw HTTPError(404, "auction not found");
//     throw HTTPError({409, "over_limit"}, "This bid exceeds your limit");
//
// The code is also in the body, {"error": text, "code": code}, except in the errors that the
// recorded contract has (tests/contract/examples.json): those keep their bodies. They are all
// errors with the general code of 400, 404, 405 or 409, and those made by in_header_only().
struct ErrorStatus {
    ErrorStatus(int general);
    // `specific` must be a literal.
    ErrorStatus(int number, const char* specific) : status(number), code(specific) {}
    static ErrorStatus in_header_only(int number, const char* specific) {
        ErrorStatus error(number, specific);
        error.is_in_body = false;
        return error;
    }

    int status;
    const char* code;
    bool is_in_body = true;
};

// An error that a client may read: thrown where the reason is known, and turned into a response
// once, by JSONRequestHandler or Middleware. The message must contain nothing internal.
class HTTPError : public std::runtime_error {
  public:
    HTTPError(ErrorStatus status, const std::string& message, Headers headers = {})
        : std::runtime_error(message), status_(status), headers_(std::move(headers)) {}
    // Another service's refusal, which the client receives with its status, headers and body.
    explicit HTTPError(Response refusal);

    int status() const { return status_.status; }
    const ErrorStatus& status_and_code() const { return status_; }
    const Headers& headers() const { return headers_; }
    // Null unless the error is another service's refusal.
    const Response* refusal() const { return refusal_.get(); }

  private:
    ErrorStatus status_;
    Headers headers_;
    std::shared_ptr<const Response> refusal_;
};

inline HTTPError bad_request(const std::string& message) {
    return {400, message};
}

// Names the authentication scheme, as a 401 must (RFC 9110, section 15.5.2).
inline HTTPError unauthorized(const std::string& message, ErrorStatus status = 401) {
    return {status, message, {{"WWW-Authenticate", "Bearer"}}};
}

// A response with a JSON object as its body.
struct JSONResponse : Response {
    JSONResponse(int status, const nlohmann::json& object);

    // For a body that is JSON text already.
    static JSONResponse rendered(int status, std::string text);
    // {"error": message}, with the code in error_header, and perhaps in the body
    static JSONResponse error(ErrorStatus status, std::string_view message);
    static JSONResponse error(const HTTPError& error);
    // 503 with Retry-After: the request had no effect, and the client should repeat it later.
    static JSONResponse unavailable(std::string_view message, int retry_after_seconds = 1);

  private:
    JSONResponse() = default;
};

// Server-sent events. `start` is called with the open sink.
struct StreamingResponse : Response {
    explicit StreamingResponse(std::function<void(std::shared_ptr<StreamSink>)> start);

    // Ends at once, and the browser connects again after this time. After any status but 200 it
    // would give up for good (HTML Standard, section 9.2.3).
    static StreamingResponse later(std::int64_t retry_ms);
};

// The line of an event stream that sets how long a browser waits before it connects again.
std::shared_ptr<const std::string> retry_line(std::int64_t retry_ms);

// Sends the response to one request, immediately or later, on the loop's thread. If all copies are
// destroyed without a response, that is a defect: an error is logged, and the client gets 500, so
// that no request is left hanging. So a Responder that wraps another one must get every response,
// also that of a success.
class Responder {
  public:
    // `deliver` takes the Response. It is called once and then destroyed.
    template <std::invocable<Response> Deliver>
    explicit Responder(Deliver deliver)
        : delivery_(std::make_shared<DeliveryBy<Deliver>>(std::move(deliver))) {}

    // Ignored after the first call.
    void operator()(Response response) const { delivery_->send(std::move(response)); }
    bool answered() const { return delivery_->sent(); }

    // For the end of the process, which destroys unfinished requests: from now on they are not
    // logged.
    static void expect_drops();

  private:
    // Logs the error, and returns the response. The name of a lambda's type tells where it is from.
    static Response dropped(const std::type_info& deliver);

    class Delivery {
      public:
        Delivery() = default;
        virtual ~Delivery() = default;
        Delivery(const Delivery&) = delete;
        Delivery& operator=(const Delivery&) = delete;
        virtual void send(Response&& response) = 0;
        virtual bool sent() const = 0;
    };

    template <class Deliver>
    class DeliveryBy : public Delivery {
      public:
        explicit DeliveryBy(Deliver&& deliver) : deliver_(std::move(deliver)) {}
        ~DeliveryBy() override {
            if (deliver_) send(dropped(typeid(Deliver)));
        }
        void send(Response&& response) override {
            if (!deliver_) return;
            // Reset first: deliver() may call this again.
            Deliver deliver = std::move(*deliver_);
            deliver_.reset();
            deliver(std::move(response));
        }
        bool sent() const override { return !deliver_; }

      private:
        std::optional<Deliver> deliver_;
    };

    std::shared_ptr<Delivery> delivery_;
};

// True when the client has the current representation (RFC 9110, section 13.1.2). `etag` includes
// its quotes.
inline bool has_current(const Headers& headers, const std::string& etag) {
    return headers.has_token("If-None-Match", etag) ||
           headers.has_token("If-None-Match", "W/" + etag) ||
           headers.has_token("If-None-Match", "*");
}

// 304: the client has the current representation.
inline Response not_modified() {
    Response response;
    response.status = 304;
    return response;
}

// 204: the request succeeded, and there is nothing to return.
inline Response no_content() {
    Response response;
    response.status = 204;
    return response;
}

// The client names this media type in `Accept`. Ranges like */* do not count.
bool accepts(const Headers& request_headers, std::string_view media_type);
// The client asks for problem details (RFC 9457).
inline bool wants_problem(const Headers& request_headers) {
    return accepts(request_headers, "application/problem+json");
}

// 204 to an OPTIONS request (RFC 9110, section 9.3.7), for a path with these other methods.
inline Response allowed_methods(const std::string& others) {
    Response response = no_content();
    response.headers.set("Allow", others + ", OPTIONS");
    return response;
}

// Converts an error response, `{"error": text}` or `{"ok": false, "message": text}`, to problem
// details: type, title, status, detail, code, the request's id, the server's time in Unix seconds,
// and all other members of the response. Leaves any other response unchanged.
void make_problem(Response& response, const std::string& request_id, std::int64_t unix_us);

}  // namespace gavel
