// Reads the history from its end. The server's pages start at a position (`seq`) and go forward.
// So the page that ends at a position starts one page length before it, and is shorter if it had
// events of a discarded sale.

import { HISTORY_EXPORT_PAGE, HISTORY_WINDOW, HISTORY_WINDOWS_A_SEARCH } from '../limits.js';
import { readHistory } from './reads.js';

// The position after the last event.
export async function historyEnd() {
  const exists = async (seq) => (
    (await readHistory({ after: seq - 1, limit: 1 })).events.length > 0);
  let known = 0; // 0, or a position with an event at or after it
  let beyond = 1;
  while (await exists(beyond)) {
    known = beyond;
    beyond *= 2;
  }
  while (beyond - known > 1) {
    const middle = Math.floor((known + beyond) / 2);
    if (await exists(middle)) known = middle;
    else beyond = middle;
  }
  return beyond;
}

// Returns { events, before, complete }: up to `count` events before the position `before` that pass
// the filter, oldest first. The search has a limit, so there may be fewer. The next search starts
// at the returned `before`; `complete` means that no older events exist.
export async function readHistoryBefore(before, count, { auctionId = null, passes = () => true }) {
  const found = [];
  let end = before;
  let width = Math.min(HISTORY_WINDOW, count);
  for (let i = 0; i < HISTORY_WINDOWS_A_SEARCH && end > 1 && found.length < count; i += 1) {
    const begin = Math.max(1, end - width);
    const events = await readWindow(begin, end, auctionId);
    const wanted = events.filter(passes).slice(-(count - found.length));
    found.unshift(...wanted);
    // If this window had more matches than needed, the next search starts inside it.
    end = found.length === count && wanted.length > 0 ? wanted[0].seq : begin;
    // Few events match, so the next window is larger.
    width *= auctionId === null ? 2 : 8;
    if (auctionId === null) width = Math.min(width, HISTORY_WINDOW);
  }
  return { events: found, before: end, complete: end <= 1 };
}

// The events from position `begin` to `end`, without `end`.
async function readWindow(begin, end, auctionId) {
  const events = [];
  let after = begin - 1;
  for (;;) {
    const limit = Math.min(auctionId === null ? HISTORY_WINDOW : HISTORY_EXPORT_PAGE,
      end - after - 1);
    const page = await readHistory({ after, limit, auctionId });
    events.push(...page.events.filter(({ seq }) => seq < end));
    const last = page.events.at(-1)?.seq ?? end;
    if (page.next === null || last >= end - 1) return events;
    after = last;
  }
}
