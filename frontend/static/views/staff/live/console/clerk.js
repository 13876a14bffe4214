// Turns a command of the console into acts of the server.

import { assertRequestError } from '../../../../connection/requests.js';
import { sendLiveAct } from '../../../../connection/staff_requests.js';
import { readAmount } from '../../../../format/amounts.js';
import { formatMoneyBriefly } from '../../../../format/locale.js';
import { LIVE_JUMP_STEPS } from '../../../../limits.js';
import { askWords, isKnockedDown, priceWords, titleOf } from '../../../../parts/live_words.js';
import { finderByNumber } from '../../../../parts/lot_entries.js';
import { displayName } from '../../../../state/account_names.js';
import { readAuction } from '../../../../state/auction.js';
import { isAfterHammer, isLive, isSoldInRoom, isUnnamed, ROOM } from '../../../../state/live.js';
import { isUnusedSlip } from '../../../../state/people.js';
import { texts } from '../../../../texts/staff_texts.js';
import { guestWords } from '../../guests/fields/guest_field.js';
import { askAfter } from './asks.js';
import {
  question, refusalHalt, stageHalt, staleHalt, stateWords, winnerQuestion,
} from './halts.js';
import { Halt } from './keys.js';

/** @typedef {import('./keys.js').Command} Command */
/** @typedef {import('./command_queue.js').Done} Done */

export class Clerk {
  #block;
  #paddles;
  #named = ''; // the lot and the winner that this console has named last
  /** What the act that is being sent waits for, or ''. */
  waitWords = '';

  /**
   * @param {import('../../../common/live/block.js').Block} block
   * @param {import('./paddles.js').Paddles} paddles
   */
  constructor(block, paddles) {
    this.#block = block;
    this.#paddles = paddles;
  }

  /**
   * Throws a Halt if the command has had no effect.
   * @param {Command} command
   * @param {LiveLot | null} seen
   * @returns {Promise<Done>}
   */
  async perform(command, seen) {
    const { kind, lotId, meantFor: lot = seen } = command;
    if (lotId !== undefined) return this.#nameEarlier(command).then(() => ({ lot: seen }));
    if (kind === 'next' || kind === 'go') return this.#open(command, seen);
    if (lot === null) throw stageHalt(lot);
    if (kind === 'name') return this.#name(command, lot);
    if (kind === 'pass_out') {
      if (!isKnockedDown(lot)) throw new Halt(texts.clerk.notSold);
      const { number } = await this.#guestOf(command, lot);
      return this.#send(command, lot, { act: kind, bidder: `#${number}` });
    }
    if (kind === 'undo') {
      // If this console entered the winner's paddle, the first undo takes back that paddle, and
      // only the second takes back the hammer.
      const hasPaddle = isSoldInRoom(lot) && !isUnnamed(lot) && !lot.live.passed_out?.length
        && this.#named === `${lot.id} ${lot.highest_bidder}`;
      return this.#send(command, lot, hasPaddle ? { act: 'name', bidder: ROOM } : { act: kind });
    }
    if (lot.live.stage !== 'ON_BLOCK') throw stageHalt(lot);
    if (kind === 'sell') this.#named = '';
    return this.#send(command, lot, actOf(kind, command, lot));
  }

  /**
   * @param {Command} command
   * @param {LiveLot | null} lot
   */
  async #open(command, lot) {
    if (lot?.live.stage === 'ON_BLOCK') throw stageHalt(lot);
    if (this.#block.isLoading) throw new Halt(texts.shell.loading, { again: command });
    const { text } = command;
    const { coming } = this.#block;
    const next = text === undefined ? coming[0] : finderByNumber(coming)(text);
    if (text !== undefined
      && next === undefined) {
      throw new Halt(texts.clerk.notComing({ number: text }));
    }
    // The server finishes the lots that have a winner when the next one opens.
    if (next !== undefined && isLive(next)) return this.#send(command, next, { act: 'open' });
    if (lot === null || !isAfterHammer(lot)) throw new Halt(texts.clerk.noMoreLots);
    if (isUnnamed(lot)) throw new Halt(texts.clerk.paddleWanted);
    return this.#send(command, lot, { act: 'finish' });
  }

