#include "services/auction/rules/access.h"

#include <doctest/doctest.h>

#include <string>

namespace gavel::auction {
namespace {

constexpr AccessMode open = AccessMode::open;
constexpr AccessMode accounts = AccessMode::accounts;

char letter_of(Access access) {
    switch (access) {
        case Access::allowed: return '+';
        case Access::no_credential: return 'c';
        case Access::reserved_name: return 'r';
        case Access::no_token: return 't';
        case Access::suspended: return 's';
        case Access::other_account: return 'a';
        case Access::not_owner: return 'o';
        case Access::forbidden: break;
    }
    return '-';
}

TEST_CASE("the rights of each role to each action, in both modes and in each state") {
    struct Row {
        Right right;
        Relation relation;
        // Of nobody, a bidder, a seller, an auditor, an operator and a clerk.
        const char* in_open;
        const char* in_accounts;
    };
    const Row rows[] = {
        {Right::bid, Relation::nobody, "++++++", "caa-aa"},
        {Right::bid, Relation::self, "r++-++", "c++-++"},
        {Right::bid, Relation::other, "raa-++", "caa-++"},
        {Right::retract, Relation::nobody, "c---+-", "c---+-"},
        {Right::retract, Relation::self, "c---+-", "c---+-"},
        {Right::retract, Relation::other, "c---+-", "c---+-"},
        {Right::create, Relation::nobody, "++++++", "c-a-+-"},
        {Right::create, Relation::self, "r-+-+-", "c-+-+-"},
        {Right::create, Relation::other, "r-a-+-", "c-a-+-"},
        {Right::close, Relation::nobody, "++++++", "cooo+o"},
        {Right::close, Relation::self, "c-+-+-", "c-+-+-"},
        {Right::close, Relation::other, "cooo+o", "cooo+o"},
        {Right::desk, Relation::nobody, "c---++", "c---++"},
        {Right::desk, Relation::self, "c---++", "c---++"},
        {Right::desk, Relation::other, "c---++", "c---++"},
        {Right::operate, Relation::nobody, "c---+-", "c---+-"},
        {Right::operate, Relation::self, "c---+-", "c---+-"},
        {Right::operate, Relation::other, "c---+-", "c---+-"},
        {Right::credentials, Relation::nobody, "caaa+a", "caaa+a"},
        {Right::credentials, Relation::self, "c+++++", "c+++++"},
        {Right::credentials, Relation::other, "caaa+a", "caaa+a"},
    };
    for (const auto& row : rows) {
        for (const AccessMode mode : {open, accounts}) {
            std::string rights(1, letter_of(access(mode, row.right, std::nullopt, row.relation,
                                                   AccountState::active)));
            for (const Role role :
                 {Role::bidder, Role::seller, Role::auditor, Role::manager, Role::clerk}) {
                rights +=
                    letter_of(access(mode, row.right, role, row.relation, AccountState::active));
                for (const auto state : {AccountState::suspended, AccountState::deleted}) {
                    CHECK(access(mode, row.right, role, row.relation, state) == Access::suspended);
                }
            }
            CAPTURE(static_cast<int>(row.right));
            CAPTURE(static_cast<int>(row.relation));
            CHECK(rights == (mode == open ? row.in_open : row.in_accounts));
        }
    }
}

TEST_CASE("with bidder tokens, a free name is for its token and for operators") {
    const auto letter = [](Right right, std::optional<Role> role, Relation relation) {
        return letter_of(access(AccessMode::tokens, right, role, relation, AccountState::active));
    };
    for (const Right right : {Right::bid, Right::retract, Right::create, Right::close}) {
        CAPTURE(static_cast<int>(right));
        CHECK(letter(right, std::nullopt, Relation::proved) == '+');
        CHECK(letter(right, Role::manager, Relation::nobody) == '+');
        for (const Relation relation : {Relation::nobody, Relation::self, Relation::other}) {
            CHECK(letter(right, std::nullopt, relation) == 't');
        }
        for (const Role role : {Role::bidder, Role::seller, Role::auditor, Role::clerk}) {
            CHECK(letter(right, role, Relation::nobody) != '+');
        }
    }
    for (const Right right : {Right::desk, Right::operate, Right::credentials}) {
        CHECK(letter(right, std::nullopt, Relation::proved) == 'c');
    }
}

}  // namespace
}  // namespace gavel::auction
