#include "services/gateway/house/settlement_api.h"

#include <cstddef>
#include <set>
#include <string_view>
#include <utility>
#include <vector>

#include "common/base/clock.h"
#include "common/base/json.h"
#include "common/http/client/forwarding.h"
#include "common/http/invalid_field.h"
#include "common/http/url.h"
#include "services/contract/input.h"
#include "services/contract/limits.h"
#include "services/contract/names.h"
#include "services/gateway/requests/attempt.h"

namespace gavel::gateway {
namespace {

using nlohmann::json;

constexpr const char* no_mails_message = "this server sends no e-mail";

// A read of all lots takes short pages and pauses between them, so that bids do not wait for it.
constexpr std::int64_t page_pause_ms = 1;

std::string short_page_after(const std::string& after) {
    return "&limit=250" + (after.empty() ? "" : "&after=" + after);
}

Response page_answer(const json& page) {
    Response response = JSONResponse(200, page);
    const std::string next = text_member(page, "next");
    if (!next.empty()) response.headers.set(next_header, next);
    return response;
}

std::string sale_query(const JSONRequest& request) {
    const auto id = read_sale_query(request);
    return id ? "&sale_id=" + std::to_string(*id) : "";
}

std::string page_query(const JSONRequest& request) {
    std::string query = sale_query(request);
    if (const auto limit = request.query_number("limit", limits::max_settlement_page)) {
        query += "&limit=" + std::to_string(*limit);
    }
    if (const auto after = request.query_number("after", ~0ULL)) {
        query += "&after=" + std::to_string(*after);
    }
    return query;
}

// ---- Comma-separated values (RFC 4180) ---------------------------------------------------------

// Spreadsheets run cells with these beginnings as formulas, and users choose names and titles.
bool is_formula(std::string_view text) {
    constexpr std::string_view beginnings[] = {"=",  "+",  "-",  "@",  "\t", "\r",
                                               "\n", "＝", "＋", "－", "＠"};
    for (const auto beginning : beginnings) {
        if (text.starts_with(beginning)) return true;
    }
    return false;
}

// In many languages spreadsheets split rows at semicolons, and ignore quotes within a row. Then a
// formula can also begin behind a separator or a line break.
std::string without_formulas(std::string_view text) {
    constexpr std::string_view separators = ";\t\r\n";
    std::string safe;
    for (std::size_t i = 0; i < text.size(); ++i) {
        const bool is_beginning = i == 0 || separators.find(text[i - 1]) != std::string_view::npos;
        if (is_beginning && is_formula(text.substr(i))) safe += '\'';
        safe += text[i];
    }
    return safe;
}

std::string cell(std::string_view value) {
    std::string text = without_formulas(value);
    if (text.find_first_of("\",\r\n") == std::string::npos) return text;
    std::string quoted = "\"";
    for (const char c : text) quoted += c == '"' ? "\"\"" : std::string(1, c);
    return quoted + '"';
}

// "2026-01-31 12:00:00" in UTC; "" when the object has no such time.
std::string time_in(const json& object, const char* name) {
    const auto found = object.find(name);
    if (found == object.end()) return "";
    return utc_text(static_cast<std::int64_t>(found->get<double>()), "%Y-%m-%d %H:%M:%S");
}

// "" when the object has none.
std::string digits_in(const json& object, const char* name) {
    return object.contains(name) ? json_text(object[name]) : "";
}

// The guest list of the lot's sale decides, then the account. The default is its number.
std::string paddle_of_winner(const json& row, const json& lot) {
    if (lot.contains("paddle")) return text_member(lot, "paddle");
    if (row.contains("paddle")) return text_member(row, "paddle");
    const auto account = parse_account_name(text_member(row, "bidder"));
    return account ? std::to_string(*account) : "";
}

}  // namespace

struct SettlementAPI::Table {
    // Spreadsheets need the byte order mark to recognise UTF-8.
    std::string text =
        "\xef\xbb\xbflot,title,winner,name,amount,currency,paid,collected,lot_number,email,"
        "paddle\r\n";
    std::size_t lots = 0;

