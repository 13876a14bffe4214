// A field for the images of a lot, or for the logo of the house. The user chooses, drops or pastes
// files, puts them into order, and removes them. Each image is shrunk and uploaded at once, while
// the user fills in the rest.

import { RequestError } from '../../../../connection/requests.js';
import { uploadImage } from '../../../../connection/images.js';
import { onceReconnected } from '../../../../connection/reconnects.js';
import { IMAGES_A_LOT } from '../../../../limits.js';
import { button } from '../../../../parts/button.js';
import { element, setText } from '../../../../parts/element.js';
import { registerEntry } from '../../../../parts/form_entries.js';
import { texts } from '../../../../texts/staff_texts.js';
import { ImageProblem, shrinkImage } from './shrink_image.js';

const PROBLEMS = {
  heic: texts.selling.imageHeic, unreadable: texts.selling.imageUnreadable,
  tooLarge: texts.selling.imageTooLarge, svg: texts.selling.imageSvg,
};

export function problemOf(error) {
  if (error instanceof ImageProblem) return PROBLEMS[error.kind];
  if (error instanceof RequestError) return error.message;
  throw error;
}

export class ImageField {
  #tiles = []; // in the order of the lot
  #shrinking = Promise.resolve(); // one at a time, since each needs much memory
  #list = element('ol', { className: 'image-tiles' });
  #problem = element('p', { className: 'field-problem', role: 'alert' });
  #status = element('p', { className: 'visually-hidden', role: 'status' });
  #add;
  #dragged = null;
  #waiting = []; // resolve functions of ready()
  #most;
  #types;

  // types: see shrinkImage().
  constructor({ title = texts.selling.images, most = IMAGES_A_LOT, types, name = 'images' } = {}) {
    this.#most = most;
    this.#types = types;
    this.#add = element('li', { className: 'image-add' });
    if (most === 1) {
      this.#add.append(this.#chooser(texts.shell.chooseFile, 'button', {}));
    } else {
      this.#add.append(
        this.#chooser(texts.selling.chooseImages, 'button', { multiple: true }),
        this.#chooser(texts.selling.takeImage, 'button image-camera', { capture: 'environment' }),
        element('span', { className: 'image-hint label', textContent: texts.selling.dropImages }));
    }
    this.root = element('fieldset', { className: 'images' },
      element('legend', { textContent: title }),
      this.#list, this.#problem, this.#status);
    this.#list.append(this.#add);
    registerEntry({
      name, node: this.root, read: () => this.images, write: (images) => { this.images = images; },
      ready: () => this.ready(),
    });
    this.#update();
  }

  // The uploaded images, as a lot has them.
  get images() {
    return this.#tiles.map(({ image }) => image).filter((image) => image !== null);
  }

  set images(images) {
    this.#tiles = images.map((image) => new Tile(this.#actions, { image }));
    this.#update();
  }

