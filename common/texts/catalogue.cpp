#include "common/texts/catalogue.h"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <stdexcept>

#include "common/base/json.h"
#include "common/http/headers.h"

namespace gavel {
namespace {

std::vector<std::string_view> parts_of(std::string_view text, char separator) {
    std::vector<std::string_view> parts;
    while (!text.empty()) {
        parts.push_back(text.substr(0, text.find(separator)));
        text.remove_prefix(std::min(text.size(), parts.back().size() + 1));
    }
    return parts;
}

// The q weights are ignored, because browsers already list the tags in order of preference.
std::vector<std::string_view> tags_of(std::string_view accept_language) {
    std::vector<std::string_view> tags = parts_of(accept_language, ',');
    for (std::string_view& tag : tags) tag = without_outer_blanks(tag.substr(0, tag.find(';')));
    return tags;
}

// "pt" for "pt-BR", and "" for "pt".
std::string_view parent_of(std::string_view tag) {
    const auto dash = tag.rfind('-');
    return tag.substr(0, dash == std::string_view::npos ? 0 : dash);
}

std::string_view first_part_of(std::string_view tag) {
    return tag.substr(0, tag.find('-'));
}

}  // namespace

void Catalogue::add(std::string_view file_name, std::string_view json) {
    std::string language(file_name.substr(0, file_name.rfind('.')));
    std::replace(language.begin(), language.end(), '_', '-');
    const std::string path = folder_ + '/' + std::string(file_name);
    const auto require = [&path](bool holds) {
        if (holds) return;
        throw std::runtime_error(path +
                                 " must have an object of sections, each an object of texts");
    };
    nlohmann::json sections;
    try {
        sections = parse_json(json);
    } catch (const nlohmann::json::parse_error& error) {
        throw std::runtime_error(path + " must be JSON in UTF-8: " + error.what());
    }
    require(sections.is_object());
    Messages& messages = by_language_[language];
    for (const auto& section : sections.items()) {
        require(section.value().is_object());
        for (const auto& message : section.value().items()) {
            require(message.value().is_string());
            const auto& pattern = message.value().get_ref<const std::string&>();
            if (!pattern.empty()) messages[section.key() + '.' + message.key()] = pattern;
        }
    }
}

std::vector<std::string> Catalogue::languages() const {
    std::vector<std::string> all;
    for (const auto& [language, messages] : by_language_) all.push_back(language);
    return all;
}

std::string Catalogue::language_for(std::string_view tag) const {
    for (auto wanted = tag; !wanted.empty(); wanted = parent_of(wanted)) {
        for (const auto& [language, messages] : by_language_) {
            if (equal_ignoring_case(language, wanted)) return language;
        }
    }
    // Another regional variant of the same language is a better fallback than English.
    for (const auto& [language, messages] : by_language_) {
        if (equal_ignoring_case(first_part_of(language), first_part_of(tag))) return language;
    }
    return "";
}

std::string Catalogue::preferred_language(std::string_view accept_language) const {
    for (const std::string_view tag : tags_of(accept_language)) {
        if (std::string language = language_for(tag); !language.empty()) return language;
    }
    return "";
}

Catalogue::Message Catalogue::find(std::string_view language, std::string_view key) const {
    for (;; language = parent_of(language)) {
        const auto messages = by_language_.find(language.empty() ? source_language : language);
        if (messages != by_language_.end()) {
            const auto message = messages->second.find(key);
            if (message != messages->second.end()) return {messages->first, message->second};
        }
        if (language.empty()) return {};
    }
}

std::vector<std::string> Catalogue::keys() const {
    std::vector<std::string> all;
    if (const auto source = by_language_.find(source_language); source != by_language_.end()) {
        for (const auto& [key, pattern] : source->second) all.push_back(key);
    }
    return all;
}

std::string region_of(std::string_view tag) {
    const auto is_letter = [](char c) { return (c | 0x20) >= 'a' && (c | 0x20) <= 'z'; };
    const std::vector<std::string_view> parts = parts_of(tag, '-');
    for (std::size_t i = 1; i < parts.size(); ++i) {
        const std::string_view part = parts[i];
        if (part.size() == 2 && std::all_of(part.begin(), part.end(), is_letter)) {
            return {static_cast<char>(part[0] & ~0x20), static_cast<char>(part[1] & ~0x20)};
        }
    }
    return "";
}

std::string preferred_region(std::string_view accept_language) {
    for (const std::string_view tag : tags_of(accept_language)) {
        if (std::string region = region_of(tag); !region.empty()) return region;
    }
    return "";
}

}  // namespace gavel
