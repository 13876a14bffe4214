#include "services/auction/book/auction_book.h"
#include "services/auction/book/billing/cards/saving.h"
#include "services/auction/book/guests/in_sale.h"

// The part of AuctionBook that removes saved cards, and records consents to charges.
namespace gavel::auction {
namespace {

// The consent of a purchase takes effect only when its card is saved. It must not undo what the
// guest has decided since the purchase. Only the session of the purchase can raise it.
void revise_waiting_consents(CardTable& cards, const ConsentToCharges& later) {
    for (auto& [key, page] : cards.checkouts) {
        if (!page.keep_card || page.start.sale_id != later.sale_id ||
            account_named(page.start.party) != later.account) {
            continue;
        }
        KeepCard& keep = *page.keep_card;
        if (later.units < keep.units || later.credential == keep.credential) {
            keep.units = later.units;
        }
    }
}

}  // namespace

Outcome AuctionBook::decide(const RemoveCard& removal, const Command&) {
    accounts_.cards().retire(removal.account);
    end_consents(removal.account);
    return {.code = OutcomeCode::accepted};
}

// Any session of the account may lower or end a consent, except while a pending charge relies on
// it.
Outcome AuctionBook::decide(const ConsentToCharges& consent, const Command& command) {
    const auto outcome = [&consent](OutcomeCode code) {
        return Outcome{.code = code, .sale_id = consent.sale_id};
    };
    Sale* const sale = sales_.find_mutable(consent.sale_id);
    if (sale == nullptr) return outcome(OutcomeCode::no_such_sale);
    if (refuses_card(*sale, /*is_live=*/false, command.rules_version)) {
        return outcome(OutcomeCode::rehearsal);
    }
    if (!can_have_card(accounts_, consent.account)) return outcome(OutcomeCode::no_such_guest);
    if (!sale->details.currency.can_express({consent.units})) return outcome(OutcomeCode::too_fine);

    const std::int64_t before = agreed_units(*sale, accounts_, consent.account);
    const SavedCard* const card = accounts_.cards().find(consent.account);
    if (consent.units < before && sale->ledger.party({consent.account}).has_pending_charge()) {
        return outcome(OutcomeCode::charge_pending);
    }
    const bool is_trusted = card == nullptr || card->trusts(consent.credential, consent.is_proved);
    const std::int64_t agreed_us =
        command.rules_version >= Command::rules_with_card_states ? clock_.at(time_us_) : 0;
    if (consent.units == 0) {
        sale->card_consents.erase(consent.account);
    } else if (consent.units <= before) {
        CardConsent& lowered = sale->card_consents.at(consent.account);
        lowered.units = consent.units;
        if (is_trusted) lowered.time_us = agreed_us;
    } else if (is_trusted) {
        const bool is_for_any_card =
            consent.is_proved && (card == nullptr || !card->has_new_sign_in);
        std::uint64_t saver = is_for_any_card ? 0 : consent.credential;
        // A stranger may have saved this card, so the consent must not pass to the guest's own.
        if (card != nullptr && card->origin != 0) saver = card->credential;
        sale->card_consents[consent.account] = {consent.units, saver, agreed_us};
    } else {
        return outcome(OutcomeCode::desk_session);
    }
    revise_waiting_consents(billing_.cards(), consent);
    return outcome(OutcomeCode::accepted);
}

void AuctionBook::end_consents(AccountNumber account) {
    for (auto& [key, page] : billing_.cards().checkouts) {
        if (page.keep_card && account_named(page.start.party) == account) page.keep_card->units = 0;
    }
    for (const auto& [id, sale] : sales_.all()) {
        if (sale.card_consents.contains(account)) {
            sales_.find_mutable(id)->card_consents.erase(account);
        }
    }
}

}  // namespace gavel::auction
