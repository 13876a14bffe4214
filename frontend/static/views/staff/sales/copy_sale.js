// Copies a sale: creates another one, then its items and lots. All idempotency keys are derived
// from one that the browser stores, so that an interrupted copy continues and creates nothing
// twice.

import { changeGuests, readGuests } from '../../../connection/guests.js';
import { readItems } from '../../../connection/items.js';
import { readLotsOf, readSale } from '../../../connection/reads.js';
import { RequestError } from '../../../connection/requests.js';
import {
  createLot, createSale, readReserve, relistLot, saveItem,
} from '../../../connection/staff_requests.js';
import { daysAfter, localTimeOf } from '../../../format/dates.js';
import { formatWhole } from '../../../format/locale.js';
import { bytesOf, toHex } from '../../../format/text.js';
import { KEYS_VALID_SECONDS, PARTY_SIZE, SALE_NAME_BYTES } from '../../../limits.js';
import { check, select, textInput, TimeField } from '../../../parts/controls.js';
import { element } from '../../../parts/element.js';
import { Field } from '../../../parts/field.js';
import { askAndSend } from '../../../parts/form_dialog.js';
import { isOpen, isSold, readAuction } from '../../../state/auction.js';
import { isCopyOf, isLikeCopy } from '../../../state/copies.js';
import { fieldsWhere } from '../../../state/lot_fields.js';
import { loadJson, saveText } from '../../../state/storage.js';
import { texts } from '../../../texts/staff_texts.js';
import { lotsOf } from '../frame/sale_field.js';
import { RULES_OFF } from '../lots/form/rule_options.js';
import { copiedFields, ITEM_DECISIONS, SALE_DECISIONS } from './copied_fields.js';
import { noteRehearsal } from './next_steps.js';

/** @typedef {import('../frame/sale_field.js').Sale} Sale */
/**
 * @typedef {{name: string, which: 'all' | 'unsold', end: string, rehearsal: boolean,
 *   items?: boolean, guests?: boolean}} Entries
 */
/** @typedef {{source: string, entries: Entries, key: string, since: number}} Unfinished */

const UNFINISHED = 'gavel.copy';
const OF_LOT = fieldsWhere(({ ofSale }) => !ofSale);
const KEY_WITH_OTHER_CONTENT = 422; // the lot was copied, and its original has changed since
const TOO_OFTEN = 429;
const DAYS_IN = { week: 7, year: 52 * 7 };

/**
 * Resolves with { sale, refused }, or with null if the user cancels. refused: a sentence for each
 * lot that is not in the copy.
 * @param {Model} model
 * @param {Sale} source
 * @param {boolean} isRehearsal
 */
