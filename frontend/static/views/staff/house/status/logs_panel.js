// The end of each node's copy of the log. Only operators get the entries.

import { formatWhole } from '../../../../format/locale.js';
import { CLUSTER_NODES_SHOWN } from '../../../../limits.js';
import { element } from '../../../../parts/element.js';
import { keyed, KeyedList } from '../../../../parts/keyed_list.js';
import { texts } from '../../../../texts/staff_texts.js';

const KINDS = {
  command: texts.replication.command,
  no_op: texts.replication.newLeader,
  membership: texts.replication.members,
};
const STATES = {
  committed: texts.replication.committed,
  uncommitted: texts.replication.uncommitted,
  stale: texts.replication.stale,
};
const TONES = { committed: 'good', uncommitted: 'waiting', stale: 'bad' };

export class LogsPanel {
  #list = element('div', { className: 'stack' });
  #rows = new KeyedList(this.#list);
  root = element('section',
    { className: 'panel', id: 'logs', ariaLabel: texts.replication.title, hidden: true },
    element('h3', { textContent: texts.replication.title }),
    element('p', { className: 'note', textContent: texts.replication.about }), this.#list);

  /** @param {Api.Cluster | null | undefined} cluster null if the gateway gave no answer */
  draw(cluster) {
    if (cluster === null) return;
    const nodes = (cluster?.nodes ?? []).slice(0, CLUSTER_NODES_SHOWN);
    const entries = nodes.flatMap((node) => node.entries ?? []);
    this.root.hidden = entries.length === 0;
    // Entries with one index stand below each other, unless no node shows the indexes between.
    const indexes = [...new Set(entries.map(({ index }) => index))].sort((a, b) => a - b);
    this.#rows.show(this.root.hidden ? [] : nodes.map((node) => logOf(node, entries, indexes)));
  }
}

/**
 * A node that has not committed an entry will replace it if another node has a later term there.
 * @param {Api.LogEntry} entry
 * @param {Api.Node} node
 * @param {Api.LogEntry[]} all the entries of all nodes
 */
function stateOf({ index, term }, node, all) {
  if (index <= (node.commit_index ?? 0)) return 'committed';
  return all.some((other) => other.index <= index && other.term > term) ? 'stale' : 'uncommitted';
}

/**
 * The name of a command can break between its words, as in Finish|Transaction.
 * @param {Api.LogEntry} entry
 */
function kindOf({ command, kind }) {
  if (command === undefined) return element('span', { textContent: KINDS[kind] });
  const parts = command.split(/(?=[A-Z])/).flatMap((word) => [word, element('wbr')]);
  return element('span', { className: 'data' }, ...parts);
}

/**
 * @param {Api.Node} node
 * @param {Api.LogEntry[]} all
 * @param {number[]} indexes those of all entries, ascending
 */
function logOf(node, all, indexes) {
  const { node_id: id, url, entries = [] } = node;
  const name = id === null ? url : texts.operators.nodeNumber({ id });
  const items = entries.map((entry) => {
    const state = stateOf(entry, node, all);
    const column = indexes.indexOf(entry.index) + 1;
    const item = element('li', { className: 'log-entry' },
      element('strong', { textContent: formatWhole(entry.index) }),
      element('span', { textContent: texts.operators.termNumber({ term: entry.term }) }),
      kindOf(entry),
      element('span', { className: 'log-entry-state', textContent: STATES[state] }));
    item.dataset.tone = TONES[state];
    item.style.setProperty('--column', String(column));
    return keyed(column, item); // the list cannot change the style of a node that it keeps
  });
  const list = element('ol', { className: 'log-entries', ariaLabel: name }, ...items);
  const note = node.reachable ? texts.replication.none : texts.health.noAnswer;
  return keyed(id ?? url, element('div', { className: 'node-log' },
    element('h4', { textContent: name }),
    items.length > 0 ? list : element('p', { className: 'note', textContent: note })));
}
