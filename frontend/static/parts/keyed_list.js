// Redraws a list by changing only what differs, so that the focus, typed text and a press that is
// under way survive. The caller makes new nodes for each redraw, and the list may discard them.
// Their handlers must therefore be the properties in HANDLERS, which a kept node takes over.

const HANDLERS = /** @type {const} */ (['onclick', 'onchange', 'oninput']);

/**
 * @template {HTMLElement} Row
 * @param {string | number} key identifies the row from one redraw to the next
 * @param {Row} row
 */
export function keyed(key, row) {
  row.dataset.key = String(key);
  return row;
}

export class KeyedList {
  #root;
  /** @type {HTMLElement | null} the control on which the pointer is down */
  #pressed = null;

  /** @param {HTMLElement} root the parent of the rows */
  constructor(root) {
    this.#root = root;
    root.addEventListener('pointerdown', (event) => this.#followPress(event));
  }

  /**
   * If the control with the focus disappears, the focus moves to its row, or else to the list. It
   * never moves to another control, which a key that was typed ahead would activate.
   * @param {HTMLElement[]} rows from keyed()
   */
  show(rows) {
    const { activeElement } = document;
    const focused = this.#root.contains(activeElement) ? activeElement : null;
    const row = focused?.closest('[data-key]');
    updateChildren(this.#root, rows, this.#pressed ?? focused);
    if (focused === null || focused === document.activeElement) return;
    const heir = [focused, row, this.#root].find((node) => node?.isConnected);
    if (!(heir instanceof HTMLElement)) return;
    if (heir !== focused) heir.tabIndex = -1;
    heir.focus({ preventScroll: true });
  }

  /**
   * A redraw can move a control away from under the pointer. The browser would then click nothing,
   * or on a touch screen the control that has taken its place.
   * @param {PointerEvent} down
   */
  #followPress({ target, button }) {
    const control = target instanceof Element ? target.closest('button, a, input') : null;
    if (button !== 0 || !(control instanceof HTMLElement)) return;
    if (control.closest('[data-key]')?.parentNode !== this.#root) return; // an inner list has it
    const place = control.getBoundingClientRect();
    const press = new AbortController();
    this.#pressed = control;
    /** @param {PointerEvent} end */
    const finish = (end) => {
      press.abort();
      this.#pressed = null;
      if (end.type === 'pointercancel' || !isWithin(place, end)
        || isWithin(control.getBoundingClientRect(), end)) return;
      ignoreClickOfThisPress();
      if (control.isConnected) control.click();
    };
    document.addEventListener('pointerup', finish, { signal: press.signal });
    document.addEventListener('pointercancel', finish, { signal: press.signal });
  }
}

/**
 * @param {DOMRect} place
 * @param {PointerEvent} event
 */
function isWithin({ left, right, top, bottom }, { clientX: x, clientY: y }) {
  return x >= left && x <= right && y >= top && y <= bottom;
}

function ignoreClickOfThisPress() {
  const nextPress = new AbortController();
  const options = { capture: true, signal: nextPress.signal };
  document.addEventListener('pointerdown', () => nextPress.abort(), options);
  document.addEventListener('click', (event) => {
    if (event.detail === 0) return; // from the keyboard, or from click()
    event.preventDefault();
    event.stopPropagation();
    nextPress.abort();
  }, options);
}

/**
 * A node is kept only for a new one of the same identity. A button without a name is identified by
 * its words, so that a press never reaches another action.
 * @param {Node} node
 */
function identityOf(node) {
  if (!(node instanceof HTMLElement)) return node.nodeName;
  const words = node instanceof HTMLButtonElement ? node.textContent : '';
  return `${node.nodeName} ${node.dataset.key ?? node.getAttribute('name') ?? words}`;
}

/**
 * @param {Node} parent
 * @param {Node[]} wanted
 * @param {Node | null} pinned is never moved, since that would end its focus and its press
 */
function updateChildren(parent, wanted, pinned) {
  /** @type {Map<string, ChildNode[]>} */
  const unused = new Map();
  for (const child of parent.childNodes) {
    const identity = identityOf(child);
    unused.set(identity, [...unused.get(identity) ?? [], child]);
  }
  const children = wanted.map((fresh) => {
    const kept = unused.get(identityOf(fresh))?.shift();
    if (kept !== undefined) update(kept, fresh, pinned);
    return kept ?? fresh;
  });
  for (const child of [...unused.values()].flat()) child.remove();
  let next = parent.firstChild;
  for (const child of children) {
    if (child === next || child.contains(pinned)) next = child.nextSibling;
    else parent.insertBefore(child, next);
  }
}

/**
 * @param {Node} kept
 * @param {Node} fresh
 * @param {Node | null} pinned
 */
function update(kept, fresh, pinned) {
  if (!(kept instanceof Element && fresh instanceof Element)) {
    if (kept.nodeValue !== fresh.nodeValue) kept.nodeValue = fresh.nodeValue;
    return;
  }
  for (const name of kept.getAttributeNames()) {
    const stays = name === 'open' || (name === 'tabindex' && kept === document.activeElement);
    if (!fresh.hasAttribute(name) && !stays) kept.removeAttribute(name);
  }
  for (const { name, value } of fresh.attributes) {
    if (kept.getAttribute(name) !== value) kept.setAttribute(name, value);
  }
  if (kept instanceof HTMLElement && fresh instanceof HTMLElement) {
    for (const name of HANDLERS) Object.assign(kept, { [name]: fresh[name] });
  }
  if (kept instanceof HTMLInputElement && fresh instanceof HTMLInputElement) {
    kept.checked = fresh.checked;
  }
  updateChildren(kept, [...fresh.childNodes], pinned);
}
