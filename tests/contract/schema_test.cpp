#include "services/contract/api/schema.h"

#include <doctest/doctest.h>

#include <string>
#include <string_view>

#include "common/base/json.h"
#include "common/http/invalid_field.h"
#include "services/contract/api/request_check.h"

namespace gavel::api {
namespace {

// "PARAM: message", or "" if the request is accepted.
std::string refusal_of(const char* method, std::string_view pattern, const std::string& body,
                       const std::string& query = "") {
    try {
        check_request(operation_at(method, pattern), JSONRequest(method, "/" + query, body));
        return "";
    } catch (const HTTPError& error) {
        return std::string(error.headers().find(param_header).value_or("")) + ": " + error.what();
    }
}

std::string refusal_of_sale_edit(const nlohmann::json& edit) {
    return refusal_of("PATCH", "/api/sales/<sale_id>", json_text(edit));
}

std::string times(std::size_t count, std::string_view part) {
    std::string text;
    for (std::size_t i = 0; i < count; ++i) text += part;
    return text;
}

TEST_CASE("a length is in characters, unless the schema says bytes") {
    CHECK(refusal_of_sale_edit({{"name", times(200, "𠮷")}}) == "");
    CHECK(refusal_of_sale_edit({{"name", times(201, "é")}}) ==
          "name: name is longer than 200 characters");
    const auto of_address = [](const std::string& address) {
        return refusal_of("PUT", "/api/accounts/<account>/address",
                          json_text(nlohmann::json{{"address", address}}));
    };
    CHECK(of_address(times(250, "é")) == "");
    CHECK(of_address(times(250, "é") + 'a') == "address: address is longer than 500 bytes");
}

TEST_CASE("a line is measured without its extra blanks, and with the bytes that it is stored in") {
    CHECK(refusal_of_sale_edit({{"name", "  " + times(200, "a") + "  "}}) == "");
    CHECK(refusal_of_sale_edit({{"name", times(5'000, " ") + 'a'}}) != "");
    const auto of_paddle = [](const std::string& paddle) {
        return refusal_of("POST", "/api/accounts", json_text(nlohmann::json{{"paddle", paddle}}));
    };
    CHECK(of_paddle(times(6, "\u0915")) == "");
    // NFC writes this letter as two, of three bytes each.
    CHECK(of_paddle(times(6, "\u0958")) == "paddle: paddle is longer than 20 bytes");
}

TEST_CASE("an optional field can be null, and a required one only if its schema says so") {
    CHECK(refusal_of("POST", "/api/sign_out", R"({"everywhere":null})") == "");
    CHECK(refusal_of("POST", "/api/sign_in/check", R"({"link":null})") == "link: link is required");
    const char* const statement = "/api/sales/<sale_id>/statements/<account>";
    CHECK(refusal_of("PATCH", statement, R"({"commission":null})") == "");
    CHECK(refusal_of("PATCH", statement, "") == "commission: commission is required");
    CHECK(refusal_of_sale_edit(nlohmann::json::object()) ==
          ": the body must have at least one field");
}

TEST_CASE("an error has the whole path of a value, and the rule of the variant with its type") {
    const auto of_increments = [](const char* value) {
        return refusal_of_sale_edit({{"defaults", {{"increments", parse_json(value)}}}});
    };
    CHECK(of_increments(R"("ebay")") == "");
    CHECK(of_increments("0") == "defaults.increments: defaults.increments must be positive");
    CHECK(of_increments(R"([{"step":1},{"step":"2"}])") ==
          "defaults.increments[1].step: defaults.increments[1].step must be a number");
    CHECK(of_increments(R"("amazon")").contains("must be ebay, none, a step, or a list"));
}

TEST_CASE("a pattern applies to the whole text, however long it is") {
    static const Pattern digits("^[0-9]+$");
    CHECK(digits.matches(std::string(1'000'000, '7')));
    CHECK_FALSE(digits.matches("7\n"));
    CHECK_FALSE(digits.matches(std::string("7\0x", 3)));
}

TEST_CASE("a query parameter is read as the type of its schema, and is named as a whole") {
    CHECK(refusal_of("GET", "/api/accounts", "", "?numbers=5,%236&limit=1000") == "");
    CHECK(refusal_of("GET", "/api/accounts", "", "?limit=0") ==
          "limit: limit must be from 1 to 1000");
    CHECK(refusal_of("GET", "/api/accounts", "", "?limit=1.5") ==
          "limit: limit must be a whole number");
    CHECK(refusal_of("GET", "/api/accounts", "", "?numbers=5,x") ==
          "numbers: numbers[1] must be the number of an account");
    CHECK(refusal_of("GET", "/api/codes", "") == "paths: paths is required");
}

TEST_CASE(
    "the bodies of the earlier platforms, and the lots of a list, are left to their readers") {
    CHECK(refusal_of("POST", "/api/auctions", R"({"name":5,"duration_seconds":"60"})") == "");
    CHECK(refusal_of("POST", "/api/auctions/bulk", R"({"auctions":[{"name":[]}]})") == "");
    CHECK(refusal_of("POST", "/api/auctions/bulk", R"({"auctions":[]})") ==
          "auctions: auctions must be a list of 1 to 200 entries");
}

}  // namespace
}  // namespace gavel::api
