// What the operator must know about this installation now, each with its remedy.

import { write } from '../../../../connection/writes.js';
import { formatTime } from '../../../../format/locale.js';
import { button } from '../../../../parts/button.js';
import { element } from '../../../../parts/element.js';
import { askAndSend } from '../../../../parts/form_dialog.js';
import { FormStatus, statusLine } from '../../../../parts/form_status.js';
import { hashOf } from '../../../../parts/router.js';
import { texts } from '../../../../texts/staff_texts.js';
import { causeWords } from './causes.js';
import { offSiteTrouble } from './off_site_part.js';
import { actions } from './setup_form.js';

const ADDRESS = { part: 'address', words: texts.setup.enterAddress };
/** @type {Record<string, { part: string, words: string }>} by the names of settings */
const TO_ENTER = {
  PUBLIC_URL: ADDRESS,
  FRONTEND_BIND_ADDRESS: ADDRESS,
  MAIL_URL: { part: 'mail', words: texts.setup.enterMail },
  STRIPE_SECRET_KEY: { part: 'cards', words: texts.setup.enterKey },
  STRIPE_WEBHOOK_SECRET: { part: 'cards', words: texts.setup.enterSigning },
  BACKUP_DIR: { part: 'backup', words: texts.setup.enterFolder },
  BACKUP_PASSWORD: { part: 'off_site', words: texts.offSite.enter },
};

/** @type {Record<string, string>} */
const PARTS = {
  address: texts.setup.address, mail: texts.setup.mail, cards: texts.setup.cards,
  off_site: texts.offSite.title, backup: texts.setup.backups,
};

export class SetupNotices {
  #watch;
  #list = element('div');
  root = element('div', { className: 'setup-notices' }, this.#list, statusLine());
  #status = new FormStatus(this.root);
  #drawn = '';

  /** @param {import('../../../../connection/setup.js').SetupWatch} watch */
  constructor(watch) {
    this.#watch = watch;
  }

  /**
   * @param {Model} model
   * @param {string} [openPart] of the page Setup; it shows its own state
   */
  draw({ restore }, openPart) {
    const { setup } = this.#watch;
    if (setup === null) return;
    const { address, failure } = setup;
    // A superseded server asks for the lots' time together with its decision.
    const outage = restore?.state?.superseded ? null : setup.outage;
    // Until a restore is confirmed, its own page lists the missing settings.
    const toEnter = restore?.isPending ? [] : setup.to_enter;
    const offSite = openPart === 'off_site' ? '' : offSiteTrouble(setup.off_site);
    const backup = openPart === 'backup' ? null : setup.backup?.failure;
    const isLost = address.is_lost && openPart !== 'address';
    const disputed = setup.disputed_parts ?? [];
    const drawn = JSON.stringify(
      [outage, isLost, address.former_url, backup, offSite, failure, toEnter, disputed]);
    if (drawn === this.#drawn) return;
    this.#drawn = drawn;
    const missing = linksToSettings(toEnter);
    this.#list.replaceChildren(...[
      outage && this.#outage(outage),
      isLost && notice(texts.setup.lost({ url: address.url }),
        actions(linkTo('address', texts.setup.chooseNew, 'button button-primary'))),
      address.former_url && notice(texts.setup.outdated({ url: address.former_url }), actions(
        element('a', {
          className: 'button', href: '#/operators/reprint', textContent: texts.setup.reprint,
        }), this.#dismissal('former_url'))),
      backup && notice(`${texts.setup.backupFailed} ${causeWords('backup', backup)}`,
        actions(linkTo('backup', texts.setup.backups, 'button'))),
      offSite && notice(offSite, actions(linkTo('off_site', texts.offSite.title, 'button'))),
      failure && notice(texts.setup.notStarted({ reason: failure }),
        actions(this.#dismissal('failure'))),
      disputed.length > 0 && notice(texts.setup.disputed,
        actions(...disputed.map((part) => linkTo(part, PARTS[part] ?? part, 'button')))),
      missing.length > 0 && notice(texts.setup.restored,
        element('ul', { className: 'setup-list' }, ...missing),
        actions(this.#dismissal('to_enter'))),
    ].flatMap((node) => node || []));
  }

  /** @param {Api.SetupNotice['notice']} kind */
  #dismissal(kind) {
    return button(texts.setup.dismiss,
      () => this.#status.follow(() => this.#watch.dismiss(kind), () => ''));
  }

  /** @param {NonNullable<Api.Setup['outage']>} outage */
  #outage({ from, until, extended, overdue }) {
    const words = texts.setup.outage(
      { from: formatTime(from), until: formatTime(until), count: extended });
    const remedies = overdue.length === 0 ? [] : [
      button(texts.setup.closeOverdue({ count: overdue.length }), () => this.#close(overdue))];
    return notice(words, actions(...remedies, this.#dismissal('outage')));
  }

  /** @param {string[]} ids of the lots whose end had passed during the outage */
  async #close(ids) {
    const action = texts.setup.closeOverdue({ count: ids.length });
    await askAndSend({
      title: `${action}?`, action, danger: true, content: [texts.setup.closeOverdueWarning],
      send: async (_, onRetry) => {
        // Closing a lot that is over changes nothing, so the operator can repeat this.
        for (const id of ids) await write('POST', `api/auctions/${id}/close`, {}, onRetry);
        return this.#watch.refresh();
      },
    });
  }
}

/**
 * The items of a list, with a link to each form in which these settings are entered.
 * @param {string[]} names
 */
export function linksToSettings(names) {
  return [...new Set(names.flatMap((name) => TO_ENTER[name] ?? []))]
    .map(({ part, words }) => element('li', {}, linkTo(part, words)));
}

/**
 * @param {string} textContent
 * @param {...Node} remedies
 */
function notice(textContent, ...remedies) {
  return element('div', { className: 'setup-notice' },
    element('p', { className: 'data', textContent }), ...remedies);
}

/**
 * @param {string} part
 * @param {string} textContent
 */
function linkTo(part, textContent, className = '') {
  return element('a', { className, href: hashOf(['operators', 'setup', part]), textContent });
}
