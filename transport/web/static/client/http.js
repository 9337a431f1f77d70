import { jitter, newKey, sleep } from './backoff.js';
import { UsherError, errorFrom } from './errors.js';
import { Doubt, isUshersSuccess } from './outcomes.js';
import { Checks } from './solve.js';

/**
 * @typedef {object} CallOptions
 * @property {unknown} [body]            sent as JSON unless it is a string or bytes
 * @property {Record<string, string>} [headers]
 * @property {Record<string, string|number|boolean|undefined|null>} [query]
 * @property {string} [idempotencyKey]   for writes only; a new one if absent
 * @property {string} [consistency]      for reads only
 * @property {AbortSignal} [signal]
 * @property {number} [attempts]         the maximum number of attempts, including the first
 * @property {(error: UsherError) => boolean} [again]  whether the call may be retried after this error; default: yes
 * @property {boolean} [overHttp]        never over the websocket: the response may be cached, or the websocket cannot carry it
 * @property {boolean} [shared]          the response is the same for everyone, so the API-only listener serves it too
 * @property {boolean} [ownWrites]       a CDN may keep the response, but it must show this client's writes. Not with `query`
 * @property {boolean} [immutable]       the response never changes, so a browser need not revalidate its copy
 * @property {boolean} [tokenless]       without the token, so that a token function can make the call. Use it with `overHttp`
 * @property {boolean} [anonymous]       over HTTP, without token, cookies or the application's headers: needs no preflight, and any cache may serve it
 */

/** @typedef {{method: string, headers: Record<string, string>, body?: any, json?: unknown, credentials?: 'omit', cache?: 'no-cache'}} Sent  `json`: the body before it became text */

/**
 * How many challenges a call solves: a second if the first solution was for another event, and a third if a verification service was
 * unreachable.
 */
const MAX_CHECKS = 3;

/** How long to wait for the API-only listener before falling back to the main one, in milliseconds. */
const READS_TIMEOUT = 5000;

/** The maximum age of a response that may be cached for one second, in milliseconds. Caches round, and a gateway adds a delay. */
const CACHE_LAG = 2500;

/**
 * Sends API calls and retries them. A call uses the websocket if one is open, and HTTP otherwise. It either returns the server's final
 * response or throws an error whose `outcome` says whether the write was executed. All attempts of a write share one Idempotency-Key,
 * so if a response is lost, the next attempt gets that response and the write is not executed again.
 */
export class Http {
  /**
   * @param {object} o
   * @param {string} o.base               origin and path prefix, without trailing slash; '' is the page's own origin
   * @param {string} [o.reads]            the first value of `reads`
   * @param {typeof fetch} o.fetch
   * @param {number} o.attempts
   * @param {number} o.timeout            milliseconds for one attempt
   * @param {() => Record<string, string>} o.headers  added to every call
   * @param {{base?: number, cap?: number, random?: () => number}} o.backoff
   * @param {() => import('./calls.js').Calls|undefined} [o.calls]  those of the live connection
   * @param {import('./token.js').Token} [o.token]  authenticates the calls
   * @param {(check: import('./solve.js').Check) => Promise<string>} [o.check]  shows the widget of a bot protection service
   * @param {(method: string, path: string) => Promise<void>} [o.beforeWrite]
   * @param {() => void} [o.afterHttpWrite]
   */
  constructor(o) {
    this.o = o;
    this.checks = new Checks(o.check);
    /** The origin of the server's API-only listener, as advertised to the server's own page; '' if there is none. */
    this.reads = o.reads ?? '';
    this.readsFailed = false;
  }

  /** When the server last accepted or rejected a write. Calls about queues, channels and packages do not count, or a whole crowd would bypass the caches. */
  #wroteAt = -Infinity;

  /**
   * Returns the target for an HTTP read. Just after a write, it asks the leader, because a cached response may predate the write.
   *
   * @param {string} target
   * @param {CallOptions} call
   */
  #bypassCachesAfterWrite(target, { ownWrites, consistency }) {
    return ownWrites && !consistency && Math.abs(Date.now() - this.#wroteAt) < CACHE_LAG ? `${target}?consistency=leader` : target;
  }

