// Any text as restic's list of snapshots, as its error output, and as the time of a restore.
// Whatever the tags say, a restore has a snapshot to take, and a clean-up keeps that one.

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string>

#include "services/backup/off_site/off_site_error.h"
#include "services/backup/off_site/retention.h"
#include "services/backup/off_site/snapshots.h"
#include "tests/fuzz/require.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    namespace off_site = gavel::off_site;
    using gavel::fuzz::require;
    const std::string text(reinterpret_cast<const char*>(data), size);
    off_site::parse_time(text);
    off_site::retries_in_vain(text);
    const std::string message = off_site::error_in(text, {.password = "s3cr3t"}).what();
    require(message.find("s3cr3t") == std::string::npos, "no message contains the password");

    const auto all = off_site::snapshots_in(text);
    if (!all || all->empty()) return 0;
    const std::string log_id = all->front().log_id;
    const off_site::Snapshots ends = ends_of(of_house(*all, log_id));
    require(!ends.empty(), "every house has an end");
    constexpr std::int64_t in_2100_s = 4'102'444'800;
    require(std::ranges::count(expired_ids(*all, log_id, in_2100_s), ends.front().id) == 0,
            "the last snapshot never expires");
    return 0;
}
