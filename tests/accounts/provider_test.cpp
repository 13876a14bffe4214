#include "services/accounts/sign_in/provider.h"

#include <doctest/doctest.h>

#include <functional>
#include <future>
#include <latch>
#include <mutex>
#include <optional>
#include <stdexcept>
#include <string>
#include <utility>
#include <vector>

#include "common/base/crypto.h"
#include "common/base/json.h"
#include "common/http/json_request.h"
#include "services/contract/limits.h"
#include "tests/accounts/device.h"
#include "tests/support/logged_lines.h"

namespace gavel::accounts {
namespace {

using nlohmann::json;

constexpr const char* issuer = "https://login.example.org";
constexpr std::int64_t now_us = 1'700'000'000'000'000;
constexpr const char* secret = "a secret of this browser";

// The value of a parameter of the URL to which the browser goes.
std::string parameter(const std::string& url, const char* name) {
    return JSONRequest("GET", url.substr(url.find('/', 8))).query(name).value_or("");
}

WebResponse answer_with(int status, const json& body) {
    return {WebResponse::Failure::none, status, json_text(body)};
}

// An attempt to sign in. `claims` are those of the ID token, for this attempt. `changes` replace
// members of the provider's configuration.
struct Attempt {
    json configuration;
    json claims{
        {"iss", issuer}, {"aud", "gavel"}, {"exp", now_us / 1'000'000 + 60}, {"sub", "ann"}};
    WebResponse userinfo = answer_with(200, {{"sub", "ann"}});
    std::function<std::optional<WebResponse>(const WebRequest&)> intercept;  // the token endpoint
    std::mutex mutex;
    std::optional<WebRequest> exchange;
    int exchanges = 0;
    Provider provider;
    std::string url;

    explicit Attempt(const json& changes = json::object(), const char* configured = issuer)
        : configuration{{"issuer", issuer},
                        {"authorization_endpoint", "https://login.example.org/auth?tenant=1"},
                        {"token_endpoint", "https://login.example.org/token"},
                        {"userinfo_endpoint", "https://login.example.org/me"}},
          provider({configured, "gavel", "s:cret"}, "https://auctions.example.org/gavel",
                   [this](const WebRequest& request) { return answer(request); }) {
        configuration.update(changes);
        url = provider.sign_in_url(secret, now_us);
        claims["nonce"] = parameter(url, "nonce");
    }

    WebResponse answer(const WebRequest& request) {
        if (request.url.target.ends_with("/.well-known/openid-configuration")) {
            return answer_with(200, configuration);
        }
        if (request.url.target == "/me") {
            return request.headers.find("Authorization") == "Bearer key" ? userinfo
                                                                         : answer_with(401, {});
        }
        {
            const std::lock_guard lock(mutex);
            exchange = request;
            ++exchanges;
        }
        if (const auto response = intercept ? intercept(request) : std::nullopt) return *response;
        return answer_with(200, {{"id_token", "e30." + base64url(json_text(claims)) + ".x"},
                                 {"access_token", "key"}});
    }

