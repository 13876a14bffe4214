// Formats amounts, numbers, times and durations in the page's language, as usual in the user's
// country. Times are Unix seconds with a fraction.

import { AMOUNT_DECIMALS } from '../limits.js';
import { texts } from '../texts/texts.js';

const FIRST_LANGUAGE = 'en';

// The language of the page, for example 'de'.
export function language() {
  return pageLanguage().split('-', 1)[0];
}

function pageLanguage() {
  return globalThis.document?.documentElement.lang || FIRST_LANGUAGE;
}

let known = { pageLanguage: null, locale: null };

// The user's variant of the page's language: de-AT for a German page in Austria.
export function locale() {
  const now = pageLanguage();
  if (now !== known.pageLanguage) {
    const isSame = (wanted) => wanted.split('-', 1)[0] === language();
    known = {
      pageLanguage: now, locale: globalThis.navigator?.languages?.find(isSame) ?? now,
    };
  }
  return known.locale;
}

// The first language of the browser. The page may have no texts in it.
export function userLocale() {
  try {
    return Intl.getCanonicalLocales(globalThis.navigator?.languages?.[0])[0] ?? locale();
  } catch {
    return locale(); // WebKit on Linux can report "C", which is not a language tag
  }
}

// make(locale, ...given) is called once for each locale and `given`: creating an Intl formatter
// takes milliseconds, and the first view needs only a few.
export function lazily(make) {
  let madeFor = null;
  let made;
  return (...given) => {
    if (madeFor !== locale()) {
      madeFor = locale();
      made = new Map();
    }
    const key = given.join();
    if (!made.has(key)) made.set(key, make(madeFor, ...given));
    return made.get(key);
  };
}

// For amounts without a currency.
const DEFAULT_CURRENCY = 'USD';
// ISO 4217, as in common/base/currency.cpp; all other currencies have two decimals. Browsers follow
// local habits instead, and would round HUF 102.50.
const CURRENCIES_BY_DECIMALS = {
  0: 'BIF CLP DJF GNF ISK JPY KMF KRW PYG RWF UGX UYI VND VUV XAF XOF XPF',
  3: 'BHD IQD JOD KWD LYD OMR TND',
  4: 'CLF UYW',
};
const DECIMALS = new Map(Object.entries(CURRENCIES_BY_DECIMALS).flatMap(([decimals, codes]) => (
  codes.split(' ').map((code) => [code, Number(decimals)]))));
const MONEY_KINDS = {
  cents: { minimumFractionDigits: 2, maximumFractionDigits: 2 },
  precise: { minimumFractionDigits: AMOUNT_DECIMALS, maximumFractionDigits: AMOUNT_DECIMALS },
  whole: { minimumFractionDigits: 0, maximumFractionDigits: 0 },
};
export const moneyFormat = lazily((to, currency, kind = 'usual') => new Intl.NumberFormat(to, {
  style: 'currency', currency: currency || DEFAULT_CURRENCY, currencyDisplay: 'narrowSymbol',
  minimumFractionDigits: decimalsOf(currency || DEFAULT_CURRENCY),
  maximumFractionDigits: decimalsOf(currency || DEFAULT_CURRENCY),
  ...MONEY_KINDS[kind],
}));

// The format of one amount. Without a currency it has two or four decimals, never three: 1.234
// could be read as a thousand.
export function formatOfAmount(amount, currency) {
  if (currency !== null) return moneyFormat(currency);
  const cents = Math.round(amount * 10 ** AMOUNT_DECIMALS) % 10 ** (AMOUNT_DECIMALS - 2) === 0;
  return moneyFormat(null, cents ? 'cents' : 'precise');
}

const whole = lazily((to) => new Intl.NumberFormat(to));

// Above this a double cannot represent every integer, and the digits would not fit.
const LONGEST_WRITTEN_OUT = 1e15;

