// The page and a running server find, sort and accept the same lots, and name the same winners.

import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { test } from 'node:test';

import '../harness/texts.mjs';
import { SALE_TERMS_BYTES } from '../../../frontend/static/limits.js';
import { textProblem } from '../../../frontend/static/parts/lot_entries.js';
import { countedBids, readAuction, winnerOf } from '../../../frontend/static/state/auction.js';
import { inOrder, matcher } from '../../../frontend/static/state/list_order.js';
import { LOT_FIELDS, NOTES, TEXT_FIELDS } from '../../../frontend/static/state/lot_fields.js';
import { EBAY_INCREMENTS, incrementAt } from '../../../frontend/static/state/rules.js';
import { nearestSteps } from '../../../frontend/static/state/steps.js';
import { eventually, expectCount, expectText } from '../harness/expect.mjs';
import { scenarios } from '../harness/scenarios.mjs';
import { Account } from '../houses/account.mjs';
import { GavelProcess } from '../servers/gavel_process.mjs';

const NUMBERS = [
  'Los 12/a', '12', '12A', '12.b', '12_b', '007', '#7', '1-2', '3,5', '-4', 'Ä1', 'ä1', 'Z',
  '9'.repeat(LOT_FIELDS.lot_number.length),
];

let operator;

const { scenario, server } = scenarios({
  launch: async () => {
    const gavel = await GavelProcess.launch({ environment: { RATE_LIMIT_BURST: '10000' } });
    operator = await Account.join(gavel, gavel.makeSignInLink(), 'Olga');
    return gavel;
  },
});

const get = (path) => operator.request('GET', `/api/${path}`);
const post = (path, body = {}) => operator.request('POST', `/api/${path}`, body);
const shown = (locator) => locator.filter({ visible: true });
const control = ({ page }, name) => shown(page.locator(`[name="${name}"]`));
const expectShown = ({ page }, text) => expectCount(shown(page.getByText(text)), 1);
const numbersOf = (lots) => lots.map((lot) => lot.lot_number);
const numbered = () => NUMBERS.map((number, i) => ({ lot_number: number, name: `Vase <${i}>` }));
const create = (fields) => operator.createAuction({ name: 'Vase', starting_bid: 10, ...fields });

async function lotsOf({ id }, q = '') {
  const { auctions } = await get(`auctions?sale_id=${id}&q=${encodeURIComponent(q)}`);
  return auctions.map((raw) => readAuction(raw));
}

async function saleWith(lots, fields = {}) {
  const { sale } = await post('sales', { name: 'Spring', currency: 'EUR', ...fields });
  for (const lot of lots) await create({ sale_id: sale.id, ...lot });
  return sale;
}

async function openAsOperator(dashboard, hash) {
  const [{ link }] = await operator.makeCards(1, null, 'operator');
  await dashboard.go(new URL(link).hash);
  await dashboard.join('Otto');
  await dashboard.go(hash);
}

// Waits until the form has the old name, and sends it with a new one.
async function rename(dashboard, from, to) {
  const name = control(dashboard, 'name');
  await eventually(async () => assert.equal(await name.inputValue(), from));
  await name.fill(to);
  await name.press('Enter');
}

test('the page names the same steps around a bid as the server', async () => {
  const table = [{ below: 20, step: 3 }, { below: 21, step: 4 }, { below: 50, step: 7 }, { step: 40 }];
  for (const increments of [2.5, 'ebay', table]) {
    for (const amount of [0.8, 0.81, 1.1, 3.3, 18.8, 19, 20.5, 21.8, 49.99, 56.8, 101, 2_600.3]) {
      const raw = await create({ starting_bid: 0.8, increments, bids_on_steps: true });
      const response = await fetch(`${server().dashboardUrl}api/auctions/${raw.id}/bid`,
        { method: 'POST', body: JSON.stringify({ bidder: 'ann', amount }) });
      const { step_below: below, step_above: above } = await response.json();
      assert.deepEqual(nearestSteps(readAuction(raw), amount, false),
        response.ok ? [] : [below, above], `${amount} with ${JSON.stringify(increments)}`);
    }
  }
});

