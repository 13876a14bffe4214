#include "tests/simulation/server/restoration.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <iterator>
#include <map>
#include <stdexcept>
#include <string>
#include <utility>
#include <vector>

#include "common/base/json.h"
#include "common/storage/sqlite.h"
#include "services/backup/restored_log.h"
#include "services/backup/stored_people.h"
#include "services/notifier/notice_store.h"
#include "tests/simulation/server/raised_check.h"
#include "tests/simulation/server/restored_orders.h"
#include "tests/simulation/server/seats/restored_seats.h"
#include "tests/simulation/server/world.h"

namespace gavel::server_simulation {
namespace {

using nlohmann::json;

class Restoration {
  public:
    struct Stuck : std::runtime_error {
        using std::runtime_error::runtime_error;
    };

    explicit Restoration(World& world) : world_(world), queue_(world.queue()) {}

    void run() {
        const auto& nodes = world_.auction_nodes();
        log_id_ = body_of(nodes.front(), {"GET", "/feed?limit=1"}).at("log_id");
        node_ = nodes.front();
        if (world_.stripe().is_in_use()) {
            make_card_bill();
            make_saved_card();
            orders_.prepare();
        }
        seats_.prepare();
        make_guest_list();
        // Each node may have replaced its first entries by another node's snapshot.
        if (std::none_of(nodes.begin(), nodes.end(),
                         [this](const auto& at) { return back_up(at); })) {
            return;
        }
        gateway_ = "g1:8000";
        sell();
        note_views();
        lose_all();
        note_messages("n1");
        for (int losses = 0; losses < 3; ++losses) live_until_loss();
        refund_from_archive(restore());
    }

  private:
    struct Backup {
        std::string entries;
        json guests;
        json door;
        PeopleRecords people;
    };

    // A settled sale's ledger leaves for the archive, and the power fails while it returns.
    void refund_from_archive(Node& node) {
        answer_warning();
        seats_.close_sale();
        const auto [sale, invoice] = sell();
        write("POST", sale + "/close");
        write("POST", invoice + "/payments", {{"amount", 50}, {"method", "cash"}});
        node.kill();
        node.machine().wall_clock_error_us += 30 * 86'400 * World::second_us;
        use(node);
        for (int sales = 0; sales < 4; ++sales) sell();  // each entry lets some lots or a ledger go
        if (demand(node_, {"GET", "/metrics"}).body.find("archived_ledgers 0") !=
            std::string::npos) {
            throw Stuck("no ledger has left for the archive");
        }
        check_raised(world_, node_);
        world_.script().after(queue_.random(20'000), [&node] {
            node.lose_power();
            node.start_later(0);
        });
        write("POST", invoice + "/payments",
              {{"amount", -20}, {"method", "cash"}, {"reduce_price", false}});
        const json refunded = body_of(node_, {"GET", invoice}).at("invoice");
        if (refunded.at("paid") != 30) world_.report(Check::payments_are_kept, json_text(refunded));
        seats_.check_archived();
    }

    void live_until_loss() {
        std::vector<Node*> machines{&restore()};
        check_card_bill();
        check_saved_card();
        orders_.check();
        answer_warning();
        check_raised(world_, node_);
        sell();
        if (queue_.happens(0.3)) {
            while (machines.size() < 3) {
                machines.push_back(&add_machine({{"JOIN", "http://" + node_}}));
                use(*machines.back());
            }
        }
        for (std::int64_t steps = queue_.between(1, 3); steps > 0; --steps) {
            Node& machine = *any_of(machines);
            if (queue_.happens(0.3)) machine.lose_power();
            use(machine);
            if (queue_.happens(0.3)) back_up(node_);
            seats_.change();
            swap_paddles();
            sell();
        }
        note_views();
        lose_all();
        for (const Node* const machine : machines) note_messages(machine->name());
    }

    // Every backup has this list.
    void make_guest_list() {
        const json sale = write("POST", "/sales", {{"name", "Guests"}, {"currency", "EUR"}});
        guest_list_ = "/sales/" + sale.at("sale").at("id").get<std::string>() + "/guests";
        const json made = write("POST", "/accounts", {{"count", 2}, {"lifetime_s", 60}});
        for (const json& account : made.at("accounts")) {
            guests_.push_back(
                {{"account", account.at("number")}, {"paddle", 101 + guests_.size()}});
        }
        swap_paddles();
    }

