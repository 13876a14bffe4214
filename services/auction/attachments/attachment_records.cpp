#include <utility>

#include "common/logging/logging.h"
#include "services/auction/attachments/attachments.h"
#include "services/contract/limits.h"

// The part of Attachments that keeps exactly those records that the book refers to.
namespace gavel::auction {
namespace {

// How long to wait before fetching a missing record. The leader's copy usually arrives just before
// the log entry, and is still being written to disk when the entry is applied.
constexpr std::int64_t fetch_delay_ms = 50;
constexpr std::int64_t fetch_again_ms = 500;

}  // namespace

void Attachments::on_records(std::function<void(AccountNumber)> arrived,
                             std::function<void()> settled) {
    on_arrival_ = std::move(arrived);
    on_settled_ = std::move(settled);
}

void Attachments::settle() {
    on_settled_();
    if (on_setup_) on_setup_();
}

std::optional<SetupState> Attachments::setup_state() const {
    if (!has_compared_) return std::nullopt;
    return SetupState{.setup = book().accounts().setup(),
                      .sealed = std::string(sealed_secrets_in(record_of(house_account))),
                      .awaits_sealed = lacks_record_of(house_account),
                      .is_durable = is_durable_};
}

std::string_view Attachments::record_of(AccountNumber account) const {
    if (account >= named_.size()) return {};
    const auto* const found = disk_.records().find(book().accounts().find(account)->record);
    return found == nullptr ? std::string_view() : found->bytes();
}

bool Attachments::lacks_record_of(AccountNumber account) const {
    if (!has_compared_) return true;
    if (account >= named_.size()) return false;
    const Digest& record = book().accounts().find(account)->record;
    return missing_records_.contains(record) && !lost_.contains(record);
}

bool Attachments::is_named(const Digest& record) const {
    const auto* const here = disk_.records().find(record);
    return here != nullptr ? here->is_named() : missing_records_.contains(record);
}

// Examines every account, which takes about a millisecond for 100,000 accounts.
void Attachments::compare_records() {
    const AccountTable& accounts = book().accounts();
    if (!std::exchange(has_compared_, true)) {
        disk_.records().each([this](const Digest& sha256, std::string_view bytes) {
            unnamed_.emplace(sha256, version_of_record(bytes));
        });
    }
    people_version_ = accounts.people_version();
    named_.resize(accounts.last() + 1);
    auto named = named_.begin();
    for (AccountNumber number = house_account; number <= accounts.last(); ++number, ++named) {
        const Account& account = *accounts.find(number);
        const ShortHash before = std::exchange(*named, short_hash_of(account.record));
        if (before == *named) continue;
        if (before != 0) give_up_record(before);
        if (!account.has_record()) continue;
        unnamed_.erase(account.record);
        if (const auto* const here = disk_.records().find(account.record)) {
            here->set_named();
            on_arrival_(number);
        } else {
            missing_records_.emplace(account.record, number);
        }
    }
    erase_unnamed_records();
    if (awaits_records()) fetch_records_after_ms(fetch_delay_ms);
    settle();
}

// Marks a replaced record for erasure. If several records share its short hash, those that the book
// still refers to are kept.
void Attachments::give_up_record(ShortHash replaced) {
    std::vector<Digest> alike = disk_.records().hashes_with(replaced);
    for (auto missing = missing_records_.lower_bound(first_hash_with(replaced));
         missing != missing_records_.end() && short_hash_of(missing->first) == replaced;
         ++missing) {
        alike.push_back(missing->first);
    }
    if (alike.size() > 1) {
        const AccountTable& accounts = book().accounts();
        for (AccountNumber number = house_account; number <= accounts.last(); ++number) {
            std::erase(alike, accounts.find(number)->record);
        }
    }
    for (const Digest& sha256 : alike) {
        unnamed_.emplace(sha256, 0);
        missing_records_.erase(sha256);
        lost_.erase(sha256);
    }
}

// Called after these records have been stored on this node's disk.
void Attachments::take_records(const std::vector<Attachment>& records) {
    if (!has_compared_) return;
    for (const Attachment& record : records) {
        const auto* const here = disk_.records().find(record.sha256);
        if (here == nullptr) continue;  // erased in the meantime
        if (const auto missing = missing_records_.extract(record.sha256)) {
            lost_.erase(record.sha256);
            here->set_named();
            on_arrival_(missing.mapped());
        } else if (!is_named(record.sha256)) {
            unnamed_.emplace(record.sha256, version_of_record(*record.bytes));
        }
    }
    erase_unnamed_records();
    settle();
}

void Attachments::erase_unnamed_records() {
    std::vector<Digest> erased;
    for (const auto& [sha256, version] : unnamed_) {
        if (version <= people_version_) erased.push_back(sha256);
    }
    for (const Digest& sha256 : erased) {
        unnamed_.erase(sha256);
        disk_.erase_record(sha256);
    }
    tasks_.add(remove_rows(std::move(erased)));
}

void Attachments::fetch_records_after_ms(std::int64_t delay_ms) {
    if (!std::exchange(is_fetching_records_, true)) tasks_.add(fetch_records(delay_ms));
}

// Fetches the missing records in batches, in the order of their hashes.
Task<> Attachments::fetch_records(std::int64_t delay_ms) {
    co_await pause_ms(loop(), delay_ms);
    std::vector<Digest> batch = missing_records_after({});
    while (!batch.empty()) {
        const OtherCopies::Fetched fetched =
            co_await others_.fetch(OtherCopies::Kind::records, batch);
        const bool is_stored = co_await add_copy(fetched.found);
        if (is_stored && fetched.is_final) note_lost(batch);
        batch = missing_records_after(batch.back());
    }
    is_fetching_records_ = false;
    has_asked_for_records_ = true;
    if (awaits_records()) fetch_records_after_ms(fetch_again_ms);
    settle();
}

std::vector<Digest> Attachments::missing_records_after(const Digest& after) const {
    std::vector<Digest> hashes;
    for (auto next = missing_records_.upper_bound(after);
         next != missing_records_.end() && hashes.size() < limits::max_changed_people; ++next) {
        hashes.push_back(next->first);
    }
    return hashes;
}

// Every place has answered, so those of these records that are still missing are lost.
void Attachments::note_lost(const std::vector<Digest>& asked_for) {
    const std::size_t before = lost_records();
    for (const Digest& sha256 : asked_for) {
        if (missing_records_.contains(sha256)) lost_.insert(sha256);
    }
    // Only the log's owner reports a loss, because a follower may be asking for a record that a
    // later entry has already replaced.
    if (lost_records() > before && house_.is_caught_up_owner()) {
        service_logger("auction_service")
            ->error(
                "no node has the names and addresses of {} accounts: people.db is damaged or "
                "was lost; put the file back, or restore a backup",
                lost_records());
    }
}

}  // namespace gavel::auction
