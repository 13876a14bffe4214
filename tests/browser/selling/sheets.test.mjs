// How the import reads spreadsheets, without a browser. SEED=n repeats or varies the random tests.

import assert from 'node:assert/strict';
import { readdir, readFile } from 'node:fs/promises';
import { test } from 'node:test';
import { zipSync } from 'fflate';

import '../harness/texts.mjs';
import { localTimeOf } from '../../../frontend/static/format/dates.js';
import { readCsv } from '../../../frontend/static/format/sheets/csv_lines.js';
import { readWorkbook } from '../../../frontend/static/format/sheets/workbook.js';
import {
  separatorsOf,
} from '../../../frontend/static/views/staff/import/files/dialect_question.js';
import { VENDOR, vendorFiles } from '../tools/vendor.mjs';
import { catalogueIn, hugeWorkbook, packed, workbookOf, workbookParts } from './sheets.mjs';

const SEED = Number(process.env.SEED ?? 1);
const lot = (name, start, fields = {}) => ({ name, starting_bid: start, ...fields });
const local = (utc) => localTimeOf(Date.parse(`${utc}Z`) / 1_000);

// The sheet gives these lots, and the page has no question.
function expectLots(sheet, expected, options) {
  const { lots, doubts, question } = catalogueIn(sheet, options);
  assert.deepEqual({ lots, doubts, question }, { lots: expected, doubts: [], question: null });
}

const problemsIn = (sheet, options) => (
  catalogueIn(sheet, options).lots.map(({ problems = '' }) => problems));

const readingsOf = (text) => separatorsOf(readCsv(text), catalogueIn(text).grid);
const separatorsIn = (text) => readingsOf(text).map(({ separator }) => separator);

// The sheet after the user has answered the question about its separator, if there is one.
const answered = (text, separator) => (
  readCsv(text, Infinity, separatorsIn(text).includes(separator) ? { separator } : {}));

function randomOf(seed) {
  let state = seed;
  const below = (count) => {
    state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0;
    return Math.floor((state / 2 ** 32) * count);
  };
  return { below, pick: (items) => items[below(items.length)] };
}

// ---- Columns ----------------------------------------------------------------------

test('a specific name beats a general one wherever it stands', () => {
  expectLots('Lot,Title,Starting bid\n7,Stool,25\n8,Easel,9',
    [lot('Stool', 25, { lot_number: '7' }), lot('Easel', 9, { lot_number: '8' })]);
  expectLots('Lot,Starting bid\nStool,25', [lot('Stool', 25)]);
  expectLots('Name,Item,Starting bid\nMill Farm,Cheese box,18', [lot('Cheese box', 18)]);
  expectLots('Title,Price,Starting bid\nBoat trip,240,70', [lot('Boat trip', 70)]);
  expectLots('STARTING_BID , price,  item   name\n70,240,Boat trip', [lot('Boat trip', 70)]);
  expectLots('Nr.;Titel;Mindestgebot\n4;Truhe;180', [lot('Truhe', 180, { lot_number: '4' })]);
});

test('ids that are too long for lot numbers are not used, and an artist joins the title', () => {
  expectLots('lot_id,artist,title,starting_bid\n'
    + '0b6f3c52-11aa-4c1e-9d20-5e7a00000001,Ida Voss,Untitled,200\n'
    + '0b6f3c52-11aa-4c1e-9d20-5e7a00000002,Paz Rey,A view by Paz Rey,450',
  [lot('Ida Voss: Untitled', 200), lot('A view by Paz Rey', 450)]);
});

test('a doubtful separator is a question', () => {
  const titled = 'Fair, 2031\nTitle|Price\nHarp|1,200.50';
  expectLots(answered(titled, '|'), [lot('Harp', 1200.5)]);
  assert.deepEqual(separatorsIn('Fair\nLot;Title\n1;Harp'), [';', ',']);
  assert.deepEqual(separatorsIn('Title;Text\nHarp;Old\nKite'), [';', ',']);
  assert.deepEqual(separatorsIn('Title\tText\nHarp\tOld\nKite\t'), []);
  assert.deepEqual(readingsOf('Harp;1,50\nKite;2,50'),
    [{ separator: ',', cells: ['Harp;1', '50'] }, { separator: ';', cells: ['Harp', '1,50'] }]);
  for (const text of ['Title;Price\nHarp;1,50', 'Title\nHarp; old', 'Harp\t1,50', 'sep=;\na;1,5']) {
    assert.deepEqual(separatorsIn(text), [], text);
  }
  expectLots('Title,Price,Details\nA,1,x; y\nB,2,z; w',
    [lot('A', 1, { description: 'x; y' }), lot('B', 2, { description: 'z; w' })]);
});

test('two plausible readings of a column are a question', () => {
  const asked = (text) => catalogueIn(text).doubts.map(({ field, choices }) => (
    [field, ...choices.map((choice) => choice.field && choice.column.name)]));
  assert.deepEqual(asked('Title,Start price,Opening bid\nHarp,5,6'),
    [['starting_bid', 'Start price', 'Opening bid']]);
  assert.deepEqual(asked('Title,Starting bid,Minimum bid\nHarp,5,60'),
    [['reserve', 'Minimum bid', null]]);
  assert.deepEqual(asked('Title,Price,Consignor\nHarp,5,C-17'), [['seller', 'Consignor', null]]);
});

