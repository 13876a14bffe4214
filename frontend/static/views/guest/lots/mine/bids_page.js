// The last part of "My lots", which is folded at first: the user's bids, newest first, with their
// standing, their receipts and the auctions' proofs.

import { Loader } from '../../../../connection/loader.js';
import { ownBidsOf } from '../../../../connection/own_bids.js';
import { readSigned } from '../../../../connection/receipt_reader.js';
import { assertRequestError } from '../../../../connection/requests.js';
import { auctionPath } from '../../../../connection/writes.js';
import { formatPrice, formatWhole } from '../../../../format/locale.js';
import { shortened } from '../../../../format/text.js';
import { OWN_BIDS_SHOWN, TEXT_SHOWN } from '../../../../limits.js';
import { button } from '../../../../parts/button.js';
import { element, setData, setText, timeElement } from '../../../../parts/element.js';
import { keyed, KeyedList } from '../../../../parts/keyed_list.js';
import { hashOf } from '../../../../parts/router.js';
import { saveFile } from '../../../../parts/save_file.js';
import { standingWordOf } from '../../../../parts/standing.js';
import { displayName } from '../../../../state/account_names.js';
import { isOpen, parseEventId } from '../../../../state/auction.js';
import { receiptFile, receipts } from '../../../../state/receipts.js';
import { isSealed } from '../../../../state/rules.js';
import { signedFile, stored } from '../../../../state/signed_receipts.js';
import { texts } from '../../../../texts/texts.js';

