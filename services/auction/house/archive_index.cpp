#include "services/auction/house/archive_index.h"

#include <ranges>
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

// Runs both statements with each term of the lot as ?1, and its id as ?2. The second also gets its
// end as ?3.
void run_for_terms(Database& database, const Auction& lot, const char* by_id_sql,
                   const char* by_end_sql) {
    Statement by_id(database, by_id_sql);
    Statement by_end(database, by_end_sql);
    by_id.bind(2, lot.id);
    by_end.bind(2, lot.id).bind(3, end_us_of(lot));
    for (const std::int64_t term : all_terms_of(lot)) {
        by_id.bind(1, term).run();
        by_end.bind(1, term).run();
    }
}

}  // namespace

bool ArchiveIndex::exists_in(Database& database) {
    return database.query_text("SELECT count(*) FROM sqlite_master WHERE name = 'archive_terms'") !=
           "0";
}

void ArchiveIndex::create_in(Database& database) {
    database.execute(R"(
        CREATE TABLE archive_terms(term INTEGER, id INTEGER, PRIMARY KEY(term, id)) WITHOUT ROWID;
        CREATE TABLE archive_ends(
            term INTEGER, end_us INTEGER, id INTEGER, PRIMARY KEY(term, end_us, id)
        ) WITHOUT ROWID;
    )");
}

void ArchiveIndex::add(const Auction& lot) {
    run_for_terms(database_, lot, "INSERT OR IGNORE INTO archive_terms VALUES(?1, ?2)",
                  "INSERT OR IGNORE INTO archive_ends VALUES(?1, ?3, ?2)");
}

void ArchiveIndex::remove(const Auction& lot) {
    run_for_terms(database_, lot, "DELETE FROM archive_terms WHERE term = ?1 AND id = ?2",
                  "DELETE FROM archive_ends WHERE term = ?1 AND end_us = ?3 AND id = ?2");
}

void ArchiveIndex::search(const LotSearch& search, const VisitPlace& visit) {
    const bool is_by_end = search.order != ListOrder::creation;
    std::string sql =
        is_by_end ? "SELECT end_us, id FROM archive_ends AS lot"
                    " WHERE term = ?1 AND (end_us, id) > (?2, ?3) AND (end_us, id) < (?4, ?5)"
                  : "SELECT 0, id FROM archive_terms AS lot WHERE term = ?1 AND id > ?3";
    for (const Term term : search.terms | std::views::drop(1)) {
        sql += " AND EXISTS(SELECT 1 FROM archive_terms WHERE term = " + std::to_string(term) +
               " AND id = lot.id)";
    }
    sql += search.order == ListOrder::latest_end ? " ORDER BY end_us DESC, id DESC"
           : is_by_end                           ? " ORDER BY end_us, id"
                                                 : " ORDER BY id";
    Statement rows(database_, sql);
    rows.bind(1, std::int64_t{search.terms.empty() ? term_of(Fact::over) : search.terms.front()});
    rows.bind(2, search.lower_bound().end_us).bind(3, search.lower_bound().id);
    if (is_by_end) rows.bind(4, search.upper_bound().end_us).bind(5, search.upper_bound().id);
    while (rows.step()) {
        if (!visit({rows.column_int(0), static_cast<AuctionId>(rows.column_int(1))})) return;
    }
}

}  // namespace gavel::auction
