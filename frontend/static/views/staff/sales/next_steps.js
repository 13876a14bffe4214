// What an organiser does before a sale, in order. The first step that is neither done nor skipped
// has the button. A step is done while its fact holds, and skipped only by a press on "Skip".

import { button } from '../../../parts/button.js';
import { element, setText } from '../../../parts/element.js';
import { keyed, KeyedList } from '../../../parts/keyed_list.js';
import { hashOf } from '../../../parts/router.js';
import { isAnnounced } from '../../../state/sales.js';
import { loadText, saveText } from '../../../state/storage.js';
import { texts } from '../../../texts/staff_texts.js';
import { saleHash } from '../frame/page_sale.js';
import { RUNNING } from '../frame/sale_field.js';

/** @typedef {import('../frame/sale_field.js').Sale} Sale */
/**
 * @typedef {object} Step
 * @property {string} words
 * @property {string | null} href
 * @property {boolean} isDone
 * @property {string} [lacks] replaces `without` if the step is begun, and says what is missing
 * @property {string} [without] what does not work without it; only such a step can be skipped
 */

// Storage keys. The server forgets a rehearsal once it is discarded.
const REHEARSAL = 'gavel.rehearsal'; // the ids of a sale and of its newest copy for a rehearsal
const REHEARSED = 'gavel.rehearsed'; // the ids of the sales whose copies were opened
const SKIPPED = 'gavel.skipped'; // the addresses of the skipped steps
const ENTRIES_KEPT = 100;

/** @param {string} key of entries that are separated by blanks */
function loadEntries(key) {
  return (loadText(key) ?? '').split(' ').filter((entry) => entry !== '');
}

/**
 * @param {string} key
 * @param {string} entry
 */
function addEntry(key, entry) {
  const entries = loadEntries(key);
  if (!entries.includes(entry)) saveText(key, [...entries, entry].slice(-ENTRIES_KEPT).join(' '));
}

/**
 * @param {string} saleId
 * @param {string} copyId
 */
export function noteRehearsal(saleId, copyId) {
  saveText(REHEARSAL, `${saleId} ${copyId}`);
}

/**
 * A sale counts as rehearsed once its copy has been opened.
 * @param {Sale} copy any sale that the page shows
 */
export function noteIfRehearsed({ id, rehearsal, state }) {
  if (!rehearsal || state === 'PREVIEW') return;
  const [saleId, copyId] = loadEntries(REHEARSAL);
  if (copyId === id) addEntry(REHEARSED, saleId);
}

/**
 * The sale whose steps the list of all steps shows.
 * @param {Sale[]} all
 */
export function comingSale(all) {
  return all.find(({ state, rehearsal }) => state === 'PREVIEW' && !rehearsal);
}

