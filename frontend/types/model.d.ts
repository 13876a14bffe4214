// The state that the views share.

/** The parts that app.js connects. */
interface Model {
  store: import('*/store.js').Store;
  identity: import('*/identity.js').Identity;
  house: import('*/house.js').House;
  sales: import('../static/state/sales.js').Sales;
  standings: import('*/standings.js').Standings;
  watchList: import('*/watch_list.js').WatchList;
  stream: import('*/stream.js').UpdateStream;
  clock: import('*/server_clock.js').ServerClock;
  /** deferred.js adds it after the first view. */
  backlog?: import('*/backlog.js').Backlog;
  /** The staff's frame adds it, and keeps it on the chosen sale. */
  openWork?: import('../static/connection/open_work.js').OpenWorkWatch;
  /** The staff's frame adds it. */
  restore?: import('../static/connection/restore.js').RestoreWatch;
}

/** The result of Store.takeChanges(), or `all` alone. */
interface Changes {
  all: boolean;
  people?: boolean;
  ids?: Set<string>;
  arrived?: boolean;
  ends?: boolean;
}

/** The result of readAuction(). A missing text is ''. */
interface Lot extends Record<LotFieldName<'text' | 'note'>, string>, Required<Pick<Api.Auction,
  'id' | 'lot_number' | 'lot' | 'images' | 'starting_bid' | 'current_bid' | 'highest_bidder'
  | 'duration_seconds' | 'status' | 'closing_time' | 'bid_count' | 'uncounted_bids'>> {
  sale_id: string | null;
  /** numberKey() of `lot_number`. */
  order: string;
  value: number | null;
  estimate_low: number | null;
  estimate_high: number | null;
  hammer_tax_percent: number | null;
  currency: string | null;
  rules: LotRules | null;
  live: Api.Live | null;
  units: number;
  corrections: LotCorrection[];
  isVoided: boolean;
  cancelled: boolean;
  isSettled: boolean;
  offer: NonNullable<NonNullable<Api.Auction['settlement']>['offer']> | null;
}

interface LiveLot extends Lot {
  live: Api.Live;
}

/** The result of readRules(). */
interface LotRules extends Required<Pick<Api.Auction, 'state' | 'format' | 'seller' | 'proxy'
  | 'retractions' | 'opens_at' | 'can_buy_now' | 'extensions' | 'winner'>> {
  currency: string | null;
  increments: Api.Increments | null;
  bids_on_steps: boolean;
  buy_now_price: number | null;
  buy_now_policy: Api.BuyNowPolicy | '';
  soft_close: Api.SoftClose | null;
  dutch: Api.Dutch | null;
  min_next_bid: number | null;
  reserve_met: boolean | null;
  outcome: NonNullable<Api.Auction['outcome']> | '';
  price: number | null;
}

interface LotCorrection extends Required<Pick<Api.Correction,
  'kind' | 'reason' | 'by' | 'time' | 'bidder' | 'all' | 'changed'>> {
  price: number | null;
  bid_number: number | null;
  earlier: Pick<Lot, 'name' | 'description' | 'category' | 'images'>;
}

/** An event of the history, as readEvent() makes it. */
interface LotEvent
  extends Pick<Api.HistoryEvent, 'auction_id' | 'event_type' | 'payload' | 'timestamp'> {
  bid: { bidder: string; amount: number } | null;
  retraction: { bidder: string; amount: number } | null;
  act: { name: string; isUndone: boolean; call: string; ask: number } | null;
}
