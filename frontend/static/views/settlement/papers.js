// Printed documents: invoices, credit notes and the statements of consignors.

import { element } from '../../parts/element.js';
import { pathOf } from '../../parts/lot_image.js';
import { saleNameOf } from '../../parts/sale_words.js';
import { texts } from '../../texts/texts.js';
import { chargesTable, dayOf, documentWords, paymentsTable, proceedsTable } from './bill_tables.js';

/** @typedef {Pick<Party, 'sale_id' | 'sale_name'> & Partial<Party>} Subject */

/**
 * Prints these pages without the rest of the dashboard. They stay until clearPapers(), since phones
 * go on reading them after window.print() has returned.
 * @param {HTMLElement[]} pages
 */
export async function printPapers(pages) {
  clearPapers();
  const papers = element('div', { className: 'papers' }, ...pages);
  document.body.append(papers);
  // A document without its logo is still valid.
  await papers.querySelector('img')?.decode().catch(() => {});
  if (papers.isConnected) window.print();
}

export function clearPapers() {
  document.querySelector('.papers')?.remove();
}

/**
 * All issued documents, and the present position if it differs from them.
 * @param {Invoice} invoice
 * @param {Model} model
 */
export function invoicePages(invoice, model) {
  const pages = invoice.documents.map((issued) => invoicePage(invoice, issued, model));
  return invoice.needs_issue ? [...pages, invoicePage(invoice, null, model)] : pages;
}

/**
 * @param {Invoice} invoice
 * @param {Api.InvoiceDocument | null} issued one of its documents, or null for the present position
 * @param {Model} model
 */
export function invoicePage(invoice, issued, model) {
  const { profile } = model.house;
  const isOpen = invoice.balance > 0 && !invoice.rehearsal;
  const charges = issued ?? invoice;
  const isExempt = invoice.tax_exempt && charges.lines.every((line) => line.tax_percent === 0);
  return letter(model, {
    title: issued === null ? texts.invoice.preliminary : documentWords(issued),
    paper: invoice, to: charges, from: issued?.house, time: issued?.issued_at,
    facts: [
      [texts.invoice.reference, invoice.reference],
      [texts.invoice.iban, isOpen ? ibanWords(profile.iban) : ''],
    ],
  }, chargesTable(charges, invoice.currency), ...textBlock(isExempt ? texts.invoice.exempt : ''),
  paymentsTable(invoice, model), ...textBlock(isOpen ? profile.payment : ''));
}

/**
 * @param {Statement} statement
 * @param {Model} model
 */
export function statementPage(statement, model) {
  return letter(model, { title: texts.invoice.statement, paper: statement, to: statement },
    proceedsTable(statement), paymentsTable(statement, model));
}

/**
 * A page with the head of the house.
 * @param {Model} model
 * @param {{title: string, paper: Subject, to?: Pick<Party, 'name' | 'address'>,
 *   from?: Api.InvoiceDocument['house'], time?: number, facts?: string[][]}} head
 *   `from` and `time` are those of an issued document
 * @param {HTMLElement[]} content
 * @returns {HTMLElement}
 */
export function letter(model, { title, paper, to, from, time, facts = [] }, ...content) {
  const { profile } = model.house;
  const house = from ?? profile;
  const allFacts = [
    [texts.invoice.date, dayOf(time ?? model.clock.now(), paper, model)],
    [texts.invoice.sale, saleWords(paper)], [texts.invoice.account, String(paper.account ?? '')],
    ...facts,
  ];
  return element('section', { className: 'letter' },
    element('div', { className: 'letter-house' },
      element('div', {}, element('strong', { className: 'data', textContent: house.name ?? '' }),
        ...textBlock(house.address),
        ...textBlock(house.tax_number && `${texts.invoice.taxNumber} ${house.tax_number}`)),
      profile.logo === null ? '' : element('img', { src: pathOf(profile.logo), alt: '' })),
    element('div', { className: 'letter-head' },
      element('div', {}, ...textBlock(to && (to.name ?? paper.bidder)), ...textBlock(to?.address)),
      factList(allFacts)),
    element('h2', { textContent: title }), ...content);
}

/**
 * Names and values; those without a value are left out.
 * @param {string[][]} facts
 * @returns {HTMLElement}
 */
export function factList(facts) {
  return element('dl', { className: 'facts' }, ...facts.filter(([, value]) => value)
    .map(([name, value]) => element('div', {}, element('dt', { textContent: name }),
      element('dd', { className: 'data', textContent: value }))));
}

/**
 * A paragraph that keeps the lines of the text, or none for no text.
 * @param {string | null | undefined} textContent
 * @returns {HTMLElement[]}
 */
export function textBlock(textContent) {
  return textContent ? [element('p', { className: 'house-text data', textContent })] : [];
}

/** @param {Subject} paper */
export function saleWords({ sale_name: name, rehearsal }) {
  return saleNameOf({ name, rehearsal });
}

/** @param {string} iban */
export function ibanWords(iban) {
  return iban.replace(/.{4}(?=.)/g, '$& ');
}
