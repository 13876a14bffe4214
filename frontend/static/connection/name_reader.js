// Reads the names of accounts that the page shows, many at once.

import { NAMES_A_REQUEST, NAMES_DELAY_MS, NAMES_RETRY_MS } from '../limits.js';
import {
  forgetAccountNames, onMissingName, setAccountName, takeMissingNames,
} from '../state/account_names.js';
import { audience, pathFor } from '../state/audience.js';
import { onceReconnected } from './reconnects.js';
import { assertRequestError, read } from './requests.js';

export class NameReader {
  #identity;
  #onNames;
  #account = null; // of the user
  #timer = null;

  // onNames() is called when names have arrived.
  constructor(identity, onNames) {
    this.#identity = identity;
    this.#onNames = onNames;
    onMissingName(() => this.#readIn(NAMES_DELAY_MS));
    identity.listen(() => this.#followAccount());
    this.#followAccount();
  }

  // The next frame asks again for the names that it needs.
  #followAccount() {
    const { account } = this.#identity;
    if (account?.number !== this.#account?.number) forgetAccountNames();
    if (account !== null) setAccountName(account.number, account.name);
    this.#account = account;
  }

  #readIn(milliseconds) {
    this.#timer ??= setTimeout(async () => {
      const failed = !await this.#readAll();
      this.#timer = null;
      if (failed) this.#readIn(NAMES_RETRY_MS);
    }, milliseconds);
  }

  // Returns false after an error.
  async #readAll() {
    while (this.#account !== null) {
      const numbers = takeMissingNames(NAMES_A_REQUEST);
      if (numbers.length === 0) break;
      try {
        const readers = audience();
        const { accounts } = await read(pathFor(`api/accounts?numbers=${numbers.join(',')}`));
        for (const number of numbers) setAccountName(number, '', readers);
        for (const { number, name } of accounts) setAccountName(number, name, readers);
        this.#onNames();
      } catch (error) {
        assertRequestError(error);
        onceReconnected(this.#onNames); // the page then asks again for the names that it shows
        return false;
      }
    }
    return true;
  }
}
