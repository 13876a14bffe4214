#include "common/http/tls/tls_session.h"

#include <doctest/doctest.h>

#include <memory>
#include <string>
#include <vector>

#include "common/base/crypto.h"
#include "common/http/tls/cluster_tls.h"

namespace gavel {
namespace {

using SessionState = TLSSession::State;

// A client and a server that have exchanged their handshake messages.
struct SessionPair {
    SessionPair(const ClusterTLS::Options& of_client, const ClusterTLS::Options& of_server)
        : client_tls(of_client), server_tls(of_server) {
        client->decrypt({});
        server->decrypt(client->take_output());
        client->decrypt(server->take_output());
        server->decrypt(client->take_output());
    }
    SessionPair() : SessionPair({.secret = "old"}, {.secret = "old"}) {}

    bool is_established() const {
        return client->state() == SessionState::established &&
               server->state() == SessionState::established;
    }

    ClusterTLS client_tls;
    ClusterTLS server_tls;
    std::unique_ptr<TLSSession> client = client_tls.client_session();
    std::unique_ptr<TLSSession> server = server_tls.server_session();
};

TEST_CASE("TLS: data arrives whole, wherever its records are split") {
    const std::string data = "a sealed bid" + std::string(40'000, 'x');
    for (const std::size_t piece : {1U, 5U, 16'406U, 100'000U}) {
        CAPTURE(piece);
        const SessionPair pair;
        const std::string records = pair.client->encrypt(data);
        CHECK(records.find("sealed") == std::string::npos);
        std::string arrived;
        for (std::size_t at = 0; at < records.size(); at += piece) {
            arrived += pair.server->decrypt(records.substr(at, piece));
        }
        CHECK(arrived == data);
        CHECK(pair.client->decrypt(pair.server->encrypt("accepted")) == "accepted");
    }
}

TEST_CASE("TLS: a changed or repeated record ends the session") {
    const SessionPair changed;
    std::string record = changed.client->encrypt("50");
    record.back() ^= 1;
    CHECK(changed.server->decrypt(record).empty());
    CHECK(changed.server->state() == SessionState::broken);

    const SessionPair repeated;
    record = repeated.client->encrypt("50");
    CHECK(repeated.server->decrypt(record) == "50");
    CHECK(repeated.server->decrypt(record).empty());
    CHECK(repeated.server->state() == SessionState::broken);
}

TEST_CASE("TLS: with another secret neither end sends data") {
    const SessionPair pair({.secret = "old"}, {.secret = "new"});
    CHECK(pair.client->state() == SessionState::other_key);
    CHECK(pair.server->has_failed());
    CHECK(pair.client->encrypt("a bid").empty());
    CHECK(pair.server->encrypt("a bid").empty());
}

TEST_CASE("TLS: a server refuses a client that names its key, but cannot prove it") {
    const ClusterTLS tls({.secret = "old"});
    const auto client = tls.client_session();
    const auto server = tls.server_session();
    client->decrypt({});
    std::string hello = client->take_output();
    hello.back() ^= 1;  // a ClientHello ends with the proof (RFC 8446, section 4.2.11)
    server->decrypt(hello);
    CHECK(server->state() == SessionState::broken);
}

TEST_CASE("TLS: processes in neighbouring steps of a secret's replacement call each other") {
    const std::vector<ClusterTLS::Options> steps = {{.secret = "old"},
                                                    {.secret = "old", .other_secret = "new"},
                                                    {.secret = "new", .other_secret = "old"},
                                                    {.secret = "new"}};
    for (std::size_t step = 1; step < steps.size(); ++step) {
        CAPTURE(step);
        CHECK(SessionPair(steps[step - 1], steps[step]).is_established());
        CHECK(SessionPair(steps[step], steps[step - 1]).is_established());
    }
    CHECK_FALSE(SessionPair(steps[1], steps[3]).is_established());
}

TEST_CASE("TLS: only the HTTP status 400 shows that a server has no TLS") {
    const ClusterTLS tls({.secret = "old"});
    const auto state_after = [&tls](const std::vector<std::string>& pieces) {
        const auto client = tls.client_session();
        client->decrypt({});
        for (const auto& piece : pieces) client->decrypt(piece);
        return client->state();
    };
    CHECK(state_after({"HTTP/1.1 400 Bad Request\r\n"}) == SessionState::no_tls);
    CHECK(state_after({"HT", "TP/1.1 4"}) == SessionState::handshaking);
    CHECK(state_after({"HT", "TP/1.1 4", "00 Bad"}) == SessionState::no_tls);
    CHECK(state_after({"HTTP/1.1 503 Service Unavailable\r\n"}) == SessionState::busy);
    CHECK(state_after({"SSH-2.0-server\r\n"}) == SessionState::broken);
}

TEST_CASE("TLS: a short or uniform secret is weak, a generated one is not") {
    CHECK(is_weak_secret("abcdefghijklmnopqrstuvwxyz01234"));
    CHECK_FALSE(is_weak_secret("abcdefghijklmnopqrstuvwxyz012345"));
    CHECK(is_weak_secret("secretsecretsecretsecretsecretsecret"));
    CHECK_FALSE(is_weak_secret(base64url(random_bytes(secret_bytes))));
}

}  // namespace
}  // namespace gavel
