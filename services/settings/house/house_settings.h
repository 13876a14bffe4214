#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "common/host/host.h"
#include "common/runtime/task.h"
#include "services/accounts/records/sealed_file.h"
#include "services/settings/house/opened_setup.h"
#include "services/settings/settings.h"

namespace gavel {

class AuctionNode;
struct SavedSetup;

// Keeps one process in step with the settings of the house (README.md), and stores changes of them.
// Loop thread only; borrows all parts.
class HouseSettings {
  public:
    struct Parts {
        Host& host;
        const Environment& environment;  // of the start
        const Settings& settings;        // likewise
        ServiceClient& auctions;
        AuctionNode* node;  // null: the log is in another process, or in memory
        // These two may be called while the log is applied, so they must append no command.
        std::function<void(SetupPart changed, const Settings& now)> apply;
        std::function<void()> restart;
    };

    explicit HouseSettings(Parts parts);

    // Call whenever AuctionNode::setup_state() or the leader may have changed.
    void read_node();
    // Reads all changes that were acknowledged so far. A failure is not reported.
    Task<> refresh();
    // See AccountsService::AwaitSettings.
    void when_known(const std::function<void(bool)>& then);

    // What is in force in this process.
    const Environment& environment() const { return environment_; }
    const Settings& settings() const { return settings_; }
    // The revision of the house's settings that is in force; 0 before a restart.
    std::uint64_t revision() const { return is_restarting_ ? 0 : revision_; }
    // Why this process cannot use some of them; "" if it uses all.
    const std::string& failure() const { return failure_; }
    // The values of this machine's setup.json.
    const SettingValues& own_values() const { return own_; }
    // The parts for which that file and the house disagree.
    std::vector<SetupPart> disputed_parts() const;

    // As last read; empty before that.
    const SetupState& state() const { return state_; }
    bool has_state() const { return has_state_; }
    // settings() has those of the house, including the secrets.
    bool is_known() const { return is_refused_ || (has_state_ && !state_.awaits_sealed); }
    std::vector<std::string> missing_secrets() const;

    // Stores the result of `edit`, which runs again if another change comes first. The response is
    // 204 once the change is durable and in force in this process.
    using Edit = std::function<void(OpenedSetup&)>;
    Task<Response> change(Edit edit);
    // Replaces the values of setup.json by what `edit` makes of them, after any earlier change.
    // Throws std::runtime_error.
    Task<> change_own_values(std::function<SettingValues(const SettingValues&)> edit);
    // SavedSetup::update() on another thread, so `edit` must own its data.
    Task<> update_file(std::function<void(SavedSetup&)> edit);

  private:
    Task<> watch();
    Task<> poll();
    Task<> refresh_and_tell(std::function<void(bool)> then);
    void take(SetupState state);
    void put_in_force();
    void keep_start_copy();
    void use_mail_copy();
    void move_own_values();
    Task<> move_in_next_turn();
    Task<> store_move(Edit move);
    Task<> finish_move(SettingValues kept);
    void warn_once(const std::string& text);

    const Parts parts_;
    const std::vector<std::string> cluster_secrets_;

    SetupState state_;
    OpenedSetup opened_;
    bool has_state_ = false;
    bool needs_sealing_ = false;
    // The auction service has refused the last read, because it has another secret.
    bool is_refused_ = false;

    SettingValues house_;       // the values of opened_, once its secrets have arrived
    SettingValues own_;         // of setup.json
    SettingValues start_copy_;  // see start_copy.h
    // The house's mail settings, in a process that sends mails. With them it can report that the
    // log has been out of reach since its start.
    accounts::SealedFile mail_copy_;
    Environment environment_;
    Settings settings_;
    std::uint64_t revision_ = 0;
    std::string failure_;
    std::string last_warning_;

    bool is_polling_ = false;
    bool is_moving_ = false;
    bool has_moved_ = false;  // move_own_values() has nothing to do for this state
    bool is_restarting_ = false;
    bool is_changing_own_ = false;
    std::unique_ptr<Executor> file_thread_;  // starts when it is first needed
    Tasks tasks_;
};

}  // namespace gavel
