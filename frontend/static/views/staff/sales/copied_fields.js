// What a copy of a sale takes from its original. Each field of a sale and of an item needs an entry
// here, so that a new field is not dropped silently. state/lot_fields.js decides this for lots.

/**
 * A field is copied unless it has `leftOut`, which states the reason. It is copied all the same if
 * the original has the field `neededBy`.
 * @typedef {{leftOut?: string, exceptInRehearsal?: true, neededBy?: string}} Decision
 */

/** @type {Decision} */
const COPIED = {};

/** @satisfies {Record<keyof Api.NewSale, Decision>} */
export const SALE_DECISIONS = {
  name: { leftOut: 'The dialog asks for it.' },
  currency: COPIED,
  time_zone: COPIED,
  opens_at: { leftOut: 'The copy must not open before the organiser has checked it.' },
  closes_at: { leftOut: 'The dialog asks for it.' },
  interval_seconds: COPIED,
  listed: { leftOut: 'Guests must not find an unfinished sale.', exceptInRehearsal: true },
  rehearsal: { leftOut: 'The dialog asks for it.' },
  defaults: COPIED,
  terms: COPIED,
  fees: COPIED,
  video_url: COPIED,
  guest_limit: {
    leftOut: 'The desk is asked for it once in each sale.', exceptInRehearsal: true,
    neededBy: 'tickets_approve',
  },
  description: COPIED,
  cover: COPIED,
  place: COPIED,
  starts_at: { leftOut: 'The next event has another date.', exceptInRehearsal: true },
  ends_at: { leftOut: 'The next event has another date.', exceptInRehearsal: true },
  goal: COPIED,
  show_total: COPIED,
  sponsors: COPIED,
  card_limit: COPIED,
  delivery: COPIED,
  capacity: COPIED,
  seat_question: COPIED,
  tickets_approve: COPIED,
  pay_at_door: COPIED,
};

/** @satisfies {Record<keyof Api.ItemFields, Decision>} */
export const ITEM_DECISIONS = {
  name: COPIED,
  price: COPIED,
  levels: COPIED,
  stock: COPIED,
  max_per_buyer: COPIED,
  goal: COPIED,
  value: COPIED,
  tax_percent: COPIED,
  price_includes_tax: COPIED,
  description: COPIED,
  image: COPIED,
  level_texts: COPIED,
  available_in_preview: {
    leftOut: 'Next year’s tickets must not go on sale before the organiser decides.',
    exceptInRehearsal: true,
  },
  admits: COPIED,
  seats: COPIED,
  available_after_close: COPIED,
  on_sale_until: { leftOut: 'The next event has another date.', exceptInRehearsal: true },
};

/**
 * The members of a sale or an item that its copy gets.
 * @template {string} Name
 * @template {Partial<Record<NoInfer<Name>, unknown>>} Original
 * @param {Record<Name, Decision>} decisions
 * @param {Original} original
 * @param {boolean} isRehearsal whether the copy is one
 */
export function copiedFields(decisions, original, isRehearsal) {
  const names = /** @type {Name[]} */ (Object.keys(decisions)).filter((name) => {
    const { leftOut, exceptInRehearsal, neededBy } = decisions[name];
    const isNeeded = neededBy !== undefined && neededBy in original;
    return name in original && (!leftOut || isNeeded || (isRehearsal && exceptInRehearsal));
  });
  /** @type {unknown} */
  const copy = Object.fromEntries(names.map((name) => [name, original[name]]));
  return /** @type {Partial<Pick<Original, Name & keyof Original>>} */ (copy);
}
