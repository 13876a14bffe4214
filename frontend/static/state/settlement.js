// The lots of winners, and whether they are paid and collected.

// pages: the answers to GET /api/settlement. The lots of a winner can continue on the next page.
// Returns [{ bidder, name, email, paddle, lots }]; the lots without a winner have the bidder ''.
export function winnersIn(pages) {
  const winners = new Map();
  for (const row of pages.flatMap((page) => page.winners)) {
    const { bidder = '', name = '', email, paddle, lots } = row;
    const known = winners.get(bidder);
    if (known === undefined) winners.set(bidder, { bidder, name, email, paddle, lots: [...lots] });
    else known.lots.push(...lots);
  }
  return [...winners.values()];
}

export function isPaid({ settlement }) {
  return settlement?.paid_at !== undefined;
}

// A paid lot of a sale can still bear the debt for its bill's lines without a lot, such as gifts.
export function hasDebt(lot) {
  return !isPaid(lot) || lot.owed > 0;
}

export function isCollected({ settlement }) {
  return settlement?.collected_at !== undefined;
}

// The debts for these lots, as [{ currency, amount }]; currency is null for the default. In
// a sale, a debt includes fees and part payments.
export function sumsOf(lots) {
  const sums = new Map();
  for (const { price = 0, amount = price, owed = amount, currency = null } of lots) {
    sums.set(currency, (sums.get(currency) ?? 0) + owed);
  }
  return [...sums].map(([currency, amount]) => ({ currency, amount }));
}
