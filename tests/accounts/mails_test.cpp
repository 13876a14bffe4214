#include "services/accounts/mails/mails.h"

#include <doctest/doctest.h>

#include <memory>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "common/base/json.h"
#include "services/accounts/mails/bill_text.h"
#include "services/accounts/mails/event_mails.h"

namespace gavel::accounts {
namespace {

Letterhead head_for(const std::string& language) {
    const std::string region = language == "en" ? "GB" : "";
    return {"https://auctions.example.org",
            {{"name", "Town Hall"},
             {"currency", "EUR"},
             {"time_zone", "Europe/Berlin"},
             {"language", "de"}},
            language,
            region};
}

Mail mail_about(Notice::Kind kind, const std::vector<MailedLot>& lots, const char* language) {
    return lots_mail(head_for(language), kind, lots, "LINK", "KEY");
}

std::string first_line(const Mail& mail) {
    return mail.text.substr(0, mail.text.find('\n'));
}

TEST_CASE("the mail for a paid order begins with thanks") {
    nlohmann::json paper = parse_json(R"({"amount_units": 800000, "order": "1", "invoice": {
        "currency": "EUR", "sale_name": "Gala",
        "lines": [{"order_id": "1", "kind": "gift", "text": "Dinner"}]}})");
    const auto mail = [&paper] {
        return card_mail(head_for("en"), Notice::Kind::order_paid, paper, "LINK");
    };
    CHECK(first_line(mail()) == "Thank you for supporting Gala.");
    paper["invoice"]["lines"][0]["kind"] = "item";
    CHECK(first_line(mail()) == "Thank you for taking part in Gala.");
}

TEST_CASE("a paid ticket thanks first and says when and where, in each language") {
    const nlohmann::json sale = parse_json(R"({"id": "7", "name": "Gala", "currency": "EUR",
        "starts_at": 1799028000, "time_zone": "America/Chicago", "place": "<b>Gym"})");
    const nlohmann::json facts = parse_json(R"({"lines": ["Dinner"], "seats": 2,
        "total_units": 800000, "due_units": 800000, "is_gift": false})");
    const EventLetter letter{
        Notice::Kind::order_paid, {800'000}, sale, facts, 3, "", "LINK", "", 0};
    const Mail ticket = event_mail(head_for("en"), letter);
    CHECK(ticket.text.substr(0, ticket.text.find("At the door")) ==
          "Thank you for taking part in Gala.\n\nYou have paid €80.00 by card:\n\nDinner\n\n"
          "Gala\nIt begins on 3 Jan 2027 at 20:00 CST.\nPlace: <b>Gym\nSeats: 2\n\n");
    CHECK(ticket.html.find("<b>") == std::string::npos);
    for (const char* const language : {"de", "fr", "es", "it", "nl"}) {
        const Mail translated = event_mail(head_for(language), letter);
        CHECK(translated.subject != ticket.subject);
        CHECK(translated.text.find('{') == std::string::npos);
    }
}

// The texts of the cells in the tables of a mail, with a line for each row. A note is in brackets.
std::string cells_of(const Mail& mail) {
    const std::string start = R"(<td style="padding:8px 0)";
    std::string cells;
    for (auto at = mail.html.find(start); at != std::string::npos; at = mail.html.find(start, at)) {
        at = mail.html.find('>', at) + 1;
        auto end = mail.html.find('<', at);
        cells += mail.html.substr(at, end - at);
        if (mail.html.compare(end, 4, "<div") == 0) {
            at = mail.html.find('>', end) + 1;
            end = mail.html.find('<', at);
            cells += " [" + mail.html.substr(at, end - at) + ']';
        }
        cells += mail.html.compare(end, 10, "</td></tr>") == 0 ? "\n" : "|";
    }
    return cells;
}

