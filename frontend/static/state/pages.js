// Who may open which page.

/**
 * Everybody may open the views and sections that are missing here.
 * @type {Record<string, (identity: Model['identity']) => boolean>}
 */
const RIGHTS = {
  mine: (identity) => identity.mayBid,
  bids: (identity) => identity.mayBid,
  purchases: (identity) => identity.mayBid,
  settlement: (identity) => identity.isAtDesk,
  checkout: (identity) => identity.isAtDesk,
  credits: (identity) => identity.isAtDesk,
  consignors: (identity) => identity.isAtDesk,
  report: (identity) => identity.isAtDesk || identity.mayAudit,
  sell: (identity) => identity.maySell,
  operators: (identity) => mayOpen('status', identity) || identity.isAtDesk,
  status: (identity) => identity.isOpenMode || identity.mayAudit,
  sales: (identity) => identity.isOperator,
  sale: (identity) => identity.isOperator,
  saleForm: (identity) => identity.isOperator,
  desk: (identity) => identity.isAtDesk,
  orders: (identity) => identity.isAtDesk,
  items: (identity) => identity.isOperator,
  live: (identity) => identity.isAtDesk,
  auctioneer: (identity) => identity.isAtDesk,
  people: (identity) => identity.isAtDesk,
  guests: (identity) => identity.isAtDesk,
  results: (identity) => identity.isAtDesk,
  cards: (identity) => identity.isAtDesk,
  poster: (identity) => identity.isAtDesk,
  labels: (identity) => identity.isOperator || identity.isOpenMode,
  house: (identity) => identity.isOperator,
  setup: (identity) => identity.isOperator,
  reprint: (identity) => identity.isOperator,
  mails: (identity) => identity.isOperator,
  recovery: (identity) => identity.isOperator,
  audit: (identity) => identity.mayAudit,
  account: (identity) => identity.account !== null,
};

/**
 * @param {string} name
 * @param {Model['identity']} identity
 */
export function mayOpen(name, identity) {
  return RIGHTS[name]?.(identity) ?? true;
}
