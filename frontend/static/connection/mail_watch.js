// Reads the outbox and the state of the mail server regularly, for operators.

import { MAILS_POLL_MS } from '../limits.js';
import { answerAt, Loader } from './loader.js';

/**
 * @typedef {Api.Outbox} Outbox
 * @typedef {Outbox['mails'][number]} Mail
 * @typedef {Api.MailServer} MailServer
 */

export class MailWatch {
  // Each is null without an answer, and undefined if the server lacks the route or denies access.
  /** @type {Outbox | null | undefined} */
  outbox = null;
  /** @type {MailServer | null | undefined} */
  server = null;
  #loaders;

  /** @param {() => void} onChange */
  constructor(onChange) {
    /**
     * @template Answer
     * @param {import('./loader.js').Source<Answer>} source
     * @param {(answer: Answer | null | undefined) => void} keep
     */
    const poll = (source, keep) => new Loader(source, {
      isQuiet: true, pauseMs: MAILS_POLL_MS, onChange,
      onData: keep, onError: ({ isAbsent }) => keep(isAbsent ? undefined : null),
    });
    this.#loaders = [
      poll(answerAt('api/outbox', 'mails'),
        (/** @type {MailWatch['outbox']} */ answer) => { this.outbox = answer; }),
      poll(answerAt('api/mails/server', (/** @type {MailServer} */ answer) => (
        Number.isFinite(answer.sign_in_mails))), (answer) => { this.server = answer; }),
    ];
  }

  /**
   * Why the mail server accepts no mails. The leader sends the mails about lots, and each machine
   * sends its own sign-in links, so either of the two answers can report the problem.
   * @returns {string | null}
   */
  get serverTrouble() { return this.server?.trouble ?? this.outbox?.trouble ?? null; }

  /** @returns {boolean} */
  get hasFailed() { return (this.outbox?.failed ?? 0) > 0; }

  follow(isWanted = true) {
    for (const loader of this.#loaders) loader.follow(isWanted ? '' : null);
  }
}
