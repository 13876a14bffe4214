// Reads the state of the last restore, and polls it until an operator has confirmed everything.

import { LISTING_POLL_MS, RESTORE_POLL_MS } from '../limits.js';
import { answerAt, Loader } from './loader.js';
import { onReconnect } from './reconnects.js';
import { read } from './requests.js';
import { write } from './writes.js';

export class RestoreWatch {
  /** @type {Api.Restore | null} null until it is known */
  state = null;
  /** The user has opened the page that confirms the restore, or has declined to. */
  wasPageOffered = false;
  #onChange;
  /** @type {Loader<Api.Restore>} */
  #loader = new Loader(answerAt('api/restore', ({ numbers }) => numbers !== undefined), {
    isQuiet: true, outlivesView: true, onData: (state) => this.#take(state),
    pauseMs: (state) => (state === null || isPending(state) ? RESTORE_POLL_MS : null),
  });

  /** @param {() => void} onChange */
  constructor(onChange) {
    this.#onChange = onChange;
    // A restore restarts the server, so it interrupts the stream of every open page.
    onReconnect(() => this.refresh());
  }

  /** Whether something is left for an operator to confirm. */
  get isPending() {
    return this.state !== null && isPending(this.state);
  }

  /**
   * Whether to offer that page before a document is issued. Once is enough during a wait, because
   * the server then skips the lost numbers by itself.
   */
  get mustOfferPage() {
    return this.state?.numbers.confirmed === false && !(this.state.waiting && this.wasPageOffered);
  }

  /** @param {boolean} isWanted false stops the requests */
  follow(isWanted) {
    this.#loader.follow(isWanted ? '' : null);
  }

  /**
   * @param {Api.RestoreConfirmation} choices
   * @param {OnRetry} onRetry
   */
  async confirm(choices, onRetry) {
    /** @type {{answer: Api.Restore}} */
    const { answer } = await write('POST', 'api/restore/confirm', choices, onRetry);
    this.refresh(); // discards a response that is older than the confirmation
    this.#take(answer);
  }

  /**
   * Has the server look for a newer off-site copy, and resolves with the state after that. The
   * server ends a listing after 30 seconds.
   */
  async listRepository() {
    /** @type {{answer: Api.Restore}} */
    let { answer } = await write('POST', 'api/restore/list', null);
    while (answer.listing === 'running') {
      await new Promise((resolve) => { setTimeout(resolve, LISTING_POLL_MS); });
      answer = await read('api/restore');
    }
    this.refresh();
    return answer;
  }

  refresh() {
    this.#loader.refresh();
  }

  /** @param {Api.Restore} state */
  #take(state) {
    const hasChanged = JSON.stringify(state) !== JSON.stringify(this.state);
    this.state = state;
    if (hasChanged) this.#onChange();
  }
}

/** @param {Api.Restore} state */
function isPending(state) {
  return !(state.confirmed && state.desk_payments_entered) || state.newer_copy !== undefined;
}
