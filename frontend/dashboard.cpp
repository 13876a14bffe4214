#include "frontend/dashboard.h"

#include <nlohmann/json.hpp>
#include <utility>

#include "common/base/bytes.h"
#include "common/base/json.h"
#include "common/http/url.h"
#include "common/texts/html.h"
#include "frontend/html.h"

namespace gavel::frontend {
namespace {

using nlohmann::json;

// The folder to which scripts/bundle_dashboard.py writes the files whose names contain a hash.
constexpr std::string_view hashed_folder = "/assets/";

Catalogue texts_in(const StaticFiles& files, std::string_view folder) {
    Catalogue texts("frontend/static" + std::string(folder.substr(0, folder.size() - 1)));
    for (const auto& [path, file] : files.by_path()) {
        if (!path.starts_with(folder) || !path.ends_with(".json")) continue;
        const std::string name = path.substr(folder.size());
        if (name.find('/') == std::string::npos) texts.add(name, file.plain.bytes);
    }
    require_valid_messages(texts);
    return texts;
}

// "forms" for /assets/forms-7KQ2M4XA.css.
std::string_view name_without_hash(std::string_view path) {
    path.remove_prefix(path.rfind('/') + 1);
    return path.substr(0, path.find_first_of("-."));
}

// The template for a document if the house serves its own index.html and that file has no
// {{document}} placeholder.
constexpr std::string_view plain_frame =
    "<!doctype html>\n<html lang=\"{{language}}\">\n<meta charset=\"utf-8\">\n{{head}}"
    "<meta name=\"viewport\" content=\"width=device-width, initial-scale=1\">\n"
    "<title>{{title}}</title>\n<main>{{document}}</main>\n</html>\n";

// Leaves the legal texts out of the profile that is embedded in the page, because they can be
// longer than the rest of the page. The page fetches them when it needs to show them.
json without_long_texts(const json& house) {
    json profile = house;
    for (const char* name : {"legal_notice", "privacy_notice"}) {
        if (text_in(house, name).empty()) continue;
        profile.erase(name);
        profile["left_out"].push_back(name);
    }
    return profile;
}

// The page's script reads `data-address` from this element to learn which view to open.
std::string base_of(const Document& document) {
    if (document.root.empty()) return "";
    return R"(<base href=")" + document.root + R"(" data-address=")" + escaped(document.address) +
           "\">\n";
}

// Replaces each {{name}} with value_of(name). Placeholders within the inserted values are not
// expanded.
std::string filled(std::string_view page,
                   const std::function<std::string(const std::string&)>& value_of) {
    std::string html;
    for (;;) {
        const auto begin = page.find("{{");
        const auto end = page.find("}}", begin);
        if (end == std::string_view::npos) return html.append(page);
        html.append(page.substr(0, begin));
        html += value_of(std::string(page.substr(begin + 2, end - begin - 2)));
        page.remove_prefix(end + 2);
    }
}

}  // namespace

Dashboard::Dashboard(StaticFiles files)
    : files_(std::move(files)), guest_texts_(texts_in(files_, "/texts/")) {
    const Catalogue staff_texts = texts_in(files_, "/texts/staff/");
    json languages = json::object();
    for (const std::string& language : guest_texts_.languages()) {
        // Use the name only if this language defines it. A fallback would be the name of another
        // language.
        const bool has_name =
            guest_texts_.find(language, "shell.languageName").language == language;
        guest_text_paths_[language] = add_texts(guest_texts_, language, "texts");
        languages[language] = {{"name", has_name ? text(language, "shell.languageName") : language},
                               {"guests", guest_text_paths_[language]},
                               {"staff", add_texts(staff_texts, language, "staff_texts")}};
    }
    languages_ = json_text(languages);
}

// A message may come from a fallback language, and must be formatted with that language's plural
// rules. So the file groups the messages by the language that they are written in.
std::string Dashboard::add_texts(const Catalogue& texts, const std::string& language,
                                 const char* name) {
    json by_language = json::object();
    for (const std::string& key : texts.keys()) {
        const Catalogue::Message message = texts.find(language, key);
        const auto dot = key.find('.');
        by_language[std::string(message.language)][key.substr(0, dot)][key.substr(dot + 1)] =
            message.pattern;
    }
    std::string bytes = json_text(by_language);
    const std::string path = std::string(hashed_folder) + name + '-' + language + '-' +
                             std::to_string(fnv1a(bytes)) + ".json";
    text_files_.emplace(path, StaticFile::of(path, std::move(bytes)));
    return path.substr(1);
}

Dashboard::Found Dashboard::find(std::string_view path) const {
    if (const auto texts = text_files_.find(path); texts != text_files_.end())
        return {&texts->second, true};
    if (const StaticFile* const file = files_.find(path))
        return {file, path.starts_with(hashed_folder)};
    return {substitute_for(path), false};
}

// Finds a substitute for a file that a page of an earlier release requests. The current style sheet
// works well enough for such a page. A current script does not, so the page reloads itself.
const StaticFile* Dashboard::substitute_for(std::string_view path) const {
    if (!path.starts_with(hashed_folder) || !path.ends_with(".css")) return nullptr;
    for (const auto& [present, file] : files_.by_path()) {
        if (present.starts_with(hashed_folder) && present.ends_with(".css") &&
            name_without_hash(present) == name_without_hash(path)) {
            return &file;
        }
    }
    return nullptr;
}

std::string Dashboard::language_for(std::string_view accept_language) const {
    std::string language = guest_texts_.preferred_language(accept_language);
    return language.empty() ? Catalogue::source_language : language;
}

std::string Dashboard::text(std::string_view language, std::string_view key,
                            std::initializer_list<MessageArgument> arguments) const {
    return format_message(guest_texts_.find(language, key), arguments);
}

bool Dashboard::has_places() const {
    return files_.find("/")->plain.bytes.find("{{") != std::string::npos;
}

Dashboard::Page Dashboard::page(const std::string& language, const json& house,
                                const Document& document) const {
    const std::string name = text_in(house, "name");
    const std::string logo = text_in(house, "logo");
    const std::string accent = readable_accent(text_in(house, "accent"));
    const std::string style = accent.empty() ? "" : ":root{--house:" + accent + '}';
    const auto texts = guest_text_paths_.find(language);
    const std::map<std::string, std::string> values{
        {"language", escaped(language)},
        {"head", base_of(document) + document.head},
        {"title", document.title},
        {"document", document.body},
        {"house", name.empty() ? "Gavel" : escaped(name)},
        {"logo", logo.empty() ? "hidden" : "src=\"api/images/" + percent_encode(logo) + '"'},
        {"accent_class", style.empty() ? "" : "has-accent"},
        {"accent_style", style.empty() ? "" : "<style>" + style + "</style>"},
        {"profile", for_script_element(json_text(without_long_texts(house)))},
        {"texts", texts == guest_text_paths_.end() ? "" : escaped(texts->second)},
        {"languages", for_script_element(languages_)}};
    const std::string_view index = files_.find("/")->plain.bytes;
    const bool fits = document.root.empty() || index.find("{{document}}") != std::string::npos;
    std::string html = filled(fits ? index : plain_frame, [&](const std::string& place) {
        const auto value = values.find(place);
        return value != values.end() ? value->second : escaped(text(language, place));
    });
    // The script adds a <base> to the front page before it shows the address of a lot.
    return {std::move(html), content_security_policy(style, true)};
}

}  // namespace gavel::frontend
