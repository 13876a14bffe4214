#include "common/base/append_only.h"

#include <doctest/doctest.h>

#include <string>
#include <vector>

namespace gavel {
namespace {

TEST_CASE("an AppendList contains the appended elements in their order") {
    AppendList<std::string> list;
    std::vector<std::string> expected;
    CHECK(list.empty());
    for (int n = 0; n < 1'000; ++n) {
        list.push_back(std::to_string(n));
        expected.push_back(std::to_string(n));
        REQUIRE(list.size() == expected.size());
        REQUIRE(list.back() == expected.back());
        REQUIRE(list[n / 2] == expected[n / 2]);
    }
    for (std::size_t n = 0; n < expected.size(); ++n) REQUIRE(list[n] == expected[n]);
}

TEST_CASE("an AppendList never moves its elements") {
    AppendList<int> list;
    std::vector<const int*> places;
    for (int n = 0; n < 5'000; ++n) {
        list.push_back(n);
        places.push_back(&list.back());
    }
    for (int n = 0; n < 5'000; ++n) REQUIRE(&list[n] == places[n]);
}

TEST_CASE("a copy of an AppendList is equal and independent") {
    AppendList<int> one;
    for (int n = 0; n < 5; ++n) one.push_back(n);
    AppendList<int> other = one;
    CHECK(one == other);
    for (int n = 5; n < 20; ++n) other.push_back(n);
    CHECK_FALSE(one == other);
    CHECK(one.size() == 5);
    for (int n = 5; n < 20; ++n) one.push_back(n);
    CHECK(one == other);
}

struct Record {
    std::string text;
    AppendText::Place begin;
    AppendText::Place end;
};

// A text of 3,000 records, some of which are longer than a piece has room for.
struct Written {
    Written() {
        for (int n = 0; n < 3'000; ++n) {
            Record record;
            record.text =
                std::string(n % 100 == 99 ? 5'000 : n % 90, static_cast<char>('a' + n % 26));
            record.text += std::to_string(n);
            std::string& out = text.next_record();
            record.begin = text.end();
            out += record.text;
            record.end = text.end();
            whole += record.text;
            records.push_back(record);
        }
    }
    AppendText text;
    std::string whole;
    std::vector<Record> records;
};

TEST_CASE("each record of an AppendText lies in one piece and never moves") {
    const Written w;
    std::size_t bytes = 0;
    for (const auto& record : w.records) {
        REQUIRE(w.text.between(record.begin, record.end) == record.text);
        REQUIRE(w.text.rest(record.begin).substr(0, record.text.size()) == record.text);
        REQUIRE(w.text.size_before(record.begin) == bytes);
        bytes += record.text.size();
        REQUIRE(w.text.size_before(record.end) == bytes);
    }
    CHECK(w.text.size() == w.whole.size());
}

TEST_CASE("append_to() copies the text up to a place") {
    const Written w;
    std::string expected;
    for (std::size_t n = 0; n < w.records.size(); ++n) {
        expected += w.records[n].text;
        if (n % 500 != 0) continue;
        std::string out = "before ";
        w.text.append_to(out, w.records[n].end);
        REQUIRE(out == "before " + expected);
    }
    std::string pieces;
    int count = 0;
    w.text.each_full_piece([&](const Payload& piece) { pieces += piece.view(), ++count; });
    pieces += w.text.last_piece();
    CHECK(pieces == w.whole);
    CHECK(count > 5);
}

TEST_CASE("advance() leads from each record to the next") {
    const Written w;
    AppendText::Place place;
    for (const auto& record : w.records) {
        REQUIRE(w.text.rest(place).substr(0, record.text.size()) == record.text);
        place = w.text.advance(place, record.text.size());
    }
    CHECK(place == w.text.end());
}

TEST_CASE("after an append, advance() leads from the old end to the new record") {
    AppendText text;
    AppendText::Place place;
    for (int n = 0; n < 4'000; ++n) {
        const std::string record = "record " + std::to_string(n);
        text.next_record() += record;
        place = text.advance(place, 0);
        REQUIRE(text.rest(place) == record);
        place = text.advance(place, record.size());
    }
    CHECK(place.piece > 0);
}

TEST_CASE("AppendTexts are equal when their text is, whatever their pieces") {
    const Written w;
    AppendText at_once(w.whole);
    CHECK(at_once == w.text);
    CHECK(w.text == at_once);
    at_once.next_record() += "more";
    CHECK_FALSE(at_once == w.text);
    CHECK(at_once == AppendText(w.whole + "more"));
    CHECK_FALSE(at_once == AppendText(w.whole + "mere"));
    CHECK(AppendText() == AppendText(""));
    CHECK_FALSE(AppendText() == at_once);
}

TEST_CASE("a new AppendText is empty") {
    const AppendText text;
    CHECK(text.empty());
    CHECK(text.rest({}).empty());
    CHECK(text.between({}, text.end()).empty());
    std::string out;
    text.append_to(out, text.end());
    CHECK(out.empty());
}

}  // namespace
}  // namespace gavel
