// The form of every import: it takes a spreadsheet, shows its columns, asks where two readings are
// plausible, and previews what each line would do. A Kind knows the lots, guests or results.
//
// The preview compares the file with what the server has, and so does the result. So an import that
// was interrupted, or is repeated, does only what is still missing.

import { RequestError } from '../../../../connection/requests.js';
import { formatChoices, formatWhole } from '../../../../format/locale.js';
import { filledCells, gridOf } from '../../../../format/sheets/columns.js';
import { shortened } from '../../../../format/text.js';
import { TEXT_SHOWN } from '../../../../limits.js';
import { button, check, select } from '../../../../parts/controls.js';
import { element, setText } from '../../../../parts/element.js';
import { Field } from '../../../../parts/field.js';
import { onSubmit } from '../../../../parts/form.js';
import { FormStatus, statusLine } from '../../../../parts/form_status.js';
import { texts } from '../../../../texts/staff_texts.js';
import { problemOf } from '../../lots/pictures/image_field.js';
import { nameOf } from '../cells/cell_reader.js';
import { ColumnPanel, samplesOf } from './column_panel.js';
import { DialectQuestion } from '../files/dialect_question.js';
import { EncodingQuestion } from '../files/encoding_question.js';
import { loadTicks, saveTicks } from '../cells/kept_ticks.js';
import { RowTable } from './row_table.js';
import { stopsImport } from './server_lots.js';
import { excessOf, sheetsOfFile, sheetsOfText } from '../files/sheet_files.js';
import { listed, Summary } from './summary.js';
import { TickingPanel } from './ticking_panel.js';

/** @typedef {import('../../../../format/sheets/columns.js').Doubt} Doubt */
/** @typedef {import('../../../../format/sheets/csv_lines.js').Sheet} Sheet */
/** @typedef {import('../cells/cell_reader.js').Grid} Grid */

/**
 * @typedef {object} Row
 * @property {number | null} line null: the file lacks it
 * @property {'new' | 'changed' | 'unchanged' | 'wrong' | 'skipped' | 'missing'} state
 * @property {() => string[]} cells one for each of Kind.columns
 * @property {() => string[]} words its problems, or its changes and notes
 * @property {boolean} [needsConsent]
 * @property {number} [price] for the summary
 * @property {string | null} [currency]
 */

/** @typedef {{words: string, href?: string, isRefused?: boolean}} Result of sending a row */

/**
 * @typedef {object} Progress
 * @property {() => void} onRetry
 * @property {(row: Row, result: Result) => void} finish
 * @property {(row: Row, problem: string) => void} refuse
 * @property {(row: Row, send: () => Promise<Result>) => Promise<void>} attempt calls one of them
 */

/**
 * @template {Row} [Planned=Row]
 * @typedef {object} Kind
 * @property {string} words what to choose
 * @property {import('../../../../format/sheets/columns.js').Fields} fields
 * @property {string[][]} required a column must have one field of each list
 * @property {{name: string, isNumber?: boolean}[]} columns of the preview
 * @property {Node[]} [buttons]
 * @property {Node} [hint]
 * @property {Node[]} [options]
 * @property {(file: File) => string | null} [takeFile]
 * @property {import('../../../../format/sheets/columns.js').Refine} [refine]
 * @property {import('../../../../format/sheets/columns.js').JoinHeader} [joinHeader]
 * @property {() => Promise<void>} load reads what the server has
 * @property {(grid: Grid, answers: import('../cells/cell_reader.js').Answers) => {rows: Planned[],
 *   question: import('../cells/cell_reader.js').Question | null, note?: string,
 *   isBlocked?: boolean, tickings?: import('../cells/cell_reader.js').Ticking[]}} plan
 * @property {(rows: Planned[]) => string[][]} facts for the summary, each with its name
 * @property {(created: number, changed: number) => string} actionWords
 * @property {(count: number) => string} [consentWords]
 * @property {(rows: Planned[], progress: Progress) => Promise<void>} apply
 * @property {(rows: Planned[]) => string} resultWords
 */

