// Amounts, dates and files of users from everywhere.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import { expectCount, expectText } from '../harness/expect.mjs';
import { scenarios } from '../harness/scenarios.mjs';
import { FROM_SOURCES, GavelProcess } from '../servers/gavel_process.mjs';

const { scenario, server, browser } = scenarios({
  launch: () => GavelProcess.launch({ environment: FROM_SOURCES }),
});

// Runs a function in an empty page that can import the dashboard's modules. The browser knows more
// locales than Node.js may. The page's language is set by the function.
async function inPage(run, argument, { timezoneId, languages = [] } = {}) {
  const context = await browser().newContext({ timezoneId });
  try {
    const page = await context.newPage();
    const index = await (await fetch(server().dashboardUrl)).text();
    const body = `<!doctype html>${/<script[^>]*"language-files".*/.exec(index)[0]}`;
    await page.route('**/empty', (route) => route.fulfill({ contentType: 'text/html', body }));
    await page.goto(`${server().dashboardUrl}empty`);
    await page.evaluate((value) => (
      Object.defineProperty(navigator, 'languages', { value })), languages);
    return await page.evaluate(run, argument);
  } finally {
    await context.close();
  }
}

test('an amount can be typed as the page shows it, in every locale and currency', async () => {
  const { notations, read, wrong } = await inPage(async () => {
    const { formatForField, readAmount } = await import('/format/amounts.js');
    const { decimalsOf, formatMoney } = await import('/format/locale.js');

    // A locale for each way to write an amount.
    const letters = [...'abcdefghijklmnopqrstuvwxyz'];
    const codes = letters.flatMap((first) => letters.map((second) => first + second));
    const names = new Intl.DisplayNames('en', { type: 'region', fallback: 'none' });
    const regions = codes.map((code) => code.toUpperCase()).filter((code) => names.of(code));
    const localeOf = new Map();
    for (const language of Intl.ListFormat.supportedLocalesOf([...codes, 'fil', 'kok'])) {
      const locales = language.includes('-') ? [] : regions.map((region) => `${language}-${region}`)
        .filter((locale) => new Intl.ListFormat(locale).resolvedOptions().locale === locale);
      for (const locale of [language, ...locales]) {
        const format = new Intl.NumberFormat(locale, { style: 'currency', currency: 'EUR' });
        localeOf.set(format.format(1234567.5), locale);
      }
    }

    const currencies = Intl.supportedValuesOf('currency');
    const amounts = [0.5, 1, 1.25, 9.99, 12, 100, 999.9, 1_000, 1_234.5, 12_345.67, 500_000,
      1_000_000, 12_345_678.9, 100_000_000_000];
    const wrong = [];
    let read = 0;
    for (const [i, locale] of [...localeOf.values()].entries()) {
      document.documentElement.lang = locale;
      const some = currencies.filter((_, at) => at % localeOf.size === i);
      for (const currency of [null, 'EUR', 'JPY', 'KWD', ...some]) {
        const decimals = decimalsOf(currency);
        for (const wanted of decimals > 2 ? [...amounts, 1.234, 1_234.567] : amounts) {
          const amount = decimals === 0 ? Math.ceil(wanted) : wanted;
          for (const written of [formatMoney(amount, currency), formatForField(amount, currency)]) {
            const result = readAmount(written, { currency });
            read += 1;
            if (result.amount !== amount) wrong.push({ locale, currency, amount, written, result });
          }
        }
      }
    }
    return { notations: localeOf.size, read, wrong: wrong.slice(0, 20) };
  });
  assert.deepEqual(wrong, []);
  assert.ok(notations > 20 && read > 5_000, `${read} amounts in ${notations} notations`);
});

