// Issues and replaces the documents of buyers and consignors, after warning of missing details.

import { orNull, read } from '../../../../connection/requests.js';
import { changePaper } from '../../../../connection/staff_requests.js';
import { salePath, write } from '../../../../connection/writes.js';
import { formatWhole } from '../../../../format/locale.js';
import { button, textInput } from '../../../../parts/controls.js';
import { Field } from '../../../../parts/field.js';
import { askAndSend } from '../../../../parts/form_dialog.js';
import { nameProblem } from '../../../../state/identity.js';
import { texts } from '../../../../texts/staff_texts.js';
import { askForAddress } from '../../../common/bill/address_dialog.js';
import { documentWords, moneyOf, partyWords } from '../../../common/bill/bill_tables.js';
import { isIncomplete } from '../../../common/bill/delivery.js';
import { giftReceiptsOf, receiptWords } from '../../../common/bill/gift_receipt.js';
import { printPapers, textBlock } from '../../../common/bill/papers.js';

/** @typedef {import('./party_panel.js').State<Paper>} State */

/** @type {Partial<Record<Api.PaperWarnings[number], string>>} */
const LACKS = {
  house_name: texts.checkout.lacksHouseName, house_address: texts.checkout.lacksHouseAddress,
  house_tax_number: texts.checkout.lacksTaxNumber, address: texts.checkout.lacksAddress,
  exemption: texts.checkout.lacksGround,
};

/**
 * Whether a document must be issued. A consignor's statement without tax needs no numbered
 * document, unless one was issued before.
 * @param {Paper} paper
 */
function isDue({ needs_issue: isChanged, payouts, tax, documents }) {
  return isChanged && (payouts === undefined || tax !== 0 || documents.length > 0);
}

/**
 * The issued documents, and what the next one would have or lack.
 * @param {Paper} paper
 */
export function documentNotes(paper) {
  const issued = paper.documents.map(
    (one) => `${documentWords(one)}: ${moneyOf(one.total, paper.currency)}`).join(' · ');
  const first = paper.balance === 0 ? texts.checkout.notIssued : '';
  return [
    issued,
    ...(isDue(paper) ? [issued ? texts.checkout.issueFurther : first, ...lacking(paper)] : []),
    paper.addressee_changed ? texts.checkout.addresseeChanged : '',
    paper.address?.replaceAll('\n', ', '),
  ].filter(Boolean);
}

/**
 * @template {Paper} Whole
 * @param {import('./party_panel.js').PartyPanel<Whole>} panel
 * @param {Whole} paper
 * @param {boolean} isBlank
 */
export function documentButtons(panel, paper, isBlank) {
  /** @type {(route: 'issue' | 'replace', words: string, hint: string) => HTMLElement} */
  const issuing = (route, words, hint) => (
    panel.dialogButton(words, route, (state) => askToIssue(state, route, words, hint)));
  const isIssued = paper.documents.length > 0;
  const hasPages = paper.payouts ? !isBlank
    : isIssued || paper.needs_issue || Boolean(paper.payments?.length);
  const print = button(texts.operators.print, () => printPapers(panel.kind.pages(paper)));
  return [
    hasPages ? Object.assign(print, { name: 'print' }) : '',
    paper.needs_issue ? issuing('issue', texts.checkout.issue, texts.checkout.issueHint) : '',
    paper.account === null ? ''
      : panel.dialogButton(texts.invoice.address, 'postal', () => askForAddress(paper, false)),
    isIssued ? issuing('replace', texts.checkout.replace, texts.checkout.replaceHint) : '',
  ];
}

/**
 * Resolves with the paper, after issuing the document that is due.
 * @template {Paper} Whole
 * @param {Whole} paper
 * @param {string} path
 * @param {OnRetry} onRetry
 * @returns {Promise<Whole>}
 */
export async function issueDue(paper, path, onRetry) {
  return isDue(paper) ? post(`${path}/issue`, onRetry, null) : paper;
}

