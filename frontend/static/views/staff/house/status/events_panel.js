// Recent elections and failures, as the gateway has seen them. Hidden while there are none.

import { element, timeElement } from '../../../../parts/element.js';
import { keyed } from '../../../../parts/keyed_list.js';
import { texts } from '../../../../texts/staff_texts.js';
import { wordsForProblem } from '../../frame/problem_words.js';
import { ShortList } from './short_list.js';

export class EventsPanel {
  #dropsLostNodes = false;
  /** @type {ShortList<Api.HealthEvent>} */
  #list = new ShortList((event) => keyed(JSON.stringify(event),
    element('li', { className: 'health-event' }, timeElement(event.time), ' ',
      element('span', { textContent: wordsForEvent(event, this.#dropsLostNodes) }))));
  root = element('section', { id: 'happened', ariaLabel: texts.health.happened, hidden: true },
    element('div', { className: 'panel-head' },
      element('h3', { textContent: texts.health.happened })), this.#list.root);

  /** @param {Api.Cluster | null | undefined} cluster null if the gateway gave no answer */
  draw(cluster) {
    if (cluster === null) return;
    const events = cluster?.events ?? [];
    this.root.hidden = events.length === 0;
    this.#dropsLostNodes = cluster?.log === 'postgresql';
    this.#list.show(events);
  }
}

/**
 * @param {Api.HealthEvent} event
 * @param {boolean} dropsLostNodes whether a lost node leaves the list of nodes by itself
 */
function wordsForEvent({ kind, problem, node_id: id, term }, dropsLostNodes) {
  if (problem === undefined) return texts.health.elected({ id: String(id), term: String(term) });
  const { code: cause, subject: name } = problem;
  if (cause === 'node_lost' && kind === 'ended') {
    return dropsLostNodes ? texts.health.nodeBackOrDropped({ name })
      : texts.health.nodeBack({ name });
  }
  const { fact } = wordsForProblem(problem);
  return kind === 'ended' ? texts.health.resolved({ fact }) : fact;
}
