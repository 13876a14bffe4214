// Prints the addresses of parcels.

import { element } from '../../../../parts/element.js';
import { texts } from '../../../../texts/staff_texts.js';
import { lineWords } from '../../../common/bill/bill_tables.js';
import { printPapers, saleWords, textBlock } from '../../../common/bill/papers.js';

/**
 * Each address can be cut out, and stands beside the list of what to pack.
 * @param {Api.Invoice[]} invoices
 * @param {Model['house']} house
 */
export function printLabels(invoices, { profile }) {
  const sender = [profile.name, ...profile.address?.split('\n') ?? []].filter(Boolean).join(', ');
  return printPapers([element('div', { className: 'parcel-labels' }, ...invoices.map((invoice) => {
    const { name, address, lots = [] } = invoice.delivery ?? {};
    const contents = [`${saleWords(invoice)} · ${invoice.reference}`, ...lots.map(lineWords)];
    return element('section', {},
      element('div', { className: 'parcel-address' },
        element('small', { className: 'data' }, sender && texts.parcels.sender({ sender })),
        ...textBlock([name ?? invoice.bidder, address].filter(Boolean).join('\n'))),
      ...textBlock(contents.join('\n')));
  }))]);
}