test('a search in the page finds the lots that the server finds', async () => {
  const names = [
    'Straße', 'Tomás', 'ΟΔΟΣΤΡΩΜΑ', 'ﬁne ＷＩＮＥ', 'Tee\u00adkanne', 'İzmir', '한국',
    'two\nlines', '5 m²', "Children's", 'Søren Müller', 'Mueller', 'Ko\u0308ln', '“Red” 1–2',
  ];
  const sale = await saleWith([
    ...numbered(), ...[
      ...names.map((name) => ({ name })), ...TEXT_FIELDS.map((name) => ({ [name]: `in${name}` })),
    ].map((lot, i) => ({ ...lot, lot_number: `B${i}` })),
  ]);
  const lots = await lotsOf(sale);
  for (const q of [
    ...names, ...TEXT_FIELDS.map((name) => `IN${name}`), ...NUMBERS.filter((one) => one !== '#7'),
    'strasse', 'tomas', 'οδος', 'wine fine', 'teekanne', 'izmir', '하', 'm2', 'twolines', '7', 'a1',
    '012a', 'vase 12a', ' los  12/A ', 'vase missing', '#', '\u200b',
    'children’s', 'soren', 'soeren mueller', 'Müller', 'koeln', '"red" 1-2',
  ]) {
    assert.deepEqual(numbersOf(lots.filter(matcher(q))), numbersOf(await lotsOf(sale, q)), q);
  }
});

scenario('a category has the lots that the server finds, in any spelling', async (dashboard) => {
  const spellings = ['café bar', 'Café Bar', 'Café Bar', 'CAFE  BAR', 'Café', 'Maße', 'MASSE'];
  const { id } = await saleWith(spellings.map((category, i) => ({ category, name: `No. ${i}` })));
  for (const [category, choice] of [
    [' cafe bar ', /^Café Bar\s4$/], ['masse', /^(Maße|MASSE)\s2$/], ['ＣＡＦＥ', /^Café\s1$/],
  ]) {
    const query = `category=${encodeURIComponent(category)}`;
    const { auctions } = await get(`auctions?sale_id=${id}&${query}`);
    await dashboard.go(`#/sales/${id}?${query}`);
    await expectText(dashboard.page.locator('.card-name'), auctions.map((lot) => lot.name).join('\n'));
    await expectText(dashboard.page.locator('#show :checked + label'), choice);
  }
});

test('the page has the catalogue order of the server', async () => {
  const lots = await lotsOf(await saleWith(numbered()));
  assert.deepEqual(numbersOf(inOrder([...lots].reverse(), 'number')), numbersOf(lots));
});

test('the page refuses exactly the texts that the server refuses', async () => {
  const [lot] = await lotsOf(await saleWith([{}]));
  for (const name of [...TEXT_FIELDS, 'lot_number']) {
    const longest = `é${'x'.repeat(LOT_FIELDS[name].length - 2)}`;
    for (const text of [longest, `${longest}x`, `${longest}😀`, `${longest}xx`, '<a> "/" 😀']) {
      const isAccepted = await operator.request('PATCH', `/api/auctions/${lot.id}`,
        { [name]: text }).then(() => true, () => false);
      assert.equal(textProblem(name, text) === null, isAccepted, `${name}, ${text.length}`);
    }
  }
});

test('the page has the usual increments of the server', async () => {
  const borders = EBAY_INCREMENTS.slice(0, -1).flatMap(({ below }) => [below - 0.25, below]);
  for (const price of borders) {
    const { id } = await create({ starting_bid: price, increments: 'ebay' });
    const { min_next_bid: next } = await server().placeBid(id, 'ann', price);
    assert.equal((price + incrementAt(price, 'ebay')).toFixed(2), next.toFixed(2));
  }
});