// [locale, text, currency, price], and the amount, or the choices.
const AMOUNTS = [
  [['de-AT', '1.000', 'EUR'], 1000], [['de-AT', '1,000', 'EUR'], [1000, 1]],
  [['de-DE', '0.500', 'EUR'], 0.5], [['de-DE', '1.250', 'EUR'], 1250],
  [['en-ZA', '1,250', 'ZAR'], [1250, 1.25]], [['en-US', '1,250', null], 1250],
  [['en-US', '1.000', 'EUR'], [1000, 1]], [['en-US', '1.234', 'EUR'], [1234]],
  [['en-US', '1.000', 'EUR', 900], 1000], [['en-US', '1.234', 'KWD'], 1.234],
  [['en-US', '1.250.000,50', 'EUR'], 1_250_000.5], [['en-IN', '12,34,567', 'INR'], 1_234_567],
  [['fr-FR', '1 250,50 €', 'EUR'], 1250.5], [['de-CH', '1’250.–', 'CHF'], 1250],
  [['ja', '１２５０', 'JPY'], 1250], [['ar-EG', '١٢٥٠٫٥', 'EGP'], 1250.5],
  [['en-US', '50 €', 'USD'], null],
];

test('an amount with two meanings is asked about, unless the context decides', async () => {
  const read = await inPage(async (all) => {
    const { decimalSignIn, readAmount } = await import('/format/amounts.js');
    return {
      amounts: all.map(([locale, text, currency, price]) => {
        document.documentElement.lang = locale;
        const options = price === undefined ? {} : { fits: (amount) => amount > price };
        const { amount, choices } = readAmount(text, { currency, ...options });
        return amount ?? choices ?? null;
      }),
      signs: [['1.250', '72.50'], ['1.250', '1.250,5'], ['1.250', '7'], ['1.5', '1,5']]
        .map(decimalSignIn),
    };
  }, AMOUNTS.map(([given]) => given));
  AMOUNTS.forEach(([given, wanted], i) => assert.deepEqual(read.amounts[i], wanted, String(given)));
  assert.deepEqual(read.signs, ['.', ',', null, null]);

  const onEnglishPage = await inPage(async () => {
    const { readAmount } = await import('/format/amounts.js');
    return readAmount('1,250').choices;
  }, null, { languages: ['it-IT'] });
  assert.deepEqual(onEnglishPage, [1250, 1.25]);
});

scenario('a bid with two meanings is sent after the user has chosen one',
  async (dashboard, gavel) => {
    const { id } = await gavel.createAuction({ name: 'Ambiguous', starting_bid: 0.5 });
    await dashboard.go(`#/auctions/${id}`);
    await dashboard.bid(dashboard.sale, 'ann', '1.250');
    await expectText(dashboard.dialog.getByRole('heading'), 'Did you mean $1,250.00 or $1.25?');
    assert.equal((await gavel.auction(id)).bids.length, 0);
    await dashboard.dialog.getByRole('button', { name: '$1.25', exact: true }).click();
    await expectText(dashboard.standing, 'You lead at $1.25.');
    // Now 1.25 is too low.
    await dashboard.bid(dashboard.sale, 'ann', '1.250');
    await expectText(dashboard.standing, 'You lead at $1,250.');
  });

scenario('an amount of a form with two meanings has a button for each',
  async (dashboard, gavel) => {
    await dashboard.create({ name: 'Priced', startingBid: '1.250' });
    await expectText(dashboard.createForm.locator('.field-problem'),
      /Did you mean \$1,250\.00 or \$1\.25\?/);
    await dashboard.createForm.getByRole('button', { name: '$1,250.00' }).click();
    await dashboard.createForm.getByRole('button', { name: 'Sell this lot' }).click();
    await expectText(dashboard.statusOf(dashboard.createForm), '“Priced” is open for bids.');
    const made = (await gavel.auctions()).find(({ name }) => name === 'Priced');
    assert.equal(made.starting_bid, 1250);
  });

