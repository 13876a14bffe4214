// The modules of static/views that have no JSDoc, as far as checked files use them.

declare module '*/credential_list.js' {
  class CredentialList<Credential extends { id: string }> {
    constructor(kind: string, words: (credential: Credential) => string,
      status: import('*/form_status.js').FormStatus);
    readonly root: HTMLElement;
    update(): Promise<void>;
    row(credential: Credential, words: string): HTMLElement;
    revoke(credential: Credential, onRetry: () => void): Promise<unknown>;
  }
}

declare module '*/sign_in_ways.js' {
  function emailField(hint: string): import('*/field.js').Field<HTMLInputElement>;
  function emailProblem(control: HTMLInputElement): string | null;
}

declare module '*/auction_card.js' {
  class AuctionCard {
    constructor(auctionId: string, model: Model);
    readonly root: HTMLElement;
    draw(auction: Lot): void;
    tick(): void;
  }
  function stageOf(auction: Lot): string;
  function stateOf(auction: Lot): string;
}

declare module '*/auction_actions.js' {
  class CloseAction {
    constructor(id: string, identity: Model['identity'], action: string);
    readonly root: HTMLElement;
    draw(auction: Lot): void;
  }
}

declare module '*/ask_amount.js' {
  function askAmount(read: { problem?: string; choices?: number[] }, currency: string | null):
    Promise<number | null>;
  function confirmBid(amount: number, currency: string | null, reason: string): Promise<boolean>;
  function confirmIfFarAbove(amount: number, auction: Lot): Promise<boolean>;
}

declare module '*/bids_page.js' {
  class BidReceipts {
    constructor(model: Model, requestDraw: () => void);
    readonly root: HTMLElement;
    open(address: { query: URLSearchParams }, isSought: boolean, isReturn: boolean): void;
    readonly hasFailed: boolean;
    draw(): void;
  }
}

declare module '*/purchases_page.js' {
  class Purchases {
    constructor(model: Model, onChange: () => void);
    readonly root: HTMLElement;
    readonly otherPapers: HTMLElement;
    readonly invoices: Invoice[];
    readonly isEmpty: boolean;
    open(areUnfolded: boolean): void;
    close(): void;
    draw(changes: { ids: Set<string> }): void;
  }
}

declare module '*/ask_name.js' {
  function identifyBidder(identity: Model['identity']): Promise<string | null>;
  function askName(identity: Model['identity'], reason?: string, action?: string): Promise<boolean>;
}

declare module '*/send_bid.js' {
  function sendBid(auctionId: string, bid: Api.NewBid, identity: Model['identity'],
    current: () => Lot, onRetry: OnRetry, check?: () => Promise<void>,
  ): Promise<{
    accepted: boolean; isTooLow?: boolean;
    resultFor(lot: Lot): { words: string; outcome: string };
  }>;
  function offStepWords(error: { answer?: unknown }, currency: Lot['currency']): string;
}

declare module '*/event_words.js' {
  function plainSentenceOf(event: LotEvent, auction: Lot): string;
  function sentenceWithLot(event: LotEvent, auction: Lot | undefined): (Node | string)[];
}

declare module '*/notices.js' {
  class Notices {
    show(kind: string, about: { id: string; name: string; href?: string }, words: string): void;
  }
}

declare module '*/account_fields.js' {
  import { Field } from '*/field.js';

  class RoleField extends Field<HTMLSelectElement> {
    constructor(role: Api.Role, roles?: Api.Role[]);
  }
  class LimitField extends Field<HTMLInputElement> {
    constructor(text: string);
    read(): Api.Limit | undefined;
  }
}

declare module '*/cards_page.js' {
  type GuestCard = Api.Card & Pick<Api.AccountChange, 'name' | 'limit'>
    & { expires_at?: number };
  class CardsPage {}
  function cardsOf(accounts: GuestCard[], model: Model, sale: Api.Sale | null): HTMLElement;
}

declare module '*/print_panel.js' {
  class PrintPanel {
    constructor(hint?: string);
    readonly root: HTMLElement;
    show(content: Node, link: string | null): void;
    clear(): void;
  }
  function printForm(fields: import('*/field.js').Field[], action: string, submit: () => void):
    import('../../static/parts/form.js').RequestForm;
  function houseLine(model: Pick<Model, 'house'>, sale?: Api.Sale | null): HTMLElement;
  function isOfThisComputer(link: string): boolean;
}

declare module '*/table_panel.js' {
  function panelWithTable(
    panel: { id: string; title: string; summary: Node[]; table: import('*/table.js').Table },
  ): HTMLElement;
}

declare module '*/image_field.js' {
  class ImageField {
    constructor(options?: { title?: string; most?: number; types?: string[]; name?: string });
    readonly root: HTMLElement;
    images: Api.LotImage[];
    ready(): Promise<unknown>;
    check(): boolean;
  }
  function problemOf(error: unknown): string;
}

declare module '*/lot_actions.js' {
  function isEditable(auction: Lot): boolean;
}

declare module '*/rule_options.js' {
  const RULES_OFF: { [Rule in keyof Api.SaleDefaults]: Api.SaleDefaults[Rule] | null };
  class RuleOptions {
    constructor(model: Model);
    readonly root: HTMLElement;
    readonly currency: string | null;
    readonly differsFromSale: boolean;
    set purpose(purpose: 'lot' | 'edit' | 'defaults');
    set sale(sale: Api.Sale | null);
    set saleCurrency(code: string | null);
    set houseCurrency(code: string | null);
    set hasEnd(hasEnd: boolean);
    draw(): void;
    read(): Partial<Api.NewAuction> | null;
    proposeSteps(areOn: boolean): void;
    refuseSeller(problem: string): void;
  }
}

declare module '*/shrink_image.js' {
  function shrinkImage(file: Blob, onDecoded?: (canvas: HTMLCanvasElement) => void):
    Promise<{ large: Blob; small: Blob }>;
}
