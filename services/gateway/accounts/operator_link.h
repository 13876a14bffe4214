#pragma once

#include <cstdint>
#include <functional>
#include <nlohmann/json_fwd.hpp>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/host/host.h"
#include "common/http/client/service_client.h"
#include "common/runtime/lifetime.h"

namespace gavel::gateway {

// Lets the first operator in. If no operator exists when the gateway starts, a link is printed that
// makes an operator's account, once within an hour. Until then the link is also in a file that only
// this user can read. It is a setup link (credentials.h). Loop thread only; borrows the host and
// the client.
class OperatorLink {
  public:
    struct Options {
        Host& host;
        ServiceClient& auctions;
        std::string public_url;  // without a slash at its end
        std::string path;        // of the file; "": there is none
        // Logged before the line about the operator, which is the last line of a start.
        std::vector<std::string> start_lines = {};
        std::string cluster_secret = {};  // "": the link is an ordinary one
        // If set, it is called after that line with the secret of a new link: the one above, or
        // else one to the first operator's account. It gets "" if no link could be made.
        std::function<void(const std::string& secret)> announce = {};
    };

    explicit OperatorLink(Options options) : options_(std::move(options)) {}

    // Searches for an operator, and makes the link if there is none. Tries again while the auction
    // service is not available.
    void offer() { search(0); }
    // Removes the file if it has this secret, which was used.
    void note_used(std::string_view secret) const;

  private:
    // Continues behind this account.
    void search(std::uint64_t after);
    void make();
    void make_for(const nlohmann::json& account);
    void end_start(const std::string& for_operator, const std::string& secret) const;
    // Sends the request, and passes the JSON object of the answer on. If the service
    // is not available, offer() starts again.
    void ask(ServiceRequest request, std::function<void(const nlohmann::json&)> then);

    const Options options_;
    Lifetime lifetime_;
};

}  // namespace gavel::gateway
