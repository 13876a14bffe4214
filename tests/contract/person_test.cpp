#include "services/contract/person.h"

#include <doctest/doctest.h>

#include <string>
#include <vector>

#include "common/base/json.h"
#include "common/http/response.h"
#include "services/contract/limits.h"

namespace gavel {
namespace {

nlohmann::json whole_person() {
    return parse_json(R"({"name":"Ann","email":"Ann@Example.org","key":"K","quiet":true,
        "subjects":{"https://login.example.org/~a Ann":true},"passkeys":{"a2V5":{"key":"00"}},
        "of_a_later_version":1})");
}

TEST_CASE("a person is found by each identity, and only an address has no case") {
    CHECK(identities_of(whole_person()) ==
          std::vector<std::string>{email_identity("ann@example.ORG"), unsubscribe_identity("K"),
                                   subject_identity("https://login.example.org/~a Ann"),
                                   passkey_identity("a2V5")});
    CHECK(passkey_identity("a2V5") != passkey_identity("a2v5"));
    CHECK(passkey_identity("x") != subject_identity("x"));
    CHECK(identities_of(parse_json(R"({"email":7,"key":"","subjects":[1],"passkeys":1})")).empty());
}

TEST_CASE("removing an identity leaves the others") {
    for (const std::string& identity : identities_of(whole_person())) {
        auto person = whole_person();
        auto others = identities_of(person);
        std::erase(others, identity);
        remove_identity(person, identity);
        CHECK(identities_of(person) == others);
    }
}

TEST_CASE("a patch changes the members that it names, and unknown ones survive it") {
    const auto patch = parse_json(
        R"({"name":"Anna","email":null,"key":null,"subjects":null,"passkeys":{"a2V5":null}})");
    CHECK(patched_person(whole_person(), patch) ==
          parse_json(R"({"name":"Anna","quiet":true,"of_a_later_version":1})"));
}

TEST_CASE("a person has a limited number of passkeys and bytes") {
    nlohmann::json patch;
    for (std::uint64_t i = 0; i < limits::max_passkeys; ++i) {
        patch["passkeys"][std::to_string(i)]["key"] = "00";
    }
    CHECK(patched_person(nlohmann::json::object(), patch) == patch);
    CHECK_THROWS_WITH_AS(patched_person(whole_person(), patch),
                         "an account can have at most 20 passkeys", HTTPError);
    const std::string long_name(limits::max_record_of_person_bytes, 'x');
    CHECK_THROWS_AS(patched_person(whole_person(), {{"name", long_name}}), HTTPError);
}

TEST_CASE("a summary has no key, subject or passkey") {
    CHECK(summary_of_person(whole_person()) ==
          parse_json(R"({"name":"Ann","email":"Ann@Example.org","quiet":true})"));
}

}  // namespace
}  // namespace gavel