test('the templates of other products need no assignment', () => {
  const all = {
    name: 'Loom', description: 'Ash', starting_bid: 20, lot_number: '3', estimate_low: 40,
    estimate_high: 60, value: 45, images: 'a.jpg', reserve: 30, increments: 2, category: 'Craft',
    donor: 'Mill Farm', buy_now_price: 90, closes_at: '2031-05-20T18:00',
  };
  // Each column has the value of this field; others have a value of their own.
  for (const [names, values] of [
    ['LotNum,Title,Description,LowEst,HighEst,StartPrice,ImageFile.1',
      'lot_number name description estimate_low estimate_high starting_bid images'],
    ['Lot Number,Lot Ext,Lot Title,Lot Description,Lo Est,Hi Est,Starting Bid',
      'lot_number  name description estimate_low estimate_high starting_bid'],
    ['Lot Number,Sale Order,Title,Description,Presale Estimate Min Each,Presale Estimate Max Each,'
      + 'Reserve Each,Start Bid Each,Seller Code,Image URL',
    'lot_number 1 name description estimate_low estimate_high reserve starting_bid S4 images'],
    ['LotNum,Lead,Description,StartBid,BidIncrement,Images,Category',
      'lot_number name description starting_bid increments images category'],
    ['TYPE,LOTNUMBER,DONOR,URL,TITLE_EN,DESCRIPTION_EN,VALUATION_EN,STARTBID,INCREMENT,COST,PRICE',
      'SILENT lot_number donor x.org name description value starting_bid increments 4 7'],
    ['Item Name,Item Number,Description,Start', 'name lot_number description starting_bid'],
    ['product_title,start_price,end_date,reserve_price,buy_now_price,bid_increment,images',
      'name starting_bid closes_at reserve buy_now_price increments images'],
    ['Item #,Item Name,Item Description,Value,Minimum Bid',
      'lot_number name description value starting_bid'],
    ['Lot Number,Lot Title,Lot Description,Starting Bid,Bid Increment,Buy Now Price',
      'lot_number name description starting_bid increments buy_now_price'],
  ]) {
    const fields = values.split(' ');
    expectLots(`${names}\n${fields.map((field) => all[field] ?? field)}`,
      [Object.fromEntries(Object.entries(all).filter(([field]) => fields.includes(field)))],
      { pictures: ['a.jpg'] });
  }
});

test('a lot number keeps its letter, and loses the point that a program gave to all', () => {
  const numbers = (text) => catalogueIn(text).lots.map(({ lot_number: number }) => number);
  assert.deepEqual(numbers('Lot no,Lot Ext,Title,Price\n5,B,Jug,1\n6C,,Cup,1'), ['5B', '6C']);
  assert.deepEqual(numbers('Lot,Title,Price\n1.0,Jug,1\n2.0,Cup,1'), ['1', '2']);
  assert.deepEqual(numbers('Lot,Title,Price\n1.0,Jug,1\n1.1,Cup,1'), ['1.0', '1.1']);
});

test('a known name is taken if the rest of its header adds nothing', () => {
  for (const names of [
    'Timestamp,Donor Names,Item Title,Item Starting Bid,Bid Increase',
    'Date,Name of the donor,Title of your item,Suggested starting bid amount,ItemBidIncrement',
    'Zeitstempel,Name des Spenders,Titel des Artikels,Gewünschter Startpreis,Gebotserhöhung',
    'Datum,Spendername,Artikeltitel,Artikelstartpreis,Erhöhungsschritt',
  ]) {
    expectLots(`${names}\n2031-02-01 09:15,Ida Voss,Harp,20,5`,
      [lot('Harp', 20, { donor: 'Ida Voss', increments: 5 })]);
  }
});

test('a known name within another header is a question', () => {
  const asked = (text) => catalogueIn(text).doubts.map(({ field, choices }) => (
    `${choices[0].column.name}: ${field}`));
  assert.deepEqual(asked('Title,What should the opening bid be?,Approximate value\nHarp,5,60'),
    ['What should the opening bid be?: starting_bid', 'Approximate value: value']);
  assert.deepEqual(asked('Name,Donation title,Start\nIda,Harp,5'), ['Donation title: name']);
  assert.deepEqual(asked('Title,Item price,Shop price\nHarp,5,9'), ['Item price: starting_bid']);
  assert.deepEqual(asked('Titel;Start;Kurzbeschreibung\nHarfe;5;Alt'),
    ['Kurzbeschreibung: description']);
  expectLots('Title,Start,Donor email,Table number,Internal description,Old starting bid\n'
    + 'Harp,5,ida@example.org,4,Cracked,9', [lot('Harp', 5)]);
});

