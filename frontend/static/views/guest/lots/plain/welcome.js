// The first page of a house that has no accounts, no sales and no lots.

import { button } from '../../../../parts/button.js';
import { element, setText } from '../../../../parts/element.js';
import { texts } from '../../../../texts/texts.js';
import { SAMPLE } from './short_form.js';

export class Welcome {
  #identity;
  #form;
  #formPlace = element('div');
  #command = element('pre', { textContent: createCommand() });
  #copied = element('span', { role: 'status' });
  #event = wayTo(texts.plain.holdEvent, texts.plain.holdEventHint);

  root = element('div', { className: 'first-steps' },
    element('h2', { textContent: texts.plain.running }),
    element('p', { className: 'lead', textContent: texts.plain.lead }),
    element('section', { className: 'box' },
      element('h3', { textContent: texts.plain.start }), this.#formPlace),
    element('section', { className: 'box' },
      element('h3', { textContent: texts.plain.useApi }), this.#command,
      element('p', { className: 'label', textContent: texts.plain.appears }),
      element('div', { className: 'box-actions' }, button(texts.plain.copy, () => this.#copy()),
        element('a', { href: 'docs', textContent: texts.plain.allRoutes }), this.#copied)),
    element('div', { className: 'box ways' }, this.#event,
      wayTo(texts.plain.services, texts.plain.servicesHint, '#/operators/status')));

  /**
   * @param {Model['identity']} identity
   * @param {import('./short_form.js').ShortForm} form
   */
  constructor(identity, form) {
    this.#identity = identity;
    this.#form = form;
  }

  /** @param {HTMLElement} view */
  showIn(view) {
    // The manual's first step is to become an operator.
    this.#event.href = this.#identity.isOperator ? '#/operators/sales/new'
      : 'manual/running-a-sale.html';
    if (this.root.isConnected) return;
    this.#formPlace.replaceChildren(this.#form.inPage());
    view.prepend(this.root);
  }

  /** Plain HTTP from another machine has no clipboard, so the user copies the selection there. */
  async #copy() {
    try {
      await navigator.clipboard.writeText(createCommand());
      setText(this.#copied, texts.plain.copied);
    } catch {
      getSelection()?.selectAllChildren(this.#command);
    }
  }
}

/** The page's own address reaches the API in every installation; the gateway's port may not. */
function createCommand() {
  const url = new URL('api/auctions', document.baseURI).href;
  const body = `{"name": "${SAMPLE.name}", "starting_bid": ${SAMPLE.starting_bid}}`;
  return `curl ${url} \\\n  -d '${body}'`;
}

/**
 * @param {string} title
 * @param {string} hint
 */
function wayTo(title, hint, href = '') {
  return element('a', { href }, element('strong', { textContent: title }), ' ',
    element('span', { className: 'label', textContent: hint }));
}
