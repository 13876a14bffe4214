// A house in the middle of its events, with data for every page. The catalogue of screens shows it.

import assert from 'node:assert/strict';

import { eventually } from '../harness/expect.mjs';
import { CARDS, startFakeStripe } from '../servers/fake_stripe.mjs';
import { MailServer } from '../servers/mail_server.mjs';
import { picturedLots } from './catalogue.mjs';
import { GalaRoom } from './gala_room.mjs';

export const SHORT_LOT = {
  soft_close: { window_seconds: 120, extension_seconds: 120, max_times: 3 },
  buy_now_price: 90, buy_now_policy: 'until_first_bid', duration_seconds: 100,
};
const DAY_SECONDS = 86_400;
const PICTURED_LOTS = 9;
// The fields of requests whose values appear on the pages as they were entered.
const TEXT_FIELDS = new Set(['name', 'description', 'category', 'donor', 'place', 'text', 'answer',
  'address', 'payment', 'terms', 'legal_notice', 'gift_receipt_text', 'email']);

const now = () => Math.ceil(Date.now() / 1_000);

// Returns the lots that show each kind of rule and of end. They are in no sale.
async function addKindsOfLots({ operator, post }, bidder) {
  const lots = {};
  for (const [kind, rules] of Object.entries({
    'all rules': {
      proxy: true, increments: 1, reserve: 500, duration_seconds: DAY_SECONDS, retractions: true,
      buy_now_price: 900, buy_now_policy: 'always',
      soft_close: { window_seconds: 120, extension_seconds: 120 },
    },
    expired: { duration_seconds: 1 },
    extended: SHORT_LOT,
    sealed: { format: 'sealed_first_price' },
    Vickrey: { format: 'vickrey' },
    scheduled: { opens_at: now() + DAY_SECONDS, duration_seconds: DAY_SECONDS },
    Dutch: {
      format: 'dutch', starting_bid: 90, dutch: { floor: 10, step: 1, interval_seconds: 3_600 },
    },
    cancelled: {},
    closed: {},
  })) {
    const name = `№ ${Object.keys(lots).length + 1}`;
    ({ auction: lots[kind] } = await post('auctions', { name, starting_bid: 5, ...rules }));
    if (!['expired', 'scheduled', 'Dutch'].includes(kind)) await bidder.placeBid(lots[kind].id, 10);
  }
  await post(`auctions/${lots.cancelled.id}/cancel`);
  for (const { id } of [lots.extended, lots.closed]) await post(`auctions/${id}/close`);
  await eventually(async () => assert.notEqual(
    (await operator.request('GET', `/api/auctions/${lots.expired.id}`)).auction.status, 'OPEN'));
  return lots;
}

async function describeHouse({ request, sale }, [cover, logo]) {
  await request('PUT', 'house', {
    name: 'Hill School', currency: 'EUR', address: '1 Mill Lane', tax_number: 'DE 123',
    iban: 'DE89370400440532013000', payment: 'Cash or card at the desk.',
    gift_receipt_text: 'Charity 4711.', legal_notice: 'Hill School Trust',
  });
  await request('PATCH', `sales/${sale.id}`, {
    name: 'Spring evening', place: 'The Great Hall', description: 'All of it pays for a library.',
    starts_at: now() + 3_600, closes_at: now() + 7_200, goal: 20_000,
    cover: cover.large, capacity: 120, guest_limit: 5_000, card_limit: 500, delivery: true,
    sponsors: [
      { name: 'Mill Bakery', logo: logo.small, url: 'https://bakery.example' },
      { name: 'The Harbour and Lighthouse Preservation Society' },
    ],
    seat_question: { text: 'Meal', choices: ['Fish', 'Beans'] },
    interval_seconds: 60, defaults: { proxy: true, increments: 5 },
    fees: { premium: [{ percent: 10 }], commission: [{ percent: 10 }] },
  });
}