test('a short first line hides no column', () => {
  const chosen = ['name', 'starting_bid', 'description'];
  const bench = lot('Bench', 120, { description: 'Larch' });
  for (const sign of '\t;,') {
    const text = 'Honey,10\nJam,4\nBench,120,Larch'.replaceAll(',', sign);
    expectLots(text, [lot('Honey', 10), lot('Jam', 4), bench], { chosen });
    assert.deepEqual(problemsIn(text, { chosen: chosen.slice(0, 2) }), ['', '', '']);
  }
  expectLots('Title\tStart\nBench\t120\tLarch', [bench], { chosen });
  // A comma without quotes still refuses its line.
  assert.deepEqual(
    problemsIn('Jam,4,Plum\nTea,3,Mint\nBench,120,Larch, oiled', { chosen }).map(Boolean),
    [false, false, true]);
  assert.deepEqual(problemsIn('Jam,4\nOrgan,2,400', { chosen: chosen.slice(0, 2) }).map(Boolean),
    [false, true]);
});

test('the starting bid of the form is for new lots that have none', () => {
  const starts = (text, start, present) => catalogueIn(text, { start }).plan(present).map(
    ({ state, fields, needsConsent }) => (
      state === 'new' ? `${fields.starting_bid}${needsConsent ? '?' : ''}` : state));
  const text = 'Lot,Title,Starting bid\n1,Harp,40\n2,Kite,\n3,Drum,0\n4,Jug,-\n5,Cup,soon';
  assert.deepEqual(starts(text, 5), ['40', '5', '5', '5', 'wrong']);
  assert.deepEqual(starts(text, null), ['40', 'wrong', 'wrong', 'wrong', 'wrong']);
  assert.deepEqual(starts('Los;Titel\nMusik;\n1;Total Recall\n;Summe', 5),
    ['skipped', '5', 'skipped']);
  assert.deepEqual(starts('Title\nHarp\nKite', 5), ['5', '5']);
  assert.deepEqual(starts('Title,Start\nHarp,40\nKite,0', 5), ['40', '5']);
  const harp = { id: '1', name: 'Harp', starting_bid: 40, current_bid: 40, status: 'OPEN' };
  for (const start of [5, null]) {
    assert.deepEqual(starts('Title\nHarp', start, [harp]), ['unchanged']);
  }
  const [{ fields }] = catalogueIn('Title,Start,Reserve,Increment\nHarp,,30,10%', { start: 50 })
    .plan();
  assert.deepEqual([fields.starting_bid, fields.reserve, fields.increments], [50, undefined, 5]);
});

test('the user ticks the lines with only a title that are lots', () => {
  const text = 'Lot,Title,Start\n,Music,\n1,Harp,40\n2,Drum,9\n,Kite,\n,Total,';
  assert.deepEqual(catalogueIn(text).tickings[0].choices.map(({ text: title }) => title),
    ['Music', 'Kite']);
  const states = (start) => catalogueIn(text, { start, answers: { ticked: { titles: ['Kite'] } } })
    .plan().map(({ state }) => state);
  assert.deepEqual(states(5), ['skipped', 'new', 'new', 'new', 'skipped']);
  assert.equal(states(null)[3], 'wrong', 'it needs a starting bid');
  expectLots('Title,Start\nHarp,40\nKite,\nDrum,',
    [lot('Harp', 40), { name: 'Kite' }, { name: 'Drum' }]);
});

test('a category on the first line of each group is a question', () => {
  const text = 'Category,Title,Start\nTin,Jug,5\n,Cup,6\nOak,Stool,7';
  assert.match(catalogueIn(text).question.words, /^“Category” is empty .* line 3, “Cup”/);
  expectLots(text, [lot('Jug', 5, { category: 'Tin' }), lot('Cup', 6, { category: 'Tin' }),
    lot('Stool', 7, { category: 'Oak' })], { answers: { fillsDown: true } });
});

// ---- Cells ------------------------------------------------------------------------

test('lots are read as people and spreadsheets write them', () => {
  const expected = [
    lot('Uhr', 1200.5, { closes_at: '2098-12-30T18:30', images: 'a.jpg b.jpg' }),
    lot('Vase', 80, { closes_at: '2098-12-31T20:00' }),
  ];
  for (const text of [
    'Titel;Startgebot;Endet;Bilder\nUhr;1.200,50;30.12.2098 18:30;a.jpg, b.jpg\n'
      + 'Vase;80,00;31.12.2098;',
    '\n;;;\nUnsere Auktion;;;\n\nTITEL;Startpreis (EUR)*;Ende;Fotos\n'
      + 'Uhr;€ 1 200,50;30. Dezember 2098 um 18.30 Uhr;a|b\n\nVase;80;31-Dec-2098;\n;;;\n',
    'Pictures\tTitle\tEnds\tStarting_bid\n"a.jpg\nb.jpg"\tUhr\t12/30/2098 6:30 PM\t1,200.50\n'
      + '\tVase\t12/31/2098\t€80',
    'name,price,end date,photos\nUhr,"1,200.50",72684.770833,a;b\nVase,80.00,72685,',
  ]) expectLots(text, expected, { currency: 'EUR', pictures: ['a.jpg', 'b.jpg'] });
});

