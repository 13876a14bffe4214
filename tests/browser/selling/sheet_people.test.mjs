// How the import reads guest lists and bid sheets, without a browser.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import { readVcards } from '../../../frontend/static/format/sheets/vcards.js';
import { account, bidsIn, GUESTS, guestsIn, guestsOfSaleIn, lotsCalled } from './sheet_plans.mjs';

// Each row is its description if the button would save it, and else its state.
function outcomesOf({ rows, doubts, grid }, describe) {
  assert.deepEqual([doubts, grid.isUnsure], [[], false]);
  return rows.map((row) => (['new', 'changed'].includes(row.state)
    ? describe(row) + (row.needsConsent ? '?' : '') : row.state));
}

async function expectGuests(text, expected, options) {
  assert.deepEqual(outcomesOf(await guestsIn(text, options), ({ fields, account: known }) => (
    [known && `#${known.number}`, fields.paddle, fields.name, fields.email, fields.limit]
      .filter(Boolean).join(' '))), expected, text);
}

async function expectAwards(text, expected, options) {
  assert.deepEqual(outcomesOf(await bidsIn(text, options), ({ cells, bidder, price }) => (
    `${cells()[0].split('.')[0]} ${bidder} ${price}`)), expected, text);
}

// The name, e-mail address, postal address and table of each guest.
async function expectContacts(sheet, ...expected) {
  assert.deepEqual(outcomesOf(await guestsOfSaleIn(sheet), ({ fields }) => (
    [fields.name, fields.email, fields.address, fields.table].filter(Boolean).join('|'))),
  expected);
}

const asked = ({ doubts }) => doubts.flatMap(({ choices }) => (
  choices.map(({ column, field }) => `${column.name} ${field}`)));

// ---- Guests -----------------------------------------------------------------------

test('guests keep their paddles', async () => {
  for (const name of ['Paddle', 'Bidder #', 'Bidder', 'Bieter-Nr.']) {
    await expectGuests(`${name},Name\n1,Ida Voss\n#A7,Liv Berg\n01,Tom Dea`,
      ['1 Ida Voss', 'A7 Liv Berg', 'wrong']);
  }
  await expectGuests('Paddle;Name\n1,003;Ida\n1.004;Liv', ['1003 Ida', '1004 Liv']);
});

test('numbers that may be paddles or printed cards are a question', async () => {
  assert.deepEqual(asked(await guestsIn('Nr,Name,Table\n5,Ida,1')), ['Nr paddle', 'Nr null']);
  const [text, accounts] = ['Card,Name\n5,Ida', [account(5, null)]];
  assert.deepEqual(asked(await guestsIn(text, { accounts })), ['Card paddle', 'Card number']);
  await expectGuests(text, ['#5 Ida'], { accounts, chosen: ['number'] });
});

test('a paddle never gives the account of one guest to another', async () => {
  const options = { accounts: GUESTS };
  await expectGuests('Paddle,Name\n1,Max Roth\n3,Liv Berg', ['wrong', 'unchanged'], options);
  await expectGuests('Paddle,Name\n3,Ida Voss\n1,Liv Berg', ['#2 3', '#4 1'], options);
  await expectGuests('Paddle,Name\n5,Max Roth', ['5 Max Roth'], { accounts: [account(5, 'Eve')] });
  await expectGuests('Card,Name\n2,Max Roth', ['#2 Max Roth?'], { ...options, chosen: ['number'] });
});

test('the parts of a name are joined once', async () => {
  for (const text of [
    'Name,First Name,Last Name\nIda Voss,Ida,Voss', 'Name,Surname\nIda,Voss',
    'Surname,Name\nVoss,Ida Voss', 'Name;Vorname\nVoss;Ida', 'Name,First\nIda Voss,Ida',
    'Last,First,Name\nVoss,Ida,"Voss, Ida"', 'Nom;Prénom\nVoss;Ida', 'Cognome;Nome\nVoss;Ida',
  ]) await expectGuests(text, ['Ida Voss']);
  await expectGuests('Name,Surname\nJames,James', ['James James']);
  await expectGuests('Name,First,Last\nLiv Berg,Ida,Voss', ['wrong']);
});

test('middle names, particles and second surnames stand in their places', async () => {
  for (const [text, name] of [
    ['Achternaam;Tussenvoegsel;Voornaam\nBeek;van de;Mila', 'Mila van de Beek'],
    ['Voornaam;Tussenvoegsel;Naam\nMila;ter;Beek', 'Mila ter Beek'],
    ['Voornaam;Tussenvoegsel;Achternaam\nMila;ter;ter Beek', 'Mila ter Beek'],
    ['First name,Prefix,Last name\nMila,van der,Beek', 'Mila van der Beek'],
    ['Vorname;Namenszusatz;Name\nIda;von;Voss', 'Ida von Voss'],
    ['Name (Prefix),Name (First),Name (Middle),Name (Last)\nDr.,Ida,M.,Voss', 'Ida M. Voss'],
    ['First name,Second name,Surname\nIda,May,Voss', 'Ida May Voss'],
    ['Name,Given Name,Additional Name,Family Name\nIda May Voss,Ida,May,Voss', 'Ida May Voss'],
    ['Apellido 1;Apellido 2;Nombre\nRey;Luna;Paz', 'Paz Rey Luna'],
    ['Nombre;Segundo nombre;Apellido paterno;Apellido materno\nAna;Paz;Rey;Rey', 'Ana Paz Rey Rey'],
    ['name,first_name,last_name\nIda,Ida,', 'Ida'], ['Guest name,Surname\nIda,Voss', 'Ida Voss'],
    ['Nom (en majuscules),Prénom\nVOSS,Ida', 'Ida VOSS'],
    ['Billing First Name,Billing Last Name\nIda,Voss', 'Ida Voss'],
  ]) await expectGuests(text, [name]);
});

