// Printed documents: invoices, credit notes and the statements of consignors. An issued document
// shows the content that the server recorded for it, as its mail does, followed by the payments so
// far.

import { element } from '../../../parts/element.js';
import { pathOf } from '../../../parts/lot_image.js';
import { saleNameOf } from '../../../parts/sale_words.js';
import { texts } from '../../../texts/texts.js';
import {
  billTable, chargesTable, dayOf, dayWords, documentWords, issuedProceedsTable, lineWords,
  paymentsTable, pendingWords, proceedsTable,
} from './bill_tables.js';

/** @typedef {Pick<Party, 'sale_id' | 'sale_name'> & Partial<Party>} Subject */
/** @typedef {Api.InvoiceDocument | Api.StatementDocument} Issued */

/**
 * Prints these pages without the rest of the dashboard. They stay until clearPapers(), since phones
 * go on reading them after window.print() has returned.
 * @param {HTMLElement[]} pages
 */
export async function printPapers(pages) {
  clearPapers();
  const papers = element('div', { className: 'papers' }, ...pages);
  document.body.append(papers);
  document.body.classList.add('has-papers');
  // A document without its logo is still valid.
  await papers.querySelector('img')?.decode().catch(() => {});
  if (papers.isConnected) window.print();
}

export function clearPapers() {
  document.querySelector('.papers')?.remove();
  document.body.classList.remove('has-papers');
}

/**
 * All issued documents, and a preliminary invoice if the bill has changed since.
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
  const isOpen = invoice.balance > 0 && !invoice.rehearsal && !invoice.undecided_refund;
  const named = issued === null ? model.house.profile : issued.pay_to;
  const payee = isOpen ? named : null;
  return letter(model, {
    title: issued === null ? texts.invoice.preliminary : documentWords(issued),
    paper: invoice, to: invoice, issued,
    facts: [[texts.invoice.reference, invoice.reference], ...bankFacts(payee)],
  }, chargesTable(issued ?? invoice, invoice.currency), ...exemptionBlock(issued ?? invoice),
  paymentsTable(invoice, model), ...textBlock(payee?.payment),
  ...textBlock(invoice.receipt_key && `${texts.receipts.key}: ${invoice.receipt_key}`));
}

/**
 * All issued documents, and the current statement if it differs from them.
 * @param {Statement} statement
 * @param {Model} model
 */
export function statementPage(statement, model) {
  const head = { paper: statement, to: statement };
  const pages = statement.documents.map((issued) => letter(model, {
    ...head, title: documentWords(issued), issued,
    facts: bankFacts(statement.balance < 0 ? issued.pay_to : null),
  }, issuedProceedsTable(issued, statement.currency), ...exemptionBlock(issued)));
  if (statement.needs_issue || pages.length === 0) {
    const needsNumber = statement.tax !== 0 || pages.length > 0;
    const title = needsNumber ? texts.invoice.draftStatement : texts.invoice.statement;
    pages.push(letter(model, { ...head, title }, proceedsTable(statement)));
  } else {
    pages[pages.length - 1].append(pendingTable(statement, model));
  }
  pages[pages.length - 1].append(paymentsTable(statement, model));
  return element('div', {}, ...pages);
}

/**
 * The lots that are open, unsold or unpaid today.
 * @param {Statement} statement
 * @param {Model} model
 */
function pendingTable(statement, model) {
  const rows = [...statement.lots, ...statement.open_lots].filter(pendingWords)
    .map((lot) => [lineWords(lot), pendingWords(lot)]);
  const today = texts.invoice.asOf({ day: dayOf(model.clock.now(), statement, model) });
  return rows.length === 0 ? '' : billTable(today, [texts.settlement.lot, today], rows);
}

/**
 * A page with the house's letterhead.
 * @param {Model} model
 * @param {{title: string, paper: Subject, to?: Party, issued?: Issued | null, facts?: string[][],
 *   receipt?: Api.GiftReceipt}} head
 * @param {HTMLElement[]} content
 * @returns {HTMLElement}
 */
export function letter(model, { title, paper, to, issued, facts = [], receipt }, ...content) {
  const stated = issued ?? receipt;
  const day = stated?.date;
  const { profile } = model.house;
  const house = stated?.house ?? profile;
  const party = stated ?? to;
  const paddle = (issued ?? to)?.paddle ?? '';
  const allFacts = [
    [texts.invoice.date, day ? dayWords(day) : dayOf(model.clock.now(), paper, model)],
    [texts.invoice.supplied, issued ? supplyWords(issued) : ''],
    [texts.invoice.sale, saleWords({ ...paper, sale_name: (stated ?? paper).sale_name })],
    [texts.invoice.paddle, paddle],
    [texts.invoice.account, paper.account && !paddle ? `#${paper.account}` : ''], ...facts,
  ];
  return element('section', { className: 'letter' },
    element('div', { className: 'letter-house' },
      element('div', {}, element('strong', { className: 'data', textContent: house.name ?? '' }),
        ...addressBlocks(house)),
      profile.logo === null ? '' : element('img', { src: pathOf(profile.logo), alt: '' })),
    element('div', { className: 'letter-head' },
      element('div', {}, ...textBlock(party && (party.name ?? paper.bidder)),
        ...addressBlocks(party ?? {})),
      factList(allFacts)),
    element('h2', { textContent: title }), ...textBlock(issued && amendedWords(issued)),
    ...content);
}

/** @param {Partial<Issued['house']>} party */
function addressBlocks({ address, tax_number: number }) {
  return [...textBlock(address), ...textBlock(number && `${texts.invoice.taxNumber} ${number}`)];
}

/** @param {Invoice | Issued} charges */
function exemptionBlock({ tax_exempt: isExempt, exemption }) {
  return textBlock([isExempt && texts.invoice.exempt, exemption].filter(Boolean).join(' '));
}

/** @param {Issued} issued */
function supplyWords({ supplied_from: from, supplied_until: until }) {
  return from && until ? [...new Set([from, until])].map(dayWords).join(' – ') : '';
}

/** @param {Issued} issued */
function amendedWords({ purpose, amends }) {
  const relation = {
    difference: texts.invoice.amends, cancellation: texts.invoice.cancels,
    replacement: texts.invoice.replaces,
  }[purpose];
  const names = amends.map(
    (one) => texts.invoice.dated({ name: documentWords(one), day: dayWords(one.date) }));
  return names.length === 0 ? '' : `${relation}: ${names.join('; ')}`;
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

/** @param {Api.Payee} payee */
export function bankFacts(payee) {
  if (!payee?.iban) return [];
  return [
    [texts.invoice.holder, payee.account_holder ?? ''],
    [texts.invoice.iban, payee.iban.replace(/.{4}(?=.)/g, '$& ')],
    [texts.invoice.bic, payee.bic ?? ''],
  ];
}
