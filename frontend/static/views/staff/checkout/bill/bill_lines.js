// The rows of a bill at the desk. Each has a menu with what can be done to it.

import { formatPercent } from '../../../../format/locale.js';
import { element } from '../../../../parts/element.js';
import { keyed } from '../../../../parts/keyed_list.js';
import { pathOf } from '../../../../parts/lot_image.js';
import { Menu } from '../../../../parts/menu.js';
import { texts } from '../../../../texts/staff_texts.js';
import { lineWords, moneyOf, paymentRows, priceWords } from '../../../common/bill/bill_tables.js';
import { handedOverWords } from '../../../common/bill/delivery.js';

/** @typedef {(HTMLElement | '')[]} Actions '' stands for one that does not apply */

/**
 * @param {string} key
 * @param {string[]} words the line, its amount, and a remark
 * @param {Actions} actions
 * @param {HTMLElement | ''} picture
 */
function row(key, [name, amount, remark = ''], actions = [], picture = '') {
  const entries = actions.filter((action) => action !== '');
  const label = texts.checkout.lineMenu({ line: name });
  return keyed(key, element('li', { className: picture ? 'bill-line' : 'bill-line is-minor' },
    picture, element('p', { className: 'data' }, name, ' ', element('small', {}, remark)),
    element('span', { className: 'line-amount' }, amount),
    entries.length === 0 ? '' : new Menu('⋯', entries, label).root));
}

/**
 * @param {Invoice} invoice
 * @param {Model} model
 * @param {(line: Api.InvoiceLine) => Actions} actionsOf
 */
export function chargeLines(invoice, { store }, actionsOf) {
  const { lines, taxes, currency } = invoice;
  const hasTax = lines.some((line) => line.tax_percent > 0);
  const rowOf = (/** @type {Api.InvoiceLine} */ line) => {
    const isLot = line.kind === 'hammer';
    const image = isLot ? store.auctions.get(line.auction_id ?? '')?.images?.[0] : undefined;
    const picture = element('div', { className: 'thumbnail' },
      image ? element('img', { alt: '', src: pathOf(image.small) }) : '');
    const waiting = invoice.delivery?.method === 'deliver' ? texts.checkout.toSend
      : texts.checkout.toCollect;
    const remarks = [
      ...(isLot ? [line.collected_at ? handedOverWords(invoice, line) : waiting] : []),
      ...(hasTax ? [`${texts.invoice.rate} ${formatPercent(line.tax_percent)}`] : []),
    ];
    return row(`${line.kind}-${line.id ?? line.auction_id}`,
      [lineWords(line) + priceWords(line, currency), moneyOf(line.amount, currency),
        remarks.join(' · ')], actionsOf(line), line.kind === 'premium' ? '' : picture);
  };
  return [...lines.map(rowOf), ...(hasTax ? taxes : []).map(({ percent, net, tax }) => (
    row(`tax-${percent}`, [
      texts.invoice.taxOn({ rate: formatPercent(percent), net: moneyOf(net, currency) }),
      moneyOf(tax, currency)])))];
}

/**
 * @param {Paper} paper
 * @param {Model} model
 * @param {(entry: Api.Payment) => HTMLElement | ''} undoButton It is for the desk's mistakes, so it
 *   is not offered for real money that a provider has moved.
 */
export function paymentLines(paper, model, undoButton) {
  const rows = paymentRows(paper, model);
  return (paper.payouts ?? paper.payments).map((entry, i) => row(`payment-${i}`, rows[i],
    entry.undo || entry.undone || (entry.provider_id && !entry.test) ? [] : [undoButton(entry)]));
}
