#include "services/auction/book/persons/key_forms.h"

#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <variant>

namespace gavel::auction {
namespace {

// Calls `each` with the names of the persons for whom the action is done. `each` may change them,
// unless the action is const.
template <class Known>
void each_subject(Known& action, const auto& each) {
    using T = std::remove_const_t<Known>;
    if constexpr (std::is_same_v<T, Action>) {
        std::visit([&each](auto& known) { each_subject(known, each); }, action);
    } else if constexpr (std::is_same_v<T, PrepareTransaction>) {
        if (auto* create = std::get_if<CreateAuction>(&action.action)) each_subject(*create, each);
    } else if constexpr (std::is_same_v<T, CreateAuction>) {
        if (action.rules) each(action.rules->seller);
    } else if constexpr (std::is_same_v<T, PlaceBids>) {
        for (auto& offer : action.offers) each(offer.bidder);
    } else if constexpr (std::is_same_v<T, ActLive>) {
        each(action.move.bidder);
    } else if constexpr (std::is_same_v<T, SaveCard> || std::is_same_v<T, RemoveCard> ||
                         std::is_same_v<T, ConsentToCharges>) {
        std::string name = name_of_account(action.account);
        each(name);
        if constexpr (!std::is_const_v<Known>) action.account = account_named(name);
    } else if constexpr (std::is_same_v<T, RecordPayment>) {
        each(action.party);
        for (auto& other : action.others) each(other.party);
    } else if constexpr (OnLedger<T>) {
        each(action.party);
    } else if constexpr (requires { action.bidder; }) {
        each(action.bidder);
    }
}

// Returns the first person whom the action refers to and whose accounts were merged.
std::optional<Person> merged_subject(const Command& command, const AccountTable& accounts) {
    std::optional<Person> found;
    each_subject(command.action, [&](const std::string& name) {
        if (found || !name.starts_with('#')) return;
        Person person = accounts.person(name, command.rules_version);
        if (person.has_several_numbers()) found = std::move(person);
    });
    return found;
}

// Each invoice of a joint payment may have had any number of its buyer.
std::vector<Action> payments_under_each_number(const RecordPayment& payment,
                                               const AccountTable& accounts) {
    constexpr std::size_t max_combinations = 512;  // a repetition that is not among them gets 422
    std::vector<Action> forms{payment};
    for (std::size_t place = 0; place <= payment.others.size(); ++place) {
        const std::size_t count = forms.size();
        for (std::size_t i = 0; i < count; ++i) {
            RecordPayment form = std::get<RecordPayment>(forms[i]);
            std::string& party = place == 0 ? form.party : form.others[place - 1].party;
            std::vector<std::string> other_names = accounts.person(party).names();
            std::erase(other_names, party);
            for (const std::string& name : other_names) {
                if (forms.size() == max_combinations) return forms;
                party = name;
                forms.emplace_back(form);
            }
        }
    }
    return forms;
}

// A fingerprint has `notify` and the tax of a postage as the request has stated them, which can
// differ from its action (api/idempotency.cpp).
std::optional<Action> other_form_as_sent(const Action& action) {
    return visit_requested(action, []<class T>(const T& known) -> std::optional<Action> {
        if constexpr (requires { known.notifies; }) {
            T as_sent = known;
            as_sent.notifies = !known.notifies;
            return as_sent;
        } else if constexpr (std::is_same_v<T, ChangeDelivery>) {
            T as_sent = known;
            as_sent.tax = 0;
            return as_sent;
        } else {
            return std::nullopt;
        }
    });
}

// Copies of the command's action with each number of its subject.
std::vector<Action> under_each_number(const Command& command, const AccountTable& accounts) {
    const auto subject = merged_subject(command, accounts);
    if (!subject) return {};
    if (const auto* const payment = std::get_if<RecordPayment>(&command.action)) {
        return payments_under_each_number(*payment, accounts);
    }
    std::vector<Action> forms;
    for (const std::string& other : subject->names()) {
        each_subject(forms.emplace_back(command.action), [&](std::string& name) {
            if (subject->is(name)) name = other;
        });
        if (auto as_sent = other_form_as_sent(forms.back())) forms.push_back(*std::move(as_sent));
    }
    return forms;
}

// For each key whose scope has a number of the person after `marker`, adds a key for each of the
// person's other numbers. A scope is like "POST /sales/17/invoices/5/lines by #5".
void add_scopes(std::vector<IdempotencyKey>& keys, std::string_view marker, const Person& person) {
    const std::size_t count = keys.size();
    for (std::size_t i = 0; i < count; ++i) {
        const std::size_t found = keys[i].scope.find(marker);
        if (found == std::string::npos) continue;
        const IdempotencyKey key = keys[i];
        const std::size_t begin = found + marker.size();
        const std::string digits =
            key.scope.substr(begin, key.scope.find_first_of("/ ", begin) - begin);
        if (!person.is('#' + digits)) continue;
        for (const std::string& name : person.names()) {
            if (name == '#' + digits) continue;
            keys.push_back({key.scope, key.key, key.fingerprint});
            keys.back().scope.replace(begin, digits.size(), name.substr(1));
        }
    }
}

}  // namespace

bool KeyForms::are_several(const Command& command, const AccountTable& accounts) {
    if (!command.idempotency || accounts.merged_into().empty()) return false;
    return (command.caller &&
            accounts.person(*command.caller, command.rules_version).has_several_numbers()) ||
           merged_subject(command, accounts).has_value();
}

KeyForms::KeyForms(const Command& command, const AccountTable& accounts)
    : command_(command), accounts_(accounts), keys_{*command.idempotency} {
    const auto subject = merged_subject(command, accounts);
    const Person caller = accounts.person(command.caller.value_or(""), command.rules_version);
    // The key of a bid that the house sends belongs to the bidder.
    add_scopes(keys_, " by #", caller.holder() == house_account && subject ? *subject : caller);
    if (!subject) return;
    for (const char* const paper : {"/invoices/", "/statements/"}) {
        for (const char* const sign : {"", "#", "%23"}) {
            add_scopes(keys_, std::string(paper) + sign, *subject);
        }
    }
}

std::optional<Outcome> KeyForms::first_outcome(const Find& find) const {
    std::optional<Outcome> reused;
    for (const IdempotencyKey& key : keys_) {
        std::optional<Outcome> first = find(key);
        if (!first) continue;
        for (const Action& action : under_each_number(command_, accounts_)) {
            if (first->code != OutcomeCode::key_reused) break;
            first = find({key.scope, key.key, fingerprint_of(action)});
        }
        if (first->code != OutcomeCode::key_reused) {
            return restored_outcome(*std::move(first), command_.action);
        }
        if (!reused) reused = std::move(first);
    }
    return reused;
}

}  // namespace gavel::auction
