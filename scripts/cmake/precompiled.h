#pragma once

// The headers of other libraries that most sources need. precompiled.cmake compiles them once.

#include <fmt/core.h>

#include <algorithm>
#include <atomic>
#include <charconv>
#include <chrono>
#include <condition_variable>
#include <deque>
#include <filesystem>
#include <fstream>
#include <functional>
#include <list>
#include <map>
#include <memory>
#include <mutex>
#include <nlohmann/json.hpp>
#include <optional>
#include <random>
#include <set>
#include <span>
#include <sstream>
#include <string>
#include <string_view>
#include <thread>
#include <unordered_map>
#include <unordered_set>
#include <utility>
#include <variant>
#include <vector>

// Nothing calls these functions. They use common templates, so that clang instantiates those here,
// once, and not in every source. GCC would instantiate them again in each source.
#ifdef __clang__
namespace gavel::precompiled {

template <class Value>
bool use_json_with(nlohmann::json& json, Value value) {
    json = {{"name", value}, {"name", std::as_const(value)}, {"name", json.get<Value>()}};
    json["name"] = json.value("name", value);
    return json == value;
}

inline bool use_json(nlohmann::json& json, const nlohmann::json& other, const std::string& name) {
    use_json_with(json, name);
    use_json_with(json, true);
    use_json_with(json, 0);
    use_json_with(json, 0.0);
    use_json_with(json, std::int64_t{});
    use_json_with(json, std::uint64_t{});
    json[name] = {other["name"], other.at(name), other.at(0), std::string_view(), nullptr};
    json.update(other);
    json.erase(name);
    for (auto& item : json) item = nlohmann::json::array();
    for (const auto& item : other) json.push_back(item);
    for (const auto& item : other.items()) json[item.key()] = item.value();
    return json == other || json < other || other.contains(name) || other.find(name) == other.end();
}

template <class Value>
void use_containers_of(const Value& value) {
    std::vector<Value> list{value};
    list.push_back(value);
    list.push_back(std::optional(value).value_or(value));
    std::set<Value> set{value};
    set.erase(value);
    std::map<Value, Value> map{{value, value}};
    map[value] = *std::make_shared<const Value>(value);
}

inline void use_containers(const std::string& text) {
    use_containers_of("text" + text + "text" + text.substr(1) + text);
    use_containers_of(std::string_view());
    use_containers_of(std::int64_t{});
    use_containers_of(std::uint64_t{});
    use_containers_of(std::pair(text, text));
}

}  // namespace gavel::precompiled
#endif
