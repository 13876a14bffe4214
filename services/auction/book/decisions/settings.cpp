#include "services/auction/book/auction_book.h"

// The part of AuctionBook that changes the whole house: its settings, keys and removed images.
namespace gavel::auction {

Outcome AuctionBook::decide(const SetSetting& change, const Command&) {
    const bool applied = settings_.apply(change, last_index_);
    return {.code = applied ? OutcomeCode::accepted : OutcomeCode::ignored};
}

// If the book had no key, apply() has already added this command's secret as the first key.
Outcome AuctionBook::decide(const AddReceiptKey& key, const Command& command) {
    if (command.key_secret.empty()) return {.code = OutcomeCode::ignored};
    if (key.replaces && receipt_keys_.back().index() != last_index_) {
        if (receipt_keys_.size() >= limits::max_receipt_keys) return {.code = OutcomeCode::ignored};
        add_receipt_key(command);
    }
    return {.code = OutcomeCode::accepted};
}

Outcome AuctionBook::decide(const NoteRequest& request, const Command&) {
    return {.code = OutcomeCode::noted, .note = request.note};
}

void AuctionBook::add_receipt_key(const Command& command) {
    if (command.key_secret.empty()) return;
    receipt_keys_.emplace_back(command.key_secret, last_index_, clock_.at(time_us_));
}

Outcome AuctionBook::decide(const RemoveImage& removal, const Command&) {
    const bool is_known = removed_images_.contains(removal.sha256);
    if (!is_known && removed_images_.size() >= limits::max_removed_images) {
        return {.code = OutcomeCode::ignored};
    }
    removed_images_.emplace(removal.sha256, last_index_);
    return {};
}

}  // namespace gavel::auction
