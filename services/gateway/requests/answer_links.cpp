#include "services/gateway/requests/answer_links.h"

#include <algorithm>
#include <string_view>

#include "common/http/client/forwarding.h"
#include "services/contract/json_reader.h"

namespace gavel::gateway {

void add_location(Response& response) {
    const auto path = response.headers.find("Location");
    if (path) response.headers.set("Location", "/api" + std::string(*path));
}

void add_link(Response& response, const std::string& target) {
    const std::string after(response.headers.find(next_header).value_or(""));
    response.headers.remove(next_header);
    if (after.empty()) return;
    const auto mark = std::min(target.find('?'), target.size());
    std::string link = "<" + target.substr(0, mark) + '?';
    std::string_view query = std::string_view(target).substr(std::min(mark + 1, target.size()));
    while (!query.empty()) {
        const auto pair = query.substr(0, query.find('&'));
        query.remove_prefix(std::min(query.size(), pair.size() + 1));
        if (pair.starts_with("after=") || pair.find('>') != std::string_view::npos) continue;
        link += pair;
        link += '&';
    }
    response.headers.set("Link", link + "after=" + after + R"(>; rel="next")");
}

Response with_next_page(Response page) {
    if (page.status != 200 || page.headers.find(next_header)) return page;
    JSONReader in(page.body);
    std::string_view next = "null";
    in.object([&](std::string_view name) {
        const std::string_view value = in.raw();
        if (name == "next") next = value;
    });
    in.end();
    if (!in.ok()) return page;
    // `next` is a string if it is an auction's id, and a number otherwise.
    JSONReader as_text(next);
    JSONReader as_number(next);
    const auto text = as_text.text_or_null();
    const auto number = as_number.whole();
    if (as_text.ok() && text) page.headers.set(next_header, *text);
    if (as_number.ok()) page.headers.set(next_header, std::to_string(number));
    return page;
}

}  // namespace gavel::gateway
