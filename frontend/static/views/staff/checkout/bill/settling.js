// What the button of the payment form does: it asks the questions that the entry needs, records the
// money, and then finishes the bill.

import {
  assertRequestError, orNull, readTagged, RequestError, reworded,
} from '../../../../connection/requests.js';
import { changePaper, isOutdated } from '../../../../connection/staff_requests.js';
import { MARKS_A_REQUEST } from '../../../../limits.js';
import { confirm } from '../../../../parts/confirmation.js';
import { element } from '../../../../parts/element.js';
import { texts } from '../../../../texts/staff_texts.js';
import { moneyOf, partyWords } from '../../../common/bill/bill_tables.js';
import { paymentWords, paysOut } from './payment_dialogs.js';
import { askForSecondBill } from './second_bill.js';
import { amountLess, askAboutAmount } from './unusual_amount.js';

/** @typedef {import('./payment_form.js').Entry} Entry */

/**
 * @template {Paper} Whole
 * @param {import('./party_panel.js').State<Whole>} state that the user has seen
 * @param {import('./payment_dialogs.js').Payment} payment
 * @param {OnRetry} onRetry
 */
export async function pay({ path, paper, tag }, payment, onRetry) {
  const notRecorded = texts.checkout.notRecorded(
    { amount: moneyOf(Math.abs(payment.amount), paper.currency), name: partyWords(paper) });
  await changePaper('POST', `${path}/${paper.payouts ? 'payouts' : 'payments'}`, payment, onRetry,
    tag).catch(reworded({ not_done: notRecorded }));
  return paymentWords(paper, payment);
}

/**
 * @template {Paper} Whole
 * @param {import('./party_panel.js').PartyPanel<Whole>} panel
 * @param {import('./party_panel.js').State<Whole>} state
 * @param {Entry} entry
 * @param {boolean} isJoint another guest's bill is paid too
 */
export async function settle(panel, state, entry, isJoint) {
  const [{ paper, path }, { kind, work }] = [state, panel];
  const { amount, method, action, received_on: day } = entry;
  const isBalance = amount === Math.abs(paper.balance);
  const usual = isJoint ? 'second' : 'part';
  const choice = isBalance || isJoint ? usual : await choose(panel, state, entry);
  if (choice === '' || (work.isUnbilled && !await work.confirm(paper, action))) return;
  /** @type {(send: (onRetry: OnRetry) => Promise<string>, paths?: string[]) => unknown} */
  const record = (send, paths = [path]) => panel.change(async (onRetry) => {
    const words = await send(onRetry).catch((error) => explain(panel, state, error));
    return finish(panel, paths, entry, words, onRetry);
  });
  // The hand-over is sent with the payment, so that an undo takes back both. finish() marks the
  // lots that remain.
  /** @type {import('./second_bill.js').HandOver} */
  const handOver = (bills) => {
    const lots = bills.flatMap((bill) => kind.lotsToHandOver?.(bill, entry) ?? []);
    return lots.length > 0 ? lots.slice(0, MARKS_A_REQUEST) : undefined;
  };
  const collected = handOver(amount >= paper.balance ? [paper] : []);
  if (method === '') {
    panel.change(async (onRetry) => {
      panel.listener.finished();
      await kind.finish([state], entry, onRetry);
      return texts.checkout.finished;
    });
  } else if (method === 'saved_card') {
    const charge = kind.charge?.(paper);
    if (charge) record(charge.send);
  } else if (choice === 'part') {
    const isAdvance = paper.balance > 0 && amount > (paper.payable ?? amount);
    const risk = isAdvance
      ? [texts.checkout.asAdvance({ amount: moneyOf(paper.payable ?? 0, paper.currency) })] : [];
    if (!await isMeant(paper, [...kind.doubts(paper), ...risk], action)) return;
    const payment = {
      amount: Math.sign(paper.balance) * amount, method, received_on: day, collected,
      advance: isAdvance || undefined,
    };
    record((onRetry) => pay(state, payment, onRetry));
  } else if (choice === 'donation') {
    const donation = amountLess(amount, paper.balance);
    const added = texts.checkout.donationAdded({ amount: moneyOf(donation, paper.currency) });
    const payment = { amount, method, received_on: day, collected, donation };
    record(async (onRetry) => `${await pay(state, payment, onRetry)} ${added}`);
  } else {
    const other = await panel.act(() => askForSecondBill(state,
      { amount, method, received_on: day }, panel.listener.find,
      kind.usesOfExcess(paper).includes('donation'), handOver));
    if (other !== null) record(async () => other.words, [path, other.path]);
  }
}

