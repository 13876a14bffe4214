// The clerk's console: keys typed ahead, stale acts and slips.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import { checkChain } from '../../../frontend/static/state/proof_chain.js';
import { scenarios } from '../harness/scenarios.mjs';
import { ACTS, launchHouse, LiveRoom } from '../houses/live_room.mjs';

const { browser, server } = scenarios({ launch: launchHouse });

// run() begins with the first of three lots on the block.
function atConsole(name, run, first = {}) {
  test(name, async (t) => {
    const room = await LiveRoom.open(t, browser(), server(),
      [{ name: 'Clock', ...first }, { name: 'Vase' }, { name: 'Rug' }]);
    const ann = await room.operator.invite('Ann', null);
    const clerk = await room.console();
    await clerk.type('n');
    const bid = (fields) => ann.request('POST', `/api/auctions/${room.ids[0]}/bid`, fields);
    await run({ room, clerk, bid, ann: `#${ann.number}` });
    room.expectNoProblems();
  });
}

atConsole('keys typed ahead run in their order, across lots', async ({ room, clerk }) => {
  const rita = await room.seat('Rita', 'S12');
  await clerk.typeAhead('  150\nwss12\nn+  h -');
  await room.expectLot(0, 'FINAL', 150, rita);
  await room.expectLot(1, 'ON_BLOCK', 130, '#room');
  await clerk.expect('ask', '£140');
  await clerk.expect('halt', '');
});

atConsole('a stale bid of the room never rises, and the keys after it wait',
  async ({ room, clerk, bid, ann }) => {
    await clerk.typeAhead('  w', () => bid({ amount: 100 }));
    await clerk.expect('halt',
      /“Room bid” was not entered.*Online.*£100.*Waiting: Room bid, Warning\s+R\s+The room has/s);
    await room.expectLot(0, 'ON_BLOCK', 100, ann);
    await clerk.type('r');
    await room.expectLot(0, 'ON_BLOCK', 100, '#room');
    await clerk.type('\n');
    await room.expectLot(0, 'ON_BLOCK', 110, '#room');
    await clerk.expect('call', 'Fair warning');
  });

atConsole('a key in the instant of a new bid is meant for the state before it',
  async ({ room, clerk, bid, ann }) => {
    await clerk.part('ask').evaluate((node) => new MutationObserver(() => node.dispatchEvent(
      new KeyboardEvent('keydown', { key: ' ', bubbles: true }),
    )).observe(node, { childList: true }));
    await bid({ amount: 100 });
    await clerk.expect('halt', /“Room bid” was not entered/);
    await room.expectLot(0, 'ON_BLOCK', 100, ann);
  });

atConsole('the paddle after a stale hammer does not become a bid',
  async ({ room, clerk, bid, ann }) => {
    await clerk.type(' ');
    await clerk.typeAhead('s1', () => bid({ amount: 110 }));
    await clerk.type('30\n');
    await clerk.expect('halt', /“Sold” was not entered.*£110.*Waiting: Paddle 130/s);
    await clerk.type('\n');
    await clerk.expect('halt', /not sold/);
    await room.expectLot(0, 'ON_BLOCK', 110, ann);
  });

atConsole('the answer of a maximum stops the keys, and a jump does not expose it',
  async ({ room, clerk, bid, ann }) => {
    await bid({ max_amount: 777 });
    await clerk.expect('leader', /^Absentee/);
    await clerk.typeAhead(' s\n');
    await clerk.expect('halt', /changed while you typed.*£120.*Waiting: Sold/s);
    await clerk.type('\x1b1300\n');
    await clerk.expect('halt', /Really £1,300\? The ask is only £130/);
    await room.expectLot(0, 'ON_BLOCK', 120, ann);
    assert.doesNotMatch(await clerk.part('console').innerText(), /777/);
    await clerk.type('\n');
    await room.expectLot(0, 'ON_BLOCK', 1300, '#room');
  });

atConsole('an act whose answer is lost counts once, and another console makes one stale',
  async ({ room, clerk }) => {
    await clerk.page.route(ACTS, (route) => route.abort(), { times: 2 });
    await clerk.type(' ');
    await clerk.expect('halt', /^Not entered/);
    await clerk.page.route(ACTS, (route) => route.fetch().then(() => route.abort()), { times: 2 });
    await clerk.type('\nw');
    await clerk.expect('halt', /answered late, and the act counts.*Waiting: /s);
    await clerk.type('\x1b');
    await clerk.expect('halt', '');
    await room.expectLot(0, 'ON_BLOCK', 100, '#room');
    await clerk.typeAhead(' ', () => room.act(0, 'floor', { amount: 110 }));
    await clerk.expect('halt', /not entered.*In the room, £110/);
    await room.expectLot(0, 'ON_BLOCK', 110, '#room');
  });

atConsole('a wrong key says why, and changes nothing', async ({ room, clerk }) => {
  const before = await room.lot(0);
  for (const [keys, words] of [
    ['s', /Nobody has bid/], ['r', /No online bid/], ['n', /still on the block/],
    ['u', /nothing left to undo/], ['50\n', /below the ask of £100/], ['1..2\n', /digits/],
    ['o1\n', /not sold/], ['a9000\n', /Really/],
  ]) {
    await clerk.type(keys);
    await clerk.expect('halt', words);
  }
  await clerk.type('\x1b12s');
  await clerk.expect('entry', /First finish the field/);
  assert.deepEqual(await room.lot(0), before);
});

