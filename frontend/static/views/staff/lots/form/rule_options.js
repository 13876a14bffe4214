// The rules of a new lot. Those that most houses want are switched on. All fields are behind "More
// rules", and depend on the format.

import { decimalSignIn, formatForField, readAmount } from '../../../../format/amounts.js';
import { readLocalTime } from '../../../../format/dates.js';
import { decimalsOf, formatRelative, formatWhole } from '../../../../format/locale.js';
import { SOFT_CLOSE_MAX_MINUTES, SOFT_CLOSE_MAX_TIMES } from '../../../../limits.js';
import { AmountField } from '../../../../parts/amount_field.js';
import { check, select, textInput } from '../../../../parts/controls.js';
import { element, setText } from '../../../../parts/element.js';
import { Field } from '../../../../parts/field.js';
import { unitsProblem } from '../../../../parts/lot_entries.js';
import { texts } from '../../../../texts/staff_texts.js';
import { readSeller } from '../../guests/fields/consignors.js';

const FORMATS = {
  english: texts.selling.english, sealed_first_price: texts.selling.sealedFirstPrice,
  vickrey: texts.selling.vickrey, dutch: texts.selling.dutch,
};
const STEPS = {
  usual: texts.selling.stepsUsual, fixed: texts.selling.stepsFixed, table: texts.selling.stepsTable,
  none: texts.selling.stepsNone,
};
const BUY_NOW = {
  until_first_bid: texts.selling.untilFirstBid, always: texts.selling.always,
};
// eBay's table begins with steps of 0.05, so currencies without decimals have steps a hundred times
// as large.
const STEPS_WITHOUT_DECIMALS = [
  { below: 100, step: 5 }, { below: 500, step: 25 }, { below: 2_500, step: 50 },
  { below: 10_000, step: 100 }, { below: 25_000, step: 250 }, { below: 50_000, step: 500 },
  { below: 100_000, step: 1_000 }, { below: 250_000, step: 2_500 }, { below: 500_000, step: 5_000 },
  { step: 10_000 },
];
// In a sale people bid aloud and on paper, too, so the usual steps are whole amounts.
const WHOLE_STEPS = [
  { below: 20, step: 1 }, { below: 50, step: 2 }, { below: 200, step: 5 }, { below: 500, step: 10 },
  { below: 1_000, step: 25 }, { below: 5_000, step: 50 }, { step: 100 },
];
const EXTENSION_MINUTES = 2;
const USUAL_RULES = {
  proxy: true, increments: 'ebay', soft_close: { extension_seconds: EXTENSION_MINUTES * 60 },
};

// The values with which a lot declines the defaults of its sale.
export const RULES_OFF = {
  format: 'english', proxy: false, increments: 'none', soft_close: null, retractions: false,
  live: false, bids_on_steps: false,
};
// The controls for the defaults of a sale.
export const OF_SALE = [
  'format', 'proxy', 'steps', 'step', 'steps_table', 'soft_minutes', 'soft_times', 'hard_end',
  'retractions', 'buy_now_policy', 'live', 'bids_on_steps',
];

const OF_FORMAT = {
  english: ['proxy', 'steps', 'step', 'table', 'onSteps', 'soft', 'softTimes', 'hardEnd', 'reserve',
    'buyNow', 'policy', 'retractions'],
  sealed_first_price: ['reserve'],
  vickrey: ['reserve'],
  live: ['steps', 'step', 'table', 'onSteps', 'reserve'],
  dutch: ['floor', 'fall', 'interval'],
};