export function askToCopy(model, source, isRehearsal) {
  const { clock } = model;
  const stored = /** @type {Unfinished | null} */ (loadJson(UNFINISHED));
  let unfinished = stored?.source === source.id && clock.now() - stored.since < KEYS_VALID_SECONDS
    ? stored : null;
  /** @type {Entries} */
  const first = unfinished?.entries ?? {
    name: source.name, which: 'all', rehearsal: isRehearsal,
    end: isRehearsal ? '' : proposedEnd(source, lotsOf(model, source.id), clock.now()),
  };
  const name = new Field(texts.staff.name, textInput('name', { value: first.name }));
  const which = new Field(texts.operators.lots, select('which', {
    all: texts.staff.allLots, unsold: texts.staff.unsoldLots,
  }), texts.staff.whichHint);
  which.control.value = first.which;
  which.root.hidden = source.state === 'PREVIEW';
  const end = new TimeField(texts.staff.closes, 'closes_at', texts.staff.closesHint);
  end.control.value = first.end;
  const rehearsal = check('rehearsal', texts.staff.rehearsal, first.rehearsal);
  const items = check('items', texts.orders.copy, first.items ?? true);
  items.root.hidden = !source.item_count;
  const guests = check('guests', texts.guests.copy, first.guests ?? true);
  const reserves = element('p');
  reserves.setAttribute('aria-live', 'polite');
  const explainReserves = () => {
    reserves.textContent = rehearsal.control.checked
      ? texts.staff.reservesLeftOut : reservesWarning(source, which.value);
  };
  for (const { control } of [which, rehearsal]) control.addEventListener('change', explainReserves);
  explainReserves();
  return askAndSend({
    title: isRehearsal ? texts.staff.rehearse : texts.staff.copyTitle, action: texts.staff.makeCopy,
    content: [unfinished === null ? texts.staff.copyHint : texts.staff.copyUnfinished,
      name.root, which.root, end.root, items.root, guests.root, rehearsal.root, reserves],
    read: () => {
      const text = name.value.trim();
      const tooLong = bytesOf(text).length > SALE_NAME_BYTES ? texts.selling.tooLong : null;
      const isName = name.showProblem(text === '' ? texts.staff.nameWanted : tooLong);
      const closes = end.read(clock.now());
      return !isName || closes === undefined ? null : { closes, entries: {
        name: text, which: which.value, end: end.value, rehearsal: rehearsal.control.checked,
        items: items.root.hidden ? undefined : items.control.checked,
        guests: guests.control.checked,
      } };
    },
    send: async ({ entries, closes }, onRetry, status) => {
      if (unfinished === null || JSON.stringify(entries) !== JSON.stringify(unfinished.entries)) {
        const key = `copy-${toHex(crypto.getRandomValues(new Uint8Array(16)))}`;
        unfinished = { source: source.id, entries, key, since: clock.now() };
        saveText(UNFINISHED, JSON.stringify(unfinished));
      }
      const { key } = unfinished;
      const original = await readSale(source.id);
      const lots = await lotsToCopy(source.id, entries.which);
      const sale = await createCopy({
        listed: false, ...copiedFields(SALE_DECISIONS, original, entries.rehearsal),
        name: entries.name, currency: original.currency, closes_at: closes,
        rehearsal: entries.rehearsal,
      }, onRetry, key);
      if (entries.items !== false) await copyItems(original, sale, onRetry, key);
      if (entries.guests !== false) await copyGuests(original, sale, onRetry);
      const refused = [];
      for (const [i, lot] of lots.entries()) {
        status.show(texts.staff.copying(
          { number: formatWhole(i + 1), count: formatWhole(lots.length) }), 'waiting');
        try {
          const fields = await fieldsOf(lot, sale, entries.which);
          // An unsold lot is the same object again, whereas next year's catalogue has new ones.
          await (entries.which === 'unsold' ? relistLot(lot.id, fields, onRetry, `${key}-${lot.id}`)
            : createLot(fields, onRetry, `${key}-${lot.id}`));
        } catch (error) {
          const isOfLot = error instanceof RequestError && !error.isTemporary
            && error.status !== TOO_OFTEN;
          if (!isOfLot) throw error;
          if (error.status !== KEY_WITH_OTHER_CONTENT) {
            refused.push(`${texts.lot.number({ id: lot.lot_number ?? '' })}: ${error.message}`);
          }
        }
      }
      saveText(UNFINISHED, 'null');
      if (entries.rehearsal) noteRehearsal(source.id, sale.id);
      return { sale, refused };
    },
  });
}

/**
 * The original's end, on the same day of the week and at the same time: a year later for an event,
 * and otherwise a week later, or as many of them as have passed. '' if the original has no end.
 * @param {Sale} source
 * @param {Lot[]} lots of the original
 * @param {number} now
 */
function proposedEnd(source, lots, now) {
  let end = source.closes_at ?? lots.filter(({ live }) => !live)
    .reduce((last, lot) => Math.max(last, lot.closing_time), 0);
  if (!end || source.rehearsal) return '';
  do end = daysAfter(end, source.starts_at ? DAYS_IN.year : DAYS_IN.week);
  while (end < daysAfter(now, 1));
  return localTimeOf(end);
}

/**
 * If an operator has removed one of the sale's pictures, the copy is made without cover and logos.
 * @param {Api.NewSale} fields
 * @param {OnRetry} onRetry
 * @param {string} key
 */
function createCopy(fields, onRetry, key) {
  return createSale(fields, onRetry, key).catch((/** @type {RequestError} */ error) => {
    if (error.code !== 'unknown_image') throw error;
    const sponsors = fields.sponsors?.map(({ name, url }) => ({ name, url }));
    return createSale({ ...fields, cover: null, sponsors }, onRetry, key);
  });
}

/**
 * @param {Sale} source
 * @param {Sale} copy
 * @param {OnRetry} onRetry
 * @param {string} key
 */
