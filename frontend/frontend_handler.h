#pragma once

#include <filesystem>
#include <memory>
#include <string>

#include "common/http/client/service_client.h"
#include "common/http/json_request_handler.h"
#include "frontend/dashboard.h"
#include "frontend/manual.h"
#include "frontend/public_pages.h"

namespace gavel::frontend {

// Serves the dashboard, the manual and the public pages, and passes requests for the API and its
// documentation on to the gateway unchanged. It has no routes, so that each of its own answers,
// including refusals, has the same security headers. Loop thread only; borrows the client.
class FrontendHandler : public JSONRequestHandler {
  public:
    // An empty `static_directory` means the files in the executable. Throws std::runtime_error when
    // the directory has no dashboard. `public_url` is the dashboard's, without a slash at its end.
    // Without a `clock`, which is borrowed, traces have no entry for the frontend.
    // Without a `wall_clock`, public pages show a falling price at its start.
    FrontendHandler(ServiceClient& gateway, const std::filesystem::path& static_directory,
                    std::string public_url, const Scheduler* clock = nullptr,
                    PublicPages::WallClock wall_clock = {});
    ~FrontendHandler() override { request_tasks().clear(); }

  private:
    void handle_unmatched(const JSONRequest& request, const Responder& respond) const override;

    void pass_on(const JSONRequest& request, const Responder& respond) const;
    void check_gateway(const Responder& respond) const;

    ServiceClient& gateway_;
    const Scheduler* const clock_;
    const std::shared_ptr<const Dashboard> dashboard_;
    const std::unique_ptr<Manual> manual_ = std::make_unique<Manual>();
    const std::unique_ptr<PublicPages> pages_;
};

}  // namespace gavel::frontend
