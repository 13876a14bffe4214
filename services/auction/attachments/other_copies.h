#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "common/host/host.h"
#include "common/http/client/service_client.h"
#include "common/log/attachment_table.h"
#include "common/runtime/task.h"
#include "services/auction/attachments/attachment_disk.h"

namespace gavel::auction {

// Records as nodes and backups exchange them: each is followed by a line feed.
std::vector<Attachment> read_record_lines(std::string_view lines);

// The attachments beyond this node's disk: on the other nodes, or in the database that has the log.
// Loop thread only. Borrows the host and the table.
class OtherCopies {
  public:
    struct Node {
        ServiceClient* client = nullptr;  // valid until the end of this turn of the loop
        bool is_voter = false;
    };
    using Nodes = std::function<std::vector<Node>()>;

    // `table`: null unless the log is in a database.
    OtherCopies(Host& host, Nodes nodes, AttachmentTable* table);

    bool has_table() const { return table_ != nullptr; }

    // Sends one picture, or records, and starts this node's own write with `store_here`. Ends with
    // true once this node and the database, or a majority of the voters, have stored them. The
    // remaining writes go on after that.
    Task<bool> send(const std::vector<Attachment>& attachments,
                    const std::function<Task<bool>()>& store_here);

    struct Fetched {
        std::vector<Attachment> found;
        bool is_final = true;  // every place that could have the missing ones has answered
        // A majority of the voters, counting this node, lacks the picture. So no upload of it can
        // have been acknowledged.
        bool majority_lacks = false;
    };
    enum class Kind : std::uint8_t { image, records };
    // Asks the database, and then one node after the other, until all are found.
    Task<Fetched> fetch(Kind kind, std::vector<Digest> hashes);

    // Runs `work` on the database's thread. False if it has thrown, or too much work waits.
    // REQUIRES: has_table()
    Task<bool> use_table(std::function<void(AttachmentTable&)> work);

  private:
    Scheduler& loop_;
    const Nodes nodes_;
    AttachmentTable* const table_;
    // The node that supplied the last attachment. It is asked first, since asking a dead node costs
    // seconds.
    std::size_t first_asked_ = 0;
    bool is_failing_ = false;  // the last use of the database has failed
    std::unique_ptr<Executor> table_thread_;
    Tasks tasks_;
};

}  // namespace gavel::auction