// Ann has tickets, a gift and a saved card. She has won one lot, leads one below its reserve and is
// outbid on a third. Ben has won a consigned lot, which he wants by post. Cleo will collect two lots.
async function runEvening(house, pictured) {
  const { post, request, stripe, ann, ben, cleo, consignor } = house;
  const path = `sales/${house.sale.id}`;
  const add = async (fields) => (await post('auctions', { sale_id: house.sale.id, ...fields })).auction;
  const lots = [];
  for (const fields of pictured) lots.push(await add(fields));
  const [outbid, won, consigned] = [lots[0], lots[1], await add(
    { name: 'Quilt', starting_bid: 90, seller: `#${consignor.number}` })];
  const reserved = await add({
    name: 'A weekend in a cottage by the sea', starting_bid: 90, reserve: 5_000, value: 900,
    donor: 'Harbour Cottages',
  });
  await post(`${path}/items`, { name: 'A new library', levels: [250, 50], goal: 2_000 });
  await post(`${path}/items`, { name: 'Dinner', price: 50, value: 30, admits: true });
  await post(`${path}/items`, { name: 'Tombola', price: 2.5, stock: 100 });
  await post(`${path}/open`);

  for (const lot of [outbid, won, reserved]) await ann.placeBid(lot.id, lot.starting_bid + 10);
  for (const lot of [outbid, consigned, ...lots.slice(2, 6)]) {
    await ben.placeBid(lot.id, lot.starting_bid + 30);
  }
  const ofCleo = lots.slice(6, 8);
  for (const lot of ofCleo) await cleo.placeBid(lot.id, lot.starting_bid);
  for (const { id } of [won, consigned, ...ofCleo]) await post(`auctions/${id}/close`);
  await request('PUT', `${path}/invoices/${cleo.number}/delivery`, { method: 'collect' });
  await post(`${path}/items/1/orders`, { bidder: `#${ann.number}`, amount: 250 });
  await post(`${path}/items/2/orders`, { bidder: `#${ann.number}`, quantity: 2 });
  await ann.saveCard(stripe, house.sale.id, 5_000, CARDS.good);
  await request('PUT', `accounts/${ben.number}/address`, { address: '2 High Street' });
  await request('PUT', `${path}/invoices/${ben.number}/delivery`, { method: 'deliver' });
  return { outbid, won, reserved };
}

// Both parties have paid for their seats, and Rita's has arrived.
async function seatParties({ post, request, invite, sale }) {
  const path = `sales/${sale.id}`;
  const parties = [];
  for (const [name, companion, quantity, paddle] of [
    ['Rita Shah', 'Tom Reed', 8, '131'], ['Sam Nair', 'Priya Nair', 3, '104'],
  ]) {
    const { number: account } = await invite(name, 500);
    const { order } = await post(`${path}/items/2/orders`, { bidder: `#${account}`, quantity });
    await post(`${path}/invoices/${account}/payments`, { amount: 50 * quantity, method: 'cash' });
    await request('PATCH', `${path}/guests`, { guests: [{ account, paddle, table: '6' }] });
    await request('PATCH', `${path}/seats`,
      { seats: [{ id: `${order.id}-2`, name: companion, answer: 'Fish' }] });
    parties.push(account);
  }
  await post(`${path}/arrivals`, { account: parties[0] });
  return parties[1];
}

// One sale has a lot on the block, one is in its preview, and one has no lots yet.
async function addOtherSales({ post }, pictured) {
  const add = async (fields) => (await post('sales', { currency: 'EUR', ...fields })).sale;
  const live = await add({ name: 'Fine Furniture', defaults: { live: true, increments: 10 } });
  const { auction: chairs } = await post('auctions',
    { sale_id: live.id, name: 'Six dining chairs', starting_bid: 90, units: 6 });
  await post(`sales/${live.id}/open`);
  await post(`auctions/${chairs.id}/live`, { act: 'open' });
  const preview = await add({ name: 'Summer fair' });
  await post('auctions', { sale_id: preview.id, ...pictured.at(-1) });
  return { live, preview, empty: await add({ name: 'Harvest supper', place: 'The field' }), chairs };
}

/**
 * Returns a GalaRoom with its guests, lots and sales. `ownTexts` has the texts that the house has
 * entered, which no page translates.
 * @param {Parameters<typeof GalaRoom.open>} options as for GalaRoom.open()
 */
export async function openSampleHouse(...[t, browser, locale, environment = {}, options = {}]) {
  const [stripe, mails] = await Promise.all([startFakeStripe(), MailServer.launch()]);
  const house = await GalaRoom.open(t, browser, locale, {
    ...stripe.env, MAIL_URL: mails.url, RATE_LIMIT_BURST: '10000', ...environment,
  }, options).finally(() => t.after(() => Promise.all([stripe.close(), mails.close()])));
  const ownTexts = new Set(['Olga', 'Gala']);
  const request = (method, path, body = {}) => {
    JSON.stringify(body, (key, value) => {
      if (TEXT_FIELDS.has(key)) ownTexts.add(value);
      if (key === 'choices') for (const choice of value) ownTexts.add(choice);
      return value;
    });
    return house.operator.request(method, `/api/${path}`, body);
  };
  const invite = (name, limit) => {
    ownTexts.add(name);
    return house.operator.invite(name, limit);
  };
  Object.assign(house, {
    stripe, ownTexts, request, invite, post: (path, body) => request('POST', path, body),
    ann: await invite('Ann Underwood', 50_000),
    ben: await invite('Ben Stone', 50_000),
    cleo: await invite('Cleo Hart', 50_000),
    newcomer: await invite('Nina Park', 0),
    consignor: await invite('Henrietta Richardson', 100),
  });
  house.kinds = await addKindsOfLots(house, house.ann);
  const pictured = await picturedLots(
    house.server.gatewayUrl, (await house.post('tokens')).token, PICTURED_LOTS);
  await describeHouse(house, pictured.map(({ images }) => images[0]));
  house.lots = await runEvening(house, pictured);
  house.party = await seatParties(house);
  house.sales = await addOtherSales(house, pictured);
  return house;
}
