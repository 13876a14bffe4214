// The notices that the notifier sent to winners. Hidden without a notifier.

import { formatMoney } from '../../../../format/locale.js';
import { shortened } from '../../../../format/text.js';
import { NOTICES_LISTED, TEXT_SHOWN } from '../../../../limits.js';
import { element, timeElement } from '../../../../parts/element.js';
import { hashOf } from '../../../../parts/router.js';
import { dataText, Table } from '../../../../parts/table.js';
import { displayName } from '../../../../state/account_names.js';
import { texts } from '../../../../texts/staff_texts.js';
import { panelWithTable } from '../../frame/table_panel.js';

// By the server's sentence.
const REASONS = {
  'Closed manually': texts.operators.closedByHand, 'Bid time ended': texts.operators.timeEnded,
  Sold: texts.operators.bought, 'Offer accepted': texts.operators.offerAccepted,
};

export class WinnerNoticesPanel {
  #store;
  #table = new Table(texts.operators.winnerNotices, [
    { name: texts.operators.lot, isHeader: true }, { name: texts.operators.winner },
    { name: texts.operators.amount, isNumber: true }, { name: texts.operators.reason },
    { name: texts.operators.time },
  ]);

  constructor(store) {
    this.#store = store;
    this.root = panelWithTable({
      id: 'winners', title: texts.operators.winnerNotices, table: this.#table,
      summary: [element('p', {
        className: 'summary-note', textContent: texts.operators.newestFirst,
      })],
    });
  }

  draw(answer) {
    if (answer === null) return;
    const notices = answer.notifications.slice(-NOTICES_LISTED).reverse();
    this.root.hidden = notices.length === 0;
    this.#table.show(notices.map((notice) => this.#row(notice)));
  }

  #row({ auction_id: id, winner, amount, reason, time }) {
    const auction = this.#store.auction(String(id));
    const text = (value) => shortened(String(value ?? ''), TEXT_SHOWN);
    return this.#table.row(`${id} ${winner}`, [
      element('a', {
        className: 'data', href: hashOf(['auctions', String(id)]),
        textContent: text(auction?.name ?? `#${id}`),
      }),
      dataText(text(displayName(winner, auction?.sale_id))),
      formatMoney(amount, auction?.currency),
      REASONS[reason] ?? dataText(text(reason)),
      Number.isFinite(time) ? timeElement(time) : '–',
    ]);
  }
}
