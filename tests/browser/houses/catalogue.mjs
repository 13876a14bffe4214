// Fills a running server with the lots of evaluation/catalogue/ through its API.

import { readFile } from 'node:fs/promises';
import { setTimeout as pause } from 'node:timers/promises';

const FOLDER = new URL('../../../evaluation/catalogue/', import.meta.url);
const PARALLEL_REQUESTS = 8;
const TOO_MANY_REQUESTS = 429;
const ATTEMPTS = 20;

// url: a gateway or a dashboard. Options:
//   count     the number of lots; the catalogue repeats if it has fewer
//   pictured  only lots with pictures
//   language  'en' or 'de', for titles, descriptions and categories
//   token     an operator's credential, for servers with accounts; each bidder gets a new account
// Returns { ids, pictures }. pictures is false if the server has no POST /api/images; then the lots
// have neither pictures nor categories.
export async function fillCatalogue(url, {
  count, pictured = false, language = 'en', token = '',
} = {}) {
  const lots = await readLots({ pictured });
  const server = new Server(url, token);
  const images = await uploadImages(server, lots);
  const accounts = token === '' ? new Map() : await createAccounts(server, lots);
  const ids = new Array(count ?? lots.length);
  let next = 0;
  async function work() {
    while (next < ids.length) {
      const position = next;
      next += 1;
      const lot = lots[position % lots.length];
      ids[position] = await createLot(server, lot, language, images, accounts);
    }
  }
  await Promise.all(Array.from({ length: PARALLEL_REQUESTS }, work));
  return { ids, pictures: images !== null };
}

// Uploads the pictures of the first lots that have some, and returns the fields of these lots.
export async function picturedLots(url, token, count) {
  const lots = (await readLots({ pictured: true })).slice(0, count);
  const uploaded = await uploadImages(new Server(url, token), lots);
  return lots.map(({ name, description, category, starting_bid: start, images }) => ({
    name, description, category, starting_bid: start, images: images.map((one) => uploaded.get(one)),
  }));
}

async function readLots({ pictured }) {
  return JSON.parse(await readFile(new URL('lots.json', FOLDER), 'utf8'))
    .filter(({ images }) => !pictured || images !== undefined);
}

// Returns the hashes by the picture's name, or null if the server takes no pictures.
async function uploadImages(server, lots) {
  if (!await server.takesImages()) return null;
  const images = new Map();
  for (const name of new Set(lots.flatMap((lot) => lot.images ?? []))) {
    images.set(name, {
      large: await server.uploadImage(await readFile(new URL(`${name}.webp`, FOLDER))),
      small: await server.uploadImage(await readFile(new URL(`${name}-480.webp`, FOLDER))),
    });
  }
  return images;
}

// Returns the accounts by the bidder's name, in the form that bids take: #42.
async function createAccounts(server, lots) {
  const names = [...new Set(lots.flatMap((lot) => lot.bids.map(([bidder]) => bidder)))];
  const { accounts } = await server.post('/api/accounts', { count: names.length });
  for (const [i, { number }] of accounts.entries()) {
    await server.patch(`/api/accounts/${number}`, { name: names[i] });
  }
  return new Map(names.map((name, i) => [name, `#${accounts[i].number}`]));
}

async function createLot(server, lot, language, images, accounts) {
  const { german, bids, images: names = [], category, ...fields } = lot;
  const english = { name: lot.name, description: lot.description, category };
  const texts = { ...(language === 'de' ? german : english) };
  if (images === null) delete texts.category;
  else if (names.length > 0) fields.images = names.map((name) => images.get(name));
  const { auction } = await server.post('/api/auctions', { ...fields, ...texts });
  if (bids.length === 0) return auction.id;
  const answer = await server.post(`/api/auctions/${auction.id}/bids/bulk`, {
    bids: bids.map(([name, amount]) => ({ bidder: accounts.get(name) ?? name, amount })),
  });
  const refused = answer.results.find(({ error }) => error !== undefined);
  if (refused) throw new Error(`a bid for "${lot.name}" was refused: ${JSON.stringify(refused)}`);
  return auction.id;
}

class Server {
  #url;
  #headers;

  constructor(url, token) {
    this.#url = url.replace(/\/+$/, '');
    this.#headers = token === '' ? {} : { Authorization: `Bearer ${token}` };
  }

  // An empty picture is refused with 400 or 415 by a server that has the route.
  async takesImages() {
    const response = await this.#send('POST', '/api/images', 'image/webp', '');
    return response.status !== 404 && response.status !== 405;
  }

  async uploadImage(bytes) {
    return (await this.#answer('POST', '/api/images', 'image/webp', bytes)).hash;
  }

  post(path, fields) {
    return this.#answer('POST', path, 'application/json', JSON.stringify(fields));
  }

  patch(path, fields) {
    return this.#answer('PATCH', path, 'application/json', JSON.stringify(fields));
  }

  async #answer(method, path, type, body) {
    const response = await this.#send(method, path, type, body);
    const text = await response.text();
    if (!response.ok) throw new Error(`${method} ${path}: ${response.status} ${text}`);
    return JSON.parse(text);
  }

  // Servers with accounts limit the requests of each second.
  async #send(method, path, type, body) {
    for (let attempt = 1; ; attempt += 1) {
      const response = await fetch(this.#url + path, {
        method, headers: { ...this.#headers, 'Content-Type': type }, body,
      });
      if (response.status !== TOO_MANY_REQUESTS || attempt === ATTEMPTS) return response;
      await pause(1_000 * Number(response.headers.get('Retry-After')));
    }
  }
}
