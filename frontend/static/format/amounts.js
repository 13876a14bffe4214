// Parses amounts that users type. In JSON amounts are numbers with at most four decimals.

import { AMOUNT_MAX } from '../limits.js';
import { texts } from '../texts/texts.js';
import {
  decimalsOf, formatChoices, formatMoney, formatOfAmount, lazily, moneyFormat, userLocale,
} from './locale.js';

const IN_NUMBER = ['integer', 'decimal', 'fraction'];

// Without currency and groups. readAmount() returns the same amount for the result.
export function formatForField(amount, currency = null) {
  return formatOfAmount(amount, currency).formatToParts(amount)
    .filter(({ type }) => IN_NUMBER.includes(type)).map(({ value }) => value).join('');
}

const INVISIBLE = /[\u00ad\u061c\u200b-\u200f\u202a-\u202e\u2060-\u2069\ufeff]/g;
// These signs only separate thousands, and this one only decimals.
const GROUPS = /[\s'’`´٬]/g;
const DECIMAL = '٫';

// A number may use the point or the comma as the decimal sign.
const NOTATIONS = [['.', ','], [',', '.']].map(([decimal, group]) => {
  const thousands = `[1-9]\\d{0,2}([ ${group}])\\d{3}(?:\\1\\d{3})*`;
  const lakhs = `[1-9]\\d?([ ${group}])(?:\\d{2}\\2)+\\d{3}`;
  return {
    decimal,
    form: new RegExp(`^(?:\\d*|${thousands}|${lakhs})(?:[${decimal}${DECIMAL}]\\d*)?$`),
    groups: new RegExp(`[ ${group}]`, 'g'),
  };
});

// The signs and the names of the currency in the user's locale.
const ownNotation = lazily((to, currency) => {
  const parts = moneyFormat(currency, 'cents').formatToParts(1234567.5);
  const signOf = (type) => parts.find((part) => part.type === type)?.value ?? ' ';
  const code = moneyFormat(currency).resolvedOptions().currency;
  const names = ['narrowSymbol', 'symbol', 'code'].map((currencyDisplay) => (
    new Intl.NumberFormat(to, { style: 'currency', currency: code, currencyDisplay })
      .formatToParts(1).find(({ type }) => type === 'currency')?.value ?? ''));
  return { decimal: signOf('decimal'), group: signOf('group'), names: names.map(nameOnly) };
});

const usualFraction = lazily(() => new Intl.NumberFormat(userLocale()).format(0.5));

function nameOnly(text) {
  return text.replace(INVISIBLE, '').replace(/[\s.]/g, '').toLowerCase();
}

// Reads an amount in any common notation. Returns one of
//   { amount }            a number
//   { problem }           a sentence for the user
//   { problem, choices }  the text has two meanings: "1.250" is 1250 in Rome and 1.25 in Boston.
//                         The problem asks which of these amounts is meant.
// Options:
//   currency  null for the default
//   zero      whether zero is valid
//   fits(amount)  excludes meanings that are impossible here, such as a bid below the price
//   decimal   the decimal sign, '.' or ',', if other amounts show it (see decimalSignIn)
export function readAmount(text, {
  currency = null, zero = false, fits = () => true, decimal = null,
} = {}) {
  const { number, problem } = numberIn(text, currency);
  if (problem !== undefined) return { problem };
  const all = meaningsOf(number);
  if (all.length === 0) return { problem: notDigits(currency) };
  const meant = whichIsMeant(all, number, { currency, fits, decimal });
  if (meant !== null) return checked(meant.digits, currency, zero);
  const choices = all.map(({ digits }) => checked(digits, currency, zero).amount)
    .filter((amount) => amount !== undefined);
  if (choices.length === 0) return checked(all[0].digits, currency, zero);
  const written = choices.map((amount) => formatMoney(amount, currency));
  return { problem: texts.format.didYouMean({ amounts: formatChoices(written) }), choices };
}

// The decimal sign that all these amounts can have, if one of them shows it; otherwise null.
export function decimalSignIn(texts) {
  const shown = new Set();
  for (const text of texts) {
    const { number = '' } = numberIn(text, null);
    const meanings = /[.,]/.test(number) ? meaningsOf(number) : [];
    if (meanings.length === 1) shown.add(meanings[0].decimal);
  }
  return shown.size === 1 ? [...shown][0] : null;
}

// Returns { number }, with ASCII digits and without the currency, or { problem }.
function numberIn(text, currency) {
  const own = ownNotation(currency);
  const plain = [...text.replace(INVISIBLE, '')].map(inAscii).join('').trim();
  if (plain === '') return { problem: texts.format.amountWanted };
  const parts = /^(\D*?)([.,٫]?\d(?:.*\d)?[.,٫]?)(\D*)$/su.exec(plain);
  if (parts === null) return { problem: notDigits(currency) };
  const [, before, found, after] = parts;
  // The point of "kr.500" belongs to the currency.
  const number = /[\p{L}/]$/u.test(before) ? found.replace(/^\./, '') : found;
  if (/[-−]/.test(before)) return { problem: texts.format.notNegative };
  const end = /[.,]$/.test(number) ? after.replace(/^[-–—]+/, '') : after; // "5,–" is 5
  for (const name of [nameOnly(before), nameOnly(end)]) {
    if (name === '' || own.names.includes(name)) continue;
    const isOther = /^(?:\p{Sc}|[a-z]{3})$/u.test(name);
    if (!isOther) return { problem: notDigits(currency) };
    if (currency !== null) return { problem: texts.format.otherCurrency({ currency }) };
    if (!/\p{Sc}/u.test(name)) return { problem: notDigits(currency) };
  }
  const known = number.replace(GROUPS, ' ');
  // Some locales have a decimal sign of their own: "5$50" in Cape Verde.
  const unusual = !/[\s.,]/.test(own.decimal);
  return { number: unusual ? known.replace(own.decimal, DECIMAL) : known };
}

// Digits of other scripts and full-width signs.
function inAscii(sign) {
  if (sign < '\u0080') return sign;
  if (sign >= '\uff01' && sign <= '\uff5e') {
    return String.fromCharCode(sign.charCodeAt(0) - 0xfee0);
  }
  if (!/\p{Nd}/u.test(sign)) return sign;
  // The digits of a script follow each other from zero to nine.
  const code = sign.codePointAt(0);
  let value = 0;
  while (/\p{Nd}/u.test(String.fromCodePoint(code - value - 1))) value += 1;
  return String(value % 10);
}

// Returns { digits, decimal } for each notation in which the number is valid and different.
function meaningsOf(number) {
  const found = [];
  for (const { decimal, form, groups } of NOTATIONS) {
    if (!form.test(number)) continue;
    const digits = number.replace(groups, '').replace(/[,٫]/, '.');
    if (/\d/.test(digits) && found[0]?.digits !== digits) found.push({ digits, decimal });
  }
  // The amount without decimals first.
  return found.sort((one, other) => one.digits.includes('.') - other.digits.includes('.'));
}

// Returns null if the user must choose.
function whichIsMeant(all, number, { currency, fits, decimal }) {
  if (all.length === 1) return all[0];
  const fitting = all.filter(({ digits }) => fits(Number(digits)));
  if (fitting.length === 1) return fitting[0];
  if (decimal !== null) return all.find((meaning) => meaning.decimal === decimal);
  // The number is like 1.234: one sign before three digits.
  const own = ownNotation(currency);
  const [whole, fraction] = all;
  // An Italian may write 1,250 for 1.25, also on an English page.
  const isGroup = number.includes(own.group) && !usualFraction().includes(own.group);
  if (isGroup) return whole;
  const isUsual = currency !== null && decimalsOf(currency) === 3;
  return isUsual && number.includes(own.decimal) ? fraction : null;
}

// The decimal sign with which the text means this amount.
export function decimalSignOf(text, currency, amount) {
  return ['.', ','].find((decimal) => readAmount(text, { currency, decimal }).amount === amount);
}

function checked(digits, currency, zero) {
  if ((digits.split('.')[1] ?? '').replace(/0+$/, '').length > decimalsOf(currency)) {
    return { problem: currency === null
      ? texts.format.fourDecimals
      : texts.format.decimals({ currency, most: decimalsOf(currency) }) };
  }
  const amount = Number(digits);
  if (amount === 0 && !zero) return { problem: texts.format.aboveZero };
  if (amount > AMOUNT_MAX) {
    return { problem: texts.format.tooMuch({ most: formatMoney(AMOUNT_MAX, currency) }) };
  }
  return { amount };
}

function notDigits(currency) {
  const example = decimalsOf(currency) === 0 ? 1250 : 1250.5;
  return texts.format.inDigits({ example: formatForField(example, currency) });
}
