import { addAbortListener } from 'node:events';
import { UsherError } from '@usherhq/usher';
import { newCall } from './call.js';
import { Cluster } from './cluster.js';
import { refusesClientsKey } from './results.js';
import { pause } from './signals.js';

/**
 * @typedef {object} BackendOptions
 * @property {string|readonly string[]} base  the server's URL, such as `https://tickets.example.com`, or those of a cluster's nodes, in an array or separated by commas
 * @property {string} [key]     an API key's `secret`; not needed for a server without keys
 * @property {number} [attempts]  the maximum number of attempts per call, including the first; default 5, and one more for each further server
 * @property {number} [timeout]   milliseconds per attempt, in addition to a call's `wait_seconds`; default 20,000
 * @property {typeof fetch} [fetch]  sends all requests, such as through a proxy. By default, only downloads use the global `fetch`, and other calls `node:http`
 * @property {boolean} [combine]  whether concurrent calls are sent in batches; default true, but false with `fetch`, which may add credentials to each call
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

/** With these statuses, a call has failed before a server could look for an earlier one with the same idempotency key. */
const BEFORE_THE_KEY = [0, 401, 429, 503];

const GREETING = '/v1/caller';

/** The state that all calls share: the servers, the key, and the retry policy. */
export class Connection {
  #cluster;
  #attempts;
  #timeout;
  #greeted;
  /** @type {Promise<import('./results.js').CallResult|undefined>|undefined} */
  #greeting;

  /** @param {BackendOptions} options */
  constructor({ base, key, attempts, timeout = 20_000, fetch, combine = !fetch, ...unknown }) {
    const [stray] = Object.keys(unknown);
    if (stray) throw new TypeError(`usher: unknown option ${stray}; use base for the server's URL, and key for the API key`);
    const bases = basesOf(base);
    if (key && !(typeof key === 'string' && /^[!-~]+$/.test(key.trim()))) throw new TypeError('usher: key must be the secret of an API key, without spaces, such as "usk_…"');
    if (typeof combine !== 'boolean') throw new TypeError('usher: combine must be true or false');
    this.#cluster = new Cluster(bases, { key: key?.trim(), fetch, combine });
    this.#attempts = attempts ?? 4 + bases.length;
    this.#timeout = timeout;
    this.#greeted = bases.length === 1;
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
    const response = await this.call('GET', path, { ...options, headers: { Accept: '*/*', ...options.headers } }, { streamed: true });
    return abortable(response, options.signal);
  }

