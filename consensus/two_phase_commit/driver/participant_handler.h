#pragma once

#include "common/http/json_request_handler.h"

namespace gavel::two_phase {

// Makes these routes of a participant require the cluster's secret, and log their messages:
//
//     POST /two_phase/vote_request, /two_phase/global_commit, /two_phase/global_abort,
//          /two_phase/finished
//
// The auction service owns the records, and has these routes itself.
void guard_participant_routes(JSONRequestHandler& service);

// Adds these routes to a service that follows the log, and passes all other requests on. It votes
// with the result of the service's GET /readyz: if that is ready it can carry out every commit, and
// gets it from the log.
//
// Loop thread only. Borrows the service.
class ParticipantHandler : public JSONRequestHandler {
  public:
    explicit ParticipantHandler(const JSONRequestHandler& service);

  protected:
    void handle_unmatched(const JSONRequest& request, const Responder& respond) const override;

  private:
    void vote(const JSONRequest& request, const Responder& respond);
    void acknowledge(const JSONRequest& request, const Responder& respond);

    const JSONRequestHandler& service_handler_;
};

}  // namespace gavel::two_phase
