// Questions about the amount of a bid before it is sent.

import { formatMoneyBriefly } from '../../../format/locale.js';
import { FAR_ABOVE } from '../../../limits.js';
import { choiceButtons } from '../../../parts/amount_field.js';
import { button } from '../../../parts/button.js';
import { confirm, dialogOf, opened } from '../../../parts/confirmation.js';
import { element } from '../../../parts/element.js';
import { guarded } from '../../../parts/press_guard.js';
import { nextBid } from '../../../state/next_bids.js';
import { texts } from '../../../texts/texts.js';

// For a text with two meanings, as readAmount() returns it, or for an amount between two steps.
// Resolves with an amount, or with null if the user cancels.
export async function askAmount({ problem: question, choices }, currency) {
  const cancel = button(texts.shell.cancel, () => dialog.close(''));
  const buttons = choiceButtons(choices, currency, (amount) => dialog.close(String(amount)));
  for (const node of buttons) if (node instanceof HTMLElement) guarded(node);
  const dialog = dialogOf(element('form', {}, element('h2', { textContent: question }),
    element('div', { className: 'dialog-actions' }, cancel, ...buttons)));
  const answer = await opened(dialog);
  return answer === '' ? null : Number(answer);
}

// For the current price of a Dutch lot. Resolves with true if the user wants to buy. cost: the
// price with its fees in words, or null.
export function confirmPurchase(price, currency, cost) {
  const written = formatMoneyBriefly(price, currency);
  return confirm({
    title: texts.bid.sureToBuy({ price: written }),
    body: element('p', {}, texts.actions.buyWarning,
      cost === null ? '' : ` ${texts.actions.youPay({ price: cost })}`),
    action: texts.bid.buyFor({ price: written }),
  });
}

// Resolves with true if the amount is near the lot's next bid, or if the user wants to bid it.
export async function confirmIfFarAbove(amount, auction) {
  const { currency } = auction;
  const next = nextBid(auction) ?? Infinity;
  if (amount < FAR_ABOVE * next) return true;
  return confirmBid(amount, currency,
    texts.bid.farAbove({ next: formatMoneyBriefly(next, currency) }), auction.rules?.proxy);
}

// For an amount that is probably an error. Resolves with true if the user wants to bid it.
export function confirmBid(amount, currency, reason, isMaximum = false) {
  const written = formatMoneyBriefly(amount, currency);
  return confirm({
    title: (isMaximum ? texts.bid.sureOfMost : texts.bid.sure)({ amount: written }),
    body: element('p', { textContent: reason }),
    action: (isMaximum ? texts.bid.upToAnyway : texts.bid.anyway)({ amount: written }),
  });
}
