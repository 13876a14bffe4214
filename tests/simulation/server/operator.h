#pragma once

#include <functional>
#include <nlohmann/json_fwd.hpp>
#include <string>
#include <vector>

namespace gavel::server_simulation {

class Node;
class World;

// Settles lots, and extends all auctions once. After all faults have ended, it makes one of four
// changes to the nodes of a cluster that has at least three. Meanwhile clients must make progress
// (Check::progress).
class Operator {
  public:
    explicit Operator(World& world) : world_(world) {}

    void begin();
    // Repeats the request until it has an answer, and then once more.
    void extend_auctions();
    // Lets idempotency keys leave the book so many at a time. Repeats that until it is accepted.
    void set_key_batch(std::int64_t keys);
    // Uploads the images of lots, one after the other.
    void upload_images();
    // Offers lots to the next bidders, accepts most offers for them, and marks other lots.
    void settle_lots();

  private:
    // A follower gets an older copy of its disk. It must end.
    void restore_old_disk();
    // Asks for the removal of a node that the majority needs, while others are down. The cluster
    // must refuse that.
    void remove_needed_node();
    // Three nodes join, and the first one crashes at once. The other two must become voters.
    void add_nodes();
    // Removes a node. It must end.
    void remove_node();

    // Sends a write of the house to any node. It is lost if the node does not answer.
    void write(
        const std::string& target, const nlohmann::json& body, std::function<void()> then = [] {});
    void after_s(int seconds, std::function<void()> task);
    // Sends the request to one node, which forwards it to the leader if necessary.
    void ask(const std::string& method, const std::string& target,
             std::function<void(int status, const nlohmann::json& body)> then);
    void expect_end(Node& node, const std::string& why);

    World& world_;
    std::string leader_;
    bool has_repeated_extension_ = false;
    std::vector<Node*> followers_;
};

}  // namespace gavel::server_simulation