atConsole('bids, a pass, a hammer and a paddle are undone', async ({ room, clerk }) => {
  const [, sam] = [await room.seat('Rita', '201'), await room.seat('Sam', '210')];
  await clerk.type('a80\n   upus201');
  await clerk.expect('entry', /Rita/);
  await clerk.type('\n');
  await clerk.expect('guide', /^Sold to Rita/);
  await clerk.type('uu');
  await room.expectLot(0, 'ON_BLOCK', 90, '#room');
  await clerk.typeAhead('s999\nn');
  await clerk.expect('halt', /Nobody has the paddle 999.*Waiting: Next lot/s);
  await clerk.type('201\n');
  await clerk.type('s210\n');
  await clerk.page.reload();
  await clerk.expect('guide', /^Sold to Sam/);
  await clerk.type('n');
  await room.expectLot(0, 'FINAL', 90, sam);
});

atConsole('another paddle than the online winner’s needs a Y',
  async ({ room, clerk, bid, ann }) => {
    const rita = await room.seat('Rita', '501');
    await bid({ amount: 100 });
    await clerk.expect('leader', /^Online/);
    await clerk.type('s501\n');
    await clerk.type('\nn');
    await clerk.expect('halt', /from Ann.*not from paddle 501.*Waiting: Paddle 501, Next lot/s);
    await room.expectLot(0, 'KNOCKED_DOWN', 100, ann);
    await clerk.type('u');
    await clerk.expect('halt', 'Not entered: Paddle 501, Next lot');
    await clerk.type('rs501\nn');
    await room.expectLot(0, 'FINAL', 100, rita);
  });

atConsole('the online winner’s own paddle needs no answer, and Y keeps that winner',
  async ({ room, clerk, bid, ann }) => {
    await bid({ amount: 100 });
    await clerk.expect('leader', /^Online/);
    await clerk.type(`s${ann}\n`);
    await clerk.expect('halt', '');
    await clerk.type('999\n');
    await clerk.type('ny');
    await room.expectLot(0, 'FINAL', 100, ann);
  });

atConsole('a bid after a forgotten N does not replace the winner', async ({ room, clerk }) => {
  const [rita] = [await room.seat('Rita', '601'), await room.seat('Sam', '650')];
  await clerk.type(' s601\n');
  await clerk.type('650\n');
  await clerk.type('\n');
  await clerk.expect('halt', /sold to Rita.*Give it to “650” instead\?/);
  await clerk.type('\x1bn150\n');
  await room.expectLot(0, 'FINAL', 100, rita);
  await room.expectLot(1, 'ON_BLOCK', 150, '#room');
});

atConsole('the letters of a name are not keys', async ({ room, clerk }) => {
  const [rita, nadia] = [await room.seat('Rita', '701'), await room.seat('Nadia', '702')];
  await clerk.type(' s701\n');
  await clerk.typeAtOnce('Nad');
  await clerk.type('ia\n');
  await clerk.expect('halt', /Give it to “Nadia” instead/);
  await room.expectLot(0, 'KNOCKED_DOWN', 100, rita);
  await clerk.type('y');
  await clerk.type('n');
  await room.expectLot(0, 'FINAL', 100, nadia);
});

atConsole('a second question does not hide the keys that were dropped',
  async ({ clerk, bid }) => {
    await clerk.typeAhead(' w', () => bid({ amount: 100 }));
    await clerk.type('9000\n');
    await clerk.expect('halt', /Really £9,000.*Not entered: Warning.*Waiting: Room bid 9000/s);
  });

atConsole('a sale below the reserve or above a limit needs a yes', async ({ room, clerk }) => {
  const rita = await room.seat('Rita', '301', 50);
  await clerk.type(' s301\n');
  await clerk.expect('halt', /£100 is below the reserve/);
  await room.expectLot(0, 'ON_BLOCK', 100, '#room');
  await clerk.type('\n');
  await clerk.expect('halt', /above the buyer’s limit/);
  await clerk.type('\n');
  await clerk.type('n');
  await room.expectLot(0, 'FINAL', 100, rita);
  await clerk.expect('name', 'Vase');
}, { reserve: 500 });

atConsole('the bids on a wrong lot can be undone after it was put off', async ({ room, clerk }) => {
  await clerk.type('  lg1\n');
  await clerk.expect('console', /Asking\s+£120/);
  await clerk.type('uuu');
  await clerk.expect('halt', /nothing left to undo/);
  assert.equal((await room.lot(0)).highest_bidder, '');
});

atConsole('lots are put off, named later and passed out', async ({ room, clerk }) => {
  const [rita, sam] = [await room.seat('Rita', '401'), await room.seat('Sam', '402')];
  await clerk.type('ln s\x1bg1\n');
  await clerk.expect('console', /Waiting for a paddle\s+Lot 2: Vase/);
  await clerk.type('g2\n401\n');
  await clerk.expect('halt', /Lot 2: Vase goes to Rita.* for £100/);
  await clerk.type('\n');
  await room.expectLot(1, 'FINAL', 100, rita);
  await clerk.type('  s401\no402\n');
  await clerk.expect('guide', /^Sold to Rita.*, Sam/);
  await clerk.type('npn');
  await clerk.expect('guide', 'All live lots have been called.');
  await room.expectLot(0, 'FINAL', 110, rita);
  room.ids.push(...(await room.lot(0)).live.passed_out);
  await room.expectLot(3, 'FINAL', 110, sam);
  for (const id of room.ids) {
    const proof = await fetch(`${server().gatewayUrl}/api/auctions/${id}/proof`);
    assert.equal((await checkChain(await proof.text())).auctionId, id);
  }
});
