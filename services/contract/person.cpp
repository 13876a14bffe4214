#include "services/contract/person.h"

#include <algorithm>
#include <set>
#include <utility>

#include "common/base/crypto.h"
#include "common/base/json.h"
#include "common/http/response.h"
#include "services/contract/input.h"
#include "services/contract/limits.h"
#include "services/contract/names.h"

namespace gavel {
namespace {

// Calls `visit` with each identity and the JSON pointer to it within `person`.
void each_identity(const nlohmann::json& person, const auto& visit) {
    using Pointer = nlohmann::json::json_pointer;
    if (const std::string email = text_member(person, "email"); !email.empty()) {
        visit(email_identity(email), Pointer("/email"));
    }
    if (const std::string key = text_member(person, "key"); !key.empty()) {
        visit(unsubscribe_identity(key), Pointer("/key"));
    }
    if (const auto others = person.find("other_emails");
        others != person.end() && others->is_object()) {
        for (const auto& other : others->items()) {
            visit(email_identity(text_member(*others, other.key().c_str())),
                  Pointer("/other_emails") / other.key());
        }
    }
    const auto visit_members = [&](const char* name, std::string (*identity_of)(std::string_view)) {
        const auto members = person.find(name);
        if (members == person.end() || !members->is_object()) return;
        for (const auto& member : members->items()) {
            visit(identity_of(member.key()), Pointer() / name / member.key());
        }
    };
    visit_members("subjects", &subject_identity);
    visit_members("passkeys", &passkey_identity);
}

bool has_identity(const nlohmann::json& person, const std::string& identity) {
    const std::vector<std::string> all = identities_of(person);
    return std::find(all.begin(), all.end(), identity) != all.end();
}

// Otherwise a removed address would stay in the record, and would count as the desk's if the person
// entered it herself later.
void forget_removed_desk_emails(nlohmann::json& person) {
    const auto marks = person.value("desk_emails", nlohmann::json::object());
    person.erase("desk_emails");
    for (const auto& mark : marks.items()) {
        if (has_identity(person, mark.key())) person["desk_emails"][mark.key()] = true;
    }
}

// Calls `visit` with each object of `person` that can have an address and a tax number.
void each_addressee(nlohmann::json& person, const auto& visit) {
    visit(person);
    for (const char* const list : {"former", "rehearsals"}) {
        if (!person.contains(list)) continue;
        for (nlohmann::json& entry : person[list]) visit(entry);
    }
}

// Calls `visit` with each postal address of `person`, which it may change.
void each_postal_address(nlohmann::json& person, const auto& visit) {
    each_addressee(person, [&visit](nlohmann::json& owner) {
        if (owner.contains("address")) visit(owner["address"]);
        if (!owner.contains("parcel_addresses")) return;
        for (nlohmann::json& address : owner["parcel_addresses"]) visit(address);
    });
}

std::string postal_key_of(const nlohmann::json& address) {
    return postal_key(address.is_string() ? address.get<std::string>() : "");
}

// `replaced` is the postal address before the change, which may be about to move to `former`.
void forget_removed_origins(nlohmann::json& person, const std::string& replaced) {
    if (!person.contains("origins")) return;
    const std::vector<std::string> identities = identities_of(person);
    std::set<std::string> keys(identities.begin(), identities.end());
    keys.insert(postal_key(replaced));
    each_postal_address(person, [&](const auto& address) { keys.insert(postal_key_of(address)); });
    const nlohmann::json origins = person["origins"];
    person.erase("origins");
    for (const auto& entry : origins.items()) {
        if (keys.contains(entry.key())) person["origins"][entry.key()] = entry.value();
    }
}

std::uint64_t stored_origin(const nlohmann::json& person, const std::string& key) {
    return person.value("origins", nlohmann::json::object()).value(key, std::uint64_t{0});
}

}  // namespace

std::string email_identity(std::string_view email) {
    std::string identity = "email " + std::string(email);
    std::transform(identity.begin(), identity.end(), identity.begin(), [](char c) {
        return c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
    });
    return identity;
}

std::string subject_identity(std::string_view subject) {
    return "subject " + std::string(subject);
}

std::string passkey_identity(std::string_view id) {
    return "passkey " + std::string(id);
}

std::string unsubscribe_identity(std::string_view key) {
    return "key " + std::string(key);
}

std::vector<std::string> identities_of(const nlohmann::json& person) {
    std::vector<std::string> all;
    each_identity(
        person, [&all](std::string identity, const auto&) { all.push_back(std::move(identity)); });
    return all;
}

void remove_identity(nlohmann::json& person, const std::string& identity) {
    each_identity(nlohmann::json(person), [&](const std::string& one, const auto& place) {
        if (one == identity) person[place.parent_pointer()].erase(place.back());
    });
}

nlohmann::json patched_person(nlohmann::json person, const nlohmann::json& patch) {
    if (patch.contains("email")) person.erase("other_emails");
    const std::string replaced = text_member(person, "address");
    person.merge_patch(patch);
    forget_removed_desk_emails(person);
    forget_removed_origins(person, replaced);
    const auto passkeys = person.find("passkeys");
    if (passkeys != person.end() && passkeys->size() > limits::max_passkeys) {
        throw HTTPError(
            {409, "too_many_passkeys"},
            "an account can have at most " + std::to_string(limits::max_passkeys) + " passkeys");
    }
    if (passkeys != person.end() && passkeys->empty()) person.erase(passkeys);
    if (json_text(person).size() > limits::max_record_of_person_bytes) {
        throw HTTPError(409, "this account has too much data: delete a passkey first");
    }
    return person;
}

std::string email_of(const nlohmann::json& person, const std::string& account) {
    const auto others = person.value("other_emails", nlohmann::json::object());
    return others.contains(account) ? text_member(others, account.c_str())
                                    : text_member(person, "email");
}

std::map<std::uint64_t, std::string> other_names_of(const nlohmann::json& person) {
    std::map<std::uint64_t, std::string> names;
    const auto others = person.value("other_names", nlohmann::json::object());
    for (const auto& other : others.items()) {
        if (const auto number = parse_id(other.key()))
            names[*number] = text_member(others, other.key().c_str());
    }
    return names;
}

bool is_from_desk(const nlohmann::json& person, std::string_view email) {
    const auto marks = person.find("desk_emails");
    return marks != person.end() && marks->contains(email_identity(email));
}

// An address that the desk typed before release 0.8 has the number of its account as its origin.
std::uint64_t origin_of(const nlohmann::json& person, const std::string& identity,
                        std::uint64_t holder) {
    if (const std::uint64_t origin = stored_origin(person, identity)) return origin;
    if (!person.value("desk_emails", nlohmann::json::object()).contains(identity)) return 0;
    const auto others = person.value("other_emails", nlohmann::json::object());
    for (const auto& other : others.items()) {
        if (email_identity(text_member(others, other.key().c_str())) != identity) continue;
        return parse_id(other.key()).value_or(holder);
    }
    return holder;
}

std::uint64_t new_origin(std::string_view key) {
    constexpr std::size_t origin_bytes = 6;
    const Digest hash = sha256_of({key});
    std::uint64_t origin = 1;  // so that it is above the numbers of all accounts
    for (std::size_t i = 0; i < origin_bytes; ++i) origin = origin << 8 | hash[i];
    return origin;
}

std::string postal_key(std::string_view address) {
    constexpr std::size_t digits = 24;
    return "postal " + sha256_text(address).substr(0, digits);
}

nlohmann::json with_addresses_of_origin(nlohmann::json person, const nlohmann::json& holder,
                                        std::uint64_t origin) {
    each_postal_address(person, [&](nlohmann::json& address) {
        if (stored_origin(holder, postal_key_of(address)) != origin) address = "";
    });
    each_addressee(person, [](nlohmann::json& owner) {
        const bool is_hidden =
            owner.contains("tax_number") && text_member(owner, "address").empty();
        if (is_hidden) owner["tax_number"] = "";
    });
    return person;
}

nlohmann::json corrected_person(nlohmann::json person, const EmailCorrection& correction) {
    const std::string present = email_of(person, correction.account);
    const std::string right = email_identity(correction.right);
    if (email_identity(present) == right) return person;
    if (email_identity(present) != email_identity(correction.wrong)) {
        throw HTTPError({409, "has_address"}, other_email_message);
    }
    if (!is_from_desk(person, present)) {
        throw HTTPError({409, "has_address"},
                        "this address is not known to come from the desk, so only the account's "
                        "holder can change it");
    }
    const bool is_known = has_identity(person, right);
    nlohmann::json patch{
        {"key", correction.key}, {"passkeys", nullptr}, {"subjects", nullptr}, {"push", nullptr}};
    if (!is_known) {
        patch["desk_emails"][right] = true;
        patch["origins"][right] = new_origin(correction.key);
    }
    const auto others = person.value("other_emails", nlohmann::json::object());
    if (others.contains(correction.account)) {
        patch["other_emails"][correction.account] =
            is_known ? nlohmann::json() : nlohmann::json(correction.right);
        return patched_person(std::move(person), patch);
    }
    // The stranger may have unsubscribed. Of the merged accounts' addresses, which a new `email`
    // removes, those that the person gave herself stay.
    patch.update({{"email", correction.right}, {"quiet", nullptr}});
    for (const auto& other : others.items()) {
        const std::string email = text_member(others, other.key().c_str());
        const std::string identity = email_identity(email);
        if (is_from_desk(person, email) || stored_origin(person, identity) != 0 ||
            identity == right)
            continue;
        patch["other_emails"][other.key()] = email;
    }
    return patched_person(std::move(person), patch);
}

nlohmann::json joined_person(nlohmann::json person, const nlohmann::json& merged,
                             const std::string& account) {
    const auto add = [&person](const nlohmann::json& patch) {
        try {
            person = patched_person(person, patch);
        } catch (const HTTPError&) {  // the record is full
        }
    };
    const auto fill = [&](const char* member) {
        if (merged.contains(member) && !person.contains(member)) add({{member, merged[member]}});
    };
    if (!person.contains("email")) {
        for (const char* member : {"email", "key", "quiet"}) fill(member);
    } else if (merged.contains("email")) {
        add({{"other_emails", {{account, merged["email"]}}}});
    }
    for (const char* member : {"name", "language", "region", "address", "tax_number"}) fill(member);
    if (const std::string name = text_member(merged, "name");
        !name.empty() && !is_same_name(name, text_member(person, "name"))) {
        add({{"other_names", {{account, name}}}});
    }
    for (const char* list : {"other_emails", "other_names", "desk_emails", "subjects", "passkeys",
                             "cards", "push", "parcel_addresses", "rehearsals", "origins"}) {
        const nlohmann::json entries = merged.value(list, nlohmann::json::object());
        for (const auto& entry : entries.items()) add({{list, {{entry.key(), entry.value()}}}});
    }
    // The newest sale comes first, in case the record has no room for all.
    const nlohmann::json sales = merged.value("seats", nlohmann::json());
    for (auto sale = sales.rbegin(); sales.is_object() && sale != sales.rend(); ++sale) {
        nlohmann::json patch{{"seats", {{sale.key(), sale.value()}}}};
        // The holder may have renamed a seat while the merge was interrupted.
        if (person.contains("seats")) patch["seats"].merge_patch(person["seats"]);
        add(patch);
    }
    return person;
}

nlohmann::json person_in_sale(nlohmann::json person, std::uint64_t sale_id) {
    const auto all = person.value("rehearsals", nlohmann::json::object());
    if (const auto own = all.find(std::to_string(sale_id)); own != all.end()) {
        person.merge_patch(*own);
    }
    return person;
}

// A null would remove the rehearsal's own value, and so bring back the real one.
nlohmann::json patch_in_rehearsal(nlohmann::json patch, std::uint64_t sale_id) {
    for (nlohmann::json& value : patch) {
        if (value.is_null()) value = "";
    }
    nlohmann::json outer;
    outer["rehearsals"][std::to_string(sale_id)] = std::move(patch);
    return outer;
}

nlohmann::json without_rehearsal(nlohmann::json person, std::uint64_t sale_id) {
    const auto all = person.find("rehearsals");
    if (all == person.end()) return person;
    all->erase(std::to_string(sale_id));
    if (all->empty()) person.erase(all);
    return person;
}

nlohmann::json addressee_at(const nlohmann::json& person, std::uint64_t version) {
    const auto former = person.value("former", nlohmann::json::array());
    const auto found = std::find_if(former.begin(), former.end(), [version](const auto& one) {
        return one.is_object() && one.value("through", nlohmann::json()) >= version;
    });
    const nlohmann::json& source = found == former.end() ? person : *found;
    nlohmann::json addressee{{"name", text_member(source, "name")},
                             {"address", text_member(source, "address")}};
    if (source.contains("tax_number")) addressee["tax_number"] = source["tax_number"];
    return addressee;
}

void keep_addressee(nlohmann::json& after, const nlohmann::json& before,
                    std::uint64_t invoiced_version) {
    if (invoiced_version == 0) return;
    if (before.contains("former")) after["former"] = before["former"];
    nlohmann::json invoiced = addressee_at(before, invoiced_version);
    if (invoiced == addressee_at(after, invoiced_version)) return;
    invoiced["through"] = invoiced_version;
    after["former"].push_back(std::move(invoiced));
}

nlohmann::json summary_of_person(const nlohmann::json& person) {
    auto summary = nlohmann::json::object();
    for (const char* name : {"name", "email", "quiet"}) {
        if (const auto found = person.find(name); found != person.end()) summary[name] = *found;
    }
    return summary;
}

}  // namespace gavel
