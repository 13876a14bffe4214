// Explains why a command had no effect, and chooses the likely next key.

import { askWords, callWords, leaderWords, priceWords } from '../../../../parts/live_words.js';
import { hasBids } from '../../../../state/auction.js';
import { texts } from '../../../../texts/staff_texts.js';
import { commandWords, Halt } from './keys.js';

/** @typedef {import('./keys.js').Command} Command */

/** @param {LiveLot} lot */
export function stateWords(lot) {
  if (lot.live.stage === 'UPCOMING') return texts.clerk.noLot;
  if (lot.live.stage !== 'ON_BLOCK') return `${callWords(lot)}.`;
  const ask = texts.clerk.askIs({ amount: askWords(lot) });
  return hasBids(lot) ? `${leaderWords(lot)}, ${priceWords(lot)}. ${ask}` : ask;
}

/**
 * @param {Command} command
 * @param {LiveLot} lot the present state
 * @param {number} [amount] of a bid from the room
 */
export function staleHalt(command, lot, amount) {
  const { kind } = command;
  const words = texts.clerk.stale({ key: commandWords(command), state: stateWords(lot) });
  if (lot.live.stage !== 'ON_BLOCK') return new Halt(words, { offer: 'next' });
  if (kind === 'floor' && amount !== undefined) {
    if (command.text !== undefined && amount >= lot.live.ask) {
      return new Halt(words, { again: { kind, text: command.text } });
    }
    const isTie = lot.live.source === 'online' && amount === lot.current_bid;
    return new Halt(words, { offer: isTie ? 'overrule' : 'floor' });
  }
  if (kind === 'sell' || kind === 'pass') return new Halt(words, { offer: 'call' });
  return new Halt(words, { offer: kind === 'name' || kind === 'next' ? undefined : kind });
}

/**
 * A question that Enter answers with yes.
 * @param {Command} command
 * @param {string} doubt its name in `confirmed`
 * @param {string} words
 * @param {LiveLot | null} lot the state that the question is about
 */
export function question(command, doubt, words, lot) {
  const confirmed = [...command.confirmed ?? [], doubt];
  return new Halt(words, { again: { ...command, confirmed, meantFor: lot } });
}

/**
 * A question about who wins the lot. It needs the key YES, so that a habitual Enter or N cannot
 * skip it.
 * @param {Command} command
 * @param {string} words
 * @param {LiveLot} lot
 * @param {'undo'} [offer]
 */
export function winnerQuestion(command, words, lot, offer) {
  const { again } = question(command, 'winner', words, lot);
  return new Halt(words, { again, offer, needsYes: true });
}

/** @param {LiveLot | null} lot that is in the wrong stage for a command */
export function stageHalt(lot) {
  switch (lot?.live.stage) {
    case 'ON_BLOCK': return new Halt(texts.clerk.stillOnBlock);
    case 'KNOCKED_DOWN':
    case 'PASSED': return new Halt(texts.clerk.afterHammer, { offer: 'undo' });
    case 'FINAL': return new Halt(texts.clerk.isFinal, { offer: 'next' });
    default: return new Halt(texts.clerk.noLot, { offer: 'next' });
  }
}

/**
 * @param {import('../../../../connection/requests.js').RequestError} error
 * @param {LiveLot} lot the present state
 */
export function refusalHalt(error, lot) {
  switch (error.code) {
    case 'wrong_stage': return stageHalt(lot);
    case 'consignor_deleted': return new Halt(texts.copies.consignorDeleted);
    case 'block_taken': return new Halt(texts.clerk.stillOnBlock);
    case 'below_ask': return new Halt(texts.clerk.belowAsk({ ask: askWords(lot) }),
      { offer: 'ask' });
    case 'ask_too_low': return new Halt(texts.clerk.askTooLow({ price: priceWords(lot) }),
      { offer: 'ask' });
    case 'no_bid': return new Halt(texts.clerk.noBid, { offer: 'pass' });
    case 'no_online_bid': return new Halt(texts.clerk.noOnlineBid);
    case 'other_winner': return new Halt(texts.clerk.otherWinner);
    case 'nothing_to_undo': return new Halt(texts.clerk.nothingToUndo, { offer: 'park' });
    case 'sale_paused': return new Halt(texts.clerk.paused);
    case 'suspended': return new Halt(texts.desk.suspended);
    case 'sale_full': return new Halt(texts.importing.noRoom);
    case 'not_open':
      return lot.live.stage === 'FINAL' ? stageHalt(lot) : new Halt(texts.clerk.notOpen);
    default: return new Halt(error.message);
  }
}
