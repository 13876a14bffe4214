// Makes accounts for guests, and prints a card with a sign-in code for each.

import { write } from '../../connection/writes.js';
import { daysAfter } from '../../format/dates.js';
import { formatWhole, locale } from '../../format/locale.js';
import { shortened } from '../../format/text.js';
import { CARD_DAYS, CARDS_AT_ONCE } from '../../limits.js';
import { element } from '../../parts/element.js';
import { Field } from '../../parts/field.js';
import { qrCode } from '../../parts/qr_code.js';
import { ownPaddleOf } from '../../state/people.js';
import { texts } from '../../texts/staff_texts.js';
import { LimitField, RoleField } from '../guest_fields/account_fields.js';
import { houseLine, PrintForm, PrintPanel, withLimit } from './print_panel.js';

export class CardsPage {
  #model;
  #identity;
  #count = new Field(texts.operators.cardsCount, element('input', {
    name: 'count', inputMode: 'numeric', autocomplete: 'off', value: '100',
  }));
  #first = new Field(texts.operators.firstPaddle, element('input', {
    name: 'paddle', inputMode: 'numeric', autocomplete: 'off',
  }), texts.operators.paddleHint);
  #limit = new LimitField('100');
  #role = new RoleField();
  #form;
  #result = new PrintPanel();

  constructor(model) {
    const { identity } = model;
    this.#model = model;
    this.#identity = identity;
    this.#form = new PrintForm([this.#count, this.#first, this.#limit, this.#role],
      texts.operators.makeCards, () => this.#make());
    this.root = element('div', { className: 'view sheet print-view' },
      element('p', { className: 'lead', textContent: texts.operators.cardsHint }), this.#form.root,
      this.#result.root);
  }

  open() {}
  close() {}
  tick() {}

  draw() {
    this.#role.root.hidden = !this.#identity.isOperator;
  }

  #make() {
    const count = Number(this.#count.value);
    const isCount = Number.isSafeInteger(count) && count >= 1 && count <= CARDS_AT_ONCE;
    const limit = this.#limit.read();
    const right = this.#count.showProblem(isCount ? null
      : texts.operators.countWanted({ most: formatWhole(CARDS_AT_ONCE) }));
    const first = this.#first.value.trim();
    const isFirst = this.#first.showProblem(/^\d{0,9}$/.test(first) ? null
      : texts.operators.firstPaddleWanted);
    if (!right || !isFirst || limit === undefined) return;
    const fields = { count, limit, role: this.#identity.isOperator ? this.#role.value : 'bidder' };
    const paddleAt = (i) => String(Number(first) + i).padStart(first.length, '0');
    if (first !== '') fields.paddles = Array.from({ length: count }, (_, i) => paddleAt(i));
    const request = (onRetry) => write('POST', 'api/accounts', fields, onRetry);
    this.#form.status.follow(request, ({ answer }) => {
      if (first !== '') this.#first.control.value = paddleAt(count);
      const accounts = answer.accounts.map((account) => ({ ...account, limit }));
      this.#result.show(cardsOf(accounts, this.#model), accounts[0].link);
      return texts.operators.cardsReady({ count });
    }, this.#limit);
  }
}

// accounts: each with its number, paddle, link, qr and limit, and perhaps a name.
export function cardsOf(accounts, model) {
  // The last day on which a card works until midnight.
  const lastDay = new Date(daysAfter(model.clock.now(), CARD_DAYS - 1) * 1_000)
    .toLocaleDateString(locale(), { dateStyle: 'medium' });
  const wordsOf = ({ name }) => (name ? texts.operators.namedCardText : texts.operators.cardText);
  const cards = element('ol', { className: 'cards' }, ...accounts.map((account) => card(account,
    `${withLimit(wordsOf(account), account.limit, model)} ${
      texts.operators.cardUntil({ day: lastDay })}`, model)));
  cards.setAttribute('aria-label', texts.operators.cards);
  return cards;
}

function card({ number, paddle, link, qr, name }, textContent, model) {
  return element('li', { className: 'guest-card' },
    qrCode(qr, texts.operators.codeOf({ number })),
    element('div', { className: 'guest-card-words' }, houseLine(model),
      element('strong', {
        className: 'data', textContent: ownPaddleOf({ number, paddle }) ?? `#${number}`,
      }),
      paddle === null ? element('p', { textContent: texts.account.withoutPaddle }) : '',
      ...(name ? [element('p', { className: 'data', textContent: shortened(name, 40) })] : []),
      element('p', { textContent }),
      element('p', { className: 'guest-card-link', textContent: link })));
}
