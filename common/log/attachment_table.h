#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "common/base/crypto.h"

namespace gavel {

// Stores attachments, which log entries refer to by their SHA-256, in the same database as the log.
// All functions block, and throw std::runtime_error when the database is down. One thread at a
// time.
class AttachmentTable {
  public:
    struct Row {
        Digest sha256{};
        std::uint64_t version = 0;  // the caller uses it to decide when the row can be deleted
        std::string bytes = {};
    };
    struct Summary {
        Digest sha256{};
        std::uint64_t version = 0;
        std::int64_t age_us = 0;  // since it was last added
    };

    virtual ~AttachmentTable() = default;

    // On return the rows are as durable as an entry of the log.
    virtual void add(const std::vector<Row>& rows) = 0;
    // The bytes of those that exist, in any order.
    virtual std::vector<std::string> read(const std::vector<Digest>& hashes) = 0;
    virtual void remove(const std::vector<Digest>& hashes) = 0;
    virtual std::vector<Summary> list() = 0;
};

}  // namespace gavel
