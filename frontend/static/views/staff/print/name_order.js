// The order of people on paper, in which a helper at the door looks for them.

/**
 * "Zola Éric" for "Éric Zola", for "Dr. Éric Zola Jr." and for "Zola, Éric".
 * @param {string} name
 */
function surnameFirst(name) {
  const bare = name.replace(/\s*\(.*\)|(?:,?\s+(?:[js]r|i{2,3}|iv|ph\.?d|m\.?d|esq)\.?)+$/gi, '');
  return bare.includes(',') ? bare.replace(',', '') : bare.replace(/^(.*)\s(\S+)$/, '$2 $1');
}

/**
 * Those without a name come last, in their former order.
 * @template Entry
 * @param {Entry[]} entries
 * @param {(entry: Entry) => string | null | undefined} nameOf
 */
export function bySurname(entries, nameOf) {
  return entries.map((entry) => ({ entry, key: surnameFirst(nameOf(entry) ?? '') }))
    .sort((a, b) => Number(!a.key) - Number(!b.key) || a.key.localeCompare(b.key))
    .map(({ entry }) => entry);
}
