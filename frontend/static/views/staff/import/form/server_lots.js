// What the import and the export of a catalogue ask of the server.

import { readAuctions } from '../../../../connection/reads.js';
import { readList } from '../../../../connection/lists.js';
import { isRefusal, RequestError } from '../../../../connection/requests.js';
import { patiently, readReserve } from '../../../../connection/staff_requests.js';
import { AUCTIONS_PER_PAGE, REQUEST_TIMEOUT_MS, SHORT_ENTRIES_PAGE } from '../../../../limits.js';

/** @typedef {Api.Auction & {reserve?: number | null}} ServerLot see addReserves() */

const TOO_OFTEN = 429;

/**
 * The lots of a sale in catalogue order, or the open ones without a sale.
 * @param {string | null} saleId
 * @returns {Promise<ServerLot[]>}
 */
export async function readLotsOf(saleId) {
  const lots = [];
  /** @type {import('../../../../connection/reads.js').LotFilter} */
  const filter = saleId === null ? { status: 'OPEN' } : { saleId };
  /** @type {string | null} */
  let after = null;
  do {
    const page = await patiently(() =>
      readAuctions({ ...filter, after, limit: AUCTIONS_PER_PAGE }),
    );
    lots.push(...page.auctions);
    after = page.next;
  } while (after !== null);
  return lots.filter((lot) => (lot.sale_id ?? null) === saleId);
}

/**
 * Gives each lot its `reserve`: null if it has none, undefined if the user may not read it.
 * @param {ServerLot[]} lots
 * @param {string | null} saleId
 * @param {{account: unknown, isOperator: boolean}} identity
 */
export async function addReserves(lots, saleId, { account, isOperator }) {
  const secret = lots.filter((lot) => lot.reserve_met !== undefined);
  for (const lot of lots) lot.reserve = lot.reserve_met === undefined ? null : undefined;
  if (secret.length === 0 || account === null) return;
  /** @type {Promise<Api.Reserves>} */
  const reading = readList(`api/reserves${saleId === null ? '' : `?sale_id=${saleId}`}`,
    ['reserves'], { limit: SHORT_ENTRIES_PAGE, timeoutMs: REQUEST_TIMEOUT_MS });
  /** @type {Api.Reserves} */
  const { reserves } = await reading.catch((error) => {
    if (isRefusal(error, 403)) return { reserves: {} };
    throw error;
  });
  for (const lot of secret) {
    lot.reserve = reserves[lot.id];
    // The list lacks the reserves of ended lots outside sales, so they are read one by one.
    if (isOperator) lot.reserve ??= await patiently(() => readReserve(lot.id));
  }
}

/**
 * True if the requests after this one would fail, too.
 * @param {unknown} error
 */
export function stopsImport(error) {
  return (
    error instanceof RequestError && (error.isTemporary || [401, TOO_OFTEN].includes(error.status))
  );
}
