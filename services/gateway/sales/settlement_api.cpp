#include "services/gateway/sales/settlement_api.h"

#include <cstddef>
#include <optional>
#include <set>
#include <string_view>
#include <utility>
#include <vector>

#include "common/base/clock.h"
#include "common/base/json.h"
#include "common/http/client/forwarding.h"
#include "common/http/invalid_field.h"
#include "common/http/url.h"
#include "services/contract/fields.h"
#include "services/contract/input.h"
#include "services/contract/limits.h"
#include "services/contract/names.h"
#include "services/gateway/requests/admission.h"
#include "services/gateway/requests/answers.h"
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

// Nullopt for all debtors. The body is optional.
std::optional<std::set<AccountNumber>> read_chosen_accounts(const JSONRequest& request) {
    const json body = try_parse_json(request.body());
    const auto field = body.is_object() ? Fields(body).find("accounts") : std::nullopt;
    if (!field) return std::nullopt;
    std::set<AccountNumber> accounts;
    for (const Field& entry : field->entries()) accounts.insert(entry.account());
    return accounts;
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

// "" when the object has none.
std::string amount_in(const json& object, const char* name) {
    return object.contains(name) ? format_decimal(read_money(object[name], name)) : "";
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
        "paddle,reduction\r\n";
    std::size_t lots = 0;

    void add(const json& row) {
        for (const json& lot : row.at("lots")) {
            const json settlement = lot.value("settlement", json::object());
            const std::string cells[] = {
                lot.at("auction_id"),
                lot.at("name"),
                text_member(row, "bidder"),
                text_member(row, "name"),
                amount_in(lot, lot.contains("amount") ? "amount" : "price"),
                text_member(lot, "currency"),
                time_in(settlement, "paid_at"),
                time_in(settlement, "collected_at"),
                text_member(lot, "lot_number").empty() ? digits_in(lot, "lot")
                                                       : text_member(lot, "lot_number"),
                text_member(row, "email"),
                paddle_of_winner(row, lot),
                amount_in(lot, "reduction")};
            for (const auto& one : cells) (text += cell(one)) += ',';
            text.pop_back();
            text += "\r\n";
            ++lots;
        }
    }
};

SettlementAPI::SettlementAPI(RouteGate& gate, Scheduler& loop, ServiceClient& auctions,
                             const People& people, const AccountLookup& lookup)
    : PublicHandler(gate), loop_(loop), auctions_(auctions), people_(people), lookup_(lookup) {
    route("GET", "/api/settlement", &SettlementAPI::list);
    route("GET", "/api/settlement/me", &SettlementAPI::list_own);
    route("POST", "/api/settlement/reminders", &SettlementAPI::remind, {run_again("reminded")});
}

Task<json> SettlementAPI::read_page(JSONRequest request, std::string query) {
    const std::string target = "/settlement?level=linearizable" + query;
    co_return object_for(
        request, co_await pass_on(auctions_, "auction service", following(request, "GET", target)));
}

Task<json> SettlementAPI::read_named_page(JSONRequest request, std::string query) {
    json page = co_await read_page(request, query);
    std::vector<AccountNumber> accounts;
    for (const json& row : page.at("winners")) {
        if (const auto number = parse_account_name(text_member(row, "bidder"))) {
            accounts.push_back(*number);
        }
    }
    const json people = co_await people_.find(request, accounts, Sight::contacts);
    for (json& row : page["winners"]) {
        const auto number = parse_account_name(text_member(row, "bidder"));
        const std::string key = number ? std::to_string(*number) : "";
        if (people.at("names").contains(key)) row["name"] = people["names"][key];
        if (people.at("emails").contains(key)) row["email"] = people["emails"][key];
    }
    co_return page;
}

Task<Response> SettlementAPI::list(JSONRequest request) {
    const auto format = request.query("format");
    const bool is_table =
        format ? *format == "csv" : request.headers().has_token("Accept", "text/csv");
    const std::string query = page_query(request);
    if (is_table) co_return co_await list_as_table(request);
    co_return page_answer(co_await read_named_page(request, query));
}

Task<Response> SettlementAPI::list_as_table(JSONRequest request) {
    Table table;
    std::string after = request.query("after").value_or("");
    while (true) {
        const json page =
            co_await read_named_page(request, short_page_after(after) + sale_query(request));
        for (const json& row : page.at("winners")) table.add(row);
        after = text_member(page, "next");
        if (after.empty() || table.lots >= limits::max_settlement_csv_lots) break;
        co_await pause_ms(loop_, page_pause_ms);
    }
    Response response;
    response.headers.set("Content-Type", "text/csv; charset=utf-8");
    response.headers.set("Content-Disposition", "attachment; filename=\"settlement.csv\"");
    if (!after.empty()) {
        response.headers.set("Gavel-Truncated", "true");
        response.headers.set(next_header, after);
    }
    response.body = std::move(table.text);
    co_return response;
}

// Without accounts the lots of each name are public, but not their invoices.
Task<Response> SettlementAPI::list_own(JSONRequest request) {
    std::string bidder = normalize_name(request.query("bidder").value_or(request.caller().name));
    std::string query = page_query(request);
    const auto& caller = admission_of(request).caller;
    if (caller && caller->number != house_account) {
        bidder = name_of_account(caller->number);
    } else if (!caller && bidder.starts_with('#')) {
        throw unauthorized(account_needed_message);
    }
    if (bidder.empty()) throw invalid_field("bidder", "bidder is required");
    co_await lookup_.require_token_of(bidder, request);
    if (!caller) query += "&public=1";
    co_return page_answer(
        co_await read_named_page(request, "&bidder=" + percent_encode(bidder) + query));
}

// ---- Reminders ---------------------------------------------------------------------------------

struct SettlementAPI::Debts {
    std::set<AccountNumber> unasked;  // debtors whom the accounts service has not seen yet
    std::set<std::string> unreachable;

    void add(const json& row) {
        for (const json& lot : row.at("lots")) {
            const bool is_paid = lot.value("settlement", json::object()).contains("paid_at");
            if (is_paid && lot.value("owed", 0.0) == 0) continue;  // it may bear other lines
            if (lot.contains("refund_undecided")) continue;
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
    void keep_only(const std::set<AccountNumber>& chosen) {
        std::erase_if(unasked, [&chosen](AccountNumber one) { return !chosen.contains(one); });
        unreachable.clear();
        for (const AccountNumber account : unasked) unreachable.insert(name_of_account(account));
    }
};

Task<Response> SettlementAPI::remind(JSONRequest request) {
    if (!people_.has_service()) throw HTTPError(404, no_mails_message);
    const auto chosen = read_chosen_accounts(request);
    Debts debts = co_await collect_debts(request);
    if (chosen) debts.keep_only(*chosen);
    const char* const path = is_done(request) ? "/mails/reachable" : "/mails/reminders";
    std::int64_t reminded = 0;
    int batches = 0;
    do {
        std::vector<AccountNumber> asked;
        while (asked.size() < limits::max_names && !debts.unasked.empty()) {
            asked.push_back(debts.unasked.extract(debts.unasked.begin()).value());
        }
        json batch{{"accounts", account_numbers_text(asked)}};
        if (const Attempt* const attempt = attempt_of(request)) {
            batch["key"] = attempt->step_key + '-' + std::to_string(batches++);
        }
        const json queued =
            object_of(co_await people_.ask(by_house("POST", path, json_text(batch))));
        for (const AccountNumber account : queued.at("reminded")) {
            if (debts.unreachable.erase(name_of_account(account)) > 0) ++reminded;
        }
    } while (!debts.unasked.empty());
    json result{{"reminded", is_done(request) ? attempt_of(request)->remembered : reminded}};
    if (!debts.unreachable.empty()) result["unreachable"] = debts.unreachable;
    co_return JSONResponse(202, result);
}

Task<SettlementAPI::Debts> SettlementAPI::collect_debts(JSONRequest request) {
    Debts debts;
    std::string query = short_page_after("") + "&debts=1";
    while (true) {
        const json page = co_await read_page(request, query);
        for (const json& row : page.at("winners")) debts.add(row);
        for (const json& debt : page.value("debts", json::array())) {
            debts.add_debtor(text_member(debt, "bidder"));
        }
        const std::string next = text_member(page, "next");
        if (next.empty()) co_return debts;
        query = short_page_after(next);
        co_await pause_ms(loop_, page_pause_ms);
    }
}

}  // namespace gavel::gateway