test('a suffix stays with its name', async () => {
  for (const header of ['First name,Last name,Suffix', 'Name (First),Name (Last),Name (Suffix)',
    'Guest first name,Guest last name,Suffix', 'Name,Surname,Name suffix']) {
    await expectGuests(`${header}\nTom,Reed,Sr.\nTom,Reed,Jr.\nAnn,Reed,`,
      ['Tom Reed Sr.', 'Tom Reed Jr.', 'Ann Reed']);
  }
  await expectGuests('Name,Suffix\nTom Reed,III\nBob Hale Jr.,Jr',
    ['Tom Reed III', 'Bob Hale Jr.']);
  await expectGuests('Name,Email\nTom Reed Jr.,t@example.org', ['#5 Tom Reed Jr.?'],
    { accounts: [account(5, 'Tom Reed Sr.', '5', 't@example.org')] });
});

test('the number of a payment card is no paddle', async () => {
  for (const rest of ['Card Type,Card Number\nIda,Visa,4417', 'Paid with,Card\nIda,Amex,4417',
    'Card No,Expiry\nIda,4417,03/31', 'Card Number\nIda,**** 4417', 'Card last 4\nIda,4417',
    'Kartentyp,Kartennummer\nIda,EC,4417']) await expectGuests(`Name,${rest}`, ['Ida']);
  await expectGuests('Name,Card Type,Card Number,Paddle\nIda,Visa,4417,7', ['7 Ida']);
  await expectAwards('Lot,Name,Bid,Card type,Card number\n1,Ida Voss,50,Visa,3', ['1 #2 50']);
});

test('a known name with another e-mail address is no new guest unless the user says so',
  async () => {
    const [text, accounts] = ['Name,Email\nIda Voss,voss@example.org', GUESTS];
    const { rows: [row], tickings: [{ choices, isPersonal }] } = await guestsIn(text, { accounts });
    assert.deepEqual([row.account.number, row.state, isPersonal], [2, 'wrong', true]);
    assert.match(row.words()[0], /has another address/);
    assert.equal(choices[0].text, 'Ida Voss: voss@example.org in the file, ida@example.org so far');
    await expectGuests(text, ['Ida Voss voss@example.org'],
      { accounts, ticked: { namesakes: [choices[0].text] } });
    await expectGuests(`${text}\nIda Voss,ida@example.org`,
      ['Ida Voss voss@example.org', 'unchanged'], { accounts });
  });

test('a table on the first line of each group is a question', async () => {
  const text = 'Table,Name\n1,Ann Reed\n,Bob Hale\nTable 2,Cy Moor\n3,Dan Birk\n,Eva Lind';
  const { question } = await guestsOfSaleIn(text);
  assert.equal(question.holds, true);
  const tables = await Promise.all(question.choices.map(async ({ answer }) => (
    outcomesOf(await guestsOfSaleIn(text, answer), ({ fields }) => fields.table ?? '-').join(''))));
  assert.deepEqual(tables, ['11233', '1-23-']);
  assert.equal((await guestsOfSaleIn('Table,Name\n1,Ann\n1,Bob\n,Cy')).question, null);
});

test('a guest without a note is no heading', async () => {
  await expectGuests('Name,Note\nAnn Reed,vegan\nBob Hale,\nCy Moor,late',
    ['Ann Reed', 'Bob Hale', 'Cy Moor']);
  await expectGuests('Name,Note\nAnn Reed,vegan\nBob Hale,', ['Ann Reed', 'Bob Hale']);
});

test('a list without a header keeps its first guest', async () => {
  await expectGuests('Ida\ti@example.org\tGuest\nLiv\tl@example.org\tGuest',
    ['Ida i@example.org', 'Liv l@example.org'], { chosen: ['name', 'email'] });
  for (const text of ['Ida\nLiv', 'Ida,Host\nLiv,Guest']) {
    assert.equal((await guestsIn(text)).grid.isUnsure, true);
    await expectGuests(text, ['Ida', 'Liv'], { chosen: ['name'], hasNames: false });
  }
});

test('a paddle that is still to come is none', async () => {
  await expectGuests('Name,Paddle\nIda,TBD\nLiv,?\nTom,tbd\nUna,B', ['Ida', 'Liv', 'Tom', 'B Una']);
});

test('a list with buyers and attendees is a question', async () => {
  assert.deepEqual(asked(await guestsIn('Buyer last name,Attendee last name\nVoss,Berg')),
    ['Buyer last name last_name', 'Attendee last name last_name']);
});

test('totals and headings are no guests', async () => {
  await expectGuests('Name,Limit\nIda,20\nLiv,30\nEverybody,50',
    ['Ida 20', 'Liv 30', 'Everybody 50?']);
  await expectGuests('Name,Limit\nTable 1,\nIda,20\nLiv,\nAda Sum,5\nTotal,25\nTotal guests,3',
    ['skipped', 'Ida 20', 'Liv?', 'Ada Sum 5?', 'skipped', 'skipped']);
  await expectGuests('Karte;Name;Limit\nSponsoren;;\n1;Ida;20\nSumme;;20',
    ['skipped', '1 Ida 20', 'skipped']);
});

