// Tracks what the user has changed in a form, so that the form sends nothing else, keeps these
// changes until they are saved, and does not overwrite somebody else's without a question.
//
// All three rest on one step: fill the form with the stored thing, and put the user's changes on
// top. That happens when the form is opened again, and before it is saved.

import { button } from '../../../../parts/button.js';
import { element, setText } from '../../../../parts/element.js';
import { entriesIn, labelOfEntry } from '../../../../parts/form_entries.js';
import { loadDraft, saveDraft } from '../../../../state/drafts.js';
import { texts } from '../../../../texts/staff_texts.js';
import { askAboutConflicts } from './conflict_question.js';

/** @typedef {import('../../../../state/drafts.js').Draft} Draft */
/** @typedef {Record<string, unknown>} Values by the names of the entries */

/**
 * @template Stored
 * @typedef {object} Options
 * @property {(stored: Stored) => void} fill shows the stored thing in the form
 * @property {(stored: Stored) => Promise<Stored>} reread returns it as the server has it now. For
 *   a thing that does not exist yet, it returns its argument
 * @property {() => void} [onShown] is called when the user's changes are back in the form
 * @property {Model['identity']} [identity] without it, no draft is stored
 * @property {string[]} [secrets] entries that the browser must not store
 * @property {string[]} [scoped] entries that a draft gives back only within its scope
 */

/**
 * @template Stored
 * @typedef {{stored: Stored, subject: string | null, scope: string, owner: number | null}} Visit
 */

