// Sends one request. Every answer also adjusts the server clock. Errors are RequestErrors with a
// message in the user's language. Paths are relative to the page's folder, as in 'api/auctions',
// since a reverse proxy may serve it in any folder.

import { POLL_TIMEOUT_MS, REQUEST_TIMEOUT_MS } from '../limits.js';
import { refusalText } from '../texts/refusals.js';
import { texts } from '../texts/texts.js';
import { localSeconds, serverClock } from './server_clock.js';

export class RequestError extends Error {
  // status: that of the answer, or 0 if there was none. code: the server's name for the error, or
  // ''. answer: its JSON, or null. Writes have two more codes, see writes.js.
  constructor(message, status = 0, code = '', answer = null) {
    super(message);
    this.status = status;
    this.code = code;
    this.answer = answer;
    this.param = ''; // the path of the request's field that the server has refused
  }

  // True if the server has not refused the request: there was no answer, a success that cannot be
  // read, or a failure. A write may have taken effect, and the same request may succeed later.
  get isTemporary() { return this.status < 300 || isFailure(this.status); }

  // True if the server does not have the resource, or the user may not see it.
  get isAbsent() { return [401, 403, 404].includes(this.status); }
}

// For a catch block that handles failed requests. Any other error is a bug, and is thrown again.
export function assertRequestError(error) {
  if (!(error instanceof RequestError)) throw error;
}

// For a request that the page can do without: resolves with null if it fails.
export function orNull(reading) {
  return reading.catch((error) => {
    assertRequestError(error);
    return null;
  });
}

// True for a RequestError with one of these codes or statuses.
export function isRefusal(error, ...kinds) {
  return error instanceof RequestError
    && (kinds.includes(error.code) || kinds.includes(error.status));
}

// Returns a function for catch() that throws the error again, with the message for its code if
// there is one.
export function reworded(messages) {
  return (error) => {
    assertRequestError(error);
    if (Object.hasOwn(messages, error.code)) error.message = messages[error.code];
    throw error;
  };
}

// For a success whose content is not what the API describes.
export function unexpectedAnswer() {
  return new RequestError(refusalText({ code: '', status: 200, message: null }));
}

// An error of a proxy, or of a server that fails, starts, stops or elects a leader. 501 (not
// implemented) and 507 (no room) are refusals.
export function isFailure(status) {
  return status >= 500 && status !== 501 && status !== 507;
}

export async function request(path, options) {
  const sentAt = localSeconds();
  const response = await fetch(path, { cache: 'no-store', ...options });
  serverClock.observeAnswer(response.headers, sentAt);
  return response;
}

const NO_CONTENT = 204;

// Sends a write once, and returns { response, answer }. Returns null if there is no answer, or a
// success whose body breaks off or is not JSON.
export async function send(method, path, body, headers = {}) {
  try {
    const response = await request(path, {
      method,
      headers: { 'Content-Type': 'application/json', Prefer: 'return=minimal', ...headers },
      body,
      signal: timeoutSignal(REQUEST_TIMEOUT_MS),
    });
    const answer = response.status === NO_CONTENT ? {} : await jsonOf(response);
    return response.ok && answer === null ? null : { response, answer };
  } catch {
    return null;
  }
}

// Aborts after this time, or together with `other`. Safari has AbortSignal.timeout() only from
// version 16, and AbortSignal.any() from 17.4.
export function timeoutSignal(milliseconds, other = undefined) {
  const controller = new AbortController();
  const abort = () => {
    other?.removeEventListener('abort', abort);
    controller.abort();
  };
  setTimeout(abort, milliseconds);
  if (other?.aborted) abort();
  else other?.addEventListener('abort', abort);
  return controller.signal;
}

// Returns null if the body is not JSON, for example an error page of a proxy.
export async function jsonOf(response) {
  try {
    return await response.json();
  } catch {
    return null;
  }
}

export function reasonIn(answer) {
  const reason = answer?.error ?? answer?.message;
  return typeof reason === 'string' && reason !== '' ? reason : null;
}

// answer: the JSON of a refusal, or null.
export function errorOf(response, answer) {
  const code = response.headers.get('Gavel-Error') ?? '';
  const { status } = response;
  const waitSeconds = Number(response.headers.get('Retry-After'));
  const message = refusalText({ code, status, message: reasonIn(answer), waitSeconds });
  const param = response.headers.get('Gavel-Param') ?? '';
  return Object.assign(new RequestError(message, status, code, answer), { param });
}

// Throws a RequestError, with status 404 if the resource does not exist.
export async function read(path, options = {}) {
  return (await readTagged(path, options)).answer;
}

// The ETag for If-Match, or null. Proxies that compress an answer mark its tag, and the server
// accepts only its own.
export function tagOf(response) {
  return response.headers.get('ETag')?.replace(/^W\/|-(gzip|br|zstd)(?="$)/g, '') ?? null;
}

// Returns { answer, tag }.
export async function readTagged(path, { timeoutMs = POLL_TIMEOUT_MS, signal } = {}) {
  let response;
  try {
    response = await request(path, { signal: timeoutSignal(timeoutMs, signal) });
  } catch {
    throw new RequestError(texts.errors.unreachable);
  }
  const answer = await jsonOf(response);
  if (response.ok && answer !== null) return { answer, tag: tagOf(response) };
  throw errorOf(response, answer);
}
