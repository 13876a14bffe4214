#pragma once

#include <cstdint>
#include <nlohmann/json.hpp>
#include <string>

#include "common/host/host.h"
#include "common/http/json_request_handler.h"
#include "common/mail/mailer.h"
#include "common/runtime/task.h"
#include "services/accounts/alarms/alarms.h"
#include "services/accounts/records/directory.h"
#include "services/accounts/records/sealed_file.h"

namespace gavel::accounts {

// Mails the operators about the problems of the verdict on health. A gateway reports each verdict:
//
//     POST /alarms {problems: [{code, subject}], sends}     204
//
// Each machine of a cluster follows the problems, but only the one with `sends` mails them. The log
// records what was mailed, so that its successor repeats nothing. The problem may be that the log
// is out of reach, so a mail needs neither a read nor a write of it: a file keeps the addresses
// from earlier reads, also across a restart.
//
// Loop thread only; borrows all parts.
class AlarmHandler : public JSONRequestHandler {
  public:
    struct Parts {
        Host& host;
        Directory& directory;
        Mailer& mailer;
        SealedFile& copy;
        std::string public_url = {};
    };
    explicit AlarmHandler(Parts parts);

  private:
    Response take_verdict(const JSONRequest& request);
    Task<> work(bool sends);
    // Keeps what it has for each read that fails.
    Task<> read_log();
    void read_copy();
    void store_copy();
    // True unless the mail server has taken none of the mails.
    Task<bool> send(Alarms::Message message);
    Task<> record_in_log();
    Alarms::Now now() const;

    const Parts parts_;
    Alarms alarms_;
    nlohmann::json operators_ = nlohmann::json::array();  // {email, language}
    House house_;
    bool is_trial_ = false;  // the house waits after a restore, perhaps beside the real one
    bool is_recorded_ = true;
    bool is_working_ = false;
    std::int64_t next_read_s_ = 0;  // both on the steady clock
    std::int64_t next_mail_s_ = 0;
    Tasks tasks_;
};

}  // namespace gavel::accounts
