#include "services/auction/api/payments/payment_list.h"

#include <algorithm>
#include <array>
#include <cstdint>
#include <map>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "common/base/text.h"
#include "common/http/invalid_field.h"
#include "services/auction/book/auction_book.h"
#include "services/contract/fields.h"
#include "services/contract/list_page.h"

namespace gavel::auction {
namespace {

enum class CardChannel : std::uint8_t { stripe, terminal };
constexpr std::array card_channel_names = {"stripe", "terminal"};

// True if Stripe processed the payment. The prefix of its id decides, so this also recognizes a
// payment that the desk has copied from Stripe by hand.
bool is_at_stripe(const Payment& payment) {
    constexpr std::array prefixes = {"pi_", "ch_", "cs_", "re_", "pyr_", "dp_", "du_"};
    return std::any_of(prefixes.begin(), prefixes.end(), [&payment](const char* prefix) {
        return payment.provider_id.starts_with(prefix);
    });
}

struct PaymentEntry {
    const Party* party = nullptr;
    const Payment* payment = nullptr;
    bool is_payout = false;
    const Payment* undone = nullptr;  // of an undo: the entry that it takes back

    Side side() const { return is_payout ? Side::consignor : Side::buyer; }
    // Nothing unless the method is `card`.
    std::optional<CardChannel> channel() const {
        if (payment->method != PaymentMethod::card) return std::nullopt;
        return is_at_stripe(*payment) ? CardChannel::stripe : CardChannel::terminal;
    }
    // The account that has entered it, or the holder of that account. "": nobody, as for a payment
    // that Stripe has reported. An undo corrects the cash box of the clerk who made the mistake.
    std::string clerk(const InvoiceContext& context) const {
        const std::string& by = (undone != nullptr ? undone : payment)->by;
        return context.is_known() ? context.book().accounts().holder_named(by) : by;
    }
};

struct PaymentSum {
    std::int64_t count = 0;
    SaleReport::Method money;

