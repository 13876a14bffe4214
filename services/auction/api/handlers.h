#pragma once

#include <cstdint>
#include <memory>

#include "common/http/json_request_handler.h"
#include "services/auction/api/submitter.h"
#include "services/auction/attachments/image_library.h"
#include "services/auction/attachments/people.h"
#include "services/auction/book/command.h"
#include "services/auction/cards/card_courier.h"
#include "services/auction/house/auction_house.h"

// The parts of AuctionHandler, one for each resource. All of them are used on the loop thread only,
// and borrow their arguments.
namespace gavel::auction {

// The largest value of a query parameter that is a position in the log or a list.
inline constexpr std::uint64_t any_index = ~0ULL;

// Creates, reads, edits and ends auctions.
std::unique_ptr<JSONRequestHandler> auctions_handler(Submitter& submitter);

// The secret reserves of lots, and whether a price is below one.
std::unique_ptr<JSONRequestHandler> reserves_handler(AuctionHouse& house);

// Bids, purchases and retractions.
std::unique_ptr<JSONRequestHandler> bids_handler(Submitter& submitter);

// Signed bid receipts, and the keys that sign them.
std::unique_ptr<JSONRequestHandler> receipts_handler(Submitter& submitter);

// The acts of a live sale's clerk, and the bids that came after the hammer.
std::unique_ptr<JSONRequestHandler> live_handler(Submitter& submitter);

// Sales, and the acceptance of their terms.
std::unique_ptr<JSONRequestHandler> sales_handler(Submitter& submitter, People& people,
                                                  const CardCourier& courier);

// The items of a sale, and their orders.
std::unique_ptr<JSONRequestHandler> items_handler(Submitter& submitter, CardCourier& courier);

// The guest list of a sale, and the paddles of its bidders.
std::unique_ptr<JSONRequestHandler> guests_handler(Submitter& submitter, People& people);

// The seats of tickets, with their names and answers.
std::unique_ptr<JSONRequestHandler> seats_handler(Submitter& submitter, People& people);

// The search at the door, and arrivals.
std::unique_ptr<JSONRequestHandler> door_handler(Submitter& submitter, People& people);

// What the staff must still do in a sale.
std::unique_ptr<JSONRequestHandler> open_work_handler(AuctionHouse& house, const People& people,
                                                      const CardCourier& courier);

// The invoices, statements and the report of a sale, for their accounts and the staff.
std::unique_ptr<JSONRequestHandler> invoices_handler(Submitter& submitter, Attachments& attachments,
                                                     People& people, CardCourier& courier);

// The status of card payments, and its test.
std::unique_ptr<JSONRequestHandler> cards_handler(Submitter& submitter, CardCourier& courier);

// The state of the last restore, and its confirmation.
std::unique_ptr<JSONRequestHandler> restore_handler(Submitter& submitter,
                                                    const CardCourier& courier);

// A guest's own saved card, and her consents.
std::unique_ptr<JSONRequestHandler> saved_card_handler(Submitter& submitter, People& people,
                                                       CardCourier& courier);

// The charges of a sale's saved cards.
std::unique_ptr<JSONRequestHandler> charges_handler(Submitter& submitter, People& people,
                                                    CardCourier& courier);

// What the house does with lots, also with archived ones: corrections, payment, collection, and
// offers to the next bidder.
std::unique_ptr<JSONRequestHandler> settlement_handler(Submitter& submitter);

// The messages of coordinators, and the list of transactions. `writes` has the routes that create,
// edit and close lots.
std::unique_ptr<JSONRequestHandler> transactions_handler(Submitter& submitter,
                                                         const Router& writes);

// The profile of the house, and the settings and messages that other services keep in the log.
std::unique_ptr<JSONRequestHandler> settings_handler(Submitter& submitter);

// The notes with which a gateway makes a request of several steps take effect once
// (services/gateway/routes/repetition_guard.h). Each needs an Idempotency-Key.
//
//     POST /requests/begin     {time_ms, returns_secret}; the answer has the `index` and `time_ms`
//                              of the first such note, `is_first`, the `end_key`, and any `result`
//     POST /requests/end       {result}, under that `end_key`
//     POST /requests/withdraw  {path, bidder, account}, under the key of a write to that path; see
//                              services/gateway/routes/writes_api.h
std::unique_ptr<JSONRequestHandler> requests_handler(Submitter& submitter);

// The routes for accounts and credentials, which only other services may call. Requests and answers
// have the SHA-256 of a credential, never the secret. Only the owner of the log answers, since
// other nodes may not know yet that a credential was revoked.
std::unique_ptr<JSONRequestHandler> accounts_handler(Submitter& submitter, People& people);

// The routes for the images of lots:
//
//     POST /images            stores the image in the body; the log's owner answers
//     GET /images/HASH        the image; with `here=1` only if this node has it
//     DELETE /images/HASH     removes it for ever; for operators
//     PUT /images/HASH        a copy from another node
//     GET /images?after=N     for backups: the hashes of the images that auctions name, without
//                             removed ones, from the position N on, and that of the next page
std::unique_ptr<JSONRequestHandler> images_handler(Submitter& submitter, ImageLibrary& library);

// The people behind accounts (attachments/people.h), for other services. The owner of the log
// answers. An answer about one of them is {account, person, record, revocations, generation, role}.
//
//     GET /people?numbers=1,2      {people: {1: {name, email, quiet}}}; with `public=1` only those
//                                  who have bid or sold
//     GET /people/N                401 if the request has a credential that has ended
//     POST /people/find            {identity}; {account: null} if it is nobody's
//     POST /people                 {identity, patch}: finds the identity's account, or creates one
//     PATCH /people/N              {patch, if_record?, if_revocations?}
//     DELETE /people/N             204 once this node has erased the record of a deleted account
//     POST /people/N/links         {link, cookie, revocations, lifetime_us}: uses a mailed link
//     GET /people/records          all records, for backups
//     GET /people/state            {can_store, awaits_older}, during an upgrade from release 0.2
//     POST /people/older           {people: {1: {…}}} from its file; without people: that was all
std::unique_ptr<JSONRequestHandler> people_handler(Submitter& submitter, Attachments& attachments,
                                                   People& people);

// The codes in sign-in mails (accounts/code_table.h), for the accounts services. The owner of the
// log answers from its memory, and appends nothing.
//
//     POST /codes          {mailbox, account, link} gives {challenge, code}, or {} if only the link
//                          works. `code` is "" for the staff, and if `link` is ""
//     POST /codes/check    {challenge, code} gives {link}; 401 wrong_code, 410 link_only
std::unique_ptr<JSONRequestHandler> codes_handler(AuctionHouse& house);

// What nodes ask of each other, whichever leads:
//
//     PUT /attachments/records     stores the records in the body
//     POST /attachments/records    the records with the hashes in the body
//     POST /attachments/copy       204 once the node has fetched what it lacked
std::unique_ptr<JSONRequestHandler> attachments_handler(Attachments& attachments);

// What others read from the log: proofs and heads for everybody who checks an auction, events and
// auctions for the services that follow the log, and the archive for other nodes.
std::unique_ptr<JSONRequestHandler> log_handler(AuctionHouse& house);

}  // namespace gavel::auction
