#include <doctest/doctest.h>

#include <nlohmann/json.hpp>

#include "frontend/frontend_handler.h"
#include "tests/support/fake_service_client.h"
#include "tests/support/recorded_answer.h"

namespace gavel::frontend {
namespace {

// With the files in the executable.
struct BundledFrontend {
    testing::FakeServiceClient gateway;
    FrontendHandler handler{gateway, "", "https://x.example"};

    auto index(const std::string& house, const char* languages = "en") {
        auto page = testing::ask(handler, "GET", "/", "", {{"Accept-Language", languages}});
        CHECK(gateway.last().target == "/api/house");
        house.empty() ? gateway.fail(ServiceFailure::timed_out) : gateway.answer(200, house);
        return page;
    }
};

bool has_part(const std::string& text, const std::string& part) {
    return text.find(part) != std::string::npos;
}

nlohmann::json data_in(const std::string& page, const std::string& id) {
    const auto begin = page.find('>', page.find("id=\"" + id + '"')) + 1;
    return nlohmann::json::parse(page.substr(begin, page.find("</script>", begin) - begin));
}

TEST_CASE("the first response has the house's name, colour and logo, and its texts stay text") {
    BundledFrontend frontend;
    const nlohmann::json house{{"name", "<Hill> {{logo}}"},
                               {"terms", "</script><!--"},
                               {"accent", "#5a1020"},
                               {"logo", "abc"}};
    const auto page = frontend.index(house.dump());
    for (const char* part : {"<title>&lt;Hill&gt; {{logo}}</title>", R"(src="api/images/abc")",
                             R"(class="has-accent")", "<style>:root{--house:#5a1020}</style>"}) {
        CAPTURE(part);
        CHECK(has_part(page->body(), part));
    }
    CHECK(data_in(page->body(), "profile") == house);
    CHECK(has_part(page->header("Content-Security-Policy"), "style-src 'self' 'sha256-"));

    const auto renamed = frontend.index(R"({"name":"Vale","accent":"#fff;}*{"})");
    CHECK(has_part(renamed->body(), "<title>Vale</title>"));
    CHECK_FALSE(has_part(renamed->body(), "<style>"));
    CHECK(renamed->header("ETag") != page->header("ETag"));
}

TEST_CASE("the page comes in the browser's language, also without the gateway") {
    BundledFrontend frontend;
    const auto page = frontend.index("", "xx,de-AT;q=0.8");
    CHECK(page->status() == 200);
    CHECK(has_part(page->body(), R"(<html lang="de")"));
    CHECK(has_part(page->body(), "Schalten Sie JavaScript ein"));
    CHECK_FALSE(has_part(page->body(), "{{"));
    CHECK(data_in(page->body(), "profile").is_null());
    CHECK(page->header("Cache-Control") == "no-cache");
    CHECK(has_part(page->header("Vary"), "Accept-Language"));
}

TEST_CASE("files with a hash may be kept for good, but not their substitutes after an upgrade") {
    BundledFrontend frontend;
    const std::string page = frontend.index("{}")->body();
    const auto get = [&](const std::string& path) {
        return testing::ask(frontend.handler, "GET", '/' + path);
    };
    const std::string style = data_in(page, "files").at("styles/forms.css");
    const std::string texts = data_in(page, "language-files").at("de").at("staff");
    for (const std::string& path : {style, texts}) {
        CHECK(get(path)->header("Cache-Control") == "public, max-age=31536000, immutable");
    }
    CHECK(get("assets/forms-AAAAAAAA.css")->body() == get(style)->body());
    CHECK(get("assets/forms-AAAAAAAA.css")->header("Cache-Control") == "no-cache");
    CHECK(get("assets/staff-AAAAAAAA.js")->status() == 404);
}

TEST_CASE("a browser finds /favicon.ico, which it requests for a document that names no icon") {
    BundledFrontend frontend;
    const auto icon = testing::ask(frontend.handler, "GET", "/favicon.ico");
    CHECK(icon->status() == 200);
    CHECK(icon->header("Content-Type") == "image/x-icon");
    CHECK(icon->body().starts_with(std::string_view("\0\0\1\0", 4)));  // the signature of ICO
}

}  // namespace
}  // namespace gavel::frontend
