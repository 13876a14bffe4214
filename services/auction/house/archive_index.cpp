#include "services/auction/house/archive_index.h"

#include <set>
#include <string>

namespace gavel::auction {
namespace {

std::set<Term> all_terms_of(const Auction& lot) {
    const std::vector<Term> others = terms_without_bids(lot);
    std::set<Term> terms(others.begin(), others.end());
    for (std::size_t number = 0; number < lot.bids.size(); ++number) {
        terms.insert(term_of(Fact::bidder, lot.bids.view(number).bidder));
    }
    if (!lot.rule_state) return terms;
    for (const SealedBid& bid : lot.rule_state->sealed) {
        terms.insert(term_of(Fact::bidder, bid.bidder));
    }
    return terms;
}

}  // namespace

bool ArchiveIndex::exists_in(Database& database) {
    return database.query_text("SELECT count(*) FROM sqlite_master WHERE name = 'archive_terms'") !=
           "0";
}

void ArchiveIndex::create_in(Database& database) {
    database.execute(R"(
        CREATE TABLE archive_terms(
            term INTEGER NOT NULL,
            number INTEGER NOT NULL,
            id INTEGER NOT NULL,
            end_us INTEGER NOT NULL,
            PRIMARY KEY(term, number, id)
        ) WITHOUT ROWID;
        CREATE INDEX archive_terms_by_end ON archive_terms(term, end_us, id);
    )");
}

void ArchiveIndex::add(const Auction& lot) {
    Statement insert(database_, "REPLACE INTO archive_terms VALUES(?1, ?2, ?3, ?4)");
    insert.bind(2, lot.number).bind(3, lot.id).bind(4, end_us_of(lot));
    for (const Term term : all_terms_of(lot)) insert.bind(1, term).run();
}

void ArchiveIndex::remove(const Auction& lot) {
    Statement erase(database_, "DELETE FROM archive_terms WHERE term = ?1 AND number = ?2");
    erase.bind(2, lot.number);
    for (const Term term : all_terms_of(lot)) erase.bind(1, term).run();
}

void ArchiveIndex::search(const LotSearch& search, const VisitPlace& visit) {
    constexpr int first_other_term = 6;
    const std::string key = search.order == ListOrder::creation ? "number" : "end_us";
    std::string sql = "SELECT " + key + ", id FROM archive_terms AS lot WHERE term = ?1 AND (" +
                      key + ", id) > (?2, ?3) AND (" + key + ", id) < (?4, ?5)";
    for (std::size_t i = 1; i < search.terms.size(); ++i) {
        sql += " AND EXISTS(SELECT 1 FROM archive_terms WHERE term = ? AND number = lot.number)";
    }
    sql += search.order == ListOrder::latest_end ? " ORDER BY 1 DESC, 2 DESC" : " ORDER BY 1, 2";
    Statement rows(database_, sql);
    rows.bind(1, search.terms.empty() ? term_of(Fact::over) : search.terms.front());
    rows.bind(2, search.lower_bound().key).bind(3, search.lower_bound().id);
    rows.bind(4, search.upper_bound().key).bind(5, search.upper_bound().id);
    for (std::size_t i = 1; i < search.terms.size(); ++i) {
        rows.bind(first_other_term + static_cast<int>(i) - 1, search.terms[i]);
    }
    while (rows.step()) {
        if (!visit({rows.column_int(0), static_cast<AuctionId>(rows.column_int(1))})) return;
    }
}

}  // namespace gavel::auction
