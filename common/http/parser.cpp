#include "common/http/parser.h"

#include <algorithm>
#include <charconv>
#include <limits>

#include "common/base/text.h"
#include "common/limits.h"

namespace gavel {

std::size_t HeadBuffer::feed(std::string_view bytes) {
    if (part_.empty()) {
        const auto end = bytes.substr(0, max_bytes_ + 1).find(head_end);
        if (end != std::string_view::npos) {
            head_ = bytes.substr(0, end + head_end.size());
            return head_.size();
        }
    }
    const std::size_t before = part_.size();
    part_.append(bytes.substr(0, max_bytes_ + 1 - std::min(before, max_bytes_)));
    const auto end = part_.find(head_end, std::max(before, head_end.size()) - head_end.size());
    if (end != std::string::npos) {
        part_.resize(end + head_end.size());
        head_ = part_;
    }
    return part_.size() - before;
}

std::size_t ChunkedDecoder::feed(std::string_view bytes, std::string& out) {
    std::size_t taken = 0;
    while (taken < bytes.size() && state_ < State::done) {
        if (state_ == State::data) {
            const auto count = static_cast<std::size_t>(
                std::min<std::uint64_t>(chunk_left_bytes_, bytes.size() - taken));
            out.append(bytes, taken, count);
            taken += count;
            chunk_left_bytes_ -= count;
            if (chunk_left_bytes_ == 0) state_ = State::data_end;
            continue;
        }
        const char c = bytes[taken++];
        if (++overhead_bytes_ > max_body_bytes_ + limits::max_head_bytes ||
            line_.size() > limits::max_head_bytes) {
            state_ = State::too_large;
        } else if (c != '\n') {
            line_ += c;
        } else if (line_.empty() || line_.back() != '\r') {
            state_ = State::malformed;  // a bare LF
        } else {
            line_.pop_back();
            // A proxy may take a bare CR in an extension or a trailer for the end of the line.
            if (!is_field_value(line_)) state_ = State::malformed;
            take_line();
            line_.clear();
        }
    }
    return taken;
}

void ChunkedDecoder::take_line() {
    switch (state_) {
        case State::size: {
            std::string_view digits = std::string_view(line_).substr(0, line_.find(';'));
            digits = digits.substr(0, digits.find_last_not_of(" \t") + 1);
            const char* const end = digits.data() + digits.size();
            const auto [rest, error] = std::from_chars(digits.data(), end, chunk_left_bytes_, 16);
            if (error == std::errc::result_out_of_range) {
                state_ = State::too_large;
            } else if (error != std::errc() || rest != end) {
                state_ = State::malformed;
            } else if (chunk_left_bytes_ > max_body_bytes_ - body_bytes_) {
                state_ = State::too_large;
            } else {
                body_bytes_ += static_cast<std::size_t>(chunk_left_bytes_);
                state_ = chunk_left_bytes_ == 0 ? State::trailer : State::data;
            }
            return;
        }
        case State::data_end: state_ = line_.empty() ? State::size : State::malformed; return;
        case State::trailer:
            if (line_.empty()) state_ = State::done;
            return;
        default: return;
    }
}

namespace {

// True when a line ends in LF alone (RFC 9112, section 2.2). Searches from position `from` on.
bool has_bare_line_feed(std::string_view head, std::size_t from) {
    for (auto at = head.find('\n', from); at != std::string_view::npos;
         at = head.find('\n', at + 1)) {
        if (at == 0 || head[at - 1] != '\r') return true;
    }
    return false;
}

}  // namespace

void RequestParser::fail(int status, const std::string& message) {
    state_ = State::failed;
    error_.emplace(status, message);
}

std::size_t RequestParser::feed(std::string_view bytes) {
    std::size_t taken = 0;
    if (state_ == State::head) taken += feed_head(bytes);
    if (state_ == State::body) taken += feed_body(bytes.substr(taken));
    return taken;
}

std::size_t RequestParser::feed_head(std::string_view bytes) {
    std::size_t skipped = 0;
    const std::size_t before = head_.part().size();
    if (before == 0) {
        // Empty lines before a request are ignored (RFC 9112, section 2.2).
        skipped = std::min(bytes.find_first_not_of("\r\n"), bytes.size());
        skipped_bytes_ += skipped;
        if (skipped_bytes_ > limits::max_empty_line_bytes) {
            fail(400, "too many empty lines stand before a request");
            return skipped;
        }
    }
    const std::size_t taken = skipped + head_.feed(bytes.substr(skipped));
    if (!head_.head().empty()) {
        parse_head(head_.head());
    } else if (has_bare_line_feed(head_.part(), before)) {
        // The client may believe that its request is complete, so do not wait for more.
        fail(400, "request header has a bare line break");
    } else if (head_.too_large()) {
        const bool in_target = head_.part().find('\n') == std::string::npos;
        fail(in_target ? 414 : 431,
             in_target ? "request target is too long" : "request header is too large");
    }
    return taken;
}

void RequestParser::parse_head(std::string_view head) {
    std::string_view rest = head;
    bool first = true;
    while (state_ == State::head) {
        const auto end = rest.find('\r');  // the head ends with an empty line
        const std::string_view line = rest.substr(0, end);
        // parse_field() refuses a line feed within a header line.
        const bool is_bare = rest[end + 1] != '\n' || (first && line.find('\n') != line.npos);
        rest.remove_prefix(end + 2);
        if (is_bare) {
            fail(400, "request header has a bare line break");
            return;
        }
        if (first) {
            if (!parse_request_line(line)) return;
            first = false;
        } else if (line.empty()) {
            choose_framing();
            return;
        } else if (!parse_field(line)) {
            return;
        }
    }
}

bool RequestParser::parse_request_line(std::string_view line) {
    const auto first_space = line.find(' ');
    const auto last_space = line.rfind(' ');
    if (first_space == std::string_view::npos || first_space == last_space) {
        fail(400, "request line is malformed");
        return false;
    }
    const std::string_view method = line.substr(0, first_space);
    std::string_view target = line.substr(first_space + 1, last_space - first_space - 1);
    const std::string_view version = line.substr(last_space + 1);
    if (!is_token(method) || method.size() > limits::max_method_bytes) {
        fail(400, "request method is malformed");
        return false;
    }
    if (version != "HTTP/1.1" && version != "HTTP/1.0") {
        const bool http = version.starts_with("HTTP/");
        fail(http ? 505 : 400,
             http ? "only HTTP/1.0 and HTTP/1.1 are supported" : "request line is malformed");
        return false;
    }
    if (target.size() > limits::max_target_bytes) {
        fail(414, "request target is too long");
        return false;
    }
    // Proxies may send the absolute form (RFC 9112, section 3.2.2).
    if (target.starts_with("http://")) {
        const auto path = target.find('/', 7);
        target = path == std::string_view::npos ? "/" : target.substr(path);
    }
    if (!is_origin_form(target)) {
        fail(400, "request target is malformed");
        return false;
    }
    method_ = method;
    target_ = target;
    http_1_0_ = version == "HTTP/1.0";
    return true;
}

bool RequestParser::parse_field(std::string_view line) {
    std::string_view name;
    std::string_view value;
    if (!split_field(line, name, value)) {
        const bool is_bare = line.find('\n') != std::string_view::npos;
        fail(400, is_bare ? "request header has a bare line break" : "request header is malformed");
        return false;
    }
    if (headers_.size() >= limits::max_header_count) {
        fail(431, "request has too many headers");
        return false;
    }
    headers_.add(name, value);
    return true;
}

void RequestParser::choose_framing() {
    keep_alive_ = http_1_0_ ? headers_.has_token("Connection", "keep-alive")
                            : !headers_.has_token("Connection", "close");
    std::size_t hosts = 0;
    std::size_t lengths = 0;
    std::size_t codings = 0;
    for (const auto& [name, value] : headers_) {
        hosts += equal_ignoring_case(name, "Host");
        lengths += equal_ignoring_case(name, "Content-Length");
        codings += equal_ignoring_case(name, "Transfer-Encoding");
    }
    if (hosts > 1 || (hosts == 0 && !http_1_0_)) {
        fail(400, "request needs one Host header");
        return;
    }
    if (const auto coding = headers_.find("Content-Encoding");
        coding && !equal_ignoring_case(*coding, "identity")) {
        fail(415, "compressed request bodies are not supported");
        return;
    }
    expectation_ = !http_1_0_ && headers_.has_token("Expect", "100-continue");
    if (const auto coding = headers_.find("Transfer-Encoding")) {
        if (lengths > 0) {
            fail(400, "request has both Content-Length and Transfer-Encoding");
        } else if (http_1_0_) {
            fail(400, "an HTTP/1.0 request cannot have Transfer-Encoding");
        } else if (codings > 1 || !equal_ignoring_case(*coding, "chunked")) {
            fail(501, "the only supported transfer coding is chunked");
        } else {
            chunked_.emplace(limits::max_body_bytes);
            state_ = State::body;
        }
        return;
    }
    if (lengths > 1) {
        fail(400, "request has more than one Content-Length");
    } else if (lengths == 1) {
        choose_length(*headers_.find("Content-Length"));
    } else {
        state_ = State::complete;
    }
}

void RequestParser::choose_length(std::string_view text) {
    const auto length = parse_number<std::size_t>(text);
    if (text.empty() || text.find_first_not_of("0123456789") != std::string_view::npos) {
        fail(400, "Content-Length is malformed");
    } else if (!length || *length > limits::max_body_bytes) {
        fail(413,
             "request body is larger than " + std::to_string(limits::max_body_bytes) + " bytes");
    } else if (*length == 0) {
        state_ = State::complete;
    } else {
        body_left_bytes_ = *length;
        state_ = State::body;
    }
}

std::size_t RequestParser::feed_body(std::string_view bytes) {
    if (!chunked_) {
        const std::size_t count = std::min(bytes.size(), body_left_bytes_);
        body_.append(bytes, 0, count);
        body_left_bytes_ -= count;
        if (body_left_bytes_ == 0) state_ = State::complete;
        return count;
    }
    const std::size_t taken = chunked_->feed(bytes, body_);
    if (chunked_->done()) {
        state_ = State::complete;
    } else if (chunked_->too_large()) {
        fail(413,
             "request body is larger than " + std::to_string(limits::max_body_bytes) + " bytes");
    } else if (chunked_->malformed()) {
        fail(400, "chunked request body is malformed");
    }
    return taken;
}

JSONRequest RequestParser::take() {
    JSONRequest request(std::move(method_), std::move(target_), std::move(body_),
                        std::move(headers_));
    *this = RequestParser();
    return request;
}

std::size_t ResponseParser::feed(std::string_view bytes) {
    std::size_t taken = 0;
    // Interim responses ("100 Continue") may come before the response itself.
    while (state_ == State::head && taken < bytes.size()) taken += feed_head(bytes.substr(taken));
    if (state_ == State::body) taken += feed_body(bytes.substr(taken));
    return taken;
}

std::size_t ResponseParser::feed_head(std::string_view bytes) {
    const std::size_t taken = head_.feed(bytes);
    if (!head_.head().empty()) {
        parse_head(head_.head());
        head_ = HeadBuffer(limits::max_response_head_bytes);
    } else if (head_.too_large()) {
        state_ = State::failed;
    }
    return taken;
}

void ResponseParser::parse_head(std::string_view head) {
    std::string_view rest = head;
    auto line = rest.substr(0, rest.find("\r\n"));
    rest.remove_prefix(line.size() + 2);
    const bool http_1_0 = line.starts_with("HTTP/1.0 ");
    if ((!http_1_0 && !line.starts_with("HTTP/1.1 ")) || line.size() < 12) {
        state_ = State::failed;
        return;
    }
    status_ = parse_number<int>(line.substr(9, 3)).value_or(0);
    if (status_ < 100) {
        state_ = State::failed;
        return;
    }
    headers_ = {};
    while (!(line = rest.substr(0, rest.find("\r\n"))).empty()) {
        rest.remove_prefix(line.size() + 2);
        std::string_view name;
        std::string_view value;
        if (!split_field(line, name, value)) {
            state_ = State::failed;
            return;
        }
        headers_.add(name, value);
    }
    const bool is_interim = status_ < 200 && status_ != 101;
    if (!is_interim) choose_framing(http_1_0);
}

void ResponseParser::choose_framing(bool http_1_0) {
    keep_alive_ = http_1_0 ? headers_.has_token("Connection", "keep-alive")
                           : !headers_.has_token("Connection", "close");
    if (head_request_ || status_ == 204 || status_ == 304) {
        state_ = State::complete;
        return;
    }
    state_ = State::body;
    if (headers_.has_token("Transfer-Encoding", "chunked")) {
        // A stream, such as a database for a backup, has any length. A caller that keeps the body
        // limits body_bytes(), as for one that ends with its connection.
        chunked_.emplace(std::numeric_limits<std::size_t>::max() - limits::max_head_bytes);
        return;
    }
    const auto length = headers_.find("Content-Length");
    if (!length) {
        until_close_ = true;
        return;
    }
    const auto bytes = parse_number<std::uint64_t>(*length);
    if (!bytes || *bytes > limits::max_response_bytes) {
        state_ = State::failed;
    } else if (*bytes == 0) {
        state_ = State::complete;
    } else {
        body_left_bytes_ = *bytes;
    }
}

std::size_t ResponseParser::feed_body(std::string_view bytes) {
    if (until_close_) {
        body_ += bytes;
        return bytes.size();
    }
    if (chunked_) {
        const std::size_t taken = chunked_->feed(bytes, body_);
        if (chunked_->done()) state_ = State::complete;
        if (chunked_->malformed() || chunked_->too_large()) state_ = State::failed;
        return taken;
    }
    const auto count =
        static_cast<std::size_t>(std::min<std::uint64_t>(bytes.size(), body_left_bytes_));
    body_.append(bytes, 0, count);
    body_left_bytes_ -= count;
    if (body_left_bytes_ == 0) state_ = State::complete;
    return count;
}

void ResponseParser::end_of_stream() {
    if (state_ == State::complete) return;
    state_ = state_ == State::body && until_close_ ? State::complete : State::failed;
}

}  // namespace gavel
