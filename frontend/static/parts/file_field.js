// A field for a file. Browsers write "No file chosen" in their own language, which may be another
// than that of the page, so the browser's field is transparent and covers texts of the page.

import { texts } from '../texts/texts.js';
import { element, setText } from './element.js';
import { Field } from './field.js';

export class FileField extends Field {
  #name = element('span', { className: 'data' });

  constructor(label, name, hint = '') {
    super(label, element('input', { type: 'file', name }), hint);
    const button = element('span', { className: 'button', textContent: texts.shell.chooseFile });
    const box = element('div', { className: 'row file' });
    this.control.replaceWith(box);
    box.append(this.control, button, this.#name);
    this.control.addEventListener('change', () => setText(this.#name, this.file?.name ?? ''));
  }

  // undefined before the user has chosen one.
  get file() { return this.control.files[0]; }
}
