// Shows a user's text as paragraphs with links, and nothing else. The server has the same rules in
// common/texts/html.h; public_page.test.mjs compares the two.

import { element } from './element.js';

/** @param {string} text */
export function isLink(text) {
  return /^(?:https?:\/\/|mailto:)./s.test(text) && [...text].every((sign) => sign > ' ');
}

/**
 * A link to another site, which does not replace the page.
 * @param {string} href isLink() holds for it
 * @param {(Node | string)[]} content
 */
export function outsideLink(href, ...content) {
  return element('a', { href, target: '_blank', rel: 'noopener noreferrer' }, ...content);
}

/**
 * @param {string} text
 * @returns {HTMLParagraphElement[]}
 */
export function paragraphsOf(text) {
  const paragraphs = [];
  let open = null;
  for (const line of text.split('\n')) {
    const words = line.split(/[ \t\r]+/).filter((word) => word !== '');
    if (words.length === 0) {
      open = null;
      continue;
    }
    open?.append(element('br'));
    if (open === null) {
      open = element('p');
      paragraphs.push(open);
    }
    open.append(...words.flatMap((word, i) => [i === 0 ? '' : ' ', ...partsOf(word)]));
    open.normalize();
  }
  return paragraphs;
}

/**
 * A bracket before a link, and the punctuation after it, are not part of it.
 * @param {string} word
 */
function partsOf(word) {
  const rest = word.replace(/^[(<"]+/, '');
  const after = rest.includes('(') ? '.,;:!?>"' : '.,;:!?>")';
  let end = rest.length;
  while (end > 0 && after.includes(rest[end - 1])) end -= 1;
  const link = rest.slice(0, end);
  if (!isLink(link)) return [word];
  return [word.slice(0, word.length - rest.length),
    outsideLink(link, link.replace(/^mailto:/, '')), rest.slice(end)];
}

/** A block that shows a user's text as paragraphs. It is hidden while the text is empty. */
export class Story {
  #text = '';
  root = element('div', { className: 'story data', hidden: true });

  /** @param {string} text */
  draw(text) {
    if (text === this.#text) return;
    this.#text = text;
    this.root.replaceChildren(...paragraphsOf(text));
    this.root.hidden = !this.root.hasChildNodes();
  }
}
