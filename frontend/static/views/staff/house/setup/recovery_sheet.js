// The password of the off-site copy, and the sheet of paper that keeps it.

import { formatFullTime } from '../../../../format/locale.js';
import { element } from '../../../../parts/element.js';
import { texts } from '../../../../texts/staff_texts.js';
import { command } from './setup_form.js';

/** In the order in which `gavel restore --off-site` asks for them. */
export const SHEET_SETTINGS = /** @type {const} */ ([
  'BACKUP_REPOSITORY', 'BACKUP_PASSWORD', 'BACKUP_ACCESS_KEY_ID', 'BACKUP_SECRET_ACCESS_KEY',
  'BACKUP_REGION',
]);
/** @typedef {Record<typeof SHEET_SETTINGS[number], string>} SheetValues */

// Without i, l, o, 0 and 1, which look alike on paper. 24 of these characters have 118 bits.
const ALPHABET = 'abcdefghjkmnpqrstuvwxyz23456789';
const GROUPS = 6;
const GROUP_LENGTH = 4;
const TYPED_BACK = 2 * GROUP_LENGTH;

export function newPassword() {
  const group = () => Array.from(crypto.getRandomValues(new Uint32Array(GROUP_LENGTH)),
    (random) => ALPHABET[random % ALPHABET.length]).join('');
  return Array.from({ length: GROUPS }, group).join('-');
}

/**
 * Ignores case, spaces and hyphens.
 * @param {string} typed
 * @param {string} password
 */
export function isEndOfPassword(typed, password) {
  const [end, whole] = [typed, password].map((text) => text.toLowerCase().replace(/[\s-]/g, ''));
  return end.length >= TYPED_BACK && whole.endsWith(end);
}

/**
 * @param {SheetValues} values
 * @param {Api.Setup} setup
 * @param {Model} model
 */
export function recoverySheet(values, setup, { house, clock }) {
  const facts = [house.name, setup.address.url, formatFullTime(clock.now())];
  return element('div', { className: 'stack off-site-sheet' },
    element('h4', { textContent: texts.offSite.sheet }),
    element('p', { className: 'data', textContent: facts.join(' · ') }),
    element('p', { textContent: texts.offSite.sheetWarning }),
    element('dl', {}, ...SHEET_SETTINGS.flatMap((name) => [
      element('dt', {}, element('code', {}, name)),
      element('dd', {}, values[name] ? element('code', {}, values[name]) : texts.offSite.empty),
    ])),
    element('h4', { textContent: texts.offSite.ifLost }),
    element('ol', {}, ...stepsOf(setup).map(([words, ...commands]) => (
      element('li', {}, words, ...commands.map(command))))),
    element('p', { textContent: texts.offSite.notOnSheet }));
}

/**
 * @param {Api.Setup} setup
 * @returns {string[][]} the words of each step, followed by its commands
 */
function stepsOf({ is_package: isPackage, is_compose: isCompose, address }) {
  if (isCompose) {
    return [
      [texts.offSite.stepInstall],
      [texts.offSite.stepRestore, 'docker compose run --rm restore --off-site'],
      [texts.offSite.stepStart, 'docker compose up -d'],
      [texts.offSite.stepConfirm, 'docker compose exec accounts_service gavel link --setup'],
    ];
  }
  if (!isPackage) {
    return [
      [texts.offSite.stepInstall],
      [texts.offSite.stepRestore, 'gavel restore --off-site'],
      [texts.offSite.stepStart, 'gavel'],
      [texts.offSite.stepConfirm, 'gavel link --setup'],
    ];
  }
  const { hostname } = new URL(address.url);
  const publish = [texts.offSite.stepPublish, `sudo gavel publish ${hostname}`];
  return [
    [texts.offSite.stepInstall],
    [texts.offSite.stepRestore, 'sudo gavel restore --off-site'],
    ...(address.kind === 'internet' ? [publish] : []),
    [texts.offSite.stepConfirm, 'sudo gavel link --setup'],
  ];
}
