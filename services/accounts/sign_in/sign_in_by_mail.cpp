#include <algorithm>
#include <exception>
#include <utility>

#include "common/http/invalid_field.h"
#include "common/http/json_request.h"
#include "common/http/url.h"
#include "services/accounts/mails/mails.h"
#include "services/accounts/mails/recipient.h"
#include "services/accounts/sign_in/sign_in_handler.h"
#include "services/contract/input.h"
#include "services/contract/limits.h"
#include "services/contract/person.h"
#include "services/contract/store_tasks.h"

// The part of SignInHandler that sends mailed links, and follows them.
namespace gavel::accounts {
namespace {

using nlohmann::json;
using Use = MailedLink::Use;

HTTPError used_link() {
    return {{410, "link_used"}, used_link_message};
}

HTTPError too_many_links() {
    return {429,
            "too many links were requested from here, try again in an hour",
            {{"Retry-After", "3600"}}};
}

// Most servers deliver ann+1@example.org to ann@example.org.
std::string mailbox_of(const std::string& email) {
    const auto at = email.rfind('@');
    return email_identity(email.substr(0, std::min(at, email.find('+'))) + email.substr(at));
}

// Only the part from "#/" on, so that nobody can have the house mail a link to another site.
std::string read_page(const json& object) {
    if (object.value("page", json()).is_null()) return "";
    std::string page = text_member(object, "page");
    const auto is_visible = [](char c) { return c > ' ' && c <= '~'; };
    if (!page.starts_with("#/") || page.size() > limits::max_link_page_bytes ||
        !std::ranges::all_of(page, is_visible)) {
        throw invalid_field("page", "page must begin with #/, and have at most " +
                                        std::to_string(limits::max_link_page_bytes) +
                                        " ASCII characters without blanks");
    }
    return page;
}

// The end of a link's URL. The link leads to the lot unless that is 0, and to the page unless "".
std::string link_text(std::uint64_t auction_id, const std::string& secret,
                      const std::string& page) {
    const std::string lot = auction_id == 0 ? "" : std::to_string(auction_id) + '/';
    return lot + secret + (page.empty() ? "" : "?page=" + percent_encode(page));
}

}  // namespace

// ---- Sending -----------------------------------------------------------------------------------

Task<Response> SignInHandler::mail_link(JSONRequest request) {
    if (!parts_.mails.has_server()) throw HTTPError(404, no_mail_server);
    const json& object = request.object();
    const std::int64_t now_us = parts_.host.wall_clock_us();
    MailedLink link{.expires_us = now_us + limits::mailed_link_us,
                    .account = object.value("account", house_account),
                    .email = read_email(object),
                    .language = read_language(object),
                    .region = read_region(object),
                    .origin = object.value("origin", std::uint64_t{0})};
    const std::string mailbox =
        to_hex(bytes_of(hmac_sha256(parts_.secret, mailbox_of(link.email))));
    const std::uint64_t auction_id = parse_id(text_member(object, "auction_id")).value_or(0);
    const std::string page = read_page(object);
    const bool with_code = object.value("with_code", json()) == true;
    if (parts_.mails.is_full()) {
        co_return JSONResponse::unavailable("too many mails are waiting, try again later", 60);
    }

    json made = json::object();
    const bool has_quota = co_await take_quota(mailbox, text_member(object, "client"), now_us);
    if (has_quota) {
        link = co_await choose_use(link, request.caller());
        const std::string secret = link.secret(parts_.links);
        const House house = co_await parts_.directory.read_house();
        if (with_code) made = co_await make_code(mailbox, link.account, secret);
        Mail mail = sign_in_mail({parts_.public_url, house.profile, link.language, "", house.logo},
                                 link_text(auction_id, secret, page),
                                 link.use == Use::new_address ? link.account : house_account,
                                 text_member(made, "code"));
        mail.to = link.email;
        mail.awaited_until_us = link.expires_us;
        parts_.mails.send(std::move(mail), with_code);
    } else if (with_code) {
        // The answer must not reveal that others have requested links to this address.
        made = co_await make_code(mailbox, link.account, "");
    }
    made.erase("code");
    co_return JSONResponse(202, made);
}

Task<bool> SignInHandler::take_quota(std::string mailbox, std::string client, std::int64_t now_us) {
    const auto taken = run_on(
        parts_.disk,
        [mailbox = std::move(mailbox), client = std::move(client), now_us](AccountsStore& store) {
            return store.mails().take_quota(mailbox, client, now_us);
        });
    const auto quota = co_await taken;
    if (!quota.was_queued) throw HTTPError(JSONResponse::unavailable(disk_overloaded));
    if (quota.error || quota.value == MailStore::Quota::full) {
        throw HTTPError(JSONResponse::unavailable("no mail can be sent now, try again later"));
    }
    if (quota.value == MailStore::Quota::client_used_up) throw too_many_links();
    co_return quota.value == MailStore::Quota::granted;
}

// If the address belongs to an account, the link signs in to that account, even if a different
// account requested the link.
Task<MailedLink> SignInHandler::choose_use(MailedLink link, Caller caller) {
    Holder holder = co_await parts_.directory.find(email_identity(link.email));
    if (holder.account != house_account) {
        link.use = Use::sign_in;
        link.confirms = link.account == holder.account && link.origin == 0;
    } else if (link.account == house_account) {
        link.use = Use::sign_up;
    } else {
        link.use = Use::new_address;
        holder = co_await parts_.directory.read_for(caller, link.account);
    }
    link.account = holder.account;
    link.revocations = holder.revocations;
    link.generation = holder.generation;
    if (link.language.empty()) link.language = holder.text("language");
    co_return link;
}

Task<json> SignInHandler::make_code(std::string mailbox, AccountNumber account,
                                    std::string secret) {
    const json code{{"mailbox", mailbox}, {"account", account}, {"link", secret}};
    try {
        co_return co_await parts_.directory.ask("POST", "/codes", code);
    } catch (const std::exception&) {
        // The link is mailed even if the leader makes no code.
        co_return json::object();
    }
}

Task<> SignInHandler::inform_former_address(Holder before) {
    if (!parts_.mails.has_server() || before.text("email").empty()) co_return;
    House house;
    try {
        house = co_await parts_.directory.read_house();
    } catch (const std::exception&) {
        // The mail is sent without the house's profile.
    }
    Mail mail = former_address_mail(
        {parts_.public_url, house.profile, before.text("language"), "", house.logo},
        before.account);
    mail.to = before.text("email");
    mail.awaited_until_us = parts_.host.wall_clock_us() + limits::message_keep_us;
    parts_.mails.send(std::move(mail));
}

// ---- Following ---------------------------------------------------------------------------------

Task<Response> SignInHandler::use_link(json object) {
    const std::string sealed = text_member(object, "sealed");
    const auto link = MailedLink::read(sealed, parts_.links);
    if (!link || link->expires_us <= parts_.host.wall_clock_us()) throw used_link();
    const LinkUse use{sha256_text(sealed), text_member(object, "cookie")};
    co_return co_await follow(*link, use);
}

// A right code stands for the link in its mail. So the two work once in all, and whatever revokes
// the link also revokes the code.
Task<Response> SignInHandler::use_code(json object) {
    const json guess{{"challenge", text_member(object, "challenge")},
                     {"code", text_member(object, "digits")}};
    std::string sealed;
    try {
        sealed = text_member(co_await parts_.directory.ask("POST", "/codes/check", guess), "link");
    } catch (const HTTPError& error) {
        if (contradicts_records(error)) throw HTTPError({410, "link_only"}, link_only_message);
        throw;
    }
    const auto link = MailedLink::read(sealed, parts_.links);
    if (!link || link->expires_us <= parts_.host.wall_clock_us()) throw used_link();
    const LinkUse use{sha256_text(sealed), text_member(object, "cookie"), true};
    co_return co_await follow(*link, use);
}

Task<Response> SignInHandler::follow(MailedLink link, LinkUse use) {
    try {
        if (link.use == Use::sign_up) {
            const json person = with_address(link.email, link.language, link.region);
            const json hashes{{"link", use.link}, {"cookie", use.cookie}};
            const Holder created =
                co_await parts_.directory.sign_up(email_identity(link.email), person, hashes);
            co_return co_await note_use(link, created, 0, use);
        }
        Holder holder = co_await parts_.directory.read(link.account);
        if (holder.generation != link.generation) throw used_link();
        if (link.use != Use::new_address) {
            co_return co_await note_use(link, holder, link.revocations, use);
        }
        // Changing the address increments the account's revocation count, which invalidates all its
        // mailed links. So the use of this link is recorded with the incremented count.
        if (holder.text("email") != link.email) holder = co_await change_address(link, holder);
        co_return co_await note_use(link, holder, link.revocations + 1, use);
    } catch (const HTTPError& error) {
        if (contradicts_records(error)) throw used_link();
        throw;
    }
}

Task<Holder> SignInHandler::change_address(MailedLink link, Holder holder) {
    json patch = with_address(link.email, link.language, link.region);
    if (link.origin != 0) patch["origins"][email_identity(link.email)] = link.origin;
    const json change{{"patch", patch}, {"if_revocations", link.revocations}};
    Holder changed = co_await parts_.directory.change(holder.account, change);
    tasks_.add(inform_former_address(std::move(holder)));
    co_return changed;
}

Task<Response> SignInHandler::note_use(MailedLink link, Holder holder, std::uint32_t revocations,
                                       LinkUse use) {
    // The log remembers the use for a while after the link expires, because a machine whose clock
    // is behind would still accept the link.
    const std::int64_t lifetime_us =
        link.expires_us - parts_.host.wall_clock_us() + limits::mailed_link_us;
    const json note{{"link", use.link},
                    {"cookie", use.cookie},
                    {"revocations", revocations},
                    {"lifetime_us", lifetime_us}};
    co_await parts_.directory.ask("POST", "/people/" + std::to_string(holder.account) + "/links",
                                  note);
    json patch = json::object();
    if (!link.language.empty() && link.language != holder.text("language")) {
        patch["language"] = link.language;
    }
    if (!link.region.empty() && link.region != holder.text("region")) patch["region"] = link.region;
    const std::string identity =
        email_identity(link.use == Use::message ? holder.text("email") : link.email);
    if (link.confirms && origin_of(holder.person, identity, holder.account) != 0) {
        patch["desk_emails"][identity] = nullptr;
        patch["origins"][identity] = nullptr;
    }
    if (!patch.empty()) holder = co_await parts_.directory.patch(holder.account, patch);
    const char* const proof = use.is_by_code             ? "code"
                              : link.use == Use::message ? "message"
                                                         : "mail";
    co_return proved(holder.account, revocations, proof,
                     origin_of(holder.person, identity, holder.account));
}

}  // namespace gavel::accounts
