// Names a lot and its leader or winner, for the question before an act that cannot be undone.

import { formatMoney, formatWhole } from '../../../../format/locale.js';
import { shortened } from '../../../../format/text.js';
import { LOTS_IN_QUESTION, TEXT_SHOWN } from '../../../../limits.js';
import { nameParagraph } from '../../../../parts/name_paragraph.js';
import { displayName } from '../../../../state/account_names.js';
import { hasBids, isOpen, isSold, lotNumberOf } from '../../../../state/auction.js';
import { texts } from '../../../../texts/staff_texts.js';
import { stateOf } from '../../../common/lots/auction_card.js';

/**
 * "Ann #2 leads at £40.00."
 * @param {Lot} lot
 */
export function standingWords(lot) {
  if (!isSold(lot) && !(isOpen(lot) && hasBids(lot))) return `${stateOf(lot)}.`;
  const name = shortened(displayName(lot.highest_bidder, lot.sale_id), TEXT_SHOWN);
  return isSold(lot)
    ? texts.bid.soldTo(
      { name, price: formatMoney(lot.rules?.price ?? lot.current_bid, lot.currency) })
    : texts.desk.leader({ name, price: formatMoney(lot.current_bid, lot.currency) });
}

/**
 * "Lot 3: Vase. Ann #2 leads at £40.00."
 * @param {Lot} lot
 */
export function lotWords(lot) {
  const name = shortened(lot.name, TEXT_SHOWN);
  return `${texts.lot.number({ id: lotNumberOf(lot) })}: ${name}. ${standingWords(lot)}`;
}

/**
 * A line for each of the first lots, beginning with those that have bids.
 * @param {Lot[]} lots
 */
export function lotLines(lots) {
  const lines = [...lots].sort((a, b) => Number(hasBids(b)) - Number(hasBids(a)))
    .slice(0, LOTS_IN_QUESTION).map((lot) => nameParagraph(() => lotWords(lot)));
  const more = lots.length - lines.length;
  return more === 0 ? lines : [...lines, texts.desk.moreLots({ count: formatWhole(more) })];
}
