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
#include "common/runtime/lifetime.h"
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
    using Done = AttachmentDisk::Done;

    // `table`: null unless the log is in a database.
    OtherCopies(Host& host, Nodes nodes, AttachmentTable* table);

    bool has_table() const { return table_ != nullptr; }

    // Sends one picture, or records. Calls `done` with true once the database or a majority of the
    // voters has stored them. The caller must pass the result of this node's own write to the
    // returned function.
    Done send(const std::vector<Attachment>& attachments, Done done);

    struct Fetched {
        std::vector<Attachment> found;
        bool is_final = true;  // every place that could have the missing ones has answered
        // A majority of the voters, counting this node, lacks the picture. So no upload of it can
        // have been acknowledged.
        bool majority_lacks = false;
    };
    enum class Kind : std::uint8_t { image, records };
    // Asks the database, and then one node after the other, until all are found.
    void fetch(Kind kind, std::vector<Digest> hashes, std::function<void(Fetched)> done);

    // Runs `work` on the database's thread, and then `done` on the loop, with false if it threw.
    // REQUIRES: has_table()
    void use_table(std::function<void(AttachmentTable&)> work, Done done);

  private:
    struct Search;
    void ask_next(const std::shared_ptr<Search>& search);

    Scheduler& loop_;
    const Nodes nodes_;
    AttachmentTable* const table_;
    // The node that supplied the last attachment. It is asked first, since asking a dead node costs
    // seconds.
    std::size_t first_asked_ = 0;
    bool is_failing_ = false;  // the last use of the database has failed
    Lifetime lifetime_;
    std::unique_ptr<Executor> table_thread_;
};

}  // namespace gavel::auction
