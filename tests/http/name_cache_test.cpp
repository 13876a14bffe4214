#include "common/http/client/name_cache.h"

#include <doctest/doctest.h>

#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "common/http/network_address.h"
#include "tests/support/manual_scheduler.h"

namespace gavel {
namespace {

// The test decides what the name server answers, and whether it answers at all.
struct CachedNames {
    class Thread : public Executor {
      public:
        explicit Thread(const bool& hangs) : hangs_(hangs) {}
        bool submit(Runnable task) override {
            if (!hangs_) task();
            return true;
        }

      private:
        const bool& hangs_;
    };

    testing::ManualScheduler scheduler;
    std::map<std::string, NameLookup> answers;
    bool hangs = false;
    NameCache cache{scheduler, [this] { return std::make_unique<Thread>(hangs); },
                    [this](const std::string& host) { return answers[host]; }};

    void publish(const std::string& host, const std::vector<std::string>& addresses) {
        answers[host] = {};
        for (const std::string& address : addresses) {
            answers[host].addresses.push_back(look_up_name(address).addresses.at(0));
        }
    }
    // What a new connection would try after a quiet minute.
    std::string tried(const std::string& host) {
        scheduler.advance_ms(60'000);
        NameCache::Addresses found = cache.current(host);
        if (found.empty()) cache.find(host, [&found](const auto& all) { found = all; });
        scheduler.advance_ms(50);
        std::string text;
        for (const auto& address : found) text += address_text(address.storage) + ";";
        return text;
    }
};

TEST_CASE("a name follows its host to a new address") {
    CachedNames names;
    CHECK(names.tried("a").empty());
    names.publish("a", {"10.0.0.1"});
    CHECK(names.tried("a") == "10.0.0.1;");
    names.publish("a", {"10.0.0.2"});
    CHECK(names.tried("a") == "10.0.0.2;");
}

TEST_CASE("the last good address stays in use while the name server fails or hangs") {
    CachedNames names;
    names.publish("a", {"10.0.0.1"});
    REQUIRE(names.tried("a") == "10.0.0.1;");
    SUBCASE("it fails") {
        names.answers["a"] = {.error = "failure"};
    }
    SUBCASE("it hangs") {
        names.hangs = true;
    }
    CHECK(names.tried("a") == "10.0.0.1;");
    names.cache.note_unreachable("a");
    CHECK(names.tried("a") == "10.0.0.1;");
}

TEST_CASE("a name is resolved before its first call, also if it appears later") {
    CachedNames names;
    names.cache.add("a");
    names.scheduler.advance_ms(1'000);
    names.publish("a", {"10.0.0.1"});
    names.scheduler.advance_ms(61'000);
    names.answers["a"] = {.error = "failure"};
    CHECK(names.tried("a") == "10.0.0.1;");
}

TEST_CASE("a name that no longer exists keeps its address only while that answers") {
    CachedNames names;
    names.publish("a", {"10.0.0.1"});
    REQUIRE(names.tried("a") == "10.0.0.1;");
    names.answers["a"] = {.error = "unknown", .is_unknown_name = true};
    CHECK(names.tried("a") == "10.0.0.1;");
    names.cache.note_unreachable("a");
    CHECK(names.tried("a").empty());
}

TEST_CASE("a last good address is given up when another name moves there, but not for an alias") {
    CachedNames names;
    names.publish("a", {"10.0.0.1"});
    names.publish("alias", {"10.0.0.1"});
    names.publish("b", {"10.0.0.2"});
    for (const char* host : {"a", "alias", "b"}) REQUIRE_FALSE(names.tried(host).empty());
    names.answers["a"] = {.error = "failure"};
    CHECK(names.tried("a") == "10.0.0.1;");
    names.publish("b", {"10.0.0.1"});
    CHECK(names.tried("b") == "10.0.0.1;");
    CHECK(names.tried("a").empty());
}

TEST_CASE("of a name's addresses, the one that has worked is tried first") {
    CachedNames names;
    names.publish("a", {"10.0.0.1", "fd00::1"});
    CHECK(names.tried("a") == "10.0.0.1;fd00::1;");
    names.cache.note_reached("a", names.answers["a"].addresses[1]);
    CHECK(names.tried("a") == "fd00::1;10.0.0.1;");
}

}  // namespace
}  // namespace gavel