scenario('the form says which time is meant when the clocks change', async (dashboard, gavel) => {
  const form = dashboard.createForm;
  await dashboard.go('#/sell');
  // The clocks go forward on 29 March 2037.
  await form.getByLabel('Ends', { exact: true }).fill('2037-03-29T02:30');
  await expectText(form.getByText('The clocks go forward'),
    /there is no 2:30\sAM: 3:30\sAM GMT\+2 is meant\.$/);
  await form.getByLabel('Title').fill('By date');
  await form.getByLabel('Starting bid').fill('5');
  await form.getByRole('button', { name: 'Sell this lot' }).click();
  await expectText(dashboard.statusOf(form), '“By date” is open for bids.');
  const made = (await gavel.auctions()).find(({ name }) => name === 'By date');
  assert.equal(made.closing_time, Date.parse('2037-03-29T03:30:00+02:00') / 1_000);
}, { contextOptions: { timezoneId: 'Europe/Vienna' } });

scenario('bids from a German spreadsheet keep names and amounts, and one answer is for all lines',
  async (dashboard, gavel) => {
    const { id } = await gavel.createAuction({ name: 'From a sheet', starting_bid: 1 });
    await dashboard.go(`#/sell/bids?auction=${id}`);
    const take = (text) => dashboard.bulkForm.getByLabel('CSV file').setInputFiles({
      name: 'bids.csv', mimeType: 'text/csv', buffer: Buffer.from(text, 'latin1'),
    });
    await take('sep=;\r\nJörg Müller;72,50\r\nZoë;1.250\r\n');
    await dashboard.bulkForm.getByRole('button', { name: /Windows-1252$/ }).click();
    await expectText(dashboard.bulkLines.nth(0), /^2\s+Jörg Müller\s+\$72\.50\s+Ready$/);
    await expectText(dashboard.bulkLines.nth(1), /^3\s+Zoë\s+\$1,250\.00\s+Ready$/);
    await take('Jörg;1.100\r\nZoë;1.250\r\n');
    await dashboard.bulkForm.getByRole('button', { name: /Windows-1252$/ }).click();
    await expectText(dashboard.bulkLines.nth(1), /Did you mean/);
    await dashboard.bulkForm.getByRole('button', { name: '$1,100.00' }).click();
    await expectText(dashboard.bulkLines.nth(1), /^2\s+Zoë\s+\$1,250\.00\s+Ready$/);
    await expectCount(dashboard.bulkForm.getByRole('button', { name: /^\$/ }), 0);
  });

// What the page offers for each file: its text, or else its lines in each encoding.
const readingsOf = (...files) => inPage(async (all) => {
  const { readText } = await import('/format/file_text.js');
  const { samplesOfEncodings } = await import('/format/sheets/encoding_samples.js');
  return Promise.all(all.map(async (bytes) => {
    const file = new Blob([new Uint8Array(bytes)]);
    const samples = (await samplesOfEncodings(file)).map((one) => [one.encoding, one.lines]);
    return { text: await readText(file), ...Object.fromEntries(samples) };
  }));
}, files.map((file) => [...file]));

test('UTF-8 and files with a byte order mark are read as they are', async () => {
  const text = 'Jörg Müller;1\r\nO’Brien;2';
  const utf16 = () => Buffer.from(`\ufeff${text}`, 'utf16le');
  const read = await readingsOf(
    Buffer.from(text), Buffer.from(`\ufeff${text}`), utf16(), utf16().swap16());
  assert.deepEqual(read.map((one) => one.text), Array(4).fill(text));
});

test('another file is shown in each encoding, by lines that tell the encodings apart', async () => {
  const [western, polish, mac, stray, russian, japanese, wide, picture] = await readingsOf(...[
    'Name\nO\x92Brien,wine\x96tasting', 'Name\nM\xfcller\nAnn\n\xa3ukasz', 'Name\rJ\x9arg\rAnn',
    'Name\nRen\xe9\nM\xc3\xbcller', 'Name\n\xc8\xe2\xe0\xed', 'Name\n\x93\x63\x92\x86',
    'J\0\xf6\0\n\0', '\x89PNG\0\0\0\0',
  ].map((bytes) => Buffer.from(bytes, 'latin1')));
  assert.deepEqual([western['Windows-1252'], western.Macintosh, western['Windows-1250']],
    [['O’Brien,wine–tasting'], ['OíBrien,wineñtasting'], undefined]);
  assert.deepEqual([polish['Windows-1250'], polish['Windows-1252']],
    [['Müller', 'Łukasz'], ['Müller', '£ukasz']]);
  assert.deepEqual([mac.Macintosh, russian['Windows-1251'], japanese.Shift_JIS, wide['UTF-16LE']],
    [['Jörg'], ['Иван'], ['田中'], ['Jö']]);
  assert.deepEqual([stray['UTF-8'][0], stray['Windows-1252'][0]], ['Müller', 'MÃ¼ller']);
  assert.deepEqual(Object.keys(picture), ['text']);
});

