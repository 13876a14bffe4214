// The card that a guest has saved, with buttons that replace and remove it, and her consents.

import { reworded } from '../../../connection/requests.js';
import { checkOwnPages, goToSaveCard, removeCard } from '../../../connection/saved_card.js';
import { formatMoneyBriefly } from '../../../format/locale.js';
import { button } from '../../../parts/button.js';
import { cardWords } from '../../../parts/card_words.js';
import { confirm } from '../../../parts/confirmation.js';
import { element, setText } from '../../../parts/element.js';
import { FormStatus, statusLine } from '../../../parts/form_status.js';
import { keyed, KeyedList } from '../../../parts/keyed_list.js';
import { hashOf } from '../../../parts/router.js';
import { saleNameOf } from '../../../parts/sale_words.js';
import { texts } from '../../../texts/texts.js';

export class SavedCardPanel {
  #model;
  #isUnknown = false;
  #card = element('p', { className: 'saved-card' });
  #unknown = element('p', { textContent: texts.card.saveUnknown });
  #problem = element('p', { textContent: texts.card.saveAnother });
  #testMode = element('p', { className: 'note', textContent: texts.paying.testMode });
  #consents = element('ul', { className: 'card-consents' });
  #rows = new KeyedList(this.#consents);
  /** @type {HTMLElement} */
  #actions;
  /** @type {FormStatus} */
  #status;

  /**
   * @param {Model} model
   * @param {() => string} returnHash the address to which the provider's page leads back
   */
  constructor(model, returnHash) {
    this.#model = model;
    this.#actions = element('div', { className: 'row join-choices' },
      button(texts.card.replace, () => this.#status.follow(
        (/** @type {OnRetry} */ onRetry) => goToSaveCard(returnHash(), onRetry), () => '')),
      button(texts.card.remove, () => this.#remove()));
    this.root = element('section', { className: 'panel', hidden: true },
      element('h3', { textContent: texts.card.yours }), this.#unknown, this.#card, this.#problem,
      this.#testMode, this.#consents, this.#actions, statusLine());
    this.#status = new FormStatus(this.root);
  }

  /** True while the provider has not told whether the guest has saved a card. */
  get isUnknown() { return this.#isUnknown; }

  /**
   * @param {URLSearchParams} query of the page; it has `card` after a return from the provider
   * @param {() => void} onChange of isUnknown
   */
  async open(query, onChange) {
    const show = (/** @type {boolean} */ isUnknown) => {
      this.#isUnknown = isUnknown;
      onChange();
    };
    this.#status.show('');
    this.#isUnknown = false;
    if (query.has('card')) show(!await checkOwnPages(this.#model.identity, () => show(true)));
  }

  /** @param {boolean} withSales also lists what she has agreed to, and offers the present sale */
  draw(withSales) {
    const { identity, sales } = this.#model;
    const card = identity.account?.card ?? null;
    const listed = withSales ? sales.all.filter((sale) => identity.consentIn(sale.id)
      || (sale === sales.current && sale.takes_cards && sale.state !== 'CLOSED')) : [];
    this.root.hidden = card === null && (listed.length === 0 || identity.isAtDesk);
    this.#actions.hidden = card === null;
    this.#unknown.hidden = !this.#isUnknown || !withSales;
    this.#card.hidden = this.#isUnknown && card === null;
    this.#problem.hidden = !card?.problem || !withSales;
    this.#testMode.hidden = !card?.test;
    setText(this.#card, card === null ? texts.card.none : texts.card.valid(
      { card: cardWords(card), expiry: card.expires.split('-').reverse().join('/') }));
    this.#rows.show(listed.map((sale) => {
      const consent = identity.consentIn(sale.id);
      const name = saleNameOf(sale);
      const offer = card === null || card.problem ? texts.card.saveFor : texts.card.useFor;
      const textContent = consent === undefined ? offer({ sale: name }) : texts.card.agreedIn(
        { sale: name, amount: formatMoneyBriefly(consent.up_to, sale.currency) });
      const href = hashOf(['sales', sale.id, 'card']);
      return keyed(sale.id, element('li', {},
        element('a', { className: 'data', href, textContent })));
    }));
  }

  async #remove() {
    const isMeant = await confirm({
      title: `${texts.card.remove}?`, action: texts.card.remove,
      body: texts.card.removeHint,
    });
    if (!isMeant) return;
    this.#status.follow((/** @type {OnRetry} */ onRetry) => (
      removeCard(this.#model.identity, onRetry)
        .catch(reworded({ account_bound: texts.card.bound }))), () => texts.card.removed);
  }
}
