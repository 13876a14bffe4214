#pragma once

#include <functional>
#include <nlohmann/json_fwd.hpp>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/host/host.h"
#include "common/http/client/service_client.h"
#include "common/runtime/task.h"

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
        // The house has ADMIN_TOKEN, so it may never get an operator's account, and every start
        // would show a link to all readers of its log. The link is then only in the file.
        bool hides_link = false;
    };

    explicit OperatorLink(Options options) : options_(std::move(options)) {}

    // Searches for an operator, and makes the link if there is none. Tries again while the auction
    // service is not available.
    void offer() { tasks_.add(run()); }
    // Removes the file if it has this secret, which was used.
    void note_used(std::string_view secret) const;

  private:
    struct Offer {
        std::string line;         // for the operator
        std::string secret = {};  // for Options::announce
    };

    Task<> run();
    // The number of the first operator's account, or null.
    Task<nlohmann::json> find_operator();
    Task<Offer> make_first_link();
    Task<Offer> make_link_to(nlohmann::json account);
    // The JSON of the answer. Throws HTTPError if the service is not available, or answers 401.
    Task<nlohmann::json> ask(ServiceRequest request);

    const Options options_;
    int last_status_ = 0;  // of the auction service
    Tasks tasks_;
};

}  // namespace gavel::gateway
