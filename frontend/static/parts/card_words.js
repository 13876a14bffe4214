// Saved payment cards in words, and the link that leads a guest to save one.

import { formatMoneyBriefly } from '../format/locale.js';
import { costOf } from '../state/fees.js';
import { texts } from '../texts/texts.js';
import { element, setText } from './element.js';
import { hashOf } from './router.js';
import { saleNameOf } from './sale_words.js';

/** @type {Record<string, string>} by the provider's names */
const BRANDS = {
  amex: 'American Express', cartes_bancaires: 'Cartes Bancaires', diners: 'Diners Club',
  discover: 'Discover', jcb: 'JCB', mastercard: 'Mastercard', unionpay: 'UnionPay', visa: 'Visa',
};

/** @param {Api.SavedCard} card */
export function cardWords({ brand, last4 }) {
  return `${Object.hasOwn(BRANDS, brand) ? BRANDS[brand] : texts.card.unbranded} •••• ${last4}`;
}

/**
 * True if a saved card lets a stranger bid in the sale.
 * @param {Api.Sale | null | undefined} sale
 */
export function admitsByCard(sale) {
  return Boolean(sale?.takes_cards && sale.card_limit && sale.state !== 'CLOSED');
}

/**
 * Tells a guest who is not approved that she can bid after saving a card. Returns '' if the sale
 * does not allow that.
 * @param {Api.Sale | null | undefined} sale
 */
export function admissionWords(sale) {
  if (!sale?.card_limit || !admitsByCard(sale)) return '';
  return texts.card.admission({ limit: formatMoneyBriefly(sale.card_limit, sale.currency) });
}

/**
 * What the guest's whole limit would cost with premium and tax; 0 if she will have no limit.
 * @param {Api.Sale} sale
 * @param {Model['identity']} identity
 */
export function proposedConsent(sale, identity) {
  const limit = Math.max(sale.card_limit ?? 0, identity.limitIn(sale.id) || sale.guest_limit || 0);
  return Math.ceil(costOf(limit, sale.fees ?? {}, sale.currency).total);
}

/**
 * @param {Model['house']} house
 * @param {Api.Sale} sale
 * @param {number} upTo
 */
export function consentWords(house, sale, upTo) {
  return texts.card.promise({
    house: house.name || texts.card.theHouse, sale: saleNameOf(sale),
    amount: formatMoneyBriefly(upTo, sale.currency),
  });
}

/** Shown in a sale that admits by card, to a guest who lacks a consent or a usable card. */
export class CardLink {
  #identity;
  root = element('a', { className: 'button', hidden: true });

  /** @param {Model['identity']} identity */
  constructor(identity) {
    this.#identity = identity;
  }

  /**
   * @param {Api.Sale | null | undefined} sale
   * @param {{onlyIfNeeded?: boolean, lot?: string}} options onlyIfNeeded: not for a guest who can
   *   bid already. lot: she returns to its page, or with 'live' to the live sale
   */
  draw(sale, { onlyIfNeeded = false, lot } = {}) {
    const { account } = this.#identity;
    const isNeeded = this.#identity.awaitsApproval(sale?.id ?? null);
    const hasCard = Boolean(account?.card && !account.card.problem);
    this.root.hidden = !sale || !admitsByCard(sale) || account?.role !== 'bidder'
      || (hasCard && this.#identity.consentIn(sale.id) !== undefined)
      || (onlyIfNeeded && !isNeeded);
    if (!sale || this.root.hidden) return;
    this.root.href = hashOf(['sales', sale.id, 'card'], { lot: lot ?? null });
    this.root.classList.toggle('button-primary', isNeeded);
    const toBid = hasCard ? texts.card.useToBid : texts.card.saveToBid;
    setText(this.root, isNeeded ? toBid : texts.card.skipQueue);
  }
}
