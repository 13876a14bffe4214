#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "common/host/host.h"
#include "common/http/json_request_handler.h"
#include "common/mail/mailer.h"
#include "common/metrics/metrics_page.h"
#include "common/runtime/retention_clock.h"
#include "common/runtime/task.h"
#include "common/storage/exclusive_database.h"
#include "services/accounts/alarms/alarm_handler.h"
#include "services/accounts/audit_copier.h"
#include "services/accounts/delivery/delivery_handler.h"
#include "services/accounts/delivery/refresh_token_keeper.h"
#include "services/accounts/records/accounts_store.h"
#include "services/accounts/records/directory.h"
#include "services/accounts/sign_in/awaited_mails.h"
#include "services/accounts/sign_in/sign_in_handler.h"
#include "services/contract/stored_view.h"

namespace gavel::accounts {

// The accounts service (README.md). Answers other services of the installation only: it knows no
// rights, and they have checked the caller. Created, used and destroyed on the loop's thread;
// borrows the host and the clients.
//
//   GET /names?numbers=42,57&emails=1&public=1    {names: {"42": "Ann"}, emails?}, of at most 1,000
//   PUT /names/<account> {name}       {name} as RFC 8266 normalises it; 400 if empty or too long
//   PUT /names/<account>/address      the postal address
//   DELETE /names/<account>           204 once the leader has erased a deleted account's person
//   GET /sign_in?account=             {sign_in, challenge, provider, account?}: the ways to sign in
//   POST /sign_in/mail {email, client, account?, language?, region?, auction_id?, page?,
//                       with_code?}   202 {challenge?}; 429 for a client over its quota
//   POST /sign_in/provider {secret}   {url} of the provider's page
//   POST /sign_in                     {sealed, link, cookie}, {challenge, digits, cookie},
//                                     {passkey} or {code, state, secret} give what proved()
//                                     returns; a new person gets an account
//   PATCH /sign_in/<account>          {email: null}, {language}, {messages} or {passkeys}; 204
//   PUT /sign_in/<account>/email      a guest's first address; with ?by_operator=1 a correction
//   POST /mails, /pushes {id, account, kind, notices}
//                                     {result, reason}: sent, skipped, refused, deferred or failed
//   POST /mails/reminders {accounts}  {reminded}: those with an address
//   POST /alarms                      see AlarmHandler
//   POST /audit {rows}; GET /audit/rows?after=    204; {rows, last} for another machine
//   GET /backup                       a copy of the database, without deleted content
//   /mails/server, /mails/test, /unsubscribe/<key>, /push, GET /audit: as below /api
class AccountsService : public JSONRequestHandler {
  public:
    // Calls back with true once the process has read the settings of the house, or with false if it
    // cannot read them now.
    using AwaitSettings = std::function<void(std::function<void(bool)>)>;
    struct Options {
        std::string path;  // "" or ":memory:": everything is kept in memory
        // Called on the loop after a failed sync: the content of the disk is unknown, so the
        // process must end.
        std::function<void(const std::string&)> on_fatal = {};
        std::string public_url = {};       // of the dashboard, without a slash at its end
        Mailer::Send send_mail = nullptr;  // null: there is no mail server
        std::optional<ProviderSettings> provider = std::nullopt;
        // The cluster's secret, and the one that it replaces or is replaced by.
        std::vector<std::string> secrets = {""};
        AuditCopier::Machines other_machines = nullptr;
        bool allow_private_endpoints = false;                        // of Web Push
        std::string push_contact = {};                               // see PushSender
        std::shared_ptr<RefreshToken> mail_refresh_token = nullptr;  // that send_mail uses
        AwaitSettings await_settings = nullptr;  // null: set_mail() is never called
        std::string alarms_path = {};  // of the operators' addresses; "": they stay in memory
    };

    // Opens the file. Throws a StorageError that says what to do when that is impossible.
    AccountsService(Host& host, ServiceClient& auctions, Options options);
    ~AccountsService() override { request_tasks().clear(); }

    void start();
    // Replaces these three options.
    void set_mail(Mailer::Send send, const std::shared_ptr<RefreshToken>& token,
                  std::string push_contact);
    void append_to(MetricsPage& page) const;
    // For the start, which imports what release 0.2 has stored in the file.
    AccountsDisk& disk() { return disk_; }
    const Sealer& links() const { return links_; }

    void handle(JSONRequest&& request, Responder respond) const override;
    // Other machines know only the address of this machine's node, which must serve this route.
    const Router::Route& route_for_machines() const { return router().at("GET", "/audit/rows"); }

  private:
    Task<> start_mail_in_next_turn();

    // For the routes that send messages, since the page Setup may have named the mail server.
    void await_mail_settings(const JSONRequest& request, const Responder& respond,
                             const Router::Route& next);
    Task<> answer_with_settings(JSONRequest request, Responder respond, const Router::Route* next);

    Task<Response> describe(JSONRequest request);
    Task<Response> read_names(JSONRequest request);
    Task<Response> set_name(JSONRequest request);
    Task<Response> set_address(JSONRequest request);
    Task<Response> erase_name(JSONRequest request);
    Task<Response> add_to_audit_log(const JSONRequest& request);
    Task<Response> read_audit_log(const JSONRequest& request);
    Task<Response> send_audit_rows(const JSONRequest& request);
    Task<Response> send_copy(const JSONRequest& request);
    // Deletes expired rows, also while no new ones arrive.
    Task<> keep_deleting_expired();
    // By how much the wall clock has recently jumped ahead.
    std::int64_t clock_ahead_s();

    Host& host_;
    const AwaitSettings await_settings_;
    WriteErrorReporter trouble_;
    AccountsStore store_;
    // Read before the thread uses the store.
    std::vector<MailStore::Waiting> stored_mails_ = store_.mails().waiting();
    // Declared after everything that its tasks use, since its destructor runs all tasks.
    std::unique_ptr<Executor> thread_;
    AccountsDisk disk_;
    Directory directory_;
    const Sealer links_;
    std::unique_ptr<RefreshTokenKeeper> token_keeper_;  // null without a refresh token
    Mailer mailer_;
    AwaitedMails mails_;
    SignInHandler sign_in_;
    PushHandler pushes_;
    DeliveryHandler deliveries_;
    SealedFile alarms_copy_;
    AlarmHandler alarms_;
    const std::unique_ptr<AuditCopier> audit_copier_;  // null without other machines
    std::uint64_t audit_rows_ = 0;
    RetentionClock retention_clock_;
    Tasks tasks_;
};

}  // namespace gavel::accounts