test('an end is read from one column or two, with a zone, or without its day or year', () => {
  for (const [names, cells, end] of [
    ['Closing date', '2031-05-20 19:15', '2031-05-20T19:15'],
    ['End date,End time', '2031-05-20,19:15', '2031-05-20T19:15'],
    ['End time,End date', '7:15 PM,5/20/2031', '2031-05-20T19:15'],
    ['Ends', '19:15', '2030-06-08T19:15'],
    ['Ends', '2031-05-20 19:15:00+02:00', local('2031-05-20T17:15')],
    ['Ends', '1/20/2031 7:15 PM PST', local('2031-01-21T03:15')],
    ['Ends', '"Sept 20, 2031"', '2031-09-20T20:00'],
    ['Ends', '20-May', '2031-05-20T20:00'],
  ]) expectLots(`Title,Price,${names}\nOboe,8,${cells}`, [lot('Oboe', 8, { closes_at: end })]);
  assert.deepEqual(problemsIn('Title,Price,Ends\nOboe,8,soon'),
    ['Ends “soon”: Write it like 2031-03-14 21:30.']);
});

test('a reserve of 0, a dash or the starting bid is none', () => {
  expectLots('Title,Starting bid,Reserve\nA,9,0\nB,9,9\nC,9,-\nD,9,$0.00\nE,9,12',
    [...[...'ABCD'].map((name) => lot(name, 9)), lot('E', 9, { reserve: 12 })]);
});

test('pictures match by path, name or lot number, and a web address blocks no lot', () => {
  const pictures = (text, ...files) => catalogueIn(text, { pictures: files }).lots
    .map(({ images, problems, notes }) => problems ?? images ?? notes);
  assert.deepEqual(pictures('Title,Price,Image 1,Image 2\nA,5,front.jpg,BACK', 'back.jpg',
    'front.jpg'), ['front.jpg back.jpg']);
  assert.deepEqual(pictures('Lot,Title,Price\n1,A,5\n12,B,5', '12-2.jpg', '012.jpg', 'lot 1.png'),
    ['lot 1.png', '012.jpg 12-2.jpg']);
  const hats = 'Title,Price,Pictures\nA,5,felt/1.jpg\nB,5,straw\\1.jpg';
  assert.deepEqual(pictures(hats, 'all/straw/1.jpg', 'all/felt/1.jpg'),
    ['all/felt/1.jpg', 'all/straw/1.jpg']);
  for (const words of pictures(hats, '1.jpg')) assert.match(words, /several pictures have this/);
  assert.deepEqual(pictures('Title,Price,Image\nA,5,https://example.org/a.jpg'),
    ['A picture at a web address is left out. Download it, and choose the file.']);
});

// ---- No wrong lot in silence --------------------------------------------------------

test('a comma in an amount without quotes refuses its line', () => {
  assert.deepEqual(problemsIn('Title,Starting bid\nOrgan,$2,400\nBench,$30'), [
    'This line has 3 cells, but there are 2 columns. A cell with the separator in it needs '
      + 'quotation marks.', '']);
  assert.deepEqual(problemsIn('Title,Price,Description\nOrgan,2,400\nBench,30,Oak'), [
    'Price “2”: The next cell is 400. An amount with a comma needs quotation marks.', '']);
});

test('a blank before a quotation mark is a problem in its line', () => {
  const blank = 'A cell in this line has a space before its first quotation mark. '
    + 'Remove that space.';
  const text = 'Title, Price, Description\nMap, 4, "Old"';
  assert.deepEqual(problemsIn(`${text}\nKite, 6,"Red, new"\nDrum, 7, "Tom" drum`), [blank, '', '']);
  assert.ok(problemsIn('Title,Price\nMap,4\n "Kite, red",6')[1].startsWith(blank));
  expectLots(readCsv(text, Infinity, { isLiteral: true }),
    [lot('Map', 4, { description: '"Old"' })]);
});

test('a letter and its accent are one character, however the file stores them', () => {
  const rows = [['Title', 'Price'], ['Cafe\u0301', 4]];
  expectLots(rows.join('\n'), [lot('Caf\u00e9', 4)]);
  expectLots(readWorkbook(workbookOf({ Lots: rows }))[0], [lot('Caf\u00e9', 4)]);
});

test('a misplaced quote names the lines that it spoils, and can be read as a character', () => {
  const open = 'A quotation mark in this line is not closed, or stands in the wrong place.';
  const head = 'Title,Starting bid,Description\n\nMap,4,"Old town\n';
  for (const last of ['Loud\n\n', '"Loud, round"']) {
    const { lots, grid } = catalogueIn(`${head}Kite,6,Red\nDrum,7,${last}`);
    assert.deepEqual([lots.map(({ problems }) => problems), grid.lines[0].number],
      [[`${open} So the lines up to 5 are not read.`], 3]);
  }
  assert.deepEqual(problemsIn(`${head}Kite,6,Red\nRuler,7,12"`), [open]);
  const pasted = 'Title\tStarting bid\n"Night Train" first pressing\t45\nRuler, 12"\t3';
  assert.ok(problemsIn(pasted)[0].startsWith(open));
  expectLots(readCsv(pasted, Infinity, { isLiteral: true }),
    [lot('"Night Train" first pressing', 45), lot('Ruler, 12"', 3)]);
});

