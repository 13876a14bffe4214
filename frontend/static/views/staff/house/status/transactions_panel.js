// Two-phase commit: recent transactions with the votes of the services and the decision. Hidden
// without a coordinator.

import { formatMilliseconds, formatWhole } from '../../../../format/locale.js';
import { shortened } from '../../../../format/text.js';
import { TEXT_SHOWN, TRANSACTIONS_SHOWN } from '../../../../limits.js';
import { element, setData, setText, timeElement } from '../../../../parts/element.js';
import { keyed } from '../../../../parts/keyed_list.js';
import { hashOf } from '../../../../parts/router.js';
import { dataText } from '../../../../parts/table.js';
import { texts } from '../../../../texts/staff_texts.js';
import { language } from '../../../../texts/texts.js';
import { showNoAnswer } from '../../frame/table_panel.js';
import { serviceName } from '../../frame/problem_words.js';
import { ShortList } from './short_list.js';

const STATES = {
  PENDING: { words: texts.operators.pending, tone: 'waiting' },
  COMMIT: { words: texts.operators.committed, tone: 'good' },
  ABORT: { words: texts.operators.aborted, tone: 'bad' },
};
const KIND_WORDS = {
  create: texts.operators.create, edit: texts.operators.edit, close: texts.operators.close,
};
const VOTES = { commit: texts.operators.yes, abort: texts.operators.no };

export class TransactionsPanel {
  #summary = element('p', { className: 'summary', role: 'status' });
  #list = new ShortList((transaction) => this.#row(transaction));

  constructor() {
    const title = texts.operators.transactions;
    this.root = element('section', { id: 'transactions', ariaLabel: title, hidden: true },
      element('div', { className: 'panel-head' },
        element('h3', { textContent: title }), this.#summary), this.#list.root);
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
    this.#list.show(transactions);
  }

  #row(transaction) {
    const { id, kind, auction_id: lot, name, state } = transaction;
    const shown = shortened(String(name || `#${lot}`), TEXT_SHOWN);
    const { words, tone } = STATES[state] ?? { words: String(state), tone: 'unknown' };
    const pill = element('span', { className: 'status-pill', textContent: words });
    pill.dataset.tone = tone;
    const row = element('details', { className: 'transaction' },
      element('summary', {},
        element('span', { className: 'transaction-name' },
          `${KIND_WORDS[kind] ?? String(kind)} `, dataText(shown)),
        element('span', { className: 'transaction-note', textContent: noteOf(transaction) }), pill),
      element('dl', {}, ...factsOf(transaction, shown).map(([term, value]) => element('div', {},
        element('dt', {}, term), element('dd', {}, value)))));
    return keyed(id, element('li', {}, row));
  }
}

function noteOf({ state, votes, refused_by: refuser, started, decided }) {
  if (refuser) return texts.operators.refusedBy({ service: serviceName(refuser) });
  // If the log aborts at the deadline, it has not heard of the votes that the coordinator has.
  if (state === 'ABORT') return texts.health.notInTime;
  const given = Object.values(votes ?? {});
  const count = texts.health.votedYes({
    yes: given.filter((vote) => vote === 'commit').length, all: given.length,
  });
  return started && decided ? `${count} · ${formatMilliseconds((decided - started) * 1000)}`
    : count;
}

function factsOf({ id, kind, state, auction_id: lot, votes, acknowledged, reason, started }, name) {
  const facts = Object.entries(votes ?? {}).map(([service, given]) => {
    const vote = VOTES[given] ?? texts.health.noVote;
    return [serviceName(service),
      acknowledged?.includes(service) ? texts.health.hasConfirmed({ vote }) : vote];
  });
  // The server's reasons are English.
  if (reason && language === 'en') {
    facts.push([texts.operators.reason, dataText(shortened(String(reason), TEXT_SHOWN))]);
  }
  if (lot && (kind !== 'create' || state === 'COMMIT')) {
    facts.push([texts.operators.lot, element('a', {
      className: 'data', href: hashOf(['auctions', String(lot)]), textContent: name,
    })]);
  }
  if (Number.isFinite(started)) facts.push([texts.operators.started, timeElement(started)]);
  return [...facts, [texts.operators.transaction, dataText(String(id))]];
}
