#pragma once

#include <doctest/doctest.h>

#include <cstddef>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "common/base/json.h"
#include "services/accounts/accounts_service.h"
#include "services/auction/auction_service.h"
#include "tests/support/recorded_answer.h"
#include "tests/support/test_host.h"
#include "tests/support/waiting_scheduler.h"

namespace gavel::accounts {

// The accounts service, an auction service with the accounts 1 to 42, and a mail server.
struct ServedAccounts {
    using json = nlohmann::json;

    testing::WaitingScheduler scheduler;
    testing::TestHost host{scheduler, 1'700'000'000'000'000};
    auction::AuctionService auctions{host};
    InProcessServiceClient client{scheduler, auctions.handler()};
    std::vector<Mail> mails;        // with a link; read them after secret_of_mail()
    std::vector<Mail> other_mails;  // without one
    std::unique_ptr<AccountsService> service;

    explicit ServedAccounts(const std::string& path = ":memory:") {
        apply(auction::CreateAccounts{42, {Role::bidder, 0}});
        restart(path);
    }

    // Replaces the accounts service. Its mail server answers each attempt with `result`.
    void restart(const std::string& path, MailResult result = MailResult::sent) {
        service.reset();
        const auto send = [this, result](const Mail& mail, auto, const auto&) {
            host.loop().post([this, mail] {
                (mail.text.find("/#/in/") == std::string::npos ? other_mails : mails)
                    .push_back(mail);
            });
            return MailOutcome{result};
        };
        service = std::make_unique<AccountsService>(
            host, client,
            AccountsService::Options{.path = path,
                                     .public_url = "https://auctions.example.org",
                                     .send_mail = send,
                                     .secrets = {"the secret of the cluster"}});
    }

    auction::Outcome apply(auction::Action action) {
        std::optional<auction::Outcome> result;
        scheduler.run_ready();
        auctions.house().submit({.action = std::move(action)},
                                [&result](auto, const auction::Outcome* outcome) {
                                    REQUIRE(outcome != nullptr);
                                    result = *outcome;
                                });
        scheduler.run_ready();
        return result.value();
    }

    std::shared_ptr<const testing::RecordedAnswer> send(const std::string& method,
                                                        const std::string& target,
                                                        const std::string& body = {}) {
        auto answer = testing::ask(*service, method, target, body, {{caller_header, "house"}});
        scheduler.run_ready();
        scheduler.run_until([&] { return answer->arrived; });
        return answer;
    }
    // Checks the status, and returns the body.
    json ask(int status, const std::string& method, const std::string& target,
             const json& body = json::object()) {
        const auto answer = send(method, target, json_text(body));
        INFO(method << " " << target << ": " << answer->body());
        CHECK(answer->status() == status);
        return answer->body().empty() ? json() : parse_json(answer->body());
    }

    // As if the person had signed up with this address.
    void set_email(AccountNumber account, const std::string& email) {
        const json change{{"patch", {{"email", email}, {"key", "key" + std::to_string(account)}}}};
        const auto answer =
            testing::ask(auctions.handler(), "PATCH", "/people/" + std::to_string(account),
                         json_text(change), {{caller_header, "house"}});
        scheduler.run_ready();
        scheduler.run_until([&] { return answer->arrived; });
        REQUIRE(answer->status() == 200);
    }

    // The secret of the link in the mail number `count`.
    std::string secret_of_mail(std::size_t count) {
        scheduler.run_until([&] { return mails.size() >= count; });
        const std::string& text = mails[count - 1].text;
        const auto end = text.find('\n', text.find("/#/in/"));
        const auto begin = text.rfind('/', end) + 1;
        return text.substr(begin, end - begin);
    }
    // What a gateway sends for a link.
    static json link_proof(const std::string& link, const char* cookie = "c1") {
        return {{"link", sha256_text(link)}, {"sealed", link}, {"cookie", sha256_text(cookie)}};
    }
    std::string challenge() { return ask(200, "GET", "/sign_in")["challenge"]; }
};

}  // namespace gavel::accounts
