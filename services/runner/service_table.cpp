#include "services/runner/service_table.h"

#include <array>
#include <cctype>

#include "services/accounts/accounts_service.h"
#include "services/backup/release_0_1/log.h"
#include "services/node/auction_node.h"
#include "services/notifier/notifier_service.h"
#include "services/settings/settings.h"

namespace gavel {
namespace {

// For a JSONRequestHandler that has start() and append_to(MetricsPage&).
template <class Handler>
MadeService made_of(const std::shared_ptr<Handler>& service) {
    return {service, [&one = *service](MetricsPage& page) { one.append_to(page); },
            [&one = *service] { one.start(); }};
}

MadeService make_notifier(const ServiceContext& context) {
    release_0_1::refuse_running(context.database_path);
    const notifier::NotifierOptions options{
        .path = context.database_path,
        .on_fatal = context.on_fatal,
        .allow_private_webhooks = context.settings.webhook_allow_private,
        .may_call_webhooks = [node = context.node] { return node == nullptr || node->leads(); },
        .accounts = &context.accounts,
        .mails_for_leader =
            [own = context.own_accounts] { return own != nullptr && own->mails_for_leader(); }};
    return made_of(
        std::make_shared<notifier::NotifierService>(context.host, context.auctions, options));
}

constexpr std::array service_table{
    ListedService{.name = "notifier",
                  .port = 8004,
                  .make = make_notifier,
                  .database = "notices.db",
                  .always_listens = true},
};

}  // namespace

std::string ListedService::setting(const char* suffix) const {
    std::string text = service_name() + '_' + suffix;
    for (char& c : text) c = static_cast<char>(std::toupper(c));
    return text;
}

std::span<const ListedService> listed_services() {
    return service_table;
}

}  // namespace gavel