  // True while an image is being shrunk or uploaded.
  get isBusy() { return this.#tiles.some(({ isBusy }) => isBusy); }

  // Resolves when this is not busy.
  ready() {
    if (!this.isBusy) return Promise.resolve();
    return new Promise((resolve) => { this.#waiting.push(resolve); });
  }

  // Returns whether all images are uploaded or under way.
  check() {
    const failed = this.#tiles.some(({ hasFailed }) => hasFailed);
    setText(this.#problem, failed ? texts.selling.imagesFailed : '');
    return !failed;
  }

  // Lets the user drop and paste images anywhere in `area`.
  listen(area) {
    const hasFiles = ({ dataTransfer }) => dataTransfer?.types.includes('Files') === true;
    area.addEventListener('dragover', (event) => {
      if (!hasFiles(event)) return;
      event.preventDefault();
      this.root.classList.add('is-target');
    });
    area.addEventListener('dragleave', () => this.root.classList.remove('is-target'));
    area.addEventListener('drop', (event) => {
      this.root.classList.remove('is-target');
      if (!hasFiles(event)) return;
      event.preventDefault();
      this.add(event.dataTransfer.files);
    });
    document.addEventListener('paste', ({ clipboardData }) => {
      const isVisible = area.offsetParent !== null;
      if (isVisible && clipboardData !== null) this.add(clipboardData.files);
    });
  }

  add(files) {
    const free = this.#most - this.#tiles.length;
    const taken = [...files].slice(0, free);
    setText(this.#problem,
      files.length > free ? texts.selling.tooManyImages({ most: this.#most }) : '');
    for (const file of taken) {
      const tile = new Tile(this.#actions, { file });
      this.#tiles.push(tile);
      this.#shrinking = this.#shrinking.then(() => tile.shrink(this.#types))
        .then(() => { tile.upload(); });
    }
    if (taken.length > 0) this.#update();
  }

  get #actions() {
    return {
      changed: () => this.#update(),
      remove: (tile) => {
        const index = this.#tiles.indexOf(tile);
        this.#tiles.splice(index, 1);
        this.#update();
        const next = this.#tiles[Math.min(index, this.#tiles.length - 1)];
        (next?.root ?? this.#add).querySelector('button:not([hidden]), input').focus();
      },
      move: (tile, by) => this.#place(tile, this.#tiles.indexOf(tile) + by),
      drag: (tile) => { this.#dragged = tile; },
      dropOn: (tile) => {
        if (this.#dragged !== null) this.#place(this.#dragged, this.#tiles.indexOf(tile));
      },
    };
  }

  #place(tile, to) {
    if (to < 0 || to >= this.#tiles.length) return;
    this.#tiles.splice(this.#tiles.indexOf(tile), 1);
    this.#tiles.splice(to, 0, tile);
    this.#update();
    setText(this.#status, texts.selling.imageMoved({ number: to + 1, count: this.#tiles.length }));
  }

  #update() {
    const count = this.#tiles.length;
    this.#add.hidden = count === this.#most;
    this.#list.classList.toggle('is-empty', count === 0);
    this.#tiles.forEach((tile, i) => tile.draw(i, count));
    const wanted = [...this.#tiles.map(({ root }) => root), this.#add];
    const isSame = wanted.length === this.#list.children.length
      && wanted.every((node, i) => node === this.#list.children[i]);
    if (!isSame) this.#arrange(wanted);
    if (!this.isBusy) {
      for (const resolve of this.#waiting.splice(0)) resolve();
    }
    // The form stores its draft and draws its preview.
    this.root.dispatchEvent(new Event('input', { bubbles: true }));
  }

  // Nodes that move lose the focus.
  #arrange(nodes) {
    const focused = document.activeElement;
    const node = nodes.find((one) => one.contains(focused));
    this.#list.replaceChildren(...nodes);
    if (node === undefined) return;
    (focused.hidden ? node.querySelector('button:not([hidden])') : focused).focus();
  }

  // A file input that looks like a button.
  #chooser(words, className, properties) {
    const input = element('input', {
      className: 'visually-hidden', type: 'file', accept: 'image/*', ...properties,
    });
    input.addEventListener('change', () => {
      this.add(input.files);
      input.value = ''; // the same file can be chosen again
    });
    return element('label', { className }, words, input);
  }
}

// One image of the field, and its upload.
class Tile {
  image; // { large, small }, or null until both files are uploaded
  #file;
  #files = null; // after shrinking: { large, small }
  #state = 'busy'; // or done, or failed
  #actions;
  #view = element('div', { className: 'lot-image' });
  #progress = element('progress', { max: 1, ariaLabel: texts.selling.uploading });
  #problem = element('p', { className: 'image-problem' });
  #retry;
  #earlier;
  #later;
  #remove;

  constructor(actions, { file = null, image = null }) {
    this.#actions = actions;
    this.#file = file;
    this.image = image;
    if (image !== null) {
      this.#state = 'done';
      this.#view.append(element('img', {
        src: `api/images/${image.small}`, alt: '', draggable: false, // the whole tile is dragged
      }));
    }
    this.#earlier = button('←', () => actions.move(this, -1), 'text-button');
    this.#later = button('→', () => actions.move(this, 1), 'text-button');
    this.#remove = button('×', () => actions.remove(this), 'text-button');
    this.#retry = button(texts.shell.retry, () => this.upload());
    this.root = element('li', { className: 'image-tile', draggable: true }, this.#view,
      this.#progress, element('div', { className: 'image-trouble' }, this.#problem, this.#retry),
      element('div', { className: 'image-actions' }, this.#earlier, this.#later, this.#remove));
    this.root.addEventListener('dragstart', ({ dataTransfer }) => {
      dataTransfer.effectAllowed = 'move';
      actions.drag(this);
    });
    this.root.addEventListener('dragover', (event) => event.preventDefault());
    this.root.addEventListener('drop', (event) => {
      event.preventDefault();
      actions.dropOn(this);
    });
    this.root.addEventListener('dragend', () => actions.drag(null));
  }

  get isBusy() { return this.#state === 'busy'; }
  get hasFailed() { return this.#state === 'failed'; }

  async shrink(types) {
    try {
      this.#files = await shrinkImage(this.#file, (canvas) => this.#view.append(canvas), types);
    } catch (error) {
      this.#fail(problemOf(error));
    }
    this.#file = null;
  }

  async upload() {
    if (this.#files === null) return;
    this.#state = 'busy';
    this.#actions.changed();
    const { large, small } = this.#files;
    const sent = { large: 0, small: 0 };
    const send = (name, file) => uploadImage(file, (share) => {
      sent[name] = share;
      this.#progress.value = (sent.large * large.size + sent.small * small.size)
        / (large.size + small.size);
    });
    try {
      const hashes = await Promise.all([send('large', large), send('small', small)]);
      this.image = { large: hashes[0], small: hashes[1] };
      this.#state = 'done';
      this.#files = null;
      this.#actions.changed();
    } catch (error) {
      this.#fail(problemOf(error));
      if (error.isTemporary) onceReconnected(() => { if (this.hasFailed) this.upload(); });
    }
  }

  #fail(problem) {
    this.#state = 'failed';
    setText(this.#problem, problem);
    this.#actions.changed();
  }

  draw(index, count) {
    this.root.setAttribute('aria-label', texts.lot.image({ number: index + 1, count }));
    this.root.dataset.state = this.#state;
    this.#progress.hidden = !this.isBusy;
    this.#problem.parentNode.hidden = !this.hasFailed;
    this.#retry.hidden = this.#files === null;
    const isShown = this.#view.hasChildNodes();
    this.#earlier.hidden = index === 0 || !isShown;
    this.#later.hidden = index === count - 1 || !isShown;
    this.#earlier.setAttribute('aria-label', texts.selling.earlierImage({ number: index + 1 }));
    this.#later.setAttribute('aria-label', texts.selling.laterImage({ number: index + 1 }));
    this.#remove.setAttribute('aria-label', texts.selling.removeImage({ number: index + 1 }));
  }
}
