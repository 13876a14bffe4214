#include "services/auction/attachments/record_store.h"

#include <doctest/doctest.h>

#include <cstddef>
#include <map>
#include <string>
#include <vector>

#include "tests/support/files_with.h"
#include "tests/support/temporary_directory.h"

namespace gavel::auction {
namespace {

using RecordSlots = std::map<RecordStore::Slot, std::string>;

RecordSlots records_in(RecordStore& store) {
    RecordSlots all;
    store.each([&all](RecordStore::Slot slot, std::string_view record) { all[slot] = record; });
    return all;
}

TEST_CASE("only a record has a version") {
    CHECK(version_of_record(R"(12 salt {"name":"Ann"})") == 12);
    for (const char* other : {"", " 1", "-1 salt {}", "1x salt {}", "\xff\xd8\xff", "RIFF"}) {
        CHECK(version_of_record(other) == 0);
    }
}

TEST_CASE("records survive a restart, and the slot of an erased one is used again") {
    const testing::TemporaryDirectory directory;
    RecordSlots expected;
    {
        RecordStore store(directory.file("people.db"));
        const auto slots = store.add({"1 a Annabel", "1 b Bob"});
        store.erase({slots[0]});
        CHECK(store.add({"2 c Ann"}).at(0) == slots[0]);
        expected = {{slots[0], "2 c Ann"}, {slots[1], "1 b Bob"}};
    }
    RecordStore store(directory.file("people.db"));
    CHECK(records_in(store) == expected);
}

TEST_CASE("an erased name is in no file, although the database is open and its pages have split") {
    const testing::TemporaryDirectory directory;
    RecordStore store(directory.file("people.db"));
    std::vector<RecordStore::Slot> erased;
    for (std::size_t i = 0; i < 40; ++i) {
        const std::string filler(i * i * 5, 'x');  // the last ones are longer than a page
        erased.push_back(store.add({"1 a Ann", "1 z Zacharias" + filler + "Zacharias"}).at(1));
    }
    CHECK_FALSE(testing::files_with("Zacharias", directory).empty());
    for (int repeat = 0; repeat < 2; ++repeat) {
        store.erase(erased);
        CHECK(testing::files_with("Zacharias", directory) == "");
    }
    CHECK(records_in(store).size() == 40);
}

}  // namespace
}  // namespace gavel::auction
