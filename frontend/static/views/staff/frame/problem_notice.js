// The line above the staff's pages that shows a problem of the verdict on health.

import { answerAt, Loader } from '../../../connection/loader.js';
import { PROBLEM_POLL_MS } from '../../../limits.js';
import { element, setText } from '../../../parts/element.js';
import { texts } from '../../../texts/staff_texts.js';
import { wordsForProblem } from './problem_words.js';

/** The notice of a restore shows these. */
const OF_RESTORE = ['restore_waiting', 'restore_unconfirmed', 'superseded', 'newer_copy'];

export class ProblemNotice {
  #words = element('p');
  #link = element('a', { href: '#/operators/status' }, texts.health.openStatus);
  root = element('div', { className: 'problem-notice', hidden: true }, this.#words, this.#link);
  /** @type {Loader<Api.Cluster>} */
  #loader = new Loader(answerAt('api/cluster', 'nodes'), {
    isQuiet: true, outlivesView: true, pauseMs: PROBLEM_POLL_MS, onChange: () => this.#show(),
  });

  /**
   * @param {boolean} isWanted on the open page
   * @param {boolean} mayOpenStatus
   */
  draw(isWanted, mayOpenStatus) {
    this.#loader.follow(isWanted ? '' : null);
    this.#link.hidden = !mayOpenStatus;
    this.#show();
  }

  #show() {
    const problems = (this.#loader.data?.health?.problems ?? [])
      .filter(({ code: cause }) => !OF_RESTORE.includes(cause));
    this.root.hidden = problems.length === 0;
    if (this.root.hidden) return;
    const { fact } = wordsForProblem(problems[0]);
    const count = problems.length - 1;
    setText(this.#words, count === 0 ? `${fact}.` : texts.health.severalProblems({ fact, count }));
  }
}
