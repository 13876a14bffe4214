#pragma once

#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace gavel {

struct SettingsFile {
    std::map<std::string, std::string> values;
    // A sentence for each line that may mean something else than its author thinks.
    std::vector<std::string> doubts;
};

// Reads lines `NAME=VALUE` as editors and shell scripts have them: with a byte order mark, any line
// ends, `export`, quotes around the value, and comments, which begin with `#` after a blank.
//
// Earlier releases allowed no comment after a value. So in a secret, a `#` and the text after it
// remain part of the value, as they do in a path that `exists` in that form. Both cases are
// reported in `doubts`. `path` names the file in messages. Throws ConfigError.
SettingsFile parse_settings_file(std::string_view text, const std::string& path,
                                 const std::function<bool(const std::string&)>& exists);

}  // namespace gavel
