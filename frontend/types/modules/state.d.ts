// The modules of static/state that have no JSDoc, as far as checked files use them.

declare module '*/account_names.js' {
  const NAME_PENDING: string;
  function displayName(bidder: string, saleId?: string | null,
    isPaddleFirst?: boolean): string;
  function setAccountName(number: number, name: string | null | undefined): void;
}

declare module '*/auction.js' {
  function readAuction(raw: Api.Auction, before?: Lot): Lot;
  function isOpen(auction: Lot): boolean;
  function hasBids(auction: Lot): boolean;
  function isSold(auction: Lot): boolean;
  function voidedAt(auction: Lot, identity: Model['identity']): number;
  function countedBids(auction: Lot): number;
  function winnerOf(auction: Lot): string;
  function lotNumberOf(auction: Lot): string;
  function numberKey(number: string): string;
}

declare module '*/house.js' {
  type Choice = 'currency' | 'logo' | 'accent' | 'time_zone' | 'language' | 'bidder_names'
    | 'staff_sign_in';
  type Profile = Record<Exclude<keyof Api.House, Choice>, string> & Record<Choice, string | null>;
  class House {
    readonly profile: Profile;
    readonly name: string;
    readonly currency: string | null;
    readonly tellsHowToPay: boolean;
    has(name: keyof Profile): boolean;
    listen(listener: () => void): void;
  }
}

declare module '*/identity.js' {
  class Identity {
    readonly account: Required<Pick<Api.Account,
      'number' | 'name' | 'role' | 'limit' | 'commitments' | 'for_bidding' | 'merged' | 'email'
      | 'may_consent' | 'language'>>
      & {card: Api.SavedCard | null, held_order: Api.HeldOrder | null} | null;
    consentIn(saleId: string): Api.CardConsent | undefined;
    limitIn(saleId: string | null): number | null;
    readonly name: string;
    readonly chosenName: string;
    readonly hasFreeName: boolean;
    readonly secretBids: Map<string, number[]>;
    choose(name: string): string | null;
    leftFor(where: { sale_id: string | null; currency: string | null }): number | null;
    hasLimitByTicket(saleId: string): boolean;
    readonly saleIds: string[];
    readonly mayRegister: boolean;
    readonly isKnown: boolean;
    readonly isOpenMode: boolean;
    readonly isOperator: boolean;
    readonly isAtDesk: boolean;
    readonly mayAudit: boolean;
    readonly mayBid: boolean;
    awaitsApproval(saleId: string | null): boolean;
    readonly maySell: boolean;
    is(bidder: string): boolean;
    sells(auction: Lot): boolean;
    readonly ways: string[];
    mayManage(account: {role?: string}): boolean;
    isPaddle(text: string): boolean;
    readBidder(text: string): string | null;
    addCreated(auctionId: string): void;
    listen(listener: (renamed: boolean) => void): void;
  }
  function nameProblem(name: string): string | null;
}

declare module '*/list_order.js' {
  function byCatalogue(a: Lot, b: Lot): number;
  function inOrder(lots: Lot[], sort: 'number' | 'ending'): Lot[];
  function matcher(search: string): (lot: Lot) => boolean;
}

declare module '*/receipts.js' {
  type Offer = { auction_id: string; bidder: string; amount: number; time: number };
  function offersOf(bidder: string): Offer[];
  function addOffers(offers: Offer[]): void;
  /** A bid or purchase of this browser. `time` is in seconds, and `hash` is that of its line. */
  type KeptBid = {
    act: string; auction_id: string; name: string; bidder?: string; amount?: number;
    max_amount?: number; salt?: string; time: number; hash: string;
  };
  function receipts(): KeptBid[];
}

declare module '*/rules.js' {
  const EBAY_INCREMENTS: { below?: number; step: number }[];
  function incrementAt(price: number, increments?: Api.Increments | null): number;
  function pauseAllLots(isOn: boolean): void;
  function isSalePaused(lot: Lot): boolean;
  function isPaused(lot: Lot): boolean;
  function isScheduled(lot: Lot): boolean;
  function isSealed(lot: Lot): boolean;
  function isSeller(lot: Lot, identity: Model['identity']): boolean;
}

declare module '*/settlement.js' {
  function isPaid(lot: Api.Auction | Api.SettledLot): boolean;
  function isCollected(lot: Api.Auction | Api.SettledLot): boolean;
}

declare module '*/standings.js' {
  class Standings {
    has(id: string): boolean;
    join(id: string, bidAt?: number): void;
    of(auction: Lot): 'leading' | 'outbid' | 'voided' | 'waiting' | 'won' | 'lost' | null;
  }
}

declare module '*/storage.js' {
  function loadText(key: string): string | null;
  function loadJson(key: string): unknown;
  function saveText(key: string, text: string): void;
  function loadForTab(key: string): string | null;
  function saveForTab(key: string, text: string): void;
}

declare module '*/store.js' {
  class Store {
    readonly loaded: boolean;
    isDiscarded(id: string): boolean;
    readonly auctions: ReadonlyMap<string, Lot>;
    readonly events: { serial: number; event: LotEvent }[];
    readonly totals: { auctions: number; open: number; bids: number };
    auction(id: string | null): Lot | undefined;
    clear(): void;
    readonly truncated: boolean;
    putAuction(auction: Api.Auction): void;
    addAuctions(auctions: Api.Auction[], more?: number): void;
    putWritten(auctions: Api.Auction[], index: bigint): void;
    hasReached(index: bigint): boolean;
    redraw(id: string): void;
    discardSale(saleId: string): void;
    listen(listener: {
      auction?: (before: Lot | undefined, after: Lot) => void;
      event?: (event: LotEvent, id: string) => void;
      snapshot?: () => void;
      discarded?: (auction: Lot) => void;
    }): () => void;
  }
}

declare module '*/watch_list.js' {
  class WatchList {
    readonly ids: string[];
    readonly auctions: Lot[];
    has(id: string): boolean;
    toggle(id: string): void;
  }
}
