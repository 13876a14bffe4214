#include "services/auction/api/tickets/seat_texts.h"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <utility>

#include "common/base/json.h"
#include "common/http/response.h"
#include "services/auction/book/tables/sale_table.h"
#include "services/contract/input.h"
#include "services/contract/limits.h"

namespace gavel::auction {

SeatTexts texts_of_seat(const nlohmann::json& person, SaleId sale, SeatId id) {
    const nlohmann::json* entry = &person;
    for (const std::string& key : {std::string("seats"), std::to_string(sale), id.text()}) {
        if (!entry->contains(key)) return {id, "", ""};
        entry = &entry->at(key);
    }
    return {id, text_member(*entry, "n"), text_member(*entry, "a")};
}

std::vector<std::pair<SaleId, std::string>> names_on_seats(const nlohmann::json& person) {
    std::vector<std::pair<SaleId, std::string>> names;
    if (!person.contains("seats")) return names;
    for (const auto& sale : person["seats"].items()) {
        for (const nlohmann::json& entry : sale.value()) {
            names.emplace_back(parse_id(sale.key()).value_or(0), text_member(entry, "n"));
        }
    }
    return names;
}

nlohmann::json with_seat_texts(nlohmann::json person, SaleId sale,
                               const std::vector<SeatTexts>& changes, const SaleTable& sales) {
    using nlohmann::json;
    const json before = person.value("seats", json::object());
    json& seats = person["seats"] = json::object();
    for (const auto& [id, known] : sales.all()) {
        const std::string key = std::to_string(id);
        if (before.contains(key)) seats[key] = before[key];
    }
    json& of_sale = seats[std::to_string(sale)];
    for (const SeatTexts& change : changes) {
        json& entry = of_sale[change.id.text()];
        for (const auto& [key, text] : {std::pair("n", change.name), {"a", change.answer}}) {
            if (text) entry.merge_patch({{key, text->empty() ? json() : json(*text)}});
        }
        if (entry.empty()) of_sale.erase(change.id.text());
    }
    if (of_sale.empty()) seats.erase(std::to_string(sale));

    // After a merge, the seats can already be above their limit.
    const std::size_t room = std::max(limits::max_seat_texts_bytes, json_text(before).size());
    const auto fits = [&] {
        return json_text(seats).size() <= room &&
               json_text(person).size() <= limits::max_record_of_person_bytes;
    };
    for (const auto& [id, known] : sales.all()) {
        const std::string key = std::to_string(id);
        if (id == sale || !known.has_archived_ledger() || !seats.contains(key)) continue;
        if (!fits()) seats.erase(key);
    }
    if (!fits()) {
        throw HTTPError({409, "too_many_names"},
                        "the buyer's account has no room for more names and answers: shorten or "
                        "remove some");
    }
    if (seats.empty()) person.erase("seats");
    return person;
}

nlohmann::json without_seat_texts(nlohmann::json person, SaleId sale, SeatId id) {
    const std::string key = std::to_string(sale);
    if (person.contains("seats") && person["seats"].contains(key))
        person["seats"][key].erase(id.text());
    return person;
}

}  // namespace gavel::auction
