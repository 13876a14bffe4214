// Any text as the signature of a webhook message, and as each response of Stripe.

#include <cstddef>
#include <cstdint>
#include <string>

#include "services/auction/book/command.h"
#include "services/auction/cards/stripe.h"
#include "services/auction/cards/stripe_signature.h"
#include "tests/fuzz/require.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    using namespace gavel;
    using namespace gavel::auction;
    using fuzz::require;
    const std::string text(reinterpret_cast<const char*>(data), size);
    require(!is_signed_by_stripe(text, text, "secret", 0), "no text is its own signature");

    const auto reply = [&text](const WebRequest&, const std::stop_token&) {
        return WebResponse{.status = text.starts_with(' ') ? 400 : 200, .body = text};
    };
    const StripeSettings settings{.call = reply};
    const Checkout fresh{{1, "#1", Money::units_per_whole, "/"}, {"EUR"}, "Gala"};
    Checkout opened = fresh;
    opened.session = "cs_1";
    Stripe stripe(settings, {});
    stripe.follow(fresh, {}, false, 0);
    stripe.follow(opened, {}, true, 0);
    for (const auto earlier : {Stripe::Earlier::none, Stripe::Earlier::unknown}) {
        stripe.follow({.units = 100, .key = "key"}, fresh.currency, earlier, 0);
    }
    Checkout saving = opened;
    saving.purpose = Checkout::Purpose::saving;
    stripe.follow(saving, {}, true, 0);
    saving.keep_card.emplace();
    stripe.follow(saving, {}, false, 0);
    stripe.delete_card("key", {1, "cs_1"});
    const SavedCard card{"key", "cs_1"};
    stripe.check_card(1, card, "2030-07");
    stripe.charge(fresh, {}, {"cus_1", "pm_1", "", Stripe::Earlier::none, 0, card});
    for (const char* const obstacle : {"", "restored"}) {
        stripe.charge(opened, {}, {"cus_1", "pm_1", obstacle});
    }
    stripe.list_cases(0);
    stripe.read_payer("cs_1");
    stripe.read_payer("pi_1");
    stripe.list_changes(0);
    Stripe::Report report = stripe.take_report();
    Stripe searcher(settings, {});
    searcher.search(0, 0);
    for (const Stripe::Listed& one : searcher.take_report().listed) {
        report.facts.emplace_back(one.fact).marks = one.marks.bill;
    }
    for (const CardFact& fact : report.facts) {
        require(decode(encode(fact, Command::current_rules_version)).action == Action(fact),
                "each fact fits the log");
        require(fact.kind != CardFact::Kind::paid || fact.units == fresh.start.balance_units,
                "only the right amount is a payment");
    }
    return 0;
}
