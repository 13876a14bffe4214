#include "services/contract/house_setup.h"

#include <nlohmann/json.hpp>

namespace gavel {
namespace {

void each_setup_member(auto& state, const auto& visit) {
    visit("revision", state.setup.revision);
    visit("values", state.setup.values);
    visit("secret_names", state.setup.secret_names);
    visit("chosen_parts", state.setup.chosen_parts);
    visit("wants_backups", state.setup.wants_backups);
    visit("outage_from", state.setup.outage_from_s);
    visit("outage_until", state.setup.outage_until_s);
    visit("sealed", state.sealed);
    visit("awaits_sealed", state.awaits_sealed);
    visit("is_durable", state.is_durable);
}

}  // namespace

nlohmann::json SetupState::to_json() const {
    nlohmann::json object = nlohmann::json::object();
    each_setup_member(*this, [&](const char* name, const auto& value) { object[name] = value; });
    return object;
}

SetupState SetupState::from_json(const nlohmann::json& object) {
    SetupState state;
    each_setup_member(state, [&](const char* name, auto& value) { object.at(name).get_to(value); });
    return state;
}

}  // namespace gavel
