#include "services/importers/release_0_2/stored_links.h"

#include <optional>
#include <string>

#include "common/base/json.h"
#include "services/contract/input.h"
#include "services/contract/store_tasks.h"

namespace gavel::release_0_2 {
namespace {

using accounts::AccountsStore;
using accounts::MailedLink;

// Nothing if it is unknown, has expired, or was used for another cookie. `sha256` is that of the
// link's secret, as hex digits.
std::optional<MailedLink> use_link(ViewFile& file, const std::string& sha256,
                                   const std::string& cookie, std::int64_t now_us) {
    if (!file.number("SELECT 1 FROM mailed_links WHERE sha256 = ?1", sha256)) return std::nullopt;
    std::optional<MailedLink> link;
    file.write(ViewFile::Durability::synced, [&] {
        Statement row = file.statement(
            "UPDATE mailed_links SET cookie = ?1 WHERE sha256 = ?2 AND expires_us > ?3"
            " AND cookie IN ('', ?1) RETURNING email, account, expires_us, client IS NULL",
            cookie, sha256, now_us);
        if (!row.step()) return;
        const auto account = static_cast<AccountNumber>(row.column_int(1));
        using Use = MailedLink::Use;
        const Use use = row.column_int(3) == 1     ? Use::message
                        : account == house_account ? Use::sign_up
                                                   : Use::new_address;
        link = {use, row.column_int(2), account, 0, "", std::string(row.column_bytes(0))};
        row.reset();
    });
    return link;
}

void erase_links_of(ViewFile& file, AccountNumber account) {
    if (!file.number("SELECT 1 FROM mailed_links WHERE email <> '' LIMIT 1")) return;
    // A link that was sent to a new address stores no account number, so it cannot be matched to
    // this account. Therefore all used links are deleted as well.
    file.write(ViewFile::Durability::synced, [&] {
        file.run("DELETE FROM mailed_links WHERE account = ?1 OR cookie <> ''", account);
    });
    remove_deleted_rows(file);
}

// Returns false once no link is left.
bool delete_expired(ViewFile& file, std::int64_t now_us) {
    if (!file.number("SELECT 1 FROM mailed_links LIMIT 1")) return false;
    const bool has_addresses =
        file.number("SELECT 1 FROM mailed_links WHERE expires_us <= ?1 AND email <> ''", now_us)
            .has_value();
    file.write(ViewFile::Durability::not_synced,
               [&] { file.run("DELETE FROM mailed_links WHERE expires_us <= ?1", now_us); });
    if (has_addresses) remove_deleted_rows(file);
    return true;
}

Task<Response> response_from(const Router::Route& route, const JSONRequest& request) {
    return response_of([&](const Responder& respond) { route.answer(request, respond); });
}

}  // namespace

void remove_deleted_rows(ViewFile& file) {
    file.database().execute("VACUUM");
    file.drop_old_pages("name");
}

StoredLinks::StoredLinks(Host& host, accounts::AccountsService& service)
    : host_(host), service_(service), requests_(service.request_logger()) {
    const auto through = [this](auto handler) -> Router::Decorator {
        return [this, handler](const JSONRequest& request, const Responder& respond,
                               const Router::Route& next) {
            if (!may_have_links_) return next.answer(request, respond);
            requests_.answer(request, respond, [this, handler, &next](const JSONRequest& kept) {
                return (this->*handler)(kept, &next);
            });
        };
    };
    service.router().decorate("POST", "/sign_in", through(&StoredLinks::sign_in));
    service.router().decorate("DELETE", "/names/<account>", through(&StoredLinks::erase_account));
    tasks_.add(delete_expired_until_empty());
}

Task<Response> StoredLinks::sign_in(JSONRequest request, const Router::Route* next) {
    nlohmann::json proof = request.object();
    if (!proof.contains("link")) co_return co_await response_from(*next, request);
    const auto lookup = run_on(
        service_.disk(), [link = text_member(proof, "link"), cookie = text_member(proof, "cookie"),
                          now_us = host_.wall_clock_us()](AccountsStore& store) {
            return use_link(store.file(), link, cookie, now_us);
        });
    const auto stored = co_await lookup;
    if (!stored.was_queued) co_return JSONResponse::unavailable(accounts::disk_overloaded);
    if (stored.error) co_return response_to(*stored.error);
    if (stored.value) proof["sealed"] = stored.value->secret(service_.links());
    const JSONRequest converted(request.method(), request.target(), json_text(proof));
    co_return co_await response_from(*next, converted);
}

Task<Response> StoredLinks::erase_account(JSONRequest request, const Router::Route* next) {
    Response answer = co_await response_from(*next, request);
    if (answer.status != 204) co_return answer;
    const Task<Response> erased = accounts::answer_from(
        service_.disk(), [account = accounts::account_of(request)](AccountsStore& store) {
            erase_links_of(store.file(), account);
            return no_content();
        });
    co_return co_await erased;
}

Task<> StoredLinks::delete_expired_until_empty() {
    for (;;) {
        const auto deletion =
            run_on(service_.disk(), [now_us = host_.wall_clock_us()](AccountsStore& store) {
                return delete_expired(store.file(), now_us);
            });
        const auto links_left = co_await deletion;
        may_have_links_ = !links_left.ok() || links_left.value;
        if (!may_have_links_) co_return;
        co_await pause_ms(host_.loop(), limits::audit_cleaning_ms);
    }
}

}  // namespace gavel::release_0_2
