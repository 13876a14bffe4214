// Reads the outbox and the state of the mail server regularly, for operators.

import { MAILS_POLL_MS } from '../limits.js';
import { Poll } from './poll.js';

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
  #polls;

  /** @param {() => void} onChange called after each request */
  constructor(onChange) {
    this.#polls = [
      new Poll('api/outbox', {
        isAnswer: (/** @type {Outbox} */ answer) => Array.isArray(answer.mails),
        show: (/** @type {Outbox | null | undefined} */ answer) => {
          this.outbox = answer;
          onChange();
        },
        pauseMs: MAILS_POLL_MS,
      }),
      new Poll('api/mails/server', {
        isAnswer: (/** @type {MailServer} */ answer) => Number.isFinite(answer.sign_in_mails),
        show: (/** @type {MailServer | null | undefined} */ answer) => {
          this.server = answer;
          onChange();
        },
        pauseMs: MAILS_POLL_MS,
      }),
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

  start() {
    for (const poll of this.#polls) poll.start();
  }

  stop() {
    for (const poll of this.#polls) poll.stop();
  }
}
