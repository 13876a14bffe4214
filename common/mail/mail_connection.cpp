#include "common/mail/mail_connection.h"

#include <curl/curl.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cstdlib>
#include <initializer_list>
#include <memory>
#include <mutex>
#include <set>
#include <utility>
#include <vector>

#include "common/base/clock.h"
#include "common/base/crypto.h"
#include "common/limits.h"
#include "common/mail/refusal.h"

namespace gavel {
namespace {

class Lines {
  public:
    void add(const std::string& line) {
        curl_slist* const longer = curl_slist_append(list_.get(), line.c_str());
        if (longer == nullptr) throw std::bad_alloc();
        static_cast<void>(list_.release());
        list_.reset(longer);
    }
    curl_slist* get() const { return list_.get(); }

  private:
    std::unique_ptr<curl_slist, decltype(&curl_slist_free_all)> list_{nullptr,
                                                                      &curl_slist_free_all};
};

// Returns the quoted or encoded name for a From header, followed by white space. Returns "" for an
// empty name.
std::string display_name(const std::string& name) {
    const std::string text = mail_header_text(name);
    if (text != name || name.empty()) return name.empty() ? "" : text + "\r\n ";
    std::string quoted = "\"";
    for (const char c : name)
        quoted += c == '"' || c == '\\' ? std::string{'\\', c} : std::string{c};
    return quoted + "\" ";
}

Lines headers_of(const MailServer& server, const Mail& mail, std::int64_t unix_seconds) {
    Lines lines;
    lines.add("From: " + display_name(mail.sender_name) + "<" + server.from + ">");
    lines.add("To: <" + mail.to + ">");
    lines.add("Subject: " + mail_header_text(mail.subject));
    lines.add("Date: " + utc_text(unix_seconds, "%a, %d %b %Y %H:%M:%S +0000"));
    lines.add("Message-ID: <" + mail.id + server.from.substr(server.from.find('@')) + ">");
    lines.add("Auto-Submitted: auto-generated");  // RFC 3834: no automatic replies
    // libcurl adds the boundary. Its default type is multipart/mixed.
    if (!mail.html.empty() && !mail.attachment) lines.add("Content-Type: multipart/alternative");
    for (const auto& [name, value] : mail.headers) {
        lines.add(std::string(name).append(": ").append(value));
    }
    return lines;
}

// Converts line ends to CRLF, the only kind that libcurl's quoted-printable encoder preserves.
std::string with_crlf(std::string_view text) {
    std::string lines;
    for (const char c : text) {
        if (c == '\n') lines += '\r';
        lines += c;
    }
    return lines;
}

void add_text(curl_mime* whole, std::string_view content, const char* type) {
    curl_mimepart* const part = curl_mime_addpart(whole);
    const std::string text = with_crlf(content);
    curl_mime_data(part, text.data(), text.size());
    curl_mime_type(part, type);
    curl_mime_encoder(part, "quoted-printable");
}

curl_mimepart* add_file(curl_mime* whole, const MailFile& file) {
    curl_mimepart* const part = curl_mime_addpart(whole);
    curl_mime_data(part, file.bytes.data(), file.bytes.size());
    curl_mime_type(part, file.type.c_str());
    curl_mime_encoder(part, "base64");
    return part;
}

// Adds a part that consists of further parts, and returns their container, which `whole` owns.
curl_mime* add_multipart(CURL* curl, curl_mime* whole, const char* type) {
    curl_mimepart* const part = curl_mime_addpart(whole);
    curl_mime* const inner = curl_mime_init(curl);
    curl_mime_type(part, type);
    if (curl_mime_subparts(part, inner) == CURLE_OK) return inner;
    curl_mime_free(inner);
    throw std::bad_alloc();
}

// If the mail includes pictures, they and the HTML form a multipart/related (RFC 2387).
void add_html(CURL* curl, curl_mime* whole, const Mail& mail) {
    constexpr const char* type = "text/html; charset=utf-8";
    if (mail.pictures.empty()) return add_text(whole, mail.html, type);
    curl_mime* const related = add_multipart(curl, whole, R"(multipart/related; type="text/html")");
    add_text(related, mail.html, type);
    for (const auto& picture : mail.pictures) {
        const std::string id = "Content-ID: <" + picture->content_id() + '>';
        // A mail program that shows no HTML offers the picture as a file.
        const std::string disposition = "Content-Disposition: inline; filename=\"" + picture->name +
                                        '.' + picture->type.substr(picture->type.find('/') + 1) +
                                        '"';
        curl_slist* const headers = curl_slist_append(nullptr, disposition.c_str());
        curl_mime_headers(add_file(related, *picture), curl_slist_append(headers, id.c_str()), 1);
    }
}

// An attachment is not an alternative to the text, so the text and the HTML then move one level
// down, into the first part of a multipart/mixed.
void add_content(CURL* curl, curl_mime* whole, const Mail& mail) {
    curl_mime* const words =
        mail.attachment ? add_multipart(curl, whole, "multipart/alternative") : whole;
    add_text(words, mail.text, "text/plain; charset=utf-8");
    if (!mail.html.empty()) add_html(curl, words, mail);
    if (!mail.attachment) return;
    curl_mime_filename(add_file(whole, *mail.attachment), mail.attachment->name.c_str());
}

int stop_if_cancelled(void* cancelled, curl_off_t, curl_off_t, curl_off_t, curl_off_t) {
    return static_cast<const std::stop_token*>(cancelled)->stop_requested() ? 1 : 0;
}

}  // namespace

// A libcurl handle and its open sockets. libcurl waits as long for the reply to QUIT as for any
// other reply, so the sockets are tracked here: shutting them down ends such a wait.
class MailConnection::Session {
  public:
    Session() : curl_(curl_easy_init()) {}
    ~Session() {
        shut_down(SHUT_RD);
        curl_easy_cleanup(curl_);
    }
    Session(const Session&) = delete;
    Session& operator=(const Session&) = delete;

