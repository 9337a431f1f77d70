import { newKey } from '../client/backoff.js';

/**
 * Identifies the buyer, by their token or by a random name, and keeps buyers who share a browser apart.
 *
 * @typedef {string|(() => string|Promise<string>)} TokenSource
 */

/** Returns the claims of a token; none if it is not a JWT. The server checks the signature. @param {string} token @returns {{sub?: string, channels?: string[], events?: string[]}} */
export function claimsIn(token) {
  try {
    return JSON.parse(atob(token.split('.')[1].replaceAll('-', '+').replaceAll('_', '/'))) ?? {};
  } catch {
    return {};
  }
}

/** Returns the holder whom a token names; the token itself if it is not a JWT. @param {string} token */
export const holderIn = (token) => claimsIn(token).sub ?? token;

/** Returns a random name that the browser keeps, so that without keys everyone who uses this browser is one buyer. @param {Storage} store */
export function browserHolder(store) {
  const kept = store.getItem('usher.holder');
  if (kept) return kept;
  const made = `web-${newKey()}`;
  write(store, 'usher.holder', made);
  return made;
}

/**
 * Forgets an event's holds, requests and place in the queue when another buyer has logged in: they are not theirs to see. Other
 * events are left alone, because a shop may give one person another holder for each.
 *
 * @param {Storage} store @param {import('../usher.js').EventInfo} event @param {string} holderId  as the token names them
 */
export function forgetOtherBuyer(store, event, holderId) {
  const now = digest(holderId);
  for (const name of scopesOf(event)) {
    const before = store.getItem(`usher.buyer.${name}`);
    if (before && before !== now) {
      const keys = Array.from({ length: store.length }, (_, i) => store.key(i));
      for (const key of keys) if (key.startsWith('usher.') && isPartOf(key, name)) store.removeItem(key);
    }
    write(store, `usher.buyer.${name}`, now);
  }
}

/**
 * Reports whether a holder was this browser's last buyer at an event or, if that has had none, at its series.
 *
 * @param {Storage} store @param {import('../usher.js').EventInfo} event @param {string} holderId
 * @param {boolean} seriesFirst  whether the series' last buyer takes precedence
 */
export function wasBuyer(store, event, holderId, seriesFirst) {
  const [here, inSeries] = scopesOf(event).map((name) => store.getItem(`usher.buyer.${name}`));
  return ((seriesFirst && inSeries) || here || inSeries) === digest(holderId);
}

/** @param {import('../usher.js').EventInfo} event */
const scopesOf = (event) => [event.event_id, event.series && `series/${event.series}`].filter(Boolean);

/** Reports whether a storage key has the whole name between its dots and slashes. @param {string} key @param {string} name */
function isPartOf(key, name) {
  const dotted = (text) => `.${text.replaceAll('/', '.')}.`;
  return dotted(key).includes(dotted(name));
}

/** Returns the 32 bits of FNV-1a. The holder may be an e-mail address, which must not be stored in the browser. @param {string} text */
export function digest(text) {
  return String([...text].reduce((hash, letter) => Math.imul(hash ^ letter.codePointAt(0), 0x01000193), 0x811c9dc5) >>> 0);
}

function write(store, key, value) {
  try {
    store.setItem(key, value);
  } catch {
    // Storage is full: the value lasts as long as the page.
  }
}
