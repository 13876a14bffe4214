// Saves the rows of a guest list. An account may send only some requests in a second, so it saves
// many rows together. If the server refuses them, it sends each by itself, to find out which is
// wrong. An interruption between creating accounts and naming them leaves unused sign-in slips.

import { changeGuests, saleOfLimit } from '../../../connection/guests.js';
import { patiently } from '../../../connection/staff_requests.js';
import { write } from '../../../connection/writes.js';
import { CONTACTS_A_REQUEST } from '../../../limits.js';
import { texts } from '../../../texts/staff_texts.js';
import { laterExpiry } from '../print/slip_expiry.js';
import { addTo } from './cells/picture_files.js';
import { stopsImport } from './form/server_lots.js';

/** @typedef {import('./guest_import.js').GuestRow} GuestRow */
/** @typedef {Api.Cards['accounts'][number]} Card */

export class GuestSaver {
  #sale;
  #progress;
  #onAddress;
  #expiry;
  #hasPaddles = false;
  /** @type {Set<GuestRow['account']>} the accounts whose rows are still to come */
  #waiting = new Set();
  /** @type {Map<GuestRow, Card>} the accounts that were created for rows */
  #created = new Map();
  /** @type {Card[]} a refused row leaves its account to a later one */
  #spares = [];
  /** @type {import('../print/cards_page.js').GuestCard[]} of the new guests */
  cards = [];

  /**
   * @param {Api.Sale | null} sale
   * @param {import('./form/import_form.js').Progress} progress
   * @param {(account: number, address: string) => void} onAddress
   * @param {number} now
   */
  constructor(sale, progress, onAddress, now) {
    this.#expiry = laterExpiry(sale, now);
    this.#sale = sale;
    this.#progress = progress;
    this.#onAddress = onAddress;
  }

  /** @param {GuestRow[]} rows */
  async save(rows) {
    const sale = this.#sale;
    this.#hasPaddles = sale !== null
      && (sale.has_paddles || rows.some(({ fields }) => fields.paddle));
    this.#waiting = new Set(rows.map(({ account }) => account));
    // Rows with a paddle come first, so that none of them takes a paddle that an account created
    // here has received by default.
    const ordered = [...rows].sort((a, b) => Number(!a.fields.paddle) - Number(!b.fields.paddle));
    for (let first = 0; first < ordered.length; first += CONTACTS_A_REQUEST) {
      const some = ordered.slice(first, first + CONTACTS_A_REQUEST);
      // Paddles move one at a time. Without a sale, so do the paddles and limits of accounts.
      const isPlain = some.every(({ releases, account }) => !releases && (sale || !account));
      const rest = isPlain && some.length > 1 ? await this.#saveTogether(some) : some;
      for (const row of rest) await this.#progress.attempt(row, () => this.#saveAlone(row));
    }
  }

