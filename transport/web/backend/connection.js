import { Buffer } from 'node:buffer';
import { setTimeout as sleep } from 'node:timers/promises';
import { UsherError, newKey } from '@usherhq/usher';

/**
 * @typedef {object} BackendOptions
 * @property {string} base      the server's URL, such as `https://tickets.example.com`
 * @property {string} [key]     an API key's `secret`; not needed for a server without keys
 * @property {number} [attempts]  the maximum number of attempts per call, including the first; default 5
 * @property {number} [timeout]   milliseconds per attempt, in addition to a call's `wait_seconds`; default 20,000
 * @property {typeof fetch} [fetch]  replaces the global `fetch`
 */

/**
 * @typedef {object} CallOptions
 * @property {AbortSignal} [signal]  aborts the call, which then rejects with the signal's reason. A write may have taken effect
 * @property {number} [attempts]     overrides the client's setting
 * @property {number} [timeout]      overrides the client's setting
 * @property {Record<string, string>} [headers]  such as `Admission-Token`, `Usher-Holder` or `Usher-Reason`
 */

/** @typedef {CallOptions & {idempotencyKey?: string}} WriteOptions  `idempotencyKey` makes a retry safe; by default, each call gets a new key */

/** Only the buyer may decide to pay again after these errors. */
const NOT_RETRIED = new Set(['payment_failed', 'payment_in_progress']);

/** If the server asks for a longer wait than this, in milliseconds, the caller gets the error instead. */
const LONGEST_WAIT = 30_000;

/** A day, in milliseconds. A timer for Infinity would fire at once. */
const LONGEST_TIMEOUT = 86_400_000;

/** The state that all calls share: the URL, the key, and the retry policy. */
export class Connection {
  #options;

  /** @param {BackendOptions} options */
  constructor({ base, key, attempts = 5, timeout = 20_000, fetch = (...a) => globalThis.fetch(...a), ...unknown }) {
    const [stray] = Object.keys(unknown);
    if (stray) throw new TypeError(`usher: unknown option ${stray}; use base for the server's URL, and key for the API key`);
    if (!/^https?:\/\/[^/]/i.test(base) || !URL.canParse(base)) throw new TypeError('usher: base must be the URL of the server, such as "https://tickets.example.com"');
    if (key && !(typeof key === 'string' && /^[!-~]+$/.test(key.trim()))) throw new TypeError('usher: key must be the secret of an API key, without spaces, such as "usk_…"');
    this.#options = { base: base.trim().replace(/\/+$/, ''), key: key?.trim(), attempts, timeout, fetch };
  }

  /**
   * Requests a response that is not JSON, or whose headers you need: `download('/v1/bookings', { event_id, format: 'csv' })`. The
   * timeout applies only until the response begins.
   *
   * @param {string} path
   * @param {CallOptions & Record<string, unknown>} [options]  including the query parameters
   * @returns {Promise<Response>} with a status of 2xx, or 304 after `If-None-Match`
   */
  async download(path, options = {}) {
    return this.#send('GET', path, { ...options, headers: { Accept: '*/*', ...options.headers } }, {}, async (response) => abortable(response, options.signal));
  }

  /**
   * Makes a call whose response is JSON or empty.
   *
   * @internal
   * @param {string} method
   * @param {string} path
   * @param {WriteOptions & Record<string, unknown>} [options]
   * @param {{body?: unknown, keyed?: boolean, fileType?: string}} [call]  `keyed`: it accepts an Idempotency-Key; `fileType`: the content type of a text or binary body
   */
  async call(method, path, options = {}, call = {}) {
    return this.#send(method, path, options, call, async (response) => (response.status === 204 || response.status === 304 ? undefined : response.json()));
  }

