#include "services/auction/api/gifts/gift_json.h"

#include <algorithm>
#include <functional>
#include <nlohmann/json.hpp>
#include <utility>
#include <vector>

#include "common/zones/time_zone.h"
#include "services/auction/api/sales/sale_object.h"
#include "services/auction/api/settings/house_profile.h"
#include "services/auction/book/auction_book.h"
#include "services/auction/book/sums/gift_dates.h"
#include "services/auction/book/sums/gifts.h"
#include "services/contract/person.h"

namespace gavel::auction {
namespace {

// Writes the gift receipts of one buyer. A ledger may not store receipts yet if it is in the
// archive. In that case, the receipt of a settled invoice is computed on demand, with the current
// names.
class GiftReceiptWriter {
  public:
    GiftReceiptWriter(const Sale& sale, const Party& buyer, const InvoiceContext& context)
        : sale_(sale), buyer_(buyer), around_(context) {
        if (sale.ledger.issues_receipts) return;
        if (auto only = unnumbered_receipt(sale, buyer)) unstored_.push_back(std::move(*only));
    }

    const std::vector<GiftReceipt>& all() const {
        return sale_.ledger.issues_receipts ? buyer_.receipts : unstored_;
    }

    void write(SaleObject& out, const GiftReceipt& receipt) const {
        const nlohmann::json issuer = issuer_of(receipt);
        identify(out, receipt, issuer);
        out.time("issued_at", receipt.time_us);
        write_relations(out, receipt);
        write_parties(out, receipt, issuer);
        write_gifts(out, receipt, issuer);
    }

    // Writes one summary of all of the buyer's gifts. It uses the names on the newest receipt in
    // force, and shows a number only if exactly one receipt is in force.
    void write_summary(SaleObject& out) const {
        GiftReceipt sum{.gifts = {},
                        .bidder = buyer_.bidder,
                        .people_version = INT64_MAX,
                        .sale_name = sale_.details.name,
                        .time_zone = sale_.details.time_zone};
        std::vector<const GiftReceipt*> in_force;
        for (const GiftReceipt& receipt : all()) {
            if (receipt.is_in_force()) in_force.push_back(&receipt);
        }
        if (!in_force.empty()) sum = *in_force.back();
        const nlohmann::json issuer = in_force.empty() ? present_profile() : issuer_of(sum);
        if (in_force.size() != 1) sum.number = 0;
        const GiftDates dates(sale_, buyer_, 0, sale_.ledger.issues_receipts);
        sum.time_us = dates.settled_us();
        sum.gifts = gifts_of(sale_, buyer_);
        for (GiftLine& line : sum.gifts.lines) {
            line.time_us = certified_time_of(line, all(), buyer_.waiting_receipts)
                               .value_or(dates.time_of(line));
        }
        identify(out, sum, issuer);
        write_relations(out, sum);
        write_parties(out, sum, issuer);
        write_gifts(out, sum, issuer);
        out.units("paid", sum_of(buyer_.payments));
        out.list("receipts", in_force, [this](SaleObject& one, const GiftReceipt* receipt) {
            identify(one, *receipt, issuer_of(*receipt));
        });
    }

  private:
    static std::string day_of(std::int64_t time_us, const GiftReceipt& receipt,
                              const nlohmann::json& issuer) {
        const std::string zone =
            receipt.time_zone.empty() ? text_member(issuer, "time_zone") : receipt.time_zone;
        return time_us == 0 ? "" : local_time_text(time_us / 1'000'000, zone, "%Y-%m-%d");
    }

    nlohmann::json present_profile() const {
        return around_.is_known() ? parse_json(profile_in(around_.book().settings()))
                                  : nlohmann::json::object();
    }

    nlohmann::json issuer_of(const GiftReceipt& receipt) const {
        if (!sale_.ledger.issues_receipts) return present_profile();
        nlohmann::json profile = try_parse_json(sale_.ledger.profiles.at(receipt.profile));
        return profile.is_object() ? profile : nlohmann::json::object();
    }

    // Before format 22, a merge did not keep the merged account's name for its receipts. If that
    // name is missing, the holder's name is used.
    nlohmann::json addressee_of(const GiftReceipt& receipt) const {
        const Party named{receipt.bidder};
        nlohmann::json addressee = addressee_at(
            person_in_sale(around_.person_behind(named), sale_.id), receipt.people_version);
        const AccountNumber holder = around_.merged_into(named);
        if (holder == 0 || !text_member(addressee, "name").empty()) return addressee;
        return addressee_at(around_.person_behind({name_of_account(holder)}),
                            receipt.people_version);
    }

    static std::string receipt_number(const SaleObject& out, std::uint64_t number) {
        return number == 0 ? "" : out.number_text("G", number);
    }

    static void identify(SaleObject& out, const GiftReceipt& receipt,
                         const nlohmann::json& issuer) {
        out.text_or_null("number", receipt_number(out, receipt.number));
        out.text_or_null("date", day_of(receipt.time_us, receipt, issuer));
    }