test('guests with one address get a card each, also in a later import', async () => {
  const text = 'Name,Email\nJon Voss,ida@example.org\nIda Voss,IDA@example.org';
  await expectGuests(text, ['Jon Voss ida@example.org', 'Ida Voss']);
  assert.deepEqual((await guestsIn(text)).rows[1].words(),
    ['Line 2 has this address, so this guest gets a sign-in slip without it.']);
  await expectGuests('Name,Email\nJon Voss,ida@example.org', ['Jon Voss'], { accounts: GUESTS });
  await expectGuests(text, ['unchanged', 'unchanged'],
    { accounts: [...GUESTS, account(5, 'Jon Voss')] });
  await expectGuests('Name,Email\nDr Jon Voss,v@example.org', ['#5 Dr Jon Voss?'],
    { accounts: [account(5, 'Dr Ida Voss', '5', 'v@example.org')] });
});

test('a second person in a line is a question', async () => {
  for (const text of [
    'Name,Email,Guest Name\nIda Voss,i@example.org,Tom Dea',
    'Name,Email,Guest First Name,Guest Last Name\nIda Voss,i@example.org,Tom,Dea',
    'Name,Email,Guest First Name\nIda Voss,i@example.org,Tom',
    'First,Last,Email,Guest Name\nIda,Voss,i@example.org,Tom Dea',
    'Name,Email,Guest 1 Name,Guest 2 Name\nIda Voss,i@example.org,Tom Dea,Liv Berg',
    'Name,Email,Guest Name\nIda Voss,i@example.org,Tom Dea\nTom Dea,t@example.org,Ida Voss',
    'Purchaser,Email,Attendee Name\nIda Voss,i@example.org,Tom Dea',
    'Vorname;Name;E-Mail;Name des Gastes\nIda;Voss;i@example.org;Tom Dea',
    ...['Attendee,Email,Guest name', 'Guest,Email,Partner', 'Name,Email,Begleitung',
      'Name 1,Email,Name 2', 'Name,Email,Name', 'Ticket holder,Email,+1', 'Donor,Email,Attendee',
      'Invité,Courriel,Nom du conjoint', 'Nombre,Correo,Acompañante', 'Naam,Email,Naam introducé',
      'Ospite,Email,Accompagnatore', 'Name,Email,Who are you bringing?', 'Name,Email,Gość',
    ].map((names) => `${names}\nIda Voss,i@example.org,Tom Dea`),
  ]) {
    const { doubts, rows: [{ fields }] } = await guestsIn(text);
    assert.deepEqual([doubts.length, fields.name, fields.email], [1, 'Ida Voss', 'i@example.org'],
      text);
  }
  await expectGuests('First,Last,Guest,Company,Event name,City\nIda,Voss,yes,Oak Co,Gala,Le Mans',
    ['Ida Voss']);
  await expectGuests('Guest Name,First,Last\nIda Voss,Ida,Voss', ['Ida Voss']);
});

test('of two people, each is offered with the own address only', async () => {
  const offered = async (text) => (await guestsIn(text)).doubts[0].choices.map((choice) => (
    [choice, ...choice.also].filter(({ field }) => field).map(({ column }) => column.index)));
  for (const [text, expected] of [
    ['Guest name,Email,Table host\nTom Dea,voss@example.org,Ida Voss', [[2, 1], [0]]],
    ['Partner,Name,Email\nTom Dea,Ida Voss,x@example.org', [[1, 2], [0]]],
    ['Name,Email,Name,Email\nIda,x@example.org,Tom,y@example.org', [[0, 1], [2, 3]]],
    ['Guest 1,Guest 2,Email 2,Email 1\nIda,Tom,x@example.org,y@example.org', [[0, 3], [1, 2]]],
    ['Attendee,Buyer,Buyer email\nTom Dea,Ida Voss,x@example.org', [[1, 2], [0]]],
  ]) assert.deepEqual(await offered(text), expected, text);
});

test('of two people, each keeps the own postal address and answer', async () => {
  const outcomes = async (text) => Promise.all((await guestsIn(text)).doubts[0].choices.map(
    async (choice) => {
      const chosen = new Map([choice, ...choice.also].map((one) => [one.column.index, one.field]));
      return outcomesOf(await guestsIn(text, { chosen }), ({ fields }) => (
        [fields.name, fields.address].filter(Boolean).join(' ')))[0];
    }));
  for (const header of ['Name,Street,Name,Street', 'Buyer,Buyer street,Guest,Guest street',
    'Buyer,,Guest,\nName,Street,Name,Street']) {
    assert.deepEqual(await outcomes(`${header}\nIda,4 Elm Road,Tom,5 Oak Road`),
      ['Ida 4 Elm Road', 'Tom 5 Oak Road'], header);
  }
  for (const header of ['Name,RSVP,Partner,Partner RSVP', 'Guest,,Partner,\nName,RSVP,Name,RSVP']) {
    assert.deepEqual(await outcomes(`${header}\nIda,yes,Tom,no`), ['Ida', 'Tom?'], header);
  }
});

test('a header can have two lines', async () => {
  for (const header of [
    'Name,,Email,Address,,Table\nFirst,Last,,Street,City,',
    'Name,,Email,Street,City,Table\nFirst,Last,,,,',
    'Gala\nGast,Gast,Gast,Adresse,Adresse,Tisch\nVorname,Name,E-Mail,Straße,Ort,Tisch',
    'Voornaam,Achternaam,E-mail,Straat,Plaats,Tafel\nFirst,Last,Email,Street,City,Table',
    'Guest list,,,Printed on Monday,,\nFirst,Last,Email,Street,City,Table',
  ]) {
    await expectContacts(`${header}\nIda,Voss,i@example.org,Kade 7,Ede,3`,
      'Ida Voss|i@example.org|Kade 7\nEde|3');
  }
  await expectContacts(',Shipping,,Billing,\nName,Street,City,Street,City\nIda,Kade 7,Ede,Dam 1,Oss',
    'Ida|Dam 1\nOss');
  const header = 'Name,RSVP,\n,Yes,No\n';
  await expectGuests(`${header}Ida,x,\n${header}Liv,,x`, ['Ida', 'Liv?']);
});