    // The handle for one transfer; null if libcurl cannot start.
    CURL* prepare() {
        if (curl_ == nullptr) return nullptr;
        curl_easy_setopt(curl_, CURLOPT_SOCKOPTFUNCTION, &Session::on_open);
        curl_easy_setopt(curl_, CURLOPT_SOCKOPTDATA, this);
        curl_easy_setopt(curl_, CURLOPT_CLOSESOCKETFUNCTION, &Session::on_close);
        curl_easy_setopt(curl_, CURLOPT_CLOSESOCKETDATA, this);
        return curl_;
    }
    // Any thread.
    void shut_down(int directions) {
        const std::lock_guard lock(mutex_);
        for (const int descriptor : sockets_) ::shutdown(descriptor, directions);
    }

  private:
    static int on_open(void* data, curl_socket_t descriptor, curlsocktype) {
        auto& self = *static_cast<Session*>(data);
        const std::lock_guard lock(self.mutex_);
        self.sockets_.insert(descriptor);
        return CURL_SOCKOPT_OK;
    }
    static int on_close(void* data, curl_socket_t descriptor) {
        auto& self = *static_cast<Session*>(data);
        const std::lock_guard lock(self.mutex_);
        self.sockets_.erase(descriptor);
        return ::close(descriptor);
    }

    std::mutex mutex_;  // protects the next member
    std::set<int> sockets_;
    CURL* const curl_;
};

// Follows the SMTP commands and replies for one mail. This is needed because libcurl's error codes
// do not say whether the server refused the login, the sender or the recipient.
struct MailConnection::Dialogue {
    enum class Stage : std::uint8_t { greeting, login, sender, mail };

    Session* session = nullptr;
    Stage stage = Stage::greeting;
    bool has_quit = false;
    std::string offer = {};                 // "AUTH" and the server's mechanisms
    std::vector<std::string> secrets = {};  // credentials as sent; a reply may quote them
    std::string refusal = {};               // the last reply, if its code is 4xx or 5xx
    std::string token_error = {};           // the server's reason for refusing the access token
    CURLcode code = CURLE_FAILED_INIT;
    std::string error = {};  // in libcurl's words

    static int listen(CURL*, curl_infotype type, char* data, std::size_t size, void* self) {
        Dialogue& dialogue = *static_cast<Dialogue*>(self);
        std::string_view line(data, size);
        line = line.substr(0, line.find_first_of("\r\n"));
        if (type == CURLINFO_HEADER_OUT) dialogue.on_command(line);
        if (type == CURLINFO_HEADER_IN && !dialogue.has_quit) dialogue.on_reply(line);
        return 0;
    }

    void on_command(std::string_view line) {
        has_quit = line == "QUIT";
        if (has_quit) {
            if (!refusal.empty() || stage != Stage::greeting) session->shut_down(SHUT_RD);
            return;
        }
        refusal.clear();
        if (line.starts_with("EHLO ")) stage = Stage::greeting;
        if (line.starts_with("AUTH ")) stage = Stage::login;
        if (line.starts_with("MAIL ")) stage = Stage::sender;
        if (line.starts_with("RCPT ")) stage = Stage::mail;
        const bool names_mechanism_only = std::count(line.begin(), line.end(), ' ') == 1;
        if (stage == Stage::login && !names_mechanism_only) {
            secrets.emplace_back(line.substr(line.rfind(' ') + 1));
        }
    }

