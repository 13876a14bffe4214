#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <stop_token>
#include <string>
#include <vector>

#include "common/host/host.h"
#include "common/http/json_request_handler.h"
#include "common/runtime/task.h"
#include "services/accounts/records/accounts_store.h"
#include "services/accounts/records/directory.h"
#include "services/accounts/records/mailed_link.h"
#include "services/accounts/sign_in/awaited_mails.h"
#include "services/accounts/sign_in/passkeys.h"
#include "services/accounts/sign_in/provider.h"

namespace gavel::accounts {

// The routes for signing in without a link from an operator (README.md). They only prove a person's
// identity, and create the account of a new person; the gateway signs the person in. Loop thread
// only; borrows all parts.
class SignInHandler : public JSONRequestHandler {
  public:
    struct Parts {
        Host& host;
        AccountsDisk& disk;
        Directory& directory;
        const Sealer& links;
        AwaitedMails& mails;
        std::string public_url = {};
        std::string secret = {};  // of the cluster
        std::optional<ProviderSettings> provider = std::nullopt;
    };

    explicit SignInHandler(Parts parts);
    ~SignInHandler() override;

    // The members `sign_in`, `challenge` and `provider`.
    nlohmann::json ways() const;

  private:
    // The hashes of the secrets of a link, and of the cookie that it becomes.
    struct LinkUse {
        std::string link;
        std::string cookie;
        bool is_by_code = false;  // the person has entered the code of the link's mail
    };

    Task<Response> prove(const JSONRequest& request);
    Task<Response> change_account(JSONRequest request);
    // The patch of a person for the body of `PATCH /sign_in/<account>`. Throws HTTPError.
    nlohmann::json read_patch(const nlohmann::json& object) const;
    Task<Response> give_address(JSONRequest request);
    Task<Response> correct_address(AccountNumber account, std::string wrong, std::string right);
    Task<Response> unsubscribe(JSONRequest request);
    Task<Response> use_passkey(nlohmann::json object);
    // The members of a person with this address.
    nlohmann::json with_address(const std::string& email, const std::string& language,
                                const std::string& region) const;

    // In sign_in_by_mail.cpp.
    Task<Response> mail_link(JSONRequest request);
    // Counts a request for a link. False if the mailbox has used up its quota; throws HTTPError for
    // the other limits. `mailbox` is a keyed hash of the address.
    Task<bool> take_quota(std::string mailbox, std::string client, std::int64_t now_us);
    // Sets the use and the account of a link, whose `account` is the one that asks for it.
    Task<MailedLink> choose_use(MailedLink link, Caller caller);
    // Has the leader make a code for the link with this secret: {code, challenge}, or {}.
    Task<nlohmann::json> make_code(std::string mailbox, AccountNumber account, std::string secret);
    Task<> inform_former_address(Holder before);
    Task<Response> use_link(nlohmann::json object);
    Task<Response> use_code(nlohmann::json object);
    Task<Response> follow(MailedLink link, LinkUse use);
    Task<Holder> change_address(MailedLink link, Holder holder);
    Task<Response> note_use(MailedLink link, Holder holder, std::uint32_t revocations, LinkUse use);

    // In sign_in_by_provider.cpp.
    Task<Response> begin_with_provider(const JSONRequest& request);
    Task<Response> use_provider(nlohmann::json object);
    // Runs `work` on a thread that calls the provider. The task has its response, or its error.
    Task<Response> ask_provider(std::function<Response(Provider&)> work);

    const Parts parts_;
    const PasskeyChecks passkeys_;
    std::unique_ptr<Provider> provider_;  // null: there is none
    std::stop_source stop_;
    struct ProviderThread {
        std::unique_ptr<Executor> executor;
        std::shared_ptr<bool> calls = std::make_shared<bool>();  // each call has a copy
    };
    std::vector<ProviderThread> provider_threads_;  // joined before the provider is destroyed
    Tasks tasks_;
};

// Tells the gateway whose account it is, and how the person has proved that: "mail", "code",
// "message" for the link in a mail about lots, "passkey" or "provider". `revocations` is the
// account's count at the time of the proof, so that a later revocation also stops the rest of the
// sign-in.
Response proved(AccountNumber account, std::uint32_t revocations, const char* proof,
                std::uint64_t origin);

}  // namespace gavel::accounts
