// A form field with its label, a hint and an error message. Screen readers read all three.

import { element, newId, setText } from './element.js';

const fieldOfControl = new WeakMap();

// The visible field of the form that is sent as `param`, a path like 'increments[1].step', or else
// as the nearest list or object around it. Returns undefined if there is none.
export function fieldSentAs(form, param) {
  const fields = [...form.querySelectorAll('.field > :enabled')]
    .filter((control) => control.closest('[hidden]') === null)
    .flatMap((control) => fieldOfControl.get(control) ?? []);
  for (let path = param; path !== ''; path = path.replace(/[.[]?[^.[]*$/, '')) {
    const field = fields.find((one) => one.isSentAs(path));
    if (field !== undefined) return field;
  }
  return undefined;
}

export class Field {
  #hint;
  #problem;
  #paths = null;

  // control: an input, select or textarea with a name.
  constructor(label, control, hint = '') {
    const id = newId('field');
    this.control = control;
    fieldOfControl.set(control, this);
    this.#hint = element('span', { className: 'field-hint', id: `${id}-hint`, textContent: hint });
    this.#problem = element('span', { className: 'field-problem', id: `${id}-problem` });
    control.setAttribute('aria-describedby', `${id}-hint ${id}-problem`);
    control.id = id;
    this.root = element('div', { className: 'field' },
      element('label', { htmlFor: id, textContent: label }), control, this.#hint, this.#problem);
    control.addEventListener('input', () => this.clear());
  }

  get value() { return this.control.value; }

  // States the paths of the value in requests, if that is not the name of the control.
  sentAs(...paths) {
    this.#paths = paths;
    return this;
  }

  isSentAs(path) {
    return (this.#paths ?? [this.control.name]).includes(path);
  }

  setHint(hint) {
    setText(this.#hint, hint);
  }

  // problem: a sentence, or null if the value is valid. Returns whether it is.
  showProblem(problem) {
    setText(this.#problem, problem ?? '');
    if (problem === null) this.control.removeAttribute('aria-invalid');
    else {
      this.control.setAttribute('aria-invalid', 'true');
      unfoldAround(this.root);
    }
    return problem === null;
  }

  clear() {
    this.showProblem(null);
  }
}

function unfoldAround(node) {
  const details = node.parentElement?.closest('details');
  if (!details) return;
  details.open = true;
  unfoldAround(details);
}