test('the first guest is not taken for a second line of the header', async () => {
  for (const text of ['Name,,Email\nIda,Voss,', 'First,Last\nIda,Street',
    'Name,Paid,\nIda,yes,no', 'Email,Name,\n,Ida,Guest',
    'Table,Attendee,Role,Paid by,Email\nTable 1,Ida,Guest,Card,', 'Name,,,Email\nIda,Guest,Card,',
  ]) assert.equal((await guestsOfSaleIn(`${text}\nLiv`, { hasNames: true })).rows.length, 2, text);
});

test('a placeholder needs consent, and a ditto repeats the cell above', async () => {
  await expectGuests('First,Last\nTBD,TBD\n+1,\nTom,Guest', ['TBD TBD?', '+1?', 'Tom Guest']);
  await expectGuests('Name,Email\nIda,\n***,\n```', ['Ida', '***?', '```?']);
  await expectContacts('First,Last,Street,Table\nIda,Voss,Kade 7,3\nTom,Ditto,Same as above,ditto',
    'Ida Voss|Kade 7|3', 'Tom Ditto|Kade 7|3');
});

test('the user says which answers mean yes, unless all are a plain yes or no', async () => {
  const listOf = (header, cells) => [`Name;Paddle;${header}`,
    ...cells.map((cell, i) => `Ida ${'ABCD'[i]};${i + 1};${cell}`)].join('\n');
  const onlyFirst = (cells) => cells.map((_, i) => `${i + 1} Ida ${'ABCD'[i]}${i > 0 ? '?' : ''}`);
  for (const [header, ...cells] of [
    ['RSVP', 'Attending', 'No longer attending', 'Would love to, but away', 'Not accepted'],
    ['Attendee Status', 'Checked In', 'Not Attending', 'Refunded'],
    ['Will you attend?', 'Yes, gladly', 'Maybe'], ['Rückmeldung', 'kommt', 'kommt nicht'],
    ['Order status', 'wc-completed', 'wc-failed'], ['Kto', 'Będę', 'Declined'],
  ]) {
    const { tickings, rows } = await guestsIn(listOf(header, cells));
    assert.deepEqual(tickings.map(({ choices }) => choices.map(({ text }) => text)), [cells]);
    assert.ok(rows.every(({ needsConsent }) => needsConsent), header);
    await expectGuests(listOf(header, cells), onlyFirst(cells),
      { ticked: { 'column 2': [cells[0]] } });
  }
  for (const [header, ...cells] of [
    ['Confirmed', '1', '0'], ['Coming', 'x', ''], ['Cancelled at', '', '2031-01-02'],
    ['Abgesagt', 'nein', 'x'], ['Zusage/Absage', 'ja', 'nein'], ['Ci sarai?', 'Sì', 'No'],
    ['Notes', 'not cancelled', 'cannot come this year'],
  ]) {
    assert.deepEqual((await guestsIn(listOf(header, cells))).tickings, [], header);
    await expectGuests(listOf(header, cells), onlyFirst(cells));
  }
  await expectGuests('Name,RSVP\nIda,Yes\nLiv,Maybe', ['Ida', 'Liv?']);
});

test('of two columns with answers, the user chooses the one that counts', async () => {
  const text = 'Name,Gala RSVP,Drinks RSVP\nAnn,Accepts,Accepts\nBob,Accepts,Declines\n'
    + 'Eva,Declines,Declines';
  assert.deepEqual(asked(await guestsIn(text)), ['Gala RSVP attendance', 'Drinks RSVP attendance']);
  await expectGuests(text, ['Ann', 'Bob', 'Eva?'],
    { chosen: ['name', 'attendance', null], ticked: { 'column 1': ['Accepts'] } });
});

test('a guest whose answers differ needs consent', async () => {
  const { rows } = await guestsIn('Name,Email,Will you attend?\nAnn,a@example.org,Yes\n'
    + 'Bob,b@example.org,Yes\nJörg,,Yes\nAnnie,a@example.org,No\nEva,b@example.org,No\nJoerg,,No');
  assert.deepEqual(rows.slice(0, 3).map(({ needsConsent }) => needsConsent), [true, false, true]);
  assert.deepEqual(rows[0].words(), ['Line 5 has another answer for this name.']);
  await expectGuests('Name,RSVP\nAnn,yes\nAnn,no', ['Ann?', 'Ann?']);
  const sizes = await guestsOfSaleIn('Name,Email,Party size\nAnn,a@example.org,4\nAnn,a@example.org,2');
  assert.equal(sizes.rows[0].needsConsent, true);
});

