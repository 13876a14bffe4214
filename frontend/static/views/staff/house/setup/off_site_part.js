// The state of the off-site copy, above the form that sets it up.

import { write } from '../../../../connection/writes.js';
import { formatFullTime, formatRelative } from '../../../../format/locale.js';
import { button } from '../../../../parts/button.js';
import { element, setText } from '../../../../parts/element.js';
import { FormStatus, statusLine } from '../../../../parts/form_status.js';
import { texts } from '../../../../texts/staff_texts.js';
import { alarmWords } from './backup_part.js';
import { causeWords } from './causes.js';
import { OffSiteForm } from './off_site_form.js';
import { actions } from './setup_form.js';

/** @type {Record<NonNullable<Api.OffSiteCopy['pause']>, string>} */
const PAUSES = {
  restore: texts.offSite.pauseRestore, no_leader: texts.offSite.pauseLeader,
  check: texts.offSite.pauseCheck, clean_up: texts.offSite.pauseCleanUp,
  cpu: texts.offSite.pauseCpu,
};

export class OffSitePart {
  #state = element('p', { className: 'setup-state data' });
  #failure = element('p', { className: 'field-problem data' });
  #facts = element('ul', { className: 'setup-list data' });
  #intro = element('p', {}, texts.offSite.intro, ' ',
    element('a', { href: '#/operators/setup/backup', textContent: texts.offSite.useFolder }));
  #retry = actions(button(texts.offSite.retry, () => this.#copyNow()), statusLine());
  #status = new FormStatus(this.#retry);
  #form;

  /**
   * @param {import('../../../../connection/setup.js').SetupWatch} watch
   * @param {Model} model
   */
  constructor(watch, model) {
    this.#form = new OffSiteForm(watch, model);
    this.root = element('div', {}, this.#state, this.#intro, this.#failure, this.#retry,
      this.#facts, this.#form.root);
  }

  /**
   * @param {Api.Setup} setup
   * @param {boolean} hasEmail the operator's account has an address
   */
  draw(setup, hasEmail) {
    const { off_site: copy } = setup;
    setText(this.#state, stateOf(copy));
    setText(this.#failure, offSiteTrouble(copy));
    this.#intro.hidden = copy !== null;
    this.#retry.hidden = !copy?.failure;
    const facts = copy === null ? [] : [...factsOf(copy), alarmWords(setup, hasEmail)];
    if (facts.join('') !== this.#facts.textContent) {
      this.#facts.replaceChildren(...facts.map((words) => element('li', {}, words)));
    }
    this.#form.draw(setup);
  }

  close() {
    this.#form.reset();
  }

  #copyNow() {
    this.#status.follow((onRetry) => write('POST', 'api/setup/backup', {}, onRetry), () => '');
  }
}

/**
 * '' if nothing needs the operator's attention.
 * @param {Api.Setup['off_site']} copy
 */
export function offSiteTrouble(copy) {
  if (copy?.failure) return `${texts.health.offSiteFails}. ${causeWords('off_site', copy.failure)}`;
  return copy?.is_forked ? `${texts.health.offSiteForked}. ${texts.health.twoServers}` : '';
}

/** @param {Api.Setup['off_site']} copy */
function stateOf(copy) {
  if (copy === null) return texts.offSite.none;
  const { uncopied_seconds: age, last_good_at: last } = copy;
  if (last === null) return texts.offSite.noCopyYet;
  if (age === null) return texts.offSite.ageUnknown;
  return age === 0 ? texts.offSite.complete : texts.offSite.behind({ when: formatRelative(-age) });
}

/** @param {Api.OffSiteCopy} copy */
function factsOf({ pause, last_good_at: last, verified_at: verified }) {
  return [
    pause === null ? '' : PAUSES[pause],
    last === null ? '' : texts.offSite.lastCopy({ time: formatFullTime(last) }),
    verified === null ? texts.offSite.noTrial
      : texts.offSite.lastTrial({ time: formatFullTime(verified) }),
  ].filter(Boolean);
}