  /**
   * @param {Command} command
   * @param {LiveLot} lot
   */
  async #name(command, lot) {
    if (lot.live.stage !== 'KNOCKED_DOWN') throw new Halt(texts.clerk.notSold);
    const paddle = command.text ?? '';
    const isSure = command.confirmed?.includes('winner');
    if (!isUnnamed(lot)) {
      if (await this.#paddles.isOfLeader(command, lot)) return { lot };
      const name = displayName(lot.highest_bidder, lot.sale_id);
      if (!isSoldInRoom(lot)) {
        if (isSure) return { lot };
        throw winnerQuestion(command, texts.clerk.sureWinner({ name, paddle }), lot, 'undo');
      }
      if (command.isUnasked && !isSure) {
        throw winnerQuestion(command, texts.clerk.sureReplace({ name, paddle }), lot);
      }
    }
    // Remove the wrong winner first, so that it does not remain if the new paddle is mistyped too.
    const unnamed = isUnnamed(lot) ? lot
      : (await this.#send(command, lot, { act: 'name', bidder: ROOM })).lot ?? lot;
    const bidder = `#${(await this.#guestOf(command, unnamed)).number}`;
    const done = await this.#send(command, unnamed, { act: 'name', bidder });
    this.#named = `${lot.id} ${done.lot?.highest_bidder}`;
    return done;
  }

  /** @param {Command} command */
  async #nameEarlier(command) {
    const lot = this.#block.lots.find(({ id }) => id === command.lotId);
    if (lot === undefined || !isUnnamed(lot)) throw new Halt(texts.clerk.otherWinner);
    const guest = await this.#paddles.find(command, lot);
    if (!command.confirmed?.includes('final')) {
      throw question(command, 'final',
        texts.clerk.sureFinal(
          { lot: titleOf(lot), name: guestWords(guest), price: priceWords(lot) }), lot);
    }
    await this.#send(command, lot, { act: 'finish', bidder: `#${guest.number}` });
  }

  /**
   * Asks for confirmation if the paddle is that of an unused sign-in slip, which is likely a typo.
   * @param {Command} command
   * @param {LiveLot} lot
   */
  async #guestOf(command, lot) {
    const guest = await this.#paddles.find(command, lot);
    if (!isUnusedSlip(guest) || command.confirmed?.includes('unused')) return guest;
    throw question(command, 'unused', texts.clerk.sureUnused({ paddle: command.text ?? '' }), lot);
  }

  /**
   * @param {Command} command
   * @param {LiveLot} lot
   * @param {Api.LiveAct} act
   * @returns {Promise<Done>}
   */
  async #send(command, lot, act) {
    const { sequence } = lot.live;
    const force = (act.act !== 'open' && command.confirmed?.includes('force')) || undefined;
    try {
      const after = liveLotOf(await sendLiveAct(lot.id, { ...act, sequence, force },
        (words = '') => { this.waitWords = words; }));
      // The room may have moved on since the clerk typed the next keys.
      if (this.waitWords === texts.errors.checking) {
        return { lot: after, surprise: texts.clerk.late({ state: stateWords(after) }) };
      }
      const isAnswered = ['floor', 'overrule'].includes(act.act) && after.live.source !== 'room';
      return after.live.sequence === sequence + 1 && !isAnswered ? { lot: after }
        : { lot: after, surprise: texts.clerk.meanwhile({ state: stateWords(after) }) };
    } catch (error) {
      assertRequestError(error);
      if (error.isTemporary || error.answer === null) {
        const words = error.code === 'not_done' ? texts.clerk.notEntered : error.message;
        throw new Halt(words, { again: { ...command, meantFor: lot } });
      }
      const { auction } = /** @type {Partial<Api.OneAuction>} */ (error.answer);
      const present = auction === undefined ? lot : liveLotOf(auction);
      if (error.code === 'stale') throw staleHalt(command, present, act.amount);
      if (error.code === 'reserve_not_met') {
        throw question(command, 'force', texts.clerk.sureReserve({ price: priceWords(lot) }), lot);
      }
      if (error.code === 'over_limit') throw question(command, 'force', texts.clerk.sureLimit, lot);
      throw refusalHalt(error, present);
    } finally {
      this.waitWords = '';
    }
  }
}

/** @param {Api.Auction} auction */
function liveLotOf(auction) {
  return /** @type {LiveLot} */ (readAuction(auction));
}

/**
 * @param {Exclude<Command['kind'], 'next' | 'go' | 'name'>} kind
 * @param {Command} command
 * @param {LiveLot} lot on the block
 * @returns {Api.LiveAct}
 */
function actOf(kind, command, lot) {
  if (kind === 'floor' || kind === 'ask') return { act: kind, amount: amountOf(command, lot) };
  if (kind === 'call') return { act: kind, level: lot.live.call ? 'last_call' : 'fair_warning' };
  if (kind !== 'up' && kind !== 'down' && kind !== 'half') return { act: kind };
  const act = askAfter(kind, lot);
  if (act === null) throw new Halt(texts.clerk.noSuchStep);
  return act;
}

/**
 * Returns the typed amount, or else the ask. A large jump needs confirmation, since it would reveal
 * a bidder's secret maximum, and undo cannot hide that again.
 * @param {Command} command
 * @param {LiveLot} lot
 */
function amountOf(command, lot) {
  const { currency, live: { ask, step } } = lot;
  if (command.text === undefined) return ask;
  const { amount, problem = '', choices } = readAmount(command.text, { currency });
  if (amount === undefined) throw new Halt(choices ? texts.clerk.digitsOnly : problem);
  const isJump = amount > ask + Math.min(ask, LIVE_JUMP_STEPS * step);
  if (!isJump || command.confirmed?.includes('jump')) return amount;
  throw question(command, 'jump',
    texts.clerk.sureJump({ amount: formatMoneyBriefly(amount, currency), ask: askWords(lot) }),
    lot);
}
