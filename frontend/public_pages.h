#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <nlohmann/json_fwd.hpp>
#include <string>
#include <string_view>

#include "common/http/client/service_client.h"
#include "common/http/json_request.h"
#include "common/runtime/task.h"
#include "frontend/dashboard.h"
#include "frontend/documents.h"

namespace gavel::frontend {

// Answers for the pages that the server writes: /, /about, /sales/, /sales/ID, /lots/ID,
// /sitemap.xml, /robots.txt and /manifest.webmanifest. It reads their content from the gateway, one
// request after the other, so that no turn of the loop is long. Loop thread only; borrows its
// parts.
class PublicPages {
  public:
    using WallClock = std::function<std::int64_t()>;  // returns Unix time in microseconds

    // `public_url` is the dashboard's, without a slash at its end.
    PublicPages(ServiceClient& gateway, const Dashboard& dashboard, std::string public_url,
                WallClock wall_clock);

    bool has(std::string_view path) const;
    // REQUIRES: it has() the path, and the request is a read
    Task<Response> show(JSONRequest request);

  private:
    // Writes a page, once the house's profile is known.
    using Write = std::function<Document(const Site&)>;

    Task<Response> show_front(JSONRequest request);
    Task<Response> show_manifest(JSONRequest request);
    Task<Response> show_sitemap(JSONRequest request);
    Task<Response> show_document(JSONRequest request, Write write);

    // These read what the page at the request's path shows. They throw like read().
    Task<Write> read_content(JSONRequest request);
    // A null `sale` stands for the lots without one.
    Task<Write> read_lots_of(JSONRequest request, nlohmann::json sale);
    Task<Write> read_lot(JSONRequest request, std::string id);

    // The JSON body of the gateway's response, or null if the status is 404. Throws any other
    // response as an HTTPError.
    Task<nlohmann::json> read(JSONRequest request, std::string target);
    // "" after a failure, so that the page is still served, without the house's profile.
    Task<std::string> read_house(JSONRequest request);
    std::string language_of(const JSONRequest& request, const std::string& of_house) const;

    ServiceClient& gateway_;
    const Dashboard& dashboard_;
    const std::string public_url_;
    const WallClock wall_clock_;

    // Every guest in a hall loads the front page, so it is cached until the house's profile
    // changes.
    struct Front {
        StaticFile file;
        std::string policy;
    };
    std::string house_;
    std::string house_language_;
    std::map<std::string, Front> fronts_;  // by language
};

}  // namespace gavel::frontend