TEST_CASE("a bill is a table in HTML, and has a line for each row in plain text") {
    const nlohmann::json paper = parse_json(R"({"amount_units": 1000000, "invoice": {
        "currency": "EUR", "sale_name": "Gala", "total": 119, "paid": 100, "balance": 19,
        "taxes": [{"percent": 19, "net": 100, "tax": 19}], "lines": [
        {"kind": "hammer", "lot_number": "4", "name": "<td>", "amount": 100,
         "tax_percent": 19}]}})");
    const Mail mail = card_mail(head_for("en"), Notice::Kind::charge_succeeded, paper, "LINK");
    CHECK(cells_of(mail) ==
          "Lot 4, &lt;td&gt; [tax 19 %]|€100.00\nTax 19 % on €100.00|€19.00\nTotal|€119.00\n"
          "Paid in this sale|€100.00\nOpen balance|€19.00\n");
    CHECK(mail.text.find("Lot 4, <td>: €100.00 (tax 19 %)\nTax 19 % on €100.00: €19.00\n"
                         "Total: €119.00\n") != std::string::npos);
}

TEST_CASE("a mail labels a discount on the premium differently from a discount on the lot") {
    nlohmann::json line =
        parse_json(R"({"kind": "discount", "text": "1. Vase", "reduces": {"auction_id": "1"}})");
    CHECK(line_text(head_for("en"), line) == "Discount, 1. Vase");
    line["reduces"]["premium"] = true;
    CHECK(line_text(head_for("en"), line) == "Discount on the premium, 1. Vase");
}

TEST_CASE("a gift receipt has two columns, and does not call a price without tax a payment") {
    const nlohmann::json receipt = parse_json(R"({"currency": "EUR", "sale_name": "Gala",
        "date": "2027-01-09", "house": {}, "discount": 0, "gift": 160,
        "goods_or_services": true, "lines": [
        {"kind": "item", "text": "Dinner", "amount": 50, "value": 40, "gift": 10},
        {"kind": "gift", "text": "Library", "amount": 150, "value": null, "gift": 150}]})");
    const Mail mail = gift_receipts_mail(head_for("en"), {receipt}, "LINK", "");
    CHECK(cells_of(mail) ==
          "Order, Dinner [Price without tax: €50.00; Value: €40.00]|€10.00\n"
          "Gift, Library|€150.00\nYour gift|€160.00\n");
    CHECK(mail.text.find("Paid") == std::string::npos);
    CHECK(mail.text.find("Order, Dinner\n  Price without tax: €50.00; Value: €40.00\n"
                         "  Gift: €10.00\n") != std::string::npos);
}

TEST_CASE("a mailed code stands alone") {
    const Mail mail = sign_in_mail(head_for("en"), "LINK", house_account, "53051628");
    CHECK(mail.text.starts_with("Your code is:\n\n53051628\n\nEnter it"));
    CHECK(mail.html.find(">\n53051628\n</td>") != std::string::npos);
}

TEST_CASE("replies go to the first mail address in the house's contact") {
    const auto reply_to = [](const char* contact) {
        const Mail mail = test_mail({"https://example.org", {{"contact", contact}}, "en"});
        const std::string header(mail.headers.find("Reply-To").value_or(""));
        CHECK((mail.text.find("Reply to this mail") == std::string::npos) == header.empty());
        return header;
    };
    CHECK(reply_to("Phone 123, or mailto:office@school.example?subject=Gala") ==
          "<office@school.example>");
    CHECK(reply_to("Write (to@school.example).\r\nBcc: x@y.example") == "<to@school.example>");
    CHECK(reply_to("@hillschool, desk@hall, https://social.example/@hill.school").empty());
    CHECK(reply_to("www.tiktok.com/@riverside.gala, desk@river.example") == "<desk@river.example>");
}

