// Stores what a user has entered into a form, but not saved. Only she gets it back: the drafts of
// an account last until it signs out, and those of a visitor without one until her tab is closed.

import { DRAFTS_KEPT } from '../limits.js';
import { loadForTab, loadText, saveForTab, saveText } from './storage.js';

const KEY = 'gavel.drafts';

/**
 * @typedef {object} Draft
 * @property {Record<string, {seen: unknown, value: unknown}>} changes by the names of the entries.
 *   `seen` is the saved value at the time of the change
 * @property {string[]} omitted the names of changed secrets, whose values were not stored
 * @property {string} scope
 */
/** @typedef {number | null} Owner an account's number */
/** @typedef {{owner: Owner, drafts: [subject: string, draft: Draft][]}} Shelf the newest is last */

/** @type {Shelf | null} this page's own drafts, with their secrets */
let inMemory = null;

/**
 * @param {Owner} owner
 * @param {string} subject what the form edits
 */
export function loadDraft(owner, subject) {
  return draftsOf(owner, inMemory).get(subject) ?? draftsOf(owner, stored(owner)).get(subject)
    ?? null;
}

/**
 * @param {Owner} owner
 * @param {string} subject
 * @param {Draft | null} draft null removes it
 * @param {string[]} secrets the names of entries that must stay in memory
 */
export function saveDraft(owner, subject, draft, secrets = []) {
  inMemory = withDraft(owner, inMemory, subject, draft);
  const shelf = withDraft(owner, stored(owner), subject, draft && withoutSecrets(draft, secrets));
  (owner === null ? saveForTab : saveText)(KEY, JSON.stringify(shelf));
}

export function forgetDrafts() {
  inMemory = null;
  for (const save of [saveText, saveForTab]) save(KEY, 'null');
}

/**
 * @param {Owner} owner
 * @returns {Shelf | null}
 */
function stored(owner) {
  try {
    return JSON.parse((owner === null ? loadForTab : loadText)(KEY) ?? 'null');
  } catch {
    return null;
  }
}

/**
 * @param {Owner} owner
 * @param {Shelf | null} shelf
 */
function draftsOf(owner, shelf) {
  return new Map(shelf?.owner === owner ? shelf.drafts : []);
}

/**
 * @param {Owner} owner
 * @param {Shelf | null} shelf
 * @param {string} subject
 * @param {Draft | null} draft
 * @returns {Shelf}
 */
function withDraft(owner, shelf, subject, draft) {
  const drafts = draftsOf(owner, shelf);
  drafts.delete(subject);
  if (draft !== null) drafts.set(subject, draft);
  return { owner, drafts: [...drafts].slice(-DRAFTS_KEPT) };
}

/**
 * @param {Draft} draft
 * @param {string[]} secrets
 * @returns {Draft}
 */
function withoutSecrets({ changes, omitted, scope }, secrets) {
  return {
    changes: Object.fromEntries(
      Object.entries(changes).filter(([name]) => !secrets.includes(name))),
    omitted: [...omitted, ...secrets.filter((name) => name in changes)], scope,
  };
}
