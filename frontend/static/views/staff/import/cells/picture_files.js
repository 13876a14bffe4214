// The pictures that were chosen with a catalogue, and which of them a line means.

import { IMAGES_A_LOT } from '../../../../limits.js';
import { texts } from '../../../../texts/staff_texts.js';

/** @typedef {{large: string, small: string}} Hashes of a picture that the server has */
/** @typedef {File | Hashes} Picture */

const ADDRESS = /^(?:https?:)?\/\/|^www\./i;
const EXPORTED = /api\/images\/([0-9a-f]{64})#([0-9a-f]{64})$/;

/**
 * The address of a picture in an exported catalogue.
 * @param {Hashes} picture
 */
export function addressOf({ large, small }) {
  return `${new URL(`api/images/${large}`, document.baseURI).href}#${small}`;
}

/**
 * Splits a path, with the file name first. It is normalised, since macOS writes "é" as two
 * characters.
 * @param {string} path
 */
function partsOf(path) {
  return path.trim().normalize('NFC').toLowerCase().split(/[/\\]+/).filter(Boolean).reverse();
}

const withoutEnding = (/** @type {string} */ name) => name.replace(/\.[a-z]\w{1,4}$/, '');

/** @param {string} number */
function plainNumber(number) {
  return number.toLowerCase().replace(/(^|\D)0+(?=\d)/g, '$1');
}

/**
 * @template T
 * @param {Map<string, T[]>} lists
 * @param {string} key
 * @param {T} item
 */
export function addTo(lists, key, item) {
  if (!lists.has(key)) lists.set(key, []);
  lists.get(key)?.push(item);
}

export class PictureFiles {
  /** @type {Map<string, File>} */
  #all = new Map();

  get size() { return this.#all.size; }

  /** @param {File} file */
  add(file) {
    const path = file.webkitRelativePath || `${file.size} ${file.lastModified} ${file.name}`;
    this.#all.set(path, file);
  }

  clear() { this.#all.clear(); }

  /** @param {string[]} cells of all lines, which may name different files alike */
  finder(cells) { return new PictureFinder([...this.#all.values()], cells); }
}

export class PictureFinder {
  /** @type {Map<string, File[]>} by their names, with and without the ending */
  #byName = new Map();
  /** @type {Map<string, File[]>} "12.jpg", "12-2.jpg" and "lot 12 (3).jpg" are of lot 12 */
  #byNumber = new Map();
  /** @type {Map<string, string[]>} the paths that the sheet has for each name */
  #paths = new Map();
  /** @type {Set<File>} */
  used = new Set();

  /**
   * @param {File[]} files
   * @param {string[]} cells
   */
  constructor(files, cells) {
    const { compare } = new Intl.Collator('en', { numeric: true });
    files.sort((a, b) => compare(withoutEnding(a.name), withoutEnding(b.name)));
    for (const file of files) {
      const [name] = partsOf(file.name);
      for (const key of new Set([name, withoutEnding(name)])) addTo(this.#byName, key, file);
      const stem = plainNumber(withoutEnding(name).replace(/^lo[st][-_ ]?/, ''));
      for (const key of new Set([stem, stem.replace(/(?:[-_ ]\d+| ?\(\d+\))$/, '')])) {
        addTo(this.#byNumber, key, file);
      }
    }
    for (const parts of [...new Set(cells)].flatMap((cell) => this.#namesIn(cell)).map(partsOf)) {
      if (parts.length > 1) addTo(this.#paths, parts[0], parts.join('/'));
    }
  }

  /**
   * The pictures of a line. Addresses of other servers are left out, with a note.
   * @param {string[]} cells
   * @param {string} lotNumber
   * @returns {{pictures: Picture[], problems: string[], notes: string[], count: number}}
   *   count: with those that were not found
   */
  find(cells, lotNumber) {
    const names = cells.flatMap((cell) => this.#namesIn(cell));
    const found = names.length === 0 ? this.#byNumber.get(plainNumber(lotNumber)) ?? []
      : names.map((name) => this.#pictureOf(name)).filter((one) => one !== null);
    const pictures = found.filter((one) => typeof one !== 'string');
    for (const picture of pictures) if (picture instanceof Blob) this.used.add(picture);
    const notes = names.length > found.length ? [texts.importing.addressLeftOut] : [];
    if (found.length > IMAGES_A_LOT) {
      notes.push(texts.importing.firstPictures({ most: IMAGES_A_LOT }));
    }
    return {
      pictures: pictures.slice(0, IMAGES_A_LOT), notes, count: Math.min(found.length, IMAGES_A_LOT),
      problems: found.filter((one) => typeof one === 'string'),
    };
  }

  /** @param {string} cell */
  #namesIn(cell) {
    if (this.#byName.has(partsOf(cell)[0]) && !/[;|\n]/.test(cell)) return [cell];
    const between = ADDRESS.test(cell) ? /[;|\s]+|,(?= |https?:)/ : /[;,|\n]/;
    return cell.split(between).map((name) => name.trim()).filter((name) => /[^-–—]/.test(name));
  }

  /**
   * @param {string} name
   * @returns {Picture | string | null} a string is a problem
   */
  #pictureOf(name) {
    const [, large, small] = EXPORTED.exec(name) ?? [];
    if (large !== undefined && name === addressOf({ large, small })) return { large, small };
    const wanted = partsOf(name);
    const files = this.#byName.get(wanted[0]) ?? [];
    if (ADDRESS.test(name)) return files.length === 1 ? files[0] : null;
    const isElsewhere = (/** @type {File} */ file) => partsOf(file.webkitRelativePath ?? '')
      .some((part, i) => i > 0 && i < wanted.length && part !== wanted[i]);
    const isShared = new Set(this.#paths.get(wanted[0])).size > 1;
    const fitting =
      files.length === 1 && !isShared ? files : files.filter((file) => !isElsewhere(file));
    if (fitting.length === 0) return texts.importing.pictureMissing({ name });
    const isCertain = fitting.length === 1 && (!isShared || fitting[0].webkitRelativePath);
    return isCertain ? fitting[0] : texts.importing.equalNames({ name });
  }
}
