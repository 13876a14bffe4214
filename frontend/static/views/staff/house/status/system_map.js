// A drawing of the running system, in the order in which a bid passes through it.

import { formatMilliseconds, formatTenths, formatWhole } from '../../../../format/locale.js';
import { CLUSTER_NODES_SHOWN } from '../../../../limits.js';
import { element, setData } from '../../../../parts/element.js';
import { texts } from '../../../../texts/staff_texts.js';
import { serviceName } from '../../frame/problem_words.js';

/** The other services follow the log, and are drawn behind it. */
const BEFORE_LOG = ['bidding service', 'accounts service'];
const AUCTIONS = 'auction service';

export class SystemMap {
  /** @type {Api.Status | undefined} */
  #status;
  /** @type {Api.Cluster | undefined} */
  #cluster;
  #bidsASecond = 0;
  #isStale = false;
  #drawing = element('div', { className: 'system-map' });
  root = element('section', { id: 'services', ariaLabel: texts.operators.services, hidden: true },
    this.#drawing, element('p', { className: 'note', textContent: texts.health.notChecked }));

  /** @param {Api.Status | null | undefined} status null if the gateway gave no answer */
  drawStatus(status) {
    this.#isStale = status === null;
    if (status !== null) this.#status = status;
    this.#draw();
  }

  /** @param {Api.Cluster | null | undefined} cluster */
  drawCluster(cluster) {
    if (cluster !== null) this.#cluster = cluster;
    this.#draw();
  }

  /** @param {Api.Activity | null | undefined} activity */
  noteActivity(activity) {
    const last = activity?.samples.at(-1);
    if (last !== undefined) this.#bidsASecond = last.bids / Math.max(last.seconds, 1);
  }

  #draw() {
    const status = this.#status;
    const cluster = this.#cluster;
    this.root.hidden = status === undefined || cluster === undefined;
    if (status === undefined || cluster === undefined) return;
    setData(this.root, 'state', this.#isStale ? 'stale' : 'current');
    const boxesOf = (/** @type {(name: string) => boolean} */ isWanted) => status.services
      .filter(({ name }) => isWanted(name)).map((service) => serviceBox(service, cluster));
    const before = boxesOf((name) => BEFORE_LOG.includes(name));
    before.splice(1, 0, ...coordinatorBoxes(cluster));
    // Without an answer, the page cannot tell whether the frontend or the gateway has failed.
    const entrance = (/** @type {string} */ name, /** @type {string} */ note) => stage(
      [this.#isStale ? box(name, texts.health.unknown, 'bad') : box(name, note)]);
    this.#drawing.replaceChildren(
      entrance(texts.health.frontend, texts.health.viewers({ count: status.stream.subscribers })),
      entrance(texts.operators.gateway,
        texts.health.bidRate({ rate: formatTenths(this.#bidsASecond) })),
      stage(before),
      cluster.nodes.length > 0 ? nodeGroup(cluster) : stage(boxesOf((name) => name === AUCTIONS)),
      stage([...boxesOf((name) => name !== AUCTIONS && !BEFORE_LOG.includes(name)),
        ...backupBoxes(cluster)]));
  }
}

/**
 * @param {string} name
 * @param {string} note
 * @param {'plain' | 'good' | 'waiting' | 'bad'} tone
 */
function box(name, note, tone = 'plain') {
  const drawn = element('div', { className: 'map-box' },
    element('strong', { textContent: name }), ' ', element('span', { textContent: note }));
  setData(drawn, 'tone', tone);
  return element('li', {}, drawn);
}

/** @param {HTMLElement[]} boxes */
function stage(boxes) {
  return element('ul', { className: 'map-stage' }, ...boxes);
}

/**
 * @param {Api.Cluster} cluster
 * @param {Api.HealthProblem['code']} code
 * @param {string} [subject]
 */
function has({ health }, code, subject) {
  return (health?.problems ?? []).some((problem) => (
    problem.code === code && (subject === undefined || problem.subject === subject)));
}

/**
 * @param {Api.Status['services'][number]} service
 * @param {Api.Cluster} cluster
 */
function serviceBox({ name, healthy, latency_ms: latency }, cluster) {
  const shown = serviceName(name);
  if (name === AUCTIONS && has(cluster, 'disk_full')) return box(shown, texts.health.full, 'bad');
  if (has(cluster, 'service_lost', name)) return box(shown, texts.health.noAnswer, 'bad');
  if (!healthy || has(cluster, 'service_not_ready', name)
    || (name === AUCTIONS && has(cluster, 'no_database'))) {
    return box(shown, texts.health.notReady, 'bad');
  }
  if (name === 'accounts service' && has(cluster, 'mail_failing')) {
    return box(shown, texts.health.mailFails, 'waiting');
  }
  return box(shown, formatMilliseconds(latency));
}

/** @param {Api.Cluster} cluster */
function coordinatorBoxes({ coordinators = [] }) {
  const all = coordinators.length;
  if (all === 0) return [];
  const answering = coordinators.filter(({ reachable }) => reachable).length;
  const tone = answering === 0 ? 'bad' : 'waiting';
  return [box(texts.health.coordinators, texts.health.someOf({ answering, all }),
    answering === all ? 'plain' : tone)];
}

/** @param {Api.Cluster} cluster */
function backupBoxes(cluster) {
  if (cluster.backup_service === undefined) return [];
  if (!cluster.backup_service) return [box(texts.health.backups, texts.health.noAnswer, 'bad')];
  return [has(cluster, 'backup_failing') ? box(texts.health.backups, texts.health.fails, 'waiting')
    : box(texts.health.backups, texts.health.runs)];
}

/** @param {Api.Cluster} cluster */
function nodeGroup(cluster) {
  const nodes = cluster.nodes.slice(0, CLUSTER_NODES_SHOWN);
  const leader = nodes.find(({ role, node_id: id }) => (
    role === 'leader' && id === cluster.leader_id));
  const boxes = nodes.filter((node) => node !== leader).map((node) => followerBox(node, cluster));
  if (leader !== undefined) {
    const index = leader.commit_index ?? null;
    boxes.unshift(box(texts.operators.leads({ id: String(leader.node_id) }), index === null
      ? texts.health.upToDate : texts.health.entry({ index: formatWhole(index) }), 'good'));
    boxes[0].className = 'map-leader';
  }
  const textContent = cluster.log === 'postgresql' ? texts.health.onPostgres
    : texts.health.onRaft({ term: formatWhole(cluster.term ?? NaN) });
  return element('div', { className: 'map-nodes' },
    element('p', { textContent }), element('ul', {}, ...boxes));
}

/**
 * @param {Api.Node} node
 * @param {Api.Cluster} cluster
 */
function followerBox({ node_id: id, reachable, voter, lag, leader_id: leader }, cluster) {
  const name = typeof id === 'number' ? texts.operators.nodeNumber({ id }) : texts.operators.node;
  if (!reachable) return box(name, texts.health.noAnswer, 'bad');
  if (has(cluster, 'node_disk_full', String(id))) return box(name, texts.health.full, 'bad');
  if (voter === false) return box(name, texts.health.joins, 'waiting');
  if (leader === null) return box(name, texts.health.leaderless, 'waiting');
  if (typeof lag !== 'number') return box(name, texts.health.follows);
  return box(name, lag === 0 ? texts.health.upToDate : texts.health.behind({ count: lag }));
}
