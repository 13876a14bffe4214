// What the desk does about the offer of a lot to a bidder: it tells her if no mail does, and enters
// her answer.

import { orNull, read } from '../../../../connection/requests.js';
import { changeAuction } from '../../../../connection/writes.js';
import { button } from '../../../../parts/button.js';
import { element } from '../../../../parts/element.js';
import { dueWords } from '../../../../parts/fee_words.js';
import { askAndSend } from '../../../../parts/form_dialog.js';
import { dataText } from '../../../../parts/table.js';
import { displayName } from '../../../../state/account_names.js';
import { texts } from '../../../../texts/staff_texts.js';
import { titleOf } from '../../../common/bill/statement.js';

/**
 * A sentence, unless the bidder is known to get the offer by mail.
 * @param {Model} model
 * @param {string} bidder
 * @param {string | null | undefined} saleId
 */
export async function unmailedWarning({ identity, sales }, bidder, saleId) {
  const mayGetMail = /^#\d+$/.test(bidder) && identity.ways.includes('email')
    && !sales.find(saleId ?? null)?.rehearsal;
  /** @type {{account: Account} | null} */
  const answer = mayGetMail ? await orNull(read(`api/accounts/${bidder.slice(1)}`)) : null;
  return answer?.account.email ? []
    : [texts.settlement.offerUnmailed({ name: displayName(bidder, saleId) })];
}

/**
 * The offer in words, with the buttons that accept it for the bidder and that withdraw it.
 * @param {Api.SettledLot} lot
 * @param {Api.LotOffer} offer
 * @param {Model} model
 * @param {() => void} onChange
 */
export function openOffer(lot, offer, { store }, onChange) {
  const name = displayName(offer.bidder, lot.sale_id);
  const price = dueWords(lot, offer.price);
  /** @type {(answer: 'accept' | 'decline', action: string, hint: string) => HTMLElement} */
  const answerButton = (answer, action, hint) => button(action, () => askAndSend({
    title: `${action}?`, action, danger: answer === 'decline',
    content: [titleOf(lot, store), hint],
    send: (_, onRetry) => changeAuction(lot.auction_id, `offer/${answer}`,
      { bidder: offer.bidder, amount: answer === 'accept' ? offer.price : undefined }, onRetry),
  }).then(onChange), 'link-button', { name: `${answer}-${lot.auction_id}` });
  return element('div', { className: 'open-offer' },
    dataText(texts.settlement.isOffered({ name, price })),
    answerButton('accept', texts.settlement.acceptForGuest,
      texts.settlement.acceptForHint({ name, price })),
    answerButton('decline', texts.settlement.withdraw, texts.settlement.withdrawHint({ name })));
}
