#pragma once

#include <cstdint>
#include <vector>

#include "common/http/client/service_client.h"
#include "common/runtime/task.h"
#include "services/accounts/records/accounts_store.h"

namespace gavel::accounts {

// Finds out where the records of people are stored, and routes requests under /people there.
//
// While a node of release 0.2 is in the cluster, the log cannot store people. They stay in the file
// of the machine that ran the accounts service, and the other machines forward their requests to
// it. Once no such node is left, that machine adds the people to the log, a few hundred at a time,
// and ends with an entry that marks the move as complete. Only then does it erase them from its
// file. Repeating a step after a crash changes nothing, because the log accepts such a person only
// for an account that has no record yet.
//
// Loop thread only. Borrows all arguments.
class OlderPeopleMove : public ServiceClient {
  public:
    enum class Place : std::uint8_t { unknown, log, this_file, first_machine };

    // `is_first_machine`: under release 0.2 this process would run the accounts service.
    OlderPeopleMove(Scheduler& loop, ServiceClient& auctions, AccountsDisk& disk,
                    bool is_first_machine, bool has_people);

    // Looks once a second until the log has all people.
    void start();
    // Ends at once if the people are known to be in the log. Otherwise asks the auction
    // service first, and waits for the move if this machine has to make it.
    Task<Place> find_place();
    void send(ServiceRequest request, Callback callback) override;
    // True if the last request for the state was answered by a leader of release 0.2.
    bool has_older_leader() const { return has_older_leader_; }

  private:
    Task<> look_until_done();
    Task<> answer_callers();
    Task<Place> look();
    Task<Place> move();
    Task<> send_to_place(ServiceRequest request, Callback callback);

    Scheduler& loop_;
    ServiceClient& auctions_;
    AccountsDisk& disk_;
    const bool is_first_machine_;
    bool has_people_;  // the file may have some
    bool has_older_leader_ = false;
    bool is_done_ = false;
    bool is_busy_ = false;                      // with a question or with the move
    std::vector<Completion<Place>> following_;  // callers that wait for the next question
    Tasks tasks_;
};

}  // namespace gavel::accounts