// currency: an ISO 4217 code, or null for the default.
export function formatMoney(amount, currency = null) {
  if (!Number.isFinite(amount)) return '–';
  if (Math.abs(amount) >= LONGEST_WRITTEN_OUT) return `$${amount.toExponential()}`;
  return formatOfAmount(amount, currency).format(amount);
}

// Whole amounts without decimals, for buttons and sentences: "Bid $62".
export function formatMoneyBriefly(amount, currency = null) {
  return Number.isInteger(amount) && amount < LONGEST_WRITTEN_OUT
    ? moneyFormat(currency, 'whole').format(amount) : formatMoney(amount, currency);
}

// The price of a lot, or a bid. Lots without a currency keep the decimals of the first page.
export function formatPrice(amount, currency = null) {
  return currency === null ? formatMoney(amount) : formatMoneyBriefly(amount, currency);
}

// The number of decimals of the currency.
export function decimalsOf(currency) {
  return currency === null ? AMOUNT_DECIMALS : DECIMALS.get(currency) ?? 2;
}

export function formatWhole(number) {
  return Number.isFinite(number) ? whole().format(number) : '–';
}

const withTenths = lazily((to) => new Intl.NumberFormat(to, {
  minimumFractionDigits: 1, maximumFractionDigits: 1,
}));

export function formatTenths(number) {
  return Number.isFinite(number) ? withTenths().format(number) : '–';
}

const percent = lazily((to) => new Intl.NumberFormat(to, {
  style: 'unit', unit: 'percent', maximumFractionDigits: 3,
}));

export function formatPercent(number) {
  return percent().format(number);
}

const eitherOf = lazily((to) => new Intl.ListFormat(to, { type: 'disjunction' }));

// "a, b or c"
export function formatChoices(items) {
  return eitherOf().format(items);
}

const dateFormat = (options) => lazily((to) => new Intl.DateTimeFormat(to, options));
const timeOfDay = dateFormat({ timeStyle: 'medium' });
const shortTime = dateFormat({ timeStyle: 'short' });
const fullTime = dateFormat({ dateStyle: 'medium', timeStyle: 'medium' });
const fullMinute = dateFormat({ dateStyle: 'medium', timeStyle: 'short' });
const dayAndTime = dateFormat({
  month: 'short', day: 'numeric', hour: 'numeric', minute: '2-digit',
});

const DAY_SECONDS = 86_400;
const SECONDS_IN = { day: DAY_SECONDS, hour: 3_600, minute: 60, second: 1 };

function dateOf(unixSeconds) {
  const date = new Date(unixSeconds * 1000);
  return Number.isNaN(date.getTime()) ? null : date;
}

// Times of other days include the date.
export function formatTime(unixSeconds) {
  const date = dateOf(unixSeconds);
  if (date === null) return '';
  const today = date.toDateString() === new Date().toDateString();
  return today ? timeOfDay().format(date) : dayAndTime().format(date);
}

// A time of day without seconds.
export function formatMinute(unixSeconds) {
  const date = dateOf(unixSeconds);
  return date === null ? '' : shortTime().format(date);
}

export function formatFullTime(unixSeconds) {
  const date = dateOf(unixSeconds);
  return date === null ? '' : fullTime().format(date);
}

export function formatFullMinute(unixSeconds) {
  const date = dateOf(unixSeconds);
  return date === null ? '' : fullMinute().format(date);
}

const dayIn = lazily((to, timeZone) => {
  try {
    return new Intl.DateTimeFormat(to, { dateStyle: 'medium', timeZone });
  } catch {
    return new Intl.DateTimeFormat(to, { dateStyle: 'medium' }); // the browser lacks this zone
  }
});

const eventTime = lazily((to, timeZone, withYear, withZone) => new Intl.DateTimeFormat(to, {
  weekday: 'long', day: 'numeric', month: 'long', hour: 'numeric', minute: '2-digit', timeZone,
  year: withYear ? 'numeric' : undefined, timeZoneName: withZone ? 'short' : undefined,
}));

