// The sale at whose door this browser works. A ticket's code is the address of its own sale's door,
// and a phone's camera opens it in a new tab, so the choice must be stored. A tab's own choice
// comes before that of the other tabs.

import { DOOR_KEPT_MS } from '../../../limits.js';
import { button } from '../../../parts/button.js';
import { element } from '../../../parts/element.js';
import { saleNameOf } from '../../../parts/sale_words.js';
import { defaultSale } from '../../../state/sales.js';
import { loadForTab, loadJson, saveForTab, saveText } from '../../../state/storage.js';
import { texts } from '../../../texts/staff_texts.js';
import { saleHash } from '../frame/page_sale.js';

const KEY = 'gavel.door';

/** @param {string | null} saleId */
export function chooseDoor(saleId) {
  saveText(KEY, JSON.stringify({ saleId, at: Date.now() }));
  saveForTab(KEY, saleId ?? '');
}

/**
 * Opens a party at the door of this sale, whichever door the browser has worked at.
 * @param {string} saleId
 * @param {string} party
 */
export function goToParty(saleId, party) {
  chooseDoor(saleId);
  location.hash = saleHash(saleId, 'door', { party });
}

/**
 * The sale and the party of a ticket whose code a scanner has typed, or null for any other text.
 * @param {string} text
 */
export function ticketIn(text) {
  const [, saleId, party] = /#\/operators\/sales\/(\d+)\/door\?party=(\d+)$/i.exec(text) ?? [];
  return party === undefined ? null : { saleId, party };
}

/**
 * The sale at whose door a ticket has been scanned. If the browser has worked at no door lately,
 * that is the ticket's sale, unless it is closed and another one is not.
 * @param {Model['sales']} sales
 * @param {string | null} ticketSaleId
 */
export function doorFor(sales, ticketSaleId) {
  const { saleId = null, at = 0 } = /** @type {{saleId?: string, at?: number}} */ (
    loadJson(KEY) ?? {});
  const chosen = sales.find(loadForTab(KEY) ?? (Date.now() - at < DOOR_KEPT_MS ? saleId : null));
  const isOver = sales.find(ticketSaleId)?.state === 'CLOSED';
  const current = isOver ? defaultSale(sales.all, ['OPEN', 'PAUSED', 'PREVIEW']) : null;
  return (chosen ?? current)?.id ?? ticketSaleId;
}

/**
 * Says that a ticket is for another event. The button is for a clerk who is at the wrong door.
 * @param {Api.Sale} sale of this door
 * @param {Api.Sale} other of the ticket
 * @param {string} party
 */
export function otherEventNotice(sale, other, party) {
  const name = saleNameOf(other);
  const words = element('p', { className: 'form-status data' },
    texts.door.otherEvent({ other: name, sale: saleNameOf(sale) }));
  words.dataset.outcome = 'refused';
  return [words, button(texts.door.openOtherDoor({ sale: name }),
    () => goToParty(other.id, party), 'link-button data')];
}
