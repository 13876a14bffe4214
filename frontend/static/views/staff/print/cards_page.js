// Prints a card with a sign-in code for each listed guest, or for new accounts.

import { changeGuests, readGuests, saleOfLimit } from '../../../connection/guests.js';
import { RequestError } from '../../../connection/requests.js';
import { write } from '../../../connection/writes.js';
import { daysAfter } from '../../../format/dates.js';
import { formatDay, formatWhole } from '../../../format/locale.js';
import { shortened } from '../../../format/text.js';
import { CARDS_AT_ONCE, SALE_NAME_SHOWN } from '../../../limits.js';
import { textInput } from '../../../parts/controls.js';
import { element } from '../../../parts/element.js';
import { Field } from '../../../parts/field.js';
import { qrCode } from '../../../parts/qr_code.js';
import { ownPaddleOf } from '../../../state/people.js';
import { texts } from '../../../texts/staff_texts.js';
import { PageSale } from '../frame/page_sale.js';
import { SaleLimitField } from '../guests/fields/sale_limit_field.js';
import { houseLine, printForm, PrintPanel, withLimit } from './print_panel.js';
import { laterExpiry, slipExpiry } from './slip_expiry.js';
import { SlipLinks } from './slip_links.js';

export class CardsPage {
  #model;
  #count = new Field(texts.operators.cardsCount,
    textInput('count', { inputMode: 'numeric', value: '100' }));
  #first = new Field(texts.operators.firstPaddle, textInput('paddle', { inputMode: 'numeric' }),
    texts.operators.paddleHint);
  #limit;
  #sale;
  #form;
  #links;
  #listed = printForm([], texts.operators.slipsForListed, () => this.#makeForListed());
  #result = new PrintPanel();

  constructor(model) {
    this.#model = model;
    this.#limit = new SaleLimitField(model);
    this.#sale = new PageSale(model);
    this.#links = new SlipLinks(model, true);
    this.#form = printForm([this.#count, this.#first, this.#limit],
      texts.operators.makeCards, () => this.#make());
    this.root = element('div', { className: 'view sheet print-view' }, this.#listed.root,
      element('p', { className: 'lead', textContent: texts.operators.cardsHint }), this.#form.root,
      this.#result.root);
  }

  open(address) {
    this.#sale.open(address);
    this.draw();
  }

  draw() {
    this.#limit.follow(this.#sale.sale);
    this.#listed.root.hidden = this.#sale.sale === null;
  }

  #makeForListed() {
    const { sale } = this.#sale;
    const { status } = this.#listed;
    const getsSlip = ({ listed, role, state }) => listed && role === 'bidder' && state === 'active';
    status.follow(
      async () => this.#links.make(sale, (await readGuests(sale.id)).filter(getsSlip), status),
      (slips) => {
        if (slips.length === 0) return texts.operators.nobodyListed;
        this.#result.show(cardsOf(slips, this.#model, sale), slips[0].link);
        return texts.operators.cardsReady({ count: slips.length });
      });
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
    const fields = { count, limit, role: 'bidder' };
    this.#form.status.follow((onRetry) => this.#create(fields, first, onRetry), (made) => {
      const { paddle: last } = made.at(-1);
      if (first !== '') this.#first.control.value = paddlesFrom(last, 2)[1];
      const accounts = made.map((account) => ({ ...account, limit }));
      this.#result.show(cardsOf(accounts, this.#model, this.#sale.sale), accounts[0].link);
      return texts.operators.cardsReady({ count });
    });
  }

  // The paddles of a sale's guests go into its list. Without a first one they continue the list.
  async #create(fields, first, onRetry) {
    const { sale } = this.#sale;
    const listed = sale === null ? [] : (await readGuests(sale.id)).filter((one) => one.listed);
    await this.#model.sales.refresh();
    const hasPaddles = sale !== null && this.#sale.sale?.has_paddles;
    const taken = hasPaddles ? listed.map(({ paddle }) => Number(paddle)).filter(Number.isInteger)
      : [];
    const free = String(taken.reduce((most, one) => Math.max(most, one), 0) + 1);
    const paddles = first === '' && !hasPaddles ? undefined
      : paddlesFrom(first || free, fields.count);
    const clash = paddles?.find((one) => taken.includes(Number(one)));
    if (clash) throw new RequestError(texts.guests.paddlesTaken({ paddle: clash, free }));
    const { answer: { accounts } } = await write('POST', 'api/accounts',
      sale === null ? { ...fields, paddles } : {
        ...fields, sale_id: saleOfLimit(sale),
        expires_at: laterExpiry(sale, this.#model.clock.now()),
      }, onRetry);
    if (sale === null) return accounts;
    if (paddles !== undefined) {
      for (const [i, account] of accounts.entries()) account.paddle = paddles[i];
      await changeGuests(sale.id,
        accounts.map(({ number, paddle }) => ({ account: number, paddle })), onRetry);
    }
    await this.#limit.keep(fields.limit, onRetry);
    await this.#model.sales.refresh();
    return accounts;
  }
}

function paddlesFrom(first, count) {
  return Array.from({ length: count },
    (_, i) => String(Number(first) + i).padStart(first.length, '0'));
}

// accounts: each with its number, paddle, link, qr and limit, and perhaps a name and expires_at.
export function cardsOf(accounts, model, sale) {
  // The last day on which a card works until midnight.
  const lastDay = ({ expires_at: end = slipExpiry(sale, model.clock.now()) }) => (
    formatDay(daysAfter(end, -1)));
  const wordsOf = ({ name }) => (name ? texts.operators.namedCardText : texts.operators.cardText);
  return element('ol', { className: 'cards', ariaLabel: texts.operators.cards },
    ...accounts.map((account) => card(account,
      `${withLimit(wordsOf(account), account.limit, model)} ${
        texts.operators.cardUntil({ day: lastDay(account) })}`, houseLine(model, sale))));
}

function card({ number, paddle, link, qr, name }, textContent, head) {
  return element('li', { className: 'guest-card' }, head,
    qrCode(qr, texts.operators.codeOf({ number })),
    element('div', { className: 'guest-card-words' },
      element('strong', {
        className: 'data', textContent: ownPaddleOf({ number, paddle }) ?? `#${number}`,
      }),
      paddle === null ? element('p', { textContent: texts.account.withoutPaddle }) : '',
      name ? element('p', { className: 'data', textContent: shortened(name, SALE_NAME_SHOWN) })
        : '',
      element('p', { textContent })),
    element('p', { className: 'guest-card-link', textContent: link }));
}
