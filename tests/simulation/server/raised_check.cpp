#include "tests/simulation/server/raised_check.h"

#include <cmath>
#include <set>

#include "common/base/json.h"
#include "tests/simulation/server/world.h"

namespace gavel::server_simulation {
namespace {

using nlohmann::json;

// The shares of a discount on a whole bill are rounded to cents, so a sum has a margin.
struct Estimate {
    double amount = 0;
    double margin = 0.001;
};

bool is_raised(const json& line, const json& invoice) {
    const std::set<std::string> raised_kinds{"hammer", "donation", "gift", "item"};
    if (!line.contains("reduces")) return raised_kinds.contains(line.at("kind"));
    const json& named = line["reduces"];
    if (!named.contains("line")) return !named.contains("premium");
    for (const json& other : invoice.at("lines")) {
        if (other.value("id", json()) == named["line"]) return is_raised(other, invoice);
    }
    return false;
}

void add_bill(Estimate& sum, const json& invoice) {
    double raised = 0;
    double all = 0;
    double discount = 0;
    for (const json& line : invoice.at("lines")) {
        const double amount = line.at("amount");
        if (line.at("kind") == "discount" && !line.contains("reduces")) {
            discount -= amount;
            continue;
        }
        all += amount;
        if (is_raised(line, invoice)) raised += amount;
    }
    if (discount == 0) {
        sum.amount += raised;
    } else if (discount < all) {
        sum.amount += raised * (1 - discount / all);
        sum.margin += 0.01 * static_cast<double>(invoice["lines"].size());
    }
}

}  // namespace

void check_raised(World& world, const std::string& node) {
    const auto read = [&](const std::string& path) {
        return world.read(node, path + "?level=linearizable").value_or(json::object());
    };
    for (const json& sale : read("/sales").value("sales", json::array())) {
        if (sale.at("open_lots") != 0) continue;
        const std::string path = "/sales/" + text_member(sale, "id");
        const json invoices = read(path + "/invoices").value("invoices", json::array());
        Estimate sum;
        for (const json& invoice : invoices) add_bill(sum, invoice);
        for (const json& work : read(path + "/open_work").value("open_work", json::array())) {
            if (work.at("kind") == "unknown_paddle") sum.amount += work.value("amount", 0.0);
        }
        ++world.statistics().checks;
        if (std::abs(sale.at("raised").value("total", 0.0) - sum.amount) <= sum.margin) continue;
        world.report(Check::invoices_add_up, path + " has raised " + json_text(sale["raised"]) +
                                                 ", but its bills are " + json_text(invoices));
    }
}

}  // namespace gavel::server_simulation