  /**
   * @param {string} method
   * @param {string} path
   * @param {CallOptions} [call]
   * @returns {Promise<Response>} with a 2xx status, or 304 if the call was conditional
   */
  async send(method, path, call = {}) {
    const isWrite = method !== 'GET' && method !== 'HEAD';
    const key = isWrite ? call.idempotencyKey ?? newKey() : '';
    const request = this.#request(method, call, key);
    if (!isWrite && !call.immutable && usesBrowserCache(request)) request.cache = 'no-cache'; // a CDN may have raised max-age to hours
    const target = path + queryString({ consistency: isWrite ? undefined : call.consistency, ...call.query });
    if (isWrite && !call.tokenless && this.o.beforeWrite) await this.o.beforeWrite(method, path);
    const attempts = call.attempts ?? this.o.attempts;
    const proves = !call.shared && !call.anonymous && !call.tokenless; // whether the call carries the token
    let renewed = false;
    let checks = 0;
    const doubt = isWrite ? new Doubt(path, key) : undefined;
    for (let attempt = 0; ; attempt++) {
      const token = proves ? await this.#addToken(request) : '';
      Object.assign(request.headers, this.checks.headers(method, path));
      // After an error the call is retried over HTTP, where it may reach another server.
      const calls = attempt > 0 || call.overHttp || call.anonymous ? undefined : this.o.calls?.();
      const elsewhere = call.shared && !calls ? this.#readsFor(request) : ''; // the API-only listener's origin, if it is used
      const error = await this.#attempt((elsewhere || this.o.base) + this.#bypassCachesAfterWrite(target, call), target, request, calls, doubt, key, call.signal, elsewhere ? READS_TIMEOUT : this.o.timeout);
      if (isWrite && !call.tokenless && error.status > 0 && error.status < 500 && !/\/(queue|channel|packages)(\/|$)/.test(path)) this.#wroteAt = Date.now();
      if (isWrite && !calls && !call.tokenless) this.o.afterHttpWrite?.();
      if (error instanceof Response) {
        doubt?.end();
        return error;
      }
      // A retry reveals the outcome of an attempt that has none: with the same key, the server returns the original response.
      const mayHelp = error.retryable || error.outcome === 'unknown';
      doubt?.account(error);
      if (doubt && !doubt.maySendAgain) throw error;
      if (error.code === 'unauthenticated' && proves) {
        if (renewed || !(await this.o.token?.renew(token, error))) throw error;
        renewed = true;
        continue;
      }
      if (error.code === 'check_required' && checks++ < MAX_CHECKS && (await this.checks.answer(error.check))) {
        attempt--;
        continue;
      }
      if (elsewhere && error.status === 0) { // probably a firewall: use the main listener for everything from now on
        this.readsFailed = true;
        attempt--;
        continue;
      }
      const again = mayHelp && (call.again?.(error) ?? true);
      if (!again || attempt + 1 >= attempts) throw error;
      await sleep(Math.max(error.retryAfter, jitter(attempt, this.o.backoff)), call.signal);
    }
  }

  /** @param {string} method @param {string} path @param {CallOptions} [call] @returns {Promise<any>} the parsed body; null when there is none */
  async json(method, path, call) {
    const response = await this.send(method, path, call);
    if (response.status === 204 || response.status === 304) return null;
    try {
      return await response.json();
    } catch (cause) {
      const isWrite = method !== 'GET';
      throw new UsherError({ code: 'bad_answer', status: response.status, retryable: !isWrite, outcome: isWrite ? 'applied' : null, detail: 'the response was not JSON', cause });
    }
  }