test('an unreadable character refuses its line, unless its column is not used', () => {
  assert.deepEqual(problemsIn('Title,Start,Shelf\nCaf\ufffd,5,a\nHarp,6,\ufffd'),
    ['Title “Caf\ufffd”: A character is unreadable. Type it again in the file.', '']);
});

test('the sign of a currency is kept, or refused where another one is set', () => {
  const text = 'Title,Starting bid\nSledge,€75\nScarf,£8';
  expectLots(text, [lot('Sledge', 75, { currency: 'EUR' }), lot('Scarf', 8, { currency: 'GBP' })]);
  const [sledge, scarf] = problemsIn(text, { currency: 'GBP' });
  assert.match(sledge, /^Starting bid “€75”: .*GBP/);
  assert.equal(scarf, '');
  assert.match(problemsIn('Title,Price (EUR)\nSledge,75', { currency: 'GBP' })[0], /GBP/);
});

test('totals are no lots', () => {
  expectLots('Lot,Title,Start\n1,Harp,40\n2,Kite,20\n,2 items,60',
    [lot('Harp', 40, { lot_number: '1' }), lot('Kite', 20, { lot_number: '2' })]);
  const text = 'Title,Price\nAle,6\nPerry,7\nSubtotal,13\nTotal drinks,13\nTotal Recall,4\nSum,17';
  expectLots(text, [lot('Ale', 6), lot('Perry', 7),
    lot('Total Recall', 4, { notes: 'If this is a total, delete its line.' })]);
});

test('one odd cell is a problem in its line, and changes no other', () => {
  const starts = (cells, answers) => catalogueIn(
    `Title;Price\n${cells.map((cell) => `Jug;${cell}`).join('\n')}`, { currency: 'USD', answers },
  ).lots.map(({ problems, starting_bid: start }) => (problems ? null : start));
  assert.deepEqual(starts(['$3,500', '$1,100', '$2,50']), [3_500, 1_100, null]);
  assert.deepEqual(starts(['3.500', '12,50', '2.50']), [3_500, 12.5, null]);
  assert.deepEqual(starts(['5', '6', '€7']), [5, 6, null]);
  assert.deepEqual(starts(['3,500', '2,50', '4,50']), [null, 2.5, 4.5]);
  assert.deepEqual(starts(['3,500', '2,50']), [null, null]);
  assert.deepEqual(starts(['3,500', '2,50'], { decimal: '.' }), [3_500, null]);
  const ends = 'Title,Price,Ends\nA,5,03/04/2031\nB,5,13/04/2031';
  assert.match(catalogueIn(ends).question.words, /^03\/04\/2031: Which day/);
  assert.deepEqual(problemsIn(`${ends}\nC,5,03/14/2031\nD,5,03/15/2031`).map(Boolean),
    [false, true, false, false]);
});

test('a secret or a doubtful price becomes the starting bid only after a question', () => {
  const asked = (text) => catalogueIn(text).doubts.flatMap(({ choices }) => (
    choices.map(({ field, column, words }) => words ?? (field && column.name))));
  const none = 'None: use the starting bid of the form';
  const reserve = 'Title,Low Estimate,Reserve\nHarp,300,250';
  assert.deepEqual(asked(reserve), ['Low Estimate', 'Reserve', none]);
  assert.equal(catalogueIn(reserve).lots[0].starting_bid, undefined);
  assert.deepEqual(asked('Titel;Limit\nHarfe;250'), ['Limit', none]);
  assert.deepEqual(asked('Title,Price (reserve)\nHarp,250'), ['Price (reserve)', none]);
  assert.deepEqual(asked('Title,Start,Details (internal)\nHarp,5,x'), ['Details (internal)', null]);
  assert.deepEqual(asked('Title,Price,Bids from\nHarp,500,90'), ['Price', 'Bids from']);
  assert.deepEqual(asked('Title,Price (shop)\nHarp,500'), ['Price (shop)', null]);
  for (const name of ['Start (cents)', 'Start (%)', 'Start (last year)']) {
    assert.deepEqual(asked(`Title,${name}\nHarp,500`), [name, null]);
  }
  for (const name of ['Description (not public)', 'Donor (anonymous)']) {
    assert.deepEqual(asked(`Title,Start,${name}\nHarp,5,x`), [name, null]);
  }
  expectLots('Title,Price (retail),First bid\nHarp,500,90',
    [lot('Harp', 90, { value: 500 })]);
});