    void add(const json& row) {
        for (const json& lot : row.at("lots")) {
            const json settlement = lot.value("settlement", json::object());
            const auto price = lot.find(lot.contains("amount") ? "amount" : "price");
            const std::string cells[] = {
                lot.at("auction_id"),
                lot.at("name"),
                text_member(row, "bidder"),
                text_member(row, "name"),
                price == lot.end() ? "" : format_decimal(read_money(*price, "price")),
                text_member(lot, "currency"),
                time_in(settlement, "paid_at"),
                time_in(settlement, "collected_at"),
                text_member(lot, "lot_number").empty() ? digits_in(lot, "lot")
                                                       : text_member(lot, "lot_number"),
                text_member(row, "email"),
                paddle_of_winner(row, lot)};
            for (const auto& one : cells) (text += cell(one)) += ',';
            text.pop_back();
            text += "\r\n";
            ++lots;
        }
    }
};

void SettlementAPI::read_page(const JSONRequest& request, const std::string& query,
                              const Responder& respond, UseAnswer then) {
    const auto add_names = [this, request, then = std::move(then)](const json& page,
                                                                   const Responder& answer) {
        std::vector<AccountNumber> accounts;
        for (const json& row : page.at("winners")) {
            if (const auto number = parse_account_name(text_member(row, "bidder"))) {
                accounts.push_back(*number);
            }
        }
        accounts_.find_people(request, accounts, AccountsAPI::Sight::contacts,
                              [page = page, then, answer](const json& people) mutable {
                                  for (json& row : page["winners"]) {
                                      const auto number =
                                          parse_account_name(text_member(row, "bidder"));
                                      const std::string key = number ? std::to_string(*number) : "";
                                      if (people.at("names").contains(key))
                                          row["name"] = people["names"][key];
                                      if (people.at("emails").contains(key))
                                          row["email"] = people["emails"][key];
                                  }
                                  then(page, answer);
                              });
    };
    pass_on(auctions_, "auction service",
            following(request, "GET", "/settlement?level=linearizable" + query),
            with_object(respond, lifetime_.guard(add_names)));
}

AfterCheck SettlementAPI::list(const JSONRequest& request) {
    const auto format = request.query("format");
    if (format && *format != "csv" && *format != "json") {
        throw invalid_field("format", "format must be csv or json");
    }
    const bool is_table =
        format ? *format == "csv" : request.headers().has_token("Accept", "text/csv");
    const std::string query = page_query(request);
    const std::string after = request.query("after").value_or("");
    return [this, request, is_table, query, after](const auto&, const Responder& answer) {
        if (is_table) return answer_with_table(request, std::make_shared<Table>(), after, answer);
        read_page(request, query, answer,
                  [](const json& page, const Responder& next) { next(page_answer(page)); });
    };
}

void SettlementAPI::answer_with_table(const JSONRequest& request,
                                      const std::shared_ptr<Table>& table, const std::string& after,
                                      const Responder& respond) {
    const auto add = [this, request, table](const json& page, const Responder& answer) {
        for (const json& row : page.at("winners")) table->add(row);
        const std::string next = text_member(page, "next");
        const bool is_full = table->lots >= limits::max_settlement_csv_lots;
        if (!next.empty() && !is_full) {
            const auto go_on = [=, this] { answer_with_table(request, table, next, answer); };
            loop_.call_after_ms(page_pause_ms, lifetime_.guard(go_on));
            return;
        }
        Response response;
        response.headers.set("Content-Type", "text/csv; charset=utf-8");
        response.headers.set("Content-Disposition", "attachment; filename=\"settlement.csv\"");
        if (!next.empty()) {
            response.headers.set("Gavel-Truncated", "true");
            response.headers.set(next_header, next);
        }
        response.body = std::move(table->text);
        answer(std::move(response));
    };
    read_page(request, short_page_after(after) + sale_query(request), respond,
              lifetime_.guard(add));
}

// Without accounts the lots of each name are public, but not their invoices.
AfterCheck SettlementAPI::list_own(const JSONRequest& request) {
    const std::string name = normalize_name(request.query("bidder").value_or(""));
    const std::string query = page_query(request);
    return [this, request, name, query](const auto& caller, const Responder& answer) {
        std::string bidder = name;
        if (caller && caller->number != house_account) {
            bidder = name_of_account(caller->number);
        } else if (!caller && name.starts_with('#')) {
            throw unauthorized(account_needed_message);
        }
        if (bidder.empty()) throw invalid_field("bidder", "bidder is required");
        read_page(request,
                  "&bidder=" + percent_encode(bidder) + query + (caller ? "" : "&public=1"), answer,
                  [](const json& page, const Responder& next) { next(page_answer(page)); });
    };
}

// ---- Reminders ---------------------------------------------------------------------------------

struct SettlementAPI::Debts {
    std::set<AccountNumber> unasked;  // debtors whom the accounts service has not seen yet
    std::set<std::string> unreachable;
    std::int64_t reminded = 0;
    int batches = 0;

