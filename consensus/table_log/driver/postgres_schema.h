#pragma once

#include <string>

#include "common/storage/migrations.h"

namespace gavel::table_log {

inline constexpr const char* attachments_schema = R"(
CREATE TABLE gavel.attachments (
    sha256 bytea PRIMARY KEY,
    version bigint NOT NULL,
    added_at timestamptz NOT NULL DEFAULT now(),
    bytes bytea NOT NULL
);
COMMENT ON TABLE gavel.attachments IS
    'Pictures (version 0) and the records of people, which the log names by their hashes';
)";

inline constexpr const char* auctions_view = R"(
CREATE OR REPLACE VIEW gavel.auctions AS
SELECT a.auction_id, a.name, a.description, a.starting_bid, a.time AS created_at,
    coalesce(s.status, a.status) AS status,
    coalesce(b.amount, a.starting_bid) AS current_bid,
    nullif(b.bidder, '') AS highest_bidder,
    (SELECT count(*) FROM gavel.feed f
     WHERE f.auction_id = a.auction_id AND f.type IN ('bid', 'retracted')) AS bids,
    coalesce(e.closes_at, a.closes_at) AS closes_at,
    s.time AS status_since
FROM (SELECT DISTINCT ON (auction_id) auction_id, name, description, starting_bid, closes_at,
          min(status) OVER (PARTITION BY auction_id) AS status,
          min(time) OVER (PARTITION BY auction_id) AS time
      FROM gavel.feed WHERE type IN ('created', 'edited', 'corrected')
      ORDER BY auction_id, index DESC, n DESC) a
LEFT JOIN LATERAL
    (SELECT amount, bidder FROM gavel.feed f
     WHERE f.auction_id = a.auction_id
         AND f.type IN ('bid', 'retracted', 'closed', 'ended', 'settled', 'corrected')
     ORDER BY index DESC, n DESC LIMIT 1) b ON true
LEFT JOIN LATERAL
    (SELECT closes_at FROM gavel.feed f
     WHERE f.auction_id = a.auction_id AND f.closes_at IS NOT NULL
     ORDER BY index DESC, n DESC LIMIT 1) e ON true
LEFT JOIN LATERAL
    (SELECT status, time FROM gavel.feed f
     WHERE f.auction_id = a.auction_id AND f.type IN ('opened', 'closed', 'ended')
     ORDER BY index DESC, n DESC LIMIT 1) s ON true;
COMMENT ON VIEW gavel.auctions IS 'Each auction as everybody sees it now';
)";

inline constexpr const char* treasury_schema = R"(
CREATE TABLE gavel.ledgers (
    sale_id bigint,
    bidder text,
    index bigint NOT NULL,
    invoice jsonb NOT NULL,
    statement jsonb NOT NULL,
    PRIMARY KEY (sale_id, bidder)
);
COMMENT ON TABLE gavel.ledgers IS
    'The private invoices and statements of all sales; read them through the views treasury_*';

CREATE VIEW gavel.treasury_invoices AS
SELECT sale_id, bidder, i.* FROM gavel.ledgers, jsonb_to_record(invoice) AS i (sale_name text,
    currency text, number bigint, hammer numeric, premium numeric, tax numeric, total numeric,
    paid numeric, balance numeric)
WHERE invoice -> 'lines' <> '[]' OR invoice -> 'documents' <> '[]' OR invoice -> 'payments' <> '[]';
COMMENT ON VIEW gavel.treasury_invoices IS 'The present position of each buyer in each sale';

CREATE VIEW gavel.treasury_documents AS
SELECT sale_id, bidder, invoice ->> 'currency' AS currency, d.number, d.kind,
    to_timestamp(d.issued_at) AS issued_at, d.hammer, d.premium, d.tax, d.total, d.taxes, d.lines
FROM gavel.ledgers, jsonb_to_recordset(invoice -> 'documents') AS d (number bigint, kind text,
    issued_at double precision, hammer numeric, premium numeric, tax numeric, total numeric,
    taxes jsonb, lines jsonb);
COMMENT ON VIEW gavel.treasury_documents IS 'Issued invoices and credit notes';

CREATE VIEW gavel.treasury_payments AS
SELECT sale_id, bidder, invoice ->> 'currency' AS currency, l.is_payout, p.amount, p.method,
    to_timestamp(p.time) AS time, p."by" AS entered_by
FROM gavel.ledgers,
    LATERAL (VALUES (false, invoice -> 'payments'), (true, statement -> 'payouts'))
        AS l (is_payout, list),
    jsonb_to_recordset(l.list) AS p (amount numeric, method text, time double precision, "by" text);
COMMENT ON VIEW gavel.treasury_payments IS 'Payments of buyers, and payouts to consignors';