test('the page names the winner that the settlement names', async () => {
  const act = (path, body) => (id) => post(`auctions/${id}/${path}`, body);
  const bid = (bidder, amount) => (id) => server().placeBid(id, bidder, amount);
  const correct = (fields) => act('corrections', { reason: 'other', ...fields });
  const bids = [bid('ann', 20), bid('bob', 30)];
  const closed = [...bids, act('close')];
  const award = correct({ kind: 'award', bidder: 'cy', price: 15, force: true });
  const voidResult = correct({ kind: 'void_result' });
  const offer = act('offer', { bidder: 'ann' });
  const courses = {
    open: bids,
    'without bids': [act('close')],
    closed,
    cancelled: [...bids, act('cancel')],
    awarded: [...closed, award],
    voided: [...closed, award, voidResult],
    'awarded again': [...closed, award, voidResult, award],
  };
  const cases = [{}, { increments: 1 }, { reserve: 100 }, { format: 'vickrey' }]
    .flatMap((rules) => Object.entries(courses).map((course) => [rules, ...course]));
  for (const rules of [{}, { increments: 1 }]) {
    cases.push([rules, 'offered', [...closed, offer]],
      [rules, 'passed on', [...closed, offer, act('offer/accept', { bidder: 'ann' })]]);
  }
  for (const [rules, name, steps] of cases) {
    const { id } = await server().createAuction({ name, starting_bid: 10, ...rules });
    for (const step of steps) await step(id);
    const { winners } = await get('settlement');
    const winner = winners.find(({ lots }) => lots.some((lot) => lot.auction_id === id));
    assert.equal(winnerOf(readAuction(await server().auction(id))), winner?.bidder ?? '',
      `${name}, ${JSON.stringify(rules)}`);
  }
});

test('a voided bid is not counted, and neither are the automatic answers to it', async () => {
  const bid = (bidder, amount) => ['bid', { bidder, amount }];
  const most = (bidder, amount) => ['bid', { bidder, max_amount: amount }];
  const voiding = (bidder, all = false) => (
    ['corrections', { kind: 'void_bid', reason: 'other', bidder, all }]);
  const four = [bid('ann', 10), bid('bob', 20), bid('ann', 30), bid('bob', 40)];
  const proxy = { proxy: true, increments: 1 };
  for (const [rules, steps, count] of [
    [{}, [...four, voiding('bob')], 3],
    [{}, [...four, voiding('ann')], 3],
    [{}, [...four, voiding('bob', true)], 2],
    [{}, [...four, voiding('bob'), voiding('bob'), bid('cy', 50)], 3],
    [{ increments: 1 }, [bid('ann', 10), voiding('ann')], 0],
    [proxy, [most('ann', 100), bid('bob', 50), voiding('bob')], 1],
    [proxy, [most('ann', 100), bid('bob', 50), voiding('ann')], 1],
    [proxy, [most('ann', 100), most('ann', 200), voiding('ann')], 1],
  ]) {
    const { id } = await server().createAuction({ name: 'Jug', starting_bid: 5, ...rules });
    for (const [path, body] of steps) await post(`auctions/${id}/${path}`, body);
    assert.equal(countedBids(readAuction(await server().auction(id))), count, JSON.stringify(steps));
  }
});

