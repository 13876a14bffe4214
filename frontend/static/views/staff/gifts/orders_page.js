// The desk enters a paddle raise, or orders at a fixed price, with the numeric keypad alone.

import { ItemWatch } from '../../../connection/items.js';
import { newIdempotencyKey } from '../../../connection/writes.js';
import { formatForField } from '../../../format/amounts.js';
import { formatMoneyBriefly } from '../../../format/locale.js';
import { AmountField } from '../../../parts/amount_field.js';
import { submitButton } from '../../../parts/button.js';
import { button } from '../../../parts/controls.js';
import { element, setText } from '../../../parts/element.js';
import { Field } from '../../../parts/field.js';
import { onSubmit } from '../../../parts/form.js';
import { showStatus, statusLine } from '../../../parts/form_status.js';
import { keyed, KeyedList } from '../../../parts/keyed_list.js';
import { hashOf, replaceHash } from '../../../parts/router.js';
import { dataText } from '../../../parts/table.js';
import { displayName } from '../../../state/account_names.js';
import { texts } from '../../../texts/staff_texts.js';
import { LeaveGuard } from '../frame/forms/leave_guard.js';
import { PageSale, saleHash } from '../frame/page_sale.js';
import { GuestField } from '../guests/fields/guest_field.js';
import { isAppeal, ItemProgress } from '../../common/item_progress.js';
import { QuantityField } from '../sales/items/quantity_field.js';
import { askToReleaseTickets } from '../sales/tickets/ticket_release.js';
import { CalledLevel } from './called_level.js';
import { doubtAbout } from './level_doubt.js';
import { OrderList, sumWords } from './order_list.js';
import { OrderQueues } from './order_queues.js';

/** @typedef {import('./order_queue.js').Entry} Entry */

/** @type {Record<Entry['state'], string>} */
const STATES = {
  waiting: texts.shell.sending, counted: '', kept: texts.orders.kept,
  duplicate: texts.orders.duplicate, refused: texts.orders.refused, unsent: texts.orders.unsent,
  undone: texts.orders.undone, passed: texts.orders.keptForOthers, unknown: '',
  asked: texts.orders.awaitsAnswer, held: texts.orders.awaitsAnswer, level: texts.orders.newLevel,
  full: texts.ticketing.full,
};