    void add(const PaymentEntry& entry) {
        ++count;
        if (entry.is_payout) {
            money.paid_out += entry.payment->units;
        } else {
            money.add_of_buyer(*entry.payment);
        }
    }
    void write(SaleObject& row) const {
        row.units("received", money.received);
        row.units("refunded", money.refunded);
        row.units("paid_out", money.paid_out);
        row.units("net", money.net());
    }
};

void add_payment_entries(std::vector<PaymentEntry>& all, const Party& party, bool are_payouts) {
    const Side side = are_payouts ? Side::consignor : Side::buyer;
    std::vector<const Payment*> undone;  // whose undos are still to come, the newest first
    for (const Payment& payment : party.entries(side)) {
        all.push_back({&party, &payment, are_payouts});
        if (payment.standing == Payment::Standing::undone) undone.insert(undone.begin(), &payment);
        if (payment.standing != Payment::Standing::undo) continue;
        // Before format 35, an undo took back the newest entry with its amount and method.
        const auto entry = std::ranges::find_if(undone, [&](const Payment* one) {
            const auto position = static_cast<std::size_t>(one - party.entries(side).data());
            if (payment.undoes != 0) return party.id_of_entry(side, position) == payment.undoes;
            return one->units == -payment.units && one->method == payment.method;
        });
        if (entry == undone.end()) continue;
        all.back().undone = *entry;
        undone.erase(entry);
    }
}

std::vector<PaymentEntry> payment_entries_of(const Sale& sale) {
    std::vector<PaymentEntry> all;
    for (const auto& [id, party] : sale.ledger.parties) {
        add_payment_entries(all, party, false);
        add_payment_entries(all, party, true);
    }
    return all;
}

void add_channel(SaleObject& row, std::optional<CardChannel> channel) {
    if (channel) row.text("channel", card_channel_names.at(static_cast<std::size_t>(*channel)));
}

// A deleted account may keep a name for its own invoices, which is not shown here.
void add_clerk(SaleObject& row, const std::string& clerk, const InvoiceContext& context) {
    const Account* const account =
        context.is_known() ? context.book().accounts().find(account_named(clerk)) : nullptr;
    const bool has_name = account != nullptr && account->state != AccountState::deleted;
    row.text_or_null("by", clerk);
    row.text_or_null(
        "by_name", has_name ? text_member(context.person_behind({clerk}), "name") : std::string());
}

// Searches the charges of all of the buyer's accounts, because a merge moves the payment to the
// holder but leaves its charge with the merged account.
bool is_from_saved_card(const Sale& sale, const Party& buyer, const std::string& payment,
                        const AccountTable& accounts) {
    for (const AccountNumber number : accounts.numbers_of(account_named(buyer.bidder))) {
        for (const CardCharge& charge : sale.ledger.party({number}).charges) {
            if (!payment.empty() && charge.payment == payment) return true;
        }
    }
    return false;
}

// `add_more(row, entry)` adds the members that only one of the two lists has.
Response answer_with_payments(const JSONRequest& request, const Sale& sale,
                              const InvoiceContext& context, const char* name,
                              std::vector<PaymentEntry> all, const auto& add_more) {
    const CardTable& cards = context.book().billing().cards();
    std::stable_sort(all.begin(), all.end(), [](const PaymentEntry& a, const PaymentEntry& b) {
        return a.payment->time_us < b.payment->time_us;
    });
    ListPage page(request);
    // The buyer is not part of the key, because a merge moves payments to the holder.
    all = page.select(std::move(all), [](const PaymentEntry& entry) {
        return list_key(entry.payment->time_us, entry.payment->provider_id);
    });
    std::map<std::string, std::string> sources;  // maps a refund or dispute to its payment
    for (const CardCase& one : cards.cases_of(sale.id)) {
        if (!one.id.empty()) sources[one.id] = one.payment;
    }
    std::string out;
    {
        SaleObject list(out, sale);
        list.text("currency", sale.details.currency.code);
        list.list(name, all, [&](SaleObject& row, const PaymentEntry& entry) {
            const Party& party = *entry.party;
            const Payment& payment = *entry.payment;
            const std::string& id = payment.provider_id;
            row.standing(party, entry.side(), payment);
            row.time("time", payment.time_us);
            row.units("amount", entry.is_payout ? -payment.units : payment.units);
            add_channel(row, entry.channel());
            row.text_or_null("provider_id", id);
            const auto source = sources.find(id.substr(0, id.find(':')));
            if (source != sources.end()) row.text("payment", source->second);
            if (is_from_saved_card(sale, party, id, context.book().accounts())) {
                row.flag("saved_card", true);
            }
            if (cards.is_test(id)) row.flag("test", true);
            row.party(party);
            row.text_or_null("paddle", context.paddle_of(sale, party));
            row.text_or_null("name", text_member(context.person_behind(party), "name"));
            add_more(row, entry);
        });
    }
    return page.answer(std::move(out));
}

template <class Code>
std::optional<Code> read_code_query(const JSONRequest& request, const char* name,
                                    const auto& names) {
    const auto text = request.query(name);
    if (!text) return std::nullopt;
    const nlohmann::json value = std::string(*text);
    return read_code<Code>(Field{value, name}, names);
}

std::optional<std::string> read_clerk_query(const JSONRequest& request,
                                            const AccountTable& accounts) {
    const auto text = request.query("by");
    if (!text) return std::nullopt;
    if (*text == "none") return std::string();
    const auto number = parse_number<AccountNumber>(*text);
    if (!number) throw invalid_field("by", "by must be the number of an account, or none");
    return accounts.holder_named(name_of_account(*number));
}

}  // namespace

void add_payment_sums(SaleObject& report, const Sale& sale, const InvoiceContext& context) {
    // With the account's number, so that #9 comes before #10.
    using Key = std::tuple<PaymentMethod, std::optional<CardChannel>, AccountNumber, std::string>;
    std::map<CardChannel, PaymentSum> channels{{CardChannel::stripe, {}},
                                               {CardChannel::terminal, {}}};
    std::map<Key, PaymentSum> clerks;
    for (const PaymentEntry& entry : payment_entries_of(sale)) {
        const std::optional<CardChannel> channel = entry.channel();
        const std::string clerk = entry.clerk(context);
        if (channel) channels[*channel].add(entry);
        clerks[Key(entry.payment->method, channel, account_named(clerk), clerk)].add(entry);
    }
    report.list("card_channels", channels, [](SaleObject& row, const auto& sum) {
        add_channel(row, sum.first);
        sum.second.write(row);
    });
    report.list("clerks", clerks, [&context](SaleObject& row, const auto& sum) {
        row.text("method", payment_methods.at(static_cast<std::size_t>(std::get<0>(sum.first))));
        add_channel(row, std::get<1>(sum.first));
        add_clerk(row, std::get<3>(sum.first), context);
        row.number("count", sum.second.count);
        sum.second.write(row);
    });
}

Response list_of_payments(const JSONRequest& request, const Sale& sale,
                          const InvoiceContext& context) {
    const auto method = read_code_query<PaymentMethod>(request, "method", payment_methods);
    const auto channel = read_code_query<CardChannel>(request, "channel", card_channel_names);
    const auto clerk = read_clerk_query(request, context.book().accounts());
    std::vector<PaymentEntry> all = payment_entries_of(sale);
    std::erase_if(all, [&](const PaymentEntry& entry) {
        return (method && entry.payment->method != *method) ||
               (channel && entry.channel() != channel) || (clerk && entry.clerk(context) != *clerk);
    });
    const auto add_more = [&context](SaleObject& row, const PaymentEntry& entry) {
        const Payment& payment = *entry.payment;
        row.text("kind", payment.kind(entry.side()));
        row.text("method", payment_methods.at(static_cast<std::size_t>(payment.method)));
        if (!payment.received_on.empty()) row.text("received_on", payment.received_on);
        add_clerk(row, entry.clerk(context), context);
    };
    return answer_with_payments(request, sale, context, "payments", std::move(all), add_more);
}

Response list_of_card_payments(const JSONRequest& request, const Sale& sale,
                               const InvoiceContext& context) {
    std::vector<PaymentEntry> all = payment_entries_of(sale);
    std::erase_if(all,
                  [](const PaymentEntry& entry) { return entry.is_payout || !entry.channel(); });
    return answer_with_payments(request, sale, context, "card_payments", std::move(all),
                                [](SaleObject&, const PaymentEntry&) {});
}

}  // namespace gavel::auction