test('a line of another shape is a heading or needs consent', async () => {
  const listOf = (first, second) => `Name,Email\n${first},\nAnn,a@example.org\nBob,b@example.org\n`
    + `${second},\nEva,e@example.org`;
  const [ann, bob, eva] = ['Ann a', 'Bob b', 'Eva e'].map((one) => `${one}@example.org`);
  await expectGuests(listOf('Board members', 'Waiting list'),
    ['Board members?', ann, bob, 'skipped', `${eva}?`]);
  await expectGuests(listOf('Rada', 'Rezerwa'), ['Rada?', ann, bob, 'Rezerwa?', `${eva}?`]);
  await expectGuests(listOf('Rada:', 'Inni:'), ['skipped', ann, bob, 'skipped', eva],
    { ticked: { headings: ['Rada:', 'Inni:'] } });
  await expectGuests('Name,Email\nAnn,a@example.org\nTom,\nBob,b@example.org', [ann, 'Tom?', bob]);
  await expectGuests('Name\nAnn Reed\nSPONSORS\nBob Hale\nClass of 1990\nEva Lind',
    ['Ann Reed', 'SPONSORS?', 'Bob Hale', 'Class of 1990?', 'Eva Lind']);
  await expectGuests('Name\nAnn Reed\nSponsors\nBob Hale\nNot yet asked\nMila van Beek',
    ['Ann Reed', 'Sponsors?', 'Bob Hale', 'Not yet asked?', 'Mila van Beek']);
});

test('a heading gives its table to the guests below it, and the preview shows that', async () => {
  const { rows } = await guestsOfSaleIn('Guest\nTable 1\nAnn Reed\nBob Hale\nTable 2a Head table\n'
    + 'Cora Abel\nTable 3\nDan Birk\nTop table\nEva Lind');
  assert.deepEqual(rows.filter(({ state, needsConsent }) => state === 'new' && !needsConsent)
    .map(({ fields, cells }) => [fields.table, cells()[4]]),
  [['1', '1'], ['1', '1'], ['2a', '2a'], ['3', '3'], [undefined, '']]);
});

test('a party has its size, and with tickets a yes marks it as coming', async () => {
  const text = 'Name,Number of guests,RSVP\nAnn,8,yes\nBob,2,\nCy,0,yes\nDee,1,no';
  const outcomes = async (sale) => outcomesOf(await guestsOfSaleIn(text, { sale }),
    ({ fields }) => `${fields.party_size} ${fields.coming ?? false}`);
  assert.deepEqual(await outcomes({}), ['8 false', '2 false', 'undefined false?', '1 false?']);
  assert.deepEqual((await outcomes({ ticket_count: 1 })).slice(0, 2), ['8 true', '2 false']);
  const further = await guestsOfSaleIn('Name,Additional guests\nAnn,0\nBob,2');
  assert.deepEqual(further.rows.map(({ fields }) => fields.party_size), [1, 3]);
  const { rows: [{ fields }] } = await guestsOfSaleIn('Name,RSVP\nAnn,no',
    { sale: { ticket_count: 1 }, accounts: [{ ...account(2, 'Ann'), coming: true }] });
  assert.equal(fields.coming, false);
});

test('a remark or a heading that says no needs consent', async () => {
  await expectGuests('Name,Paid,Checked in,Photo consent,Partner coming\nIda,no,no,declined,no',
    ['Ida']);
  await expectGuests('Name,Limit\nIda (cancelled),5\nLiv,6\nDeclined,\nTom,7',
    ['Ida (cancelled) 5?', 'Liv 6', 'skipped', 'Tom 7?']);
});

test('a cancelled line takes nothing from a guest who is coming', async () => {
  await expectGuests('Name,Email,Status\nIda,i@example.org,Refunded\nIda,i@example.org,Paid\n'
    + 'Jon,v@example.org,Refunded\nLiv,v@example.org,Paid',
  ['wrong', 'Ida i@example.org?', 'Jon?', 'Liv v@example.org'],
  { ticked: { 'column 2': ['Paid'] } });
});

test('the cells show what a column with an unknown header holds', async () => {
  await expectContacts('Name,Kontakt,Seated at\nIda Voss,i@example.org,Table 4',
    'Ida Voss|i@example.org|4');
  await expectContacts('Email,Name,Your name,Your email\nanonymous,,Ida Voss,i@example.org',
    'Ida Voss|i@example.org');
  for (const [text, field] of [
    ['Kto,Email\nIda Voss,i@example.org', 'name'], ['First name,Kto\nIda,Voss', 'last_name'],
    ['Name,Kto\nIda Voss,4 Elm Road', 'address'], ['Name,Kto\nIda Voss,3\nLiv Berg,3', 'table'],
    ['Name,Kto\nIda Voss,101\nLiv Berg,102\nTom Lee,250', 'paddle'],
    ['Name,Street,Kto\nIda Voss,Polna 4,00-950', 'postcode'],
    ['Name,Street,Zip,Kto\nIda Voss,Polna 4,00-950,Radom', 'city'],
    ['Name,Street,Kto,City\nIda Voss,Polna 4,Borki,Radom', 'address'],
    ['Name,Kto\nIda Voss,yes\nLiv Berg,no', 'attendance'],
    ['Name,Street,Kto,City\nIda Voss,Polna,4,Radom', 'house_number'],
  ]) assert.deepEqual(asked(await guestsOfSaleIn(text)), [`Kto ${field}`, 'Kto null'], text);
  assert.deepEqual(asked(await guestsIn('Name,Spouse email\nIda Voss,t@example.org')),
    ['Spouse email email', 'Spouse email null']);
  assert.deepEqual(asked(await guestsIn('Name,Parent email\nIda Voss,t@example.org')),
    ['Parent email email', 'Parent email null']);
});

test('a table loses the word that pages and mails put before it', async () => {
  for (const [cell, table] of [
    ['Table 1', '1'], ['Tisch Nr. 12', '12'], ['mesa 3', '3'], ['Tavolo n° 4', '4'],
    ['Tafel 5a', '5a'], ['Table B', 'B'], ['Table of honour', 'Table of honour'],
  ]) await expectContacts(`Name;Table\nIda;${cell}`, `Ida|${table}`);
});

