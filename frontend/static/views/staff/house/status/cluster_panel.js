// The nodes of the cluster: role, term and position of each. Hidden without a cluster, unless
// it warns of peers on the Internet.

import { formatWhole } from '../../../../format/locale.js';
import { CLUSTER_NODES_SHOWN } from '../../../../limits.js';
import { element, setData, setText, timeElement } from '../../../../parts/element.js';
import { Table } from '../../../../parts/table.js';
import { texts } from '../../../../texts/staff_texts.js';
import { panelWithTable, showNoAnswer } from '../../frame/table_panel.js';

const UNKNOWN = { words: '–', tone: 'unknown' };
const UNREACHABLE = { words: texts.operators.unreachable, tone: 'bad' };
const ROLES = {
  leader: { words: texts.operators.leader, tone: 'good' },
  follower: { words: texts.operators.follower, tone: 'idle' },
  'pre-candidate': { words: texts.operators.electing, tone: 'waiting' },
  candidate: { words: texts.operators.electing, tone: 'waiting' },
  starting: { words: texts.operators.starting, tone: 'waiting' },
  joining: { words: texts.operators.joining, tone: 'waiting' },
};

export class ClusterPanel {
  #leader = element('p', { className: 'summary', id: 'cluster-leader', role: 'status' });
  #term = element('span', { className: 'summary-note', id: 'cluster-term' });
  #warning = element('p', { className: 'field-problem', id: 'cluster-warning' });
  #table = new Table(texts.operators.nodes, [
    { name: texts.operators.node, isHeader: true }, { name: texts.operators.role },
    { name: texts.operators.term, isNumber: true },
    { name: texts.operators.commitIndex, isNumber: true },
    { name: texts.operators.lag, isNumber: true },
    { name: texts.operators.lastElection },
  ]);

  constructor() {
    this.root = panelWithTable({
      id: 'cluster', title: texts.operators.cluster, summary: [this.#term, this.#leader],
      table: this.#table,
    });
    this.root.append(this.#warning);
  }

  // cluster: null if the gateway gave no answer. The old data is then marked as outdated.
  draw(cluster) {
    if (cluster === null) {
      showNoAnswer(this.root, this.#leader);
      return;
    }
    const nodes = cluster.nodes.slice(0, CLUSTER_NODES_SHOWN);
    const peers = Array.isArray(cluster.public_peers) ? cluster.public_peers : [];
    const plain = Array.isArray(cluster.plain_peers) ? cluster.plain_peers : [];
    const keyless = Array.isArray(cluster.without_stripe_key) ? cluster.without_stripe_key : [];
    const hostsOf = (list) => list.slice(0, CLUSTER_NODES_SHOWN).join(', ');
    setText(this.#warning, [
      peers.length === 0 ? '' : texts.operators.publicPeers({ hosts: hostsOf(peers) }),
      plain.length === 0 ? '' : texts.operators.plainPeers({ hosts: hostsOf(plain) }),
      keyless.length === 0 ? '' : texts.operators.withoutStripeKey({ hosts: hostsOf(keyless) }),
    ].filter(Boolean).join(' '));
    this.root.hidden = nodes.length === 0 && peers.length === 0 && plain.length === 0;
    this.#table.root.hidden = nodes.length === 0;
    const { state, words } = summary(nodes, cluster.leader_id, cluster.log);
    setData(this.root, 'state', state);
    setText(this.#leader, words);
    setText(this.#term, Number.isFinite(cluster.term)
      ? texts.operators.termNumber({ term: formatWhole(cluster.term) }) : '');
    this.#table.show(nodes.map((node) => this.#row(node)));
  }

  #row(node) {
    const { node_id: id, url, reachable, term, commit_index: index, lag } = node;
    const name = Number.isFinite(id) ? texts.operators.nodeNumber({ id }) : texts.operators.node;
    const role = isJoining(node) ? 'joining' : node.role;
    const known = Object.hasOwn(ROLES, role) ? ROLES[role] : UNKNOWN;
    const { words, tone } = reachable === true ? known : UNREACHABLE;
    const election = node.last_election_ms;
    return this.#table.row(id ?? url, [
      [name, ' ', element('span', { className: 'node-url label data' }, String(url ?? ''))],
      element('span', { className: 'state', textContent: words }),
      formatWhole(term), formatWhole(index), formatWhole(lag),
      Number.isFinite(election) && election > 0 ? timeElement(election / 1000) : '–',
    ], tone);
  }
}

// The most important fact. Screen readers read it after each change, so it must not contain numbers
// that change all the time.
function summary(nodes, leaderId, log) {
  if (nodes.length === 0) return { state: 'good', words: '' };
  const voters = nodes.filter((node) => !isJoining(node));
  const answering = voters.filter((node) => node.reachable === true).length;
  if (answering === 0) return { state: 'bad', words: texts.operators.noNode };
  if (log !== 'postgresql' && answering * 2 <= voters.length) {
    return { state: 'bad', words: texts.operators.noMajority({ answering, all: voters.length }) };
  }
  if (!Number.isFinite(leaderId)) {
    const words = log === 'postgresql' ? texts.health.noLeader : texts.operators.election;
    return { state: 'waiting', words };
  }
  const leader = nodes.find((node) => node.node_id === leaderId);
  if (leader !== undefined && leader.reachable !== true) {
    return { state: 'waiting', words: texts.operators.leaderSilent({ id: leaderId }) };
  }
  return { state: 'good', words: texts.operators.leads({ id: leaderId }) };
}

// A joining node copies the log and has no vote yet.
function isJoining(node) {
  return node.voter === false;
}