    void write_relations(SaleObject& out, const GiftReceipt& receipt) const {
        std::vector<const GiftReceipt*> replaced;
        for (const GiftReceipt& earlier : all()) {
            if (receipt.number != 0 && earlier.replaced_by == receipt.number) {
                replaced.push_back(&earlier);
            }
        }
        out.list("replaces", replaced, [this](SaleObject& one, const GiftReceipt* earlier) {
            identify(one, *earlier, issuer_of(*earlier));
        });
        out.text_or_null("replaced_by", receipt_number(out, receipt.replaced_by));
    }

    void write_parties(SaleObject& out, const GiftReceipt& receipt,
                       const nlohmann::json& issuer) const {
        out.text("sale_id", std::to_string(sale_.id));
        out.text("sale_name", receipt.sale_name);
        out.text("currency", sale_.details.currency.code);
        out.flag("rehearsal", sale_.details.is_rehearsal);
        out.party(buyer_);
        out.addressee(addressee_of(receipt));
        SaleObject(out.begin("house"), sale_).addressee(issuer);
        out.text_or_null("text", text_member(issuer, "gift_receipt_text"));
    }

    static void write_gifts(SaleObject& out, const GiftReceipt& receipt,
                            const nlohmann::json& issuer) {
        const std::vector<GiftLine>& lines = receipt.gifts.lines;
        out.list("lines", lines, [&](SaleObject& row, const GiftLine& line) {
            row.text("kind", line_kinds.at(static_cast<std::size_t>(line.kind)));
            if (is_of_lot(line.kind)) {
                row.lot(line.id, {line.lot_number, line.text});
            } else if (!line.text.empty()) {
                row.text("text", line.text);
            }
            row.text_or_null("date", day_of(line.time_us, receipt, issuer));
            row.units("amount", line.units);
            line.value ? row.units("value", *line.value) : row.text_or_null("value", "");
            row.units("gift", line.gift);
        });
        out.flag("goods_or_services",
                 std::any_of(lines.begin(), lines.end(), std::mem_fn(&GiftLine::is_for_goods)));
        Units amount = -receipt.gifts.discount;
        for (const GiftLine& line : lines) amount += line.units;
        out.units("amount", amount);
        out.units("discount", receipt.gifts.discount);
        out.units("gift", receipt.gifts.gift());
    }

    const Sale& sale_;
    const Party& buyer_;
    const InvoiceContext& around_;
    std::vector<GiftReceipt> unstored_;
};

}  // namespace

void add_gift_receipts(SaleObject& invoice, const Sale& sale, const Party& buyer,
                       const InvoiceContext& context) {
    const GiftReceiptWriter writer(sale, buyer, context);
    if (!buyer.waiting_receipts.empty()) invoice.units("waiting_gift", waiting_gift(buyer));
    if (writer.all().empty()) return;
    invoice.list("gift_receipts", writer.all(),
                 [&writer](SaleObject& out, const GiftReceipt& one) { writer.write(out, one); });
}

void append_gift_summary(std::string& out, const Sale& sale, const Party& buyer,
                         const InvoiceContext& context) {
    SaleObject summary(out, sale);
    GiftReceiptWriter(sale, buyer, context).write_summary(summary);
}

bool append_gift_receipt(std::string& out, const Sale& sale, AccountNumber account,
                         std::uint64_t number, const InvoiceContext& context) {
    for (const AccountNumber one : context.book().accounts().numbers_of(account)) {
        const Party& buyer = sale.ledger.party({one});
        for (const GiftReceipt& receipt : buyer.receipts) {
            if (number == 0 || receipt.number != number) continue;
            SaleObject object(out, sale);
            GiftReceiptWriter(sale, buyer, context).write(object, receipt);
            return true;
        }
    }
    return false;
}

bool is_giver(const Sale& sale, const Party& buyer) {
    return buyer.has_invoice() && gifts_of(sale, buyer).gift() > 0;
}

void append_giver(std::string& out, const Sale& sale, const Party& buyer,
                  const InvoiceContext& context) {
    const AccountNumber holder = context.merged_into(buyer);
    const Party named{holder == 0 ? buyer.bidder : name_of_account(holder)};
    const nlohmann::json person = person_in_sale(context.person_behind(named), sale.id);
    const Gifts gifts = gifts_of(sale, buyer);
    Units outright = 0;
    for (const GiftLine& line : gifts.lines) outright += line.is_for_goods() ? 0 : line.gift;
    const GiftReceiptWriter writer(sale, buyer, context);
    Units certified = 0;
    for (const GiftReceipt& receipt : writer.all()) {
        if (receipt.is_in_force()) certified += receipt.gifts.gift();
    }
    SaleObject giver(out, sale);
    giver.party(buyer);
    giver.text_or_null("paddle", context.paddle_of(sale, named));
    giver.addressee(person);
    giver.text_or_null("email", text_member(person, "email"));
    giver.units("gift", gifts.gift());
    giver.units("without_goods", std::max<Units>(outright - gifts.discount, 0));
    giver.units("certified", certified);
    giver.units("balance", balance_of(sale, buyer));
}

}  // namespace gavel::auction