test('a remark in an unused column keeps a donor secret, and a withdrawn lot from the sale', () => {
  expectLots('Title,Start,Donor,Anonymous?\nHarp,5,Ida,yes\nKite,6,Liv,no', [
    lot('Harp', 5, { notes: 'The donor is marked as anonymous, so the name is left out.' }),
    lot('Kite', 6, { donor: 'Liv' })]);
  assert.deepEqual(problemsIn('Title,Start,Status\nHarp,5,Withdrawn\nKite,6,Unsold'),
    ['Status “Withdrawn”: This line may not count. Delete the line, or clear this cell.', '']);
});

test('an increment is a percentage if its column says so', () => {
  expectLots('Title,Start,Increment (%)\nHarp,400,10', [
    lot('Harp', 400, { increments: 40, notes: 'The step is $40.00, 10% of the starting bid.' }),
  ], { currency: 'USD' });
});

test('headings, "Priceless" and HTML are ordinary', () => {
  expectLots('Title,Start,Text\nHarp,5,<img src=a.png> Old',
    [lot('Harp', 5, { description: 'Old' })]);
  expectLots('Lot,Title,Start,Value,Description\nTravel\n,By sea\n1,Sail & dine,5,Priceless,'
    + '<p>Café <b>Sol</b></p><ul><li>2 < 3</li></ul><script>a()</script>\n,,5', [
    lot('Sail & dine', 5, {
      lot_number: '1', description: 'Café Sol\n• 2 < 3',
      notes: '“Priceless” is not one amount, so it gives no value.',
    })]);
});

// ---- Workbooks ----------------------------------------------------------------------

test('a workbook gives its sheets, with numbers, times and the numbers of its rows', () => {
  const sheets = readWorkbook(workbookOf({
    Empty: [],
    Lots: [[], ['Title', 'Price', 'End date', 'End time'], [],
      ['Bell & rope', 1.125, new Date('2031-05-20Z'), new Date('1899-12-30T19:15Z')],
      ['Gong', 0.1 + 0.2, new Date('2031-05-21Z')]],
  }));
  assert.deepEqual(sheets.map(({ name, lines }) => [name, lines.map(({ number }) => number)]),
    [['Lots', [2, 4, 5]]]);
  expectLots(sheets[0], [lot('Bell & rope', 1.125, { closes_at: '2031-05-20T19:15' }),
    lot('Gong', 0.3, { closes_at: '2031-05-21T20:00' })]);
});

