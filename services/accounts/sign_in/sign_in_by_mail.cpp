#include <algorithm>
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

// The part of SignInHandler that sends mailed links, and follows them.
namespace gavel::accounts {
namespace {

using nlohmann::json;
using Use = MailedLink::Use;

HTTPError used_link() {
    return {{410, "link_used"}, used_link_message};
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

}  // namespace

// ---- Sending -----------------------------------------------------------------------------------

void SignInHandler::mail_link(const JSONRequest& request, const Responder& respond) {
    if (!parts_.mails.has_server()) throw HTTPError(404, no_mail_server);
    const json& object = request.object();
    const std::int64_t now_us = parts_.host.wall_clock_us();
    const MailedLink link{.expires_us = now_us + limits::mailed_link_us,
                          .account = object.value("account", house_account),
                          .email = read_email(object),
                          .language = read_language(object),
                          .region = read_region(object)};
    const LinkRequest wanted{
        .link = link,
        .caller = request.caller(),
        .mailbox = to_hex(bytes_of(hmac_sha256(parts_.secret, mailbox_of(link.email)))),
        .auction_id = parse_id(text_member(object, "auction_id")).value_or(0),
        .page = read_page(object),
        .with_code = object.value("with_code", json()) == true};
    if (parts_.mails.is_full()) {
        return respond(
            JSONResponse::unavailable("too many mails are waiting, try again later", 60));
    }
    const auto go_on = [this, wanted, respond](const std::optional<StorageError>& error,
                                               MailStore::Quota quota) {
        if (error || quota == MailStore::Quota::full) {
            return respond(JSONResponse::unavailable("no mail can be sent now, try again later"));
        }
        if (quota == MailStore::Quota::client_used_up) {
            return respond(JSONResponse::error(
                HTTPError(429, "too many links were requested from here, try again in an hour",
                          {{"Retry-After", "3600"}})));
        }
        // The answer must not reveal that others have requested links to this address.
        if (quota != MailStore::Quota::granted) {
            return make_code(wanted, "", respond, [](const std::string&) {});
        }
        choose_link(wanted, respond);
    };
    const bool is_queued = parts_.disk.run(
        [mailbox = wanted.mailbox, client = text_member(object, "client"), now_us](
            AccountsStore& store) { return store.mails().take_quota(mailbox, client, now_us); },
        lifetime_.guard(go_on));
    if (!is_queued) {
        respond(JSONResponse::unavailable("the accounts service is overloaded, try again"));
    }
}

// If the address belongs to an account, the link signs in to that account, even if a different
// account requested the link.
void SignInHandler::choose_link(LinkRequest wanted, const Responder& respond) {
    auto send_for = [this, wanted, respond](Use use, const Holder& holder) mutable {
        MailedLink& link = wanted.link;
        link.use = use;
        link.account = holder.account;
        link.revocations = holder.revocations;
        link.generation = holder.generation;
        if (link.language.empty()) link.language = holder.text("language");
        send_link(wanted, respond);
    };
    auto choose = [this, asking = wanted.link.account, caller = wanted.caller, respond,
                   send_for](const Holder& owner) mutable {
        if (owner.account != house_account) return send_for(Use::sign_in, owner);
        if (asking == house_account) return send_for(Use::sign_up, owner);
        parts_.directory.read_for(
            caller, asking, respond,
            [send_for](const Holder& holder) mutable { send_for(Use::new_address, holder); });
    };
    parts_.directory.find(email_identity(wanted.link.email), respond, choose);
}

void SignInHandler::send_link(const LinkRequest& wanted, const Responder& respond) {
    const auto send = [this, wanted](const House& house, const std::string& secret,
                                     const std::string& code) {
        const MailedLink& link = wanted.link;
        const std::string lot =
            wanted.auction_id == 0 ? "" : std::to_string(wanted.auction_id) + '/';
        const std::string query = wanted.page.empty() ? "" : "?page=" + percent_encode(wanted.page);
        Mail mail = sign_in_mail({parts_.public_url, house.profile, link.language, "", house.logo},
                                 lot + secret + query,
                                 link.use == Use::new_address ? link.account : house_account, code);
        mail.to = link.email;
        mail.awaited_until_us = link.expires_us;
        parts_.mails.send(std::move(mail));
    };
    const auto write = [this, wanted, respond, send](const std::string& secret) {
        parts_.directory.read_house(respond, [=, this](const House& house) {
            make_code(wanted, secret, respond, std::bind_front(send, house, secret));
        });
    };
    parts_.older.find_place(
        [this, link = wanted.link, respond, write](OlderPeopleMove::Place place) {
            if (place == OlderPeopleMove::Place::log) return write(link.secret(parts_.links));
            // A gateway of release 0.2 forwards only the hash of a link, so the link cannot carry
            // its own data. It is stored in the file instead.
            const std::string secret = std::string(mailed_link_prefix) +
                                       base64url(parts_.host.random_bytes(limits::salt_bytes));
            const Responder stored(lifetime_.guard([respond, write, secret](Response answer) {
                if (answer.status != 204) return respond(std::move(answer));
                write(secret);
            }));
            answer_from(parts_.disk, stored,
                        [link, secret, now_us = parts_.host.wall_clock_us()](AccountsStore& store) {
                            store.older().add_link(sha256_text(secret), link, now_us);
                            return no_content();
                        });
        });
}

void SignInHandler::make_code(const LinkRequest& wanted, const std::string& secret,
                              const Responder& respond,
                              const std::function<void(const std::string&)>& then) {
    const auto finish = [then](json made) {
        then(text_member(made, "code"));
        made.erase("code");
        return JSONResponse(202, made);
    };
    if (!wanted.with_code) return respond(finish(json::object()));
    // The link is mailed even if the leader makes no code, as one of an earlier release cannot.
    // NOLINTNEXTLINE(clang-analyzer-cplusplus.NewDeleteLeaks): std::function frees its copy
    const Responder answer(lifetime_.guard([finish, respond](Response response) {
        if (response.status != 202) return respond(finish(json::object()));
        respond(std::move(response));
    }));
    const json code{
        {"mailbox", wanted.mailbox}, {"account", wanted.link.account}, {"link", secret}};
    parts_.directory.ask("POST", "/codes", code, answer,
                         [finish, answer](const json& made) { answer(finish(made)); });
}

void SignInHandler::inform_former_address(const Holder& before) {
    if (!parts_.mails.has_server() || before.text("email").empty()) return;
    const auto write = [this, before](const House& house) {
        Mail mail = former_address_mail(
            {parts_.public_url, house.profile, before.text("language"), "", house.logo},
            before.account);
        mail.to = before.text("email");
        mail.awaited_until_us = parts_.host.wall_clock_us() + limits::message_keep_us;
        parts_.mails.send(std::move(mail));
    };
    const Responder without_profile(lifetime_.guard([write](const Response& answer) {
        if (answer.status != 204) write({});
    }));
    parts_.directory.read_house(without_profile, [=](const House& house) {
        write(house);
        without_profile(no_content());
    });
}

// ---- Following ---------------------------------------------------------------------------------

void SignInHandler::use_link(const json& object, const Responder& respond) {
    const std::string sealed = text_member(object, "sealed");
    const std::int64_t now_us = parts_.host.wall_clock_us();
    LinkUse use{text_member(object, "link"), text_member(object, "cookie"),
                refusing_with(used_link(), respond)};
    if (const auto link = MailedLink::read(sealed, parts_.links)) {
        if (link->expires_us <= now_us) return use.respond(JSONResponse::error(used_link()));
        use.link = sha256_text(sealed);
        return follow(*link, use);
    }
    const bool is_queued = parts_.disk.run(
        [link = use.link, cookie = use.cookie, now_us](AccountsStore& store) {
            return store.older().use_link(link, cookie, now_us);
        },
        lifetime_.guard([this, use](const auto& error, const std::optional<MailedLink>& link) {
            if (error) return use.respond(response_to(*error));
            if (!link) return use.respond(JSONResponse::error(used_link()));
            follow(*link, use);
        }));
    if (!is_queued) {
        use.respond(JSONResponse::unavailable("the accounts service is overloaded, try again"));
    }
}

// A right code stands for the link in its mail. So the two work once in all, and whatever revokes
// the link also revokes the code.
void SignInHandler::use_code(const json& object, const Responder& respond) {
    const Responder answer = refusing_with({{410, "link_only"}, link_only_message}, respond);
    const auto use = [this, answer, cookie = text_member(object, "cookie")](const json& right) {
        const std::string sealed = text_member(right, "link");
        const auto link = MailedLink::read(sealed, parts_.links);
        if (!link || link->expires_us <= parts_.host.wall_clock_us()) throw used_link();
        follow(*link, {sha256_text(sealed), cookie, refusing_with(used_link(), answer), true});
    };
    const json guess{{"challenge", text_member(object, "challenge")},
                     {"code", text_member(object, "digits")}};
    parts_.directory.ask("POST", "/codes/check", guess, answer, use);
}

// In links of release 0.2, and in sign-up links, the generation is empty.
void SignInHandler::follow(const MailedLink& link, const LinkUse& use) {
    if (link.use == Use::sign_up) {
        const auto admit = [this, link, use](const Holder& holder) {
            if (holder.account != house_account) return note_use(link, holder, 0, use);
            use.respond(JSONResponse(200, {{"account", nullptr}, {"email", link.email}}));
        };
        return parts_.directory.sign_up(
            email_identity(link.email), with_address(link.email, link.language, link.region),
            use.respond, admit, {{"link", use.link}, {"cookie", use.cookie}});
    }
    parts_.directory.read(link.account, use.respond, [this, link, use](const Holder& holder) {
        if (holder.generation != link.generation) throw used_link();
        if (link.use == Use::new_address) return change_address(link, holder, use);
        note_use(link, holder, link.revocations, use);
    });
}

// Changing the address increments the account's revocation count, which invalidates all its mailed
// links. So the use of this link is recorded with the incremented count.
void SignInHandler::change_address(const MailedLink& link, const Holder& holder,
                                   const LinkUse& use) {
    if (holder.text("email") == link.email)
        return note_use(link, holder, link.revocations + 1, use);
    const json change{{"patch", with_address(link.email, link.language, link.region)},
                      {"if_revocations", link.revocations}};
    parts_.directory.change(holder.account, change, use.respond, [=, this](const Holder& changed) {
        inform_former_address(holder);
        note_use(link, changed, link.revocations + 1, use);
    });
}

void SignInHandler::note_use(const MailedLink& link, const Holder& holder,
                             std::uint32_t revocations, const LinkUse& use) {
    // The log remembers the use for a while after the link expires, because a machine whose clock
    // is behind would still accept the link.
    const std::int64_t lifetime_us =
        link.expires_us - parts_.host.wall_clock_us() + limits::mailed_link_us;
    const json note{{"link", use.link},
                    {"cookie", use.cookie},
                    {"revocations", revocations},
                    {"lifetime_us", lifetime_us}};
    const char* const proof = use.is_by_code             ? "code"
                              : link.use == Use::message ? "message"
                                                         : "mail";
    const auto admit = [this, link, holder, revocations, proof,
                        respond = use.respond](const json&) {
        const auto answer = [respond, revocations, proof](const Holder& known) {
            respond(proved(known.account, revocations, proof));
        };
        json patch = json::object();
        for (const auto& [name, value] :
             {std::pair("language", link.language), {"region", link.region}}) {
            if (!value.empty() && value != holder.text(name)) patch[name] = value;
        }
        if (patch.empty()) return answer(holder);
        parts_.directory.change(holder.account, {{"patch", patch}}, respond, answer);
    };
    parts_.directory.ask("POST", "/people/" + std::to_string(holder.account) + "/links", note,
                         use.respond, admit);
}

}  // namespace gavel::accounts