    void swap_paddles() {
        std::swap(guests_[0]["paddle"], guests_[1]["paddle"]);
        guests_[0]["table"] = writes_;
        acknowledged_guests_ = write("PATCH", guest_list_, {{"guests", guests_}}).at("guests");
    }

    void check_guest_list(const json& backed_up) {
        acknowledged_guests_ =
            body_of(node_, {"GET", guest_list_ + "?level=linearizable"}).at("guests");
        if (acknowledged_guests_ == backed_up) return;
        world_.report(Check::guests_are_kept, "the backup had " + json_text(backed_up) +
                                                  ", and not " + json_text(acknowledged_guests_));
    }

    // Every backup has this invoice.
    void make_card_bill() {
        const std::string sale =
            write("POST", "/sales", {{"name", "Cards"}, {"currency", "EUR"}}).at("sale").at("id");
        write("POST", "/sales/" + sale + "/open");
        const json lot =
            write("POST", "/auctions", {{"sale_id", sale}, {"name", "Vase"}, {"starting_bid", 1}});
        const std::string path = "/auctions/" + lot.at("auction").at("id").get<std::string>();
        write("POST", path + "/bid", {{"bidder", "payer"}, {"amount", 9}});
        write("POST", path + "/close");
        card_bill_ = "/sales/" + sale + "/invoices/payer";
    }

