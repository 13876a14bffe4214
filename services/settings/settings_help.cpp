#include "services/settings/settings_help.h"

#include <cstddef>

#include "services/settings/setting_table.h"

namespace gavel {
namespace {

constexpr std::size_t help_width = 100;
constexpr std::size_t help_text_column = 25;
constexpr std::size_t second_port_column = 35;

std::string heading_of(const SettingRow::Place& place) {
    switch (place.topic) {
        case Topic::server: return "Running a server";
        case Topic::addresses: return "Addresses and proxies";
        case Topic::ports: return "Ports";
        case Topic::access: return "Access and signing in";
        case Topic::mail: return "Mail, push messages and webhooks";
        case Topic::cards: return "Card payments";
        case Topic::backups: return "Backups";
        case Topic::limits: return "Limits";
        case Topic::secret: return "The secret of an installation";
        case Topic::urls: return "URLs of the other services, for a process that runs one service";
        case Topic::cluster: return "Running a cluster";
        case Topic::one_service: break;
    }
    return std::string("SERVICE=") + row_of(place.service).name;
}

// The name, and beside it the help with the default. A '\n' at the end of the help puts the default
// on a line of its own.
std::string help_lines_of(const SettingRow& row) {
    const std::string text = row.help + (row.help.empty() ? "(" : " (") + row.fallback.shown + ')';
    std::string lines;
    std::string line = std::string("  ") + row.name + ' ';
    const auto end_line = [&] {
        lines += line.substr(0, line.find_last_not_of(" \n") + 1) + '\n';
        line.clear();
    };
    if (line.size() >= help_text_column) end_line();
    for (const std::string& word : split_setting(text, ' ')) {
        if (line.ends_with("\n ") || line.size() + word.size() > help_width) end_line();
        if (line.size() < help_text_column) line.resize(help_text_column, ' ');
        line += word + ' ';
    }
    line.pop_back();
    return lines + line;
}

}  // namespace

std::string settings_help() {
    std::string help = std::string("Environment:\n") +
                       "Settings are environment variables, with their defaults in parentheses. "
                       "Lines NAME=VALUE in\n" +
                       default_settings_file + " set variables that the environment does not have.";
    std::string heading;
    bool has_room_for_port = false;  // two ports without a help text share a line
    for (const SettingRow* const row : settings_in_help_order()) {
        if (heading != heading_of(row->place)) {
            heading = heading_of(row->place);
            help += "\n\n" + heading + ':';
        }
        const bool is_bare_port = row->place.topic == Topic::ports && row->help.empty();
        if (is_bare_port && has_room_for_port) {
            help.resize(help.rfind('\n') + 1 + second_port_column, ' ');
        } else {
            help += '\n';
        }
        help += help_lines_of(*row);
        has_room_for_port = is_bare_port && !has_room_for_port;
    }
    return help;
}

}  // namespace gavel