TEST_CASE("a winner is thanked once for each sale") {
    const MailedLot lot{.auction_id = 7, .name = "Vase", .amount = {600'000}, .sale_name = "Gala"};
    CHECK(mail_about(Notice::Kind::won, {lot, lot}, "en")
              .text.starts_with("Thank you for taking part in Gala.\n\nYou have won"));
    CHECK(mail_about(Notice::Kind::outbid, {lot}, "en").text.starts_with("Somebody"));
}

TEST_CASE("a mail has the reader's language, or else that of the house, and the house's name") {
    CHECK(sign_in_mail(head_for("en"), "LINK", house_account).subject == "Sign in to Town Hall");
    const Mail mail = sign_in_mail(head_for(""), "LINK", 42);
    CHECK(mail.subject == "Anmeldung bei Town Hall");
    CHECK(mail.sender_name == "Town Hall");
    CHECK(mail.text.starts_with("Dieser Link meldet Sie mit dem Konto #42 bei Town Hall an."));
    const Letterhead unnamed("https://auctions.example.org", nlohmann::json::object(), "");
    CHECK(test_mail(unnamed).subject == "Test mail from auctions.example.org");
}

TEST_CASE("the HTML of a mail has one button, loads nothing, and keeps users' text as text") {
    const auto logo = std::make_shared<const MailFile>(MailFile{"image/jpeg", "bytes", "logo"});
    const Letterhead head("https://x.example", {{"name", "<Hill>"}, {"accent", "#ffffff"}}, "en",
                          "", logo);
    const Mail mail =
        lots_mail(head, Notice::Kind::outbid, {{7, "<img src=x> https://evil.example", {600'000}}},
                  "LINK", "KEY");
    const auto count = [&html = mail.html](const std::string& part) {
        int found = 0;
        for (auto at = html.find(part); at != std::string::npos; at = html.find(part, at + 1))
            ++found;
        return found;
    };
    CHECK(mail.pictures == std::vector{logo});
    CHECK(count("<img") == 1);
    CHECK(count(R"(src="cid:)") == 1);
    CHECK(count("href=") == 2);
    CHECK(count(R"(href="https://x.example/#/in/7/LINK")") == 1);
    CHECK(count(R"(href="https://x.example/#/unsubscribe/KEY")") == 1);
    CHECK(count("&lt;Hill&gt;") == 1);
    CHECK(count(R"(bgcolor="#6b6b6b")") ==
          1);  // the accent, dark enough for the button's white text
}

TEST_CASE("a reminder has the payment instructions instead of a link that works only in the hall") {
    const auto reminder = [](const char* url, const nlohmann::json& profile) {
        return lots_mail({url, profile, "en"}, Notice::Kind::unpaid, {{7, "Vase", {600'000}}},
                         "LINK", "KEY")
            .text;
    };
    const nlohmann::json profile{{"iban", "DE89370400440532013000"},
                                 {"payment", "Or at the office."}};
    for (const char* url :
         {"http://192.168.1.5:8080", "http://laptop.local/gala", "http://[fd00::1]"}) {
        const std::string text = reminder(url, profile);
        CHECK(
            text.find("Please pay $60.00.\n\nHow to pay:\nIBAN: DE89370400440532013000\nOr at the "
                      "office.\n") != std::string::npos);
        CHECK(text.find("LINK") == std::string::npos);
    }
    CHECK(reminder("http://10.0.0.1", {{"name", "Hill School"}})
              .find("Please ask Hill School how to pay.") != std::string::npos);
    CHECK(reminder("https://auctions.example.org", profile).find("LINK") != std::string::npos);
}

TEST_CASE("an amount is exact, in the currency of the lot or else of the house") {
    const auto won = [](std::int64_t units, const char* currency, const char* language = "en") {
        return first_line(
            mail_about(Notice::Kind::won, {{7, "Vase", {units}, currency}}, language));
    };
    CHECK(won(600'000, "") == "You have won \"Vase\" for €60.00.");
    CHECK(won(123'450, "KWD") == "You have won \"Vase\" for KWD\u00a012.345.");
    CHECK(won(120'000, "KWD") == "You have won \"Vase\" for KWD\u00a012.000.");
    CHECK(won(5'000'000, "JPY") == "You have won \"Vase\" for JP¥500.");
    CHECK(won(1, "") == "You have won \"Vase\" for €0.0001.");
    CHECK(won(123'450, "KWD", "de") == "Sie haben „Vase“ für 12,345\u00a0KWD ersteigert.");
}

TEST_CASE("amounts and days are written as in the reader's country, or else as in the house's") {
    const auto outbid = [](const char* language, const char* region, const char* zone) {
        const Letterhead head("https://auctions.example.org", {{"time_zone", zone}}, language,
                              region);
        return first_line(lots_mail(head, Notice::Kind::outbid,
                                    {{7, "Vase", {21'700'000}, "GBP", 1'700'000'000}}, "LINK",
                                    "KEY"));
    };
    const auto has = [](const std::string& text, const char* amount, const char* day) {
        return text.find(amount) != std::string::npos && text.find(day) != std::string::npos;
    };
    CHECK(has(outbid("en", "GB", "America/New_York"), " £2,170.00 ", " 14 Nov 2023 at 17:13 EST."));
    CHECK(has(outbid("en", "US", "Europe/London"), " £2,170.00 ", " Nov 14, 2023 at 10:13"));
    CHECK(has(outbid("en", "", "Europe/London"), " £2,170.00 ", " 14 Nov 2023 at 22:13 GMT."));
    CHECK(has(outbid("de", "", "Europe/Berlin"), " 2.170,00\u00a0£ ", " 14.11.2023 um 23:13 "));
    CHECK(has(outbid("de", "", "Europe/Zurich"), "170.00 ", " 14.11.2023 um 23:13 "));
    CHECK(has(outbid("xx", "", ""), " £2,170.00 ", " Nov 14, 2023 at 10:13"));
}

TEST_CASE("braces and apostrophes in a lot's name stay text") {
    const Mail mail = mail_about(Notice::Kind::won, {{7, "Ann's '{price}' #1", {10'000}}}, "en");
    CHECK(mail.subject == "Won: Ann's '{price}' #1");
    CHECK(first_line(mail) == "You have won \"Ann's '{price}' #1\" for €1.00.");
}

TEST_CASE("the end of a lot is in the time zone of the house, in winter and in summer") {
    const auto outbid = [](std::int64_t closing_time, const char* language) {
        return first_line(
            mail_about(Notice::Kind::outbid, {{7, "Vase", {1}, "", closing_time}}, language));
    };
    CHECK(outbid(1'700'000'000, "en").ends_with(" Bidding ends on 14 Nov 2023 at 23:13 CET."));
    CHECK(outbid(1'690'000'000, "de").ends_with(" endet am 22.07.2023 um 06:26 Uhr (CEST)."));
    CHECK(outbid(0, "en").ends_with("so you no longer lead."));
}

TEST_CASE("several wins share a mail, with a sum for each currency") {
    const std::vector<MailedLot> lots{
        {7, "Vase", {600'000}}, {8, "Lamp", {5'000}, "EUR"}, {9, "Rug", {123'450}, "KWD"}};
    const Mail mail = mail_about(Notice::Kind::won, lots, "en");
    CHECK(mail.subject == "Won: 3 lots");
    CHECK(mail.text ==
          "You have won \"Vase\" for €60.00.\n"
          "You have won \"Lamp\" for €0.50.\n"
          "You have won \"Rug\" for KWD\u00a012.345.\n\n"
          "In all: €60.50 + KWD\u00a012.345\n\n"
          "This link leads to your purchases and signs you in. It works once, within a week:\n\n"
          "https://auctions.example.org/#/in/purchases/LINK\n\n"
          "To get no more mails about lots and events:\n\n"
          "https://auctions.example.org/#/unsubscribe/KEY\n\nTown Hall\n");
    CHECK(mail.headers.find("List-Unsubscribe") ==
          "<https://auctions.example.org/api/unsubscribe/KEY>");
    CHECK(mail_about(Notice::Kind::unpaid, lots, "de").subject ==
          "Bitte bezahlen Sie 60,50\u00a0€ + 12,345\u00a0KWD");
}

}  // namespace
}  // namespace gavel::accounts