    // Every backup has this guest's card, her consent and her bill, which she must pay only once.
    void make_saved_card() {
        charged_sale_ =
            write("POST", "/sales", {{"name", "Saved"}, {"currency", "EUR"}}).at("sale").at("id");
        charged_guest_ = write("POST", "/accounts", {{"count", 1}, {"lifetime_s", 60}})
                             .at("accounts")
                             .at(0)
                             .at("number");
        const Caller guest{.credential = sha256_of({"the token of a restored guest"})};
        write("POST", "/credentials",
              {{"sha256", to_hex(bytes_of(*guest.credential))},
               {"kind", "token"},
               {"account", charged_guest_}});
        world_.stripe().save_card(write("POST", "/me/card", json::object(), guest).at("url"), "");
        write("POST", "/me/card/check", json::object(), guest);
        write("PUT", "/sales/" + charged_sale_ + "/card_consent", {{"up_to", 1'000}}, guest);
        write("POST", charged_bill() + "/lines", {{"kind", "charge"}, {"amount", charged_amount}});
    }

    std::string charged_bill() const {
        return "/sales/" + charged_sale_ + "/invoices/" + std::to_string(charged_guest_);
    }

    ServiceRequest charge() const {
        return {"POST", "/sales/" + charged_sale_ + "/charges",
                json_text(json{
                    {"charges", {{{"account", charged_guest_}, {"amount", charged_amount}}}}})};
    }

    // The operator follows the manual, and then charges what the restored bill shows.
    void check_saved_card() {
        if (charged_sale_.empty()) return;
        if (demand(node_, charge(), 409).status != 409) {
            world_.report(Check::charges_are_agreed,
                          "a charge needs no confirmation of the restore");
        }
        write("POST", "/restore/confirm", {{"desk_payments_entered", true}});
        const json status = body_of(node_, {"GET", "/cards"});
        for (const json& one : status.at("unassigned")) {
            if (one.at("amount") != charged_amount) continue;
            write("POST", charged_bill() + "/payments",
                  {{"amount", charged_amount},
                   {"method", "card"},
                   {"provider_id", one.at("payment")}});
        }
        demand(node_, charge());
        queue_.run_until(queue_.now_us() + 3 * World::second_us);
        const std::size_t taken =
            world_.stripe().payments_of(charged_sale_, charged_guest_, true).size();
        const json paid = body_of(node_, {"GET", charged_bill()}).at("invoice").at("paid");
        if (taken == 1 && paid == charged_amount) return;
        world_.report(Check::charges_are_agreed,
                      "after a restore a bill has " + std::to_string(taken) +
                          " charges, and is paid with " + json_text(paid));
    }

    // A guest has a card page that no backup knows, and may pay while the house is down.
    void lose_all() {
        orders_.trade();
        if (!card_bill_.empty()) {
            const double balance = body_of(node_, {"GET", card_bill_}).at("invoice").at("balance");
            if (balance <= 0) {
                write("POST", card_bill_ + "/lines", {{"kind", "charge"}, {"amount", 9 - balance}});
            }
            lost_page_ = write("POST", card_bill_ + "/checkout").at("url");
        }
        if (!charged_sale_.empty()) {  // the house is lost at any moment of a charge
            world_.send(node_, charge(), [](const ServiceResult&) {});
            queue_.run_until(queue_.now_us() + queue_.random(600'000));
        }
        world_.kill_all();
        if (card_bill_.empty() || queue_.happens(0.3)) return;
        card_payments_.push_back(world_.stripe().pay(lost_page_));
        ++world_.statistics().workload["cards during a restore"];
    }

    // The guest asks for a page at once. By the response, the lost page can no longer be paid. Each
    // payment is on the invoice, or waits for the desk if the backup is of another history.
    void check_card_bill() {
        if (card_bill_.empty()) return;
        const Response page = demand(node_, {"POST", card_bill_ + "/checkout", "{}"}, 409);
        const bool is_first = backups_.size() == 1 && machine_count_ == 1;
        if (is_first && (page.status == 200) != card_payments_.empty()) {
            world_.report(Check::payments_are_kept, "after the restore a guest gets " + page.body);
        }
        queue_.run_until(queue_.now_us() + 3 * World::second_us);
        const bool is_in_backup = page.body.find(lost_page_) != std::string::npos;
        if (!is_in_backup && !world_.stripe().pay(lost_page_).empty()) {
            world_.report(Check::payments_are_kept, lost_page_ + " is open after the restore");
        }
        const json invoice = body_of(node_, {"GET", card_bill_}).at("invoice");
        const json status = body_of(node_, {"GET", "/cards"});
        std::vector<std::string> found;
        for (const json& one : invoice.at("payments")) found.push_back(one.at("provider_id"));
        for (const json& one : status.at("unassigned")) found.push_back(one.at("payment"));
        for (const std::string& payment : card_payments_) {
            if (std::count(found.begin(), found.end(), payment) == 1) continue;
            world_.report(Check::payments_are_kept,
                          payment + " is not once in " + json_text(json(found)));
        }
    }

    // False if the node lacks the first entries.
    bool back_up(const std::string& node) {
        std::string entries;
        for (std::uint64_t after = 0;;) {
            const Response page =
                demand(node, {"GET", "/backup/log?after=" + std::to_string(after)});
            if (page.status == 410) return false;
            if (page.body.empty()) break;
            read_entries(page.body, [&after](const BackupEntry& entry) { after = entry.index; });
            entries += page.body;
        }
        const Response people = demand(node, {"GET", "/people/records"});
        backups_.push_back({std::move(entries), acknowledged_guests_, seats_.door(),
                            records_in_lines(people.body)});
        return true;
    }

    Node& restore() {
        ++world_.statistics().faults["backup restored"];
        world_.trace("FAULT backup restored");
        queue_.run_until(queue_.now_us() + queue_.between(1, 5) * World::second_us);
        Node& node = add_machine({});
        SimHost host(queue_, world_.network(), node.machine());
        const Backup& backup = any_of(backups_);
        stripe_writes_ = world_.stripe().writes();
        const bool waits = machine_count_ == 1 || queue_.happens(0.6);
        write_restored_log(host,
                           {.log_id = log_id_,
                            .read = [&](const auto& visit) { read_entries(backup.entries, visit); },
                            .waits = waits},
                           "/" + node.name() + "/auction.db", {});
        store_people("/" + node.name() + "/people.db", backup.people);
        if (queue_.happens(0.5)) node.lose_power();
        use(node);
        check_guest_list(backup.guests);
        seats_.check_restored(backup.door);
        if (waits) wait_and_confirm(node);
        return node;
    }

    // A lot's end passes during the wait, somebody bids on it, and the desk takes a gift. The power
    // may fail during the wait and during the confirmation.
    void wait_and_confirm(Node& node) {
        ++world_.statistics().workload["waits after a restore"];
        const json made = write("POST", "/auctions",
                                {{"name", "Clock"}, {"starting_bid", 1}, {"duration_seconds", 1}});
        const std::string lot = "/auctions/" + made.at("auction").at("id").get<std::string>();
        const ServiceRequest bid{"POST", "/api" + lot + "/bid", R"({"bidder":"guest","amount":5})"};
        const std::string bill = take_gift();
        if (queue_.happens(0.5)) node.lose_power();
        use(node);
        queue_.run_until(queue_.now_us() + 2 * World::second_us);
        const auto expect = [this](bool holds, const char* otherwise) {
            ++world_.statistics().checks;
            if (!holds) world_.report(Check::restores_wait, otherwise);
        };
        const auto receipts = [&] {
            return body_of(node_, {"GET", bill + "?level=linearizable"})
                .at("invoice")
                .value("gift_receipts", json::array());
        };
        expect(body_of(node_, {"GET", lot}).at("auction").at("status") == "OPEN",
               "a lot has ended");
        expect(demand(gateway_, bid, 409).headers.find(error_header) == "restore_waiting",
               "a bid is not told to wait");
        expect(world_.stripe().writes() == stripe_writes_, "something was changed at Stripe");
        expect(receipts().empty(), "a gift receipt was issued");

        // It does not attest the desk's payments, so check_saved_card() expects a refusal.
        const json confirmation{{"next_number", highest_number_ + 1}};
        if (queue_.happens(0.5)) {
            world_.send(node_, {"POST", "/restore/confirm", json_text(confirmation)},
                        [](const ServiceResult&) {});
            queue_.run_until(queue_.now_us() + queue_.random(20'000));
            node.lose_power();
            use(node);
        }
        write("POST", "/restore/confirm", confirmation);
        expect(demand(gateway_, bid, 409).status == 200,
               "the lot takes no bid after the confirmation");
        const json issued = receipts();
        expect(issued.size() == 1, "the confirmation has not issued the gift receipt once");
        for (const json& receipt : issued)
            note("gift receipt " + json_text(receipt.at("number")), bill);
        const std::uint64_t last =
            body_of(node_, {"GET", "/invoice_numbers"}).at("last_gift_receipt");
        highest_number_ = std::max(highest_number_, last);
    }

    // Returns the path of the paid invoice.
    std::string take_gift() {
        const std::string sale =
            write("POST", "/sales", {{"name", "Gifts"}, {"currency", "EUR"}}).at("sale").at("id");
        std::string bill = "/sales/" + sale + "/invoices/giver";
        write("POST", "/sales/" + sale + "/items", {{"name", "Roof"}});
        write("POST", "/sales/" + sale + "/open");
        write("POST", "/sales/" + sale + "/items/1/orders", {{"bidder", "giver"}, {"amount", 20}});
        write("POST", bill + "/payments", {{"amount", 20}, {"method", "cash"}});
        return bill;
    }

    // The warning names the last number of the restored state.
    void answer_warning() {
        const std::uint64_t last = body_of(node_, {"GET", "/invoice_numbers"}).at("last_issued");
        if (queue_.happens(0.7)) {
            write("PUT", "/invoice_numbers", {{"last", highest_number_}});
            return;
        }
        for (std::uint64_t lost = last + 1; lost <= highest_number_; ++lost) {
            things_.erase("invoice number " + std::to_string(lost));
        }
    }

    // Returns the paths of the sale and the invoice.
    std::pair<std::string, std::string> sell() {
        const std::string buyer = "buyer" + std::to_string(writes_);
        const std::string sale =
            write("POST", "/sales", {{"name", buyer}, {"currency", "EUR"}}).at("sale").at("id");
        write("POST", "/sales/" + sale + "/open");
        const json lot =
            write("POST", "/auctions", {{"sale_id", sale}, {"name", buyer}, {"starting_bid", 1}});
        const std::string path = "/auctions/" + lot.at("auction").at("id").get<std::string>();
        write("POST", path + "/bid", {{"bidder", buyer}, {"amount", 50}});
        write("POST", path + "/close");
        const std::string invoice = "/sales/" + sale + "/invoices/" + buyer;
        const json issued = write("POST", invoice + "/issue");
        const std::uint64_t number = issued.at("invoice").at("documents").at(0).at("number");
        highest_number_ = std::max(highest_number_, number);
        note("invoice number " + std::to_string(number), buyer);
        queue_.run_until(queue_.now_us() + World::second_us);  // the views follow
        // A tag names an entry of the log, and only one lot was closed there.
        const Response shown = demand(gateway_, {"GET", "/api" + path});
        note("entity tag " + std::string(shown.headers.find("ETag").value_or("")), buyer);
        return {"/sales/" + sale, invoice};
    }

    void note_views() {
        note_list("/api/history?shape=full&after=", "events",
                  {"auction_id", "event_type", "payload"});
        note_list("/api/notifications?after=", "notifications", {"auction_id", "winner", "amount"});
    }

    void note_list(const std::string& target, const std::string& list,
                   const std::vector<const char*>& members) {
        for (json after = 0; !after.is_null();) {
            const json page = body_of(gateway_, {"GET", target + json_text(after)});
            for (const json& item : page.at(list)) {
                std::string thing;
                for (const char* member : members) thing += json_text(item.at(member));
                note("id in " + list + " " + json_text(item.at("id")), thing);
            }
            after = page.at("next");
        }
    }

    // Webhooks are not called through the host, so their messages come from the notifier's file.
    void note_messages(const std::string& stopped_machine) {
        Database file("/" + stopped_machine + "/notices.db");
        Statement rows(file, std::string("SELECT ") + notifier::notice_columns + " FROM notices");
        while (rows.step()) {
            const notifier::NoticeRow row(rows, 0);
            note("webhook id " + row.message_id(), row.message());
        }
    }

    void note(const std::string& id, const std::string& thing) {
        ++world_.statistics().checks;
        const std::string& first = things_.try_emplace(id, thing).first->second;
        if (first == thing) return;
        world_.report(Check::ids_are_unique, "the " + id + " names " + first + " and " + thing);
    }

    Node& add_machine(Node::Environment environment) {
        const std::string name = "r" + std::to_string(++machine_count_);
        environment["ADVERTISE_URL"] = "http://" + name + ":8001";
        world_.add_node(name, std::move(environment));
        return world_.node(name);
    }

    // Further requests go to this machine.
    void use(Node& machine) {
        machine.start();
        node_ = machine.name() + ":8001";
        gateway_ = machine.name() + ":8000";
        demand(gateway_, {"GET", "/readyz"});
    }

    json write(const char* method, const std::string& target, const json& body = json::object(),
               const Caller& caller = {}) {
        ServiceRequest request{method, target, json_text(body)};
        request.caller = caller;
        request.headers.set("Idempotency-Key", "restoration " + std::to_string(++writes_));
        return body_of(node_, request);
    }

    json body_of(const std::string& authority, const ServiceRequest& request) {
        return parse_json(demand(authority, request).body);
    }

    // Repeats the request until it succeeds, or gets the refusal; by default, its target is gone.
    Response demand(const std::string& authority, const ServiceRequest& request,
                    int refusal = 410) {
        const std::int64_t limit_us = queue_.now_us() + 40 * World::second_us;
        for (;; queue_.run_until(queue_.now_us() + World::second_us / 4)) {
            Response response =
                world_.call(authority, request).value_or(JSONResponse::unavailable("no response"));
            if (response.status / 100 == 2 || response.status == refusal) return response;
            if (queue_.now_us() > limit_us) throw Stuck(request.target + ": " + response.body);
        }
    }

    template <class Item>
    const Item& any_of(const std::vector<Item>& items) {
        return items[static_cast<std::size_t>(queue_.random(std::ssize(items)))];
    }

    World& world_;
    EventQueue& queue_;
    std::string log_id_;
    std::vector<Backup> backups_;
    std::string guest_list_;    // its path
    std::vector<json> guests_;  // the last change of it
    json acknowledged_guests_;  // in the form of read_entries()
    std::string node_;          // host:port
    std::string gateway_;
    std::map<std::string, std::string> things_;  // by their ids
    std::string card_bill_;                      // the path of an invoice; "": there are no cards
    std::string lost_page_;
    static constexpr int charged_amount = 13;
    std::string charged_sale_;  // "": there are no cards
    AccountNumber charged_guest_ = 0;
    std::vector<std::string> card_payments_;
    std::size_t stripe_writes_ = 0;  // before the last restore
    const RestoredOrders::Ask ask_ = [this](const char* method, const std::string& target,
                                            const json& body, const Caller& caller) {
        return body.is_null() ? body_of(node_, {method, target})
                              : write(method, target, body, caller);
    };
    RestoredOrders orders_{world_, ask_};
    RestoredSeats seats_{world_, ask_};
    std::uint64_t highest_number_ = 0;
    int machine_count_ = 0;
    int writes_ = 0;
};

}  // namespace

void restore_backups(World& world) {
    try {
        Restoration(world).run();
    } catch (const Restoration::Stuck& error) {
        world.report(Check::progress, std::string("during the restores, ") + error.what());
    }
}

}  // namespace gavel::server_simulation
