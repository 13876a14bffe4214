#pragma once

#include <cstdint>
#include <optional>

#include "services/contract/account.h"

namespace gavel::auction {

// What a caller wants to do.
enum class Right : std::uint8_t {
    bid,          // or buy
    retract,      // bids of any bidder
    create,       // an auction
    close,        // or edit an auction
    desk,         // create and change guests' accounts and their links, mark payments
    operate,      // cancel auctions, give roles, change settings
    credentials,  // read, add and revoke those of an account; delete the account
};

// Whom the action concerns: the bidder, the auction's owner, or the account.
enum class Relation : std::uint8_t {
    nobody,  // a free name, or an auction without an owner
    self,    // the caller's own account
    other,   // another account, or a seller without one
    proved,  // the free name that the caller's bidder token proves
};

enum class Access : std::uint8_t {
    allowed,
    no_credential,  // the caller has none, and the action needs one
    reserved_name,  // likewise; the caller names an account or a seller
    no_token,       // the action needs the bidder token of its name
    suspended,      // the caller's account is not active
    other_account,  // the caller may do this only for the own account
    not_owner,      // the auction belongs to somebody else
    forbidden,      // the caller's role does not have this right
};

// Decides whether a caller may do something:
//
//     right        bidder  seller  auditor  clerk        operator     nobody, in open mode
//     bid          self    self    -        any account  any account  under a free name
//     retract      -       -       -        -            all          -
//     create       -       own     -        -            any owner    without an owner
//     close        -       own     -        -            all          without an owner
//     desk         -       -       -        all          all          -
//     operate      -       -       -        -            all          -
//     credentials  self    self    self     self         all          -
//
// In open mode every role also has the rights of the last column. With bidder tokens only operators
// have them, and the holder of a token has the first four rights for its name. An account that is
// not active can only read. `role` has no value for a caller without a credential; the house is an
// operator.
Access access(AccessMode mode, Right right, std::optional<Role> role, Relation relation,
              AccountState state);

}  // namespace gavel::auction
