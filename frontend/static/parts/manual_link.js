// Links to the manual, which the server has under manual/.

import { texts } from '../texts/staff_texts.js';
import { element } from './element.js';

// The section for each page of the staff, by its name in the address.
export const HELP = {
  sales: 'running-a-sale.html#2-enter-the-sale-and-its-lots',
  sell: 'auction-rules.html',
  labels: 'running-a-sale.html#2-enter-the-sale-and-its-lots',
  house: 'setup.html#the-house',
  setup: 'setup.html',
  recovery: 'running-a-sale.html#1-set-gavel-up',
  people: 'running-a-sale.html#3-invite-the-guests-and-rehearse',
  cards: 'running-a-sale.html#3-invite-the-guests-and-rehearse',
  poster: 'running-a-sale.html#3-invite-the-guests-and-rehearse',
  desk: 'running-a-sale.html#4-during-the-sale',
  live: 'live-sale.html',
  orders: 'running-a-sale.html#gifts-and-seats',
  checkout: 'running-a-sale.html#5-the-checkout',
  mails: 'mail.html#delivery',
  status: 'troubleshooting.html',
  audit: 'security.html#the-audit-log',
};

/**
 * It opens another tab, so that no entry of the page is lost.
 * @param {string} path
 * @param {string} textContent
 */
export function manualLink(path, textContent) {
  return element('a', { href: `manual/${path}`, target: '_blank', hreflang: 'en', textContent });
}

/** @param {keyof typeof HELP} page */
export function helpLink(page) {
  const link = manualLink(HELP[page], texts.setup.help);
  link.className = 'help-link';
  return link;
}