const SHEET_FILE = /\.(?:csv|tsv|xlsx)$/i;

/**
 * @param {string} words
 * @param {Partial<HTMLInputElement>} properties of the input
 * @param {(files: File[]) => void} onFiles
 */
export function fileButton(words, properties, onFiles) {
  const input = element('input', {
    type: 'file',
    multiple: true,
    className: 'visually-hidden',
    ...properties,
  });
  input.addEventListener('input', (/** @type {Event} */ event) => event.stopPropagation());
  input.addEventListener('change', () => {
    onFiles([...input.files ?? []]);
    input.value = '';
  });
  return element('label', { className: 'button' }, words, input);
}

/**
 * @param {import('../../../../format/sheets/csv_lines.js').Line} line
 * @returns {import('../cells/cell_reader.js').Question}
 */
function namesQuestion(line) {
  return {
    words: texts.importing.isNames({
      line: line.number, cells: shortened(listed(filledCells(line)), TEXT_SHOWN),
    }),
    choices: [
      { words: texts.importing.namesColumns, answer: { hasNames: true } },
      { words: texts.importing.isEntry, answer: { hasNames: false } },
    ],
  };
}

/** @template {Row} Planned */
export class ImportForm {
  #kind;
  /** @type {Sheet[]} */
  #sheets = [];
  /** @type {Map<number, string | null>} the fields that the user has given to columns */
  #chosen = new Map();
  /** @type {import('../cells/cell_reader.js').Answers} */
  #answers = {};
  /** @type {Planned[]} */
  #rows = [];
  /** @type {Map<number | null, Result>} */
  #results = new Map();
  #loads = 0;
  #loading = Promise.resolve();
  #isLoaded = false;
  #isHeld = false; // by a question, or a wrong option
  #problem = element('p', { className: 'field-problem data', role: 'alert' });
  #encoding = new EncodingQuestion();
  #dialect = new DialectQuestion((text, dialect) => this.#use(sheetsOfText(text, dialect)));
  #sheet = new Field(texts.importing.sheet, select('sheet', {}));
  #columns = new ColumnPanel((index, field) => {
    this.#assign(index, field);
    this.preview();
  });
  #question = element('p', { className: 'import-question data', hidden: true });
  #tickings = new TickingPanel((ticking, ticked) => {
    this.#answers.ticked = { ...this.#answers.ticked, [ticking.key]: ticked };
    if (!ticking.isPersonal) saveTicks(ticking, ticked);
    this.preview();
  });
  #hasNames = check('has_names', texts.importing.hasNames);
  /** @type {import('./summary.js').Grid | null} */
  #grid = null;
  #table;
  #summary = new Summary();
  #consent = check('consent', '');
  #button = element('button', { className: 'button button-primary', hidden: true });
  #status;

  /** @param {Kind<Planned>} kind */
  constructor(kind, id = 'import-form') {
    this.#kind = kind;
    this.#table = new RowTable(() => kind.columns);
    this.#sheet.root.hidden = true;
    this.#consent.root.hidden = true;
    this.#hasNames.root.hidden = true;
    const paste = new Field(texts.importing.paste, element('textarea', { name: 'cells', rows: 1 }));
    const accept = `.csv,.tsv,.txt,.xlsx,text/csv,${kind.takeFile ? 'image/*' : '.vcf'}`;
    const drop = element(
      'div',
      { className: 'import-drop' },
      element('p', { textContent: kind.words }),
      element(
        'div',
        { className: 'row' },
        fileButton(texts.importing.chooseFiles, { accept }, (files) => this.take(files)),
        ...(kind.buttons ?? []),
      ),
      paste.root,
      kind.hint ?? '',
      this.#problem,
    );
    this.root = element(
      'form',
      { id, className: 'import-form', noValidate: true, autocomplete: 'off' },
      drop,
      this.#encoding.root,
      this.#dialect.root,
      ...(kind.options ?? []),
      this.#sheet.root,
      this.#hasNames.root,
      this.#columns.root,
      this.#question,
      this.#tickings.root,
      this.#table.root,
      this.#consent.root,
      this.#summary.root,
      element('div', { className: 'form-end' }, this.#button, statusLine()),
    );
    this.#status = new FormStatus(this.root);
    this.#listen(paste.control);
  }

  get busy() { return this.#status.busy; }

  /** @param {HTMLTextAreaElement} paste */
  #listen(paste) {
    this.root.addEventListener('dragover', (/** @type {DragEvent} */ event) =>
      event.preventDefault(),
    );
    this.root.addEventListener('drop', (/** @type {DragEvent} */ event) => {
      event.preventDefault();
      this.take([...event.dataTransfer?.files ?? []]);
    });
    // Read pasted cells directly, since the textarea would take seconds to lay out thousands of
    // lines.
    paste.addEventListener('paste', (event) => {
      event.preventDefault();
      this.#use(sheetsOfText(event.clipboardData?.getData('text/plain') ?? ''));
    });
    this.root.addEventListener('input', (/** @type {Event} */ { target }) => {
      if (target === paste) this.#use(sheetsOfText(paste.value));
      else if (target === this.#consent.control) this.#drawButton();
      else if (target === this.#sheet.control) this.#begin();
      else if (target === this.#hasNames.control) {
        this.#answers.hasNames = this.#hasNames.control.checked;
        this.preview();
      } else this.preview();
    });
    onSubmit(this.root, () => this.#submit());
  }

  /**
   * @param {File[]} files
   * @param {{isFolder?: boolean}} options a folder gives a spreadsheet only if there is none yet
   */
  async take(files, { isFolder = false } = {}) {
    if (this.busy) return;
    const taken = files.map((file) => this.#kind.takeFile?.(file) ?? null);
    const others = files.filter((file, i) => taken[i] === null && !file.name.startsWith('.')
      && (!isFolder || (SHEET_FILE.test(file.name) && this.#sheets.length === 0)));
    if (others.length > 1) {
      await this.#use(
        texts.importing.oneSheet(
          { names: others
            .map(({ name }) => name)
            .slice(0, 3)
            .join(', '),
         }),
      );
    } else if (others.length === 1) {
      /** @type {Sheet[]} */
      const none = [];
      this.#sheets = none;
      this.#begin();
      this.#encoding.withdraw();
      const sheets = await sheetsOfFile(others[0], this.#encoding)
        .catch(() => texts.importing.otherFormat);
      // Another file may have come meanwhile.
      if (sheets !== null && this.#sheets === none) await this.#use(sheets);
    } else this.preview();
    const problem = taken.find(Boolean);
    if (problem) setText(this.#problem, problem);
  }

  /** @param {Sheet[] | string} sheets or why there are none */
  async #use(sheets) {
    if (this.busy) return;
    this.#encoding.withdraw();
    const isProblem = typeof sheets === 'string';
    this.#sheets = isProblem ? [] : sheets;
    const known = this.#sheets.map((sheet) => (
      gridOf(sheet, this.#kind).grid.columns.filter(({ field }) => field !== null).length));
    this.#sheet.control.replaceChildren(
      ...this.#sheets.map(({ name }, i) => new Option(name, String(i))),
    );
    this.#sheet.control.selectedIndex = known.indexOf(Math.max(...known));
    this.#sheet.root.hidden = this.#sheets.length < 2;
    this.#isLoaded = false;
    this.#begin();
    if (isProblem || sheets.length === 0) {
      setText(this.#problem, isProblem ? sheets : texts.importing.noLines);
    }
    await this.reload();
  }

  #begin() {
    this.#chosen = new Map();
    this.#answers = { earlier: loadTicks() };
    this.preview();
  }

  /** Compares the file with the server again. */
  async reload() {
    if (this.busy || this.#sheets.length === 0) return;
    this.#loads += 1;
    const load = this.#loads;
    this.#isLoaded = false;
    this.#button.hidden = true;
    this.#summary.root.hidden = true;
    this.#status.show(texts.shell.loading, 'waiting');
    try {
      // Run the loads one after the other, so that an older one cannot overwrite the newest.
      this.#loading = this.#loading.catch(() => {}).then(() => this.#kind.load());
      await this.#loading;
    } catch (error) {
      this.#plan();
      if (!(error instanceof RequestError)) throw this.#failed(error);
      this.#status.show(`${error.message} ${texts.importing.chooseAgain}`, 'refused');
      return;
    }
    if (load !== this.#loads) return;
    this.#isLoaded = true;
    this.preview();
  }

  preview() {
    if (this.busy) return;
    this.#results = new Map();
    this.#consent.control.checked = false;
    if (this.#isLoaded || this.#sheets.length === 0) this.#status.show('');
    this.#plan();
  }

  #plan() {
    try {
      this.#draw();
    } catch (error) {
      throw this.#failed(error);
    }
  }

  /**
   * Forgets the file, so that no earlier preview can be saved in its place.
   * @param {unknown} error
   */
  #failed(error) {
    this.#sheets = [];
    this.#draw();
    this.#status.show('');
    setText(this.#problem, texts.importing.otherFormat);
    return error;
  }

  #draw() {
    const sheet = this.#isLoaded ? this.#sheets[this.#sheet.control.selectedIndex] : undefined;
    const { grid, doubts } = gridOf(
      sheet ?? { name: '', lines: [] }, this.#kind, this.#chosen, this.#answers.hasNames);
    this.#grid = grid;
    this.#hasNames.root.hidden = !sheet?.lines.length;
    this.#hasNames.control.checked = grid.head !== null;
    const { fields, required } = this.#kind;
    const lacking = required.filter(
      (wanted) => !grid.columns.some(({ field }) => wanted.includes(field ?? '')),
    );
    const isSeparatorOpen = this.#dialect.show(sheet, grid);
    let problem = excessOf(grid);
    const isReadable = problem === '' && grid.lines.length > 0 && !isSeparatorOpen;
    if (isReadable && lacking.length > 0) {
      problem = texts.importing.columnsWanted(
        { names: formatChoices(lacking.map(([field]) => fields[field].label)),
       });
    } else if (sheet !== undefined && grid.lines.length === 0) problem = texts.importing.noLines;
    setText(this.#problem, problem);
    const { rows = [], question = null, note = '', isBlocked = false, tickings = [] } = (
      isReadable && lacking.length === 0 ? this.#kind.plan(grid, this.#answers) : {});
    this.#rows = rows;
    this.#columns.show(isReadable ? grid.columns : [], fields, note);
    if (isSeparatorOpen) this.#ask(undefined, null);
    else if (grid.isUnsure && grid.head !== null) this.#ask(undefined, namesQuestion(grid.head));
    else this.#ask(isReadable ? doubts[0] : undefined, question);
    this.#isHeld = isBlocked || grid.isUnsure || doubts.length > 0 || Boolean(question?.holds);
    this.#tickings.show(doubts.length > 0 ? [] : tickings);
    this.#table.show(rows, this.#results);
    this.#drawButton();
  }

  /**
   * @param {number} index
   * @param {string | null} field
   */
  #assign(index, field) {
    for (const [other, taken] of this.#chosen) {
      if (field !== null && taken === field && !this.#kind.fields[field].isMany) {
        this.#chosen.set(other, null);
      }
    }
    this.#chosen.set(index, field);
  }

  /**
   * Shows a doubt about columns, or else a question about notation. The answer applies to all
   * lines.
   * @param {Doubt | undefined} doubt
   * @param {import('../cells/cell_reader.js').Question | null} question
   */
  #ask(doubt, question) {
    this.#question.hidden = doubt === undefined && question === null;
    /** @type {(words: string, answer: () => void) => (Node | string)[]} */
    const choice = (words, answer) => [' ', button(words, () => {
      answer();
      (this.#question.querySelector('button') ?? this.#button).focus();
    })];
    if (doubt !== undefined) {
      this.#question.replaceChildren(
        doubt.words ?? texts.importing.whichColumn({ field: this.#kind.fields[doubt.field].label }),
        ...doubt.choices.flatMap(({ column, field, words, also = [] }) =>
          choice(
            words ?? (field === null
              ? texts.importing.noColumn : `${nameOf(column)}: ${samplesOf(column)}`),
            () => {
              for (const one of [{ column, field }, ...also]) {
                this.#assign(one.column.index, one.field);
              }
              this.preview();
            },
          ),
        ),
      );
    } else {
      this.#question.replaceChildren(
        question?.words ?? '',
        ...(question?.choices ?? []).flatMap(({ words, answer }) =>
          choice(words, () => {
            Object.assign(this.#answers, answer);
            this.preview();
          }),
        ),
      );
    }
  }

  get #pending() {
    return this.#rows.filter(({ state }) => state === 'new' || state === 'changed');
  }

  get #ready() {
    return this.#pending.filter(
      ({ needsConsent }) => !needsConsent || this.#consent.control.checked,
    );
  }

  #drawButton() {
    const doubtful = this.#pending.filter(({ needsConsent }) => needsConsent);
    this.#consent.root.hidden = doubtful.length === 0;
    const label = /** @type {Node} */ (this.#consent.root.lastChild);
    label.textContent = this.#kind.consentWords?.(doubtful.length) ?? '';
    const ready = this.#ready;
    const created = ready.filter(({ state }) => state === 'new').length;
    this.#button.hidden = ready.length === 0 || this.#isHeld;
    this.#summary.root.hidden = this.#button.hidden;
    if (this.#grid !== null && !this.#button.hidden) {
      this.#summary.show(this.#grid, this.#rows, ready, this.#kind.facts(ready));
    }
    setText(this.#button, this.#kind.actionWords(created, ready.length - created));
  }

  #submit() {
    if (this.busy || this.#button.hidden) return;
    const rows = this.#ready;
    this.#results = new Map();
    this.#status.follow(async (/** @type {() => void} */ onRetry) => {
      try {
        await this.#kind.apply(rows, this.#progress(rows.length, onRetry));
        await this.#kind.load();
      } catch (error) {
        // It is unknown which requests took effect, so read the server's state before another
        // attempt.
        this.#isLoaded = await this.#kind.load().then(() => true, () => false);
        if (error instanceof RequestError) {
          const next = this.#isLoaded ? texts.importing.goOn : texts.importing.chooseAgain;
          error.message += ` ${next}`;
        }
        throw error;
      } finally {
        this.#plan();
      }
    }, () => this.#kind.resultWords(
      this.#rows.filter(({ line, state }) => line !== null && state !== 'skipped')));
  }

  /**
   * @param {number} count
   * @param {() => void} onRetry
   * @returns {Progress}
   */
  #progress(count, onRetry) {
    /** @type {Progress['finish']} */
    const finish = ({ line }, result) => {
      this.#results.set(line, result);
      const { size } = this.#results;
      if (count <= 1_000 || size % 100 === 0) {
        this.#status.show(
          texts.importing.progress({ done: formatWhole(size), all: formatWhole(count) }),
          'waiting',
        );
      }
    };
    /** @type {Progress['refuse']} */
    const refuse = (row, words) => finish(row, { words, isRefused: true });
    return {
      onRetry, finish, refuse,
      attempt: (row, send) => send().then((result) => finish(row, result), (error) => {
        if (stopsImport(error)) throw error;
        refuse(row, problemOf(error));
      }),
    };
  }
}