export class BidReceipts {
  #model;
  #requestDraw;
  #ownBids;
  #auctionId = null; // if set, only bids on this auction are shown
  #shown = OWN_BIDS_SHOWN;
  #status = element('p', { className: 'table-status', role: 'status' });
  #all = element('a', {
    className: 'all-events', href: '#/mine/bids', textContent: texts.receipts.allLots,
  });
  #list = element('ol', { className: 'own-bids', ariaLabel: texts.receipts.title });
  #rows = new KeyedList(this.#list);
  #more = button(texts.receipts.earlier, () => {
    this.#shown += OWN_BIDS_SHOWN;
    this.#requestDraw();
  });
  #trouble = ''; // with the receipt that was saved last
  #isSought = false; // the address has asked for this part, which is not yet scrolled to
  #loader = new Loader(() => this.#ownBids.update(this.#requestDraw),
    { onData: () => this.#requestDraw(), onError: () => this.#requestDraw() });

  constructor(model, requestDraw) {
    this.#model = model;
    this.#ownBids = ownBidsOf(model);
    this.#requestDraw = requestDraw;
    model.identity.listen((renamed) => { if (renamed) this.#loader.invalidate(); });
    this.root = element('details', { className: 'bid-receipts' },
      element('summary', { textContent: texts.mine.bids }),
      element('p', { className: 'note' }, texts.receipts.hint,
        element('a', { href: '#/verify', textContent: texts.receipts.hintLink }), '.'),
      this.#status, this.#list, this.#more, this.#all);
    this.root.addEventListener('toggle', requestDraw);
  }

  get hasFailed() { return this.#loader.state === 'failed'; }

  open({ query }, isSought, isReturn) {
    if (isSought || !isReturn) this.root.open = isSought;
    this.#isSought = isSought && !isReturn;
    this.#auctionId = query.get('auction');
    this.#shown = OWN_BIDS_SHOWN;
    this.#trouble = '';
    this.#loader.start();
  }

  draw() {
    if (!this.root.open) return;
    this.#drawRows();
    if (!this.#isSought || this.#ownBids.isReading || !this.#model.store.loaded) return;
    this.#isSought = false;
    this.root.scrollIntoView({ behavior: 'instant' });
  }

  #drawRows() {
    const { identity } = this.#model;
    const entries = this.#entries();
    const denied = new Set(stored().flatMap(({ denies }) => denies));
    const rows = entries.slice(0, this.#shown).map((entry) => ({
      ...entry, ...this.#now(entry), isDenied: denied.has(entry.hash),
      isSignable: entry.act !== 'bids' && identity.name.startsWith('#'),
    }));
    this.#more.hidden = entries.length <= rows.length;
    this.#all.hidden = this.#auctionId === null;
    setText(this.#status, this.#statusMessage(identity, entries.length));
    this.#rows.show(rows.map((row) => (
      keyed(row.hash ?? row.id, rowOf(row, (bid) => this.#save(bid))))));
  }

  // Saves the newest signed receipt that confirms the bid. After the end it has the result, too.
  async #save(bid) {
    const { auction_id: id, hash, header, isSignable } = bid;
    let newest = null;
    try {
      if (isSignable) newest = await readSigned(id, this.#model.identity);
      this.#finish('');
    } catch (error) {
      assertRequestError(error);
      this.#finish(` ${error.message}`);
    }
    const confirming = [...stored(), ...(newest === null ? [] : [newest])]
      .filter(({ confirms }) => confirms.includes(hash));
    const signed = confirming.at(-1) ?? newest;
    if (signed !== null) {
      const { text, lacksAmounts } = signedFile(signed);
      saveFile(new Blob([text], { type: 'application/json' }), `receipt-${id}.json`);
      if (lacksAmounts) this.#finish(` ${texts.receipts.lacksAmounts}`);
    } else if (header !== undefined) {
      saveFile(new Blob([receiptFile(bid)], { type: 'text/plain;charset=utf-8' }),
        `receipt-${id}-${bid.index}.txt`);
    }
  }

  #finish(trouble) {
    this.#trouble = trouble;
    this.#requestDraw();
  }

  #statusMessage(identity, count) {
    if (identity.name === '') return texts.receipts.nameMissing;
    const name = displayName(identity.name);
    if (this.#ownBids.isReading) {
      return texts.receipts.looking({ name, count: formatWhole(this.#ownBids.read) });
    }
    if (count === 0 && this.hasFailed) return '';
    const words = count === 0 ? texts.receipts.noBids({ name })
      : texts.receipts.entries({ count, name });
    return words + this.#trouble;
  }

  // Bids with a receipt, and other bids from the history.
  #entries() {
    const { identity } = this.#model;
    const kept = receipts().filter(({ act, bidder }) => act === 'bids' || identity.is(bidder))
      .map((receipt) => ({ ...receipt, timestamp: receipt.time }));
    const known = new Set(kept.map(({ index }) => index));
    const others = this.#ownBids.bids
      .filter(({ id }) => !known.has(String(parseEventId(id)?.index)))
      .map((bid) => ({ act: this.#isSecondPrice(bid) ? 'buy_now' : 'bid', ...bid }));
    return [...kept, ...others]
      .filter(({ auction_id: id }) => this.#auctionId === null || id === this.#auctionId)
      .reverse().sort((a, b) => b.timestamp - a.timestamp);
  }

  // The history of a Vickrey lot has the price in the place of the winner's bid.
  #isSecondPrice({ auction_id: id }) {
    const { identity, store } = this.#model;
    const rules = store.auction(id)?.rules;
    return rules?.format === 'vickrey' && identity.is(rules.winner);
  }

  // The current state of the auction.
  #now({ auction_id: id, name, currency }) {
    const auction = this.#model.store.auction(id);
    if (auction === undefined) {
      return { auctionName: name || texts.lot.number({ id }), standing: null };
    }
    const standing = this.#model.standings.of(auction);
    return {
      auctionName: auction.name,
      currency: auction.currency ?? currency,
      standing,
      standingWord: standingWordOf(standing, auction),
      hasProof: !(isOpen(auction) && isSealed(auction)),
    };
  }
}

function wordsOf({ act, amount, max_amount: most, count, currency = null }) {
  const money = (value) => formatPrice(value, currency);
  switch (act) {
    case 'bids': return texts.receipts.severalBids({ count });
    case 'buy_now': return texts.receipts.bought({ amount: money(amount) });
    case 'retract': return texts.receipts.retracted; // from earlier versions of the page
    default: return most === undefined
      ? texts.receipts.bid({ amount: money(amount) })
      : texts.receipts.bidUpTo({ amount: money(most) });
  }
}

function rowOf(entry, save) {
  const { auction_id: id, auctionName, standing, timestamp, header, hasProof } = entry;
  const words = wordsOf(entry);
  const name = shortened(auctionName, TEXT_SHOWN);
  const badge = element('span', {
    className: 'badge badge-standing', textContent: entry.standingWord ?? '',
    hidden: standing === null,
  });
  setData(badge, 'standing', standing ?? '');
  const files = element('div', { className: 'own-bid-files' });
  if (header !== undefined || entry.isSignable) {
    files.append(button(texts.receipts.receipt, () => save({ ...entry, name, words }),
      'link-button', { ariaLabel: texts.receipts.receiptOf({ bid: words, lot: name }) }));
  }
  if (hasProof) {
    files.append(element('a', {
      href: `${auctionPath(id)}/proof`, download: `proof-${id}.jsonl`,
      textContent: texts.receipts.proof, ariaLabel: texts.receipts.proofOf({ lot: name }),
    }));
  }
  return element('li', { className: 'own-bid' },
    element('div', { className: 'own-bid-what' },
      element('a', { className: 'data', href: hashOf(['auctions', id]), textContent: name }),
      badge),
    element('div', { className: 'own-bid-words' },
      element('span', { textContent: words }), timeElement(timestamp)),
    files,
    entry.isDenied
      ? element('p', { className: 'field-problem', textContent: texts.receipts.denied }) : '');
}
