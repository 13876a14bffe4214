#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/http/headers.h"
#include "common/mail/access_token.h"

namespace gavel {

// A server that accepts mails (RFC 5321), and the address that they come from.
struct MailServer {
    std::string url;  // without user and password
    std::string user = {};
    std::string password = {};
    std::string from;
    bool needs_tls = true;
    bool checks_certificate = true;
    std::optional<MailOAuth> oauth = {};  // replaces the password

    // "smtp://user:password@host:587?from=auction@example.org", or with smtps. With smtp, TLS
    // begins after the server offers it; a password is never sent without TLS, except to this
    // machine. The certificate is checked wherever TLS is required, except on this machine and with
    // "&certificate=any". The URL's path is the name for EHLO; without one it is `own_host`, if
    // that is a full name, or else the sender's domain. Throws std::invalid_argument with the
    // reason.
    static MailServer parse(const std::string& text, const std::string& own_host = "");
};

// A file inside a mail.
struct MailFile {
    std::string type;  // like image/jpeg
    std::string bytes;
    std::string name;  // in ASCII, without blanks or quotes; unique in its mail

    // For cid: URLs, RFC 2392.
    std::string content_id() const { return name + "@gavel.invalid"; }
};

struct Mail {
    std::string to;
    std::string subject;
    std::string text;      // UTF-8, with the line end \n
    Headers headers = {};  // additional ones
    std::string id = {};   // of Message-ID, without the host; the same in each attempt
    std::string sender_name = {};
    // Unix time until which somebody waits for it, and after which it is useless; 0: nobody does.
    std::int64_t awaited_until_us = 0;
    std::string html = {};  // the same content as `text`; "": there is only the text
    std::vector<std::shared_ptr<const MailFile>> pictures = {};  // that `html` shows
    std::optional<MailFile> attachment = {};
};

enum class MailResult : std::uint8_t {
    sent,
    refused,   // for good: the server does not accept this mail
    deferred,  // the server may accept this mail later, and others now
    failed,    // the server accepts no mail now
};

struct MailOutcome {
    MailResult result = MailResult::sent;
    std::string reason = {};  // for operators: the server's own words, without the recipient
    // With `failed`, from a Mailer: the attempt continues. Send the same mail to get its outcome.
    bool is_under_way = false;
};

// True for an address like ann@example.org. Addresses need ASCII, since many servers accept nothing
// else.
bool is_mail_address(std::string_view text);

// The value of a header for any text: plain, or encoded words (RFC 2047).
std::string mail_header_text(std::string_view text);

}  // namespace gavel