    void add(const json& row) {
        for (const json& lot : row.at("lots")) {
            if (lot.value("settlement", json::object()).contains("paid_at")) continue;
            if (lot.contains("rehearsal") || text_member(lot, "delivery") == "needs_postage")
                continue;
            add_debtor(text_member(row, "bidder"));
        }
    }
    void add_debtor(const std::string& bidder) {
        if (bidder.empty()) return;  // the row of unsold lots
        unreachable.insert(bidder);
        if (const auto account = parse_account_name(bidder)) unasked.insert(*account);
    }
};

AfterCheck SettlementAPI::remind(const JSONRequest& request) {
    if (mails_ == nullptr) throw HTTPError(404, no_mails_message);
    return [this, request](const auto&, const Responder& answer) {
        collect(request, std::make_shared<Debts>(), "", answer);
    };
}

void SettlementAPI::collect(const JSONRequest& request, const std::shared_ptr<Debts>& debts,
                            const std::string& after, const Responder& respond) {
    const auto add = [this, request, debts](const json& page, const Responder& answer) {
        for (const json& row : page.at("winners")) debts->add(row);
        for (const json& debt : page.value("debts", json::array())) {
            debts->add_debtor(text_member(debt, "bidder"));
        }
        const std::string next = text_member(page, "next");
        if (next.empty()) return send_reminders(request, debts, answer);
        const auto go_on = [=, this] { collect(request, debts, next, answer); };
        loop_.call_after_ms(page_pause_ms, lifetime_.guard(go_on));
    };
    pass_on(auctions_, "auction service",
            following(request, "GET",
                      "/settlement?level=linearizable" + short_page_after(after) +
                          (after.empty() ? "&debts=1" : "")),
            with_object(respond, lifetime_.guard(add)));
}

void SettlementAPI::send_reminders(const JSONRequest& request, const std::shared_ptr<Debts>& debts,
                                   const Responder& respond) {
    std::vector<AccountNumber> asked;
    while (asked.size() < limits::max_names && !debts->unasked.empty()) {
        asked.push_back(debts->unasked.extract(debts->unasked.begin()).value());
    }
    json batch{{"accounts", account_numbers_text(asked)}};
    if (const Attempt* const attempt = attempt_of(request)) {
        batch["key"] = attempt->step_key + '-' + std::to_string(debts->batches++);
    }
    const auto go_on = [this, request, debts](const json& queued, const Responder& answer) {
        for (const AccountNumber account : queued.at("reminded")) {
            if (debts->unreachable.erase(name_of_account(account)) > 0) ++debts->reminded;
        }
        if (!debts->unasked.empty()) return send_reminders(request, debts, answer);
        json result{
            {"reminded", is_done(request) ? attempt_of(request)->remembered : debts->reminded}};
        if (!debts->unreachable.empty()) result["unreachable"] = debts->unreachable;
        answer(JSONResponse(202, result));
    };
    const char* const path = is_done(request) ? "/mails/reachable" : "/mails/reminders";
    pass_on(*mails_, "accounts service", by_house("POST", path, json_text(batch)),
            with_object(respond, lifetime_.guard(go_on)));
}

}  // namespace gavel::gateway
