// What an organiser does before a sale, in order. The first step that is not done has the button.

import { element, setText } from '../../parts/element.js';
import { hashOf } from '../../parts/router.js';
import { loadText, saveText } from '../../state/storage.js';
import { texts } from '../../texts/staff_texts.js';
import { RUNNING } from './sale_field.js';

/** @typedef {import('./sale_field.js').Sale} Sale */
/** @typedef {{words: string, href: string | null, isDone: boolean}} Step */

// The server forgets a discarded rehearsal, so the browser stores the sale that has had one.
const REHEARSED = 'gavel.rehearsed';

/** @param {string} saleId */
export function noteRehearsal(saleId) {
  saveText(REHEARSED, saleId);
}

export class NextSteps {
  #list = element('ol', { className: 'next-steps' });
  #heading = element('h3', { className: 'data' });
  #drawn = '';
  root = element('section', { className: 'panel', hidden: true }, this.#heading, this.#list);

  /**
   * @param {Model} model
   * @param {{hasGuests: boolean, hasRecovery: boolean}} known
   */
  draw({ sales, house }, { hasGuests, hasRecovery }) {
    /** @type {Sale[]} */
    const all = sales.all;
    const sale = all.find(({ state, rehearsal }) => state === 'PREVIEW' && !rehearsal);
    const isRunning = all.some(({ state, rehearsal }) => RUNNING.includes(state) && !rehearsal);
    this.root.hidden = !sales.loaded || (isRunning && sale === undefined);
    setText(this.#heading,
      sale === undefined ? texts.staff.next : `${texts.staff.next}: ${sale.name}`);
    const rehearsal = all.find((other) => other.rehearsal);
    /** @type {Step[]} */
    const steps = [
      { words: texts.staff.stepHouse, href: '#/operators/house',
        isDone: house.profile.name !== '' && house.currency !== null },
      { words: texts.account.printRecovery, href: '#/operators/recovery', isDone: hasRecovery },
      { words: texts.staff.stepSale, isDone: sale !== undefined,
        href: pageOf(sale) ?? '#/operators/sales/new' },
      { words: texts.staff.stepLots, isDone: Boolean(sale?.lot_count),
        href: sale === undefined ? null : hashOf(['sell'], { sale: sale.id }) },
      { words: texts.staff.stepGuests, href: '#/operators/cards', isDone: hasGuests },
      { words: rehearsal === undefined ? texts.staff.stepRehearse : texts.staff.stepDiscard,
        href: pageOf(rehearsal ?? sale),
        isDone: rehearsal === undefined && sale?.id === loadText(REHEARSED) },
      { words: texts.staff.stepOpen, href: pageOf(sale), isDone: false },
    ];
    const drawn = JSON.stringify(steps);
    if (drawn === this.#drawn) return;
    this.#drawn = drawn;
    const next = steps.find(({ isDone }) => !isDone);
    this.#list.replaceChildren(...steps.map((step) => itemOf(step, step === next)));
  }
}

/** @param {Sale | undefined} sale */
function pageOf(sale) {
  return sale === undefined ? null : hashOf(['operators', 'sales', sale.id]);
}

/**
 * @param {Step} step
 * @param {boolean} isNext
 */
function itemOf({ words, href, isDone }, isNext) {
  const item = element('li', {}, href === null ? element('span', { textContent: words })
    : element('a', { href, textContent: words, className: isNext ? 'button button-primary' : '' }));
  if (isDone) item.append(element('span', { className: 'badge', textContent: texts.staff.done }));
  if (isNext) item.setAttribute('aria-current', 'step');
  return item;
}
