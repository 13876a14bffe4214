// Two-phase commit: recent transactions with the votes of the services and the decision. Hidden
// without a coordinator.

import { formatWhole } from '../../format/locale.js';
import { shortened } from '../../format/text.js';
import { TEXT_SHOWN, TRANSACTIONS_SHOWN } from '../../limits.js';
import { element, setData, setText, timeElement } from '../../parts/element.js';
import { hashOf } from '../../parts/router.js';
import { dataText, Table } from '../../parts/table.js';
import { texts } from '../../texts/staff_texts.js';
import { language } from '../../texts/texts.js';
import { panelWithTable, showNoAnswer } from '../frame/table_panel.js';

const STATES = {
  PENDING: { words: texts.operators.pending, tone: 'waiting' },
  COMMIT: { words: texts.operators.committed, tone: 'good' },
  ABORT: { words: texts.operators.aborted, tone: 'bad' },
};
const KIND_WORDS = { create: texts.operators.create, close: texts.operators.close };
const VOTES = {
  commit: { words: texts.operators.yes, vote: 'yes' },
  abort: { words: texts.operators.no, vote: 'no' },
};

export class TransactionsPanel {
  #summary = element('p', { className: 'summary' });
  #table = new Table(texts.operators.transactions, [
    { name: texts.operators.transaction, isHeader: true }, { name: texts.operators.state },
    { name: texts.operators.votes }, { name: texts.operators.confirmed },
    { name: texts.operators.reason }, { name: texts.operators.started },
  ]);
  #drawn = '';

  constructor() {
    this.#summary.setAttribute('role', 'status');
    this.root = panelWithTable({
      id: 'transactions', title: texts.operators.transactions, summary: [this.#summary],
      table: this.#table,
    });
  }

  // answer: null if the gateway gave no answer. The old data is then marked as outdated.
  draw(answer) {
    if (answer === null) {
      showNoAnswer(this.root, this.#summary);
      return;
    }
    const transactions = answer.transactions.slice(0, TRANSACTIONS_SHOWN);
    this.root.hidden = transactions.length === 0;
    const pending = transactions.filter(({ state }) => state === 'PENDING').length;
    setData(this.root, 'state', pending === 0 ? 'good' : 'waiting');
    setText(this.#summary, pending === 0
      ? texts.operators.nonePending : texts.operators.somePending({ count: formatWhole(pending) }));
    const drawn = JSON.stringify(transactions);
    if (drawn === this.#drawn) return;
    this.#drawn = drawn;
    this.#table.show(transactions.map((transaction) => this.#row(transaction)));
  }

  #row({ kind, auction_id: id, name, state, votes, acknowledged, started, ...more }) {
    const what = KIND_WORDS[kind] ?? String(kind);
    const shown = shortened(String(name || `#${id}`), TEXT_SHOWN);
    const target = id === null || id === undefined ? dataText(shown) : element('a', {
      className: 'data', href: hashOf(['auctions', String(id)]), textContent: shown,
    });
    const { words, tone } = STATES[state] ?? { words: String(state), tone: 'unknown' };
    const confirmed = Array.isArray(acknowledged) ? acknowledged.join(', ') : '';
    return this.#table.row([
      [`${what} `, target],
      element('span', { className: 'state', textContent: words }),
      votesOf(votes),
      dataText(confirmed || '–'),
      dataText(shortened(reasonOf(more), TEXT_SHOWN)),
      Number.isFinite(started) ? timeElement(started) : '–',
    ], tone);
  }
}

// The server's reasons are English.
function reasonOf({ reason, refused_by: service }) {
  if (language === 'en' || !reason) return String(reason || '–');
  return service ? texts.operators.refusedBy({ service }) : texts.operators.aborted;
}

function votesOf(votes) {
  return Object.entries(votes ?? {}).map(([service, given]) => {
    const { words, vote } = VOTES[given] ?? { words: '…', vote: 'open' };
    const node = element('span', { className: 'vote data', textContent: `${service} ${words}` });
    node.dataset.vote = vote;
    return node;
  });
}