/** @template Stored */
export class FormEdits {
  #roots;
  #options;
  /** @type {Visit<Stored> | null} */
  #visit = null;
  /** @type {Values} without the user's changes */
  #saved = {};
  /** @type {Values} like #saved, but a changed entry has the value that the user has replaced */
  #seen = {};
  /** @type {string[]} */
  #omitted = [];
  #isFilling = false;
  #again = element('strong');
  /** Says that the form has changes from an earlier visit. */
  note = element('p', { className: 'note', hidden: true }, texts.staff.unsaved, ' ', this.#again,
    ' ', button(texts.staff.discardChanges, () => this.#discard(), 'link-button'));

  /**
   * @param {HTMLElement[]} roots contain the form's entries
   * @param {Options<Stored>} options
   */
  constructor(roots, options) {
    this.#roots = roots;
    this.#options = options;
    for (const root of roots) root.addEventListener('input', () => this.#keep());
    options.identity?.listen(() => {
      const visit = this.#visit;
      if (visit && visit.owner !== this.#owner) this.show(visit.stored, visit.subject, visit.scope);
    });
  }

  /**
   * Fills the form, with the user's draft for this subject if she has one.
   * @param {Stored} stored
   * @param {string | null} subject names the draft, as in "sale 3"; null for none
   * @param {string} scope
   */
  show(stored, subject = null, scope = '') {
    this.#visit = { stored, subject, scope, owner: this.#owner };
    const draft = subject === null ? null : loadDraft(this.#owner, subject);
    const dropped = draft?.scope === scope ? [] : this.#options.scoped ?? [];
    this.#omitted = draft?.omitted ?? [];
    this.#fill(stored, Object.fromEntries(
      Object.entries(draft?.changes ?? {}).filter(([name]) => !dropped.includes(name))));
    this.note.hidden = this.#draft === null;
    this.#drawOmitted();
  }

  /**
   * Shows a newer state of the stored thing, and keeps the user's changes.
   * @param {Stored} stored
   */
  update(stored) {
    if (this.#visit !== null) this.#visit.stored = stored;
    this.#fill(stored, this.#changes);
  }

  get values() {
    return Object.fromEntries(this.#entries.map((entry) => [entry.name, entry.read()]));
  }

  /**
   * Enters values as the user would, so that the form shows the fields that depend on them.
   * @param {Values} values
   */
  enter(values) {
    const wanted = { ...this.values, ...values };
    this.#isFilling = true;
    for (const entry of this.#entries) {
      if (!(entry.name in values) || isSame(entry.read(), values[entry.name])) continue;
      entry.write(values[entry.name]);
      entry.node.dispatchEvent(new Event('input', { bubbles: true }));
    }
    this.#write(wanted); // takes back what the form has proposed in response
    this.#isFilling = false;
    this.#options.onShown?.();
  }

  /**
   * True if the user has changed an entry in one of these parts of the form.
   * @param {...{root: HTMLElement}} parts
   */
  touches(...parts) {
    return parts.flatMap(({ root }) => entriesIn(root))
      .some(({ name, read }) => name in this.#saved && !isSame(read(), this.#saved[name]));
  }

  /**
   * The fields of a request that the user has changed.
   * @template {object} Fields
   * @param {Fields} fields
   * @param {Record<string, {root: HTMLElement}[]>} sources the parts of the form that decide a
   *   field, unless that is the entry with the field's name
   */
  changedOf(fields, sources = {}) {
    const changes = this.#changes;
    return /** @type {Partial<Fields>} */ (Object.fromEntries(Object.entries(fields).filter(
      ([name]) => (name in sources ? this.touches(...sources[name]) : name in changes))));
  }

  /**
   * Resolves with the result of send(), or with null if nothing was saved: an entry is wrong, the
   * user has cancelled a question, or the form has gone on to another subject.
   * @template Fields, Result
   * @param {() => Fields | null} read returns null after showing the problems
   * @param {(fields: Fields) => Promise<Result | null>} send
   */
  async save(read, send) {
    const visit = this.#visit;
    const isReady = async () => {
      await Promise.all(this.#entries.map((entry) => entry.ready?.()));
      return visit === this.#visit && read() !== null;
    };
    if (visit === null || !await isReady()) return null;
    if (this.#hasChanges) {
      const stored = await this.#options.reread(visit.stored);
      // Filling the form would remove an upload, or a wrong time, that she has added meanwhile.
      if (!await isReady()) return null;
      if (!isSame(stored, visit.stored)) this.update(stored);
      if (!await this.#settleConflicts() || visit !== this.#visit) return null;
    }
    const [fields, sent] = [read(), this.values];
    const result = fields === null ? null : await send(fields);
    if (result === null) return null;
    if (visit.subject !== null) saveDraft(visit.owner, visit.subject, null);
    if (visit === this.#visit) this.#markSaved(sent);
    return result;
  }

  /**
   * For a dialog, which stores no draft: the browser asks before it leaves the page with changes.
   * @template Result
   * @param {Promise<Result>} closing
   */
  guardUntil(closing) {
    const ask = (/** @type {Event} */ event) => {
      if (this.#hasChanges) event.preventDefault();
    };
    addEventListener('beforeunload', ask);
    return closing.finally(() => removeEventListener('beforeunload', ask));
  }

  get #owner() { return this.#options.identity?.account?.number ?? null; }

  get #entries() { return this.#roots.flatMap(entriesIn); }

  /** @returns {Draft['changes']} */
  get #changes() {
    return Object.fromEntries(Object.entries(this.values)
      .filter(([name, value]) => !isSame(value, this.#saved[name]))
      .map(([name, value]) => [name, { seen: this.#seen[name], value }]));
  }

  get #hasChanges() { return Object.keys(this.#changes).length > 0; }

  /** @returns {Draft | null} */
  get #draft() {
    const draft = {
      changes: this.#changes, omitted: this.#omitted, scope: this.#visit?.scope ?? '',
    };
    return this.#hasChanges || this.#omitted.length > 0 ? draft : null;
  }

  /**
   * @param {Stored} stored
   * @param {Draft['changes']} changes
   */
  #fill(stored, changes) {
    this.#isFilling = true;
    this.#write(this.#saved); // for the entries that fill() does not set
    this.#options.fill(stored);
    this.#saved = this.values;
    this.#seen = { ...this.#saved };
    /** @type {Values} */
    const values = {};
    for (const [name, { seen, value }] of Object.entries(changes)) {
      values[name] = value;
      if (!isSame(value, this.#saved[name])) this.#seen[name] = seen;
    }
    this.enter(values);
  }

  /** @param {Values} values */
  #write(values) {
    for (const { name, read, write } of this.#entries) {
      if (name in values && !isSame(read(), values[name])) write(values[name]);
    }
  }

  #keep() {
    const visit = this.#visit;
    if (this.#isFilling || !visit?.subject) return;
    this.#omitted = this.#omitted.filter((name) => !(name in this.#changes));
    this.#drawOmitted();
    saveDraft(visit.owner, visit.subject, this.#draft, this.#options.secrets);
  }

  #drawOmitted() {
    const fields = this.#entries.filter(({ name }) => this.#omitted.includes(name))
      .map(labelOfEntry).join(', ');
    setText(this.#again, fields && texts.staff.enterAgain({ fields }));
  }

  #discard() {
    const visit = this.#visit;
    if (!visit?.subject) return;
    saveDraft(visit.owner, visit.subject, null);
    this.show(visit.stored, visit.subject, visit.scope);
    // The button is hidden now.
    this.#entries.find(({ node }) => node.tabIndex >= 0 && node.offsetParent)?.node.focus();
  }

  /**
   * What the user has entered during the request remains a change.
   * @param {Values} sent
   */
  #markSaved(sent) {
    this.#saved = sent;
    this.#seen = { ...sent };
    this.#omitted = [];
    this.note.hidden = true;
    this.#keep();
  }

  /** Resolves with false if the user cancels. */
  async #settleConflicts() {
    const changes = this.#changes;
    const conflicts = this.#entries
      .filter(({ name }) => name in changes && !isSame(this.#seen[name], this.#saved[name]))
      .map((entry) => ({ entry, theirs: this.#saved[entry.name], mine: entry.read() }));
    if (conflicts.length === 0) return true;
    const kept = await askAboutConflicts(conflicts);
    if (kept === null) return false;
    this.#seen = { ...this.#saved };
    this.enter(Object.fromEntries(conflicts.map((one) => [one.entry.name, one[kept]])));
    this.#keep();
    return true;
  }
}

/**
 * @param {unknown} one
 * @param {unknown} other
 */
function isSame(one, other) {
  return JSON.stringify(one) === JSON.stringify(other);
}
