// Changes many lots at once, with one request for each.

import { assertRequestError } from '../../../connection/requests.js';
import { correct, editLot, removeLot } from '../../../connection/staff_requests.js';
import { changeAuction } from '../../../connection/writes.js';
import { formatWhole } from '../../../format/locale.js';
import { REFUSALS_SHOWN } from '../../../limits.js';
import { AmountField } from '../../../parts/amount_field.js';
import { select, textInput, TimeField } from '../../../parts/controls.js';
import { Field } from '../../../parts/field.js';
import { askAndSend } from '../../../parts/form_dialog.js';
import { textProblem } from '../../../parts/lot_entries.js';
import { fieldsWhere } from '../../../state/lot_fields.js';
import { texts } from '../../../texts/staff_texts.js';
import { lotLines } from './corrections/lot_words.js';
import { reasonField } from './corrections/reason_field.js';
import { readSeller, withFoundSeller } from '../guests/fields/consignors.js';
import { isEditable } from '../../common/lots/lot_actions.js';

/** @typedef {{words: string, refused: string[]}} Result with the ids of the unchanged lots */

/** @type {string[]} A correction can change these after the first bid. */
const AMENDABLE = fieldsWhere(({ amend }) => amend);

/**
 * @param {Model} model
 * @param {Lot[]} lots
 * @returns {Promise<Result | null>} null if the user cancels
 */
export function askToChange({ clock, identity }, lots) {
  const [{ currency }] = lots;
  const category = new Field(texts.selling.category, textInput('category'));
  const start = new AmountField(texts.selling.start, { name: 'starting_bid' });
  const reserve = new AmountField(texts.selling.reserve, { name: 'reserve' });
  const end = new TimeField(texts.selling.end, 'closes_at');
  const seller = new Field(texts.selling.seller, textInput('seller'), texts.selling.consignorHint);
  /**
   * Each field with the function that reads it, which returns undefined for an invalid entry.
   * @type {Record<string, [Field<HTMLInputElement>, () => string | number | null | undefined]>}
   */
  const members = {
    category: [category, () => {
      const text = category.value.trim();
      return category.showProblem(textProblem('category', text)) ? text : undefined;
    }],
    starting_bid: [start, () => start.read({ currency })],
    reserve: [reserve, () => (reserve.value.trim() === '' ? null : reserve.read({ currency }))],
    closes_at: [end, () => end.read(clock.now(), { required: true })],
    seller: [seller, () => {
      const account = readSeller(identity, seller.value);
      const isRight = account !== null || seller.value.trim() === '';
      return seller.showProblem(isRight ? null : texts.selling.sellerWanted) ? account : undefined;
    }],
  };
  const what = new Field(texts.staff.what, select('what', {
    category: texts.selling.category, starting_bid: texts.selling.start,
    reserve: texts.staff.reserve, closes_at: texts.selling.end, seller: texts.account.seller,
  }));
  const reason = reasonField('typing_error', texts.staff.amendHint);
  const show = () => {
    for (const [name, [{ root }]] of Object.entries(members)) root.hidden = name !== what.value;
    reason.root.hidden = lots.every(isEditable) || !AMENDABLE.includes(what.value);
  };
  what.control.addEventListener('input', show);
  show();
  return askAndSend({
    title: texts.staff.changeTitle({ count: lots.length }),
    action: texts.staff.change,
    content: [what.root, ...Object.values(members).map(([{ root }]) => root), reason.root],
    read: () => {
      const value = members[what.value][1]();
      return value === undefined ? null : { [what.value]: value };
    },
    send: async (typed, onRetry, status) => {
      const fields = await withFoundSeller(identity, typed, lots[0].sale_id);
      const amends = !reason.root.hidden;
      /** @type {Api.NewCorrection} */
      const amendment = { kind: 'amend', reason: reason.value, ...fields };
      return forEach(lots, status, (lot) => (amends && !isEditable(lot)
        ? correct(lot.id, amendment, onRetry) : editLot(lot.id, fields, onRetry)));
    },
  });
}

/**
 * Before a sale opens, a lot can be removed without a trace in its catalogue.
 * @param {Api.Sale | null | undefined} sale
 */
function removesLots(sale) {
  return sale?.state === 'PREVIEW';
}

/** @param {Api.Sale | null | undefined} sale */
export function withdrawalWords(sale) {
  return removesLots(sale) ? texts.staff.remove : texts.staff.withdraw;
}

/** @type {typeof askToChange} */
export function askToWithdraw({ sales }, lots) {
  const sale = sales.find(lots[0].sale_id);
  const removes = removesLots(sale);
  return askAndSend({
    title: (removes ? texts.staff.removeTitle : texts.staff.withdrawTitle)({ count: lots.length }),
    action: withdrawalWords(sale), danger: true,
    content: [...lotLines(lots), removes ? texts.staff.removeWarning : texts.staff.withdrawWarning],
    send: (_, onRetry, status) => forEach(lots, status, ({ id, sale_id: saleId }) => (removes
      ? removeLot(saleId ?? '', id, onRetry) : changeAuction(id, 'cancel', {}, onRetry))),
  });
}

/**
 * Continues after a refusal, and stops when the server cannot be reached.
 * @param {Lot[]} lots
 * @param {import('../../../parts/form_status.js').FormStatus} status
 * @param {(lot: Lot) => Promise<unknown>} change
 * @returns {Promise<Result>}
 */
async function forEach(lots, status, change) {
  const left = new Set(lots.map(({ id }) => id));
  const reasons = [];
  const count = () => (
    texts.staff.changed({
      count: formatWhole(lots.length - left.size), all: formatWhole(lots.length),
    }));
  for (const lot of lots) {
    try {
      await change(lot);
      left.delete(lot.id);
      status.show(count(), 'waiting');
    } catch (error) {
      assertRequestError(error);
      reasons.push(`${texts.lot.number({ id: lot.lot_number })}: ${error.message}`);
      if (error.isTemporary) break;
    }
  }
  return { words: [count(), ...reasons.slice(0, REFUSALS_SHOWN)].join(' '), refused: [...left] };
}
