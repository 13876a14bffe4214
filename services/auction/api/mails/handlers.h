#pragma once

#include <memory>

#include "common/http/json_request_handler.h"

// Parts of AuctionHandler, like those in ../handlers.h.
namespace gavel::auction {

class AuctionHouse;
class People;
class Submitter;

// An operator's mail to the guests of a sale, and its preview.
std::unique_ptr<JSONRequestHandler> announcements_handler(Submitter& submitter, People& people);

// What the accounts service needs to write the mail for a notice, at the time of sending. Amounts
// are in units of Money. The status is 404 if the mail is no longer due.
//
//     GET /sales/ID/mail_facts?kind=&account=&number=&units=
//
//     a purchase         {lines, seats, total_units, due_units, is_gift}
//     a refund           {seats}: those that the buyer has left
//     an announcement    {subject, text}
std::unique_ptr<JSONRequestHandler> mail_facts_handler(AuctionHouse& house);

}  // namespace gavel::auction
