// The members of Process that connect its services to the settings of the house and the page Setup.

#include <functional>
#include <utility>
#include <vector>

#include "common/mail/mail_connection.h"
#include "services/runner/process.h"
#include "services/settings/house/house_settings.h"
#include "services/setup/addresses.h"
#include "services/setup/setup_agent.h"
#include "services/setup/setup_service.h"

namespace gavel {

std::pair<Mailer::Send, std::shared_ptr<RefreshToken>> Process::connect_mail(
    const Settings& settings) {
    if (!settings.mail_server) return {};
    const auto connection = std::make_shared<MailConnection>(*settings.mail_server);
    return {std::bind_front(&MailConnection::send, connection), connection->refresh_token()};
}

void Process::follow_house_settings() {
    // Until the restart, the ports have the old ACCESS, so the node must answer nothing.
    const auto restart = [this] {
        if (auction_node_) auction_node_->close("the server restarts with new settings");
        loop_.post(setup_parts_->restart);
    };
    ServiceClient& auctions = auctions_client();
    if (auction_handler() == nullptr) tasks_.add(refuse_older_auction_service(&auctions));
    house_settings_ = std::make_unique<HouseSettings>(HouseSettings::Parts{
        host_, setup_parts_->environment, settings_, auctions, auction_node_.get(),
        std::bind_front(&Process::apply_settings, this), restart});
    setup_agent_ = std::make_unique<SetupAgent>(
        SetupAgent::Parts{host_, settings_, *house_settings_, auction_node_.get(), auctions});
    if (settings_.service == Service::backup) {
        listen_to_services(*setup_agent_, settings_.backup_port,
                           [this](MetricsPage& page) { setup_agent_->append_to(page); });
    } else if (auction_node_) {
        auction_node_->router().include(setup_agent_->router());
        house_settings_->read_node();
    } else if (auctions_in_memory_) {
        auctions_in_memory_->handler().router().include(setup_agent_->router());
    } else if (accounts_) {
        accounts_->router().include(setup_agent_->router());
    }
}

// Asks until a node has answered. An auction service in memory, or with another secret, never does.
Task<> Process::refuse_older_auction_service(ServiceClient* auctions) {
    constexpr std::int64_t first_pause_ms = 1'000;
    constexpr std::int64_t longest_pause_ms = 60'000;
    for (auto wait_ms = first_pause_ms;; wait_ms = std::min(2 * wait_ms, longest_pause_ms)) {
        const std::uint8_t format = co_await ask_for_format(&host_, auctions);
        if (is_older_format(format)) end_at_once(older_release_refusal("the auction service"));
        if (format != 0) co_return;
        co_await pause_ms(loop_, wait_ms);
    }
}

void Process::apply_settings(SetupPart changed, const Settings& now) {
    if (accounts_ && changed == setup_part::mail) {
        auto [send, token] = connect_mail(now);
        accounts_->set_mail(std::move(send), token, now.push_contact);
    }
    if (!auction_node_) return;
    if (changed == setup_part::cards) auction_node_->set_stripe(now.stripe);
    if (now.access == AccessMode::accounts) auction_node_->require_accounts();
}

// NOLINTBEGIN(clang-analyzer-cplusplus.NewDeleteLeaks): std::function frees its copy
gateway::SetupLinks Process::make_setup_service() {
    if (!setup_parts_) return {};
    setup_ = std::make_unique<SetupService>(
        SetupService::Parts{host_, settings_, *house_settings_, *setup_agent_, auction_node_.get(),
                            other_setup_agents(), setup_parts_->restart});
    return {&client_for(setup_.get(), {}), settings_.secrets.cluster,
            std::bind_front(is_on_server, std::cref(settings_)), setup_parts_->announce,
            settings_.secrets.other_cluster};
}

gateway::ClusterStatus::Nodes Process::other_setup_agents() {
    std::vector<gateway::ClusterStatus::Node> services;
    if (settings_.service != Service::all) {
        for (const auto& url : settings_.auction_urls) {
            services.push_back({url.authority(), &client_for(nullptr, url)});
        }
        services.push_back({"accounts service", &client_for(nullptr, settings_.accounts_url)});
    }
    if (settings_.backup_url) {
        services.push_back({"backup service", &client_for(nullptr, *settings_.backup_url)});
    }
    if (!auction_node_) return [services] { return services; };
    return [this] {
        std::vector<gateway::ClusterStatus::Node> machines;
        for (const auto& [url, client] : auction_node_->other_machines()) {
            if (!url.empty()) machines.push_back({ServiceURL::parse(url).authority(), client});
        }
        return machines;
    };
}
// NOLINTEND(clang-analyzer-cplusplus.NewDeleteLeaks)

}  // namespace gavel