test('a bidder card is a paddle', async () => {
  await expectGuests('Name;Bidder card\nIda;101\nLiv;250', ['101 Ida', '250 Liv']);
});

test('the question about a limit has the currency of the sale', async () => {
  const { question } = await guestsOfSaleIn('Name;Limit\nIda;2.000');
  assert.equal(question.words, '2.000: Did you mean €2,000.00 or €2.00?');
});

test('a table is no paddle, in any language', async () => {
  for (const header of ['Table #', 'Tisch-Nr.', 'N° de table', 'Nº mesa', 'Tavolo', 'Tafel']) {
    await expectContacts(`Name;${header}\nIda;3\nLiv;5`, 'Ida|3', 'Liv|5');
    await expectGuests(`Name;${header}\nIda;3\nLiv;5`, ['Ida', 'Liv']);
  }
});

test('of several e-mail addresses in a cell, the first is taken', async () => {
  for (const between of [' ::: ', ';', ', ', ' ', ' / ', ' or ', '\n']) {
    await expectGuests(`Name,Email\nIda,"i@example.org${between}v@example.org"`,
      ['Ida i@example.org']);
  }
  await expectGuests('Name;Email\nIda;Voss, I. <i@example.org>, V <v@example.org>\n'
    + 'Liv;liv berg@example.org', ['Ida i@example.org', 'wrong']);
});

test('the export of an address book gives the best addresses of each contact', async () => {
  for (const [before, ida, liv] of [
    ['Name Prefix,Organization Name,E-mail 1 - Label,E-mail 1 - Value,E-mail 2 - Value,'
      + 'Address 1 - Formatted,Address 1 - Street,Address 1 - City,Address 2 - Street,'
      + 'Address 2 - City', 'Dr.,Oak Works,* Home,i@example.org,v@example.org,"4 Elm Road\nAshby",'
      + '4 Elm Road ::: 5 Elm Road,Ashby ::: Ely', ',,,,l@example.org,,,'],
    ["Assistant's Name,E-mail Display Name,E-mail Address,E-mail 2 Address,Home Street,Home City,"
      + 'Business Street,Business City',
    'Tom Dea,Ida (i@example.org),i@example.org,,4 Elm Road,Ashby', ',,,l@example.org,,'],
    ['Display Name,Birth Month,Primary Email,Secondary Email,Home Address,Home City,Work Address,'
      + 'Work City', 'Mum,3,i@example.org,,4 Elm Road,Ashby', 'Liv Berg,4,,l@example.org,,'],
  ]) {
    await expectContacts(`First Name,Last Name,${before}\nIda,Voss,${ida},1 Dock St,York\n`
      + `Liv,Berg,${liv},2 Dock St,York`,
    'Ida Voss|i@example.org|4 Elm Road\nAshby', 'Liv Berg|l@example.org|2 Dock St\nYork');
  }
});

test('vCards are read as a list', async () => {
  const card = (...lines) => ['BEGIN:VCARD', 'VERSION:3.0', ...lines, 'END:VCARD\r\n'].join('\r\n');
  await expectContacts(readVcards(
    card('N:Voss;Ida;May;Dr.;', 'FN:Dr. Ida Voss', 'EMAIL;type=WORK:v@example.org',
      'item1.EMAIL;type=INTERNET;type=pref:i@exam', ' ple.org', 'PHOTO;ENCODING=b:AAAA',
      'item2.ADR;type=HOME:;;4 Elm Road\\nBack\\, left;Ashby;OR;97000;')
    + card('N;CHARSET=UTF-8;ENCODING=QUOTED-PRINTABLE:B=C3=', '=B6ll;Liv') + card('FN:Tom Dea'), 9),
  'Ida May Voss|i@example.org|4 Elm Road\nBack, left\nAshby OR 97000', 'Liv Böll', 'Tom Dea');
  const polish = card('N;CHARSET=Windows-1250;ENCODING=QUOTED-PRINTABLE:Bem;=A3ucja');
  await expectContacts(readVcards(polish, 9), 'Łucja Bem');
  await expectContacts(readVcards(
    card('FN;ENCODING=QUOTED-PRINTABLE:Liv=', ' B=C3=B6ll', 'EMAIL;PREF:l@example.org')
    + card('FN:Zoe\u0308 Abel', 'EMAIL;TYPE=', ' HOME:z@example.org'), 9),
  'Liv Böll|l@example.org', 'Zo\u00eb Abel|z@example.org');
});

test('the export of a ticket shop leads to no question', async () => {
  await expectContacts('Order #,Order Date,First Name,Last Name,Email,Quantity,Ticket Name,'
    + 'Attendee #,Total Paid,Event Name,Buyer First Name,Buyer Last Name,Buyer Email\n'
    + '701,2031-01-02,Ida,Voss,i@example.org,2,Early Bird,51,90.00,Gala,Ida,Voss,i@example.org',
  'Ida Voss|i@example.org');
});

test('years and days in the header do not hide it', async () => {
  for (const text of [
    'Last_Name,First_Name,Phone,2031,2030,2029\nVoss,Ida,555-0101,X,,X\nBerg,Liv,555-0102,,X,',
    'Name,2031,2030\nIda Voss,250,100\nLiv Berg,80,',
    'Spender 2031\nVorname;Name;2029/30;14.03.2031;15.03.2031\nIda;Voss;20;x;\nLiv;Berg;;;x',
  ]) await expectGuests(text, ['Ida Voss', 'Liv Berg']);
  assert.equal((await guestsIn('First,Last,1,2,3\nIda,Voss,5,5,5')).grid.isUnsure, true);
  assert.equal((await guestsIn('Ida,Guest,2031\nLiv,Host,')).grid.isUnsure, true);
});

