// Reminds the user of the unpaid bill of a sale that has closed.

import { answerAt, Loader } from '../../../connection/loader.js';
import { formatMoneyBriefly } from '../../../format/locale.js';
import { INVOICES_POLL_MS } from '../../../limits.js';
import { element } from '../../../parts/element.js';
import { addressIn, hashAt } from '../../../parts/router.js';
import { texts } from '../../../texts/texts.js';
import { saleWords } from '../../common/bill/papers.js';

const BILL_PAGE = '#/mine/purchases';
const WITH_REMINDER = [undefined, 'auctions', 'sales'];

export class BillReminder {
  #model;
  #root = element('div', { className: 'bill-reminder', hidden: true });
  #asked = '';
  /** @type {Loader<{invoices: Invoice[]}>} */
  #loader = new Loader(answerAt('api/me/invoices', 'invoices', ['invoices', 'statements']), {
    isQuiet: true, outlivesView: true, readsOnce: true, ifAbsent: { invoices: [] },
    pauseMs: INVOICES_POLL_MS, onData: ({ invoices }) => this.#show(invoices),
  });

  /** @param {Model} model */
  constructor(model) {
    this.#model = model;
    document.getElementById('main')?.prepend(this.#root);
    model.identity.listen(() => this.#update());
    model.sales.listen(() => this.#update());
    addEventListener('hashchange', () => {
      if (this.#root.hasChildNodes()) this.#asked = ''; // the user may have paid meanwhile
      this.#update();
    });
    this.#update();
  }

  // Requests the invoices once per user, and again whenever another sale closes.
  #update() {
    const { identity: { account }, sales } = this.#model;
    const isWanted = WITH_REMINDER.includes(addressIn(hashAt()).path[0]);
    const closed = sales.all.filter(({ state }) => state === 'CLOSED').length;
    const question = `${account?.number} ${closed}`;
    if (isWanted && question !== this.#asked) {
      this.#asked = question;
      this.#loader.stop();
      if (account !== null && closed > 0) this.#loader.start();
      else this.#root.replaceChildren();
    }
    this.#root.hidden = !isWanted || !this.#root.hasChildNodes();
  }

  /** @param {Invoice[]} invoices */
  #show(invoices) {
    const due = invoices.filter(({ balance, rehearsal, sale_id: id, delivery, ...invoice }) => (
      balance > 0 && !rehearsal && this.#model.sales.find(id)?.state === 'CLOSED'
      && delivery?.state !== 'needs_postage' && invoice.undecided_refund === undefined));
    this.#root.replaceChildren(...due.map((invoice) => element('a', { href: BILL_PAGE },
      element('span', {
        className: 'data',
        textContent: texts.mine.stillToPay({
          amount: formatMoneyBriefly(invoice.balance, invoice.currency), sale: saleWords(invoice),
        }),
      }), ' ', element('u', { textContent: texts.mine.seeAndPay }))));
    this.#update();
  }
}