  /**
   * @template T
   * @param {string} method
   * @param {string} path
   * @param {WriteOptions & Record<string, unknown>} options
   * @param {{body?: unknown, keyed?: boolean, fileType?: string}} call
   * @param {(response: Response) => Promise<T>} receive  runs within the attempt, so a truncated response counts as lost
   */
  async #send(method, path, { signal, attempts = this.#options.attempts, timeout = this.#options.timeout, headers, idempotencyKey, ...query }, call, receive) {
    if (!path.startsWith('/')) throw new TypeError('usher: a path must begin with a slash, such as "/v1/bookings"');
    if (idempotencyKey !== undefined && !call.keyed) throw new TypeError(`usher: ${method} ${path} does not accept an idempotencyKey`);
    if (!(timeout >= 1 && timeout <= LONGEST_TIMEOUT)) throw new TypeError(`usher: timeout must be from 1 to ${LONGEST_TIMEOUT} milliseconds`);
    const url = this.#options.base + withQuery(path, query);
    const request = this.#request(method, headers, idempotencyKey, call);
    const limit = Number(timeout) + 1000 * (Number(query.wait_seconds) || 0);
    let inDoubt = false;
    for (let tries = 1; ; tries++) {
      const result = await this.#try(url, request, limit, signal, receive);
      if (!(result instanceof UsherError)) return result;
      const error = result;
      error.idempotencyKey = request.headers.get('Idempotency-Key') ?? '';
      if (inDoubt && error.outcome === 'not_applied' && turnedAway(error)) error.outcome = 'unknown';
      if (method === 'GET') error.outcome = null;
      inDoubt = error.outcome === 'unknown';
      const safe = method === 'GET' || call.keyed || error.outcome === 'not_applied';
      const helps = (error.retryable || (inDoubt && error.status !== 401)) && !NOT_RETRIED.has(error.code) && error.retryAfter <= LONGEST_WAIT;
      if (!(safe && helps && tries < attempts)) throw error;
      // Add jitter, so that backends do not all retry at the same moment.
      await sleep(Math.max(error.retryAfter, Math.random() * Math.min(8000, 125 * 2 ** tries)), undefined, { signal }).catch(() => signal?.throwIfAborted());
    }
  }

  /**
   * @param {string} method
   * @param {Record<string, string>|undefined} given  the caller's headers
   * @param {string|undefined} idempotencyKey
   * @param {{body?: unknown, keyed?: boolean, fileType?: string}} call
   */
  #request(method, given, idempotencyKey, { body, keyed, fileType }) {
    const isFile = fileType && (typeof body === 'string' || body instanceof Uint8Array);
    const headers = new Headers({ Accept: 'application/json' });
    if (this.#options.key) headers.set('Authorization', `Bearer ${this.#options.key}`);
    if (body !== undefined) headers.set('Content-Type', isFile ? fileType : 'application/json');
    if (keyed) headers.set('Idempotency-Key', idempotencyKey ?? newKey());
    for (const [name, value] of Object.entries(given ?? {})) headers.set(name, /^usher-(holder|reason)$/i.test(name) ? headerText(value) : value);
    return { method, headers, body: isFile ? /** @type {BodyInit} */ (body) : JSON.stringify(body) };
  }

  /**
   * @template T
   * @param {string} url
   * @param {RequestInit} request
   * @param {number} limit  milliseconds
   * @param {AbortSignal|undefined} signal
   * @param {(response: Response) => Promise<T>} receive
   * @returns {Promise<T|UsherError>}
   */
  async #try(url, request, limit, signal, receive) {
    signal?.throwIfAborted();
    const { fetch } = this.#options;
    const stop = new AbortController();
    const abort = () => stop.abort();
    const timer = setTimeout(abort, limit);
    signal?.addEventListener('abort', abort);
    try {
      const response = await fetch(url, { ...request, signal: stop.signal, redirect: 'manual' }); // following would turn a POST into a GET
      return response.ok || response.status === 304 ? await receive(response) : await errorOf(response, this.#options.base);
    } catch (cause) {
      signal?.throwIfAborted();
      if (cause instanceof SyntaxError) return new UsherError({ code: 'bad_answer', outcome: 'unknown', detail: 'the response was not JSON: is base the URL of an Usher server?', cause });
      const [code, detail] = stop.signal.aborted ? ['timeout', 'the server did not respond in time'] : ['network', 'the server could not be reached'];
      return new UsherError({ code, detail, retryable: true, outcome: 'unknown', cause });
    } finally {
      clearTimeout(timer);
      signal?.removeEventListener('abort', abort);
    }
  }
}

/**
 * Reports whether an attempt was rejected by a proxy, or before Usher checked its idempotency key. Such a response says nothing about
 * an earlier attempt whose response was lost.
 *
 * @param {UsherError} error
 */
const turnedAway = (error) => error.retryable || error.status === 401 || error.code.startsWith('http_');

/** Returns a response whose body fails when the signal aborts. @param {Response} response @param {AbortSignal|undefined} signal */
function abortable(response, signal) {
  return signal && response.body ? new Response(response.body.pipeThrough(new TransformStream(), { signal }), response) : response;
}

/** If the response came from a proxy instead of Usher, only the status is used. @param {Response} response @param {string} base */
async function errorOf(response, base) {
  const { status } = response;
  const body = await response.json().catch(() => null);
  const problem = typeof body?.code === 'string' ? body : { code: `http_${status}`, retryable: [429, 502, 503, 504].includes(status) };
  return new UsherError({
    outcome: status < 500 ? 'not_applied' : 'unknown',
    ...problem,
    status,
    help: problem.help?.startsWith('/') ? base + problem.help.replace(/^.*(?=\/docs\/)/, '') : problem.help, // base has a mounted server's path
    retryAfter: 1000 * (Number(response.headers.get('Retry-After')) || 0),
    requestId: response.headers.get('X-Request-Id') ?? '',
  });
}

/**
 * Encodes an id as one segment of a path.
 *
 * @internal
 * @param {string} name @param {unknown} id
 */
export function segment(name, id) {
  if (typeof id !== 'string' || /^\.{0,2}$/.test(id)) throw new TypeError(`usher: ${name} must be an id, not ${JSON.stringify(id)}`);
  return encodeURIComponent(id).replaceAll('%3A', ':');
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