test('the parts of a postal address are joined in the order of their country', async () => {
  for (const [names, cells, address] of [
    ['Address,City,State,Zip', '4 Elm Road,Ashby,OR,97000', '4 Elm Road\nAshby OR 97000'],
    ['Address 1,Address 2,Town,Postcode,Country', '4 Elm Road,Flat 2,Leeds,LS1 4AB,UK',
      '4 Elm Road\nFlat 2\nLeeds LS1 4AB\nUK'],
    ['Straße,Nr.,Ort,PLZ', 'Am Bach,4,Jena,07743', 'Am Bach 4\n07743 Jena'],
    ['Straat,Huisnummer,Toevoeging,Postcode,Plaats', 'Kade,7,A,1234 AB,Ede',
      'Kade 7 A\n1234 AB Ede'],
    ['Adres,Nr,Toev.,Woonplaats', 'Kade,7,2,Ede', 'Kade 7-2\nEde'],
    ['N°,Rue,Complément d’adresse,Ville,CP', '7 bis,rue Haute,Bât. B,Sens,89100',
      '7 bis rue Haute\nBât. B\n89100 Sens'],
    ['Piso,Calle,Número,C.P.,Población', '2,Calle Alta,7,42001,Soria',
      'Calle Alta 7\nPiso 2\n42001 Soria'],
    ['Tipo de vía,Calle,Número', 'Avenida,del Sol,7', 'Avenida del Sol 7'],
    ['Via,N. civico,Comune,CAP,Prov.', 'Via Alta,7,Rieti,02100,RI', 'Via Alta 7\n02100 Rieti RI'],
    ['House no,Street,Postcode,Town', '4,Elm Road,LS1 4AB,Leeds', '4 Elm Road\nLeeds LS1 4AB'],
    ['Straße privat,Ort privat,Postleitzahl privat', 'Am Bach 4,Jena,07743',
      'Am Bach 4\n07743 Jena'],
    ['Address (Street Address),Address (City)', '4 Elm Road,Ashby', '4 Elm Road\nAshby'],
    ['Address,Bus,Via', '4 Elm Road,yes,phone', '4 Elm Road'],
    ['Anschrift', '"Am Bach 4\n07743 Jena"', 'Am Bach 4\n07743 Jena'],
    ['Home Address,Home City,Billing Address,Billing City', '4 Elm Road,Ashby,PO Box 7,Leeds',
      'PO Box 7\nLeeds'],
    ['Address', 'ida@example.org', undefined], ['City,State', 'Ashby,confirmed', undefined],
    ['Address,City', ',Ashby', undefined],
  ]) {
    const { doubts, rows: [{ state, fields }] } = await guestsIn(`Name,${names}\nIda,${cells}`);
    assert.deepEqual([doubts, state, fields.address], [[], 'new', address], names);
  }
  await expectGuests(`Name,Address\nIda,${'é'.repeat(251)}`, ['wrong']);
});

// ---- Bid sheets -------------------------------------------------------------------

test('the highest of all bids on a lot wins, wherever it stands', async () => {
  await expectAwards('Item #,Bidder #,Bid\n1,1,25\n1,3,90\n2,2,30\n1,2,45',
    ['skipped', '1 #4 90', '2 #3 30', 'skipped']);
  await expectAwards('Lot,Paddle,Hammer\n1,1,25\n1,3,90', ['skipped', '1 #4 90?']);
});

test('a lot is not awarded while its highest bid is unclear', async () => {
  for (const line of ['1,99,90', '1,3,9O', '1,3,25', ',3,90', '1,,90', '1,3,1,200']) {
    await expectAwards(`Lot,Paddle,Bid\n1,1,25\n${line}\n2,2,30`, ['wrong', 'wrong', '2 #3 30']);
  }
});

test('a sheet with a column for each bid is a question', async () => {
  assert.ok(asked(await bidsIn('Lot,Paddle,Bid 1,Bid 2\n1,1,25,40')).includes('Bid 2 price'));
});

test('all facts of a line must mean one person', async () => {
  for (const [names, right, wrong] of [
    ['Paddle,Name', '1,Ida Voss', '2,Ida Voss'], ['Winner,Bidder No', 'I. Voss,1', 'Max Roth,1'],
    ['Käufer,Vorname,Name', '1,Ida,Voss', '1,Jon,Voss'], ['Paddle,Account', '1,2', '2,2'],
    ['Paddle,Email', '1,ida@example.org', '1,liv@example.org'],
    ['Winner', 'Ida Voss #2', 'Liv Berg #2'], ['Winner', '1 - Voss', 'Ida Voss (3)'],
    ['Winner', '"Voss, Ida"', 'Ida'], ['Paddle', '001', '4'], ['Paddle,Name', '#2,Voss', '#2,'],
    ['Buyer,Paddle', 'Ida Voss,', ','],
  ]) await expectAwards(`Lot,${names},Bid\n1,${right},50\n2,${wrong},60`, ['1 #2 50', 'wrong']);
  await expectAwards("Lot,Name,Bid\n1,tom o'dea,50", ['1 #3 50']);
  assert.ok(asked(await bidsIn('Lot,Paddle,Buyer,Bid\n1,1,3,50')).includes('Buyer bidder'));
});

test('a column of guests is compared under any name', async () => {
  await expectAwards('Lot,Paddle,Zwycięzca,Bid\n1,1,Ida Voss,50\n2,2,Liv Berg,60',
    ['1 #2 50', 'wrong']);
});

