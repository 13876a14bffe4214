#include "services/contract/generations.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "common/base/json_writer.h"
#include "services/contract/json_reader.h"

namespace gavel {

std::string log_part(const std::string& log_id, const Generations& generations,
                     std::uint64_t index) {
    const auto later = generations.upper_bound(index);
    return later == generations.begin() ? log_id : log_id + '_' + std::prev(later)->second;
}

std::string_view log_id_in(std::string_view part) {
    return part.substr(0, part.find('_'));
}

std::optional<std::uint64_t> first_difference(const Generations& one, const Generations& other) {
    const auto [a, b] = std::mismatch(one.begin(), one.end(), other.begin(), other.end());
    if (a == one.end() && b == other.end()) return std::nullopt;
    if (a == one.end()) return b->first;
    return b == other.end() ? a->first : std::min(a->first, b->first);
}

void append_generations(std::string& out, const Generations& generations) {
    if (generations.empty()) return;
    JSONList list = JSONMembers(out, false).list("generations");
    for (const auto& [index, id] : generations) {
        JSONObject generation = list.object();
        append_number(generation.begin("index"), index);
        generation.text("id", id);
    }
}

Generations read_generations(JSONReader& in) {
    Generations generations;
    in.array([&] {
        std::uint64_t index = 0;
        std::string id;
        in.object([&](std::string_view name) {
            if (name == "index") {
                index = in.whole();
            } else if (name == "id") {
                id = in.text();
            } else {
                in.unknown(name);
            }
        });
        if (index == 0 || id.empty()) in.fail();
        generations.emplace(index, std::move(id));
    });
    return generations;
}

}  // namespace gavel
