#include "services/node/ledger_publisher.h"

#include <algorithm>
#include <exception>
#include <nlohmann/json.hpp>
#include <utility>

#include "common/base/json_writer.h"
#include "common/logging/logging.h"
#include "services/auction/api/invoices/invoice_json.h"
#include "services/contract/limits.h"

namespace gavel {
namespace {

constexpr std::int64_t between_passes_ms = 1'000;

}  // namespace

LedgerPublisher::LedgerPublisher(Host& host, auction::AuctionHouse& house,
                                 table_log::LogDatabase& database, std::function<bool()> is_owner)
    : host_(host),
      house_(house),
      database_(database),
      is_owner_(std::move(is_owner)),
      thread_(host.make_thread("log-ledgers", {.background = true})) {
    tasks_.add(run());
}

Task<> LedgerPublisher::run() {
    for (std::int64_t delay_ms = between_passes_ms;;) {
        co_await pause_ms(host_.loop(), delay_ms);
        const bool continues = co_await publish();
        delay_ms = continues ? 0 : between_passes_ms;
    }
}

std::optional<std::string> LedgerPublisher::take_changed() {
    std::string parties;
    std::size_t count = 0;
    const auto& sales = house_.live().book().sales().all();
    const auction::SalesWithLedgers in_memory = house_.ledgers().in_memory();
    for (auto entry = sales.lower_bound(progress_.sale); entry != sales.end(); ++entry) {
        const auction::Sale* const with_ledger = in_memory.find(entry->first);
        const auction::Sale& sale = with_ledger != nullptr ? *with_ledger : entry->second;
        const auction::Ledger& ledger = sale.ledger;
        const bool has_changed =
            std::max(ledger.changed_index, ledger.fees_index) > progress_.stored_index;
        if (sale.details.is_rehearsal || !has_changed) continue;
        if (sale.id != std::exchange(progress_.sale, sale.id)) progress_.party = {};
        if (with_ledger == nullptr) return count == 0 ? std::nullopt : std::optional(parties);
        for (auto party = ledger.parties.upper_bound(progress_.party);
             party != ledger.parties.end(); ++party) {
            if (count == limits::parties_published_at_once) return parties;
            progress_.party = party->first;
            if (ledger.last_change_of(party->first) <= progress_.stored_index) continue;
            JSONObject row(parties);
            append_invoice(row.begin("invoice"), sale, party->second, {});
            append_statement(row.begin("statement"), sale, party->second, {});
            ++count;
        }
    }
    return parties;
}

Task<bool> LedgerPublisher::publish() {
    if (!is_owner_()) {
        progress_ = {};
        co_return false;
    }
    const std::uint64_t index = house_.live().book().last_index();
    if (progress_.sale == 0) progress_.pass_index = index;
    std::optional<std::string> parties = take_changed();
    if (!parties) {
        const auto read_ledger = [this](const Completion<bool>& done) {
            house_.ledgers().read(progress_.sale, [done](const auction::SalesWithLedgers* sales) {
                done(sales != nullptr);
            });
        };
        const bool was_read = co_await task_from<bool>(read_ledger);
        // Skip a ledger that cannot be read, so that it does not hold up the ledgers of later
        // sales.
        if (!was_read) {
            progress_ = {progress_.stored_index, progress_.stored_index, progress_.sale + 1};
        }
        co_return true;
    }
    if (parties->empty()) {
        progress_ = {.stored_index = progress_.pass_index};
        co_return false;
    }
    auto store = [&database = database_, index, rows = std::move(*parties)] {
        database.store_ledgers(index, rows);
    };
    try {
        co_await run_on(*thread_, host_.loop(), std::move(store));
    } catch (const std::exception& error) {
        service_logger("log")->warn("invoices are not in the database yet: {}", error.what());
        progress_ = {};
        co_return false;
    }
    co_return true;
}

}  // namespace gavel