export class RuleOptions {
  #identity;
  #clock;
  #houseCurrency = null;
  #purpose = 'lot';
  #sale = null;
  #saleCurrency = null;
  #saleValues = '';
  #hasEnd = true;
  #summary = element('p', { className: 'rules-summary label' });
  #details;
  #format = new Field(texts.selling.format, select('format', FORMATS));
  #live = check('live', texts.selling.live);
  #units = new Field(texts.selling.units, textInput('units', { inputMode: 'numeric' }),
    texts.selling.unitsHint);
  #shared = {
    seller: new Field(texts.selling.seller, textInput('seller'), texts.selling.sellerHint),
    opens: new Field(texts.selling.opens, textInput('opens_at', { type: 'datetime-local' }),
      texts.selling.opensHint),
    currency: new Field(texts.selling.currency, textInput('currency', { maxLength: 3 }),
      texts.selling.currencyHint),
  };
  #ofFormat = {
    proxy: check('proxy', texts.selling.proxy, true),
    steps: new Field(texts.selling.steps, select('steps', STEPS)),
    step: new AmountField(texts.selling.step, { name: 'step' }).sentAs('increments'),
    table: new Field(texts.selling.table, element('textarea', {
      name: 'steps_table', rows: 3, spellcheck: false, placeholder: texts.selling.tableExample,
    }), texts.selling.tableHint).sentAs('increments'),
    onSteps: check('bids_on_steps', texts.selling.onSteps),
    reserve: new AmountField(texts.selling.reserve, { name: 'reserve' }, texts.selling.reserveHint),
    buyNow: new AmountField(texts.selling.buyNow, { name: 'buy_now_price' }),
    policy: new Field(texts.selling.policy, select('buy_now_policy', BUY_NOW)),
    soft: new Field(texts.selling.soft, textInput('soft_minutes', {
      inputMode: 'numeric', defaultValue: String(EXTENSION_MINUTES),
    }), texts.selling.softHint).sentAs('soft_close'),
    softTimes: new Field(texts.selling.softTimes,
      textInput('soft_times', { inputMode: 'numeric' })).sentAs('soft_close.max_times'),
    hardEnd: new Field(texts.selling.hardEnd,
      textInput('hard_end', { type: 'datetime-local' })).sentAs('soft_close.hard_end'),
    retractions: check('retractions', texts.selling.retractions),
    floor: new AmountField(texts.selling.floor, { name: 'floor' }).sentAs('dutch.floor'),
    fall: new AmountField(texts.selling.fall, { name: 'fall' }).sentAs('dutch.step'),
    interval: new Field(texts.selling.interval, textInput('interval', {
      inputMode: 'numeric', defaultValue: '60',
    })).sentAs('dutch.interval_seconds'),
  };

  constructor({ identity, clock }) {
    this.#identity = identity;
    this.#clock = clock;
    const parts = [this.#format, ...Object.values(this.#ofFormat), ...Object.values(this.#shared)];
    this.#details = element('details', { className: 'more-options' },
      element('summary', { textContent: texts.selling.moreRules }),
      element('div', { className: 'options' }, ...parts.map(({ root }) => root)));
    this.root = element('div', { className: 'rule-options' },
      this.#live.root, this.#units.root, this.#summary, this.#details);
    for (const { root } of [this.#format, this.#ofFormat.table]) root.classList.add('is-wide');
    this.root.addEventListener('input', () => this.#show());
    this.#show();
  }

  // Only operators sell for others.
  draw() {
    this.#shared.seller.root.hidden = !this.#identity.isOperator || this.#purpose === 'defaults';
  }

  // 'lot' for a new lot, 'edit' for the few rules that can change later, 'defaults' for a sale.
  set purpose(purpose) {
    this.#purpose = purpose;
    if (purpose === 'defaults') this.#format.control.querySelector('[value="dutch"]').remove();
    if (purpose === 'edit') this.#details.open = true;
    this.draw();
    this.#show();
  }

  // Fills in the defaults of the sale, or with null the usual rules.
  set sale(sale) {
    this.#sale = sale;
    this.#saleCurrency = sale?.currency ?? null;
    const values = ruleValues({ ...sale?.defaults ?? USUAL_RULES, currency: this.#saleCurrency });
    for (const control of this.#saleControls) {
      if (control.type === 'checkbox') control.checked = values[control.name];
      else control.value = values[control.name] ?? '';
    }
    this.#saleValues = this.#ruleValues;
    this.#shared.seller.setHint(sale === null
      ? texts.selling.sellerHint : texts.selling.consignorHint);
    this.#ofFormat.reserve.setHint(sale?.rehearsal
      ? texts.selling.rehearsedReserveHint : texts.selling.reserveHint);
    this.#show();
  }

  // For the defaults of a sale whose currency is being entered.
  set saleCurrency(code) {
    this.#saleCurrency = code;
  }

  proposeSteps(areOn) {
    this.#ofFormat.onSteps.control.checked = areOn;
    this.#show();
  }

  unfold() {
    this.#details.open = true;
  }

  refuseSeller(problem) {
    this.#shared.seller.showProblem(problem);
  }

  set isLive(isLive) {
    this.#live.control.checked = isLive;
    this.#show();
  }

  get isLive() { return this.#isOfSale && this.#live.control.checked; }

  // A key of OF_FORMAT.
  get #kind() { return this.isLive ? 'live' : this.#format.value; }

  get differsFromSale() { return this.#ruleValues !== this.#saleValues; }

  get #saleControls() { return OF_SALE.map((name) => this.root.querySelector(`[name="${name}"]`)); }

  get #ruleValues() {
    return JSON.stringify(this.#saleControls.map(({ checked, value }) => [checked, value]));
  }

  // Returns the request's fields, or null after showing the problems.
  read() {
    const format = this.#kind;
    const fields = {};
    const right = [
      this.#purpose === 'defaults' || this.#readShared(fields),
      this.#purpose === 'edit' ? this.#readAmount('reserve', 'reserve', fields, { optional: true })
        : this.#readOfFormat(format, fields),
    ].every(Boolean);
    if (!right) {
      this.#details.open = true;
      return null;
    }
    if (this.#purpose === 'edit') return { reserve: null, seller: null, ...fields };
    return this.#purpose === 'lot' && this.#sale !== null ? this.#inSale(fields) : fields;
  }

  // The sale gives a lot the rules that its request does not name.
  #inSale(fields) {
    const own = { ...fields, sale_id: this.#sale.id };
    for (const [rule, off] of Object.entries(RULES_OFF)) {
      if (!this.differsFromSale) delete own[rule];
      else if (rule in this.#sale.defaults) own[rule] ??= off;
    }
    return own;
  }

  // code: null if the house has chosen none. Lots then have the server's default.
  set houseCurrency(code) {
    this.#houseCurrency = code;
    this.#shared.currency.control.placeholder = code ?? '';
  }

  // Null for the default.
  get currency() {
    if (this.#saleCurrency !== null) return this.#saleCurrency;
    const code = this.#shared.currency.value.trim().toUpperCase();
    return /^[A-Z]{3}$/.test(code) ? code : this.#houseCurrency;
  }

  // Without an end there is nothing that a late bid could extend.
  set hasEnd(hasEnd) {
    if (this.#hasEnd === hasEnd) return;
    this.#hasEnd = hasEnd;
    this.#show();
  }

  // When the auction opens, in Unix seconds; null if at once.
  get opensAt() {
    return this.#sale === null ? readLocalTime(this.#shared.opens.value).at ?? null : null;
  }

  // The meaning of the starting bid in this format.
  get startInWords() {
    const format = this.#kind;
    if (format === 'dutch') return texts.selling.startFalls;
    const canBeBid = format !== 'english' || this.#ofFormat.steps.value !== 'none';
    return canBeBid ? texts.selling.startLeast : texts.selling.startBelow;
  }

  #show() {
    const shown = new Set(OF_FORMAT[this.#kind]);
    const { proxy, steps, onSteps, buyNow, hardEnd } = this.#ofFormat;
    if (!this.#hasEnd) shown.delete('soft');
    if (steps.value !== 'fixed') shown.delete('step');
    if (steps.value !== 'table') shown.delete('table');
    if (steps.value === 'none' && !this.isLive) shown.delete('onSteps');
    if (this.#purpose === 'defaults') {
      for (const name of ['reserve', 'buyNow', 'hardEnd']) shown.delete(name);
    } else if (buyNow.value.trim() === '') shown.delete('policy');
    if (!this.#extends) for (const name of ['softTimes', 'hardEnd']) shown.delete(name);
    const isEdit = this.#purpose === 'edit';
    for (const [name, { root }] of Object.entries(this.#ofFormat)) {
      root.hidden = !shown.has(name) || (isEdit && name !== 'reserve');
    }
    const { opens, currency } = this.#shared;
    currency.root.hidden = this.#isOfSale;
    opens.root.hidden = this.#isOfSale || isEdit;
    this.#format.root.hidden = isEdit || this.isLive;
    // The house decides which lots are called.
    const { isOperator } = this.#identity;
    this.#live.root.hidden = isEdit || !this.#isOfSale || !isOperator;
    if (!isOperator) this.#live.control.checked = Boolean(this.#sale?.defaults?.live);
    this.#units.root.hidden = this.#purpose !== 'lot' || !this.isLive || !isOperator;
    this.#summary.hidden = isEdit;
    const { at, note } = readLocalTime(opens.value);
    opens.setHint(note ?? (at === undefined
      ? texts.selling.opensHint : formatRelative(at - this.#clock.now())));
    hardEnd.setHint(readLocalTime(hardEnd.value).note ?? '');
    const sentences = [this.isLive ? texts.selling.liveSummary : FORMATS[this.#format.value]];
    if (shown.has('proxy') && proxy.control.checked) sentences.push(texts.selling.hasMaximums);
    if (shown.has('onSteps') && onSteps.control.checked) sentences.push(texts.selling.hasSteps);
    if (shown.has('softTimes')) sentences.push(texts.selling.hasExtension);
    setText(this.#summary, sentences.map((sentence) => `${sentence}.`).join(' '));
  }

  get #isOfSale() { return this.#sale !== null || this.#purpose === 'defaults'; }

  get #extends() {
    return this.#hasEnd && this.#ofFormat.soft.value.trim() !== '';
  }

  #readShared(fields) {
    const { seller, opens, currency } = this.#shared;
    const sellsForOther = this.#identity.isOperator && seller.value.trim() !== '';
    if (sellsForOther) fields.seller = readSeller(this.#identity, seller.value);
    const isCode = /^([a-z]{3})?$/i.test(currency.value.trim());
    if (this.currency !== null && !this.#isOfSale) fields.currency = this.currency;
    return [
      seller.showProblem(fields.seller === null ? texts.selling.sellerWanted : null),
      currency.showProblem(isCode || this.#isOfSale ? null : texts.selling.currencyWanted),
      opens.root.hidden || readTime(opens, 'opens_at', fields),
    ].every(Boolean);
  }

  #readOfFormat(format, fields) {
    if (format === 'live') return this.#readLive(fields);
    if (format !== 'english') fields.format = format;
    if (format === 'dutch') return this.#readDutch(fields);
    const right = [this.#readAmount('reserve', 'reserve', fields, { optional: true })];
    if (format === 'english') right.push(this.#readEnglish(fields));
    return right.every(Boolean);
  }

  #readEnglish(fields) {
    const { proxy, steps, buyNow, policy, retractions } = this.#ofFormat;
    if (proxy.control.checked) fields.proxy = true;
    if (retractions.control.checked) fields.retractions = true;
    const right = [
      this.#readAmount('buyNow', 'buy_now_price', fields, { optional: true }),
      this.#readIncrements(fields, steps.value),
      this.#readSoftClose(fields),
    ];
    const hasPolicy = this.#purpose === 'defaults'
      ? policy.value === 'always' : buyNow.value.trim() !== '';
    if (hasPolicy) fields.buy_now_policy = policy.value;
    const stepless = fields.proxy && steps.value === 'none' && this.currency === null;
    right.push(steps.showProblem(stepless ? texts.selling.stepsWanted : null));
    return right.every(Boolean);
  }

  // An auctioneer needs steps.
  #readLive(fields) {
    const steps = this.#ofFormat.steps.value;
    const text = this.#units.root.hidden ? '' : this.#units.value.trim();
    Object.assign(fields, { live: true, proxy: true }, text === '' ? {} : { units: Number(text) });
    return [
      this.#units.showProblem(text === '' ? null : unitsProblem(text)),
      this.#readAmount('reserve', 'reserve', fields, { optional: true }),
      this.#readIncrements(fields, steps === 'none' ? 'usual' : steps),
    ].every(Boolean);
  }

  #readIncrements(fields, steps) {
    if (steps !== 'none' && this.#ofFormat.onSteps.control.checked) fields.bids_on_steps = true;
    if (steps === 'usual') {
      const usual = this.#isOfSale ? WHOLE_STEPS : 'ebay';
      fields.increments = decimalsOf(this.currency) === 0 ? STEPS_WITHOUT_DECIMALS : usual;
    }
    if (steps === 'fixed') return this.#readAmount('step', 'increments', fields);
    return steps !== 'table' || this.#readTable(fields);
  }

  #readTable(fields) {
    const { table } = this.#ofFormat;
    fields.increments = readSteps(table.value, this.currency);
    return table.showProblem(fields.increments === null
      ? texts.selling.tableWanted : null);
  }

  #readSoftClose(fields) {
    const { soft, softTimes, hardEnd } = this.#ofFormat;
    if (!this.#extends) return soft.showProblem(null);
    const { amount: minutes, problem } = readAmount(soft.value);
    const seconds = Math.round(minutes * 60);
    if (problem !== undefined || seconds < 1 || minutes > SOFT_CLOSE_MAX_MINUTES) {
      return soft.showProblem(
        texts.selling.minutesWanted({ most: formatWhole(SOFT_CLOSE_MAX_MINUTES) }));
    }
    const times = softTimes.value.trim() === '' ? null : Number(softTimes.value);
    fields.soft_close = {
      window_seconds: seconds, extension_seconds: seconds, max_times: times, hard_end: null,
    };
    const countable = times === null || (Number.isSafeInteger(times) && times > 0);
    return [
      soft.showProblem(null), readTime(hardEnd, 'hard_end', fields.soft_close),
      softTimes.showProblem(countable ? null : texts.selling.wholeWanted),
    ].every(Boolean);
  }

  #readDutch(fields) {
    const { interval } = this.#ofFormat;
    fields.dutch = {};
    const seconds = Number(interval.value);
    fields.dutch.interval_seconds = seconds;
    return [
      this.#readAmount('floor', 'floor', fields.dutch),
      this.#readAmount('fall', 'step', fields.dutch),
      interval.showProblem(
        Number.isSafeInteger(seconds) && seconds > 0 ? null : texts.selling.wholeWanted),
    ].every(Boolean);
  }

  #readAmount(from, to, fields, { optional = false } = {}) {
    const field = this.#ofFormat[from];
    if (optional && field.value.trim() === '') return field.showProblem(null);
    fields[to] = field.read({ currency: this.currency });
    return fields[to] !== undefined;
  }
}

// Lines are `1 below 100`; the last line has only the step. Returns null for other text.
function readSteps(text, currency) {
  const lines = text.split('\n').map((line) => line.trim()).filter((line) => line !== '');
  const amounts = lines.map((line) => line.split(/\s+(?:below|unter)\s+/i));
  const decimal = decimalSignIn(amounts.flat());
  const rows = amounts.map((words) => {
    const [step, below] = words.map((word) => readAmount(word, { currency, decimal }).amount);
    return below === undefined ? { step } : { step, below };
  });
  const right = rows.length > 0 && rows.every(({ step, below }, i) => (
    step !== undefined && (below !== undefined) === (i < rows.length - 1)));
  return right ? rows : null;
}

// Sets fields[name], unless the field is empty. Returns whether its time is valid.
function readTime(field, name, fields) {
  const { badInput } = field.control.validity;
  if (field.value === '' && !badInput) return field.showProblem(null);
  const { at, problem = null } = readLocalTime(field.value);
  if (at !== undefined) fields[name] = at;
  return field.showProblem(problem);
}

// The values of the form's fields for another lot with the rules of `raw`, an auction of the
// server. Without times and the reserve, which belong to one sale.
export function ruleValues(raw) {
  const { currency = null, soft_close: soft, dutch } = raw;
  const amount = (value) => (Number.isFinite(value) ? formatForField(value, currency) : '');
  return {
    format: raw.format ?? 'english',
    currency: currency ?? '',
    proxy: raw.proxy === true,
    bids_on_steps: raw.bids_on_steps === true,
    live: Boolean(raw.live),
    units: String(raw.units ?? ''),
    retractions: raw.retractions === true,
    ...stepValues(raw.increments ?? null, currency, amount),
    buy_now_price: amount(raw.buy_now_price),
    buy_now_policy: raw.buy_now_policy ?? 'until_first_bid',
    soft_minutes: soft ? String(Number((soft.extension_seconds / 60).toFixed(2))) : '',
    soft_times: soft?.max_times > 0 && soft.max_times < SOFT_CLOSE_MAX_TIMES
      ? String(soft.max_times) : '',
    floor: amount(dutch?.floor),
    fall: amount(dutch?.step),
    interval: String(dutch?.interval_seconds ?? 60),
  };
}

function stepValues(increments, currency, amount) {
  if (increments === null || increments === 'none') return { steps: 'none' };
  if (increments === 'ebay') return { steps: 'usual' };
  if (Number.isFinite(increments)) return { steps: 'fixed', step: amount(increments) };
  const rowsOf = (table) => table.map(({ below, step }) => [below, step]).join();
  if ([STEPS_WITHOUT_DECIMALS, WHOLE_STEPS].map(rowsOf).includes(rowsOf(increments))) {
    return { steps: 'usual' };
  }
  const lines = increments.map(({ step, below }) => (
    below === undefined ? amount(step)
      : texts.selling.tableRow({ step: amount(step), price: amount(below) })));
  return { steps: 'table', steps_table: lines.join('\n') };
}
