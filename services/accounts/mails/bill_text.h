#pragma once

#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <string>

#include "services/accounts/mails/letterhead.h"

// How all mails show a bill, and say how it will be paid. Invoices are as the API has them. Pure.
namespace gavel::accounts {

// These two return "" for an empty value.
std::string own_line(const std::string& value);
std::string fact_line(const Letterhead& head, const char* key, const std::string& value);

MailText sum_row(const Letterhead& head, const std::string& label, const std::string& amount,
                 MailText::Kind kind = MailText::Kind::row);
// A row for each rate in `taxes`, in the currency of the invoice or sale.
MailText tax_rows(const Letterhead& head, const nlohmann::json& invoice,
                  const nlohmann::json& taxes);

// An amount of the invoice or receipt, in its currency.
std::string sum_text(const Letterhead& head, const nlohmann::json& invoice,
                     const nlohmann::json& sum);
// Describes a line of an invoice, without its amount.
std::string line_text(const Letterhead& head, const nlohmann::json& line);

// The lines, taxes and total of `charges`, which is the invoice or one of its documents, and then
// what is paid and open on the invoice.
MailText bill_text(const Letterhead& head, const nlohmann::json& invoice,
                   const nlohmann::json& charges);

// What decides how a guest pays.
struct PaymentFacts {
    std::string delivery = {};             // its state, as the API names it; "": there is none
    std::optional<std::string> card = {};  // the last digits of the card that will be charged
    std::string due_at_door = {};          // an amount; "": nothing is

    // The postage may still be added.
    bool is_incomplete() const { return delivery == "unchosen" || delivery == "needs_postage"; }
};

// PaymentFacts::card from an invoice, or from the response with the cost of its lots.
std::optional<std::string> card_to_charge_in(const nlohmann::json& invoice);

// The sentence for a bill that must wait for its postage, will be charged to a card, or is paid at
// the door. Returns `request` for any other bill.
std::string how_it_is_paid(const Letterhead& head, const PaymentFacts& facts, std::string request);

// True if the invoice has an open balance, and no refund of it awaits the desk's decision.
bool asks_to_pay(const nlohmann::json& invoice);

}  // namespace gavel::accounts
