// An account that uses the API without a browser.

import { send } from '../servers/gavel_process.mjs';

export class Account {
  #gavel;
  #cookie;
  number;

  // link: a sign-in link.
  static async join(gavel, link, name) {
    const account = new Account();
    account.#gavel = gavel;
    const response = await account.#send('POST', '/api/sign_in', { link, name });
    account.#cookie = response.headers.get('set-cookie').split(';')[0];
    account.number = (await response.json()).account.number;
    return account;
  }

  // Returns the JSON of the answer, and throws an error for a refusal.
  async request(method, path, body) {
    const response = await this.#send(method, path, body);
    return response.status === 204 ? {} : response.json();
  }

  // For operators. Returns accounts with their number and sign-in link.
  async makeCards(count, limit = 100, role = 'bidder') {
    return (await this.request('POST', '/api/accounts', { count, limit, role })).accounts;
  }

  // For operators. Returns another account that has joined with a card.
  async invite(name, limit, role) {
    const [{ link }] = await this.makeCards(1, limit, role);
    return Account.join(this.#gavel, link, name);
  }

  async createAuction(fields) {
    return (await this.request('POST', '/api/auctions', fields)).auction;
  }

  async placeBid(auctionId, amount) {
    return (await this.request('POST', `/api/auctions/${auctionId}/bid`, { amount })).auction;
  }

  #send(method, path, body) {
    const headers = this.#cookie === undefined ? {} : { Cookie: this.#cookie };
    return send(method, this.#gavel.gatewayUrl + path, body, headers);
  }
}
