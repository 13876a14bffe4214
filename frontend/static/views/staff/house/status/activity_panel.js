// The load of the last fifteen minutes, as three small charts.

import { formatMilliseconds, formatTenths, formatWhole } from '../../../../format/locale.js';
import { element, setText, svgElement } from '../../../../parts/element.js';
import { texts } from '../../../../texts/staff_texts.js';

const WIDTH = 300;
const HEIGHT = 64;
const SAMPLES = 90; // activity_samples in services/contract/limits.h

export class ActivityPanel {
  #bids = new Chart(texts.operators.bidsASecond, formatTenths);
  #durations = new Chart(texts.operators.bidDuration, formatMilliseconds);
  #subscribers = new Chart(texts.operators.subscribers, formatWhole);

  constructor() {
    this.root = element('section', { className: 'panel activity', hidden: true },
      element('h3', { textContent: texts.operators.activity }),
      element('div', { className: 'metrics-columns' },
        this.#bids.root, this.#durations.root, this.#subscribers.root));
  }

  // answer: that of GET /api/activity. Without one the last values stay.
  draw(answer) {
    if (!answer) return;
    const { samples } = answer;
    this.root.hidden = samples.length === 0;
    this.#bids.draw(samples.map(({ bids, seconds }) => bids / Math.max(seconds, 1)));
    this.#durations.draw(samples.map(({ median_ms: median }) => median),
      samples.map(({ slow_ms: slow }) => slow));
    this.#subscribers.draw(samples.map(({ subscribers }) => subscribers));
  }
}

class Chart {
  #format;
  #now = element('strong', { textContent: '–' });
  #most = element('span', { className: 'label' });
  #line = svgElement('path', { class: 'activity-line' });
  #slow = svgElement('path', { class: 'activity-line activity-slow' });

  constructor(title, format) {
    this.#format = format;
    const svg = svgElement('svg', {
      viewBox: `0 0 ${WIDTH} ${HEIGHT}`, preserveAspectRatio: 'none', 'aria-hidden': 'true',
    }, this.#slow, this.#line);
    this.root = element('div', { className: 'activity-chart' },
      element('p', {}, element('span', { className: 'label', textContent: title }), this.#now),
      svg, this.#most);
  }

  // values: oldest first; null where nothing was measured. slow: a second line.
  draw(values, slow = []) {
    const measured = [...values, ...slow].filter((value) => value !== null);
    const most = Math.max(...measured, 0);
    const last = values.at(-1) ?? null;
    setText(this.#now, last === null ? '–' : this.#format(last));
    setText(this.#most, most === 0 ? '' : texts.operators.atMost({ value: this.#format(most) }));
    this.#line.setAttribute('d', pathOf(values, most));
    this.#slow.setAttribute('d', pathOf(slow, most));
  }
}

// The newest value is at the right. A value without neighbours is a point.
function pathOf(values, most) {
  const step = WIDTH / SAMPLES;
  let isDrawing = false;
  return values.map((value, i) => {
    if (value === null) {
      isDrawing = false;
      return '';
    }
    const x = (WIDTH - (values.length - 1 - i) * step).toFixed(1);
    const y = (HEIGHT - 1 - (most === 0 ? 0 : value / most) * (HEIGHT - 2)).toFixed(1);
    const command = isDrawing ? 'L' : 'M';
    isDrawing = true;
    return `${command}${x} ${y}${command === 'M' ? 'h0.1' : ''}`;
  }).join('');
}
