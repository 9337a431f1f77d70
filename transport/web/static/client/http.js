import { jitter, newKey, sleep } from './backoff.js';
import { UsherError, errorFrom } from './errors.js';
import { Checks } from './solve.js';

/**
 * @typedef {object} CallOptions
 * @property {unknown} [body]            sent as JSON unless it is a string or bytes
 * @property {Record<string, string>} [headers]
 * @property {Record<string, string|number|undefined|null>} [query]
 * @property {string} [idempotencyKey]   for writes only; a new one if absent
 * @property {AbortSignal} [signal]
 * @property {number} [attempts]         the largest number of tries, the first included
 * @property {(error: UsherError) => boolean} [again]  whether the call may be retried after this error; default: yes
 * @property {boolean} [overHttp]        never over the websocket: caches may have the answer, or the websocket cannot carry it
 * @property {boolean} [shared]          the answer is the same for everybody, so the listener for the API alone has it too
 */

/** @typedef {{method: string, headers: Record<string, string>, body?: any, json?: unknown}} Sent  `json`: the body before it became text */

/** How many checks a call answers: a second one if the first proof was for another event, and a third if a service was out of reach. */
const MAX_CHECKS = 3;

/** Refusals that come before the server looks at the idempotency key, and that another try does not help against. */
const UNHEARD = new Set(['unauthenticated', 'check_required']);

/** How long the listener for the API alone may take to answer before the server itself is asked, milliseconds. */
const READS_TIMEOUT = 5000;

/**
 * Makes the calls of the API and retries them. A call goes over the live connection if there is one, and otherwise over HTTP. It either
 * returns the server's final answer or throws an error whose `outcome` says whether the write was executed. All tries of a write have the same Idempotency-Key: if an answer was lost, the next try gets
 * that answer, and the write is not executed again.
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
   * @param {import('./token.js').Token} [o.token]  proves who makes the calls
   * @param {(check: import('./solve.js').Check) => Promise<string>} [o.check]  shows the widget of a service that tells people from programs
   */
  constructor(o) {
    this.o = o;
    this.checks = new Checks(o.check);
    /** The origin of the server's listener for the API alone, as its answers to its own page name it; '' if there is none. */
    this.reads = o.reads ?? '';
    this.readsFailed = false;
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
    const target = path + queryString(call.query);
    const attempts = call.attempts ?? this.o.attempts;
    let renewed = false;
    let checks = 0;
    let lost = false; // whether a try may have been executed
    for (let attempt = 0; ; attempt++) {
      const token = call.shared ? '' : await this.#prove(request);
      Object.assign(request.headers, this.checks.headers(method, path));
      // After an error the call is retried over HTTP, where it may reach another server.
      const calls = attempt > 0 || call.overHttp ? undefined : this.o.calls?.();
      const elsewhere = call.shared && !calls ? this.#readsFor(request) : '';
      const error = await this.#attempt((elsewhere || this.o.base) + target, target, request, calls, isWrite, key, call.signal, elsewhere ? READS_TIMEOUT : this.o.timeout);
      if (error instanceof Response) return error;
      const mayRepeat = call.again?.(error) ?? true;
      // A try that is turned away at the door says nothing of an earlier one.
      if (lost && ((error.retryable && mayRepeat) || UNHEARD.has(error.code))) error.outcome = 'unknown';
      lost ||= error.outcome === 'unknown';
      if (error.code === 'unauthenticated' && !call.shared) {
        if (renewed || !(await this.o.token?.renew(token, error))) throw error;
        renewed = true;
        continue;
      }
      if (error.code === 'check_required' && checks++ < MAX_CHECKS && (await this.checks.answer(error.check))) {
        attempt--;
        continue;
      }
      if (elsewhere && error.status === 0) { // a firewall, perhaps: from now on the server answers everything
        this.readsFailed = true;
        attempt--;
        continue;
      }
      // A write whose outcome is unknown is retried too: with the same key the server returns the first answer.
      const again = (error.retryable || (error.outcome === 'unknown' && !UNHEARD.has(error.code))) && mayRepeat;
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
  async #prove(request) {
    const token = (await this.o.token?.get()) ?? '';
    if (token) request.headers.Authorization = `Bearer ${token}`;
    return token;
  }

  /** @param {string} method @param {CallOptions} call @param {string} key @returns {Sent} */
  #request(method, call, key) {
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
   * @param {boolean} isWrite
   * @param {string} key
   * @param {AbortSignal|undefined} signal
   * @param {number} timeout  milliseconds
   * @returns {Promise<Response|UsherError>}
   */
  async #attempt(url, target, { json = undefined, ...request }, calls, isWrite, key, signal, timeout) {
    signal?.throwIfAborted();
    const late = new AbortController();
    const timer = setTimeout(() => late.abort(), timeout);
    const pass = () => late.abort();
    signal?.addEventListener('abort', pass, { once: true });
    try {
      const live = await calls?.make(request.method, target, { headers: request.headers, json }, late.signal);
      const response = live ?? (await this.o.fetch(url, { ...request, signal: late.signal }));
      this.reads = response.headers?.get('Usher-Reads') ?? this.reads;
      this.checks.take(response);
      if (response.ok || response.status === 304) return response;
      return await errorFrom(response, isWrite, key, this.o.base);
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
 * Returns the error for a URL that is not absolute: outside a page there is no default server. It is no UsherError, because the
 * mistake is in the calling program.
 *
 * @param {string} url @param {unknown} cause
 */
export function noAddress(url, cause) {
  return new TypeError(`usher: "${url}" is not an absolute URL. Set the server's URL with the base option: new Usher({ base: "https://tickets.example.com" })`, { cause });
}

/** @param {CallOptions['query']} query */
function queryString(query) {
  const pairs = Object.entries(query ?? {}).filter(([, v]) => v !== undefined && v !== null && v !== '');
  if (pairs.length === 0) return '';
  return '?' + new URLSearchParams(pairs.map(([k, v]) => [k, String(v)]));
}