test('the entities of HTML are decoded once, and a link stays as it is', async () => {
  assert.deepEqual(await inPage(async (all) => {
    const { withoutHtml } = await import('/views/staff/import/rows/html_text.js');
    return all.map(withoutHtml);
  }, ['<p>Caf&eacute;&nbsp;&Lstrok;</p><p>2 &lt; 3 &#x1F3BB;</p>', '&amp;lt; <unsigned> ?a&copy=1']),
  ['Café Ł\n2 < 3 🎻', '&lt; <unsigned> ?a&copy=1']);
});

test('CSV files are written for the spreadsheets of the user’s country', async () => {
  for (const [languages, line] of [
    [['en-US'], '1.5,-2.5,-3,"a;b","\'=1+1"\r\n'],
    [['de-AT', 'en'], '1,5;-2,5;-3;"a;b";"\'=1+1"\r\n'],
    [['de-CH'], '1.5;-2.5;-3;"a;b";"\'=1+1"\r\n'],
  ]) {
    assert.equal(await inPage(async (cells) => {
      const { csvLine } = await import('/format/csv.js');
      return csvLine(cells);
    }, [1.5, -2.5, -3, 'a;b', '=1+1'], { languages }), line);
  }
});

test('dates, units and choices follow the page’s language as the user’s country writes them',
  async () => {
    const inLanguage = (lang, languages) => inPage(async (to) => {
      document.documentElement.lang = to;
      const { formatChoices, formatFullTime, formatMoney, formatSpan } = await import(
        '/format/locale.js');
      return [formatFullTime(1_800_000_000), formatSpan(7_200), formatMoney(1_250, 'EUR'),
        formatChoices(['a', 'b'])].join(' | ').replace(/\s/g, ' ');
    }, lang, { languages, timezoneId: 'UTC' });
    assert.equal(await inLanguage('de', ['fr-FR', 'de-AT']),
      '15.01.2027, 08:00:00 | 2 Stunden | € 1.250,00 | a oder b');
    assert.equal(await inLanguage('en', ['de-AT']),
      'Jan 15, 2027, 8:00:00 AM | 2 hours | €1,250.00 | a or b');
  });

test('local times that a change of the clocks skips or repeats are explained', async () => {
  const read = await inPage(async (all) => {
    const { daysAfter, localTimeOf, readLocalTime } = await import('/format/dates.js');
    return all.map((text) => {
      const { at, note = '' } = readLocalTime(text);
      return at === undefined ? null
        : [localTimeOf(at), localTimeOf(daysAfter(at, 1)), note.replace(/\s/g, ' ')];
    });
  }, ['2026-03-28T02:30', '2026-03-29T02:30', '2026-10-25T02:30', '2026-02-31T02:30', ''],
  { timezoneId: 'Europe/Vienna' });
  assert.deepEqual(read, [
    ['2026-03-28T02:30', '2026-03-29T03:30', ''],
    ['2026-03-29T03:30', '2026-03-30T03:30',
      'The clocks go forward then, and there is no 2:30 AM: 3:30 AM GMT+2 is meant.'],
    ['2026-10-25T02:30', '2026-10-26T02:30',
      'The clocks go back then, and 2:30 AM comes twice: 2:30 AM GMT+2 is meant, the first.'],
    null, null,
  ]);
});
