// A step chart of the price. The pointer and the arrow keys select a bid, whose details are shown
// as text.

import {
  formatMoney, formatMoneyShortly, formatTick, formatTime, formatWhole,
} from '../../format/locale.js';
import { shortened } from '../../format/text.js';
import { CHART_DRAW_MS, CHART_EXTEND_MS } from '../../limits.js';
import { element, setText, svgElement } from '../../parts/element.js';
import { displayName } from '../../state/account_names.js';
import { texts } from '../../texts/texts.js';

const HEIGHT = 200;
const MARGIN = { top: 16, right: 16, bottom: 28, left: 64 };
const BIDDER_SHOWN = 60;
const PAGE_OF_BIDS = 10;

export class PriceChart {
  #svg = svgElement('svg', { class: 'chart', height: HEIGHT, 'aria-hidden': 'true' });
  #grid = svgElement('g', { class: 'chart-grid' });
  #area = svgElement('path', { class: 'chart-area' });
  #line = svgElement('path', { class: 'chart-line' });
  #marker = svgElement('g', { class: 'chart-marker' },
    svgElement('line', {}), svgElement('circle', { r: 5 }));
  #readout = element('p', { className: 'chart-readout' });
  #slider = element('div', { className: 'chart-slider', tabIndex: 0 });
  #clock;
  #points = []; // { price, time, bidder }; the first is the starting bid
  #open = true;
  #currency = null;
  #saleId = null;
  #chosen = null; // index of the selected point; null: the last one
  #scale = null;
  #timer = null;
  #width = 0;
  #drawnAt = -Infinity;

  constructor(clock) {
    this.#clock = clock;
    this.#svg.append(this.#grid, this.#area, this.#line, this.#marker);
    this.#slider.append(this.#svg);
    this.#slider.setAttribute('role', 'slider');
    this.#slider.setAttribute('aria-label', texts.lot.chartLabel);
    for (const name of ['min', 'max', 'now']) this.#slider.setAttribute(`aria-value${name}`, 0);
    this.root = element('div', { className: 'chart-box' }, this.#readout, this.#slider);
    this.#slider.addEventListener('pointermove', (event) => this.#point(event));
    this.#slider.addEventListener('pointerleave', () => this.#choose(null));
    this.#slider.addEventListener('blur', () => this.#choose(null));
    this.#slider.addEventListener('keydown', (event) => this.#press(event));
    new ResizeObserver(() => this.#drawNow()).observe(this.root);
  }

  // Draws at most once per CHART_DRAW_MS.
  draw(auction, bids) {
    const begin = beginOf(auction) ?? bids[0]?.timestamp ?? this.#clock.now();
    this.#points = [
      { price: auction.starting_bid, time: Math.min(begin, bids[0]?.timestamp ?? begin) },
      ...bids.map(({ amount, timestamp, bidder }) => ({ price: amount, time: timestamp, bidder })),
    ];
    this.#open = auction.status === 'OPEN';
    this.#currency = auction.currency;
    this.#saleId = auction.sale_id;
    this.#timer ??= setTimeout(() => this.#drawNow(), this.#width === 0 ? 0 : CHART_DRAW_MS);
  }

  // The time axis of an open auction grows without bids.
  tick() {
    const moves = this.#open && performance.now() - this.#drawnAt > CHART_EXTEND_MS;
    if (moves && this.#scale !== null) this.#drawNow();
  }

  close() {
    clearTimeout(this.#timer);
    this.#timer = null;
    this.#chosen = null;
  }

  #drawNow() {
    clearTimeout(this.#timer);
    this.#timer = null;
    this.#drawnAt = performance.now();
    this.#width = this.#slider.clientWidth;
    if (this.#width === 0 || this.#points.length === 0) return;
    const last = this.#points.at(-1);
    const end = this.#open ? Math.max(this.#clock.now(), last.time) : last.time;
    this.#scale = scaleOf(this.#points, end, this.#width, HEIGHT, MARGIN);
    this.#svg.setAttribute('width', this.#width);
    this.#svg.setAttribute('viewBox', `0 0 ${this.#width} ${HEIGHT}`);
    const path = stepPath(this.#points, this.#scale);
    const { left, right, bottom } = this.#scale;
    this.#line.setAttribute('d', path);
    this.#area.setAttribute('d', `${path}V${bottom}H${left}Z`);
    this.#drawGrid(left, right, bottom);
    this.#read();
  }

  #drawGrid(left, right, bottom) {
    const scale = this.#scale;
    const prices = priceTicks(scale).flatMap((price) => [
      svgElement('line', { x1: left, x2: right, y1: scale.y(price), y2: scale.y(price) }),
      svgElement('text', { x: left - 8, y: scale.y(price) + 4, 'text-anchor': 'end' },
        formatMoneyShortly(price, this.#currency)),
    ]);
    const label = ({ time, anchor = 'start' }) => (
      svgElement('text', { x: scale.x(time), y: bottom + 20, 'text-anchor': anchor },
        formatTick(time, scale.end - scale.begin)));
    // The width of a label depends on the span, the language and the size of the text.
    const samples = [label({ time: scale.begin }), label({ time: scale.end })];
    this.#grid.replaceChildren(...samples);
    const width = Math.max(...samples.map((sample) => sample.getComputedTextLength()));
    this.#grid.replaceChildren(...prices, ...timeTicks(scale, width).map(label));
  }

  #point(event) {
    if (this.#scale === null) return;
    const x = event.clientX - this.#svg.getBoundingClientRect().left;
    this.#choose(this.#lastPointBefore(this.#scale.timeAt(x)));
  }

  // A binary search; points are sorted by time.
  #lastPointBefore(time) {
    let low = 0;
    let high = this.#points.length - 1;
    while (low < high) {
      const middle = Math.ceil((low + high) / 2);
      if (this.#points[middle].time <= time) low = middle;
      else high = middle - 1;
    }
    return low;
  }

  #press(event) {
    const last = this.#points.length - 1;
    const at = Math.min(this.#chosen ?? last, last);
    const to = {
      ArrowLeft: at - 1, ArrowDown: at - 1, ArrowRight: at + 1, ArrowUp: at + 1,
      PageDown: at - PAGE_OF_BIDS, PageUp: at + PAGE_OF_BIDS, Home: 0, End: last,
    }[event.key];
    if (to === undefined) return;
    event.preventDefault();
    this.#choose(Math.min(last, Math.max(0, to)));
  }

  #choose(index) {
    this.#chosen = index;
    this.#read();
  }

  #read() {
    if (this.#scale === null) return;
    const last = this.#points.length - 1;
    const at = Math.min(this.#chosen ?? last, last);
    const point = this.#points[at];
    const price = formatMoney(point.price, this.#currency);
    const words = at === 0 || point.bidder === '' ? texts.lot.chartStart({ price })
      : texts.lot.chartBid({ number: formatWhole(at), count: formatWhole(last), price,
        bidder: shortened(displayName(point.bidder, this.#saleId), BIDDER_SHOWN),
        time: formatTime(point.time) });
    setText(this.#readout, words);
    this.#slider.setAttribute('aria-valuemax', last);
    this.#slider.setAttribute('aria-valuenow', at);
    this.#slider.setAttribute('aria-valuetext', words);
    const [line, circle] = this.#marker.children;
    const x = this.#scale.x(point.time);
    line.setAttribute('x1', x);
    line.setAttribute('x2', x);
    line.setAttribute('y1', this.#scale.top);
    line.setAttribute('y2', this.#scale.bottom);
    line.classList.toggle('is-shown', this.#chosen !== null);
    circle.setAttribute('cx', x);
    circle.setAttribute('cy', this.#scale.y(point.price));
  }
}

// Null if the server does not say it: the lot has no end, or it was closed, bought or withdrawn
// before its end, which replaces the closing time but not the duration.
function beginOf({ closing_time: end, duration_seconds: duration, rules, status }) {
  if (rules?.opens_at > 0) return rules.opens_at;
  return status !== 'CLOSED' && end > 0 && duration > 0 ? end - duration : null;
}

// x(time) and y(price) return pixels, timeAt(x) is the inverse of x().
export function scaleOf(points, end, width, height, margin) {
  const begin = points[0].time;
  const span = Math.max(end - begin, 1);
  let low = points[0].price;
  let high = low;
  for (const { price } of points) {
    low = Math.min(low, price);
    high = Math.max(high, price);
  }
  // A margin above and below, also if all prices are equal.
  const room = (high - low) * 0.08 || Math.max(high * 0.1, 0.01);
  const floor = Math.max(0, low - room);
  const ceiling = high + room;
  const left = margin.left;
  const right = width - margin.right;
  const top = margin.top;
  const bottom = height - margin.bottom;
  return {
    begin, end: begin + span, floor, ceiling, left, right, top, bottom,
    x: (time) => left + ((time - begin) / span) * (right - left),
    y: (price) => bottom - ((price - floor) / (ceiling - floor)) * (bottom - top),
    timeAt: (x) => begin + ((x - left) / (right - left)) * span,
  };
}

// If several points have the same x in pixels, only the last is drawn.
export function stepPath(points, scale) {
  const pixel = (number) => Math.round(number * 10) / 10;
  let path = `M${pixel(scale.x(points[0].time))} ${pixel(scale.y(points[0].price))}`;
  for (let i = 1; i < points.length; i += 1) {
    const x = scale.x(points[i].time);
    const isLast = i === points.length - 1;
    if (!isLast && Math.floor(scale.x(points[i + 1].time)) === Math.floor(x)) continue;
    path += `H${pixel(x)}V${pixel(scale.y(points[i].price))}`;
  }
  return `${path}H${pixel(scale.right)}`;
}

const MAX_PRICES = 5;

// Round prices within the scale.
export function priceTicks({ floor, ceiling }) {
  const rough = (ceiling - floor) / MAX_PRICES;
  const magnitude = 10 ** Math.floor(Math.log10(rough));
  const step = [1, 2, 2.5, 5, 10].map((factor) => factor * magnitude)
    .find((candidate) => candidate >= rough);
  const ticks = [];
  for (let i = Math.ceil(floor / step); i * step <= ceiling; i += 1) ticks.push(i * step);
  return ticks;
}

const MAX_TIME_PARTS = 4;
// In widths of a label: the first part holds a whole label and half of the next, and a gap.
const WIDTH_OF_A_PART = 2.2;

// The labels show whole seconds, so a part is at least one second long.
function timeTicks({ begin, end, left, right }, labelWidth) {
  const parts = Math.floor(
    Math.min(MAX_TIME_PARTS, end - begin, (right - left) / (WIDTH_OF_A_PART * labelWidth)));
  if (parts === 0) return [{ time: begin, anchor: 'start' }];
  return Array.from({ length: parts + 1 }, (_, i) => {
    const middle = i === parts ? 'end' : 'middle';
    return { time: begin + ((end - begin) * i) / parts, anchor: i === 0 ? 'start' : middle };
  });
}
