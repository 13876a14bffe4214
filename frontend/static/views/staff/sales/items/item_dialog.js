// The form for a new ticket, appeal or fixed price, and for a change of one.

import { readItems } from '../../../../connection/items.js';
import { serverClock } from '../../../../connection/server_clock.js';
import { editSale, saveItem } from '../../../../connection/staff_requests.js';
import { formatForField, readAmount } from '../../../../format/amounts.js';
import { localTimeOf } from '../../../../format/dates.js';
import { countIn } from '../../../../format/typed_count.js';
import { AmountField } from '../../../../parts/amount_field.js';
import { check, select, textInput, TimeField } from '../../../../parts/controls.js';
import { element } from '../../../../parts/element.js';
import { Field } from '../../../../parts/field.js';
import { PercentField } from '../../../../parts/percent_field.js';
import { texts } from '../../../../texts/staff_texts.js';
import { askToEdit } from '../../frame/forms/edit_dialog.js';
import { readOptional } from '../../lots/form/catalogue_fields.js';
import { lacksWayToPay, payAtDoorBox } from '../tickets/ticket_settings.js';
import {
  changesOf, ITEM_FIELDS, KIND_WORDS, kindOf, LABELS, problemsOf, splitLevels,
} from './item_fields.js';
import { ItemPresentation } from './item_presentation.js';

/** @typedef {import('./item_fields.js').ItemKind} ItemKind */

/**
 * @param {Api.Sale} sale
 * @param {ItemKind} firstKind a ticket can become another item with a price, and the reverse
 * @param {Api.Item} [item]
 */
export function askForItem(sale, firstKind, item) {
  const { id, currency } = sale;
  const isAppeal = firstKind === 'appeal';
  const form = newForm();
  const presentation = new ItemPresentation(isAppeal, currency);
  form.levels.control.addEventListener('input', () => presentation.showLevels(
    splitLevels(form.levels.value).flatMap((text) => readAmount(text, { currency }).amount ?? [])));
  const kind = new Field(texts.ticketing.kind, select('kind', {
    ticket: texts.ticketing.ticketKind, fixed: texts.ticketing.otherKind,
  }));
  const atDoor = payAtDoorBox(sale, true);
  const until = new TimeField(texts.ticketing.until, 'on_sale_until', texts.ticketing.untilHint);
  const showKind = () => {
    const isTicket = kind.value === 'ticket';
    form.seats.root.hidden = !isTicket;
    until.root.hidden = !isTicket && !item?.on_sale_until;
    form.price.setHint(isTicket ? texts.ticketing.priceHint : '');
    // Only the first ticket asks, so that a later one does not overturn the organiser's answer.
    atDoor.root.hidden = !isTicket || Boolean(sale.ticket_count) || !lacksWayToPay(sale);
    if (!item?.admits && !item?.available_in_preview) {
      presentation.proposeEarly(isTicket || (isAppeal && !item));
    }
  };
  kind.control.addEventListener('input', showKind);
  const gross = check('price_includes_tax', texts.orders.includesTax);
  const showTax = () => { gross.root.hidden = !/[1-9]/.test(form.tax_percent.value); };
  form.tax_percent.control.addEventListener('input', showTax);
  const pair = (/** @type {{root: HTMLElement}[]} */ ...fields) => (
    element('div', { className: 'item-pair' }, ...fields.map(({ root }) => root)));
  return askToEdit({
    title: KIND_WORDS[firstKind], action: texts.account.save,
    content: [form.name.root, ...isAppeal
      ? [form.levels.root, presentation.levelTexts, form.goal.root]
      : [kind.root, pair(form.price, form.seats), pair(form.stock, form.max_per_buyer),
        pair(form.value, form.tax_percent), gross.root, until.root, atDoor.root],
    ...presentation.nodes],
    stored: item,
    reread: async (stored) => (
      stored && ((await readItems(id)).find((one) => one.id === stored.id) ?? stored)),
    fill: (stored) => {
      fillForm(form, stored, currency);
      presentation.show(stored);
      kind.control.value = (stored ? kindOf(stored) : firstKind) === 'ticket' ? 'ticket' : 'fixed';
      gross.control.checked = stored === undefined || stored.price_includes_tax === true;
      until.control.value = untilText(sale, stored);
      showKind();
      showTax();
    },
    read: (edits) => {
      const fields = readForm(form, isAppeal ? 'appeal' : kind.control.value, currency);
      const end = isAppeal || until.root.hidden ? null : until.read(0);
      if (!presentation.check() || end === undefined || fields === null) return null;
      const isGross = !isAppeal && !gross.root.hidden && gross.control.checked;
      const all = {
        ...fields, ...presentation.read(), on_sale_until: end, price_includes_tax: isGross || null,
      };
      // Without their texts, changed levels would leave each text with its former amount.
      return item === undefined ? changesOf(all) : edits.changedOf(all, {
        admits: [kind], seats: [kind, form.seats], price_includes_tax: [gross, form.tax_percent],
        image: [presentation.picture],
        level_texts: [form.levels, { root: presentation.levelTexts }],
      });
    },
    send: async (changes, onRetry) => {
      // The sale comes first: after a failure, repeating this step creates nothing twice.
      if (!atDoor.root.hidden && atDoor.control.checked) {
        await editSale(id, { pay_at_door: true }, onRetry);
      }
      return Object.keys(changes).length === 0 ? {} : saveItem(id, item?.id, changes, onRetry);
    },
  });
}

