// Finds text that cannot be read and controls that are hard to hit.

// The browser's setting, which media queries follow, too.
export async function setTextSize(page, pixels) {
  const session = await page.context().newCDPSession(page);
  await session.send('Page.setFontSizes', { fontSizes: { standard: pixels } });
  await page.waitForFunction((size) => getComputedStyle(document.body).fontSize === size,
    `${pixels}px`);
}

// Returns a line for a page that is wider than the screen, for each text that is cut, for each amount
// that is broken across lines, and for each control below 24 px that is not part of a sentence.
export function layoutFaultsOn(page) {
  return page.evaluate(() => {
    const isUnseen = (node) => node !== null
      && (getComputedStyle(node).clipPath !== 'none' || isUnseen(node.parentElement));
    const isSmall = (node) => {
      const { width, height } = node.getBoundingClientRect();
      return Math.min(width, height) < 24;
    };
    const isInSentence = (node) => getComputedStyle(node).display === 'inline'
      && [...node.parentNode.childNodes].some((near) => /\p{L}/u.test(near.nodeValue ?? ''));
    const { scrollWidth, clientWidth } = document.documentElement;
    const AMOUNT = /\p{Sc}\u00a0?\d(?:[.,\u00a0\u202f]?\d)*|\d(?:[.,\u00a0\u202f]?\d)*\u00a0\p{Sc}/gu;
    // An amount that would fill most of the screen's width has to break somewhere.
    const hasBrokenAmount = (text) => [...text.nodeValue.matchAll(AMOUNT)].some((found) => {
      const range = new Range();
      range.setStart(text, found.index);
      range.setEnd(text, found.index + found[0].length);
      const pieces = [...range.getClientRects()].filter(({ width }) => width > 0);
      return pieces.some(({ top }) => top > pieces[0].top + pieces[0].height / 2)
        && pieces.reduce((sum, { width }) => sum + width, 0) < clientWidth * 0.6;
    });
    const faults = scrollWidth > clientWidth ? [`wide: ${scrollWidth} px`] : [];
    for (const node of document.querySelectorAll('body *')) {
      const { width, right } = node.getBoundingClientRect();
      if (width <= 1 || isUnseen(node)) continue;
      const style = getComputedStyle(node);
      const note = (kind) => faults.push(
        `${kind} in .${node.parentNode.className}: ${node.outerHTML.slice(0, 120)}`);
      // The link of a card covers the whole card.
      const target = node.closest('.card-name')?.closest('.card') ?? node;
      if (node.matches('a[href], button, input, select, textarea, summary') && !isInSentence(node)
        && [target, ...node.labels ?? []].every(isSmall)) note('small');
      if (style.overflow === 'hidden' && (node.scrollWidth > node.clientWidth + 1
        || node.scrollHeight > node.clientHeight + parseFloat(style.fontSize) / 3)) note('cut');
      if ([...node.childNodes].some((text) => text instanceof Text && hasBrokenAmount(text))) {
        note('broken amount');
      }
      if (scrollWidth > clientWidth && Math.round(right) === scrollWidth) note('widest');
    }
    return faults;
  });
}