scenario('the HTML of each kind of lot has the price of the dashboard', async (dashboard) => {
  const bid = (bidder, amount) => ['bid', { bidder, amount }];
  const correct = (fields) => ['corrections', { reason: 'other', ...fields }];
  const bids = [bid('ann', 20), bid('bob', 30)];
  const closed = [...bids, ['close']];
  const dutch = { format: 'dutch', dutch: { floor: 4, step: 6, interval_seconds: 1 } };
  const { id: saleId } = await saleWith([]);
  await post(`sales/${saleId}/open`);
  const kinds = {
    'without bids': [{}, [], 'Starting bid $10.00'],
    falling: [dutch, [], 'Price now $4.00'],
    open: [{}, bids, 'Highest bid $30.00'],
    sealed: [{ format: 'vickrey' }, bids, 'Lowest bid $10.00'],
    'second price': [{ format: 'vickrey' }, closed, 'Sold for $20.00'],
    sold: [{}, closed, 'Sold for $30.00'],
    'below the reserve': [{ reserve: 100 }, closed, 'Highest bid $30.00 · Not sold'],
    cancelled: [{}, [...bids, ['cancel']], 'Highest bid $30.00 · Withdrawn'],
    'voided bid': [{}, [bids[0], correct({ kind: 'void_bid', bidder: 'ann' })],
      'Starting bid $10.00'],
    'voided result': [{}, [...closed, correct({ kind: 'void_result' })], 'Not sold $30.00'],
    awarded: [{}, [...closed, correct({ kind: 'award', bidder: 'cy', price: 15, force: true })],
      'Sold for $15.00'],
    'passed on': [{}, [...closed, ['offer', { bidder: 'ann' }], ['offer/accept', { bidder: 'ann' }]],
      'Sold for $20.00'],
    'six chairs': [{ sale_id: saleId, units: 6, live: true },
      [correct({ kind: 'award', bidder: 'cy', price: 100 })], 'Sold for 6 × €100 = €600'],
  };
  for (const [name, [rules, steps, line]] of Object.entries(kinds)) {
    const seller = rules.sale_id === undefined ? server() : operator;
    const { id } = await seller.createAuction({ name, starting_bid: 10, ...rules });
    for (const [path, body] of steps) await post(`auctions/${id}/${path}`, body);
    await dashboard.go(`#/auctions/${id}`);
    await expectText(dashboard.page.locator('.lot-title'), name);
    await eventually(async () => {
      const html = await (await fetch(dashboard.page.url())).text();
      assert.equal(/"og:description" content="([^"]*)"/.exec(html)[1], line);
      const label = await dashboard.sale.locator('.price-box .label').textContent();
      const units = await dashboard.page.locator('.lot-note', { hasText: '×' }).count();
      assert.ok(line.replace(/\d+ × /, '').startsWith(
        `${label} ${await dashboard.price.textContent()}`), `${name}: ${label}`);
      assert.equal(units, Number(line.includes('×')), name);
    });
  }
});

scenario('the preview of a lot with a WebP picture is a JPEG', async (dashboard) => {
  const file = await readFile(new URL('../../../evaluation/catalogue/desk-lamp.webp', import.meta.url));
  const upload = await fetch(`${server().dashboardUrl}api/images`, { method: 'POST', body: file });
  const { hash, width, height } = await upload.json();
  const { id } = await create({ images: [{ large: hash, small: hash }] });
  const html = await (await fetch(`${server().dashboardUrl}lots/${id}`)).text();
  const { pathname, search } = new URL(/"og:image" content="([^"]*)"/.exec(html)[1]);
  const picture = await dashboard.page.evaluate(async (path) => {
    const blob = await (await fetch(path)).blob();
    const bitmap = await createImageBitmap(blob);
    const start = [...new Uint8Array(await blob.slice(0, 2).arrayBuffer())];
    return { type: blob.type, start, side: Math.max(bitmap.width, bitmap.height) };
  }, pathname + search);
  assert.deepEqual(picture,
    { type: 'image/jpeg', start: [0xff, 0xd8], side: Math.min(1_200, Math.max(width, height)) });
});

scenario('the list of a small sale finds a word of the description', async (dashboard) => {
  const sale = await saleWith([{ name: 'Jug', description: 'Stoneware' }, { name: 'Rug' }]);
  await dashboard.go(`#/sales/${sale.id}`);
  await expectShown(dashboard, /^Rug$/);
  await dashboard.page.getByLabel('Search lots').fill('stoneware');
  await expectCount(shown(dashboard.page.getByText(/^Rug$/)), 0);
  await expectShown(dashboard, /^Jug$/);
});

