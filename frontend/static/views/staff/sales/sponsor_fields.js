// The sponsors in the form of a sale's public page: a name, a link and a logo for each.

import { bytesOf } from '../../../format/text.js';
import { SPONSOR_NAME_BYTES, SPONSOR_URL_BYTES, SPONSORS } from '../../../limits.js';
import { button, textInput } from '../../../parts/controls.js';
import { element } from '../../../parts/element.js';
import { Field } from '../../../parts/field.js';
import { registerEntry } from '../../../parts/form_entries.js';
import { isLink } from '../../../parts/paragraphs.js';
import { texts } from '../../../texts/staff_texts.js';
import { PictureField } from '../lots/pictures/picture_field.js';

export class SponsorFields {
  /** @type {SponsorRow[]} */
  #rows = [];
  #list = element('div', { className: 'sponsor-rows' });
  #add = button(texts.announcing.addSponsor, () => {
    this.#show([...this.#rows, this.#rowOf({ name: '' })]);
    this.#rows.at(-1)?.focus();
  });
  root = element('div', { className: 'sponsor-fields' },
    element('h3', { textContent: texts.announcing.sponsors }), this.#list, this.#add);

  constructor() {
    registerEntry({
      name: 'sponsors', node: this.root, read: () => this.sponsors,
      write: (sponsors) => { this.sponsors = sponsors; },
      ready: () => Promise.all(this.#rows.map(({ logo }) => logo.ready())),
      describe: (sponsors) => sponsors.map(({ name }) => name).join(', '),
    });
  }

  /** Without the rows that are empty. */
  get sponsors() {
    return this.#rows.map(({ sponsor }) => sponsor)
      .filter(({ name, logo, url }) => name || logo || url);
  }

  /** @param {Api.Sponsor[]} sponsors */
  set sponsors(sponsors) {
    this.#show(sponsors.map((sponsor) => this.#rowOf(sponsor)));
  }

  /** Returns false after showing the problems. */
  check() {
    return this.#rows.map((row) => row.check()).every(Boolean);
  }

  /** @param {Api.Sponsor} sponsor */
  #rowOf(sponsor) {
    /** @type {SponsorRow} */
    const row = new SponsorRow(sponsor, {
      remove: () => {
        this.#show(this.#rows.filter((other) => other !== row));
        this.#add.focus();
      },
      raise: () => {
        const rows = [...this.#rows];
        const at = rows.indexOf(row);
        rows.splice(at - 1, 2, row, rows[at - 1]);
        this.#show(rows);
        row.focus();
      },
    });
    return row;
  }

  /** @param {SponsorRow[]} rows */
  #show(rows) {
    this.#rows = rows;
    this.#list.replaceChildren(...rows.map(({ root }) => root));
    rows.forEach((row, i) => row.place(i));
    this.#add.hidden = rows.length >= SPONSORS;
    this.root.dispatchEvent(new Event('input', { bubbles: true }));
  }
}

class SponsorRow {
  #name = new Field(texts.operators.name, textInput('sponsor_name'));
  #url = new Field(texts.announcing.link, textInput('sponsor_url', { inputMode: 'url' }));
  #legend = element('legend');
  #raise;
  logo = new PictureField(texts.room.logo, 'logo');

  /**
   * @param {Api.Sponsor} sponsor
   * @param {{remove(): void, raise(): void}} actions
   */
  constructor({ name, url, logo }, { remove, raise }) {
    this.#name.control.value = name;
    this.#url.control.value = url ?? '';
    this.logo.hash = logo ?? null;
    this.#raise = button(texts.announcing.moveUp, raise, 'button button-quiet');
    this.root = element('fieldset', { className: 'sponsor-row' }, this.#legend,
      element('div', { className: 'field-row' }, this.#name.root, this.#url.root), this.logo.root,
      element('div', { className: 'form-end' }, this.#raise,
        button(texts.operators.remove, remove, 'button button-quiet')));
  }

  /** @returns {Api.Sponsor} */
  get sponsor() {
    return {
      name: this.#name.value.trim().replace(/\s+/g, ' '), logo: this.logo.hash,
      url: completed(this.#url.value.trim()) || null,
    };
  }

  /** @param {number} index */
  place(index) {
    this.#legend.textContent = texts.announcing.sponsor({ number: index + 1 });
    this.#raise.hidden = index === 0;
    this.#name.sentAs(`sponsors[${index}].name`);
    this.#url.sentAs(`sponsors[${index}].url`);
  }

  focus() {
    this.#name.control.focus();
  }

  check() {
    const { name, logo, url } = this.sponsor;
    const tooLong = (/** @type {string} */ text, /** @type {number} */ most) => (
      bytesOf(text).length > most ? texts.selling.tooLong : null);
    return [
      this.#name.showProblem(name === '' && (logo || url) ? texts.orders.nameWanted
        : tooLong(name, SPONSOR_NAME_BYTES)),
      this.#url.showProblem(url && !isLink(url) ? texts.announcing.linkWanted
        : tooLong(url ?? '', SPONSOR_URL_BYTES)),
      this.logo.check(),
    ].every(Boolean);
  }
}

/**
 * Adds the scheme that people leave out, as in www.example.org or office@example.org.
 * @param {string} text
 */
function completed(text) {
  if (/^[^\s/:@]+@[^\s/:@]+\.\w+$/.test(text)) return `mailto:${text}`;
  if (/^[^\s/:@]+\.[^\s/:@.]+(?:\/|$)/.test(text)) return `https://${text}`;
  return text.replace(/^\w+:/, (scheme) => scheme.toLowerCase());
}
