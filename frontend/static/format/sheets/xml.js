// Walks through the XML of a workbook without building a tree, which would take gigabytes.

import { decode, Parser } from '../../vendor/saxen.js';

/** @typedef {Record<string, string | undefined>} Attributes */

const withoutPrefix = (/** @type {string} */ name) => name.slice(name.indexOf(':') + 1);

/**
 * Decodes entities. Numeric ones are decoded here, since the library truncates their code points to
 * 16 bits, which breaks emoji.
 * @param {string} text
 */
function decoded(text) {
  if (!text.includes('&')) return text;
  return text.replace(/&(?:#(x[\da-f]+|\d+)|\w+);/gi, (entity, code) => (
    code === undefined ? decode(entity) : String.fromCodePoint(Number(`0${code}`))));
}

/**
 * Calls the handlers by the name of an element, without its prefix. Throws for malformed XML.
 * @param {string} xml
 * @param {Record<string, (attributes: Attributes, parent?: string) => void>} onOpen
 * @param {Record<string, (text: string, parent?: string) => void>} onClose
 */
export function walkXml(xml, onOpen, onClose = {}) {
  const parser = new Parser();
  /** @type {string[]} */
  const path = [];
  let text = '';
  parser.on('openTag', (tag, read) => {
    const name = withoutPrefix(tag);
    if (Object.hasOwn(onOpen, name)) {
      /** @type {Attributes} */
      const attributes = {};
      const written = read();
      for (const key of Object.keys(written)) {
        attributes[withoutPrefix(key)] = decoded(written[key]);
      }
      onOpen[name](attributes, path.at(-1));
    }
    path.push(name);
    text = '';
  });
  parser.on('text', (piece) => { text += decoded(piece); });
  parser.on('cdata', (piece) => { text += piece; });
  parser.on('closeTag', () => {
    const name = path.pop() ?? '';
    if (Object.hasOwn(onClose, name)) onClose[name](text, path.at(-1));
  });
  if (xml !== '') parser.parse(xml);
}

/** @param {string | undefined} value of an attribute */
export function isTrue(value) {
  return value === '1' || value === 'true';
}