  /**
   * Retries a call until it succeeds, or until another attempt would be unsafe or pointless.
   *
   * @internal
   * @param {string} method
   * @param {string} path
   * @param {WriteOptions & Record<string, unknown>} [options]
   * @param {import('./call.js').Operation} [operation]
   * @returns {Promise<any>}
   */
  async call(method, path, options = {}, operation = {}) {
    const call = newCall(method, path, options, operation, this.#timeout);
    let result = this.#greeted ? undefined : await this.#greet(call.signal);
    result ??= await this.#retry(call, options.attempts ?? this.#attempts);
    if (result.failure) throw errorOf(call, result.failure, result.base ?? '');
    return result.value;
  }

  /**
   * Waits until a client of several servers has learned its cluster's name, so that even the attempts at its first write cannot go to
   * two clusters. Concurrent calls share one request.
   *
   * @param {AbortSignal|undefined} signal
   * @returns {Promise<import('./results.js').CallResult|undefined>} the failure, if no call can be sent now
   */
  async #greet(signal) {
    signal?.throwIfAborted();
    this.#greeting ??= this.#sendGreeting().finally(() => { this.#greeting = undefined; });
    const { promise: aborted, reject } = Promise.withResolvers();
    const listener = signal && addAbortListener(signal, () => reject(signal.reason));
    return Promise.race([this.#greeting, aborted]).finally(() => listener?.[Symbol.dispose]());
  }

  /**
   * Makes a read that fails with another cluster's key. Any other refusal, as by a router, leaves it to the first write to learn the name.
   *
   * @returns {Promise<import('./results.js').CallResult|undefined>}
   */
  async #sendGreeting() {
    const attempts = this.#attempts + this.#cluster.size - 1; // isolated copies refuse the first round
    const { failure, base } = await this.#retry(newCall('GET', GREETING, {}, {}, this.#timeout), attempts);
    this.#greeted = !failure?.retryable;
    return failure?.retryable ? { failure: { ...failure, outcome: 'not_applied' }, base } : undefined;
  }

  /**
   * @param {import('./call.js').Call} call
   * @param {number} attempts
   * @returns {Promise<import('./results.js').CallResult>}
   */
  async #retry(call, attempts) {
    const { signal } = call;
    const cluster = this.#cluster;
    let server = cluster.current;
    for (let tries = 1; ; tries++) {
      signal?.throwIfAborted();
      const asked = cluster.identity.wanted;
      const result = await cluster.attempt(server, call);
      const { failure } = result;
      if (!failure) {
        const isAuthenticated = call.method !== 'GET' || (!this.#greeted && call.target === GREETING); // other reads may ignore the key
        if (isAuthenticated) cluster.identity.learn(asked, result.cluster);
        return result;
      }
      signal?.throwIfAborted();

      const other = cluster.afterFailure(server, call, failure);
      const atOnce = other !== undefined && tries < cluster.size;
      const wait = atOnce ? 0 : failure.retryAfter ?? 0;
      const outcome = outcomeOf(call, failure);
      call.inDoubt = outcome === 'unknown' || outcome === 'applied';
      if (!(tries < attempts && wait <= LONGEST_WAIT && mayRetry(call, failure, atOnce))) return { failure: { ...failure, outcome }, base: server.base };

      // The batch may have caused these, by its size or through another call.
      if (failure.status === 500 || failure.code === 'overloaded') call.combined = undefined;
      // Jitter keeps backends from all retrying at the same moment. If the client moves during the wait, the call goes with it.
      const { current } = cluster;
      if (!atOnce) await pause(Math.max(wait, Math.random() * Math.min(8000, 125 * 2 ** tries)), signal);
      server = other && cluster.current === current ? other : cluster.current;
    }
  }
}

/** Returns the servers' URLs, without trailing slashes or repetitions. @param {string|readonly string[]} base */
function basesOf(base) {
  const bases = (Array.isArray(base) ? base : String(base).split(',')).map((each) => String(each).trim().replace(/\/+$/, ''));
  const isValid = bases.length > 0 && bases.every((each) => /^https?:\/\/[^/]/i.test(each) && URL.canParse(each));
  if (!isValid) throw new TypeError('usher: base must be the URL of the server, such as "https://tickets.example.com", or a list of such URLs');
  return [...new Set(bases)];
}

/**
 * Returns the outcome of all attempts so far. A rejection does not settle an earlier attempt, which a paused node can still apply,
 * unless the server remembers the rejection under the idempotency key. Version 19 does that only for a declined payment and a
 * prepaid request.
 *
 * @param {import('./call.js').Call} call
 * @param {import('./results.js').Failure} failure  of the last attempt
 * @returns {UsherError['outcome']}
 */
function outcomeOf(call, failure) {
  if (call.method === 'GET') return null;
  const turnedAway = failure.retryable || [401, 403, 404].includes(failure.status ?? 0);
  const settles = 'remembered' in failure || failure.code === 'payment_failed' || (call.prepaid && !turnedAway);
  return call.inDoubt && failure.outcome === 'not_applied' && !settles ? 'unknown' : failure.outcome ?? null;
}

/**
 * Reports whether another attempt is safe, and may have another result.
 *
 * @param {import('./call.js').Call} call
 * @param {import('./results.js').Failure} failure  of the last attempt
 * @param {boolean} elsewhere  whether it would go to a server that the call has not tried
 */
function mayRetry(call, failure, elsewhere) {
  const safe = call.repeatable || failure.outcome === 'not_applied';
  const mayResolveDoubt = call.inDoubt && failure.status !== 401 && failure.outcome === 'unknown';
  const keyMayFit = elsewhere && refusesClientsKey(call, failure);
  return safe && (failure.retryable || mayResolveDoubt || keyMayFit) && !NOT_RETRIED.has(failure.code);
}

/**
 * @param {import('./call.js').Call} call
 * @param {import('./results.js').Failure} failure
 * @param {string} base  of the server that failed; it has a mounted server's path
 */
function errorOf(call, failure, base) {
  const help = failure.help?.startsWith('/') ? base + failure.help.replace(/^.*(?=\/docs\/)/, '') : failure.help;
  let { outcome } = failure;
  if (call.method === 'GET') outcome = null;
  else if (call.mayBeRetry && outcome === 'not_applied' && BEFORE_THE_KEY.includes(failure.status ?? 0)) outcome = 'unknown';
  return new UsherError({ ...failure, outcome, help, idempotencyKey: call.headers['idempotency-key'] });
}

/** Returns a response whose body fails when the signal aborts. @param {Response} response @param {AbortSignal|undefined} signal */
function abortable(response, signal) {
  return signal && response.body ? new Response(response.body.pipeThrough(new TransformStream(), { signal }), response) : response;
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
