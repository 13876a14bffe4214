// Any text as a mailed link, and as the content of one. No text is a link unless it was sealed; a
// link is read as it was written; and no other text stands for the same link.

#include "services/accounts/records/mailed_link.h"

#include <cstddef>
#include <cstdint>
#include <string>

#include "common/limits.h"
#include "tests/fuzz/require.h"
#include "tests/support/manual_scheduler.h"
#include "tests/support/test_host.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    using namespace gavel;
    using accounts::MailedLink;
    using fuzz::require;
    static testing::ManualScheduler scheduler;
    static testing::TestHost host(scheduler);
    static const accounts::Sealer sealer(host, {"new", "old"}, "mailed links");
    const std::string text(reinterpret_cast<const char*>(data), size);
    require(!MailedLink::read(text, sealer), "an unsealed text is no link");
    require(!MailedLink::read(std::string(mailed_link_prefix) + text, sealer), "nor with a prefix");

    const MailedLink link{.email = text.substr(0, limits::max_mail_address_bytes),
                          .language = text.substr(0, 2)};
    const std::string secret = link.secret(sealer);
    const auto read = MailedLink::read(secret, sealer);
    require(read && read->email == link.email && read->language == link.language,
            "a link is read as it was written");
    if (size == 0) return 0;
    // The first byte says how many characters at the end the rest replaces.
    const std::string changed = secret.substr(0, secret.size() - data[0] % 8) + text.substr(1);
    require(changed == secret || !MailedLink::read(changed, sealer), "a changed link is none");
    return 0;
}
