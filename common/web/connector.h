#pragma once

#include <cstdint>
#include <expected>
#include <stop_token>
#include <string>

#include "common/runtime/file_descriptor.h"
#include "common/web/web_client.h"

namespace gavel {

// Opens a TCP connection as the clients of services do, for a thread that may block. NameCache
// keeps the host's addresses while the name server fails, and AddressRace passes over silent ones.
// Both run on one further event loop, which the first call starts.
//
// Returns a blocking socket, or else `not_found` or `unreachable`. A stop request ends the call at
// once, with the failure of the step that was under way. Any thread.
std::expected<FileDescriptor, WebResponse::Failure> connect_to_host(const std::string& host,
                                                                    std::uint16_t port,
                                                                    std::int64_t attempt_ms,
                                                                    const std::stop_token& stopped);

}  // namespace gavel