/** @param {State} state */
export function askToReplaceReceipts({ paper, path, tag }) {
  return askAndSend({
    title: `${texts.checkout.reissue}?`, action: texts.checkout.reissue,
    content: [...textBlock(`${partyWords(paper)}\n${paper.address ?? ''}`),
      texts.checkout.reissueHint],
    send: async (_, onRetry) => {
      /** @type {Invoice} */
      const invoice = await post(`${path}/gift_receipt/replace`, onRetry, tag);
      return texts.checkout.issued(
        { documents: giftReceiptsOf(invoice).map(receiptWords).join(', ') });
    },
  });
}

/**
 * The server issues the waiting gift receipts when it stores the name.
 * @param {State} state
 */
export function askForGiversName({ paper }) {
  const name = new Field(texts.operators.name, textInput('name'));
  const path = `api/accounts/${paper.merged_into ?? paper.account}`;
  return askAndSend({
    title: texts.work.enterName, action: texts.account.save,
    content: [partyWords(paper), name.root],
    read: () => (name.showProblem(nameProblem(name.value)) ? name.value.trim() : null),
    send: async (given, onRetry) => {
      await write('PATCH', path, { name: given }, onRetry);
      return texts.guests.saved({ name: given });
    },
  });
}

/**
 * Resolves with a sentence about the house's details that a sale's documents would lack, if any.
 * @param {string} saleId
 */
export async function readLacks(saleId) {
  /** @type {{report: Api.Report} | null} only its sums are needed */
  const answer = await orNull(read(`${salePath(saleId)}/report?limit=1`));
  return answer === null ? [] : lacking(answer.report);
}

/**
 * Resolves with the result in words, which are empty if the user cancels.
 * @param {string} saleId
 * @param {'invoices' | 'statements'} list
 * @param {string} title
 * @param {() => Party[]} parties the newest state of the list
 */
export async function askToIssueAll(saleId, list, title, parties) {
  const path = salePath(saleId);
  /** @type {Api.Issued | null} */
  const answer = await askAndSend({
    title: `${title}?`, action: texts.checkout.issue,
    content: [...await readLacks(saleId), texts.checkout.issueHint],
    send: (_, onRetry) => changePaper('POST', `${path}/${list}/issue`, {}, onRetry),
  });
  if (answer === null) return '';
  const issued = texts.checkout.issued({ documents: formatWhole(answer.issued) });
  const count = parties()
    .filter((one) => 'delivery' in one && one.needs_issue && isIncomplete(one)).length;
  return count === 0 ? issued : `${issued} ${texts.checkout.leftOut({ count })}`;
}

/**
 * Resolves with the names of the new documents, or with null.
 * @param {State} state
 * @param {'issue' | 'replace'} route
 * @param {string} action
 * @param {string} hint
 */
function askToIssue({ paper, path, tag }, route, action, hint) {
  return askAndSend({
    title: `${action}?`, action,
    content: [...textBlock(`${partyWords(paper)}\n${paper.address ?? ''}`), ...lacking(paper),
      hint],
    send: async (_, onRetry) => {
      const { documents } = await post(`${path}/${route}`, onRetry, tag);
      const names = documents.slice(paper.documents.length).map(documentWords);
      return texts.checkout.issued({ documents: names.join(', ') });
    },
  });
}

/**
 * @template {Paper} Whole
 * @param {string} path
 * @param {OnRetry} onRetry
 * @param {string | null} tag
 */
async function post(path, onRetry, tag) {
  /** @type {Record<'invoice' | 'statement', Whole>} */
  const { invoice, statement } = await changePaper('POST', path, {}, onRetry, tag);
  return invoice ?? statement;
}

/**
 * A missing tax number of the house is reported only if tax is charged, or the buyer is exempt.
 * @param {{warnings?: Api.PaperWarnings, taxes: {percent: number}[], tax_exempt?: boolean}} paper
 */
function lacking({ warnings = [], taxes, tax_exempt: isExempt }) {
  const hasTax = isExempt || taxes.some(({ percent }) => percent > 0);
  const missing = warnings.filter((warning) => hasTax || warning !== 'house_tax_number')
    .flatMap((warning) => LACKS[warning] ?? []);
  return missing.length === 0 ? [] : [texts.checkout.lacks({ details: missing.join(', ') })];
}