  /** Returns where to read, '' for the server itself. Headers that the caller has added are for the server only. @param {Sent} request */
  #readsFor(request) {
    return this.readsFailed || Object.keys(this.o.headers()).length > 0 || request.body !== undefined ? '' : this.reads;
  }

  /** Adds the token to a request that goes over HTTP or a websocket. @param {Sent} request @returns {Promise<string>} the token; '' if there is none */
  async #addToken(request) {
    const token = (await this.o.token?.get()) ?? '';
    if (token) request.headers.Authorization = `Bearer ${token}`;
    return token;
  }

  /** @param {string} method @param {CallOptions} call @param {string} key @returns {Sent} */
  #request(method, call, key) {
    if (call.anonymous) return { method, headers: { Accept: 'application/json' }, credentials: 'omit' };
    /** @type {Record<string, string>} */
    const headers = { Accept: 'application/json', ...this.o.headers(), ...call.headers };
    if (key) headers['Idempotency-Key'] = key;
    const json = call.body;
    if (json === undefined || typeof json === 'string' || json instanceof Uint8Array) return { method, headers, body: json };
    headers['Content-Type'] ??= 'application/json';
    return { method, headers, body: JSON.stringify(json), json };
  }

  /**
   * @param {string} url
   * @param {string} target   path and query, for a call over the websocket
   * @param {Sent} request
   * @param {import('./calls.js').Calls|undefined} calls
   * @param {Doubt|undefined} doubt  of a write
   * @param {string} key
   * @param {AbortSignal|undefined} signal
   * @param {number} timeout  milliseconds
   * @returns {Promise<Response|UsherError>}
   */
  async #attempt(url, target, { json = undefined, ...request }, calls, doubt, key, signal, timeout) {
    const isWrite = doubt !== undefined;
    signal?.throwIfAborted();
    const late = new AbortController();
    const timer = setTimeout(() => late.abort(), timeout);
    const pass = () => late.abort();
    signal?.addEventListener('abort', pass, { once: true });
    try {
      const interrupted = () => {
        if (doubt) doubt.lost = true;
      };
      const live = await calls?.make(request.method, target, { headers: request.headers, json, interrupted }, late.signal);
      const response = live ?? (await this.o.fetch(url, { ...request, signal: late.signal }));
      this.reads = response.headers?.get('Usher-Reads') ?? this.reads;
      this.checks.take(response);
      if (!response.ok && response.status !== 304) return await errorFrom(response, isWrite, key, this.o.base);
      if (!isWrite || live || (await isUshersSuccess(response))) return response;
      return new UsherError({ code: 'bad_answer', status: response.status, outcome: 'unknown', detail: 'the response did not come from Usher', idempotencyKey: key });
    } catch (/** @type {any} */ cause) {
      signal?.throwIfAborted();
      if (cause?.cause?.code === 'ERR_INVALID_URL') throw noAddress(url, cause);
      return new UsherError({
        code: late.signal.aborted ? 'timeout' : 'network',
        retryable: true,
        outcome: isWrite ? 'unknown' : null,
        detail: late.signal.aborted ? 'the server did not respond in time' : 'the server could not be reached',
        idempotencyKey: key,
        cause,
      });
    } finally {
      clearTimeout(timer);
      signal?.removeEventListener('abort', pass);
    }
  }
}

/**
 * Returns the error for a URL that is not absolute: outside a page there is no default server. It is not an UsherError, because it
 * indicates a bug in the caller.
 *
 * @param {string} url @param {unknown} cause
 */
export function noAddress(url, cause) {
  return new TypeError(`usher: "${url}" is not an absolute URL. Set the server's URL with the base option: new Usher({ base: "https://tickets.example.com" })`, { cause });
}

/**
 * Reports whether a request goes through a browser's HTTP cache. Conditional requests bypass it. Server runtimes have none, and some
 * of them reject the option `cache`.
 *
 * @param {Sent} request
 */
const usesBrowserCache = ({ headers }) => Boolean(globalThis.location) && !('If-None-Match' in headers);

/** Encodes a path segment. The colons of an event_id stay: a path may have them, and logs are easier to read. */
export const segment = (/** @type {string} */ id) => encodeURIComponent(id).replaceAll('%3A', ':');

/** @param {CallOptions['query']} query */
function queryString(query) {
  const pairs = Object.entries(query ?? {}).filter(([, v]) => v !== undefined && v !== null && v !== '');
  if (pairs.length === 0) return '';
  return '?' + new URLSearchParams(pairs.map(([k, v]) => [k, String(v)]));
}

/** The media type of a packed seat map. */
export const PACKED = 'application/vnd.usher.seats';

/** @param {Awaited<ReturnType<Http['send']>>} response @returns {Promise<import('../usher.js').PackedSeats|null>} */
export async function seatsIn(response) {
  if (response.status === 304) return null;
  if (!response.headers.get('Content-Type')?.startsWith(PACKED)) { // any bytes would decode as seats
    throw new UsherError({ code: 'bad_answer', status: response.status, retryable: true, detail: 'the response was not a packed seat map' });
  }
  return {
    version: Number(response.headers.get('Usher-Version')),
    epoch: response.headers.get('Usher-Epoch') ?? '',
    etag: response.headers.get('ETag') ?? '',
    stale: Number(response.headers.get('Usher-Stale') ?? 0),
    packed: new Uint8Array(await response.arrayBuffer()),
  };
}
