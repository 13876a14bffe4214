// An image of a lot in a frame of 4:3. Without an image, or if it cannot be loaded, the frame shows
// the lot's name in the house's colour; a small frame shows its number or first letter.

import { shortened } from '../format/text.js';
import { texts } from '../texts/texts.js';
import { element, setData } from './element.js';

// The longest sides of an image's two files.
const SMALL_PX = 480;
const LARGE_PX = 1600;
const TITLE_SHOWN = 70;
const NUMBER_SHOWN = 3;

const phone = matchMedia('(max-width: 40rem), (max-height: 30rem)'); // upright, or on its side

export class LotImage {
  #image = element('img', { alt: '', decoding: 'async', hidden: true });
  #placeholder = element('div', { className: 'image-placeholder data', ariaHidden: 'true' });
  #isDescribed;
  #isInList;

  // sizes: the width on the page, as in the `sizes` attribute of an image.
  // isDescribed: screen readers read "Picture 1 of 3". Otherwise they skip it, since the name is
  //   beside it.
  // isFirst: it is visible at once, so the browser loads it first.
  // isInList: phones get the small file. By their dense pixels they would choose the large one for
  //   each lot, and a hall's network cannot carry that.
  constructor({ sizes, isDescribed = false, isFirst = false, isInList = false }) {
    this.#image.loading = isFirst ? 'eager' : 'lazy';
    this.#image.sizes = sizes;
    this.#isDescribed = isDescribed;
    this.#isInList = isInList;
    this.#image.addEventListener('error', () => this.#show(false));
    this.root = element('div', { className: 'lot-image' }, this.#image, this.#placeholder);
  }

  // auction: its name and images. index: that of the image.
  draw({ name = '', images = [], lot_number: number = '' }, index = 0) {
    setData(this.#placeholder, 'letter', number.length <= NUMBER_SHOWN && number
      ? number : firstLetterOf(name));
    setData(this.#placeholder, 'title', shortened(name, TITLE_SHOWN));
    const image = images[index];
    const isSmall = this.#isInList && phone.matches;
    const wanted = image === undefined ? '' : sourcesOf(image, isSmall);
    if (this.#isDescribed) {
      this.#image.alt = texts.lot.image({ number: index + 1, count: images.length });
    }
    if (this.#image.srcset === wanted) return;
    this.#image.srcset = wanted;
    this.#show(image !== undefined);
  }

  #show(hasImage) {
    this.#image.hidden = !hasImage;
    this.#placeholder.hidden = hasImage;
  }
}

function firstLetterOf(name) {
  return /[\p{L}\p{N}]/u.exec(name)?.[0].toUpperCase() ?? '';
}

function sourcesOf({ small, large }, isSmall) {
  const first = `${pathOf(small)} ${SMALL_PX}w`;
  return isSmall ? first : `${first}, ${pathOf(large)} ${LARGE_PX}w`;
}

export function pathOf(hash) {
  return `api/images/${encodeURIComponent(hash)}`;
}
