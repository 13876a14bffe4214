#pragma once

#include <memory>

namespace gavel {
class JSONRequestHandler;
}

namespace gavel::auction {

class Attachments;
class AuctionBook;
class People;

// The house has accounts or a sale, so it is backed up without a setting.
bool needs_backups(const AuctionBook& book);

// The routes by which other services read and change the settings of the house:
//
//     GET /house_setup                   a SetupState
//     PUT /house_setup                   takes the state that was read, with changes; 412 if its
//                                        revision is no longer the newest
//     PUT /house_setup/sessions/HASH     notes that this cookie came from a setup link
//     GET /house_setup/sessions/HASH     {is_setup_session}
//     GET /house_setup/progress          {index, closed_sales}, by which backups are scheduled
//     GET /house_setup/operators         {operators, addressed, restore_waiting}, for the mails
//                                        about problems; `addressed` has {email, language}
//
// A write gets 409 until all nodes know the format. Loop thread only; borrows the arguments.
std::unique_ptr<JSONRequestHandler> house_setup_handler(Attachments& attachments,
                                                        const People& people);

}  // namespace gavel::auction
