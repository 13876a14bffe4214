#pragma once

#include <fmt/core.h>

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

namespace spdlog {
class logger;
}

namespace gavel {

// `level` is "trace", "debug", "info", "warning", "error", "critical" or "off". With `json`, each
// line is a JSON object.
struct LogSettings {
    std::string level = "info";
    bool json = false;
};

// Sets the format and the level of all loggers. The runner calls it once, before any service
// starts. Throws std::invalid_argument for an unknown level, after it has set the format.
void configure_logging(const LogSettings& settings);

// From now on buffered lines are written every second. Starts a thread: call it when signals are
// blocked.
void write_logs_regularly();

enum class LogLevel { debug, info, warn, error, critical };

// Writes lines through spdlog. The compiler checks each format against its values, but only
// logging.cpp compiles the formatting: spdlog's own templates put all of fmt into every caller.
class Logger {
  public:
    explicit Logger(std::shared_ptr<spdlog::logger> output);

    bool should_log(LogLevel level) const;

    template <class... T>
    void log(LogLevel level, fmt::format_string<const T&...> format, const T&... values) const {
        write(level, format, fmt::make_format_args(values...));
    }
    template <class... T>
    void info(fmt::format_string<const T&...> format, const T&... values) const {
        log(LogLevel::info, format, values...);
    }
    template <class... T>
    void warn(fmt::format_string<const T&...> format, const T&... values) const {
        log(LogLevel::warn, format, values...);
    }
    template <class... T>
    void error(fmt::format_string<const T&...> format, const T&... values) const {
        log(LogLevel::error, format, values...);
    }
    template <class... T>
    void critical(fmt::format_string<const T&...> format, const T&... values) const {
        log(LogLevel::critical, format, values...);
    }

  private:
    void write(LogLevel level, fmt::string_view format, fmt::format_args values) const;

    const std::shared_ptr<spdlog::logger> output_;
};

// The logger of a service, whose name is in each line. It lives as long as the process. Any thread.
const Logger* service_logger(const std::string& service);
// The logger of a protocol that logs each of its messages. Its lines below `warning` are buffered
// until another logger writes a line, to save system calls. Any thread.
const Logger* message_logger(const std::string& protocol);

// A request that log lines are about. In the JSON format its members are fields of these lines,
// except empty ones. `path` has no query, because people put secrets there.
struct LoggedRequest {
    std::string_view request_id;
    std::string_view method;
    std::string_view path;
    std::string_view client;
    int status = 0;  // 0: not answered yet
    std::int64_t duration_us = 0;
    // Known only for a traced request.
    std::uint64_t log_index = 0;
    std::string_view transaction = {};
};

// Logs an answered request: "request ID POST /path -> 200 in 1312 us, log index 7".
void log_request(const Logger& logger, LogLevel level, const LoggedRequest& request);

// As long as it exists, the lines of this thread are about the request. Borrows the request.
class RequestLogScope {
  public:
    explicit RequestLogScope(const LoggedRequest& request);
    ~RequestLogScope();
    RequestLogScope(const RequestLogScope&) = delete;
    RequestLogScope& operator=(const RequestLogScope&) = delete;

  private:
    const LoggedRequest* const outer_;
};

}  // namespace gavel
