#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "common/http/json_request_handler.h"
#include "common/logging/logging.h"
#include "common/runtime/scheduler.h"

// Following one request through the services (docs/operators/monitoring.md).
//
// A client asks for a trace with trace_header. If the gateway finds that the caller is an operator,
// it attaches a Trace to the request. Each call that follows from such a request gets the header,
// and the called service attaches a Trace of its own, because it trusts other services. The header
// of a client is never copied beyond the gateway. The measurements return in response headers.

namespace gavel {

inline constexpr const char* trace_header = "Gavel-Trace";
inline constexpr const char* timing_header = "Server-Timing";  // https://w3.org/TR/server-timing

inline bool asks_for_trace(const JSONRequest& request) {
    return request.header(trace_header) == "1";
}

// The work of one service on one request. Its time begins with the construction. Loop thread only.
// Borrows the clock.
class Trace {
  public:
    Trace(const Scheduler& clock, const JSONRequestHandler& service, const JSONRequest& request);

    // Adds an entry to Server-Timing. REQUIRES: is_token(name)
    void add(std::string_view name, std::int64_t duration_us);
    // The log entry that the request has written. If it has written several, the last one counts.
    void note_index(std::uint64_t index);
    void note_transaction(std::string id) { transaction_ = std::move(id); }
    // Moves the measurements of a called service out of the headers of its response.
    void take_from(Headers& response);

    // Adds all measurements to the response, and logs the request at the level `info`.
    void finish(Response& response);
    bool is_finished() const { return is_finished_; }
    void log(LogLevel level, int status) const;

  private:
    void append(std::string_view entries);

    const Scheduler& clock_;
    const std::int64_t began_us_;
    const Logger& logger_;
    const std::string service_;
    const std::string request_id_;
    const std::string method_;
    const std::string path_;
    std::string entries_;  // each one follows a separator
    std::uint64_t index_ = 0;
    std::string transaction_;
    bool is_truncated_ = false;
    bool is_finished_ = false;
};

// Attaches the trace to the request, and wraps `respond` so that the response finishes the trace.
void attach_trace(std::shared_ptr<Trace> trace, JSONRequest& request, Responder& respond);

// Passes a request to a service without the Middleware of a port, as in a batch or within a
// process. So the request gets its log line here: that of its trace, or else one at `debug`.
void handle_and_log(const Scheduler& clock, const JSONRequestHandler& service, bool is_traced,
                    JSONRequest&& request, Responder&& respond);

}  // namespace gavel
