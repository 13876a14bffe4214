// The operators' first page: what to do next, and all sales.

import { readList } from '../../../connection/lists.js';
import { Loader } from '../../../connection/loader.js';
import { read } from '../../../connection/requests.js';
import { SetupWatch } from '../../../connection/setup.js';
import { salePath } from '../../../connection/writes.js';
import { formatMoney, formatWhole } from '../../../format/locale.js';
import { LINK_MAX_SECONDS, SETUP_NOTICES_POLL_MS } from '../../../limits.js';
import { element, setText } from '../../../parts/element.js';
import { hashOf } from '../../../parts/router.js';
import { saleNameOf } from '../../../parts/sale_words.js';
import { Table } from '../../../parts/table.js';
import { texts } from '../../../texts/staff_texts.js';
import { MailHint } from '../house/mail_hint.js';
import { SetupNotices } from '../house/setup/setup_notices.js';
import { comingSale, NextSteps } from './next_steps.js';
import { stateWords } from './state_words.js';

/** @typedef {{withGuests: string | null, hasRecovery: boolean}} Progress */

/** @type {Progress} */
const NO_PROGRESS = { withGuests: null, hasRecovery: false };

export class SalesPage {
  #model;
  #trouble = element('p', { className: 'headline', hidden: true });
  #mails = new MailHint(() => this.#drawTrouble());
  /** @type {SetupWatch} */
  #setup = new SetupWatch(() => {
    this.#model.sales.refresh(); // more time after an outage moves their ends
    this.#drawSteps();
  }, SETUP_NOTICES_POLL_MS);
  #notices = new SetupNotices(this.#setup);
  #steps = new NextSteps(() => this.#drawSteps());
  /** @type {Loader<Progress>} */
  #progress = new Loader(() => this.#read(),
    { ifAbsent: NO_PROGRESS, onData: () => this.#drawSteps() });
  #table = new Table(texts.staff.title, [
    { name: texts.staff.sale, isHeader: true }, { name: texts.staff.total, isNumber: true },
    { name: texts.operators.lots, isNumber: true }, { name: texts.operators.state },
  ]);

  actions = element('a', {
    className: 'button', href: '#/operators/sales/new', textContent: texts.staff.newSale,
  });

  /** @param {Model} model */
  constructor(model) {
    this.#model = model;
    this.root = element('div', { className: 'view sheet sales-page' }, this.#trouble,
      this.#mails.root, this.#notices.root, this.#table.root, this.#steps.root);
    model.house.listen(() => this.#drawSteps());
  }

  open() {
    this.#mails.follow(true);
    this.#progress.start();
    this.#setup.start();
  }

  draw() {
    this.#drawSteps();
    const { all } = this.#model.sales;
    this.#table.root.hidden = all.length === 0;
    this.#table.show([...all].reverse().map((sale) => this.#table.row(sale.id, [
      element('a', {
        className: 'data', href: hashOf(['operators', 'sales', sale.id]),
        textContent: saleNameOf(sale),
      }),
      formatMoney(sale.total, sale.currency), formatWhole(sale.lot_count), stateWords(sale),
    ])));
  }

  #drawSteps() {
    this.#notices.draw(this.#model);
    this.#steps.draw(this.#model, this.#progress.data ?? NO_PROGRESS, this.#setup.setup);
    // While the list of steps is shown, it has the primary action.
    this.actions.classList.toggle('button-primary', Boolean(this.#steps.root.hidden));
  }

  #drawTrouble() {
    const { trouble } = this.#mails;
    this.#trouble.hidden = trouble === null;
    setText(this.#trouble, trouble === null ? '' : `${trouble}.`);
  }

  async #read() {
    const reading = this.#model.sales.refresh();
    /** @type {Api.Links} */
    const { links = [] } = await readList('api/links', ['links']);
    await reading;
    const id = comingSale(this.#model.sales.all)?.id ?? null;
    /** @type {Api.Guests | null} */
    const list = id === null ? null : await read(`${salePath(id)}/guests?limit=1`);
    const own = this.#model.identity.account?.number;
    return {
      withGuests: list?.counts?.guests ? id : null,
      hasRecovery: links.some((link) => (
        link.account === own && link.expires_at - link.created_at > LINK_MAX_SECONDS)),
    };
  }
}
