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
    OtherCopies::Done done;

    void count(bool is_stored) {
        --open;
        if (is_stored && needed > 0) --needed;
        if (!done || (needed > 0 && needed <= open)) return;
        std::exchange(done, nullptr)(needed == 0);
    }
};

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

// Pictures use this route, because nodes of release 0.2 also understand it.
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

void OtherCopies::use_table(std::function<void(AttachmentTable&)> work, Done done) {
    // NOLINTNEXTLINE(clang-analyzer-cplusplus.NewDeleteLeaks): std::function frees its copy
    auto finish = lifetime_.guard([this, done](const std::string& error) {
        if (!std::exchange(is_failing_, !error.empty()) && !error.empty()) {
            service_logger("auction_service")
                ->warn("the table of pictures and people cannot be used: {}", error);
        }
        done(error.empty());
    });
    const bool is_queued =
        table_thread_->submit([&loop = loop_, &table = *table_, work = std::move(work),
                               finish = std::move(finish)]() mutable {
            std::string why;
            try {
                work(table);
            } catch (const std::exception& error) {
                why = error.what();
            }
            loop.post([finish = std::move(finish), why]() mutable { finish(why); });
        });
    if (!is_queued) done(false);
}

OtherCopies::Done OtherCopies::send(const std::vector<Attachment>& attachments, Done done) {
    const auto votes = std::make_shared<Votes>(Votes{2, 2, std::move(done)});
    auto count = [votes](bool is_stored) { votes->count(is_stored); };
    if (has_table()) {
        use_table(
            [attachments](AttachmentTable& table) {
                std::vector<AttachmentTable::Row> rows;
                for (const Attachment& one : attachments) {
                    rows.push_back({one.sha256, version_of_record(*one.bytes), *one.bytes});
                }
                table.add(rows);
            },
            count);
        return count;
    }
    const std::vector<Node> nodes = nodes_();
    votes->open = count_voters(nodes);
    votes->needed = votes->open / 2 + 1;
    // Learners also receive a copy, since a learner may become a voter at any moment.
    for (const Node& node : nodes) {
        node.client->send(copy_request(attachments),
                          [count, is_voter = node.is_voter](const ServiceResult& result) {
                              if (is_voter) count(result.ok() && result.response.status == 204);
                          });
    }
    return count;
}

struct OtherCopies::Search {
    Kind kind = Kind::image;
    std::set<Digest> wanted;
    std::function<void(Fetched)> done;
    std::size_t first_node = 0;
    std::size_t asked = 0;
    std::size_t lacking_voters = 1;  // this node, and those that have answered 404
    Fetched result = {};

    // Keeps the attachments that are wanted, and ignores those with any other hash. Returns true if
    // it has kept any.
    bool take(std::vector<Attachment> attachments) {
        const std::size_t before = wanted.size();
        for (Attachment& one : attachments) {
            if (wanted.erase(one.sha256) > 0) result.found.push_back(std::move(one));
        }
        return wanted.size() < before;
    }
};

void OtherCopies::fetch(Kind kind, std::vector<Digest> hashes, std::function<void(Fetched)> done) {
    const auto search = std::make_shared<Search>(
        Search{kind, {hashes.begin(), hashes.end()}, std::move(done), first_asked_});
    if (!has_table()) return ask_next(search);
    const auto rows = std::make_shared<std::vector<Attachment>>();
    use_table(
        [rows, hashes = std::move(hashes)](AttachmentTable& table) {
            for (auto& bytes : table.read(hashes))
                rows->push_back(Attachment::of(std::move(bytes)));
        },
        [this, rows, search](bool has_answered) {
            search->take(std::move(*rows));
            search->result.is_final = has_answered;
            ask_next(search);
        });
}

void OtherCopies::ask_next(const std::shared_ptr<Search>& search) {
    const std::vector<Node> nodes = nodes_();
    if (search->wanted.empty() || search->asked >= nodes.size()) {
        search->result.majority_lacks =
            !has_table() && search->lacking_voters > count_voters(nodes) / 2;
        return search->done(std::move(search->result));
    }
    const std::size_t place = (search->first_node + search->asked++) % nodes.size();
    const bool is_image = search->kind == Kind::image;
    std::string hashes;
    for (const Digest& sha256 : search->wanted) hashes += bytes_of(sha256);
    auto request = is_image
                       ? request_to_node("GET", image_path(*search->wanted.begin()) + "?here=1", "")
                       : request_to_node("POST", "/attachments/records", std::move(hashes));
    const auto take = [this, search, place, is_image,
                       is_voter = nodes[place].is_voter](ServiceResult result) {
        const int status = result.ok() ? result.response.status : 0;
        if (status == 200) {
            constexpr std::int64_t us_per_s = 1'000'000;
            const auto age_s =
                parse_number<std::int64_t>(result.response.headers.find("Age").value_or(""));
            std::string& body = result.response.body;
            const bool had_some = search->take(
                is_image
                    ? std::vector{Attachment::of(std::move(body), age_s.value_or(0) * us_per_s)}
                    : read_record_lines(body));
            if (had_some) first_asked_ = place;
        } else if (status == 404) {
            if (is_voter) ++search->lacking_voters;
        } else if (!has_table()) {
            search->result.is_final = false;
        }
        ask_next(search);
    };
    nodes[place].client->send(std::move(request), lifetime_.guard(take));
}

}  // namespace gavel::auction