  /**
   * @template Answer
   * @param {'POST' | 'PATCH' | 'PUT'} method
   * @param {string} path
   * @param {object} fields
   * @returns {Promise<{answer: Answer}>}
   */
  #send(method, path, fields) {
    return patiently(() => write(method, `api/accounts${path}`, fields, this.#progress.onRetry));
  }

  /**
   * @param {Api.NewAccounts} fields
   * @returns {Promise<Card[]>}
   */
  async #create(fields) {
    const inSale = { ...fields, sale_id: saleOfLimit(this.#sale), expires_at: this.#expiry };
    /** @type {{answer: Api.Cards}} */
    const { answer } = await this.#send('POST', '', inSale);
    return answer.accounts;
  }

  /**
   * The entries come before the names, so that an account stays unnamed if its paddle is refused.
   * @param {Api.GuestChange[]} entries
   */
  async #list(entries) {
    const id = this.#sale?.id;
    if (id) await patiently(() => changeGuests(id, entries, this.#progress.onRetry));
  }

  /**
   * Returns the rows that it could not save.
   * @param {GuestRow[]} rows
   */
  async #saveTogether(rows) {
    const numberOf = (/** @type {GuestRow} */ row) => (
      (row.account ?? this.#created.get(row))?.number ?? 0);
    try {
      await this.#createFor(rows.filter(({ account }) => !account));
      await this.#list(rows.map((row) => entryOf(numberOf(row), row)));
      const accounts = rows.map((row) => {
        const { name, email, address } = row.fields;
        return { account: numberOf(row), name, email, address };
      }).filter(({ name, email, address }) => name ?? email ?? address);
      /** @type {{answer: Api.ChangedContacts}} */
      const { answer } = accounts.length === 0 ? { answer: { refused: [] } }
        : await this.#send('PATCH', '', { accounts });
      const refused = new Set(answer.refused.map(({ account }) => account));
      for (const row of rows.filter((one) => !refused.has(numberOf(one)))) {
        this.#noteNamed(row);
        if (row.fields.address) this.#onAddress(numberOf(row), row.fields.address);
        this.#progress.finish(row, { words: texts.account.saved });
      }
      return rows.filter((row) => refused.has(numberOf(row)));
    } catch (error) {
      if (stopsImport(error)) throw error;
      return rows;
    }
  }

  /** @param {GuestRow[]} rows */
  async #createFor(rows) {
    const paddleOf = (/** @type {GuestRow} */ row) => (this.#sale ? undefined : row.fields.paddle);
    /** @type {Map<string, GuestRow[]>} one request has one limit */
    const groups = new Map();
    for (const row of rows) addTo(groups, `${row.fields.limit} ${!paddleOf(row)}`, row);
    for (const group of groups.values()) {
      const paddles = group.flatMap((row) => paddleOf(row) ?? []);
      const cards = await this.#create({
        count: group.length, limit: group[0].fields.limit, ...paddles.length > 0 && { paddles },
      });
      group.forEach((row, i) => this.#created.set(row, cards[i]));
    }
  }

  /** @param {GuestRow} row */
  async #saveAlone(row) {
    const { name, paddle, limit, email, address } = row.fields;
    this.#waiting.delete(row.account);
    const releases = this.#waiting.has(row.releases) ? row.releases : undefined;
    if (releases && !this.#sale) await this.#send('PATCH', `/${releases.number}`, { paddle: null });
    const { number } = row.account ?? await this.#cardFor(row);
    const isOwnLimit = !row.account && saleOfLimit(this.#sale) === null;
    const own = this.#sale ? { name, limit: isOwnLimit ? limit : undefined }
      : { name, paddle, limit };
    try {
      await this.#list(
        [...releases ? [{ account: releases.number, paddle: null }] : [], entryOf(number, row)]);
      if (Object.values(own).some((value) => value !== undefined)) {
        await this.#send('PATCH', `/${number}`, own);
      }
    } catch (error) {
      const card = this.#created.get(row);
      if (card) this.#spares.push(card);
      throw error;
    }
    this.#noteNamed(row);
    if (address !== undefined) {
      await this.#send('PUT', `/${number}/address`, { address });
      this.#onAddress(number, address);
    }
    if (email !== undefined) await this.#send('PUT', `/${number}/email`, { email, replaces: null });
    return { words: texts.account.saved };
  }

  /** @param {GuestRow} row */
  async #cardFor(row) {
    const card = this.#created.get(row) ?? this.#spares.pop()
      ?? (await this.#create({ count: 1, limit: 0 }))[0];
    this.#created.set(row, card);
    return card;
  }

  /** @param {GuestRow} row */
  #noteNamed(row) {
    const card = this.#created.get(row);
    this.#waiting.delete(row.account);
    if (card) this.cards.push({ ...card, ...this.#hasPaddles && { paddle: null }, ...row.fields });
  }
}

/**
 * @param {number} account
 * @param {GuestRow} row
 * @returns {Api.GuestChange}
 */
function entryOf(account, { fields: { paddle, limit, table, party_size: size, coming } }) {
  return { account, paddle, limit, table, party_size: size, coming };
}
