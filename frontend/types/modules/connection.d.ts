// The modules of static/connection that have no JSDoc, as far as checked files use them.

/** Called before a request is sent again. */
type OnRetry = (words?: string) => void;

declare module '*/backlog.js' {
  class Backlog {
    readMine(): Promise<void>;
    need(saleId: string | null): void;
    has(saleId: string | null): boolean;
    lacks(saleId: string | null): boolean;
    search(filter: import('*/reads.js').LotFilter, isWanted?: (lot: Api.Auction) => boolean):
      Promise<string[]>;
  }
}

declare module '*/early_requests.js' {
  const CAN_SHARE: boolean;
  function readSales(): Promise<Api.Sales | null>;
  function streamPath(saleId: string | null, isQuick?: boolean): string;
  function lockStream(name: string, options: LockOptions): Promise<{ release(): void } | null>;
}

declare module '*/images.js' {
  function uploadImage(file: Blob, onProgress: (share: number) => void): Promise<Api.ImageHash>;
}

declare module '*/reads.js' {
  interface LotFilter {
    status?: Api.AuctionStatus | null;
    saleId?: string | null;
    q?: string | null;
    category?: string | null;
  }
  function readAuctions(query: LotFilter & { after?: string | null; limit: number }):
    Promise<{ auctions: Api.Auction[]; next: string | null }>;
  function readLotsOf(saleId: string): Promise<Api.Auction[]>;
  function readTaggedAuction(id: string): Promise<{ auction: AuctionWithBids; tag: string | null }>;
  function readLeanAuction(id: string): Promise<Api.Auction>;
  function readSale(id: string): Promise<With<Api.Sale, 'terms'>>;
  function readSettlement(saleId: string | null):
    Promise<{ bidder: string; lots: Api.SettledLot[] }[]>;
  function readCodes(paths: string[]): Promise<{ path: string; link: string; qr: Api.QrCode }[]>;
  function readAccounts(): Promise<Account[]>;
}

declare module '*/requests.js' {
  type Code = Api.ErrorCode | 'not_done' | 'result_unknown';
  class RequestError extends Error {
    constructor(message: string, status?: number, code?: Code | '', answer?: unknown);
    status: number;
    code: Code | '';
    answer: unknown;
    param: string;
    readonly isTemporary: boolean;
    readonly isAbsent: boolean;
  }
  function assertRequestError(error: unknown): asserts error is RequestError;
  function orNull<Result>(reading: Promise<Result>): Promise<Result | null>;
  function isRefusal(error: unknown, ...kinds: (Code | number)[]): error is RequestError;
  function reworded(messages: Partial<Record<Code, string>>): (error: unknown) => never;
  function unexpectedAnswer(): RequestError;
  type ReadOptions = { timeoutMs?: number; signal?: AbortSignal };
  /** The answer is `unknown` until the variable that takes it names its schema. */
  function read<Answer = unknown>(path: string, options?: ReadOptions): Promise<Answer>;
  function readTagged<Answer = unknown>(path: string, options?: ReadOptions):
    Promise<{ answer: Answer; tag: string | null }>;
  function request(path: string, options: RequestInit): Promise<Response>;
  function send<Answer = unknown>(method: string, path: string, body: string | null):
    Promise<{ response: Response; answer: Answer | null } | null>;
  function isFailure(status: number): boolean;
  function timeoutSignal(milliseconds: number, other?: AbortSignal): AbortSignal;
  function jsonOf<Answer = unknown>(response: Response): Promise<Answer | null>;
  function errorOf(response: Response, answer: unknown): RequestError;
  function reasonIn(answer: unknown): string | null;
}

declare module '*/server_clock.js' {
  class ServerClock {
    now(): number;
  }
  const serverClock: ServerClock;
}

declare module '*/session.js' {
  function signIn(identity: Model['identity'], proof: Api.SignIn, onRetry: OnRetry): Promise<void>;
  function rename(identity: Model['identity'], name: string, onRetry: OnRetry): Promise<void>;
  function updateIdentitySoon(identity: Model['identity']): void;
  function updateIdentity(identity: Model['identity']): Promise<boolean>;
  function updateSecretBids(identity: Model['identity']): Promise<boolean>;
}

declare module '*/stream.js' {
  class UpdateStream {
    readonly saleId: string | null;
    readonly state: 'connecting' | 'live' | 'paused' | 'reconnecting' | 'offline';
    readonly lastReceivedAt: number;
    follow(saleId: string | null, isQuick?: boolean): void;
    readonly isNarrow: boolean;
    readonly isPolling: boolean;
    readonly index: bigint | null;
    narrow(path: string, receive: (type: string, data: object) => void): void;
    widen(): void;
    reconnect(): void;
  }
}

declare module '*/writes.js' {
  type Method = 'POST' | 'PUT' | 'PATCH' | 'DELETE';
  function write<Answer = unknown>(method: Method, path: string, fields: object | null,
    onRetry?: OnRetry, ownKey?: string | null, headers?: { 'If-Match'?: string },
  ): Promise<{ answer: Answer; receipt: string | null; tag: string | null }>;
  function tryWrite<Answer = unknown>(method: Method, path: string, fields: object | null,
    onRetry?: OnRetry): Promise<{ answer: Answer }>;
  function onWithdrawn(listener: (origin: { path: string; href: string; title: string }) => void):
    void;
  function readAccountWith(reader: () => number): void;
  function createAuction(fields: Api.NewAuction, onRetry: () => void): Promise<Api.OneAuction>;
  function onBidPlaced(listener: (isSecret: boolean) => void): void;
  function pause(milliseconds: number): Promise<void>;
  function newIdempotencyKey(): string;
  type WithLot = { auction?: Api.Auction };
  type Written = {
    method: Method; path: string; response: Response;
    answer: WithLot & { results?: { response?: WithLot }[] };
  };
  function onWritten(listener: (written: Written) => Promise<void>): void;
  function changeAuction(auctionId: string,
    action: 'close' | 'cancel' | 'retract' | 'offer' | 'offer/accept' | 'offer/decline',
    fields: Api.Bidder & { price?: number, amount?: number },
    onRetry: () => void): Promise<Api.OneAuction>;
  function auctionPath(auctionId: string): string;
  function salePath(saleId: string): string;
  function partyKey(party: string | number): string;
  function paperPath(saleId: string, list: 'invoices' | 'statements', party: string | number):
    string;
}
