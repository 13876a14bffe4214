// The steps of a restore that report something: the settings, and the payments at Stripe.

import { answerAt, Loader } from '../../../../connection/loader.js';
import { INVOICES_POLL_MS } from '../../../../limits.js';
import { element, setText } from '../../../../parts/element.js';
import { displayName } from '../../../../state/account_names.js';
import { texts } from '../../../../texts/staff_texts.js';
import { FoundPayments } from '../../checkout/found_payments.js';
import { isOfThisComputer } from '../../print/print_panel.js';
import { linksToSettings } from '../setup/setup_notices.js';

/**
 * @param {string} title
 * @param {...(Node | string)} content a string becomes a paragraph
 */
export function step(title, ...content) {
  return element('li', { className: 'stack' }, element('h3', { textContent: title }),
    ...content.map((part) => (typeof part === 'string' ? element('p', {}, part) : part)));
}

export class SettingsStep {
  #address = document.createTextNode('');
  #state = element('p');
  #missing = element('ul', { className: 'setup-list' });
  root = step(texts.restore.settings, element('p', { className: 'data' }, this.#address, ' ',
    element('a', { href: '#/operators/setup/address' }, texts.restore.changeAddress)),
  this.#state, this.#missing);
  /** @type {string[]} what the operator should read again before she confirms */
  warnings = [];

  /**
   * @param {Api.Restore} restore
   * @param {Api.Setup | null} setup
   */
  draw({ public_url: url }, setup) {
    const isLocal = url !== undefined && isOfThisComputer(url);
    const words = isLocal ? texts.restore.localAddress : texts.restore.address;
    const address = url === undefined ? '' : words({ url });
    this.#address.data = address;
    const links = linksToSettings(setup?.to_enter ?? []);
    const known = links.length > 0 ? texts.restore.enterAgain : texts.restore.nothingMissing;
    setText(this.#state, setup === null ? texts.shell.loading : known);
    this.#missing.hidden = links.length === 0;
    if (links.map((link) => link.textContent).join('') !== this.#missing.textContent) {
      this.#missing.replaceChildren(...links);
    }
    const advice = setup?.to_enter?.includes('STRIPE_SECRET_KEY') ? texts.restore.stripeOff
      : texts.restore.stillMissing;
    this.warnings = [isLocal ? address : '', links.length > 0 ? advice : ''];
  }
}

export class StripeStep {
  #state = element('p', { role: 'status' });
  #overpaid = element('p', { className: 'field-problem data' });
  #found;
  /** @type {Loader<Api.CreditList>} */
  #credits;
  /** @type {string[]} */
  warnings = [];

  /**
   * @param {Model} model
   * @param {() => void} requestDraw
   */
  constructor(model, requestDraw) {
    this.#credits = new Loader(answerAt('api/credits', 'credits', ['credits', 'card_cases']),
      { pauseMs: INVOICES_POLL_MS, onChange: requestDraw });
    this.#found = new FoundPayments(model);
    this.root = step(texts.restore.stripe, this.#state, this.#overpaid, this.#found.root);
  }

  open() {
    this.#found.open();
    this.#credits.start();
  }

  /** @param {Api.Restore} restore */
  draw({ stripe }) {
    const { state = 'off', payments = 0, orders = 0, refunds = 0, to_assign: count } = stripe ?? {};
    const words = {
      off: texts.restore.stripeOff, searching: texts.charging.searching,
      failing: texts.restore.stripeFails, done: texts.restore.found({ payments, orders, refunds }),
    }[state];
    const toAssign = count ? texts.restore.toAssign({ count }) : '';
    const summary = `${words} ${toAssign}`.trim();
    if (summary !== this.#state.textContent) {
      // The list polls by itself, and would otherwise lag behind this summary.
      this.#found.refresh();
      this.#credits.refresh();
    }
    setText(this.#state, summary);
    const overpaid = overpaidWords(stripe?.found ?? [], this.#credits.data?.credits ?? []);
    setText(this.#overpaid, overpaid);
    this.warnings = [state === 'searching' || state === 'failing' ? words : '', toAssign, overpaid];
  }
}

/**
 * Only the money returns for a lot that was won after the backup, so a credit is its only trace.
 * @param {Api.FoundMoney[]} found
 * @param {Api.Credit[]} credits
 */
function overpaidWords(found, credits) {
  const payments = found.filter((one) => one.kind === 'payment' && !one.to_assign);
  const names = credits
    .filter(({ bidder, sale_id: saleId }) => (
      payments.some((one) => one.bidder === bidder && one.sale_id === saleId)))
    .map(({ bidder, sale_id: saleId }) => displayName(bidder, saleId));
  return names.length === 0 ? '' : texts.restore.overpaid({ names: names.join(', ') });
}
