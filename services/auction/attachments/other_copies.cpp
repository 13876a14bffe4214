#include "services/auction/attachments/other_copies.h"

#include <algorithm>
#include <exception>
#include <set>
#include <utility>

#include "common/base/text.h"
#include "common/http/json_request.h"
#include "common/logging/logging.h"
#include "services/contract/limits.h"

namespace gavel::auction {
namespace {

// Counts the results of a write. Calls `done` as soon as enough places have stored the attachments,
// or so many have failed that this is no longer possible.
struct Votes {
    std::size_t needed = 0;
    std::size_t open = 0;  // places that have not answered yet
    std::function<void(bool is_stored)> done;

    void count(bool is_stored) {
        --open;
        if (is_stored && needed > 0) --needed;
        if (!done || (needed > 0 && needed <= open)) return;
        std::exchange(done, nullptr)(needed == 0);
    }
};

Task<> count_vote(std::shared_ptr<Votes> votes, Task<bool> write) {
    const bool is_stored = co_await write;
    votes->count(is_stored);
}

// The number of voters, including this node.
std::size_t count_voters(const std::vector<OtherCopies::Node>& others) {
    return 1 + static_cast<std::size_t>(std::count_if(others.begin(), others.end(),
                                                      [](auto& node) { return node.is_voter; }));
}

ServiceRequest request_to_node(const char* method, std::string target, std::string body) {
    ServiceRequest request{method, std::move(target), std::move(body), {}, make_request_id()};
    request.timeout_ms = limits::image_copy_timeout_ms;
    request.idempotent = true;
    return request;
}

std::string image_path(const Digest& sha256) {
    return "/images/" + to_hex(bytes_of(sha256));
}

ServiceRequest copy_request(const std::vector<Attachment>& attachments) {
    const Attachment& first = attachments.front();
    if (!first.is_record()) return request_to_node("PUT", image_path(first.sha256), *first.bytes);
    std::string lines;
    for (const Attachment& record : attachments) (lines += *record.bytes) += '\n';
    return request_to_node("PUT", "/attachments/records", std::move(lines));
}

// Learners also receive a copy, since a learner may become a voter at any moment.
void send_to_nodes(const std::vector<OtherCopies::Node>& nodes,
                   const std::vector<Attachment>& attachments,
                   const std::shared_ptr<Votes>& votes) {
    votes->open = count_voters(nodes);
    votes->needed = votes->open / 2 + 1;
    for (const OtherCopies::Node& node : nodes) {
        const auto count = [votes, is_voter = node.is_voter](const ServiceResult& result) {
            if (is_voter) votes->count(result.ok() && result.response.status == 204);
        };
        node.client->send(copy_request(attachments), count);
    }
}

ServiceRequest fetch_request(OtherCopies::Kind kind, const std::set<Digest>& wanted) {
    if (kind == OtherCopies::Kind::image) {
        return request_to_node("GET", image_path(*wanted.begin()) + "?here=1", "");
    }
    std::string hashes;
    for (const Digest& sha256 : wanted) hashes += bytes_of(sha256);
    return request_to_node("POST", "/attachments/records", std::move(hashes));
}

std::vector<Attachment> attachments_in(Response response, OtherCopies::Kind kind) {
    if (kind == OtherCopies::Kind::records) return read_record_lines(response.body);
    constexpr std::int64_t us_per_s = 1'000'000;
    const auto age_s = parse_number<std::int64_t>(response.headers.find("Age").value_or(""));
    return {Attachment::of(std::move(response.body), age_s.value_or(0) * us_per_s)};
}

}  // namespace

std::vector<Attachment> read_record_lines(std::string_view lines) {
    std::vector<Attachment> records;
    for (auto end = lines.find('\n'); end != std::string_view::npos; end = lines.find('\n')) {
        const std::string_view line = lines.substr(0, end);
        if (version_of_record(line) != 0) records.push_back(Attachment::of(std::string(line)));
        lines.remove_prefix(end + 1);
    }
    return records;
}

OtherCopies::OtherCopies(Host& host, Nodes nodes, AttachmentTable* table)
    : loop_(host.loop()),
      nodes_(std::move(nodes)),
      table_(table),
      table_thread_(
          table == nullptr
              ? nullptr
              : host.make_thread("attachments", {.max_queued = limits::max_queued_image_tasks})) {}

Task<bool> OtherCopies::use_table(std::function<void(AttachmentTable&)> work) {
    auto on_table = [&table = *table_, work = std::move(work)] { work(table); };
    try {
        co_await run_on(*table_thread_, loop_, std::move(on_table));
        is_failing_ = false;
    } catch (const ThreadBusy&) {
        co_return false;
    } catch (const std::exception& error) {
        if (!std::exchange(is_failing_, true)) {
            service_logger("auction_service")
                ->warn("the table of pictures and people cannot be used: {}", error.what());
        }
    }
    co_return !is_failing_;
}

Task<bool> OtherCopies::send(const std::vector<Attachment>& attachments,
                             const std::function<Task<bool>()>& store_here) {
    return task_from<bool>([&](const auto& done) {
        const auto votes = std::make_shared<Votes>(Votes{2, 2, done});
        if (has_table()) {
            const auto add_rows = [attachments](AttachmentTable& table) {
                std::vector<AttachmentTable::Row> rows;
                for (const Attachment& one : attachments) {
                    rows.push_back({one.sha256, version_of_record(*one.bytes), *one.bytes});
                }
                table.add(rows);
            };
            tasks_.add(count_vote(votes, use_table(add_rows)));
        } else {
            send_to_nodes(nodes_(), attachments, votes);
        }
        tasks_.add(count_vote(votes, store_here()));
    });
}

Task<OtherCopies::Fetched> OtherCopies::fetch(Kind kind, std::vector<Digest> hashes) {
    const std::size_t first_node = first_asked_;
    std::set<Digest> wanted(hashes.begin(), hashes.end());
    Fetched fetched;
    // Ignores attachments with any other hash. Returns true if it has kept any.
    const auto keep_wanted = [&wanted, &fetched](std::vector<Attachment> attachments) {
        const std::size_t before = wanted.size();
        for (Attachment& one : attachments) {
            if (wanted.erase(one.sha256) > 0) fetched.found.push_back(std::move(one));
        }
        return wanted.size() < before;
    };
    if (has_table()) {
        const auto rows = std::make_shared<std::vector<Attachment>>();
        auto read_rows = [rows, hashes = std::move(hashes)](AttachmentTable& table) {
            for (auto& bytes : table.read(hashes))
                rows->push_back(Attachment::of(std::move(bytes)));
        };
        fetched.is_final = co_await use_table(std::move(read_rows));
        keep_wanted(std::move(*rows));
    }
    std::size_t lacking_voters = 1;  // this node, and those that have answered 404
    std::vector<Node> nodes = nodes_();
    for (std::size_t asked = 0; !wanted.empty() && asked < nodes.size(); ++asked) {
        const std::size_t place = (first_node + asked) % nodes.size();
        ServiceResult result = co_await nodes[place].client->call(fetch_request(kind, wanted));
        const int status = result.ok() ? result.response.status : 0;
        if (status == 200) {
            if (keep_wanted(attachments_in(std::move(result.response), kind))) first_asked_ = place;
        } else if (status == 404) {
            if (nodes[place].is_voter) ++lacking_voters;
        } else if (!has_table()) {
            fetched.is_final = false;
        }
        nodes = nodes_();  // the clients are valid for one turn of the loop only
    }
    fetched.majority_lacks = !has_table() && lacking_voters > count_voters(nodes) / 2;
    co_return fetched;
}

}  // namespace gavel::auction
