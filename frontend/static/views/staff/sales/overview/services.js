// One line that tells an operator whether backups, mail and card payments work. It leaves out what
// is not set up or not known. SetupNotices reports a failed backup.

import { answerAt, Loader } from '../../../../connection/loader.js';
import { MailWatch } from '../../../../connection/mail_watch.js';
import { SETUP_NOTICES_POLL_MS } from '../../../../limits.js';
import { element } from '../../../../parts/element.js';
import { keyed, KeyedList } from '../../../../parts/keyed_list.js';
import { hashOf } from '../../../../parts/router.js';
import { texts } from '../../../../texts/staff_texts.js';
import { agoWords } from '../state_words.js';

export class Services {
  #mails;
  /** @type {Loader<Api.CardStatus>} */
  #cards;

  root = element('ul', { className: 'services label' });
  #list = new KeyedList(this.root);

  /** @param {() => void} onChange */
  constructor(onChange) {
    this.#mails = new MailWatch(onChange);
    this.#cards = new Loader(answerAt('api/cards', 'problems'),
      { isQuiet: true, pauseMs: SETUP_NOTICES_POLL_MS, onChange });
  }

  /**
   * @param {Api.Setup | null} setup null for a clerk
   * @param {number} now
   */
  draw(setup, now) {
    if (setup?.mail) this.#mails.follow();
    if (setup?.cards) this.#cards.follow();
    const items = setup === null ? []
      : [backupOf(setup, now), setup.mail && this.#mailItem(), setup.cards && this.#cardItem()];
    this.#list.show(items.flatMap((item, i) => (item ? [keyed(i, item)] : [])));
    this.root.hidden = this.root.childElementCount === 0;
  }

  #mailItem() {
    const { serverTrouble, outbox, server } = this.#mails;
    if (serverTrouble !== null) return troubleItem(texts.overview.mailFails, 'mails');
    return outbox && server ? element('li', {}, texts.overview.mailWorks) : null;
  }

  #cardItem() {
    const { data: cards, state } = this.#cards;
    if (state !== 'current' || !cards?.enabled) return null;
    if (cards.failing) return troubleItem(texts.overview.cardsFail, 'credits');
    return cards.test_mode ? troubleItem(texts.overview.cardsInTest, 'setup', 'cards')
      : element('li', {}, texts.overview.cardsWork);
  }
}

/**
 * @param {Api.Setup} setup
 * @param {number} now
 */
function backupOf({ backup, off_site: offSite }, now) {
  const { last_good_at: time, failure } = offSite ?? backup ?? {};
  return time && !failure
    ? element('li', {}, texts.overview.backedUp({ ago: agoWords(time, now) })) : null;
}

/**
 * @param {string} textContent
 * @param {...string} page of the house, which has the remedy
 */
function troubleItem(textContent, ...page) {
  return element('li', { className: 'has-trouble' },
    element('a', { href: hashOf(['operators', ...page]), textContent }));
}
