// From a venue's name to its id, and back.

export interface Named {
  venue_id: string;
  name?: string;
}

export const tidy = (name: string) => name.normalize().replace(/\s+/g, ' ').trim();

/** Names that differ only in case, spaces or the kind of apostrophe are the same. */
export const folded = (name: string) => tidy(name).normalize('NFKC').toLowerCase().replaceAll('’', "'");

/** Returns the venues as options, sorted by name. Those that share a name get their ids too. */
export function labelled(venues: Named[]): [id: string, label: string][] {
  const pairs = venues.map(({ venue_id, name }) => [venue_id, name || venue_id]);
  const counts = new Map<string, number>();
  for (const [, name] of pairs) counts.set(folded(name), (counts.get(folded(name)) ?? 0) + 1);
  return pairs.map(([id, name]): [string, string] => [id, counts.get(folded(name))! > 1 ? `${name} (${id})` : name]).sort(([, a], [, b]) => a.localeCompare(b));
}

/** Returns the ids of the venues that a person can mean by a text. */
export function meantBy(text: string, venues: Named[]): string[] {
  const wanted = folded(text);
  const labels = labelled(venues);
  const candidates = [
    labels.filter(([, label]) => label === text).map(([id]) => id),
    venues.filter(({ venue_id, name }) => folded(name || venue_id) === wanted).map((venue) => venue.venue_id),
    labels.filter(([id, label]) => id === text.trim() || folded(label) === wanted).map(([id]) => id),
  ];
  return candidates.find((ids) => ids.length > 0) ?? [];
}

/** The Latin letters that Unicode does not decompose. */
const SPELLED: Record<string, string> = { ß: 'ss', æ: 'ae', œ: 'oe', ø: 'o', ł: 'l', đ: 'd', ð: 'd', þ: 'th', ı: 'i' };

/** It leaves room for a number, and for the ids of charts, which begin with their venue's. */
const LONGEST_STEM = 40;

/** Makes an id of a name. A name in another script gets a hash, so that two people who create venues at once get different ids. */
export function idFromName(name: string, taken: string[], kind = 'venue'): string {
  const plain = folded(name).normalize('NFKD').replace(/[\p{M}']/gu, '').replace(/\p{L}/gu, (letter) => SPELLED[letter] ?? letter);
  const latin = plain.replace(/[^a-z0-9]+/g, '-').slice(0, LONGEST_STEM).replace(/^-|-$/g, '');
  const hash = [...plain].reduce((sum, letter) => (sum * 31 + letter.codePointAt(0)!) % 36 ** 5, 0).toString(36);
  const stem = latin && !/(?![a-z])\p{L}/u.test(plain) ? latin : `${latin || kind}-${hash}`;
  const used = new Set(taken.map((id) => id.toLowerCase().split('.')[0])); // the venue "hall" would own the charts of "hall.studio"
  let id = stem;
  for (let n = 2; used.has(id); n++) id = `${stem}-${n}`;
  return id;
}
