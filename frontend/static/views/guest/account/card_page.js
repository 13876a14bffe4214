// A guest agrees that the house may charge her bill of one sale, and saves a card if she has none.

import { consentTo, goToSaveCard } from '../../../connection/saved_card.js';
import { formatForField } from '../../../format/amounts.js';
import { formatMoneyBriefly } from '../../../format/locale.js';
import { AmountField } from '../../../parts/amount_field.js';
import { button, submitButton } from '../../../parts/button.js';
import {
  admissionWords, cardWords, consentWords, proposedConsent,
} from '../../../parts/card_words.js';
import { element, setText } from '../../../parts/element.js';
import { onSubmit } from '../../../parts/form.js';
import { FormStatus, statusLine } from '../../../parts/form_status.js';
import { guarded } from '../../../parts/press_guard.js';
import { hashOf } from '../../../parts/router.js';
import { listHashOf, saleNameOf } from '../../../parts/sale_words.js';
import { texts } from '../../../texts/texts.js';
import { SavedCardPanel } from './saved_card.js';

export class CardPage {
  title = texts.card.title;
  #model;
  #saleId = '';
  #query = new URLSearchParams();
  #isFilled = false;
  #isChecking = false;
  #sale = element('p', { className: 'label data' });
  #lead = element('p', { className: 'data', role: 'status' });
  #signIn = element('a', { className: 'button button-primary', textContent: texts.items.signIn });
  #amount = new AmountField(texts.card.upTo, { name: 'up_to' }, texts.card.upToHint);
  #promise = element('p', { className: 'data' });
  #submit = guarded(submitButton(''));
  #end = button(texts.card.end, () => this.#send(0));
  #form = element('form', { className: 'stacked-form', noValidate: true }, this.#amount.root,
    this.#promise, element('div', { className: 'row join-choices' }, this.#submit, this.#end),
    statusLine());
  #status = new FormStatus(this.#form);
  #goOn = element('a', { className: 'button', textContent: texts.account.goOn });
  #panel;

  /** @param {Model} model */
  constructor(model) {
    this.#model = model;
    this.#panel = new SavedCardPanel(model, () => this.#returnHash());
    this.#form.addEventListener('input', () => this.draw());
    onSubmit(this.#form, () => {
      const amount = this.#amount.read({ currency: model.sales.find(this.#saleId)?.currency });
      if (amount !== undefined) this.#send(amount);
    });
    this.root = element('div', { className: 'view narrow-view card-view' }, this.#sale,
      element('h2', { className: 'page-title', textContent: this.title }), this.#lead,
      element('div', { className: 'row join-choices' }, this.#signIn, this.#goOn), this.#form,
      this.#panel.root);
  }

  /** @param {{path: string[], query: URLSearchParams}} address */
  open({ path: [, id], query }) {
    this.#saleId = id;
    this.#query = query;
    this.#isFilled = false;
    this.#signIn.href = hashOf(['in'], { card: id });
    this.#goOn.href = this.#wantedHash() ?? listHashOf(id);
    this.#status.show('');
    this.#amount.clear();
    this.#model.sales.choose(id);
    this.#model.sales.refresh();
    this.#checkReturn();
  }

  close() {
    this.#query = new URLSearchParams();
  }

  draw() {
    const { identity, sales, house } = this.#model;
    const sale = sales.find(this.#saleId);
    const { account } = identity;
    const consent = identity.consentIn(this.#saleId);
    setText(this.#sale, sale ? saleNameOf(sale) : '');
    setText(this.#lead, this.#leadFor(sale));
    this.#signIn.hidden = account !== null || !sale?.takes_cards;
    this.#goOn.hidden = consent === undefined;
    this.#form.hidden = account === null || !sale?.takes_cards || this.#isChecking;
    this.#panel.draw(false);
    if (sale === undefined || account === null || this.#form.hidden) return;
    if (!this.#isFilled) this.#fill(sale);
    const typed = this.#amount.peek({ currency: sale.currency });
    const amount = formatMoneyBriefly(typed, sale.currency);
    this.#promise.hidden = typed === 0;
    setText(this.#promise, consentWords(house, sale, typed));
    const agree = typed === 0 ? texts.card.agree : texts.card.agreeTo({ amount });
    setText(this.#submit, this.#needsNewCard(typed) ? texts.card.agreeAndSave : agree);
    const isDone = typed === consent?.up_to && !account.card?.problem;
    this.#submit.classList.toggle('button-primary', !isDone);
    this.#goOn.classList.toggle('button-primary', isDone);
    this.#end.hidden = consent === undefined;
  }

  /** @param {Api.Sale} sale */
  #fill(sale) {
    const { id, currency } = sale;
    const { identity } = this.#model;
    const amount = Number(this.#query.get('up_to')) || identity.consentIn(id)?.up_to
      || proposedConsent(sale, identity);
    this.#amount.control.value = amount > 0 ? formatForField(amount, currency) : '';
    this.#isFilled = true;
  }

  /** @param {Api.Sale | undefined} sale */
  #leadFor(sale) {
    const { identity, sales } = this.#model;
    if (this.#panel.isUnknown) return texts.card.saveUnknown;
    if (this.#isChecking || !sales.loaded) return texts.shell.loading;
    if (sale === undefined) return texts.sales.missing;
    if (!sale.takes_cards) return sale.rehearsal ? texts.paying.rehearsal : texts.paying.noCards;
    const card = identity.account?.card;
    if (card?.problem) return `${cardWords(card)}: ${texts.card.saveAnother}`;
    const consent = identity.consentIn(sale.id);
    const money = (/** @type {number} */ amount) => formatMoneyBriefly(amount, sale.currency);
    if (consent !== undefined) {
      return [texts.card.agreed({ amount: money(consent.up_to) }),
        consent.charged && texts.card.charged({ amount: money(consent.charged) }),
        consent.limit && sale.state !== 'CLOSED'
          && texts.card.limit({ limit: money(consent.limit) }),
      ].filter(Boolean).join(' ');
    }
    const { account } = identity;
    if (card && !account?.may_consent) return texts.card.otherSession;
    if (this.#query.has('card') && !card) return texts.card.notSaved;
    const isStranger = account === null || identity.awaitsApproval(sale.id);
    return `${(isStranger && admissionWords(sale)) || texts.card.noQueue} ${texts.card.notNow}`;
  }

  /**
   * The desk may have opened this session for the guest. Such a session can raise the agreed amount
   * only with a card that was saved in it.
   * @param {number} amount
   */
  #needsNewCard(amount) {
    const { identity } = this.#model;
    const agreed = identity.consentIn(this.#saleId)?.up_to ?? 0;
    if (!identity.account?.card || identity.account.card.problem) return true;
    return !identity.account.may_consent && amount > agreed;
  }

  #wantedHash() {
    const lot = this.#query.get('lot');
    if (lot === null) return null;
    return hashOf(lot === 'live' ? ['sales', this.#saleId, 'live'] : ['auctions', lot]);
  }

  /** @param {number} [amount] that she must confirm after her return */
  #returnHash(amount) {
    return hashOf(['sales', this.#saleId, 'card'],
      { card: '1', lot: this.#query.get('lot'), up_to: amount ? String(amount) : null });
  }

  async #checkReturn() {
    const query = this.#query;
    this.#isChecking = query.has('card');
    await this.#panel.open(query, () => this.draw());
    if (query !== this.#query) return;
    this.#isChecking = false;
    if (query.has('card') && !query.has('up_to')) this.#leaveIfAgreed();
    this.draw();
  }

  #leaveIfAgreed() {
    const wanted = this.#wantedHash();
    if (wanted !== null && this.#model.identity.consentIn(this.#saleId)) location.replace(wanted);
  }

  /** @param {number} amount 0 ends the consent */
  #send(amount) {
    const { identity } = this.#model;
    const needsCard = amount > 0 && this.#needsNewCard(amount);
    const isPostponed = needsCard && !identity.account?.may_consent;
    this.#status.follow(async (/** @type {OnRetry} */ onRetry) => {
      if (!isPostponed) await consentTo(identity, this.#saleId, amount, onRetry);
      if (needsCard) await goToSaveCard(this.#returnHash(isPostponed ? amount : 0), onRetry);
      else this.#leaveIfAgreed();
    }, () => {
      if (needsCard) return '';
      return amount === 0 ? texts.card.ended : texts.account.saved;
    });
  }
}
