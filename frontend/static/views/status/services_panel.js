// The services behind the gateway and whether they are ready.

import { formatMilliseconds } from '../../format/locale.js';
import { element, setData, setText } from '../../parts/element.js';
import { dataText, Table } from '../../parts/table.js';
import { texts } from '../../texts/staff_texts.js';
import { panelWithTable, showNoAnswer } from '../frame/table_panel.js';

const SERVICES_SHOWN = 20;

export class ServicesPanel {
  #summary = element('p', { className: 'summary' });
  #table = new Table(texts.operators.services, [
    { name: texts.operators.service, isHeader: true }, { name: texts.operators.state },
    { name: texts.operators.answeredIn, isNumber: true },
  ]);

  constructor() {
    this.#summary.setAttribute('role', 'status');
    this.root = panelWithTable({
      id: 'services', title: texts.operators.services, summary: [this.#summary],
      table: this.#table,
    });
  }

  // A sentence without its full stop, or null.
  get trouble() {
    const isGood = this.root.hidden || this.root.dataset.state === 'good';
    return isGood ? null : this.#summary.textContent;
  }

  draw(status) {
    if (status === null) {
      showNoAnswer(this.root, this.#summary);
      return;
    }
    const services = Array.isArray(status?.services)
      ? status.services.slice(0, SERVICES_SHOWN) : [];
    this.root.hidden = services.length === 0;
    const ill = services.filter(({ healthy }) => healthy !== true);
    setData(this.root, 'state', ill.length === 0 ? 'good' : 'bad');
    setText(this.#summary, ill.length === 0 ? texts.operators.allCanServe
      : texts.operators.someCannotServe({ names: ill.map(({ name }) => name).join(', ') }));
    this.#table.show(services.map(({ name, healthy, latency_ms: latency }) => this.#table.row([
      dataText(String(name)),
      element('span', {
        className: 'state',
        textContent: healthy === true ? texts.operators.canServe : texts.operators.cannotServe,
      }),
      formatMilliseconds(latency ?? NaN),
    ], healthy === true ? 'good' : 'bad')));
  }
}