async function copyItems(source, copy, onRetry, key) {
  for (const item of source.item_count ? await readItems(source.id) : []) {
    const fields = copiedFields(ITEM_DECISIONS, item, copy.rehearsal);
    const save = (/** @type {Api.ItemFields} */ given) => (
      saveItem(copy.id, undefined, given, onRetry, `${key}-item-${item.id}`));
    await save(fields).catch((/** @type {RequestError} */ error) => {
      if (error.code === 'unknown_image') return save({ ...fields, image: null });
      if (error.status !== KEY_WITH_OTHER_CONTENT) throw error;
      return null;
    });
  }
}

/**
 * A rehearsal copies the guest list as it is. A real sale copies only the people, since they will
 * have other paddles and tables.
 * @param {Sale} source
 * @param {Sale} copy
 * @param {OnRetry} onRetry
 */
async function copyGuests(source, copy, onRetry) {
  const guests = (await readGuests(source.id))
    .filter(({ state, listed, name }) => state !== 'deleted' && (copy.rehearsal ? listed : name));
  await changeGuests(copy.id, guests.map((guest) => ({
    account: guest.number,
    ...copy.rehearsal && {
      paddle: source.has_paddles ? guest.paddle : null, table: guest.table,
      limit: guest.has_sale_limit ? guest.limit : /** @type {const} */ ('account'),
      ...expectedParty(guest),
    },
  })), onRetry);
}

/**
 * A rehearsal has no orders, so it expects a buyer of tickets with as many people as she has seats.
 * @param {import('../../../connection/guests.js').Guest} guest
 */
function expectedParty({ seats, coming = false, party_size: size = 1 }) {
  const count = seats ? seats.paid + seats.unpaid : 0;
  return { coming: coming || count > 0, party_size: Math.min(count || size, PARTY_SIZE) };
}

/**
 * The warning about reserves for a copy that is a real sale. The copy has the same reserves as the
 * original, whose proofs reveal those that were met.
 * @param {Sale} source
 * @param {string} which
 */
function reservesWarning(source, which) {
  if (source.rehearsal) return texts.staff.reservesOfRehearsal;
  return which === 'unsold' ? '' : texts.staff.reservesShared;
}

/**
 * The server's auctions in the order of the catalogue, without withdrawn and passed-out ones.
 * @param {string} saleId
 * @param {string} which
 */
async function lotsToCopy(saleId, which) {
  const lots = await readLotsOf(saleId);
  const passedOut = new Set(lots.flatMap(({ live }) => live?.passed_out ?? []));
  const all = lots.map((raw) => readAuction(raw, undefined));
  return lots.filter((_, i) => {
    const lot = all[i];
    const isUnsold = !isOpen(lot) && !isSold(lot);
    const isCopy = passedOut.has(lot.id)
      || (isLikeCopy(lot) && all.some((other) => isCopyOf(lot, other)));
    return !lot.cancelled && !isCopy && (which === 'all' || isUnsold);
  });
}

/**
 * A copy of all lots keeps their numbers, which may already be printed. A copy of only the unsold
 * lots numbers them from 1.
 * @param {Api.Auction} lot
 * @param {Sale} sale
 * @param {string} which
 */
async function fieldsOf(lot, sale, which) {
  // A rehearsal's bids and proofs would reveal the reserve, so it is not copied.
  const reserve = sale.rehearsal ? null : await readReserve(lot.id);
  /** @type {Api.NewAuction} */
  const original = { ...lot, live: lot.live && true, reserve: reserve ?? undefined };
  const fields = {
    ...Object.fromEntries(Object.entries(RULES_OFF).filter(([rule]) => rule in sale.defaults)),
    ...membersOf(original, OF_LOT),
  };
  if (fields.soft_close) fields.soft_close = { ...fields.soft_close, hard_end: undefined };
  if (fields.buy_now_price === undefined) delete fields.buy_now_policy;
  if (which === 'all') fields.lot_number = lot.lot_number;
  return { ...fields, sale_id: sale.id };
}

/**
 * Picks the named members, leaving out those that are null, undefined or ''.
 * @template Source
 * @template {keyof Source} Name
 * @param {Source} object
 * @param {readonly Name[]} names
 */
function membersOf(object, names) {
  const members = names.filter((name) => (object[name] ?? '') !== '')
    .map((name) => [name, object[name]]);
  return /** @type {{[Key in keyof Pick<Source, Name>]: Exclude<Source[Key], null>}} */ (
    Object.fromEntries(members));
}
