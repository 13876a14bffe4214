#include "evaluation/load.h"

#include <fcntl.h>
#include <netdb.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <openssl/err.h>
#include <openssl/ssl.h>
#include <sys/epoll.h>
#include <sys/prctl.h>
#include <sys/resource.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cmath>
#include <csignal>
#include <cstring>
#include <regex>
#include <stdexcept>
#include <system_error>
#include <utility>

#include "common/base/json.h"
#include "common/http/url.h"

namespace gavel::evaluation {
namespace {

// How often time limits are looked at and broken connections are opened again: a dead server gets
// ten attempts a second for each connection, not ten thousand.
constexpr std::int64_t sweep_interval_ns = 100'000'000;
constexpr std::int64_t connect_limit_ns = 30 * ns_per_second;  // for all connections of a load

[[noreturn]] void throw_errno(const std::string& what) {
    throw std::system_error(errno, std::generic_category(), what);
}

std::int64_t nanoseconds(double seconds) {
    return std::llround(seconds * 1e9);
}

}  // namespace

Server::Server(const std::string& url, const Server* first)
    : epoll_(first == nullptr ? ::epoll_create1(EPOLL_CLOEXEC)
                              : ::fcntl(first->epoll_.get(), F_DUPFD_CLOEXEC, 0)) {
    rlimit files{};
    ::getrlimit(RLIMIT_NOFILE, &files);
    files.rlim_cur = files.rlim_max;  // a connection needs one
    ::setrlimit(RLIMIT_NOFILE, &files);
    if (!epoll_.valid()) throw_errno("epoll");
    ::prctl(PR_SET_TIMERSLACK, 1UL);  // else every wait may take 50 us longer
    constexpr std::string_view https = "https://";
    if (url.starts_with(https)) {
        tls_.reset(SSL_CTX_new(TLS_client_method()), SSL_CTX_free);
        if (tls_ == nullptr) throw std::runtime_error("OpenSSL cannot make a client");
        SSL_CTX_set_read_ahead(tls_.get(), 1);  // one system call for a record, instead of two
        std::signal(SIGPIPE, SIG_IGN);          // OpenSSL writes to sockets without MSG_NOSIGNAL
    }
    const auto parsed = ServiceURL::parse(tls_ ? "http://" + url.substr(https.size()) : url);
    host_ = parsed.host;
    authority_ = parsed.authority();
    addrinfo hints{};
    hints.ai_socktype = SOCK_STREAM;
    addrinfo* found = nullptr;
    const int error =
        ::getaddrinfo(parsed.host.c_str(), std::to_string(parsed.port).c_str(), &hints, &found);
    if (error != 0) {
        throw std::runtime_error("cannot resolve " + parsed.host + ": " + ::gai_strerror(error));
    }
    std::memcpy(&address_, found->ai_addr, found->ai_addrlen);
    address_bytes_ = found->ai_addrlen;
    ::freeaddrinfo(found);
}

void Server::wait(std::int64_t until_ns) {
    const std::int64_t left_ns = std::max<std::int64_t>(until_ns - now_ns(), 0);
    const timespec timeout{left_ns / ns_per_second, left_ns % ns_per_second};
    std::array<epoll_event, 256> events{};
    const int count = ::epoll_pwait2(epoll_.get(), events.data(), static_cast<int>(events.size()),
                                     &timeout, nullptr);
    for (int i = 0; i < count; ++i) {
        const epoll_event& event = events[static_cast<std::size_t>(i)];
        static_cast<Connection*>(event.data.ptr)->on_ready(event.events);
    }
}

void Connection::open(int receive_buffer_bytes) {
    close();
    const auto* address = reinterpret_cast<const sockaddr*>(&server_.address_);
    socket_ =
        FileDescriptor(::socket(address->sa_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0));
    if (!socket_.valid()) throw_errno("socket");
    const int on = 1;
    ::setsockopt(socket_.get(), IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
    if (receive_buffer_bytes > 0) {
        ::setsockopt(socket_.get(), SOL_SOCKET, SO_RCVBUF, &receive_buffer_bytes, sizeof(int));
    }
    if (::connect(socket_.get(), address, server_.address_bytes_) != 0 && errno != EINPROGRESS) {
        throw_errno("connect to " + server_.authority());
    }
    epoll_event event{};
    event.events = EPOLLIN | EPOLLOUT | EPOLLRDHUP | EPOLLET;
    event.data.ptr = this;
    if (::epoll_ctl(server_.epoll_.get(), EPOLL_CTL_ADD, socket_.get(), &event) != 0) {
        throw_errno("epoll_ctl");
    }
    if (server_.tls_ == nullptr) return;
    tls_.reset(SSL_new(server_.tls_.get()), SSL_free);
    if (tls_ == nullptr || SSL_set_fd(tls_.get(), socket_.get()) != 1 ||
        SSL_ctrl(tls_.get(), SSL_CTRL_SET_TLSEXT_HOSTNAME, TLSEXT_NAMETYPE_host_name,
                 server_.host_.data()) != 1) {
        throw std::runtime_error("OpenSSL cannot begin a connection");
    }
}

bool Connection::shake_hands() {
    ERR_clear_error();
    const int result = SSL_connect(tls_.get());
    if (result == 1) return true;
    const int error = SSL_get_error(tls_.get(), result);
    if (error != SSL_ERROR_WANT_READ && error != SSL_ERROR_WANT_WRITE) fail("handshake failed");
    return false;
}

void Connection::close() {
    connected_ = false;
    tls_.reset();
    socket_.reset();
}

void Connection::send(std::string_view request) {
    answer_ = ResponseParser();
    // The socket's buffer is empty, so it takes the whole request. If the server has gone, that is
    // an event of its own.
    if (tls_ != nullptr) {
        SSL_write(tls_.get(), request.data(), static_cast<int>(request.size()));
        return;
    }
    [[maybe_unused]] const auto sent =
        ::send(socket_.get(), request.data(), request.size(), MSG_NOSIGNAL);
}

void Connection::stamp_arrivals() {
    const int on = 1;
    ::setsockopt(socket_.get(), SOL_SOCKET, SO_TIMESTAMPNS, &on, sizeof on);
    stamps_arrivals_ = true;
}

// Returns what recv() would, and sets errno likewise.
ssize_t Connection::receive_decrypted(char* buffer, std::size_t size) {
    ERR_clear_error();
    const int got = SSL_read(tls_.get(), buffer, static_cast<int>(size));
    if (stamps_arrivals_) arrived_ns_ = now_ns();
    if (got > 0) return got;
    const int error = SSL_get_error(tls_.get(), got);
    errno = error == SSL_ERROR_WANT_READ ? EAGAIN : ECONNRESET;
    return error == SSL_ERROR_ZERO_RETURN ? 0 : -1;
}

ssize_t Connection::receive(char* buffer, std::size_t size, int flags) {
    if (tls_ != nullptr) return receive_decrypted(buffer, size);
    if (!stamps_arrivals_) return ::recv(socket_.get(), buffer, size, flags);
    iovec bytes{buffer, size};
    alignas(cmsghdr) std::array<char, 64> control;
    msghdr message{};
    message.msg_iov = &bytes;
    message.msg_iovlen = 1;
    message.msg_control = control.data();
    message.msg_controllen = control.size();
    const ssize_t got = ::recvmsg(socket_.get(), &message, flags);
    if (got <= 0) return got;
    arrived_ns_ = now_ns();
    const cmsghdr* const stamp = CMSG_FIRSTHDR(&message);
    if (stamp == nullptr || stamp->cmsg_type != SCM_TIMESTAMPNS) return got;
    timespec arrived{};
    timespec now{};
    std::memcpy(&arrived, CMSG_DATA(stamp), sizeof arrived);
    ::clock_gettime(CLOCK_REALTIME, &now);
    arrived_ns_ -= (now.tv_sec - arrived.tv_sec) * ns_per_second + now.tv_nsec - arrived.tv_nsec;
    return got;
}

void Connection::on_ready(std::uint32_t events) {
    constexpr std::uint32_t ended = EPOLLRDHUP | EPOLLHUP | EPOLLERR;
    if (!socket_.valid()) return;  // closed by an event before this one
    if (!connected_) {
        if ((events & ended) != 0) return fail("connection refused");
        if (tls_ != nullptr && !shake_hands()) return;
        connected_ = true;
        on_connected();
    }
    // One for all connections: what is in it is used up before the next one reads.
    thread_local std::array<char, 256 * 1024> buffer;
    while (socket_.valid() && reads_ && (events & (EPOLLIN | ended)) != 0) {
        const Reading how = reading();
        const ssize_t got =
            receive(buffer.data(), buffer.size(), how == Reading::dropped ? MSG_TRUNC : 0);
        if (got < 0 && errno == EAGAIN) return;
        if (got <= 0) return fail(got == 0 ? "connection closed" : "connection reset");
        const auto bytes = static_cast<std::size_t>(got);
        if (how == Reading::parsed) {
            const bool unexpected = answer_.state() == ResponseParser::State::complete;
            if (unexpected || answer_.feed({buffer.data(), bytes}) < bytes ||
                answer_.state() == ResponseParser::State::failed) {
                return fail("broken answer");
            }
            on_answer(answer_);
        } else if (how == Reading::raw) {
            on_bytes({buffer.data(), bytes});
        }
        // A short read was all, and further bytes are an event of their own; the end is not.
        // OpenSSL returns one record at a time, so its short reads say nothing.
        if (!connected_ || (tls_ == nullptr && bytes < buffer.size() && (events & ended) == 0))
            return;
    }
}

void Connection::fail(const std::string& why) {
    close();
    on_failure(why);
}

Workload::Workload(const std::string& authority, Options options)
    : options_(std::move(options)), fields_(" HTTP/1.1\r\nHost: " + authority + "\r\n") {
    if (options_.lean) fields_ += "Prefer: return=minimal\r\n";
    for (const std::string& header : options_.headers) fields_ += header + "\r\n";
    if (options_.keys) key_prefix_ = "Idempotency-Key: load-" + std::to_string(now_ns()) + "-";
    for (const std::string& text : options_.templates) {
        const auto target_end = text.find(' ', text.find(' ') + 1);
        Request request{parse(text.substr(0, target_end)), {}};
        if (target_end != std::string::npos) request.body = parse(text.substr(target_end + 1));
        requests_.push_back(std::move(request));
    }
}

std::vector<Workload::Part> Workload::parse(std::string text) {
    static const std::regex placeholder(R"(\{(?:(auction|amount|number)|(\d+)-(\d+))\})");
    std::vector<Part> parts;
    for (std::smatch found; std::regex_search(text, found, placeholder); text = found.suffix()) {
        const bool is_range = found[2].matched;
        parts.push_back({found.prefix(), found[1], is_range ? std::stoull(found[2]) : 0,
                         is_range ? std::stoull(found[3]) : 0});
    }
    parts.push_back({text, "", 0, 0});
    return parts;
}

// Requests go to the auctions in turn. Between two bids on an auction lie those on all others, so a
// later one rarely overtakes an earlier one, which would then be refused.
bool Workload::append(std::string& text, const std::vector<Part>& parts) {
    const std::uint64_t turn = number_ / options_.at_once;
    const std::uint64_t turns = options_.fresh_after == 0 ? ~0ULL : options_.fresh_after;
    const std::uint64_t place = turn / turns * options_.at_once + number_ % options_.at_once;
    for (const Part& part : parts) {
        text += part.text;
        if (part.value == "auction") {
            if (place >= options_.auctions.size()) return false;
            text += options_.auctions[place];
        } else if (part.value == "amount") {
            text += std::to_string(options_.first_amount + turn % turns);
        } else if (part.value == "number") {
            text += std::to_string(number_);
        } else if (part.high > 0) {
            text += std::to_string(part.low + random_() % (part.high - part.low + 1));
        }
    }
    return true;
}

std::string_view Workload::next() {
    const Request& request = requests_[number_ % requests_.size()];
    request_.clear();
    body_.clear();
    if (!append(request_, request.head) || !append(body_, request.body)) return {};
    request_ += fields_;
    if (!options_.callers.empty()) {
        request_ += options_.callers[number_ % options_.callers.size()];
        request_ += "\r\n";
    }
    if (options_.keys) request_ += key_prefix_ + std::to_string(number_) + "\r\n";
    if (!request.body.empty()) {
        request_ += "Content-Type: application/json\r\nContent-Length: ";
        request_ += std::to_string(body_.size());
        request_ += "\r\n";
    }
    request_ += "\r\n";
    request_ += body_;
    ++number_;
    return request_;
}

class Load::Channel : public Connection {
  public:
    explicit Channel(Load& load) : Connection(load.server_), load_(load) {}

    std::uint64_t number = 0;  // of the request
    std::int64_t due_ns = 0;
    std::int64_t sent_ns = 0;  // 0: no request is under way
    bool broken = false;       // to be opened again by the next sweep

  private:
    void on_connected() override {
        load_.idle_.push_back(this);
        load_.send_due();
    }

    void on_answer(ResponseParser& answer) override {
        if (sent_ns == 0) return fail_with("unexpected answer");
        if (answer.state() != ResponseParser::State::complete) {
            if (!load_.options_.on_answered) answer.take_body();  // else kept until it is whole
            return;
        }
        load_.count(*this, answer.status(), "status " + std::to_string(answer.status()));
        sent_ns = 0;
        if (load_.options_.on_answered) {
            load_.options_.on_answered(number, answer.status(), answer.take_body());
        }
        if (answer.keep_alive()) {
            on_connected();
        } else {
            open();
        }
    }

    void on_failure(const std::string& why) override { fail_with(why); }

    void fail_with(const std::string& why) {
        close();
        broken = true;
        if (sent_ns != 0) load_.count(*this, 0, why);
        sent_ns = 0;
    }

    Load& load_;
    friend class Load;
};

Load::Load(Server& server, Requests& workload, Options options)
    : server_(server), workload_(workload), options_(std::move(options)) {}

Load::~Load() = default;

void Load::connect() {
    const std::int64_t limit_ns = now_ns() + connect_limit_ns;
    workload_ended_ = true;  // nothing is sent yet
    while (channels_.size() < options_.connections) {
        channels_.push_back(std::make_unique<Channel>(*this));
        channels_.back()->open();
    }
    for (std::size_t connected = 0; connected < channels_.size();) {
        server_.wait(now_ns() + sweep_interval_ns);
        while (connected < channels_.size() && channels_[connected]->connected()) ++connected;
        const bool refused = connected < channels_.size() && channels_[connected]->broken;
        if (refused || now_ns() > limit_ns) {
            throw std::runtime_error("only " + std::to_string(connected) + " of " +
                                     std::to_string(channels_.size()) +
                                     " connections could be opened to " + server_.authority());
        }
    }
    workload_ended_ = false;
}

void Load::run() {
    connect();
    start_ns_ = now_ns();
    measured_from_ns_ = last_answer_ns_ = start_ns_ + nanoseconds(options_.warmup_s);
    if (options_.seconds > 0) measured_to_ns_ = measured_from_ns_ + nanoseconds(options_.seconds);
    const std::int64_t give_up_ns = measured_to_ns_ + nanoseconds(options_.timeout_s);
    std::int64_t next_sweep_ns = start_ns_;
    double cpu_before = -1;
    for (;;) {
        const std::int64_t now = now_ns();
        if (cpu_before < 0 && now >= measured_from_ns_) cpu_before = cpu_seconds(options_.observed);
        send_due();
        if (now >= next_sweep_ns) {
            sweep(now);
            next_sweep_ns = now + sweep_interval_ns;
        }
        if (in_flight_ == 0 && !may_send(due_ns())) break;
        if (measured_to_ns_ != 0 && now > give_up_ns) break;
        const bool waits_for_due = options_.rate > 0 && !idle_.empty() && may_send(due_ns());
        server_.wait(waits_for_due ? std::min(due_ns(), next_sweep_ns) : next_sweep_ns);
    }
    cpu_seconds_ = cpu_seconds(options_.observed) - cpu_before;
    unanswered_ = in_flight_;
    for (; options_.rate > 0 && may_send(due_ns()); ++sent_) ++unanswered_;
}

// When the next request is due. It follows from the request's number, so roundings do not add up.
std::int64_t Load::due_ns() const {
    if (options_.rate == 0) return now_ns();
    return start_ns_ + std::llround(static_cast<double>(sent_) * 1e9 / options_.rate);
}

bool Load::may_send(std::int64_t due) const {
    return !workload_ended_ && (options_.requests == 0 || sent_ < options_.requests) &&
           (measured_to_ns_ == 0 || due < measured_to_ns_);
}

void Load::send_due() {
    while (!idle_.empty()) {
        const std::int64_t due = due_ns();
        if (!may_send(due) || due > now_ns()) return;
        if (options_.may_send && !options_.may_send()) return;
        Channel& channel = *idle_.front();
        idle_.pop_front();
        if (!channel.connected() || channel.sent_ns != 0) continue;  // it broke while it was idle
        channel.number = workload_.number();
        const std::string_view request = workload_.next();
        if (request.empty()) {
            workload_ended_ = true;
            return;
        }
        channel.due_ns = due;
        channel.sent_ns = now_ns();
        ++in_flight_;
        ++sent_;
        if (options_.on_sent) options_.on_sent(channel.number, due);
        channel.send(request);
    }
}

void Load::sweep(std::int64_t now) {
    for (auto& channel : channels_) {
        if (channel->sent_ns != 0 && now - channel->sent_ns > nanoseconds(options_.timeout_s)) {
            channel->fail_with("no answer in time");
        }
        if (std::exchange(channel->broken, false)) channel->open();
    }
}

// An open loop measures what was due in the measured time, a closed one what was answered in it.
void Load::count(const Channel& channel, int status, const std::string& error) {
    const std::int64_t now = now_ns();
    const std::int64_t at_ns = options_.rate > 0 ? channel.due_ns : now;
    --in_flight_;
    if (at_ns < measured_from_ns_ || (measured_to_ns_ != 0 && at_ns >= measured_to_ns_)) return;
    last_answer_ns_ = now;
    if (options_.on_measured) options_.on_measured(status, now - channel.due_ns);
    const bool accepted = (status >= 200 && status < 300) || status == 304;
    if (accepted || status == 409) {
        ++(accepted ? accepted_ : refused_);
        latencies_.record(now - channel.due_ns);
    } else {
        ++failed_;
        ++errors_[error];
    }
}

nlohmann::ordered_json Load::json() const {
    const bool whole_time = measured_to_ns_ != 0 && !workload_ended_;
    const std::int64_t to_ns = whole_time ? measured_to_ns_ : last_answer_ns_;
    const double seconds = static_cast<double>(to_ns - measured_from_ns_) / 1e9;
    const auto rate = [&](std::uint64_t count) {
        return seconds > 0 ? static_cast<double>(count) / seconds : 0;
    };
    return {{"seconds", seconds},
            {"accepted", accepted_},
            {"accepted_per_second", rate(accepted_)},
            {"refused", refused_},
            {"refused_per_second", rate(refused_)},
            {"failed", failed_},
            {"errors", errors_},
            {"unanswered", unanswered_},
            {"latency", latencies_.json()},
            {"server_cpu_seconds", cpu_seconds_}};
}

std::vector<std::string> create_auctions(Server& server, const std::string& path,
                                         std::uint64_t count, std::uint64_t bids_on_each,
                                         const std::vector<std::string>& headers) {
    std::vector<std::string> ids;
    const auto run = [&](Workload::Options workload_options, Load::Options options) {
        workload_options.lean = true;
        workload_options.headers = headers;
        Workload workload(server.authority(), std::move(workload_options));
        Load load(server, workload, std::move(options));
        load.run();
        if (load.failed() > 0) {
            throw std::runtime_error("auctions could not be prepared at " + path + ": " +
                                     json_text(load.json().at("errors")));
        }
    };
    if (count == 0) return ids;
    Load::Options creates{.requests = count};
    creates.on_answered = [&](std::uint64_t, int status, const std::string& body) {
        if (status != 201) return;
        ids.push_back(parse_json(body).at("auction").at("id").get<std::string>());
    };
    run({.templates = {"POST " + path + R"( {"name":"Lot {number}","starting_bid":1})"}}, creates);
    if (bids_on_each > 0) {
        run({.templates = {"POST " + path +
                           R"(/{auction}/bid {"bidder":"bidder{1-1000}","amount":{amount}})"},
             .auctions = ids,
             .at_once = ids.size()},
            {.requests = count * bids_on_each});
    }
    // A read waits until it shows all that was acknowledged, so the measurement sees none of it.
    run({.templates = {"GET " + path + "/" + ids.back()}}, {.connections = 1, .requests = 1});
    return ids;
}

}  // namespace gavel::evaluation
