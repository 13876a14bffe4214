#include "services/runner/commands/confirm_restore.h"

#include <nlohmann/json.hpp>
#include <stdexcept>

#include "common/base/json.h"
#include "services/runner/commands/gateway_client.h"
#include "services/settings/settings.h"

namespace gavel {
namespace {

// These decisions need what the page shows about the other server.
void refuse_second_history(const nlohmann::json& restore) {
    const bool is_superseded = restore.contains("superseded");
    if (!is_superseded && (restore.at("confirmed") == true || !restore.contains("newer_copy"))) {
        return;
    }
    throw std::runtime_error(
        std::string(is_superseded ? "this house was restored on another server"
                                  : "the old server has made a newer off-site copy") +
        ", so nothing was confirmed. Open the link that gavel link --setup prints, and decide "
        "there (docs/operators/restore.md, \"Two servers\")");
}

std::string report_of(const nlohmann::json& before, const nlohmann::json& after,
                      std::int64_t extend_seconds) {
    if (before.at("confirmed") == true) return "no restore is waiting for its confirmation\n";
    std::string report = "the restore is confirmed; the next document number is " +
                         json_text(after.at("numbers").at("proposed_next")) + '\n';
    const nlohmann::json& running = before.at("lots").at("running");
    if (running != 0 && extend_seconds != 0) {
        report += json_text(running) + " running lots get " + std::to_string(extend_seconds) +
                  " s more\n";
    }
    return report;
}

}  // namespace

std::string confirm_restore(const RestoreConfirmation& confirmation) {
    Settings settings = Settings::read(Environment());
    settings.read_secrets();
    const GatewayClient gateway(settings);
    gateway.wait_until_ready();
    const nlohmann::json before = gateway.call("GET", "/api/restore");
    refuse_second_history(before);

    const std::int64_t seconds =
        confirmation.extend_seconds.value_or(before.at("lots").value("proposed_seconds", 0));
    nlohmann::json body{{"extend_seconds", seconds},
                        {"send_mails", confirmation.sends_mails},
                        {"desk_payments_entered", confirmation.has_desk_payments}};
    if (confirmation.next_number) body["next_number"] = *confirmation.next_number;
    const nlohmann::json after = gateway.call("POST", "/api/restore/confirm", json_text(body));

    std::string report = report_of(before, after, seconds);
    if (after.at("desk_payments_entered") == false) {
        report +=
            "No saved card is charged until the desk's payments since the backup are entered "
            "again, and you confirm that with --desk-payments-entered\n";
    } else if (before.at("desk_payments_entered") == false) {
        report += "the desk's payments are confirmed\n";
    }
    return report;
}

}  // namespace gavel
