import { Buffer } from 'node:buffer';
import { randomUUID } from 'node:crypto';
import { validateHeaderName, validateHeaderValue } from 'node:http';

/**
 * @typedef {object} Operation  what the API's description says about a call, and its body
 * @property {any} [body]
 * @property {boolean} [keyed]     it accepts an Idempotency-Key
 * @property {string} [fileType]   the content type of a text or binary body
 * @property {string} [combined]   its name, if it may be combined with other calls
 * @property {boolean} [streamed]  its result is the Response, with the body unread
 *
 * @typedef {object} Call
 * @property {string} method
 * @property {string} target  the path and query
 * @property {Record<string, string>} headers  its own, with names in lower case: the caller's, and the idempotency key
 * @property {string|Uint8Array|undefined} body
 * @property {string} type  the body's content type
 * @property {number} limit  milliseconds for each attempt
 * @property {AbortSignal|undefined} signal
 * @property {boolean} repeatable  sending it twice has the effect of sending it once
 * @property {boolean} prepaid     the caller has already taken the money
 * @property {boolean} mayBeRetry  the caller may have made the same write before, in a call that the client knows nothing of
 * @property {boolean} streamed
 * @property {string|undefined} combined  the operation's name, while the call may be combined with others
 * @property {boolean} inDoubt     an attempt may have been applied, or may still be
 */

/** A day, in milliseconds. A timer for Infinity would fire at once. */
const LONGEST_TIMEOUT = 86_400_000;

/**
 * Checks and encodes a call. It throws a TypeError for a mistake of the caller.
 *
 * @param {string} method
 * @param {string} path
 * @param {import('./connection.js').WriteOptions & Record<string, unknown>} options
 * @param {Operation} operation
 * @param {number} defaultTimeout  milliseconds
 * @returns {Call}
 */
export function newCall(method, path, options, { body, keyed = false, fileType, combined, streamed = false }, defaultTimeout) {
  const { signal, attempts, timeout = defaultTimeout, headers: given, idempotencyKey, ...query } = options;
  if (!path.startsWith('/')) throw new TypeError('usher: a path must begin with a slash, such as "/v1/bookings"');
  if (idempotencyKey !== undefined && !keyed) throw new TypeError(`usher: ${method} ${path} does not accept an idempotencyKey`);
  if (!(timeout >= 1 && timeout <= LONGEST_TIMEOUT)) throw new TypeError(`usher: timeout must be from 1 to ${LONGEST_TIMEOUT} milliseconds`);

  /** @type {Record<string, string>} */
  const headers = {};
  if (keyed) setHeader(headers, 'idempotency-key', idempotencyKey ?? randomUUID());
  for (const [name, value] of Object.entries(given ?? {})) setHeader(headers, name, /^usher-(holder|reason)$/i.test(name) ? headerText(value) : value);

  const isFile = fileType !== undefined && (typeof body === 'string' || body instanceof Uint8Array);
  const confirms = combined === 'confirm'; // its hold and reference do the work of an idempotency key
  const prepaid = confirms || body?.payment?.method === 'external';
  const mayBeSlow = query.wait_seconds !== undefined || (combined === 'book' && !prepaid);
  return {
    method,
    target: withQuery(path, query),
    headers,
    body: isFile ? body : JSON.stringify(body),
    type: isFile ? fileType : 'application/json',
    limit: Number(timeout) + 1000 * (Number(query.wait_seconds) || 0),
    signal,
    repeatable: method === 'GET' || keyed || confirms,
    prepaid,
    mayBeRetry: confirms || idempotencyKey !== undefined,
    streamed,
    combined: mayBeSlow ? undefined : combined,
    inDoubt: false,
  };
}

/** @param {Record<string, string>} headers @param {string} name @param {unknown} value */
function setHeader(headers, name, value) {
  const text = String(value).trim();
  validateHeaderName(name);
  validateHeaderValue(name, text);
  headers[name.toLowerCase()] = text;
}

/** Headers are ASCII, so other text is encoded as in RFC 8187. @param {string} text */
function headerText(text) {
  if (/^([!-~]([ -~]*[!-~])?)?$/.test(text) && !/^utf-8'/i.test(text)) return text;
  return `UTF-8''${Buffer.from(text).toString('hex').replace(/../g, '%$&')}`;
}

/**
 * Adds parameters to a path, which may have some already. An empty one is sent, and the server rejects it, because omitting an empty
 * `holder_id` would make the call apply to all holders.
 *
 * @param {string} path @param {Record<string, unknown>} query
 */
function withQuery(path, query) {
  if (Object.keys(query).length === 0) return path;
  const pairs = new URLSearchParams();
  for (const [name, value] of Object.entries(query)) {
    if (value === undefined) continue;
    if (value instanceof Date) pairs.append(name, value.toISOString());
    else if (Array.isArray(value)) for (const each of value) pairs.append(name, String(each));
    else if (value && typeof value === 'object') for (const [key, each] of Object.entries(value)) pairs.append(`${name}[${key}]`, each);
    else pairs.append(name, String(value ?? ''));
  }
  return pairs.size > 0 ? `${path}${path.includes('?') ? '&' : '?'}${pairs}` : path;
}