CREATE VIEW gavel.treasury_statements AS
SELECT sale_id, bidder, s.* FROM gavel.ledgers, jsonb_to_record(statement) AS s (sale_name text,
    currency text, hammer numeric, commission numeric, tax numeric, total numeric, paid numeric,
    balance numeric)
WHERE statement -> 'lots' <> '[]';
COMMENT ON VIEW gavel.treasury_statements IS 'What each consignor gets from each sale';
)";

// gavel.place() needs a function that managed databases can forbid. Without it, the row names the
// table of the entries and the transaction that writes the row, which PostgreSQL keeps as its xmin.
// The table alone would not do: two restores to new servers give it the same oid.
inline constexpr const char* insert_origin_sql = R"(
INSERT INTO gavel.origin
SELECT CASE WHEN has_function_privilege('pg_control_system()', 'EXECUTE') THEN gavel.place()
    ELSE 'xid ' || txid_current() % 4294967296 || '/' || 'gavel.entries'::regclass::oid END;
)";

// A dump carries the row of gavel.origin to another server or to new tables, where it no longer
// describes its place. A standby has the same place as its primary. An operator may have created
// the table before this step (docs/operators/postgresql.md).
inline const std::string origin_schema = std::string(R"(
CREATE OR REPLACE FUNCTION gavel.place() RETURNS text LANGUAGE sql AS $$
    SELECT system_identifier || '/' || 'gavel.entries'::regclass::oid FROM pg_control_system() $$;
CREATE TABLE IF NOT EXISTS gavel.origin (place text);
COMMENT ON TABLE gavel.origin IS
    'Where the log was written. A row that names another place means that it was restored';
)") + insert_origin_sql;

// The version is in gavel.log. Services of the release before may still use the tables while a step
// runs, and after it.
inline const Migrations migrations{
    .oldest_version = 1,
    .steps = {attachments_schema, auctions_view, treasury_schema, origin_schema}};

// The other tables and views of a log. Their comments are shown by \d+ in psql.
inline constexpr const char* schema = R"(
CREATE SCHEMA IF NOT EXISTS gavel;

CREATE TABLE gavel.log (
    id text PRIMARY KEY,
    version bigint NOT NULL,
    events_index bigint NOT NULL
);
COMMENT ON TABLE gavel.log IS
    'One row: the id of the log, the version of the tables, and the entry that events has reached';

CREATE TABLE gavel.entries (
    index bigint PRIMARY KEY,
    epoch bigint NOT NULL,
    record bytea NOT NULL
);
COMMENT ON TABLE gavel.entries IS
    'All commands in order, with secrets such as maximum bids. Never change or delete a row';

CREATE TABLE gavel.epochs (
    epoch bigint PRIMARY KEY,
    first_index bigint NOT NULL,
    process text NOT NULL,
    url text NOT NULL,
    began_at timestamptz NOT NULL DEFAULT now()
);
COMMENT ON TABLE gavel.epochs IS
    'The auction services that have owned the log, one after the other. The last one is active';

CREATE TABLE gavel.members (
    url text PRIMARY KEY,
    id bigint NOT NULL UNIQUE,
    process text NOT NULL,
    seen_at timestamptz NOT NULL
);
COMMENT ON TABLE gavel.members IS 'The auction services that use the log now';

CREATE TABLE gavel.snapshots (
    index bigint,
    piece bigint,
    pieces bigint NOT NULL,
    epoch bigint NOT NULL,
    state bytea NOT NULL,
    PRIMARY KEY (index, piece)
);
COMMENT ON TABLE gavel.snapshots IS
    'The state after the entry with this index, from which services start, with secrets';

CREATE TABLE gavel.feed (
    auction_id bigint,
    index bigint,
    n integer,
    type text NOT NULL,
    time timestamptz NOT NULL,
    bidder text,
    amount numeric,
    closes_at timestamptz,
    automatic boolean,
    retracted_by text,
    name text,
    description text,
    starting_bid numeric,
    status text,
    rules jsonb,
    rule_state jsonb,
    details jsonb,
    settlement jsonb,
    PRIMARY KEY (auction_id, index, n)
);
COMMENT ON TABLE gavel.feed IS
    'The public events of all auctions; read them through the views events, bids and auctions';

CREATE VIEW gavel.events AS SELECT * FROM gavel.feed;
COMMENT ON VIEW gavel.events IS
    'Each public change of an auction, about a second after it';

CREATE VIEW gavel.bids AS
SELECT auction_id, index, time, bidder, amount, automatic, retracted_by
FROM gavel.feed WHERE type IN ('bid', 'retracted');
COMMENT ON VIEW gavel.bids IS
    'The bids as everybody sees them. After a retraction there is a row with the new highest bid';
)";

}  // namespace gavel::table_log