/**
 * Decides what an amount other than the balance means. Resolves with '' if nothing is to be
 * recorded.
 * @template {Paper} Whole
 * @param {import('./party_panel.js').PartyPanel<Whole>} panel
 * @param {import('./party_panel.js').State<Whole>} state
 * @param {Entry} entry
 */
async function choose(panel, { paper, path }, { amount, action }) {
  const field = panel.form.amount;
  const typed = field.value.trim();
  const mayBePaddle = /^\d+$/.test(typed);
  const isAbove = amount > Math.abs(paper.balance);
  if (!mayBePaddle && !isAbove) return 'part';
  const holder = !mayBePaddle ? null : await orNull(panel.listener.find(typed));
  if (path !== panel.shown?.path) return '';
  const uses = panel.kind.usesOfExcess(paper);
  const choice = isAbove && uses.length === 0 && holder === null ? ''
    : await askAboutAmount({ paper, typed, amount, action, holder, uses });
  if (choice === 'open') panel.listener.open(typed);
  if (choice === '') {
    if (isAbove) field.showProblem(texts.checkout.aboveBalance);
    field.control.focus();
    field.control.select();
  }
  return choice === 'open' ? '' : choice;
}

/**
 * @param {Paper} paper
 * @param {string[]} doubts
 * @param {string} action
 */
async function isMeant(paper, doubts, action) {
  return !paysOut(paper) || doubts.length === 0 || confirm({
    title: `${action}?`, action,
    body: element('div', { className: 'question data' },
      ...[partyWords(paper), ...doubts].map((words) => element('p', {}, words))),
  });
}

/**
 * Runs the steps that follow a payment. Their error says first that the bill was paid.
 * @template {Paper} Whole
 * @param {import('./party_panel.js').PartyPanel<Whole>} panel
 * @param {string[]} paths of the bills that were just paid
 * @param {Entry} entry
 * @param {string} words about the payment
 * @param {OnRetry} onRetry
 */
async function finish(panel, paths, entry, words, onRetry) {
  if (paths[0] === panel.shown?.path) panel.form.received.control.value = '';
  panel.listener.finished();
  try {
    await panel.kind.finish(await Promise.all(paths.map(async (path) => {
      /** @type {{answer: Record<'invoice' | 'statement', Whole>}} */
      const { answer } = await readTagged(path);
      return { paper: answer.invoice ?? answer.statement, path };
    })), entry, onRetry);
    return words;
  } catch (error) {
    assertRequestError(error);
    throw new RequestError(`${words} ${texts.checkout.unfinished({ reason: error.message })}`, 409);
  }
}

/**
 * Throws the error of a payment. If that was based on an older state, shows the present one.
 * @template {Paper} Whole
 * @param {import('./party_panel.js').PartyPanel<Whole>} panel
 * @param {import('./party_panel.js').State<Whole>} state
 * @param {unknown} error
 * @returns {Promise<never>}
 */
async function explain(panel, state, error) {
  if (!isOutdated(error)) throw error;
  return refuseOutdated(panel, state);
}

/**
 * Fills the form from the present state, and throws an error that says that nothing was recorded.
 * @template {Paper} Whole
 * @param {import('./party_panel.js').PartyPanel<Whole>} panel
 * @param {import('./party_panel.js').State<Whole>} state that the user has seen
 * @returns {Promise<never>}
 */
export async function refuseOutdated(panel, { path, paper }) {
  await panel.readAgain(true);
  panel.listener.finished(); // a second Enter must not pay the new balance
  const { balance } = panel.shown?.path === path ? panel.shown.paper : paper;
  throw new RequestError(texts.checkout.outdated({ balance: moneyOf(balance, paper.currency) }),
    412);
}