    void on_reply(std::string_view line) {
        constexpr std::size_t code_bytes = 4;  // "250-"
        constexpr std::size_t enough_bytes = 2'000;
        if (line.starts_with("250") && line.find("AUTH ") == code_bytes) {
            offer = line.substr(code_bytes);
        }
        // Gmail refuses a token by sending a challenge that contains a JSON error. libcurl gives up
        // at that point.
        if (stage == Stage::login && line.starts_with("334 ")) {
            const std::string challenge = from_base64(line.substr(code_bytes)).value_or("");
            if (challenge.starts_with('{')) token_error = challenge;
        }
        if ((line.starts_with('4') || line.starts_with('5')) && refusal.size() < enough_bytes) {
            refusal.append(refusal.empty() ? "" : " ").append(line);
        }
    }

    bool lacks_mechanism() const { return code == CURLE_LOGIN_DENIED && stage == Stage::greeting; }

    Cause cause() const {
        if (code == CURLE_COULDNT_RESOLVE_HOST) return Cause::unknown_host;
        if (code == CURLE_PEER_FAILED_VERIFICATION) return Cause::untrusted_certificate;
        if (code == CURLE_USE_SSL_FAILED || code == CURLE_SSL_CONNECT_ERROR) {
            return Cause::no_encryption;
        }
        // Reply code 530 means that authentication is required (RFC 4954).
        if (code == CURLE_LOGIN_DENIED || refusal.starts_with("530")) return Cause::login_refused;
        if (refusal.empty()) return stage == Stage::greeting ? Cause::no_connection : Cause::other;
        if (!refusal.starts_with('5') || stage == Stage::greeting) return Cause::other;
        if (stage == Stage::login) return Cause::login_refused;
        return stage == Stage::sender ? Cause::sender_refused : Cause::recipient_refused;
    }