// The time at the place of an event. It names the zone if the device's clock shows another time.
export function formatEventTime(unixSeconds, timeZone) {
  const date = dateOf(unixSeconds);
  if (date === null) return '';
  const withYear = date.getFullYear() !== new Date().getFullYear();
  const written = (zone, withZone) => eventTime(zone, withYear, withZone).format(date);
  const here = written(undefined, false);
  try {
    return written(timeZone, false) === here ? here : written(timeZone, true);
  } catch {
    return written(undefined, true); // the browser lacks this zone
  }
}

// timeZone: undefined for that of the device.
export function formatDay(unixSeconds, timeZone) {
  const date = dateOf(unixSeconds);
  return date === null ? '' : dayIn(timeZone).format(date);
}

// The narrow German units do not match: "1h 05 Min.".
const unit = (name, options) => lazily((to) => new Intl.NumberFormat(to, {
  style: 'unit', unit: name, unitDisplay: language() === 'en' ? 'narrow' : 'short', ...options,
}));
const twoDigits = { minimumIntegerDigits: 2 };
const days = unit('day');
const hours = unit('hour');
const minutes = unit('minute');
const seconds = unit('second');
const hoursAfter = unit('hour', twoDigits);
const minutesAfter = unit('minute', twoDigits);
const secondsAfter = unit('second', twoDigits);
const tenths = unit('second', { minimumFractionDigits: 1, maximumFractionDigits: 1 });

// Below this the countdown shows tenths.
const TENTHS_BELOW_SECONDS = 10;

export function formatRemaining(remaining, atLast = texts.format.ending) {
  // Only the server ends an auction, so the page does not say "Ended" before.
  if (remaining <= 0) return atLast;
  if (remaining < TENTHS_BELOW_SECONDS) return tenths().format(Math.ceil(remaining * 10) / 10);
  return formatDuration(Math.ceil(remaining));
}

// In at most two units. The argument has no fraction.
export function formatDuration(whole) {
  const d = Math.floor(whole / DAY_SECONDS);
  const h = Math.floor(whole / 3_600) % 24;
  const m = Math.floor(whole / 60) % 60;
  const s = Math.floor(whole) % 60;
  if (d > 0) return `${days().format(d)} ${hoursAfter().format(h)}`;
  if (h > 0) return `${hours().format(h)} ${minutesAfter().format(m)}`;
  if (m > 0) return `${minutes().format(m)} ${secondsAfter().format(s)}`;
  return seconds().format(s);
}

// In one unit with its full name if that is exact. The argument has no fraction.
export function formatSpan(whole) {
  const fits = ['day', 'hour', 'minute', 'second']
    .find((name) => whole % SECONDS_IN[name] === 0 || name === 'second');
  if (fits === 'second' && whole > SECONDS_IN.minute) return formatDuration(whole);
  return new Intl.NumberFormat(locale(), {
    style: 'unit', unit: fits, unitDisplay: 'long',
  }).format(whole / SECONDS_IN[fits]);
}

const relative = lazily((to) => new Intl.RelativeTimeFormat(to));

// "in 3 minutes", or "2 days ago" if `seconds` is negative.
export function formatRelative(seconds) {
  const unit = Object.keys(SECONDS_IN)
    .find((name) => Math.abs(seconds) >= SECONDS_IN[name]) ?? 'second';
  return relative().format(Math.round(seconds / SECONDS_IN[unit]), unit);
}

export function formatMilliseconds(ms) {
  if (!Number.isFinite(ms)) return '–';
  return millisecond().format(ms < 10 ? Math.round(ms * 10) / 10 : Math.round(ms));
}

const millisecond = lazily((to) => new Intl.NumberFormat(to, {
  style: 'unit', unit: 'millisecond', maximumFractionDigits: 1,
}));
