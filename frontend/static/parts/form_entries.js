// The entries of a form: what the user has typed or chosen, before any of it is parsed. Each named
// control is one entry. A field without fixed controls, such as a list, registers itself as one.

/**
 * @template [Value=unknown]
 * @typedef {object} Entry
 * @property {string} name is unique in its form
 * @property {HTMLElement} node gets an `input` event when the user changes the entry
 * @property {() => Value} read returns a value that JSON can hold
 * @property {(value: Value) => void} write
 * @property {() => Promise<unknown>} [ready] resolves when the entry's uploads have ended
 * @property {(value: Value) => string} [describe] the value in words
 */
/** @typedef {HTMLInputElement | HTMLSelectElement | HTMLTextAreaElement} Control */

const WITHOUT_ENTRY = ['file', 'password', 'radio'];

/** @type {WeakMap<Element, Entry[]>} */
const registered = new WeakMap();

/**
 * Makes everything in `entry.node` one entry.
 * @template Value
 * @param {Entry<Value>} entry
 */
export function registerEntry(entry) {
  registered.set(entry.node, [/** @type {Entry} */ (entry)]);
}

/**
 * For a part of a form that tracks and saves its own changes.
 * @param {Element} node
 */
export function excludeFromEntries(node) {
  registered.set(node, []);
}

/**
 * In the order of the page.
 * @param {Element} node
 * @returns {Entry[]}
 */
export function entriesIn(node) {
  const entries = registered.get(node);
  if (entries !== undefined) return entries;
  if (!node.matches('input, select, textarea')) return [...node.children].flatMap(entriesIn);
  const control = /** @type {Control} */ (node);
  return control.name === '' || WITHOUT_ENTRY.includes(control.type) ? [] : [entryOf(control)];
}

/** @param {Entry} entry */
export function labelOfEntry({ node, name }) {
  const label = /** @type {Partial<Control>} */ (node).labels?.[0]
    ?? node.querySelector('legend, h3, label');
  return label?.textContent ?? name;
}

/**
 * @param {Control} control
 * @returns {Entry}
 */
function entryOf(control) {
  const property = control.type === 'checkbox' ? 'checked' : 'value';
  return {
    name: control.name,
    node: control,
    read: () => Reflect.get(control, property),
    write: (value) => {
      if (!control.disabled) Reflect.set(control, property, value);
    },
    describe: (value) => wordsOf(control, value),
  };
}

/**
 * @param {Control} control
 * @param {unknown} value
 */
function wordsOf(control, value) {
  if (typeof value === 'boolean') return value ? '☑' : '☐';
  if (control instanceof HTMLSelectElement) {
    return [...control.options].find((option) => option.value === value)?.text ?? String(value);
  }
  return control.type === 'datetime-local' ? String(value).replace('T', ' ') : String(value);
}
