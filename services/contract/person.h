#pragma once

#include <cstdint>
#include <map>
#include <nlohmann/json_fwd.hpp>
#include <string>
#include <string_view>
#include <vector>

// What is known about the owner of an account, and must be erasable. A JSON object whose members
// are all optional:
//
//     name, email, language
//     region     the country of the browser that asked for a mailed link, like "GB"
//     address, tax_number   for invoices
//     former     [{through, name, address, tax_number}]: earlier values, each for the invoices
//                issued up to the version `through` of the people
//     key        the secret in the unsubscribe link for `email`
//     other_emails   {ACCOUNT: address}, of merged accounts; they sign in until `email` changes
//     other_names    {ACCOUNT: name}, of merged accounts whose names differ from `name`
//     desk_emails    {IDENTITY: true}: those of these addresses that the desk has entered
//     origins    {IDENTITY or "postal HASH": origin}; see origin_of()
//     quiet      true: the person wants no mails about lots
//     subjects   {"ISSUER SUBJECT": true}, the identities at OpenID Connect providers
//     passkeys   {ID: {"key": hex, "created_us": …, "challenge_us": …}}
//     push       {ID: {"endpoint", "p256dh", "auth", "language", "created_us"}}, browsers
//     cards      {KEY: {"customer", "method", "brand", "last4", "expires"}}, saved at Stripe; the
//                book says which one is in use
//     seats      {SALE: {SEAT: {"n": name, "a": answer}}}, of the tickets that the person has
//     bought
//     parcel_addresses   {KEY: address}, for which a postage was set or to which a parcel was sent;
//                the ledgers have the keys
//     rehearsals   {SALE: {address, tax_number, parcel_addresses}}, which replace these members in
//                one rehearsal, and are erased when it is discarded
//
// A change is a JSON merge patch (RFC 7386), so members that a version does not know survive it.
namespace gavel {

// An identity is a text that identifies exactly one person, and is used to look that person up.
std::string email_identity(std::string_view email);  // without case
std::string subject_identity(std::string_view subject);
std::string passkey_identity(std::string_view id);
std::string unsubscribe_identity(std::string_view key);

std::vector<std::string> identities_of(const nlohmann::json& person);
// Removes the member that has this identity.
void remove_identity(nlohmann::json& person, const std::string& identity);

// Throws HTTPError 409 if the person would have too many passkeys or bytes.
nlohmann::json patched_person(nlohmann::json person, const nlohmann::json& patch);

// The address that belongs to `account`, which is one of the person's numbers: the one that a
// merged account has brought along, or else the person's own. "" if there is none.
std::string email_of(const nlohmann::json& person, const std::string& account);
// The member `other_names`, by account.
std::map<std::uint64_t, std::string> other_names_of(const nlohmann::json& person);
// False also if a release before 0.6 has stored the address, since those did not record its origin.
bool is_from_desk(const nlohmann::json& person, std::string_view email);

// If the desk mistypes a guest's e-mail address, another person can sign in with it. Each such
// address therefore has an *origin*, a number that is not 0. The sessions that follow from the
// address have its origin, and so has all that they enter: e-mail addresses, passkeys, cards and
// postal addresses. Such a session reaches only the cards and postal addresses of its own origin.
// The origin 0 reaches all. `holder` is the person's account.
std::uint64_t origin_of(const nlohmann::json& person, const std::string& identity,
                        std::uint64_t holder);
// For an address that the desk types. `key` is its new unsubscribe key, which is random.
std::uint64_t new_origin(std::string_view key);
// The key of a postal address in `origins`.
std::string postal_key(std::string_view address);
// Removes the postal addresses of other origins. `holder` is the person of the account's holder.
nlohmann::json with_addresses_of_origin(nlohmann::json person, const nlohmann::json& holder,
                                        std::uint64_t origin);

// An operator replaces the address that email_of() gives for `account`.
struct EmailCorrection {
    std::string account;
    std::string wrong;
    std::string right;
    std::string key;  // for the new unsubscribe link
};
// Returns the person with the right address, and without anything by which the reader of the wrong
// one could sign in or get messages. Returns `person` unchanged if the correction has been made.
// Throws HTTPError 409 unless the address is `wrong`, and the desk has entered it.
nlohmann::json corrected_person(nlohmann::json person, const EmailCorrection& correction);

// Returns `person`, with what it lacks filled in from `merged`, as far as the limits of a record
// allow. `merged` is the person of the merged account, and `account` is that account's number.
nlohmann::json joined_person(nlohmann::json person, const nlohmann::json& merged,
                             const std::string& account);

// The person as the papers of this sale show her, which differs only in a rehearsal.
nlohmann::json person_in_sale(nlohmann::json person, std::uint64_t sale_id);
// A patch of the person that has the effect of `patch` only in this rehearsal.
nlohmann::json patch_in_rehearsal(nlohmann::json patch, std::uint64_t sale_id);
nlohmann::json without_rehearsal(nlohmann::json person, std::uint64_t sale_id);

// {name, address, tax_number?} of an invoice that was issued at this version of the people.
nlohmann::json addressee_at(const nlohmann::json& person, std::uint64_t version);
// If an issued invoice shows a name or address that `after` changes, saves the values of `before`
// in the member `former` of `after`. `invoiced_version` is the version of the people at the last
// invoice, or 0 if there is none.
void keep_addressee(nlohmann::json& after, const nlohmann::json& before,
                    std::uint64_t invoiced_version);

// The members that lists of accounts need.
nlohmann::json summary_of_person(const nlohmann::json& person);

inline constexpr const char* other_email_message =
    "this account has another address than the one to replace";
inline constexpr const char* identity_taken_message =
    "this address or passkey belongs to another account";

}  // namespace gavel
