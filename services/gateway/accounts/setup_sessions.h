#pragma once

#include <string>
#include <string_view>
#include <utility>

#include "common/host/host.h"
#include "common/http/caller.h"

namespace gavel::gateway {

// The browser sessions that began with a setup link (credentials.h). A private file has the hashes
// of their cookies. It is in no backup, so a restored session has only the rights of its account.
// Loop thread only; borrows the host.
class SetupSessions {
  public:
    // With an empty secret no link is a setup link.
    SetupSessions(Host& host, std::string cluster_secret, std::string path)
        : host_(host), cluster_secret_(std::move(cluster_secret)), path_(std::move(path)) {}

    bool begin_with(std::string_view link) const;
    void add(std::string_view cookie_secret);
    // Does not check that the session is still valid.
    bool has(const Caller& caller) const;

  private:
    std::string hashes() const;

    Host& host_;
    const std::string cluster_secret_;
    const std::string path_;
    std::string unsaved_;  // the file's content, if writing it has failed
};

}  // namespace gavel::gateway