test('the number, the letter and the title of a line must mean one lot', async () => {
  await expectAwards('Lot Number,Lot Ext,Paddle,Hammer Price\n2,b,1,90\n1,C,1,30',
    ['2B #2 90', 'wrong']);
  await expectAwards('Lot,Title,Paddle,Bid\n1,Kite,1,30\nLot 2,Stool,1,30\n2 B,Drum,1,30',
    ['wrong', '2 #2 30', '2B #2 30?']);
  await expectAwards('Lot,Name,Paddle,Bid\n1,Harp,1,30', ['1 #2 30']);
  assert.deepEqual(asked(await bidsIn('Lot,Part,Paddle,Bid\n2,B,1,30')),
    ['Part lot_suffix', 'Part null']);
});

test('a price is the highest bid, or a question', async () => {
  await expectAwards('Lot,Price,Winner,High Bid\n1,20,Ida Voss,140', ['1 #2 140']);
  assert.deepEqual(asked(await bidsIn('Los;Preis;Käufer;Erzielt\n1;20;1;140')),
    ['Preis price', 'Erzielt price']);
});

test('unsold lots, headings and totals are left out', async () => {
  await expectAwards('Lot,Hammer Price,Buyer\nMusic,,\n1,0,\n2,Passed,\n2B,45,1\nTotal,45,',
    ['skipped', 'skipped', 'skipped', '2B #2 45', 'skipped']);
  await expectAwards('Los;Gebot;Bieter;Status\n1;30;1;nicht verkauft\n2;0;1;\n2B;nix;;',
    ['skipped', 'wrong', 'skipped']);
});

test('a line that the sheet strikes out or does not tick is never ready', async () => {
  for (const [rest, expected] of Object.entries({
    'Status\n1,1,25,Won\n1,2,95,Deleted': ['1 #2 25', 'skipped'],
    'Status\n1,1,25,paid\n2,2,95,unter Vorbehalt\n2B,2,30,': ['1 #2 25', '2 #3 95?', '2B #3 30'],
    'Winner\n1,1,25,yes\n1,2,95,no': ['1 #2 25', 'skipped'],
    'Winner?\n1,1,25,x\n1,2,95,': ['1 #2 25', 'skipped'],
    'Sold\n1,1,25,0\n2,2,95,1': ['skipped', '2 #3 95'],
    'Sold\n1,1,25,\n2,2,95,no': ['1 #2 25', 'skipped'],
    'Void\n1,1,25,no\n2,2,95,x': ['1 #2 25', '2 #3 95?'],
    'Notes\n1,1,25,phone\n2,2,95,crossed out': ['1 #2 25', '2 #3 95?'],
  })) await expectAwards(`Lot,Paddle,Bid,${rest}`, expected);
});

test('the name of the column says which amounts it has', async () => {
  await expectAwards('Lot,Paddle,Hammer price (EUR)\n1,1,90', ['wrong']);
  await expectAwards('Lot,Paddle,Hammer price ($)\n1,1,90', ['1 #2 90']);
  assert.deepEqual(asked(await bidsIn('Lot,Paddle,Sale price (incl. premium)\n1,1,120')),
    ['Sale price (incl. premium) price', 'Sale price (incl. premium) null']);
});

test('a column of titles is compared under any name', async () => {
  await expectAwards('Lot,Description,Paddle,Bid\n1,Kite,1,90\n2,Oak stool,1,30',
    ['wrong', '2 #2 30']);
});

test('a title finds its lot, unless several lots have it', async () => {
  for (const names of ['Item title,Winner,Winning Price', 'Lot,Buyer,Final bid amount',
    'Artikel,Käufer,Erzielter Preis']) {
    await expectAwards(`${names}\nharp,Ida Voss,45\nDrum,Ida Voss,30\nOak stool,Liv Berg,28\n`
      + 'Kite,,\nTotal,,103', ['1 #2 45', 'wrong', '2 #4 28', 'skipped', 'skipped']);
  }
  await expectAwards('Lot,Title,Paddle,Bid\n1,Harp,1,30\n,Kite,2,40', ['1 #2 30', '2B #3 40']);
  await expectAwards('Title,Paddle,Bid\nHarp,1,30\n,2,40', ['wrong', 'wrong']);
  const { rows } = await bidsIn('Title,Paddle,Bid\nHarp,1,30\nKite,2,40',
    { lots: lotsCalled(['1', 'Harp'], ['2', 'Kite'], ['3', 'Harp']) });
  assert.deepEqual(rows.map(({ state, words }) => [state, ...words()]), [
    ['wrong', 'Title “Harp”: Several lots have this title: 1, 3. Add the lot number.'], ['new']]);
});

test('the paddle of a sign-in slip that nobody has used is a warning', async () => {
  const options = { accounts: [...GUESTS, account(9, null)] };
  await expectAwards('Lot,Paddle,Name,Bid\n1,9,,30\n2,9,Max Roth,30\n2B,1,,30',
    ['1 #9 30?', '2 #9 30?', '2B #2 30'], options);
});

test('a winner and a consignor are recognised under their number from before a merge', async () => {
  const accounts = [...GUESTS, { ...account(9, 'I. Voss'), merged_into: 2 }];
  const [harp, kite] = lotsCalled(['1', 'Harp'], ['2', 'Kite']);
  const lots = [
    { ...harp, status: 'CLOSED', state: 'CLOSED', current_bid: 30, highest_bidder: '#9' },
    { ...kite, seller: '#9' },
  ];
  await expectAwards('Lot,Paddle,Bid\n1,1,30\n2,1,40', ['unchanged', 'wrong'], { accounts, lots });
});
