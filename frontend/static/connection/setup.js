// The requests of the page Setup. Each throws a RequestError.

import {
  DOWNLOAD_ATTEMPTS, REQUEST_RETRY_MAX_MS, RESTART_POLL_MS, RESTART_WAIT_MS, SETUP_TIMEOUT_MS,
} from '../limits.js';
import { texts } from '../texts/staff_texts.js';
import { answerAt, Loader } from './loader.js';
import { errorOf, jsonOf, read, request, RequestError, timeoutSignal } from './requests.js';
import { pause, write } from './writes.js';

export class SetupWatch {
  /** @type {Api.Setup | null} null until it is known */
  setup = null;
  /** Whether the last poll has failed, so that `setup` is missing or outdated. */
  isUnavailable = false;
  /** Until this time, a failed poll is expected, because save() has restarted the server. */
  #restartsUntil = 0;
  #onChange;
  /** @type {Loader<Api.Setup>} */
  #loader;

  /**
   * @param {() => void} onChange
   * @param {number} pauseMs between two requests
   */
  constructor(onChange, pauseMs) {
    this.#onChange = onChange;
    this.#loader = new Loader(answerAt('api/setup', ({ address }) => address !== undefined), {
      isQuiet: true, pauseMs, onData: (setup) => this.#take(setup),
      onError: (error) => (
        this.#noteUnavailable(!error.isAbsent && Date.now() > this.#restartsUntil)),
    });
  }

  start() {
    this.#loader.follow();
  }

  /** @returns {Promise<Api.Setup>} */
  async refresh() {
    /** @type {Api.Setup} */
    const setup = await read('api/setup');
    this.#take(setup);
    return setup;
  }

  /**
   * Resolves when the server runs with these settings.
   * @param {Api.SetupChange} settings
   * @param {() => void} onRestart
   */
  async save(settings, onRestart) {
    const before = await this.refresh();
    /** @type {{answer: Api.SetupChanged}} */
    const { answer } = await write('PATCH', 'api/setup', settings);
    if (answer.restarts) {
      this.#restartsUntil = Date.now() + RESTART_WAIT_MS;
      onRestart();
    }
    for (const end = Date.now() + RESTART_WAIT_MS; Date.now() < end; await pause(RESTART_POLL_MS)) {
      const after = await this.refresh().catch((/** @type {RequestError} */ error) => {
        if (!error.isTemporary) throw error;
        return null;
      });
      if (after === null || (answer.restarts && after.started_at === before.started_at)) continue;
      if (after.failure === null) return;
      throw new RequestError(texts.setup.notStarted({ reason: after.failure }), 409);
    }
    throw new RequestError(texts.setup.notBack({ url: before.address.local_url }), 409);
  }

  /** @param {Api.SetupNotice['notice']} notice */
  async dismiss(notice) {
    await write('POST', 'api/setup/dismiss', { notice });
    await this.refresh();
  }

  /** @param {boolean} isUnavailable */
  #noteUnavailable(isUnavailable) {
    if (isUnavailable === this.isUnavailable) return;
    this.isUnavailable = isUnavailable;
    this.#onChange();
  }

  /** @param {Api.Setup} setup */
  #take(setup) {
    this.#noteUnavailable(false);
    if (JSON.stringify(setup) === JSON.stringify(this.setup)) return;
    this.setup = setup;
    this.#onChange();
  }
}

/**
 * @param {string} path
 * @param {RequestInit} options
 */
function send(path, options) {
  return request(path, options).catch(() => {
    throw new RequestError(texts.errors.unreachable);
  });
}

/**
 * The request is never retried, since it may send a mail.
 * @param {Api.SetupTest} test
 * @returns {Promise<Api.Diagnosis>}
 */
export async function testSettings(test) {
  const response = await send('api/setup/test', {
    method: 'POST', body: JSON.stringify(test), signal: timeoutSignal(SETUP_TIMEOUT_MS),
  });
  /** @type {Api.Diagnosis | null} */
  const answer = await jsonOf(response);
  if (!response.ok || answer === null) throw errorOf(response, answer);
  return answer;
}

/** @returns {Promise<{ blob: Blob, name: string }>} */
export async function fetchBackup() {
  let response = await send('api/setup/backup', {});
  for (let attempt = 1; response.status === 503 && attempt < DOWNLOAD_ATTEMPTS; attempt += 1) {
    await pause(REQUEST_RETRY_MAX_MS);
    response = await send('api/setup/backup', {});
  }
  if (!response.ok) {
    const error = errorOf(response, await jsonOf(response));
    if (error.code === 'no_room') error.message = texts.setup.noRoomForDownload;
    throw error;
  }
  const blob = await response.blob().catch(() => {
    throw new RequestError(texts.setup.downloadBroken, 409);
  });
  const name = /filename="(.+)"/.exec(response.headers.get('Content-Disposition') ?? '')?.[1];
  return { blob, name: name ?? 'gavel-backup.tar' };
}
