#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <nlohmann/json_fwd.hpp>
#include <string>
#include <string_view>

#include "common/http/client/service_client.h"
#include "common/http/json_request.h"
#include "common/runtime/lifetime.h"
#include "frontend/dashboard.h"
#include "frontend/documents.h"

namespace gavel::frontend {

// Answers for the pages that the server writes: /, /about, /sales/, /sales/ID, /lots/ID,
// /sitemap.xml and /robots.txt. It reads their content from the gateway, one request after the
// other, so that no turn of the loop is long. Loop thread only; borrows its parts.
class PublicPages {
  public:
    using WallClock = std::function<std::int64_t()>;  // returns Unix time in microseconds

    // `public_url` is the dashboard's, without a slash at its end.
    PublicPages(ServiceClient& gateway, const Dashboard& dashboard, std::string public_url,
                WallClock wall_clock);

    bool has(std::string_view path) const;
    // REQUIRES: it has() the path, and the request is a read
    void show(const JSONRequest& request, const Responder& respond);

  private:
    struct Visit;
    struct Sitemap;
    using Shared = std::shared_ptr<const Visit>;
    using Write = std::function<Document(const Site&)>;
    // Receives the JSON body of the response, or null if the status is 404.
    using UseAnswer = std::function<void(const nlohmann::json&)>;

    void show_front(const Shared& visit);
    void show_sale(const Shared& visit, const std::string& id);
    void show_lots_of(const Shared& visit, const nlohmann::json& sale);
    void show_lot(const Shared& visit, const std::string& id);
    void show_sitemap(const Shared& visit);
    void add_lots(const Shared& visit, const std::shared_ptr<Sitemap>& sitemap);

    // After a failure it answers the visit, and does not call `then`.
    void read(const Shared& visit, std::string target, UseAnswer then);
    void fail(const Shared& visit, Response failure);
    // Passes "" after a failure, so that the page is still served, without the house's profile.
    void read_house(const Shared& visit, std::function<void(const std::string&)> then);
    void answer(const Shared& visit, Write write);
    std::string language_of(const Visit& visit, const std::string& of_house) const;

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
    Lifetime lifetime_;
};

}  // namespace gavel::frontend