export class OrdersPage {
  #sale;
  #isOpen = false;
  /** @type {string | null} */
  #itemId = null;
  #drawn = { options: '', item: '' };
  #levelId = '';
  #items = new ItemWatch(() => this.draw());
  /** @type {OrderQueues} */
  #queues;
  /** @type {LeaveGuard} */
  #guard = new LeaveGuard(() => this.#queue.unfinishedCount, () => this.#queues.isSending);
  #list = new OrderList((saleId, order) => this.#queues.of(saleId).forget(order));
  #choice = new Field(texts.orders.item, element('select', { name: 'item', className: 'data' }));
  #empty = element('p', { className: 'empty' });
  #progress = new ItemProgress();
  #screen = element('a', { target: '_blank', textContent: texts.orders.onProjector });
  /** @type {CalledLevel} */
  #called = new CalledLevel(() => this.#guest.control.focus({ preventScroll: true }));
  #levels = element('div', { className: 'item-levels' });
  #levelButtons = new KeyedList(this.#levels);
  #amount = new AmountField(texts.orders.level, { name: 'amount' });
  #quantity = new QuantityField();
  #guest = new GuestField(() => this.#sale.id);
  #keys = element('p', { className: 'note' });
  #spoken = element('p', { className: 'visually-hidden data', role: 'status' });
  #ofOthers = element('p', { className: 'note data', hidden: true });
  #entries = element('ol', { className: 'order-rows', ariaLabel: texts.desk.entries });
  #rows = new KeyedList(this.#entries);
  #form = element('form', { noValidate: true }, this.#levels,
    element('div', { className: 'desk-fields' },
      this.#amount.root, this.#quantity.root, this.#guest.root),
    element('div', { className: 'sale-actions' }, submitButton(texts.desk.enter),
      this.#action(texts.desk.undo, () => this.#queue.undo())),
    this.#spoken, this.#ofOthers, this.#entries);
  #released = statusLine();
  #release = element('div', { className: 'sale-actions' },
    button(texts.ticketing.release, () => this.#releaseTickets()), this.#released);
  #body = element('div', { className: 'orders', hidden: true }, this.#form,
    element('div', {}, this.#progress.root, this.#screen, this.#called.root, this.#keys,
      this.#release, this.#list.root));

  /** @param {Model} model */
  constructor(model) {
    this.#queues = new OrderQueues(model.identity, (isAnswer) => this.#drawEntries(isAnswer));
    this.#sale = new PageSale(model, () => this.draw());
    this.root = element('div', { className: 'view sheet' },
      element('div', { className: 'filters' }, this.#choice.root),
      this.#empty, this.#body);
    this.#choice.control.addEventListener('change', () => {
      this.#itemId = this.#choice.value;
      replaceHash(saleHash(this.#sale.id, 'orders', { item: this.#itemId }));
      this.draw();
    });
    onSubmit(this.#form, () => this.#submit());
    this.#amount.control.addEventListener('change', () => this.#callLevel());
    this.#amount.control.addEventListener('input', () => this.#drawLevels());
  }

  /** @param {import('../frame/page_sale.js').Address} address */
  open(address) {
    this.#isOpen = true;
    showStatus(this.#released, '', 'none');
    this.#itemId = address.query.get('item');
    this.#sale.open(address);
    this.#guard.open();
    this.#queues.resume();
  }

  close() {
    this.#isOpen = false;
    this.#guard.close();
    this.draw();
  }

  draw() {
    if (this.#isOpen) this.#drawEntries(false); // another clerk may have signed in
    const sale = this.#isOpen ? this.#sale.sale : null;
    this.#items.follow(sale?.id ?? null);
    const item = this.#item;
    const appears = this.#body.hidden;
    this.#list.follow(sale, item);
    this.#body.hidden = item === undefined;
    this.#choice.root.hidden = item === undefined;
    const isKnown = sale === null || this.#items.data !== null;
    setText(this.#empty, isKnown && item === undefined ? texts.orders.none : '');
    if (sale === null || item === undefined) return;
    this.#itemId = item.id;
    this.#drawItem(sale, item);
    if (appears && !document.activeElement?.matches('select')) this.#guest.control.focus();
  }

  get #queue() { return this.#queues.of(this.#sale.id); }

  get #item() {
    const { all } = this.#items;
    return all.find(({ id }) => id === this.#itemId) ?? all.find(isAppeal) ?? all.at(0);
  }

  /**
   * @param {Api.Sale} sale
   * @param {Api.Item} item
   */
  #drawItem({ id: saleId, currency }, item) {
    const options = this.#items.all.map(({ id, name }) => [name, id]);
    const drawn = { options: String(options), item: `${saleId} ${item.id}` };
    if (drawn.options !== this.#drawn.options) {
      this.#choice.control.replaceChildren(...options.map(([name, id]) => new Option(name, id)));
    }
    this.#drawLevels();
    // No level is preset: after a reload it would be the wrong one.
    if (drawn.item !== this.#drawn.item) this.#setLevel('');
    this.#drawn = drawn;
    this.#choice.control.value = item.id;
    this.#amount.root.hidden = !isAppeal(item);
    this.#quantity.root.hidden = isAppeal(item);
    this.#release.hidden = !item.admits;
    setText(this.#keys, isAppeal(item) ? texts.orders.giftKeys : texts.orders.unitKeys);
    this.#progress.draw(item, currency);
    this.#screen.href = hashOf(['screen'], { sale: saleId, item: item.id });
  }

  async #releaseTickets() {
    const { sale } = this.#sale;
    showStatus(this.#released, (sale && await askToReleaseTickets(sale)) ?? '', 'done');
    this.#items.refresh();
    this.#list.refresh();
  }

  #drawLevels() {
    const currency = this.#sale.sale?.currency;
    const current = this.#amount.peek({ currency });
    this.#levelButtons.show((this.#item?.levels ?? []).map((level) => {
      const node = this.#action(formatMoneyBriefly(level, currency), () => {
        this.#answerByLevel(level);
        this.#setLevel(formatForField(level, currency));
      });
      node.setAttribute('aria-pressed', String(level === current));
      return keyed(level, node);
    }));
  }

  /** @param {string} text */
  #setLevel(text) {
    this.#amount.control.value = text;
    this.#amount.clear();
    this.#callLevel();
  }

  #callLevel() {
    const [{ sale }, item] = [this.#sale, this.#item];
    if (sale === null || item === undefined) return;
    this.#levelId = newIdempotencyKey();
    this.#drawLevels();
    this.#called.call(sale, item.id,
      isAppeal(item) ? this.#amount.peek({ currency: sale.currency }) : 0);
  }

  #submit() {
    const [{ sale }, item, { control }] = [this.#sale, this.#item, this.#guest];
    if (sale === null || item === undefined) return;
    const text = control.value.trim();
    const { question } = this.#queue;
    if (question && (text === '*' || text === '/')) this.#answer(question, text === '*');
    else if (text === '-') this.#queue.undo();
    else if (text === '+') this.#queue.insist();
    else if (!this.#enter(sale, item, text)) return;
    control.value = '';
    this.#guest.draw();
    control.focus();
  }

  /**
   * @param {Entry} question
   * @param {boolean} isLevel
   */
  #answer(question, isLevel) {
    const level = isLevel ? question.doubt?.level ?? null : null;
    this.#queue.answer(question, level);
    if (level === null || question.levelId !== this.#levelId) return;
    this.#setLevel(formatForField(level, question.sale.currency));
    this.#levelId = question.levelId; // a later question may still change the same entries
  }

  /**
   * A clerk who types 250 and then sets that level has corrected herself. With other entries in
   * between, 250 may have been a paddle, so the question stays.
   * @param {number | undefined} level
   */
  #answerByLevel(level) {
    const question = this.#queue.newestQuestion;
    if (question?.levelId !== this.#levelId || level === undefined) return;
    if (question.doubt?.level === level) this.#queue.answer(question, level);
  }

  /**
   * Returns false after showing a problem. The focus stays, so that the next paddle of a clerk who
   * does not look up cannot become the level.
   * @param {Api.Sale} sale
   * @param {Api.Item} item
   * @param {string} text a guest, or * with a level or a quantity
   */
  #enter(sale, item, text) {
    const isSetting = text.startsWith('*');
    if (isSetting) (isAppeal(item) ? this.#amount : this.#quantity).control.value = text.slice(1);
    const amount = isAppeal(item) ? this.#amount.read({ currency: sale.currency }) : undefined;
    const gift = amount === undefined ? null : { amount, once: true };
    const fields = isAppeal(item) ? gift : this.#quantity.read(item);
    if (!fields || !this.#guest.showProblem(this.#queue.isFull ? texts.orders.full : null)) {
      this.#guest.control.setSelectionRange(0, this.#guest.value.length);
      return false;
    }
    if (isSetting) {
      this.#answerByLevel(amount);
      this.#callLevel();
    }
    if (isSetting || text === '') return true;
    const doubt = amount === undefined ? undefined
      : doubtAbout(text, { levels: item.levels, current: amount, currency: sale.currency });
    this.#queue.add({ sale, item, who: text, fields, doubt, levelId: this.#levelId });
    this.#quantity.control.value = '1';
    return true;
  }

  /**
   * A button after which the clerk goes on typing paddles.
   * @param {string} words
   * @param {() => void} act
   * @returns {HTMLButtonElement}
   */
  #action(words, act, className = 'button') {
    return button(words, () => {
      act();
      this.#guest.control.focus({ preventScroll: true });
    }, className);
  }

  /** @param {boolean} isAnswer */
  #drawEntries(isAnswer) {
    const { entries, question } = this.#queue;
    // Later entries must not push a question or an unconfirmed entry out of sight.
    const unsent = entries.filter(({ state }) => state === 'unsent');
    const shown = [...new Set([...question ? [question] : [], ...unsent, ...entries])];
    this.#rows.show(shown.map((entry) => (
      keyed(entry.id, entry === question ? this.#questionRow(entry) : this.#rowOf(entry)))));
    this.#drawOthers();
    if (!isAnswer) return;
    const newest = this.#entries.children[shown.indexOf(question ?? entries[0])];
    setText(this.#spoken, newest instanceof HTMLElement ? newest.innerText : '');
    this.#items.refresh();
    this.#list.refresh();
  }

  #drawOthers() {
    const left = this.#queues.ofOthers(this.#sale.id);
    const entries = left.map(({ who, fields, sale }) => (
      `${who} (${formatMoneyBriefly(fields.amount, sale.currency)})`)).join(', ');
    const name = [...new Set(left.map(({ clerk }) => displayName(clerk)))].join(', ');
    this.#ofOthers.hidden = left.length === 0;
    setText(this.#ofOthers, left.length === 0 ? '' : texts.orders.ofOthers({ entries, name }));
  }

  /** @param {Entry} entry */
  #questionRow(entry) {
    const amount = formatMoneyBriefly(entry.doubt?.level ?? 0, entry.sale.currency);
    return element('li', { className: 'level-question' },
      element('p', {}, texts.orders.levelQuestion({ typed: entry.who })),
      this.#action(texts.orders.asLevel({ amount }), () => this.#answer(entry, true)),
      this.#action(`${texts.invoice.paddle} ${entry.who}`, () => this.#answer(entry, false)));
  }

  /** @param {Entry} entry */
  #rowOf(entry) {
    const { who, fields, sale, state, note } = entry;
    const words = `${STATES[state]} ${note}`.trim();
    const remark = element('p', { hidden: words === '' }, words, ' ');
    /** @type {(label: string, act: () => void) => void} */
    const offer = (label, act) => remark.append(
      Object.assign(this.#action(label, act, 'link-button'), { name: entry.id }));
    if (state === 'duplicate') offer(texts.orders.insist, () => this.#queue.insist(entry));
    if (state === 'full') offer(texts.ticketing.exceed, () => this.#queue.insist(entry));
    if (state === 'unsent') offer(texts.orders.sendAgain, () => this.#queue.sendAgain());
    const row = element('li', {},
      dataText(who), element('b', {}, sumWords(fields, sale.currency)), remark);
    row.dataset.entry = state;
    return row;
  }
}
