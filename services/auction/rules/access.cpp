#include "services/auction/rules/access.h"

namespace gavel::auction {
namespace {

// In open mode, nobody needs a credential for this.
bool is_free(Right right, Relation relation) {
    const bool is_public = right == Right::bid || right == Right::create || right == Right::close;
    return is_public && relation == Relation::nobody;
}

bool has_right(Role role, Right right, Relation relation) {
    if (role == Role::manager) return right != Right::bid || relation != Relation::nobody;
    if (role == Role::clerk && right == Right::bid) return relation != Relation::nobody;
    if (role == Role::clerk && right == Right::desk) return true;
    if (relation != Relation::self) return false;
    switch (right) {
        case Right::bid: return role != Role::auditor;
        case Right::create:
        case Right::close: return role == Role::seller;
        case Right::credentials: return true;
        case Right::retract:
        case Right::desk:
        case Right::operate: break;
    }
    return false;
}

}  // namespace

Access access(AccessMode mode, Right right, std::optional<Role> role, Relation relation,
              AccountState state) {
    if (role && state != AccountState::active) return Access::suspended;
    const bool has_free_names =
        mode == AccessMode::open || (mode == AccessMode::tokens && role == Role::manager);
    if (has_free_names && is_free(right, relation)) return Access::allowed;
    if (!role) {
        if (mode == AccessMode::tokens &&
            (right == Right::retract || is_free(right, Relation::nobody))) {
            return relation == Relation::proved ? Access::allowed : Access::no_token;
        }
        const bool gives_name = right == Right::bid || right == Right::create;
        return mode == AccessMode::open && gives_name ? Access::reserved_name
                                                      : Access::no_credential;
    }
    if (has_right(*role, right, relation)) return Access::allowed;
    if (right == Right::close && relation != Relation::self) return Access::not_owner;
    const bool is_for_other = relation != Relation::self && has_right(*role, right, Relation::self);
    return is_for_other || *role == Role::manager ? Access::other_account : Access::forbidden;
}

}  // namespace gavel::auction
