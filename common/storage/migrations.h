#pragma once

#include <cstddef>
#include <cstdint>
#include <stdexcept>
#include <string>
#include <vector>

namespace gavel {

// A database has a schema that this program cannot upgrade. Nothing was changed.
class UnknownSchema : public std::runtime_error {
  public:
    using std::runtime_error::runtime_error;
};

// The chain of steps from every released version of a database's schema to the current one, for
// SQLite (schema.h) and PostgreSQL. To change a schema, append a step, and change the SQL that
// creates a new database. A step never changes after its release.
struct Migrations {
    std::int64_t oldest_version = 1;
    // The SQL of each step, which leads to the next version. An empty step leaves the tables as
    // they are; it marks a change of their content that earlier programs cannot read.
    std::vector<std::string> steps = {};

    std::int64_t current_version() const {
        return oldest_version + static_cast<std::int64_t>(steps.size());
    }

    // Throws UnknownSchema unless the chain has this version. `database` is its name in messages.
    void require_known(std::int64_t version, const std::string& database) const {
        if (version >= oldest_version && version <= current_version()) return;
        const bool is_newer = version > current_version();
        throw UnknownSchema(database + ": its schema has version " + std::to_string(version) +
                            ", and this program knows " + (is_newer ? "up to" : "none before") +
                            " version " +
                            std::to_string(is_newer ? current_version() : oldest_version) +
                            ". It was not changed; start the " + (is_newer ? "newer " : "") +
                            "version of Gavel that wrote it");
    }

    // The SQL of all steps after this version. REQUIRES: the chain has it
    std::string script_from(std::int64_t version) const {
        std::string script;
        for (auto next = static_cast<std::size_t>(version - oldest_version); next < steps.size();
             ++next) {
            script += steps[next] + ";\n";
        }
        return script;
    }
};

}  // namespace gavel
