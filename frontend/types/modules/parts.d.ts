// The modules of static/parts that have no JSDoc, as far as checked files use them.

declare module '*/amount_field.js' {
  import { AmountOptions } from '*/amounts.js';
  import { Field } from '*/field.js';

  class AmountField extends Field<HTMLInputElement> {
    constructor(label: string, properties: Partial<HTMLInputElement>, hint?: string);
    read(options?: AmountOptions): number | undefined;
    peek(options: AmountOptions): number;
  }
}

declare module '*/confirmation.js' {
  type Question = { title: string; body: Node | string; action: string; danger?: boolean };
  function confirm(question: Question): Promise<boolean>;
  function confirmationForm(question: Question):
    { form: HTMLFormElement; cancel: HTMLButtonElement };
  function dialogOf(form: HTMLFormElement): HTMLDialogElement;
  function opened(dialog: HTMLDialogElement): Promise<string>;
}

declare module '*/element.js' {
  function element<Tag extends keyof HTMLElementTagNameMap>(tag: Tag,
    properties?: Partial<HTMLElementTagNameMap[Tag]>, ...children: (Node | string)[]
  ): HTMLElementTagNameMap[Tag];
  function svgElement(tag: string, attributes?: Record<string, string | number>,
    ...children: Node[]): SVGElement;
  function timeElement(unixSeconds: number): HTMLTimeElement;
  function setData(node: HTMLElement, name: string, value: string): void;
  function newId(prefix: string): string;
  function setText(node: Node, text: string): void;
  function replaceKeepingFocus(node: Element, ...children: (Node | string)[]): void;
}

declare module '*/field.js' {
  type FormControl = HTMLInputElement | HTMLSelectElement | HTMLTextAreaElement;
  class Field<Control extends FormControl = FormControl> {
    constructor(label: string, control: Control, hint?: string);
    readonly control: Control;
    readonly root: HTMLElement;
    readonly value: Control['value'];
    sentAs(...paths: string[]): this;
    setHint(hint: string): void;
    showProblem(problem: string | null): boolean;
    clear(): void;
  }
}

declare module '*/form_status.js' {
  import { RequestError } from '*/requests.js';

  type Outcome = 'waiting' | 'done' | 'refused' | 'none';
  class FormStatus {
    constructor(form: HTMLElement);
    readonly busy: boolean;
    follow<Answer>(request: (onRetry: () => void) => Promise<Answer>,
      onAnswer: (answer: Answer) => string): Promise<void>;
    show(words: string, outcome?: Outcome): void;
    showError(error: RequestError): void;
  }
  function statusLine(): HTMLElement;
  function showingRetries(line: HTMLElement): OnRetry;
  function showStatus(line: HTMLElement, words: string, outcome: Outcome): void;
  function showError(line: HTMLElement, error: RequestError): void;
}

declare module '*/lot_image.js' {
  class LotImage {
    constructor(options: { sizes: string; isFirst?: boolean; isInList?: boolean });
    readonly root: HTMLElement;
    draw(auction: Lot): void;
  }
  function pathOf(hash: Api.ImageHash): string;
}

declare module '*/qr_code.js' {
  function qrCode(rows: Api.QrCode, label: string): Element;
}

declare module '*/router.js' {
  function addressIn(hash: string): { path: string[]; query: URLSearchParams };
  function hashOf(path: string[], parameters?: Record<string, string | null>): string;
  function hashAt(url?: URL): string;
  function replaceHash(hash: string): void;
  function redirect(hash: string): void;
  function guardView(guard: (event: HashChangeEvent) => boolean): void;
}

declare module '*/save_file.js' {
  function saveFile(blob: Blob, name: string): void;
}

declare module '*/standing_strip.js' {
  function withReserve(words: string, auction: Lot): string;
}

declare module '*/table.js' {
  type Column = { name: string; isNumber?: boolean; isHeader?: boolean };
  class Table {
    constructor(label: string, columns: Column[], className?: string);
    readonly root: HTMLTableElement;
    row(key: string | number, cells: (Node | string | (Node | string)[])[], state?: string):
      HTMLTableRowElement;
    show(rows: HTMLElement[]): void;
    focus(name: string): void;
  }
  function dataText(textContent: string): HTMLElement;
}
