import style from './season.css';

/** @typedef {import('../texts/words.js').Words} Words @typedef {import('../usher.js').Calendar['items'][number]} Night */

/** @type {CSSStyleSheet|undefined} */
let sheet;

/** Adds this bundle's styles to the document or the shadow root that a node is in. @param {Node} node */
export function addStyles(node) {
  const root = /** @type {ShadowRoot} */ (node.getRootNode());
  if (!sheet) (sheet = new CSSStyleSheet()).replaceSync(style);
  if (root.adoptedStyleSheets?.includes(sheet) === false) root.adoptedStyleSheets = [...root.adoptedStyleSheets, sheet];
}

/** Returns a format for the venue's dates, which have no time zone. @param {Words} words @param {Intl.DateTimeFormatOptions} options */
export const dateFormat = (words, options) => new Intl.DateTimeFormat([words.lang, 'en'], { ...options, timeZone: 'UTC', calendar: 'gregory' });

/** @param {Words} words @param {{event_date: string}[]} nights  by date @returns {string} e.g. `19 dates · 3 Aug 2030 – 17 May 2031` */
export function spanOf(words, nights) {
  const range = nights.length > 0 && dateFormat(words, { dateStyle: 'medium' }).formatRange(Date.parse(nights[0].event_date), Date.parse(nights.at(-1).event_date));
  return words.facts([words.text('run.count', { count: nights.length }), range]);
}

/** Returns all pages of a calendar. @param {import('../usher.js').Usher} usher @param {string} eventId @param {string} [from] @returns {Promise<Night[]>} */
export async function readNights(usher, eventId, from) {
  const nights = [];
  let after;
  do {
    const { items, next } = await usher.series(eventId, { from, limit: 1000, after });
    nights.push(...items);
    after = next;
  } while (after);
  return nights;
}
