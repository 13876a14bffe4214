// The images of a lot: a large one, which the user swipes, and small ones to choose from. A dialog
// shows them on the whole screen. Hidden without images.

import { button } from '../../../parts/button.js';
import { opened } from '../../../parts/confirmation.js';
import { element } from '../../../parts/element.js';
import { LotImage } from '../../../parts/lot_image.js';
import { texts } from '../../../texts/texts.js';

export class Gallery {
  #strip = new Strip('(min-width: 60rem) 60vw, 100vw', () => this.#enlarge());
  #auction = null;

  constructor() {
    const [track, choices] = this.#strip.nodes;
    const enlarge = button(texts.lot.enlarge, () => this.#enlarge(), 'text-button');
    this.root = element('div', { className: 'gallery' }, track,
      element('div', { className: 'gallery-foot' }, choices, enlarge));
  }

  draw(auction) {
    this.#auction = auction;
    this.#strip.draw(auction);
    this.root.hidden = this.#strip.count === 0;
  }

  #enlarge() {
    const close = button(texts.lot.shrink, () => dialog.close(), 'button gallery-close');
    const strip = new Strip('100vw', () => dialog.close());
    const dialog = element('dialog', { className: 'gallery-dialog', ariaLabel: texts.lot.images },
      close, ...strip.nodes);
    opened(dialog).then(() => this.#strip.show(strip.index, 'instant'));
    strip.draw(this.#auction);
    strip.show(this.#strip.index, 'instant');
    strip.focus();
  }
}

// The large and the small images. The browser scrolls and snaps; the arrow keys and the small
// images scroll, too.
class Strip {
  #sizes;
  #onPress;
  #track = element('div', {
    className: 'gallery-track', tabIndex: 0, role: 'group', ariaLabel: texts.lot.images,
  });
  #choices = element('div', { className: 'gallery-choices' });
  #images = [];
  #small = []; // buttons
  #drawn = null;

  constructor(sizes, onPress) {
    this.#sizes = sizes;
    this.#onPress = onPress;
    this.nodes = [this.#track, this.#choices];
    this.#track.addEventListener('scroll', () => this.#drawChosen(), { passive: true });
    this.#track.addEventListener('keydown', (event) => this.#pressKey(event));
    this.#track.addEventListener('click', () => this.#onPress());
  }

  get count() { return this.#small.length; }

  // The image that is seen most.
  get index() {
    const { scrollLeft, clientWidth } = this.#track;
    return clientWidth === 0 ? 0 : Math.round(Math.abs(scrollLeft) / clientWidth);
  }

  draw(auction) {
    const { images } = auction;
    const wanted = JSON.stringify([auction.id, images]);
    if (wanted === this.#drawn) return;
    this.#drawn = wanted;
    this.#images = images.map((_, i) => new LotImage({
      sizes: this.#sizes, isDescribed: true, isFirst: i === 0,
    }));
    this.#images.forEach((image, i) => image.draw(auction, i));
    this.#track.replaceChildren(...this.#images.map(({ root }) => root));
    this.#small = images.map((_, i) => {
      const image = new LotImage({ sizes: '6rem' });
      image.draw(auction, i);
      return element('button', {
        className: 'gallery-choice', type: 'button', onclick: () => this.show(i),
        ariaLabel: texts.lot.showImage({ number: i + 1 }),
      }, image.root);
    });
    this.#choices.replaceChildren(...this.#small);
    this.#choices.hidden = images.length < 2;
    this.#drawChosen();
  }

  show(index, behavior = 'smooth') {
    const to = Math.min(this.#images.length - 1, Math.max(0, index));
    const calm = matchMedia('(prefers-reduced-motion: reduce)').matches;
    this.#track.scrollTo({
      left: to * this.#track.clientWidth, behavior: calm ? 'instant' : behavior,
    });
  }

  focus() {
    this.#track.focus();
  }

  #pressKey(event) {
    const last = this.#images.length - 1;
    const { index } = this;
    const to = { ArrowLeft: index - 1, ArrowRight: index + 1, Home: 0, End: last }[event.key];
    if (event.key === 'Enter') this.#onPress();
    if (to === undefined || last === 0) return;
    event.preventDefault();
    this.show(to);
  }

  #drawChosen() {
    const { index } = this;
    this.#small.forEach((choice, i) => {
      choice.setAttribute('aria-current', String(i === index));
    });
  }
}