    ProviderIdentity finish(const std::string& browser = secret) {
        return provider.identify({"a code", parameter(url, "state"), browser}, now_us);
    }
};

int status_of_failure(const std::function<void()>& call) {
    try {
        call();
    } catch (const HTTPError& error) {
        return error.status();
    }
    return 0;
}

// The status of the failure, and what loggers write to the standard output meanwhile.
std::pair<int, std::string> logged_failure(const std::function<void()>& call) {
    int status = 0;
    std::string lines = testing::logged_lines([&] { status = status_of_failure(call); });
    REQUIRE(!lines.empty());
    return {status, std::move(lines)};
}

TEST_CASE("the browser goes to the provider and returns with an identity") {
    Attempt attempt;
    CHECK(attempt.url.starts_with("https://login.example.org/auth?tenant=1&response_type=code&"));
    CHECK(parameter(attempt.url, "redirect_uri") ==
          "https://auctions.example.org/gavel/api/sign_in/provider/callback");
    CHECK(attempt.finish().subject == "https://login.example.org ann");
    const JSONRequest form("GET", "/?" + attempt.exchange->body);
    CHECK(form.query("code") == "a code");
    const std::string verifier = form.query("code_verifier").value_or("");
    CHECK(verifier.size() == 43);
    CHECK(base64url(bytes_of(sha256_of({verifier}))) == parameter(attempt.url, "code_challenge"));
    CHECK(attempt.exchange->headers.find("Authorization") == "Basic " + base64("gavel:s%3Acret"));
}

TEST_CASE("an answer for another attempt, client or issuer gets 400") {
    const auto refused = [](const char* why, const std::function<void(json&)>& change) {
        INFO(why);
        Attempt attempt;
        change(attempt.claims);
        try {
            attempt.finish();
            FAIL_CHECK("it was accepted");
        } catch (const HTTPError& error) {
            CHECK(error.status() == 400);
        }
    };
    refused("nonce", [](json& claims) { claims["nonce"] = "another"; });
    refused("no nonce", [](json& claims) { claims.erase("nonce"); });
    refused("iss", [](json& claims) { claims["iss"] = "https://evil.example"; });
    refused("aud", [](json& claims) { claims["aud"] = "another"; });
    refused("azp", [](json& claims) { claims["azp"] = "another"; });
    refused("several in aud", [](json& claims) { claims["aud"] = {"gavel", "another"}; });
    refused("exp", [](json& claims) { claims["exp"] = now_us / 1'000'000; });
    refused("sub", [](json& claims) { claims["sub"] = 7; });
    refused("no claims", [](json& claims) { claims = "text"; });
    Attempt attempt;
    CHECK_THROWS_AS(attempt.finish("another browser"), HTTPError);
    CHECK_THROWS_AS(attempt.finish(""), HTTPError);
    CHECK_FALSE(attempt.exchange);  // the code was not used
}

TEST_CASE("name and address are requested, unless the provider has no such scope") {
    CHECK(parameter(Attempt().url, "scope") == "openid profile email");
    const json scopes{{"scopes_supported", {"openid", "email"}}};
    CHECK(parameter(Attempt(scopes).url, "scope") == "openid email");
}

TEST_CASE("an address counts only if the provider has verified it") {
    const auto email_with = [](const json& more) {
        Attempt attempt;
        attempt.claims["email"] = "ann@example.org";
        attempt.claims.update(more);
        return attempt.finish().email;
    };
    CHECK(email_with({{"email_verified", true}}) == "ann@example.org");
    CHECK(email_with({{"email_verified", "true"}}) == "ann@example.org");
    CHECK(email_with({{"xms_edov", true}}) == "ann@example.org");
    CHECK(email_with(json::object()).empty());
    CHECK(email_with({{"email_verified", "false"}}).empty());
    CHECK(email_with({{"email_verified", false}, {"xms_edov", true}}).empty());
    CHECK(email_with({{"email_verified", true}, {"email", "no address"}}).empty());
}

TEST_CASE("the UserInfo endpoint adds what the ID token lacks, for the same person only") {
    Attempt attempt;
    json person{{"sub", "ann"},
                {"given_name", "Ann"},
                {"family_name", "Lee"},
                {"email", "ann@example.org"},
                {"email_verified", true}};
    attempt.userinfo = answer_with(200, person);
    CHECK(attempt.finish().name == "Ann Lee");
    attempt.claims["name"] = " Ann  of the token ";
    CHECK(attempt.finish().name == "Ann of the token");
    CHECK(attempt.finish().email == "ann@example.org");
    person["sub"] = "bob";
    attempt.userinfo = answer_with(200, person);
    CHECK(attempt.finish().email.empty());
    attempt.userinfo = {WebResponse::Failure::timed_out};
    CHECK(attempt.finish().subject == "https://login.example.org ann");
}

TEST_CASE("the client's secret goes in the form if the provider demands it") {
    const auto only_post = [](const WebRequest& request) -> std::optional<WebResponse> {
        const JSONRequest form("GET", "/?" + request.body);
        const bool is_right = !request.headers.find("Authorization") &&
                              form.query("client_id") == "gavel" &&
                              form.query("client_secret") == "s:cret";
        if (is_right) return std::nullopt;
        return answer_with(401, {{"error", "invalid_client"}});
    };
    const char* const methods = "token_endpoint_auth_methods_supported";
    Attempt announced(json{{methods, json::array({"client_secret_post"})}});
    announced.intercept = only_post;
    CHECK_NOTHROW(announced.finish());
    CHECK(announced.exchanges == 1);

    Attempt registered(json{{methods, json::array({"client_secret_basic", "client_secret_post"})}});
    registered.intercept = only_post;
    CHECK_NOTHROW(registered.finish());
    CHECK_NOTHROW(registered.finish());
    CHECK(registered.exchanges == 3);  // the second sign-in knows the method
}

TEST_CASE("with an issuer for all tenants, a person is known by tenant and subject") {
    const char* const common = "https://login.example.org/common/v2.0";
    const std::string tenant = "aaaabbbb-0000-cccc-1111-dddd2222eeee";
    const std::string of_tenant = "https://login.example.org/" + tenant + "/v2.0";
    Attempt attempt(json{{"issuer", "https://login.example.org/{tenantid}/v2.0"}}, common);
    attempt.claims.update({{"iss", of_tenant}, {"tid", tenant}});
    CHECK(attempt.finish().subject == of_tenant + " ann");
    attempt.claims["tid"] = "bbbbcccc-0000-cccc-1111-dddd2222eeee";
    CHECK(status_of_failure([&] { attempt.finish(); }) == 400);
    attempt.claims.update({{"iss", common}, {"tid", "common"}});
    CHECK(status_of_failure([&] { attempt.finish(); }) == 400);
    const json elsewhere{{"issuer", "https://other.example.org/{tenantid}/v2.0"}};
    CHECK(status_of_failure([&] { Attempt(elsewhere, common).finish(); }) == 502);
}

TEST_CASE("the log has the provider's reason for a failure, in one line") {
    Attempt attempt;
    Provider::Return returned{"a code", parameter(attempt.url, "state"), secret};
    const auto expect = [&](int status, const char* reason) {
        const auto failure = logged_failure([&] { attempt.provider.identify(returned, now_us); });
        INFO(failure.second);
        CHECK(failure.first == status);
        CHECK(failure.second.find(reason) != std::string::npos);
        CHECK(failure.second.find("s:cret") == std::string::npos);
    };
    json refusal{{"error", "invalid_client"}, {"error_description", "the secret\nhas expired"}};
    attempt.intercept = [&](const WebRequest&) { return answer_with(400, refusal); };
    expect(502, "status 400 invalid_client the secret?has expired");
    refusal["error"] = "invalid_grant";
    expect(400, "invalid_grant");
    attempt.intercept = nullptr;
    attempt.claims["nonce"] = "another";
    expect(400, "a wrong nonce");
    returned.error = "access_denied";
    expect(400, "access_denied");
}

TEST_CASE("several threads call the provider at once") {
    constexpr int people = 8;
    Attempt attempt;
    std::latch all_are_calling(people);
    attempt.intercept = [&](const WebRequest&) {
        all_are_calling.arrive_and_wait();
        return std::nullopt;
    };
    const std::int64_t later_us =
        now_us + limits::provider_keep_us;  // they renew the configuration
    attempt.claims["exp"] = later_us / 1'000'000 + 60;
    const Provider::Return returned{"a code", parameter(attempt.url, "state"), secret};
    std::vector<std::future<ProviderIdentity>> calls(people);
    for (auto& call : calls) {
        call = std::async(std::launch::async,
                          [&] { return attempt.provider.identify(returned, later_us); });
    }
    for (auto& call : calls) CHECK(call.get().subject == "https://login.example.org ann");
}

TEST_CASE("a provider without TLS is refused, except on this machine") {
    const auto check = [](const char* url, const char* id = "gavel") {
        ProviderSettings{url, id, "secret"}.check();
    };
    CHECK_NOTHROW(check("https://login.example.org"));
    CHECK_NOTHROW(check("http://127.0.0.1:3000"));
    CHECK_THROWS_AS(check("http://login.example.org"), std::invalid_argument);
    CHECK_THROWS_AS(check("https://login.example.org", ""), std::invalid_argument);
    Attempt attempt;
    attempt.configuration["token_endpoint"] = "http://login.example.org/token";
    const std::int64_t tomorrow_us = now_us + 86'400LL * 1'000'000;
    CHECK_THROWS_AS(attempt.provider.sign_in_url(secret, tomorrow_us), HTTPError);
}

}  // namespace
}  // namespace gavel::accounts
