// The fields of a long form that few users need, folded into groups that show their values.

import { shortened } from '../../../../format/text.js';
import { element, setText } from '../../../../parts/element.js';
import { fold } from '../../../../parts/fold.js';
import { texts } from '../../../../texts/staff_texts.js';

const VALUE_SHOWN = 30;
const VALUES_SHOWN = 4;

/** @typedef {HTMLInputElement | HTMLSelectElement | HTMLTextAreaElement} Control */

export class FormGroups {
  #groups;

  /** @param {[title: string, content: HTMLElement[], withoutValues?: string][]} groups */
  constructor(groups) {
    this.#groups = groups.map(([title, content, none = texts.staff.notSet]) => {
      const values = element('span', { className: 'fold-values data' });
      return { values, none, root: fold(element('span', {}, title, ' ', values), ...content) };
    });
    this.root = element('div', {}, ...this.#groups.map(({ root }) => root));
    this.root.addEventListener('input', () => this.draw());
  }

  /**
   * @param {HTMLElement} field
   * @returns {HTMLDetailsElement} its group
   */
  around(field) {
    return this.#groups.filter(({ root }) => root.contains(field))[0].root;
  }

  /**
   * Call it after filling the fields.
   * @param {string[]} leftOut the names of controls whose values are not shown
   */
  draw(leftOut = []) {
    for (const { values, none, root } of this.#groups) {
      /** @type {NodeListOf<Control>} */
      const controls = root.querySelectorAll('input, select, textarea');
      const words = [...controls].filter(({ name }) => !leftOut.includes(name))
        .map(wordsOf).filter(Boolean);
      if (words.length > VALUES_SHOWN) words.splice(VALUES_SHOWN, Infinity, '…');
      setText(values, words.join(' · ') || none);
    }
  }
}

/**
 * Empty if the control is hidden or has no value. A group's rules have a summary of their own.
 * @param {Control} control
 */
function wordsOf(control) {
  const label = control.labels?.[0]?.textContent?.replace(/ \(.*\)$|\. .*/, '');
  if (!label || control.closest('.fold [hidden], .house-form .more-options')) return '';
  if (control instanceof HTMLSelectElement) {
    return `${label}: ${control.selectedOptions[0]?.text ?? ''}`;
  }
  if (control instanceof HTMLInputElement && control.type === 'checkbox') {
    return control.checked ? label : '';
  }
  const value = control.type === 'datetime-local' ? control.value.replace('T', ' ') : control.value;
  return value && `${label}: ${shortened(value.replace(/\s+/g, ' '), VALUE_SHOWN)}`;
}
