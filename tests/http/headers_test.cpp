#include "common/http/headers.h"

#include <doctest/doctest.h>

namespace gavel {
namespace {

TEST_CASE("header names are case-insensitive, and values are unchanged") {
    Headers headers{{"Content-Type", "Text/Plain"}};
    CHECK(headers.find("content-type") == "Text/Plain");
    CHECK(headers.find("CONTENT-TYPE") == "Text/Plain");
    CHECK_FALSE(headers.find("Content-Typ"));
    CHECK_FALSE(headers.find("Content-Type "));
    CHECK_FALSE(headers.find(""));
}

TEST_CASE("only ASCII letters are compared without case") {
    CHECK(equal_ignoring_case("X-Request-Id", "x-rEQUEST-iD"));
    CHECK_FALSE(equal_ignoring_case("[", "{"));
    CHECK_FALSE(equal_ignoring_case("@", "`"));
    CHECK_FALSE(equal_ignoring_case("\xc3\x84", "\xc3\xa4"));
    CHECK_FALSE(equal_ignoring_case("a", "ab"));
    CHECK(equal_ignoring_case("", ""));
}

TEST_CASE("find returns the first of several fields") {
    Headers headers;
    headers.add("Via", "one");
    headers.add("via", "two");
    CHECK(headers.find("VIA") == "one");
    CHECK(headers.size() == 2);
}

TEST_CASE("set replaces every field of that name, and no other") {
    Headers headers{{"Via", "one"}, {"Host", "x"}, {"via", "two"}};
    headers.set("VIA", "three");
    CHECK(headers.size() == 2);
    CHECK(headers.find("via") == "three");
    CHECK(headers.find("host") == "x");
    headers.remove("hOST");
    headers.remove("absent");
    CHECK(headers.size() == 1);
}

TEST_CASE("keep_only() keeps the order of the named fields, and a copy keeps all") {
    Headers headers{{"X", "1"}, {"Via", "2"}, {"Y", ""}, {"Z", "4"}, {"via", "5"}, {"X", "6"}};
    const Headers copy = headers;
    headers.keep_only(std::array<std::string_view, 2>{"VIA", "absent"});
    std::string kept;
    append_fields(kept, headers);
    CHECK(kept == "\r\nVia: 2\r\nvia: 5");
    CHECK(headers.size() == 2);
    CHECK_FALSE(headers.find("X"));
    CHECK(copy.size() == 6);
    CHECK(copy.find("z") == "4");
}

TEST_CASE("a value that was read can be the argument of add() and set()") {
    const std::string value(300, 'v');
    Headers headers{{"a", value}};
    for (int i = 0; i < 10; ++i) headers.add("b", *headers.find("a"));
    headers.set("A", headers.find("a")->substr(1));
    CHECK(headers.size() == 11);
    CHECK(headers.find("a") == value.substr(1));
    CHECK(headers.find("b") == value);
}

TEST_CASE("a control character is found at every place of a value") {
    for (std::size_t place = 0; place < 20; ++place) {
        for (int byte = 0; byte < 256; ++byte) {
            std::string value(20, place % 2 == 0 ? ' ' : '\xff');
            value[place] = static_cast<char>(byte);
            const bool is_control = (byte < 0x20 && byte != '\t') || byte == 0x7f;
            if (is_field_value(value) == is_control) FAIL("byte " << byte << " at " << place);
        }
    }
}

TEST_CASE("fields keep their order") {
    Headers headers{{"b", "1"}, {"a", "2"}};
    headers.add("c", "3");
    std::string order;
    for (const auto& [name, value] : headers) (order += name) += value;
    CHECK(order == "b1a2c3");
}

TEST_CASE("a token is a complete element of a list, in any field of that name") {
    const Headers headers{{"Connection", "keep-alive, Upgrade"}, {"connection", "\tclose ,"}};
    CHECK(headers.has_token("Connection", "upgrade"));
    CHECK(headers.has_token("connection", "KEEP-ALIVE"));
    CHECK(headers.has_token("Connection", "close"));
    CHECK_FALSE(headers.has_token("Connection", "keep"));
    CHECK_FALSE(headers.has_token("Connection", "alive"));
    CHECK_FALSE(headers.has_token("Connection", "keep-alive, upgrade"));
    CHECK_FALSE(headers.has_token("Transfer-Encoding", "close"));
    CHECK_FALSE(Headers({{"Connection", ""}}).has_token("Connection", "close"));
}

}  // namespace
}  // namespace gavel
