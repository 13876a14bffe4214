#include "services/settings/settings_file.h"

#include <algorithm>
#include <utility>

#include "common/base/text.h"
#include "common/postgres/connection_string.h"
#include "services/contract/limits.h"
#include "services/settings/environment.h"
#include "services/settings/setting_table.h"

namespace gavel {
namespace {

bool is_setting_name(std::string_view text) {
    return !text.empty() && text.find_first_not_of("ABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_") ==
                                std::string_view::npos;
}

// REQUIRES: is_setting_name(name)
bool is_known_setting(std::string_view name) {
    return std::ranges::any_of(setting_table(),
                               [name](const SettingRow& row) { return name == row.name; });
}

bool is_quote(char sign) {
    return sign == '"' || sign == '\'';
}

bool is_quoted(std::string_view text) {
    return text.size() >= 2 && text.front() == text.back() && is_quote(text.front());
}

std::string without_quotes(std::string_view text) {
    return std::string(is_quoted(text) ? text.substr(1, text.size() - 2) : text);
}

// A `#` within quotes does not begin a comment.
std::string_view without_comment(std::string_view text) {
    const auto first = text.find_first_not_of(" \t");
    const bool has_quote = first != std::string_view::npos && is_quote(text[first]);
    const auto closing = has_quote ? text.find(text[first], first + 1) : std::string_view::npos;
    const std::size_t from = closing == std::string_view::npos ? 0 : closing;
    return without_outer_blanks(
        text.substr(0, std::min(text.find(" #", from), text.find("\t#", from))));
}

bool takes_any_text(std::string_view name) {
    return name.ends_with("_TOKEN") || name.ends_with("_SECRET") || name.ends_with("_KEY") ||
           name == "OIDC_CLIENT_ID";
}

std::string_view take_line(std::string_view& text) {
    const std::string_view line = text.substr(0, text.find_first_of("\r\n"));
    text.remove_prefix(line.size());
    text.remove_prefix(text.starts_with("\r\n") ? 2 : std::min<std::size_t>(text.size(), 1));
    return line;
}

}  // namespace

SettingsFile parse_settings_file(std::string_view text, const std::string& path,
                                 const std::function<bool(const std::string&)>& exists) {
    if (text.size() > limits::max_settings_file_bytes)
        throw ConfigError(path + " is longer than 1 MiB");
    if (text.starts_with("\xff\xfe") || text.starts_with("\xfe\xff")) {
        throw ConfigError(path + " is in UTF-16: save it as UTF-8");
    }
    if (text.starts_with("\xef\xbb\xbf")) text.remove_prefix(3);
    SettingsFile file;
    for (int number = 1; !text.empty(); ++number) {
        std::string_view line = without_outer_blanks(take_line(text));
        if (line.empty() || line.front() == '#') continue;
        if (line.starts_with("export ") || line.starts_with("export\t")) line.remove_prefix(7);
        const std::string place = path + " line " + std::to_string(number);
        const auto equals = line.find('=');
        const std::string name(without_outer_blanks(line.substr(0, equals)));
        if (equals == std::string_view::npos || !is_setting_name(name))
            throw ConfigError(place + " must be NAME=VALUE");
        if (std::string removal = removal_of(name); !removal.empty()) {
            throw ConfigError(removal.insert(0, place + ": "));
        }
        // An unknown name is an error, because ignoring a typo such as ACCES=accounts would let
        // everybody bid.
        if (!is_known_setting(name)) {
            throw ConfigError(place + ": there is no setting " + without_passwords(name, {name}) +
                              "; gavel --help lists all");
        }
        const std::string_view rest = line.substr(equals + 1);
        std::string whole = without_quotes(without_outer_blanks(rest));
        std::string value = without_quotes(without_comment(rest));
        if (value != whole &&
            (takes_any_text(name) || exists(whole.substr(whole.starts_with("sqlite:") ? 7 : 0)))) {
            file.doubts.push_back(place);
            file.doubts.back() +=
                ": the # and the text after it are part of the value. Put the value in quotes, and "
                "a comment on a line of its own";
            value = std::move(whole);
        }
        file.values[name] = std::move(value);
    }
    return file;
}

}  // namespace gavel
