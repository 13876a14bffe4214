// The entries of LOT_FIELDS in state/lot_fields.js.

interface LotField {
  /**
   * - `note`: an optional line of text that needs no code. The form, the lot's page, the import and
   *   the export find its words by its name: `selling.NAME`, `selling.NAMEHint`, `lot.NAME` and
   *   `headings.NAME`.
   * - `text`: a text with its own place in the form and on the page.
   * - `amount`: money. The first one is required.
   * - `cell`: another column of a catalogue, with its own code in the import.
   * - `rule`: no column of a catalogue.
   */
  kind: 'note' | 'text' | 'amount' | 'cell' | 'rule';
  /** The longest text that the server accepts, in characters. */
  length?: number;
  /** `length` counts the bytes of UTF-8 instead. */
  inBytes?: true;
  /** The server's search reads it. */
  searched?: true;
  /** A correction can change it after the first bid: always, or while the lot is open. */
  amend?: 'always' | 'open';
  /** It names a person, so an import leaves it out of a line that is marked as anonymous. */
  personal?: true;
  /** An import cannot change it. A change of `live` would drop rules that the file does not show. */
  fixed?: true;
  /** It belongs to the lot's place in one sale, so a copy of the sale leaves it out. */
  ofSale?: true;
  /** The form keeps it for the next lot, as it keeps all rules. */
  stays?: true;
  /** Of a note: its names in spreadsheets, as lists with commas, the most specific list first. */
  columns?: readonly string[];
}

type LotFields = typeof import('../static/state/lot_fields.js').LOT_FIELDS;

/** The names of the fields of these kinds. */
type LotFieldName<Kind = LotField['kind']> = {
  [Name in keyof LotFields]: LotFields[Name]['kind'] extends Kind ? Name : never;
}[keyof LotFields];
