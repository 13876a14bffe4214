#pragma once

#include <cstdint>
#include <vector>

#include "common/http/client/service_client.h"
#include "common/runtime/task.h"
#include "services/accounts/records/accounts_store.h"

namespace gavel::release_0_2 {

// Copies the people that release 0.2 kept in the accounts.db of one machine into the log.
//
// That machine adds them a few hundred at a time, and ends with an entry that marks the copy as
// complete. Only then does it erase them from its file. Repeating a step after a crash changes
// nothing, because the log accepts such a person only for an account that has no record yet.
//
// The accounts service of every machine calls the auction service through this client, which lets
// no request under /people pass before the copy is complete. Otherwise a person could get a second
// account, or a new record that keeps her old one out.
//
// Loop thread only. Borrows all arguments.
class PeopleImport : public ServiceClient {
  public:
    // `is_first_machine`: under release 0.2 this process would run the accounts service.
    PeopleImport(Scheduler& loop, ServiceClient& auctions, bool is_first_machine)
        : loop_(loop), auctions_(auctions), is_first_machine_(is_first_machine) {}

    // Tries once a second until the log has all people.
    void start(accounts::AccountsDisk& disk);
    // REQUIRES: start() was called, if the request is under /people
    void send(ServiceRequest request, Callback callback) override;

  private:
    enum class State : std::uint8_t { unknown, awaits_first_machine, complete };

    Task<> try_until_complete();
    // Makes an attempt, or joins the one that is under way.
    Task<State> next_state();
    Task<> answer_callers();
    Task<State> attempt();
    Task<bool> copy_people();
    Task<> send_if_complete(ServiceRequest request, Callback callback);

    Scheduler& loop_;
    ServiceClient& auctions_;
    const bool is_first_machine_;
    accounts::AccountsDisk* disk_ = nullptr;
    bool is_complete_ = false;
    std::vector<Completion<State>> callers_;  // of the attempt that is under way
    Tasks tasks_;
};

}  // namespace gavel::release_0_2
