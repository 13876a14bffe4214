#include "common/logging/logging.h"

#include <spdlog/pattern_formatter.h>
#include <spdlog/sinks/base_sink.h>
#include <spdlog/spdlog.h>

#include <chrono>
#include <cstdio>
#include <map>
#include <mutex>
#include <stdexcept>
#include <utility>

#include "common/base/json_text.h"

namespace gavel {
namespace {

constexpr std::size_t output_buffer_bytes = 64 * 1024;
constexpr auto text_pattern = "%Y-%m-%dT%H:%M:%S.%eZ %^%l%$ [%n] %v";

thread_local const LoggedRequest* logged_request = nullptr;

void append_member(std::string& line, const char* name, std::string_view value) {
    line += line.empty() ? "{\"" : ",\"";
    line += name;
    line += "\":";
    append_json_string(line, value);
}

void append_request(std::string& line, const LoggedRequest& request) {
    for (const auto& [name, value] :
         {std::pair("request_id", request.request_id), std::pair("method", request.method),
          std::pair("path", request.path), std::pair("client", request.client),
          std::pair("transaction", request.transaction)}) {
        if (!value.empty()) append_member(line, name, value);
    }
    if (request.log_index != 0) line += ",\"log_index\":" + std::to_string(request.log_index);
    if (request.status == 0) return;
    line += ",\"status\":" + std::to_string(request.status) + ",\"duration_ms\":";
    append_decimal(line, static_cast<std::uint64_t>(request.duration_us), 3);
}

// Writes a JSON object per line. spdlog's patterns cannot escape strings.
class JSONFormatter : public spdlog::formatter {
  public:
    void format(const spdlog::details::log_msg& message, spdlog::memory_buf_t& out) override {
        spdlog::memory_buf_t time;
        time_.format(message, time);
        std::string line;
        const auto append = [&line](const char* name, const auto& text) {
            append_member(line, name, {text.data(), text.size()});
        };
        append("time", time);
        append("level", spdlog::level::to_string_view(message.level));
        append("service", message.logger_name);
        append("message", message.payload);
        if (logged_request != nullptr) append_request(line, *logged_request);
        line += "}\n";
        out.append(line.data(), line.data() + line.size());
    }

    std::unique_ptr<spdlog::formatter> clone() const override {
        return std::make_unique<JSONFormatter>();
    }

  private:
    spdlog::pattern_formatter time_{"%Y-%m-%dT%H:%M:%S.%eZ", spdlog::pattern_time_type::utc, ""};
};

// Writes to standard output and buffers lines until flush(), since each write wakes the process
// that collects the log. spdlog's ostream_sink would stop for ever after a failed write.
class OutputSink : public spdlog::sinks::base_sink<std::mutex> {
  protected:
    void sink_it_(const spdlog::details::log_msg& message) override {
        spdlog::memory_buf_t line;
        formatter_->format(message, line);
        std::fwrite(line.data(), 1, line.size(), stdout);
    }
    void flush_() override { std::fflush(stdout); }
};

// All loggers share one sink, so that lines of several services never mix.
spdlog::sink_ptr shared_sink() {
    static const auto sink = [] {
        std::setvbuf(stdout, nullptr, _IOFBF, output_buffer_bytes);
        return std::make_shared<OutputSink>();
    }();
    return sink;
}

// Lines of the level `flush_on` and above are written at once, after the buffered ones.
const Logger* make_logger(const std::string& name, spdlog::level::level_enum flush_on) {
    static std::mutex mutex;
    static std::map<std::string, Logger> loggers;
    const std::lock_guard lock(mutex);
    if (const auto found = loggers.find(name); found != loggers.end()) return &found->second;
    auto logger = std::make_shared<spdlog::logger>(name, shared_sink());
    logger->set_level(spdlog::get_level());
    logger->flush_on(flush_on);
    spdlog::register_logger(logger);
    return &loggers.try_emplace(name, std::move(logger)).first->second;
}

spdlog::level::level_enum spdlog_level(LogLevel level) {
    switch (level) {
        case LogLevel::debug: return spdlog::level::debug;
        case LogLevel::info: return spdlog::level::info;
        case LogLevel::warn: return spdlog::level::warn;
        case LogLevel::error: return spdlog::level::err;
        case LogLevel::critical: break;
    }
    return spdlog::level::critical;
}

}  // namespace

Logger::Logger(std::shared_ptr<spdlog::logger> output) : output_(std::move(output)) {}

bool Logger::should_log(LogLevel level) const {
    return output_->should_log(spdlog_level(level));
}

void Logger::write(LogLevel level, fmt::string_view format, fmt::format_args values) const {
    if (!should_log(level)) return;
    const std::string text = fmt::vformat(format, values);
    output_->log(spdlog_level(level), spdlog::string_view_t(text));
}

void configure_logging(const LogSettings& settings) {
    if (settings.json) {
        shared_sink()->set_formatter(std::make_unique<JSONFormatter>());
    } else {
        shared_sink()->set_formatter(std::make_unique<spdlog::pattern_formatter>(
            text_pattern, spdlog::pattern_time_type::utc));
    }
    const auto level = spdlog::level::from_str(settings.level);
    if (level == spdlog::level::off && settings.level != "off") {
        throw std::invalid_argument(
            "LOG_LEVEL must be trace, debug, info, warning, error, "
            "critical or off, not \"" +
            settings.level + "\"");
    }
    spdlog::set_level(level);
}

void write_logs_regularly() {
    spdlog::flush_every(std::chrono::seconds(1));
}

const Logger* service_logger(const std::string& service) {
    return make_logger(service, spdlog::level::info);
}

const Logger* message_logger(const std::string& protocol) {
    return make_logger(protocol, spdlog::level::warn);
}

void log_request(const Logger& logger, LogLevel level, const LoggedRequest& request) {
    std::string details;
    if (request.log_index != 0) details += ", log index " + std::to_string(request.log_index);
    if (!request.transaction.empty()) (details += ", transaction ") += request.transaction;
    const RequestLogScope scope(request);
    logger.log(level, "request {} {} {} -> {} in {} us{}",
               request.request_id.empty() ? "-" : request.request_id, request.method, request.path,
               request.status, request.duration_us, details);
}

RequestLogScope::RequestLogScope(const LoggedRequest& request)
    : outer_(std::exchange(logged_request, &request)) {}

RequestLogScope::~RequestLogScope() {
    logged_request = outer_;
}

}  // namespace gavel