test('a workbook keeps its errors and the currencies of its formats', () => {
  const [sheet] = readWorkbook(workbookOf({
    Lots: [['Title', 'Price', 'Reserve'], ['A', 5, { error: '#REF!' }],
      ...[0, 1, 2, 3].map((format) => ['B', { number: 1250.5, format }])],
  }));
  const [broken, ...others] = catalogueIn(sheet).lots;
  assert.match(broken.problems, /^Reserve “#REF!”: The spreadsheet shows an error/);
  assert.deepEqual(others, [...['EUR', 'GBP', 'CHF'].map((currency) => (
    lot('B', 1250.5, { currency }))), lot('B', 1250.5)]);
});

// The sheets of a workbook whose XML has these replacements.
function editedSheets(sheets, ...edits) {
  return readWorkbook(packed(Object.fromEntries(Object.entries(workbookParts(sheets)).map(
    ([name, xml]) => [name, edits.reduce((text, [from, to]) => text.replace(from, to), xml)]))));
}

test('hidden rows, columns and sheets, and the tab of a chart, are left out', () => {
  const rows = [['Title', 'Start', 'Details'], ['Jug', 5, 'x'], ['Cup', 6], ['Pan', 7]];
  const sheets = editedSheets({ Old: rows, Chart: [], Lots: rows },
    ['name="Old"', '$& state="veryHidden"'], [/worksheet(?=" Target="worksheets\/2)/, 'chartsheet'],
    ['<row r="3"', '$& hidden="true"'],
    ['<sheetData>', '<cols><col min="3" max="3" hidden="1"/></cols>$&']);
  assert.deepEqual(sheets.map(({ name }) => name), ['Lots']);
  expectLots(sheets[0], [lot('Jug', 5), lot('Pan', 7)]);
});

test('a merged cell belongs to each of its lines', () => {
  const [sheet] = editedSheets(
    { Lots: [['Category', 'Title', 'Start'], ['Tin', 'Jug', 5], ['', 'Cup', 6], ['Oak', 'old']] },
    ['</sheetData>', '$&<mergeCells><mergeCell ref="A2:A3"/><mergeCell ref="A4:C4"/></mergeCells>'],
  );
  expectLots(sheet, [lot('Jug', 5, { category: 'Tin' }), lot('Cup', 6, { category: 'Tin' })]);
});

test('numbers are read as their formats show them', () => {
  const shown = (number, format) => ({ number, format });
  expectLots(editedSheets({ Lots: [['Title', 'Start', 'Minimum raise', 'Tax rate', 'Lot'],
    ['Jug', 300, shown(0.1, 4), shown(0.07, 4), shown(7, 6)],
    ['Cup', shown(200 / 3, 5)], ['Pan', shown(12.5, 7)]] })[0], [
    lot('Jug', 300, {
      increments: 30, hammer_tax_percent: 7, lot_number: '007',
      notes: 'The step is $30.00, 10% of the starting bid.',
    }),
    lot('Cup', 66.67), lot('Pan', 13, { notes: 'The sheet shows $13.00, rounded from $12.50.' }),
  ], { currency: 'USD' });
});

test('days from 1904, ISO days, CDATA and texts in pieces are read', () => {
  const text = (xml) => ({ type: 'inlineStr', xml: `<is>${xml}</is>` });
  for (const yes of ['1', 'true']) {
    const [{ lines }] = editedSheets({ Lots: [[
      new Date('2027-05-19T18:00Z'), { type: 'd', xml: '<v>2031-05-20T18:00:00</v>' },
      text('<t><![CDATA[a <&amp;> b]]></t>'),
      text('<r><t>a_x000D_\n</t></r><r><t>&#x1F3BB;</t></r><rPh><t>c</t></rPh>'),
    ]] }, ['<sheets>', `<workbookPr date1904="${yes}"/>$&`]);
    assert.deepEqual(lines[0].cells,
      ['2031-05-20 18:00', '2031-05-20 18:00', 'a <&amp;> b', 'a\n🎻']);
  }
});

test('a value that a cell stores twice counts once', () => {
  const [value, text] = ['<v>120</v>', '<is><t>120</t></is>'];
  const [{ lines }] = editedSheets({ Lots: [[
    ...['inlineStr', 'n', 'str'].flatMap((type) => (
      [value + text, text + value, value, text].map((xml) => ({ type, xml })))),
    { type: 'inlineStr', xml: '<v>0</v><is><r><t>1</t></r><r><t>20</t></r></is>' },
    { type: 'inlineStr', xml: `${value}<is><t/></is>` }, { type: 's', xml: text },
  ]] });
  assert.deepEqual(lines[0].cells.map(String), Array(15).fill('120'));
});

test('shared texts are found by their index', () => {
  const parts = workbookParts({ Lots: [[2, 0].map((i) => ({ type: 's', xml: `<v>${i}</v>` }))] });
  parts['xl/sharedStrings.xml'] = '<sst><si><t>Jug</t></si><si/><si><r><t>Tin</t></r><r><t> </t>'
    + '</r><r><t>cup</t></r></si></sst>';
  assert.deepEqual(readWorkbook(packed(parts))[0].lines[0].cells, ['Tin cup', 'Jug']);
});

test('a formula without a stored result is a problem, and no empty cell', () => {
  const [sheet] = editedSheets({ Lots: [['Title', 'Start', 'Reserve'],
    ...['', '<v/>', '<v>0</v>', '<v>10</v>'].map((v) => ['Jug', 5, { xml: `<f>B2*2</f>${v}` }]),
    ['Cup', 5, { type: 'str', xml: '<f>""</f><v></v>' }]] },
  ['</sheets>', '$&<calcPr fullCalcOnLoad="1"/>']);
  assert.deepEqual(problemsIn(sheet).map((words) => words.split('.')[0]),
    [...Array(3).fill('Reserve “=B2*2”: The file has no result for this formula'), '', '']);
});

test('a workbook that is not UTF-8 is refused, and gives no garbled title', () => {
  const parts = Object.entries(workbookParts({ Lots: [['Café']] }))
    .map(([name, xml]) => [name, Buffer.from(xml, 'latin1')]);
  assert.equal(readWorkbook(zipSync(Object.fromEntries(parts))), 'unreadable');
});

test('a small workbook that would fill the memory is refused', () => {
  assert.ok(hugeWorkbook().length < 2 ** 21);
  assert.equal(readWorkbook(hugeWorkbook()), 'too_large');
  assert.equal(readWorkbook(hugeWorkbook(1_000)), 'too_large', 'with a false size');
  for (const [from, to] of [['r="B1"', 'r="XFD1000000"'], ['row r="1"', 'row r="999999999"']]) {
    const parts = workbookParts({ Lots: [['a', 'b']] });
    parts['xl/worksheets/1.xml'] = parts['xl/worksheets/1.xml'].replace(from, to);
    assert.equal(readWorkbook(packed(parts)), 'too_large', to);
  }
  assert.equal(readWorkbook(packed({ 'content.xml': '<a/>' })), 'unreadable');
});

// ---- Random files -------------------------------------------------------------------

const NAMES = {
  lot_number: ['Lot', 'Lot #', 'Los-Nr.'], name: ['Title', 'ITEM NAME', 'Bezeichnung'],
  description: ['Description', 'Beschreibung'], reserve: ['Reserve', 'Mindestpreis'],
  starting_bid: ['Starting bid', 'start_price', 'Startgebot'], closes_at: ['Ends', 'Enddatum'],
};
const WORDS = ['oak', 'Müller', '12"', '"Rex"', 'a, b', 'c; d', 'e|f', "it's", '東京', '<b>', '1,5'];
const TIMES = [
  (y, m, d, h) => `${y}-${m}-${d} ${h}:05`, (y, m, d, h) => `${d}.${m}.${y} ${h}:05 Uhr`,
  (y, m, d, h) => `${Number(m)}/${d}/${y} ${h % 12 || 12}:05 ${h < 12 ? 'AM' : 'PM'}`,
  (y, m, d, h) => `${d}/${m}/${y % 100} ${h}:05:00`,
];

test('random catalogues in random dialects are read back', () => {
  for (let seed = SEED * 1_000; seed < SEED * 1_000 + 300; seed += 1) {
    const { below, pick } = randomOf(Math.imul(seed, 2_654_435_761));
    const words = (gap) => Array.from({ length: 2 + below(3) }, () => pick(WORDS)).join(gap);
    const lots = Array.from({ length: 1 + below(8) }, (_, i) => ({
      lot_number: `${i + 1}${pick(['', 'A'])}`, name: words(' '),
      description: words(pick([' ', '\n'])), starting_bid: (1 + below(999_999)) / 100,
      reserve: 10_000 + below(9_999_999) / 4,
      closes_at: `2031-0${1 + below(9)}-${13 + below(15)}T${10 + below(14)}:05`,
    }));
    const fields = Object.keys(NAMES).map((f) => [below(1_000), f]).sort().map(([, f]) => f);
    const money = new Intl.NumberFormat(pick(['en', 'de', 'fr', 'de-CH', 'en-IN']), {
      useGrouping: pick([true, false]), ...pick([{}, { style: 'currency', currency: 'EUR' }]),
    });
    const [time, separator] = [pick(TIMES), pick([',', ';', '\t', '|', 'workbook'])];
    const cellOf = (field, value) => {
      if (field === 'closes_at') return time(...value.split(/\D/));
      return typeof value === 'number' && separator !== 'workbook' ? money.format(value) : value;
    };
    const rows = [...pick([[], [['Spring fair, 2031'], []]]), fields.map((f) => pick(NAMES[f])),
      ...lots.flatMap((one) => [fields.map((f) => cellOf(f, one[f])), ...pick([[], [], [[]]])])];
    const quotesAll = pick([true, false]);
    const quoted = (cell) => (quotesAll || /["\n]/.test(cell) || cell.includes(separator)
      ? `"${cell.replaceAll('"', '""')}"` : cell);
    const text = pick(['', '\ufeff'])
      + rows.map((row) => row.map(String).map(quoted).join(separator))
        .join(pick(['\n', '\r\n', '\r']));
    const [sheet] = separator === 'workbook' ? readWorkbook(workbookOf({ Lots: rows }))
      : [answered(text, separator)];
    assert.deepEqual(catalogueIn(sheet, { currency: 'EUR' }).lots, lots, `${seed}:\n${text}`);
  }
});

const PIECES = [...',;\t|"\n\r \\/.:-#€$0189', '""', 'Title', 'Price', 'Ends', 'End time', 'Lot',
  'Estimate', 'Image', 'Total', 'sep=', 'May', 'PM', 'UTC', '99999', '0.999999', '2031-02-30',
  '__proto__', 'constructor', '\ud800', '<c r="', 'ZZZ', '</v>', ' t="e"', ' s="2"'];

test('damaged files give lots or messages, and never an error or an invalid lot', () => {
  const { below, pick } = randomOf(SEED);
  const damaged = (text) => Array.from({ length: 1 + below(6) }).reduce((before) => {
    const at = below(before.length);
    return before.slice(0, at) + pick(PIECES) + before.slice(at + below(4));
  }, text);
  const rows = [['Lot', 'Title', 'Price', 'Estimate', 'Ends', 'End time', 'Image'],
    [1, 'Jug', '"1,200.50"', '40-60', '20 May', '7:15 PM EST', 'a/b.jpg'],
    [2, 'Cup', '€5', '', 47_988, 0.75, 'http://example.org/c.jpg']];
  for (let i = 0; i < 1_000; i += 1) {
    const name = pick(['xl/worksheets/1.xml', 'xl/styles.xml', 'xl/workbook.xml']);
    const parts = i % 10 === 0 ? workbookParts({ Lots: rows }) : null;
    const text = damaged(parts?.[name] ?? rows.join('\n'));
    const sheets = parts ? readWorkbook(packed({ ...parts, [name]: text })) : [text];
    for (const sheet of typeof sheets === 'string' ? [] : sheets) {
      assert.doesNotThrow(() => {
        for (const { state, fields } of catalogueIn(sheet, { pictures: ['b.jpg'] }).plan()) {
          assert.ok(state !== 'new' || (fields.name !== '' && fields.starting_bid > 0));
        }
      }, text);
    }
  }
});

// ---- Libraries ----------------------------------------------------------------------

test('the libraries of the dashboard are those that npm installs', async () => {
  const files = await vendorFiles();
  assert.deepEqual((await readdir(VENDOR)).sort(), Object.keys(files).sort());
  for (const [name, text] of Object.entries(files)) {
    assert.ok(await readFile(new URL(name, VENDOR), 'utf8') === text, `${name}: npm run vendor`);
  }
});
