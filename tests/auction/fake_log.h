#pragma once

#include <cstdint>
#include <stdexcept>
#include <string>
#include <utility>
#include <vector>

#include "common/log/command_log.h"

namespace gavel::auction {

// A log whose owner, epoch and disk the test controls. apply() applies the appended entries.
class FakeLog : public CommandLog {
  public:
    void attach(StateMachine& reader) { reader_ = &reader; }
    void start(StateMachine& reader) {
        attach(reader);
        own(1);
    }

    bool is_owner() const override { return owner_; }
    AppendError append_error() const override { return refusal_; }
    std::uint64_t epoch() const override { return epoch_; }
    bool is_only_copy() const override { return false; }
    Appended append(std::string record) override {
        if (refusal_ != AppendError::none) return {refusal_, 0, 0};
        records.push_back(record);
        appended_.push_back({++last_index_, epoch_, Payload(std::move(record))});
        return {AppendError::none, last_index_, epoch_};
    }
    void confirm(std::function<void(bool)> done) override { done(owner_ && !is_cut_off); }
    void read(std::uint64_t, std::uint64_t, const Visit&) const override {
        throw std::runtime_error("nothing is stored");
    }
    std::optional<Snapshot> read_snapshot() const override { return std::nullopt; }

    bool busy() const { return !appended_.empty(); }
    // The appended entries are durable now.
    void apply() { reader_->apply(std::exchange(appended_, {})); }
    // Another owner replaces the entries that were appended here by its own, which has no record.
    void replace_by_other(std::uint64_t epoch) {
        owner_ = false;
        epoch_ = epoch;
        refusal_ = AppendError::not_owner;
        reader_->owner_changed();
        const std::uint64_t index = last_index_ - appended_.size() + 1;
        appended_ = {{index, epoch, Payload()}};
        last_index_ = index;
    }
    void lose_ownership() {
        owner_ = false;
        refusal_ = AppendError::not_owner;
        reader_->owner_changed();
    }
    // The log was out of reach, and nobody else has owned it.
    void continue_ownership() {
        owner_ = true;
        refusal_ = AppendError::none;
        reader_->owner_changed();
    }
    // Begins an epoch with an entry of the log's own.
    void own(std::uint64_t epoch) {
        owner_ = true;
        epoch_ = epoch;
        refusal_ = AppendError::none;
        reader_->owner_changed();
        appended_.push_back({++last_index_, epoch_, Payload()});
    }
    // The disk has no room for the appended entries.
    void withdraw() {
        const std::uint64_t first = appended_.front().index;
        appended_.clear();
        last_index_ = first - 1;
        reader_->withdrawn(first);
    }
    // The reader has missed so much that it gets a snapshot.
    void restore(std::uint64_t index, const std::string& state) {
        appended_.clear();
        last_index_ = index;
        reader_->restore(index, state);
    }
    void refuse(AppendError refusal) { refusal_ = refusal; }

    std::vector<std::string> records;  // all that were appended
    bool is_cut_off = false;           // from its majority, which the owner does not know yet

  private:
    StateMachine* reader_ = nullptr;
    bool owner_ = false;
    std::uint64_t epoch_ = 0;
    AppendError refusal_ = AppendError::not_owner;
    std::uint64_t last_index_ = 0;
    std::vector<LogEntry> appended_;
};

}  // namespace gavel::auction
