#pragma once

#include <filesystem>
#include <map>
#include <memory>
#include <string>

#include "common/http/client/service_client.h"
#include "common/http/json_request_handler.h"
#include "frontend/dashboard.h"
#include "frontend/manual.h"

namespace gavel::frontend {

// Serves the dashboard, the manual and the pages behind shared links of lots, and passes requests
// for the API and its documentation on to the gateway unchanged. It has no routes, so that each of
// its own answers, including refusals, has the same security headers. Loop thread only; borrows the
// client.
class FrontendHandler : public JSONRequestHandler {
  public:
    // An empty `static_directory` means the files in the executable. Throws std::runtime_error when
    // the directory has no dashboard. `public_url` is the dashboard's, without a slash at its end.
    FrontendHandler(ServiceClient& gateway, const std::filesystem::path& static_directory,
                    std::string public_url);

  private:
    void handle_unmatched(const JSONRequest& request, const Responder& respond) const override;

    void show_index(const JSONRequest& request, const Responder& respond) const;
    void show_lot(const JSONRequest& request, const std::string& id,
                  const Responder& respond) const;
    void pass_on(const JSONRequest& request, const Responder& respond) const;
    void check_gateway(const Responder& respond) const;

    ServiceClient& gateway_;
    const std::string public_url_;
    const std::shared_ptr<const Dashboard> dashboard_;
    const std::unique_ptr<Manual> manual_ = std::make_unique<Manual>();

    // index.html with the house's profile as it was last read.
    struct Pages {
        std::string house;
        std::map<std::string, Dashboard::Page> by_language;
    };
    const std::shared_ptr<Pages> pages_ = std::make_shared<Pages>();
};

}  // namespace gavel::frontend
