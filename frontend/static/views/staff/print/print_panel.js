// Shows cards, posters or labels, and prints them without the rest of the page. printForm() asks
// for what they need.

import { button, submitButton } from '../../../parts/button.js';
import { element, setText } from '../../../parts/element.js';
import { RequestForm } from '../../../parts/form.js';
import { pictureOf } from '../../../parts/picture.js';
import { saleNameOf } from '../../../parts/sale_words.js';
import { texts } from '../../../texts/staff_texts.js';
import { limitWords } from '../frame/sale_field.js';

const THIS_COMPUTER = /^(localhost|127\..*|\[::1\])$/;

// fields: each a Field. action: the words of the button, which calls submit().
export function printForm(fields, action, submit) {
  const content = [...fields.map((field) => field.root), submitButton(action)];
  return new RequestForm('cards-form', content, submit);
}

export class PrintPanel {
  #hint;
  #words = element('p', { className: 'note' });
  #content = element('div');

  // hint: what to do with the printed pages.
  constructor(hint = texts.operators.printNow) {
    this.#hint = hint;
    const print = button(texts.operators.print, () => window.print(), 'button button-primary');
    this.root = element('section', { className: 'panel print-panel', hidden: true },
      element('div', { className: 'panel-head' }, this.#words, print), this.#content);
  }

  // link: one of the links that the codes contain; null without codes.
  show(content, link) {
    this.root.hidden = false;
    setText(this.#words, link !== null && isOfThisComputer(link) ? texts.operators.onlyHere
      : this.#hint);
    this.#content.replaceChildren(content);
  }

  clear() {
    this.root.hidden = true;
    this.#content.replaceChildren();
  }
}

// Such a link works on the server's own computer only.
export function isOfThisComputer(link) {
  return THIS_COMPUTER.test(new URL(link).hostname);
}

// The text of a card or poster. limit: what the guest can spend, or null.
export function withLimit(words, limit, model) {
  if (limit === null) return words;
  return `${words} ${texts.operators.spendUpTo({ amount: limitWords(model, limit) })}`;
}

// The logo and the names of the house and the sale, for anything printed.
export function houseLine({ house: { profile } }, sale = null) {
  const textContent = [profile.name, sale && saleNameOf(sale)].filter(Boolean).join(' · ');
  return element('p', { className: 'print-house' }, pictureOf(profile.logo),
    element('span', { className: 'data', textContent }));
}
