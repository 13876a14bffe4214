#include "tests/simulation/server/findings.h"

#include <algorithm>
#include <iterator>
#include <stdexcept>

namespace gavel::server_simulation {

const char* name_of(Check check) {
    constexpr const char* names[] = {"starts",
                                     "no_internal_error",
                                     "answered",
                                     "answered_in_time",
                                     "writes_take_effect",
                                     "refusals_are_final",
                                     "first_outcome",
                                     "conditions_hold",
                                     "real_time_order",
                                     "equal_books",
                                     "records_are_whole",
                                     "ends_on_time",
                                     "streams_are_complete",
                                     "receipts_verify",
                                     "history_is_complete",
                                     "one_notice",
                                     "pauses_hold",
                                     "limits_hold",
                                     "accounts_are_kept",
                                     "one_account_for_address",
                                     "people_are_kept",
                                     "erased_are_gone",
                                     "wins_are_mailed",
                                     "sales_add_up",
                                     "guests_are_kept",
                                     "seats_add_up",
                                     "invoices_add_up",
                                     "numbers_have_no_gaps",
                                     "payments_are_kept",
                                     "charges_are_agreed",
                                     "receipts_are_covered",
                                     "gifts_stay",
                                     "one_lot_on_block",
                                     "winners_offered_price",
                                     "secrets_wait",
                                     "progress",
                                     "membership_changes",
                                     "members_stay",
                                     "ids_are_unique",
                                     "restores_wait",
                                     "vetoes_hold",
                                     "decisions_arrive",
                                     "deterministic"};
    static_assert(std::size(names) == static_cast<std::size_t>(Check::count_));
    return names[static_cast<int>(check)];
}

namespace {

constexpr std::string_view bug_names[] = {
    "none",
    "lost_answer",
    "ignored_syncs",
    "refused_but_applied",
    "changed_key",
    "dropped_condition",
    "fast_clock",
    "lost_event",
    "repeated_event",
    "wrong_receipt",
    "unreachable_gateways",
    "dropped_suspension",
    "dropped_revocation",
    "forgotten_limit",
    "waits_for_lost_entry",
    "stamps_by_wall_clock",
    "outages_end_lots",
    "steps_end_lots",
    "condition_before_key",
    "pending_outlives_deadline",
    "suspensions_come_late",
    "wins_are_free",
    "snapshots_lack_credentials",
    "snapshots_lack_images",
    "records_lack_donors",
    "winners_keep_debts",
    "keys_on_disk_are_new",
    "batches_ignore_addresses",
    "records_stay_in_memory",
    "deleted_keep_records",
    "mails_get_one_attempt",
    "invoices_keep_lost_lots",
    "stocks_are_oversold",
    "halls_are_oversold",
    "empty_invoices_take_numbers",
    "payments_replace_earlier",
    "late_cards_are_dropped",
    "refunds_lack_keys",
    "charges_overlap",
    "consents_forget_charges",
    "cash_ignores_charges",
    "charges_leave_pages_open",
    "late_orders_are_oversold",
    "blocks_hold_two_lots",
    "stale_acts_count",
    "receipts_are_never_corrected",
    "corrections_join_givers",
    "corrections_redate_gifts",
    "hammers_open_secrets",
    "needs_every_participant",
    "edits_need_no_vote",
    "abort_is_sent_once",
    "woken_tries_count",
    "change_without_majority",
    "forgets_acknowledged",
    "promotes_in_order",
    "runs_on_removed",
    "refuses_new_leaders",
    "uncalled_leader_stays",
    "restores_share_generation",
    "waiting_lots_end",
    "receipts_ignore_restores",
    "reads_after_lost_answer",
    "trusts_conflicts",
    "extends_batches",
    "trusts_reads",
};
static_assert(std::size(bug_names) == static_cast<std::size_t>(PlantedBug::count_));

}  // namespace

PlantedBug bug_named(std::string_view name) {
    if (name.empty()) return PlantedBug::none;
    const auto* const found = std::ranges::find(bug_names, name);
    if (found == std::end(bug_names)) {
        throw std::invalid_argument("there is no planted bug " + std::string(name));
    }
    return static_cast<PlantedBug>(found - std::begin(bug_names));
}

bool needs_accounts(PlantedBug bug) {
    using Bug = PlantedBug;
    return bug == Bug::dropped_suspension || bug == Bug::dropped_revocation ||
           bug == Bug::forgotten_limit || bug == Bug::suspensions_come_late ||
           bug == Bug::wins_are_free || bug == Bug::snapshots_lack_credentials ||
           (bug >= Bug::batches_ignore_addresses && bug <= Bug::mails_get_one_attempt);
}

bool needs_coordinators(PlantedBug bug) {
    return bug == PlantedBug::pending_outlives_deadline || needs_added_participant(bug) ||
           bug == PlantedBug::needs_every_participant;
}

bool needs_added_participant(PlantedBug bug) {
    return bug == PlantedBug::edits_need_no_vote || bug == PlantedBug::abort_is_sent_once ||
           bug == PlantedBug::woken_tries_count;
}

bool needs_restores(PlantedBug bug) {
    return bug >= PlantedBug::restores_share_generation &&
           bug <= PlantedBug::receipts_ignore_restores;
}

bool needs_sales(PlantedBug bug) {
    if (needs_restores(bug) || needs_saleroom(bug)) return true;
    return bug >= PlantedBug::invoices_keep_lost_lots &&
           bug <= PlantedBug::late_orders_are_oversold;
}

bool needs_cards(PlantedBug bug) {
    return bug == PlantedBug::late_cards_are_dropped || bug == PlantedBug::refunds_lack_keys ||
           needs_saved_cards(bug);
}

bool needs_saved_cards(PlantedBug bug) {
    return bug >= PlantedBug::charges_overlap && bug <= PlantedBug::late_orders_are_oversold;
}

bool needs_saleroom(PlantedBug bug) {
    return bug >= PlantedBug::blocks_hold_two_lots && bug <= PlantedBug::hammers_open_secrets;
}

bool needs_database(PlantedBug bug) {
    return bug >= PlantedBug::reads_after_lost_answer && bug <= PlantedBug::trusts_reads;
}

bool breaks(PlantedBug bug, Check check) {
    switch (bug) {
        case PlantedBug::none:
        case PlantedBug::count_: return false;
        case PlantedBug::lost_answer: return check == Check::answered;
        case PlantedBug::ignored_syncs:
            return check == Check::writes_take_effect || check == Check::starts ||
                   check == Check::equal_books || check == Check::real_time_order;
        case PlantedBug::refused_but_applied: return check == Check::refusals_are_final;
        case PlantedBug::changed_key:
        case PlantedBug::keys_on_disk_are_new:
            return check == Check::writes_take_effect || check == Check::first_outcome ||
                   check == Check::refusals_are_final;
        case PlantedBug::dropped_condition: return check == Check::conditions_hold;
        case PlantedBug::fast_clock: return check == Check::ends_on_time;
        case PlantedBug::lost_event:
        case PlantedBug::repeated_event: return check == Check::streams_are_complete;
        case PlantedBug::wrong_receipt: return check == Check::receipts_verify;
        case PlantedBug::unreachable_gateways: return check == Check::progress;
        case PlantedBug::dropped_suspension: return check == Check::pauses_hold;
        case PlantedBug::dropped_revocation:
            return check == Check::pauses_hold || check == Check::accounts_are_kept;
        case PlantedBug::forgotten_limit: return check == Check::limits_hold;
        case PlantedBug::outages_end_lots:
        case PlantedBug::steps_end_lots:
        case PlantedBug::stamps_by_wall_clock: return check == Check::ends_on_time;
        case PlantedBug::condition_before_key:
            return check == Check::first_outcome || check == Check::refusals_are_final;
        case PlantedBug::pending_outlives_deadline: return check == Check::progress;
        case PlantedBug::waits_for_lost_entry: return check == Check::answered_in_time;
        case PlantedBug::suspensions_come_late: return check == Check::pauses_hold;
        case PlantedBug::wins_are_free:
            return check == Check::limits_hold || check == Check::accounts_are_kept;
        case PlantedBug::snapshots_lack_credentials:
            return check == Check::accounts_are_kept || check == Check::equal_books ||
                   check == Check::progress;
        case PlantedBug::snapshots_lack_images: return check == Check::equal_books;
        case PlantedBug::records_lack_donors: return check == Check::records_are_whole;
        case PlantedBug::winners_keep_debts:
            return check == Check::accounts_are_kept || check == Check::limits_hold;
        case PlantedBug::batches_ignore_addresses: return check == Check::one_account_for_address;
        case PlantedBug::records_stay_in_memory: return check == Check::people_are_kept;
        case PlantedBug::deleted_keep_records: return check == Check::erased_are_gone;
        case PlantedBug::mails_get_one_attempt: return check == Check::wins_are_mailed;
        case PlantedBug::charges_overlap:
        case PlantedBug::consents_forget_charges:
        case PlantedBug::cash_ignores_charges:
        case PlantedBug::charges_leave_pages_open: return check == Check::charges_are_agreed;
        case PlantedBug::late_orders_are_oversold:
        case PlantedBug::stocks_are_oversold:
        case PlantedBug::invoices_keep_lost_lots: return check == Check::invoices_add_up;
        case PlantedBug::halls_are_oversold: return check == Check::seats_add_up;
        case PlantedBug::empty_invoices_take_numbers: return check == Check::numbers_have_no_gaps;
        case PlantedBug::late_cards_are_dropped:
        case PlantedBug::refunds_lack_keys:
        case PlantedBug::payments_replace_earlier: return check == Check::payments_are_kept;
        case PlantedBug::blocks_hold_two_lots: return check == Check::one_lot_on_block;
        case PlantedBug::stale_acts_count: return check == Check::winners_offered_price;
        case PlantedBug::receipts_are_never_corrected: return check == Check::receipts_are_covered;
        case PlantedBug::corrections_join_givers:
        case PlantedBug::corrections_redate_gifts: return check == Check::gifts_stay;
        case PlantedBug::hammers_open_secrets: return check == Check::secrets_wait;
        case PlantedBug::change_without_majority:
        case PlantedBug::uncalled_leader_stays:
        case PlantedBug::needs_every_participant: return check == Check::progress;
        case PlantedBug::edits_need_no_vote: return check == Check::vetoes_hold;
        case PlantedBug::woken_tries_count: return check == Check::refusals_are_final;
        case PlantedBug::abort_is_sent_once: return check == Check::decisions_arrive;
        case PlantedBug::forgets_acknowledged:
        case PlantedBug::promotes_in_order:
        case PlantedBug::runs_on_removed: return check == Check::membership_changes;
        case PlantedBug::refuses_new_leaders: return check == Check::members_stay;
        case PlantedBug::restores_share_generation: return check == Check::ids_are_unique;
        case PlantedBug::waiting_lots_end:
        case PlantedBug::receipts_ignore_restores: return check == Check::restores_wait;
        case PlantedBug::reads_after_lost_answer:
        case PlantedBug::trusts_conflicts:
        case PlantedBug::extends_batches:
        case PlantedBug::trusts_reads:
            return check == Check::writes_take_effect || check == Check::refusals_are_final ||
                   check == Check::equal_books || check == Check::real_time_order ||
                   check == Check::first_outcome || check == Check::starts;
    }
    return false;
}

}  // namespace gavel::server_simulation