scenario('the form edits a lot with the longest texts and any number', async (dashboard) => {
  const longest = TEXT_FIELDS.map((name) => [name, name.padEnd(LOT_FIELDS[name].length, '.')]);
  const sale = await saleWith([{
    ...Object.fromEntries(longest), lot_number: 'Los 12/a', hammer_tax_percent: 0.125,
  }]);
  const [lot] = await lotsOf(sale);
  await openAsOperator(dashboard, `#/sell?edit=${lot.id}`);
  await rename(dashboard, lot.name, 'Jug');
  await eventually(async () => assert.deepEqual(await lotsOf(sale), [{ ...lot, name: 'Jug' }]));
  for (const name of NOTES) await expectShown(dashboard, lot[name]);
});

scenario('the form edits a sale with the longest terms', async (dashboard) => {
  const { id } = await saleWith([], { terms: 'x'.repeat(SALE_TERMS_BYTES) });
  await openAsOperator(dashboard, `#/operators/sales/${id}/edit`);
  await rename(dashboard, 'Spring', 'Autumn');
  await eventually(async () => assert.equal((await get(`sales/${id}`)).sale.name, 'Autumn'));
});

scenario('the form adds a lot to a sale that extends by a part of a minute', async (dashboard) => {
  const sale = await saleWith([], {
    closes_at: Date.now() / 1_000 + 86_400,
    defaults: { soft_close: { window_seconds: 100, extension_seconds: 100 } },
  });
  await openAsOperator(dashboard, `#/sell?sale=${sale.id}`);
  const choice = control(dashboard, 'sale');
  await eventually(async () => assert.equal(await choice.inputValue(), sale.id));
  await control(dashboard, 'starting_bid').fill('10');
  await rename(dashboard, '', 'Jug');
  await eventually(async () => (
    assert.equal((await lotsOf(sale))[0].rules.soft_close.extension_seconds, 100)));
});

scenario('the desk and the labels find a lot by any number', async (dashboard) => {
  const { id } = await saleWith(numbered());
  await openAsOperator(dashboard, `#/operators/desk?sale=${id}`);
  for (const { lot_number: number, name } of numbered()) {
    await control(dashboard, 'lot').fill(number);
    await expectShown(dashboard, name);
  }
  await dashboard.go(`#/operators/labels?sale=${id}`);
  for (const { lot_number: number, name } of numbered()) {
    await control(dashboard, 'lots').fill(number);
    await control(dashboard, 'lots').press('Enter');
    await expectShown(dashboard, name);
  }
});

scenario('the import of an export keeps any lot number', async (dashboard) => {
  const { page } = dashboard;
  const { id } = await saleWith(numbered());
  await openAsOperator(dashboard, `#/operators/sales/${id}/lots`);
  const [download] = await Promise.all(
    [page.waitForEvent('download'), shown(page.getByRole('button', { name: /export/i })).click()]);
  await dashboard.go(`#/sell/import?sale=${id}`);
  await control(dashboard, 'cells').fill(await readFile(await download.path(), 'utf8'));
  await expectShown(dashboard, `Unchanged: ${NUMBERS.length}`);
});

scenario('a name that the server does not know fails a scenario', async (dashboard) => {
  await dashboard.page.evaluate(() => {
    fetch('api/auctions?limt=1');
    const stream = new EventSource('api/updates/stream?laen=1');
    stream.onopen = () => stream.close();
  });
  await eventually(() => {
    assert.match(dashboard.problems.join('\n'), /limt is not a known query parameter/);
    assert.match(dashboard.problems.join('\n'), /laen is ignored: use lean/);
  });
  dashboard.problems = [];
});