/**
 * For a new ticket, it proposes the beginning of the event.
 * @param {Api.Sale} sale
 * @param {Api.Item} [item]
 */
function untilText({ starts_at: start }, item) {
  const time = item ? item.on_sale_until : start && start > serverClock.now() && start;
  return time ? localTimeOf(time) : '';
}

function newForm() {
  const amountField = (/** @type {'price' | 'goal' | 'value'} */ name, hint = '') => (
    new AmountField(LABELS[name], { name }, hint));
  const countField = (/** @type {'stock' | 'max_per_buyer' | 'seats'} */ name,
    hint = texts.orders.countHint) => (
    new Field(LABELS[name], textInput(name, { inputMode: 'numeric' }), hint));
  return {
    name: new Field(LABELS.name, textInput('name')),
    levels: new Field(LABELS.levels, textInput('levels'), texts.orders.levelsHint),
    price: amountField('price'),
    goal: amountField('goal', texts.orders.goalHint),
    value: amountField('value', texts.selling.valueHint),
    stock: countField('stock'),
    max_per_buyer: countField('max_per_buyer'),
    tax_percent: new PercentField(LABELS.tax_percent, 'tax_percent'),
    seats: countField('seats', texts.ticketing.seatsHint),
  };
}

/**
 * @param {ReturnType<typeof newForm>} form
 * @param {Api.Item | undefined} item
 * @param {string} currency
 */
function fillForm(form, item, currency) {
  const written = (/** @type {number | undefined} */ amount) => (
    amount === undefined ? '' : formatForField(amount, currency));
  form.name.control.value = item?.name ?? '';
  form.levels.control.value = item?.levels?.map(written).join('; ') ?? '';
  for (const name of /** @type {const} */ (['price', 'goal', 'value'])) {
    form[name].control.value = written(item?.[name]);
  }
  form.stock.control.value = String(item?.stock ?? '');
  form.max_per_buyer.control.value = String(item?.max_per_buyer ?? '');
  form.seats.control.value = String(item?.seats ?? 1);
  form.tax_percent.show(item?.tax_percent);
}

/**
 * Returns null after showing the problems.
 * @param {ReturnType<typeof newForm>} form
 * @param {ItemKind} kind
 * @param {string} currency
 */
function readForm(form, kind, currency) {
  const levels = splitLevels(form.levels.value).map((text) => readAmount(text, { currency }));
  const fields = {
    name: form.name.value.trim(),
    price: kind === 'appeal' ? null : form.price.read({ currency, zero: true }),
    admits: kind === 'ticket' || null,
    seats: kind === 'ticket' ? countIn(form.seats.value) ?? 1 : null,
    levels: levels.length === 0 ? null : levels.map(({ amount = 0 }) => amount),
    goal: readOptional(form.goal, currency),
    value: readOptional(form.value, currency, true),
    stock: countIn(form.stock.value),
    max_per_buyer: countIn(form.max_per_buyer.value),
    tax_percent: form.tax_percent.read(),
  };
  const problems = problemsOf(fields);
  problems.levels ??= levels.find(({ problem }) => problem)?.problem;
  return ITEM_FIELDS.map((name) => (
    fields[name] !== undefined && form[name].showProblem(problems[name] ?? null)
  )).every(Boolean) ? fields : null;
}
