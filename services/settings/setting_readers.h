#pragma once

#include "services/settings/setting_value.h"
#include "services/settings/settings.h"

// The readers and checks of setting_table.cpp that are too long for their rows, in the order of
// that table. All of them throw ConfigError.

namespace gavel::setting_readers {

// Throws if the environment has a setting that was removed.
void refuse_removed(const Environment& environment, Settings& to);
void service(const SettingValue& in, Settings& to);
void election_timeout(const SettingValue& in, Settings& to);
void fast_failover(const SettingValue& in, Settings& to);
void auction_log(const SettingValue& in, Settings& to);
void tls_mode(const SettingValue& in, Settings& to);
void check_provider(const Environment& environment, Settings& to);
void access(const SettingValue& in, Settings& to);
void public_url(const SettingValue& in, Settings& to);
// Decides who may do what, and which requests the servers accept (RequestGuard).
void settle_access(const Environment& environment, Settings& to);
void cors_origins(const SettingValue& in, Settings& to);
// Decides what happens if a peer has another secret.
void settle_other_secret(const Environment& environment, Settings& to);
void stripe_key(const SettingValue& in, Settings& to);
void stripe_url(const SettingValue& in, Settings& to);
// The mail server gets an empty `oauth`, which settle_mail_oauth() removes unless it was filled.
void mail_server(const SettingValue& in, Settings& to);
void settle_mail_oauth(const Environment& environment, Settings& to);
void push_contact(const SettingValue& in, Settings& to);
void rate_limit(const SettingValue& in, Settings& to);
void rate_limit_burst(const SettingValue& in, Settings& to);
// These two describe the nodes that create a cluster together. JOIN replaces them.
void node_id(const SettingValue& in, Settings& to);
void peers(const SettingValue& in, Settings& to);
// Completes the settings of a node that runs alone, uses a database, or joins a cluster.
void settle_node(const Environment& environment, Settings& to);
void coordinator_name(const SettingValue& in, Settings& to);
void participants(const SettingValue& in, Settings& to);
void participant_tokens(const SettingValue& in, Settings& to);

}  // namespace gavel::setting_readers
