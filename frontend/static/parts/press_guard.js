// Protects a control that commits a guest to money from presses that were meant for something else,
// such as the second half of a double tap.
//
// A control is unsettled for a moment after it has appeared, moved or changed its offer, and after
// a click on something else at its place. The style sheet then gives it `pointer-events: none`, so
// it looks the same and stays available to the keyboard and to screen readers. Only a changed offer
// stops those too, because the user has not seen the new amount either.

import { DOUBLE_PRESS_MS, MOVED_PX } from '../limits.js';

/**
 * A control's box in the viewport, and how far its ancestors were scrolled.
 * @typedef {{box: DOMRect, scrollX: number, scrollY: number}} Place
 */

/**
 * @typedef {object} Press
 * @property {PressGuard | undefined} guard of the control under the pointer, or with the focus
 * @property {number} at
 * @property {boolean} isEarly the pointer went down on an unsettled control
 */

const GUARDED = 'guarded';

export class PressGuard {
  /** @type {WeakMap<Element, PressGuard>} */
  static #guards = new WeakMap();
  /** @type {Press | null} */
  static #press = null;
  /** @type {{x: number, y: number, at: number, guard: PressGuard | undefined} | null} */
  static #lastClick = null;
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  static #timer;
  static #isWatching = false;

  #control;
  #onChanged;
  #offerMs;
  /** @type {Place | null} */
  #place = null; // null while the control is not shown
  #placedAt = -Infinity;
  /** @type {string | number | null} */
  #offer = null;
  #offeredAt = -Infinity;
  /** @type {string | number | null} */
  #lastOffer = null; // it stays while there is none
  #differsSince = -Infinity; // also counts an offer that has returned with another amount