export class NextSteps {
  #list = element('ol', { className: 'next-steps' });
  #items = new KeyedList(this.#list);
  #heading = element('h3', { className: 'data' });
  /** Also here, for a browser that stores nothing. */
  #skipped = new Set(loadEntries(SKIPPED));
  #onSkip;
  root = element('section', { className: 'panel', hidden: true }, this.#heading, this.#list);

  /** @param {() => void} onSkip draws the list again */
  constructor(onSkip) {
    this.#onSkip = onSkip;
  }

  /**
   * @param {Model} model
   * @param {{withGuests: string | null, hasRecovery: boolean}} known withGuests: the id of the
   *   coming sale, if it has guests
   * @param {Api.Setup | null} setup
   */
  draw({ sales, house, restore }, { withGuests, hasRecovery }, setup) {
    /** @type {Sale[]} */
    const all = sales.all;
    const sale = comingSale(all);
    const isRunning = all.some(({ state, rehearsal }) => RUNNING.includes(state) && !rehearsal);
    this.root.hidden = !sales.loaded || (isRunning && sale === undefined)
      || Boolean(restore?.state?.waiting);
    setText(this.#heading,
      sale === undefined ? texts.staff.next : `${texts.staff.next}: ${sale.name}`);
    const ofServer = setup?.read_only === null ? stepsOf(setup) : [];
    this.#show([
      ...(setup?.read_only_settings?.includes('PUBLIC_URL') ? [] : ofServer.slice(0, 1)),
      { words: texts.staff.stepHouse, href: '#/operators/house', without: texts.setup.withoutHouse,
        isDone: house.profile.name !== '' && house.currency !== null },
      ...ofServer.slice(1),
      { words: texts.account.printRecovery, href: '#/operators/recovery', isDone: hasRecovery,
        without: texts.setup.withoutRecovery },
      { words: texts.staff.stepSale, isDone: sale !== undefined,
        href: sale === undefined ? '#/operators/sales/new' : saleHash(sale.id, 'overview') },
      ...stepsOfSale(sale, all, sale?.id === withGuests),
    ], 'button button-primary');
  }

  /**
   * Only the steps of one sale, for its overview. That page has its own primary button.
   * @param {Sale} sale
   * @param {Model} model
   * @param {boolean} hasGuests
   */
  drawOf(sale, { sales }, hasGuests) {
    setText(this.#heading, texts.staff.next);
    this.#show(stepsOfSale(sale, sales.all, hasGuests), '');
  }

  /**
   * @param {Step[]} steps
   * @param {string} className of the next step's link
   */
  #show(steps, className) {
    for (const href of loadEntries(SKIPPED)) this.#skipped.add(href); // on the other page
    const next = steps.find((step) => !step.isDone && !this.#isSkipped(step));
    this.#items.show(steps.map((step) => (
      keyed(step.words, this.#itemOf(step, step === next, className)))));
  }

  /** @param {Step} step */
  #isSkipped({ href, isDone, without }) {
    return !isDone && without !== undefined && href !== null && this.#skipped.has(href);
  }

  /** @param {string} href */
  #skip(href) {
    this.#skipped.add(href);
    addEntry(SKIPPED, href);
    this.#onSkip();
    /** @type {HTMLElement | null} */ (this.#list.querySelector('[aria-current] a'))?.focus();
  }

  /**
   * @param {Step} step
   * @param {boolean} isNext
   * @param {string} className of its link, if it is the next
   */
  #itemOf(step, isNext, className) {
    const { words: textContent, href, isDone, without, lacks = without } = step;
    const isSkipped = this.#isSkipped(step);
    const body = element('div', {}, href === null ? element('span', { textContent })
      : element('a', { href, textContent, className: isNext ? className : '' }));
    if (without !== undefined && isNext && href !== null) {
      body.append(button(texts.setup.skip, () => this.#skip(href), 'button button-quiet'));
    }
    if (without !== undefined && (isNext || isSkipped)) {
      body.append(element('p', { className: 'note', textContent: lacks }));
    }
    const item = element('li', { ariaCurrent: isNext ? 'step' : null }, body);
    if (isDone || isSkipped) {
      const badge = isDone ? texts.staff.done : texts.setup.skipped;
      item.append(element('span', { className: 'badge', textContent: badge }));
    }
    return item;
  }
}

/**
 * @param {Api.Setup} setup
 * @returns {Step[]}
 */
function stepsOf({ address, mail, cards, backup, off_site: offSite }) {
  const partOf = (/** @type {string} */ name) => hashOf(['operators', 'setup', name]);
  return [
    { words: texts.setup.stepAddress, href: partOf('address'), without: texts.setup.withoutAddress,
      isDone: address.kind !== 'computer' && !address.is_lost && !address.is_port_closed },
    { words: texts.setup.stepMail, href: partOf('mail'), without: texts.setup.withoutMail,
      isDone: mail !== null },
    { words: texts.setup.stepCards, href: partOf('cards'), without: texts.setup.withoutCards,
      isDone: cards?.test_mode === false, lacks: cards ? texts.setup.cardsTestMode : undefined },
    { words: texts.setup.stepBackup, href: partOf('off_site'), without: texts.setup.withoutBackup,
      isDone: Boolean(offSite?.last_good_at || (backup?.last_good_at && !backup.is_beside_data)),
      lacks: backup?.is_beside_data && !offSite ? texts.setup.sameDisk : undefined },
  ];
}

/**
 * @param {Sale | undefined} sale undefined if it is still to be created
 * @param {Sale[]} all
 * @param {boolean} hasGuests
 * @returns {Step[]}
 */
function stepsOfSale(sale, all, hasGuests) {
  /** @type {(page: string, parameters?: Record<string, string>) => string | null} */
  const pageOf = (page, parameters) => (sale ? saleHash(sale.id, page, parameters) : null);
  const rehearsal = all.find((other) => other.rehearsal);
  const rehearse = rehearsal === undefined ? {
    words: texts.staff.stepRehearse, href: pageOf('overview', { rehearse: '1' }),
    isDone: loadEntries(REHEARSED).includes(sale?.id ?? ''), without: texts.staff.withoutRehearsal,
  } : { words: texts.staff.stepDiscard, href: saleHash(rehearsal.id, 'overview'), isDone: false };
  // The copy of last year's sale has its text and place, but no date.
  const hasPage = Boolean(sale?.has_description && (sale.starts_at || !sale.place));
  return [
    { words: texts.staff.stepLots, href: pageOf('sell'), isDone: Boolean(sale?.open_lots),
      without: sale?.item_count ? texts.staff.withoutLots : undefined },
    { words: texts.announcing.step, href: pageOf('edit', { show: 'page' }), isDone: hasPage,
      without: texts.announcing.without,
      lacks: isAnnounced(sale ?? null) ? texts.announcing.unfinished : undefined },
    ...(sale?.ticket_count && !sale.takes_cards ? [{
      words: texts.ticketing.doorStep, href: pageOf('items'), isDone: Boolean(sale.pay_at_door),
      without: texts.ticketing.noWayToPay,
    }] : []),
    ...(sale?.takes_cards || sale?.ticket_count ? [{
      words: texts.ticketing.limitStep, href: pageOf('edit'), without: texts.charging.without,
      isDone: Boolean(sale.card_limit || sale.tickets_approve),
    }] : []),
    { words: texts.staff.stepGuests, href: pageOf('guests'), isDone: hasGuests,
      without: texts.staff.withoutGuests },
    ...(sale?.rehearsal ? [] : [rehearse]),
    { words: texts.staff.stepOpen, href: pageOf('overview', { open: '1' }), isDone: false },
  ];
}
