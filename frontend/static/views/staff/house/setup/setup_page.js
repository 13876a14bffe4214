// The page Setup: address, mail, card payments, the off-site copy and backups, one part at a time.

import { SetupWatch } from '../../../../connection/setup.js';
import { SETUP_POLL_MS } from '../../../../limits.js';
import { element, setText } from '../../../../parts/element.js';
import { manualLink } from '../../../../parts/manual_link.js';
import { hashOf } from '../../../../parts/router.js';
import { texts } from '../../../../texts/staff_texts.js';
import { RESTORE_PAGE } from '../../frame/restore_notice.js';
import { AddressPart } from './address_part.js';
import { BackupPart } from './backup_part.js';
import { CardsPart } from './cards_part.js';
import { MailPart } from './mail_part.js';
import { OffSitePart } from './off_site_part.js';
import { actions, command } from './setup_form.js';
import { SetupNotices } from './setup_notices.js';

/** @type {Record<string, string>} those of the manual, by part */
const SECTIONS = {
  address: 'the-address', mail: 'mail', cards: 'card-payments', off_site: 'the-off-site-copy',
  backup: 'backups',
};

export class SetupPage {
  title = texts.setup.title;
  #model;
  #watch;
  #notices;
  #offSite;
  #parts;
  #refusal = element('p');
  #link = command('');
  #barrier = element('div', { className: 'setup-notice', hidden: true }, this.#refusal, this.#link);
  #unavailable = element('div', { className: 'setup-notice', role: 'alert', hidden: true },
    element('p', { textContent: texts.setup.unavailable }), actions(element('a', {
      className: 'button', href: '#/operators/status', textContent: texts.setup.openStatus,
    })));
  #waiting = element('p');
  #chosen = 'address';

  /**
   * @param {Model} model
   * @param {() => void} requestDraw
   */
  constructor(model, requestDraw) {
    this.#model = model;
    const watch = new SetupWatch(() => {
      // The server has answered, so reconnect now: after a restart the stream would wait for
      // seconds.
      if (!watch.isUnavailable && model.stream.state === 'reconnecting') model.stream.reconnect();
      requestDraw();
    }, SETUP_POLL_MS);
    this.#watch = watch;
    this.#notices = new SetupNotices(watch);
    this.#offSite = new OffSitePart(watch, model);
    this.#parts = [
      { name: 'address', words: texts.setup.address, part: new AddressPart(watch) },
      { name: 'mail', words: texts.setup.mail, part: new MailPart(watch) },
      { name: 'cards', words: texts.setup.cards, part: new CardsPart(watch) },
      { name: 'off_site', words: texts.offSite.title, part: this.#offSite },
      { name: 'backup', words: texts.setup.backups, part: new BackupPart(watch) },
    ].map(({ name, words, part }) => ({
      name, part,
      tab: element('a', { href: hashOf(['operators', 'setup', name]), textContent: words }),
      section: element('section', { className: 'setup-part', hidden: true },
        element('h3', { className: 'visually-hidden', textContent: words }), part.root,
        element('p', { className: 'row setup-end' },
          element('a', { className: 'button', textContent: texts.setup.goOn }),
          manualLink(`setup.html#${SECTIONS[name]}`, texts.setup.partHelp))),
    }));
    const tabs = element('nav', { className: 'tabs', ariaLabel: this.title },
      ...this.#parts.map(({ tab }) => tab));
    this.root = element('div', { className: 'view sheet' }, this.#unavailable, this.#notices.root,
      this.#barrier, tabs, this.#waiting, ...this.#parts.map(({ section }) => section));
  }

  /** @param {{path: string[]}} address */
  open({ path: [, , name] }) {
    this.#chosen = Object.hasOwn(SECTIONS, name) ? name : 'address';
    this.#watch.start();
    this.draw();
  }

  close() {
    this.#offSite.close();
  }

  draw() {
    const { setup, isUnavailable } = this.#watch;
    this.#unavailable.hidden = !isUnavailable;
    const isKnown = setup !== null && !setup.unknown_parts?.includes(this.#chosen);
    this.#waiting.hidden = isKnown || isUnavailable;
    setText(this.#waiting, setup === null ? texts.shell.loading : texts.setup.unknownPart);
    const next = this.#model.restore?.isPending ? RESTORE_PAGE : '#/operators';
    for (const { name, tab, section } of this.#parts) {
      section.querySelector('.setup-end .button')?.setAttribute('href', next);
      section.hidden = !isKnown || name !== this.#chosen;
      if (name === this.#chosen) tab.setAttribute('aria-current', 'page');
      else tab.removeAttribute('aria-current');
    }
    if (setup === null) return;
    this.#notices.draw(this.#model, this.#chosen);
    this.#drawBarrier(setup);
    const hasEmail = Boolean(this.#model.identity.account?.email);
    const isWaiting = Boolean(this.#model.restore?.state?.waiting);
    for (const { part } of this.#parts) part.draw(setup, hasEmail, isWaiting);
  }

  /** @param {Api.Setup} setup */
  #drawBarrier(setup) {
    const { read_only: readOnly, refusal, address } = setup;
    const words = {
      several_processes: texts.setup.severalProcesses,
      in_memory: texts.setup.inMemory,
      setup_link_needed: texts.setup.linkNeeded,
      plain_http: texts.setup.plainHttp({ url: address.local_url }),
    };
    const reason = readOnly ?? refusal;
    this.#barrier.hidden = reason === null || this.#watch.isUnavailable;
    setText(this.#refusal, reason === null ? '' : words[reason]);
    this.#link.hidden = readOnly !== null;
    const number = this.#model.identity.account?.number ?? '';
    const onHost = setup.is_package ? 'sudo ' : 'build/run/';
    const prefix = setup.is_compose ? 'docker compose exec accounts_service ' : onHost;
    setText(this.#link, `${prefix}gavel link --setup ${number}`);
  }
}
