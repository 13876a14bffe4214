// An account that uses the API without a browser.

import assert from 'node:assert/strict';

import { eventually } from '../harness/expect.mjs';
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

  // For the staff: an act of the live console, on the lot as it is now.
  async act(auctionId, act, fields = {}) {
    const path = `/api/auctions/${auctionId}`;
    const { sequence } = (await this.request('GET', path)).auction.live;
    await this.request('POST', `${path}/live`, { act, sequence, ...fields });
  }

  // Agrees to charges up to an amount in a sale, and saves a card at the fake of Stripe.
  async saveCard(stripe, saleId, upTo, number) {
    await this.request('PUT', `/api/sales/${saleId}/card_consent`, { up_to: upTo });
    stripe.saveCard((await this.request('POST', '/api/me/card', {})).url, number);
    await eventually(async () => assert.ok((await this.request('POST', '/api/me/card/check', {})).card));
  }

  #send(method, path, body) {
    const headers = this.#cookie === undefined ? {} : { Cookie: this.#cookie };
    return send(method, this.#gavel.gatewayUrl + path, body, headers);
  }
}
