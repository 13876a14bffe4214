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
#include "services/accounts/records/accounts_store.h"
#include "services/accounts/records/directory.h"
#include "services/accounts/records/mailed_link.h"
#include "services/accounts/release_0_2/older_people_move.h"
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
        OlderPeopleMove& older;
        const Sealer& links;
        AwaitedMails& mails;
        std::string public_url = {};
        std::string secret = {};  // of the cluster
        std::optional<ProviderSettings> provider = std::nullopt;
    };

    explicit SignInHandler(Parts parts);
    ~SignInHandler() override { stop_.request_stop(); }

    // The members `sign_in`, `challenge` and `provider`.
    nlohmann::json ways() const;
    bool has_provider() const { return provider_ != nullptr; }

  private:
    // The hashes of the secrets of a link, and of the cookie that it becomes.
    struct LinkUse {
        std::string link;
        std::string cookie;
        Responder respond;
        bool is_by_code = false;  // the person has entered the code of the link's mail
    };
    // A request for a mailed link.
    struct LinkRequest {
        MailedLink link;
        Caller caller;
        std::string mailbox;           // a keyed hash of the address
        std::uint64_t auction_id = 0;  // the lot to which the link leads; 0: none
        std::string page = {};         // the page to which it leads, like "#/mine"; "": none
        bool with_code = false;
    };

    void prove(const JSONRequest& request, const Responder& respond);
    void add_identity(const JSONRequest& request, const Responder& respond);
    void change_account(const JSONRequest& request, const Responder& respond);
    void give_address(const JSONRequest& request, const Responder& respond);
    void correct_address(AccountNumber account, const std::string& wrong, const std::string& right,
                         const Responder& respond);
    void unsubscribe(const JSONRequest& request, const Responder& respond);
    void use_passkey(const nlohmann::json& object, const Responder& respond);
    // The members of a person with this address.
    nlohmann::json with_address(const std::string& email, const std::string& language,
                                const std::string& region) const;

    // In sign_in_by_mail.cpp.
    void mail_link(const JSONRequest& request, const Responder& respond);
    void choose_link(LinkRequest wanted, const Responder& respond);
    void send_link(const LinkRequest& wanted, const Responder& respond);
    // Passes the code for the link's mail to `then`, or "" if it gets none, and answers with 202.
    void make_code(const LinkRequest& wanted, const std::string& secret, const Responder& respond,
                   const std::function<void(const std::string&)>& then);
    void use_code(const nlohmann::json& object, const Responder& respond);
    void use_link(const nlohmann::json& object, const Responder& respond);
    void follow(const MailedLink& link, const LinkUse& use);
    void change_address(const MailedLink& link, const Holder& holder, const LinkUse& use);
    void note_use(const MailedLink& link, const Holder& holder, std::uint32_t revocations,
                  const LinkUse& use);
    void inform_former_address(const Holder& before);

    // In sign_in_by_provider.cpp.
    void begin_with_provider(const JSONRequest& request, const Responder& respond);
    void use_provider(const nlohmann::json& object, const Responder& respond);
    // Runs `work` on a thread that calls the provider, and answers with its response.
    void ask_provider(const Responder& respond, std::function<Response(Provider&)> work);

    const Parts parts_;
    const PasskeyChecks passkeys_;
    std::unique_ptr<Provider> provider_;  // null: there is none
    std::stop_source stop_;
    Lifetime lifetime_;
    struct ProviderThread {
        std::unique_ptr<Executor> executor;
        std::shared_ptr<bool> calls = std::make_shared<bool>();  // each call has a copy
    };
    std::vector<ProviderThread> provider_threads_;  // last: joined before the rest is destroyed
};

// Tells the gateway whose account it is, and how the person has proved that: "mail", "code",
// "message" for the link in a mail about lots, "passkey" or "provider". `revocations` is the
// account's count at the time of the proof, so that a later revocation also stops the rest of the
// sign-in.
Response proved(AccountNumber account, std::uint32_t revocations, const char* proof);

}  // namespace gavel::accounts
