// Adds a lot to the user's watch list and removes it. Lots with a bid of the user are always on the
// list, so the button is hidden there.

import { texts } from '../texts/texts.js';
import { element, setData, setText } from './element.js';

export class WatchButton {
  #id = null;
  #model;
  #heart = element('span', { ariaHidden: 'true' });
  #words = element('span', { className: 'visually-hidden' });

  // model: watchList and standings.
  constructor(model) {
    this.#model = model;
    this.root = element('button', { className: 'watch', type: 'button' }, this.#heart, this.#words);
    this.root.addEventListener('click', () => model.watchList.toggle(this.#id));
  }

  draw({ id }) {
    const { watchList, standings } = this.#model;
    this.#id = id;
    this.root.hidden = standings.has(id);
    const isWatched = watchList.has(id);
    setData(this.root, 'watched', String(isWatched));
    setText(this.#heart, isWatched ? '♥\uFE0E' : '♡'); // the selector prevents an emoji
    this.root.title = isWatched ? texts.list.watching : texts.list.watch;
    setText(this.#words, this.root.title);
  }
}
