/**
 * The kinds of arguments that the client's methods validate. Otherwise, a caller's bug would produce a meaningless request, and the
 * server's error would point elsewhere.
 *
 * @typedef {{wants: string, is: (value: any) => boolean}} Kind
 */

/** @param {unknown} v @returns {v is Record<string, any>} */
const isObject = (v) => typeof v === 'object' && v !== null && !Array.isArray(v);
/** @param {unknown} v */
const isText = (v) => typeof v === 'string' && v !== '';
/** @param {unknown} v */
const isFunction = (v) => typeof v === 'function';

/** @param {string} wants @returns {Kind} a string that is not empty */
const text = (wants) => ({ wants, is: isText });
/** @param {Kind} kind @returns {Kind} the same kind, or undefined or null */
export const maybe = ({ wants, is }) => ({ wants: `${wants}, or absent`, is: (v) => v === undefined || v === null || is(v) });

export const CHART_ID = text('a chart_id: a string');
export const EVENT_ID = text('an event_id: a string such as "wembley:2030-08-16:19:30"');
export const VENUE_ID = text('a venue_id: a string such as "wembley"');
export const PACKAGE = text('the name of a package: a string');
export const LINK = text('a link from a mail: the string after "#order=" or "#offer="');
export const HOLD_ID = text('a hold_id: a string such as "hold_…"');
export const BOOKING_ID = text('a booking_id: a string such as "book_…"');
export const ENTRY_ID = text('an entry_id: a string such as "wait_…"');
export const CHECKIN_ID = text('a checkin_id: a string such as "chk_…"');
export const TICKET = text('the ticket of a place in a queue: a string such as "tick_…"');
export const TICKET_ID = text('a ticket_id such as "tkt_…", or the signed text of a ticket');
export const TEXT = { wants: 'a string', is: (/** @type {unknown} */ v) => typeof v === 'string' };
export const PRIORITY = { wants: '"normal" or "low"', is: (/** @type {unknown} */ v) => v === 'normal' || v === 'low' };
export const FUNCTION = { wants: 'a function', is: isFunction };
export const OBJECT = { wants: 'an object', is: isObject };
export const CHART = { wants: 'a chart: an object, or text in a format that Usher reads', is: (/** @type {unknown} */ v) => isObject(v) || isText(v) };
export const SEAT_IDS = { wants: 'an array of seat_ids: strings', is: (/** @type {unknown} */ v) => Array.isArray(v) && v.every(isText) };
export const TOKEN = { wants: 'a fencing token: an integer', is: (/** @type {unknown} */ v) => /^\d+$/.test(String(v)) };
export const SECONDS = { wants: 'a number of seconds', is: (/** @type {unknown} */ v) => Number.isFinite(v) && Number(v) > 0 };
export const HOLD = { wants: 'the hold, as reserve() returned it: an object with hold_id and fencing_token', is: (/** @type {unknown} */ v) => isObject(v) && isText(v.hold_id) };
export const ORDER = { wants: 'an object with hold_id, fencing_token and payment', is: (/** @type {unknown} */ v) => HOLD.is(v) && isObject(/** @type {any} */ (v).payment) };
export const HOLDER = { wants: 'an object with holder_id', is: (/** @type {unknown} */ v) => isObject(v) && isText(v.holder_id) };
export const ADMISSION = { wants: 'an object with event_id and admission_token', is: (/** @type {unknown} */ v) => isObject(v) && isText(v.event_id) && isText(v.admission_token) };
export const PARTY = { wants: 'an object with quantity', is: (/** @type {unknown} */ v) => isObject(v) && Number.isInteger(v.quantity) };
export const SCAN = { wants: 'an object with ticket', is: (/** @type {unknown} */ v) => isObject(v) && isText(v.ticket) };
export const HANDLERS = {
  wants: 'an object of handlers, such as { onSnapshot, onDelta }: functions',
  is: (/** @type {unknown} */ v) => isObject(v) && Object.entries(v).every(([name, fn]) => !name.startsWith('on') || maybe(FUNCTION).is(fn)),
};
export const CLIENT = {
  wants: 'an object such as { base: "https://tickets.example.com" }; of its fields base, reads and holderId are strings, fetch, WebSocket, headers, check, beforeWrite and onTokenEnd functions, token a string or a function',
  is: (/** @type {unknown} */ v) => isObject(v) && ['base', 'reads', 'holderId'].every((name) => maybe(TEXT).is(v[name])) && ['fetch', 'WebSocket', 'headers', 'check', 'beforeWrite', 'onTokenEnd'].every((name) => maybe(FUNCTION).is(v[name])) && (isFunction(v.token) || maybe({ wants: '', is: isText }).is(v.token)),
};
export const OPTIONS = {
  wants: 'an object of options, such as { signal, attempts, idempotencyKey }',
  is: (/** @type {unknown} */ v) => isObject(v) && (v.attempts === undefined || (Number.isInteger(v.attempts) && v.attempts > 0)),
};

/**
 * Throws a TypeError that names the first argument of the wrong kind. It is not an UsherError, because it indicates a bug in the
 * caller.
 *
 * @param {string} signature  e.g. `release(hold, o)`
 * @param {...[unknown, Kind]} given  each argument and its kind, in the signature's order
 */
export function check(signature, ...given) {
  const names = signature.slice(signature.indexOf('(') + 1, -1).split(', ');
  given.forEach(([value, kind], k) => {
    if (!kind.is(value)) throw new TypeError(`usher: ${signature}: ${names[k]} is ${shown(value)}; it must be ${kind.wants}`);
  });
}

/** @param {unknown} value */
function shown(value) {
  if (value === undefined) return 'missing';
  if (typeof value === 'string') return value === '' ? 'an empty string' : `the string ${JSON.stringify(value.length > 40 ? `${value.slice(0, 40)}…` : value)}`;
  if (Array.isArray(value)) return `an array of ${value.length}`;
  if (typeof value === 'function') return 'a function';
  if (typeof value !== 'object' || value === null) return String(value);
  const keys = Object.keys(value);
  return keys.length ? `an object with ${keys.slice(0, 5).join(', ')}` : 'an empty object';
}
