#include "common/http/tracing/trace.h"

#include <algorithm>

#include "common/base/json_text.h"
#include "common/base/text.h"
#include "common/http/tracing/limits.h"

namespace gavel {
namespace {

constexpr const char* trace_index_header = "Gavel-Trace-Index";
constexpr const char* trace_transaction_header = "Gavel-Trace-Transaction";
constexpr std::string_view timing_separator = ", ";

std::string timing_entry(std::string_view name, std::int64_t duration_us) {
    std::string entry = std::string(name) + ";dur=";
    append_decimal(entry, static_cast<std::uint64_t>(duration_us), 3);  // milliseconds
    return entry;
}

}  // namespace

Trace::Trace(const Scheduler& clock, const JSONRequestHandler& service, const JSONRequest& request)
    : clock_(clock),
      began_us_(clock.now_us()),
      logger_(service.request_logger()),
      service_(service.service()),
      request_id_(request.request_id()),
      method_(request.method()),
      path_(request.path()) {}

void Trace::add(std::string_view name, std::int64_t duration_us) {
    append(timing_entry(name, duration_us));
}

void Trace::append(std::string_view entries) {
    if (is_truncated_) return;
    (entries_ += timing_separator) += entries;
    if (entries_.size() <= limits::max_timing_bytes) return;
    entries_.resize(entries_.rfind(timing_separator, limits::max_timing_bytes));
    (entries_ += timing_separator) += "truncated";
    is_truncated_ = true;
}

void Trace::note_index(std::uint64_t index) {
    index_ = std::max(index_, index);
}

void Trace::take_from(Headers& response) {
    if (const auto entries = response.find(timing_header)) append(*entries);
    if (const auto id = response.find(trace_transaction_header)) transaction_ = *id;
    if (const auto index = response.find(trace_index_header)) {
        note_index(parse_number<std::uint64_t>(*index).value_or(0));
    }
    for (const char* name : {timing_header, trace_transaction_header, trace_index_header}) {
        response.remove(name);
    }
}

void Trace::finish(Response& response) {
    is_finished_ = true;
    Headers& headers = response.headers;
    headers.set(timing_header, timing_entry(service_, clock_.now_us() - began_us_) + entries_);
    if (index_ != 0) headers.set(trace_index_header, std::to_string(index_));
    if (!transaction_.empty()) headers.set(trace_transaction_header, transaction_);
    // Otherwise a shared cache could show the measurements to other clients.
    if (!headers.has_token("Cache-Control", "no-store")) headers.add("Cache-Control", "no-store");
    log(LogLevel::info, response.status);
}

void Trace::log(LogLevel level, int status) const {
    log_request(logger_, level,
                {.request_id = request_id_,
                 .method = method_,
                 .path = path_,
                 .client = {},
                 .status = status,
                 .duration_us = clock_.now_us() - began_us_,
                 .log_index = index_,
                 .transaction = transaction_});
}

void attach_trace(std::shared_ptr<Trace> trace, JSONRequest& request, Responder& respond) {
    request.set_trace(trace);
    respond = Responder([trace = std::move(trace), next = respond](Response response) {
        trace->finish(response);
        next(std::move(response));
    });
}

void handle_and_log(const Scheduler& clock, const JSONRequestHandler& service, bool is_traced,
                    JSONRequest&& request, Responder&& respond) {
    if (is_traced) {
        attach_trace(std::make_shared<Trace>(clock, service, request), request, respond);
    } else if (service.request_logger().should_log(LogLevel::debug)) {
        respond = Responder([work = std::make_shared<Trace>(clock, service, request),
                             next = respond](Response response) {
            // A real 500 is logged as an error where it arises. The end of the process also gives
            // this status to the long polls that it destroys, and that is no failure.
            if (response.status != 500) work->log(LogLevel::debug, response.status);
            next(std::move(response));
        });
    }
    service.handle(std::move(request), std::move(respond));
}

}  // namespace gavel
