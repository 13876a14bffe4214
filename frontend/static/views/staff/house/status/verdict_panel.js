// The server's verdict on health: a headline, and each problem with its consequence and remedy.

import { locale } from '../../../../format/locale.js';
import { element, setData, setText } from '../../../../parts/element.js';
import { keyed, KeyedList } from '../../../../parts/keyed_list.js';
import { manualLink } from '../../../../parts/manual_link.js';
import { texts } from '../../../../texts/staff_texts.js';
import { wordsForProblem } from '../../frame/problem_words.js';

const BADGES = {
  ok: { words: '', tone: 'good' },
  degraded: { words: texts.health.degraded, tone: 'waiting' },
  down: { words: texts.health.down, tone: 'bad' },
};

export class VerdictPanel {
  #headline = element('p', {
    className: 'headline', role: 'status', textContent: texts.health.checking,
  });
  #badge = element('span', { className: 'status-pill' });
  #problems = element('ul', { className: 'health-problems' });
  #rows = new KeyedList(this.#problems);
  root = element('div', { className: 'health-verdict' },
    element('div', { className: 'row health-head' }, this.#headline, this.#badge), this.#problems);

  /** @param {Api.Cluster | null | undefined} cluster null if the gateway gave no answer */
  draw(cluster) {
    const state = cluster === null ? 'down' : cluster?.health?.state;
    const { words, tone } = BADGES[state ?? 'ok'];
    setText(this.#headline, headlineOf(cluster));
    setText(this.#badge, words);
    setData(this.#badge, 'tone', tone);
    this.#rows.show(linesOf(cluster).map(({ fact, consequence, remedy }) => keyed(fact,
      element('li', {}, `${fact}. ${consequence} `, manualLink(remedy, texts.health.whatToDo)))));
  }
}

/** @param {Api.Cluster | null | undefined} cluster */
function headlineOf(cluster) {
  if (cluster === null) return `${texts.operators.noAnswer}.`;
  if (cluster?.health === undefined) return texts.health.noVerdict;
  const { state, problems } = cluster.health;
  if (state === 'ok') return texts.operators.everythingWorks;
  if (state === 'degraded') {
    const count = cluster.nodes.filter(({ reachable }) => !reachable).length;
    return count > 0 ? texts.health.worksWithoutNodes({ count }) : texts.health.needsAttention;
  }
  if (problems === undefined) {
    return lacksLeader(cluster) ? texts.health.biddingStopped : texts.health.somethingFails;
  }
  const cause = problems[0]?.code;
  const takesBids = cause === 'no_coordinator' || cause === 'participant_silent';
  return takesBids ? texts.health.onlyBidsWork : texts.health.biddingStopped;
}

/** @param {Api.Cluster | null | undefined} cluster */
function linesOf(cluster) {
  if (cluster === null) {
    return [{ ...wordsForProblem({ code: 'service_lost', subject: 'gateway' }),
      fact: texts.health.outdated, consequence: texts.health.withoutGateway }];
  }
  if (cluster?.health === undefined || cluster.health.state === 'ok') return [];
  const { state, problems } = cluster.health;
  const nodes = lineOfLostNodes(cluster);
  if (problems === undefined) {
    const words = lacksLeader(cluster)
      ? { fact: texts.health.signInUnchecked, consequence: texts.health.useCommand }
      : { fact: texts.health.forStaff, consequence: texts.health.howToSee };
    return [...nodes, { ...words, remedy: 'monitoring.html#the-verdict-on-health' }];
  }
  const others = problems.flatMap((problem) => {
    const { code: cause } = problem;
    if (cause !== 'node_lost') return [wordsForProblem(problem)];
    // On PostgreSQL, a machine that has been lost for a minute is no longer listed as a node.
    const isListed = cluster.log !== 'postgresql'
      || cluster.nodes.some(({ node_id: id }) => String(id) === problem.subject);
    return isListed ? [] : [{ ...wordsForProblem(problem), consequence: texts.health.lostMachine }];
  });
  return state === 'down' ? [...others, ...nodes] : [...nodes, ...others];
}

/** @param {Api.Cluster} cluster */
function lacksLeader({ nodes, health }) {
  return health?.state === 'down' && nodes.length > 0
    && !nodes.some(({ role }) => role === 'leader');
}

/**
 * All lost nodes share one line. Everybody can see them in the list of nodes.
 * @param {Api.Cluster} cluster
 */
function lineOfLostNodes({ nodes, log }) {
  const lost = nodes.filter(({ reachable }) => !reachable);
  if (lost.length === 0) return [];
  const names = lost.map(({ node_id: id, url }) => String(id ?? url));
  const voters = nodes.filter(({ voter }) => voter !== false);
  const needed = log === 'postgresql' ? 1 : Math.floor(voters.length / 2) + 1;
  const spare = voters.filter(({ reachable }) => reachable).length - needed;
  return [{
    ...wordsForProblem({ code: 'node_lost', subject: '' }),
    fact: lost.length === nodes.length ? texts.operators.noNode : texts.health.nodesLost({
      count: lost.length, names: new Intl.ListFormat(locale()).format(names),
    }),
    consequence: spare < 0 ? texts.health.nodesNeeded({ needed, all: voters.length })
      : texts.health.untilStop({ count: spare + 1 }),
  }];
}