    std::string reason() const {
        if (stage == Stage::login && !token_error.empty()) {
            return "the server refuses the token: " + token_error + ' ' + refusal;
        }
        if (!refusal.empty()) return refusal;
        if (lacks_mechanism())
            return "none of the server's login methods works with these settings; the server "
                   "offers " +
                   offer;
        return error.empty() ? curl_easy_strerror(code) : error;
    }
};

MailConnection::MailConnection(MailServer server) : server_(std::move(server)) {
    if (server_.oauth) token_.emplace(*server_.oauth);
}

MailConnection::~MailConnection() = default;

std::shared_ptr<RefreshToken> MailConnection::refresh_token() const {
    return token_ ? token_->refresh_token() : nullptr;
}

MailOutcome MailConnection::send(const Mail& mail, std::int64_t unix_seconds,
                                 const std::stop_token& cancelled) {
    last_cause_ = Cause::other;
    if (token_) {
        std::string failure = token_->refresh(unix_seconds, cancelled);
        if (!failure.empty()) return {MailResult::failed, std::move(failure)};
    }
    constexpr long idle_seconds = 20;  // servers close idle connections, at the earliest after 30 s
    if (!session_ || unix_seconds - used_at_seconds_ > idle_seconds) {
        session_ = std::make_unique<Session>();
    }
    used_at_seconds_ = unix_seconds;
    // Try PLAIN and LOGIN first. By default libcurl prefers GSSAPI, which needs a Kerberos ticket,
    // and then mechanisms that servers advertise even if their password store cannot support them.
    Dialogue dialogue =
        transfer(mail, unix_seconds, token_ ? "AUTH=XOAUTH2" : "AUTH=PLAIN;AUTH=LOGIN", cancelled);
    if (!token_ && dialogue.lacks_mechanism()) {
        dialogue =
            transfer(mail, unix_seconds, "AUTH=CRAM-MD5;AUTH=DIGEST-MD5;AUTH=NTLM", cancelled);
    }
    if (dialogue.code == CURLE_OK) return {};
    last_cause_ = dialogue.cause();
    if (token_) {
        dialogue.secrets.push_back(token_->text());
        if (dialogue.stage == Dialogue::Stage::login) token_->expire();
    }
    const MailResult result = dialogue.stage == Dialogue::Stage::mail
                                  ? result_of_refusal(dialogue.refusal, mail.to)
                                  : MailResult::failed;
    // The server may have hit a per-connection limit, so the next mail uses a new connection.
    if (result == MailResult::failed) session_.reset();
    return {result, shown_reason(dialogue.reason(), dialogue.secrets, mail.to)};
}

MailConnection::Dialogue MailConnection::transfer(const Mail& mail, std::int64_t unix_seconds,
                                                  const char* mechanisms,
                                                  const std::stop_token& cancelled) {
    const MailServer& server = server_;
    Dialogue dialogue{session_.get()};
    CURL* const curl = session_->prepare();
    if (curl == nullptr) return dialogue;
    const Lines headers = headers_of(server, mail, unix_seconds);
    Lines recipients;
    recipients.add("<" + mail.to + ">");
    const std::unique_ptr<curl_mime, decltype(&curl_mime_free)> body(curl_mime_init(curl),
                                                                     &curl_mime_free);
    add_content(curl, body.get(), mail);

    curl_easy_setopt(curl, CURLOPT_URL, server.url.c_str());
    curl_easy_setopt(curl, CURLOPT_USE_SSL, server.needs_tls ? CURLUSESSL_ALL : CURLUSESSL_TRY);
    if (!server.user.empty()) {
        curl_easy_setopt(curl, CURLOPT_USERNAME, server.user.c_str());
        curl_easy_setopt(curl, CURLOPT_PASSWORD, server.password.c_str());
        curl_easy_setopt(curl, CURLOPT_LOGIN_OPTIONS, mechanisms);
    }
    if (token_) {
        curl_easy_setopt(curl, CURLOPT_XOAUTH2_BEARER, token_->text().c_str());
        curl_easy_setopt(curl, CURLOPT_SASL_IR, 1L);
    }
    curl_easy_setopt(curl, CURLOPT_MAIL_FROM, ("<" + server.from + ">").c_str());
    curl_easy_setopt(curl, CURLOPT_MAIL_RCPT, recipients.get());
    curl_easy_setopt(curl, CURLOPT_HTTPHEADER, headers.get());
    curl_easy_setopt(curl, CURLOPT_MIMEPOST, body.get());
    constexpr long reply_ms = limits::mail_reply_time_limit_ms;
    curl_easy_setopt(curl, CURLOPT_CONNECTTIMEOUT_MS, long{limits::mail_greeting_time_limit_ms});
    curl_easy_setopt(curl, CURLOPT_SERVER_RESPONSE_TIMEOUT, reply_ms / 1000);
    curl_easy_setopt(curl, CURLOPT_TIMEOUT_MS, 3 * reply_ms);  // all steps of RFC 5321 together
    curl_easy_setopt(curl, CURLOPT_TCP_KEEPALIVE, 1L);
    curl_easy_setopt(curl, CURLOPT_NOSIGNAL, 1L);
    curl_easy_setopt(curl, CURLOPT_NOPROGRESS, 0L);
    curl_easy_setopt(curl, CURLOPT_XFERINFOFUNCTION, &stop_if_cancelled);
    curl_easy_setopt(curl, CURLOPT_XFERINFODATA, &cancelled);
    curl_easy_setopt(curl, CURLOPT_SSL_VERIFYPEER, server.checks_certificate ? 1L : 0L);
    curl_easy_setopt(curl, CURLOPT_SSL_VERIFYHOST, server.checks_certificate ? 2L : 0L);
    for (const auto& [name, option] :
         {std::pair{"SSL_CERT_FILE", CURLOPT_CAINFO}, std::pair{"SSL_CERT_DIR", CURLOPT_CAPATH}}) {
        const char* const path = std::getenv(name);
        if (path != nullptr && *path != '\0') curl_easy_setopt(curl, option, path);
    }
    std::array<char, CURL_ERROR_SIZE> error{};
    curl_easy_setopt(curl, CURLOPT_ERRORBUFFER, error.data());
    curl_easy_setopt(curl, CURLOPT_DEBUGFUNCTION, &Dialogue::listen);
    curl_easy_setopt(curl, CURLOPT_DEBUGDATA, &dialogue);
    curl_easy_setopt(curl, CURLOPT_VERBOSE, 1L);
    const std::stop_callback hang_up(cancelled, [this] { session_->shut_down(SHUT_RDWR); });
    dialogue.code = curl_easy_perform(curl);
    dialogue.error = error.data();
    // Forgets the pointers to this call's variables, but keeps the connection.
    curl_easy_reset(curl);
    return dialogue;
}

}  // namespace gavel