  /**
   * @param {HTMLElement} control
   * @param {object} [options]
   * @param {() => void} [options.onChanged] a press was ignored because the offer is new
   * @param {number} [options.offerMs] for how long an offer is new
   */
  constructor(control, { onChanged = () => {}, offerMs = DOUBLE_PRESS_MS } = {}) {
    this.#control = control;
    this.#onChanged = onChanged;
    this.#offerMs = offerMs;
    control.classList.add(GUARDED);
    PressGuard.#guards.set(control, this);
    if (!PressGuard.#isWatching) PressGuard.#watchPage();
  }

  /**
   * States what a press commits the user to, as far as others can change it.
   * @param {string | number | null} offer the step from or to null is not a change
   */
  setOffer(offer) {
    const isChange = offer !== this.#offer && offer !== null && this.#offer !== null;
    if (isChange) this.#offeredAt = performance.now();
    this.#offer = offer;
    if (offer === null || offer === this.#lastOffer) return;
    if (this.#lastOffer !== null) this.#differsSince = performance.now();
    this.#lastOffer = offer;
  }

  isOfferNew(at = performance.now()) {
    return at - this.#offeredAt < this.#offerMs;
  }

  static #watchPage() {
    PressGuard.#isWatching = true;
    const update = () => PressGuard.#updateAll();
    // This observer runs before the browser can deliver another press.
    new MutationObserver(update).observe(document.body,
      { subtree: true, childList: true, attributes: true, characterData: true });
    new ResizeObserver(update).observe(document.body);
    addEventListener('resize', update);
    for (const type of ['scroll', 'load']) document.addEventListener(type, update, true);
    addEventListener('pointerdown', (event) => PressGuard.#beginPress(event), true);
    addEventListener('keydown', ({ repeat }) => {
      const guard = PressGuard.#guardOf(document.activeElement);
      if (!repeat) PressGuard.#press = { guard, at: performance.now(), isEarly: false };
    }, true);
    for (const type of ['pointerup', 'pointercancel', 'keyup']) {
      addEventListener(type, () => PressGuard.#endPressSoon(), true);
    }
    // The focus stays where the first tap has put it, so a phone keeps its keyboard open.
    addEventListener('mousedown', (event) => {
      if (PressGuard.#press?.isEarly) event.preventDefault();
    }, true);
    addEventListener('click', (event) => PressGuard.#checkClick(event), true);
  }

  /** @param {EventTarget | null} target */
  static #guardOf(target) {
    const control = target instanceof Element ? target.closest(`.${GUARDED}`) : null;
    return control === null ? undefined : PressGuard.#guards.get(control);
  }

  static #all() {
    return [...document.getElementsByClassName(GUARDED)]
      .flatMap((control) => PressGuard.#guards.get(control) ?? []);
  }

  /** @param {PointerEvent} event */
  static #beginPress({ target, clientX, clientY }) {
    const hit = PressGuard.#guardOf(target);
    const missed = hit ? undefined
      : PressGuard.#all().find((guard) => guard.#isUnsettledAt(clientX, clientY));
    PressGuard.#press = {
      guard: hit ?? missed, at: performance.now(), isEarly: missed !== undefined,
    };
  }

  // On a touch screen, the click arrives some time after the finger has left.
  static #endPressSoon() {
    const press = PressGuard.#press;
    if (press?.guard === undefined) return;
    setTimeout(() => {
      if (PressGuard.#press === press) PressGuard.#press = null;
    }, DOUBLE_PRESS_MS);
  }

  /** @param {MouseEvent} event */
  static #checkClick(event) {
    const press = PressGuard.#press;
    PressGuard.#press = null;
    const isOfPointer = event.detail > 0;
    const isEarly = isOfPointer && press?.isEarly === true;
    const guard = isEarly ? press.guard : PressGuard.#guardOf(event.target);
    const now = performance.now();
    const at = press !== null && press.guard === guard ? press.at : now;
    const isChanged = guard !== undefined
      && (guard.isOfferNew(at) || (isEarly && at - guard.#differsSince < guard.#offerMs));
    if (isEarly || isChanged) {
      event.preventDefault();
      event.stopPropagation();
      if (guard !== undefined && isChanged) guard.#onChanged();
    } else if (isOfPointer) {
      PressGuard.#lastClick = { x: event.clientX, y: event.clientY, at: now, guard };
    }
  }

  static #updateAll() {
    const now = performance.now();
    const waits = PressGuard.#all().map((guard) => guard.#update(now)).filter((ms) => ms > 0);
    clearTimeout(PressGuard.#timer);
    if (waits.length === 0) return;
    PressGuard.#timer = setTimeout(() => PressGuard.#updateAll(), Math.ceil(Math.min(...waits)));
  }

  /**
   * Returns the milliseconds until the control is settled.
   * @param {number} now
   */
  #update(now) {
    const control = this.#control;
    const before = this.#place;
    const place = placeOf(control);
    this.#place = place;
    if (place === null) return 0;
    if (before === null || hasMoved(before, place)) this.#placedAt = now;
    const click = PressGuard.#lastClick;
    const isUnderClick = click !== null && click.guard !== this && contains(place.box, click);
    const since = Math.max(this.#placedAt, this.#offeredAt, isUnderClick ? click.at : -Infinity);
    const wait = since + DOUBLE_PRESS_MS - now;
    // A press that began on the settled control was meant for it, even if the control then moves.
    const isHeld = PressGuard.#press?.guard === this && !PressGuard.#press.isEarly;
    if (wait <= 0 || isHeld) delete control.dataset.unsettled;
    else control.dataset.unsettled ??= control.matches(':hover') ? 'hover' : '';
    return wait;
  }

  /**
   * True if the control is unsettled, and would otherwise get a press at this point.
   * @param {number} x
   * @param {number} y
   */
  #isUnsettledAt(x, y) {
    const { dataset } = this.#control;
    const { unsettled } = dataset;
    if (unsettled === undefined) return false;
    delete dataset.unsettled;
    const isHit = this.#control.contains(document.elementFromPoint(x, y));
    dataset.unsettled = unsettled;
    return isHit;
  }
}

/**
 * Guards a control whose offer nobody else can change.
 * @template {HTMLElement} Control
 * @param {Control} control
 */
export function guarded(control) {
  new PressGuard(control);
  return control;
}

/**
 * @param {HTMLElement} control
 * @returns {Place | null} null if the control is not shown
 */
function placeOf(control) {
  if (control.closest('[hidden]') !== null) return null; // spares the layout
  const place = { box: control.getBoundingClientRect(), scrollX: 0, scrollY: 0 };
  for (let node = control.parentElement; node !== null; node = node.parentElement) {
    place.scrollX += node.scrollLeft;
    place.scrollY += node.scrollTop;
  }
  return place.box.width === 0 ? null : place;
}

/**
 * True if the control has spread to where it was not, other than by scrolling. A fixed or sticky
 * control follows the scrolling only in part.
 * @param {Place} before
 * @param {Place} after
 */
function hasMoved({ box: old, scrollX, scrollY }, after) {
  const { left, right, top, bottom } = after.box;
  const x = scrollX - after.scrollX;
  const y = scrollY - after.scrollY;
  return MOVED_PX < Math.max(old.left + Math.min(x, 0) - left, right - old.right - Math.max(x, 0),
    old.top + Math.min(y, 0) - top, bottom - old.bottom - Math.max(y, 0));
}

/**
 * @param {DOMRect} box
 * @param {{x: number, y: number}} point
 */
function contains({ left, right, top, bottom }, { x, y }) {
  return left <= x && x <= right && top <= y && y <= bottom;
}
