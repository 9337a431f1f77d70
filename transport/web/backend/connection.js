import { UsherError } from '@usherhq/usher';
import { newCall } from './call.js';
import { Cluster } from './cluster.js';
import { isFromProxy } from './results.js';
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

/** The state that all calls share: the servers, the key, and the retry policy. */
export class Connection {
  #cluster;
  #attempts;
  #timeout;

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
    const { signal, attempts = this.#attempts } = options;
    const cluster = this.#cluster;
    let server = cluster.current;
    let inDoubt = false; // an attempt may have been applied, or may still be
    for (let tries = 1; ; tries++) {
      signal?.throwIfAborted();
      const { value, failure } = await cluster.attempt(server, call);
      if (!failure) return value;
      signal?.throwIfAborted();

      const other = cluster.afterFailure(server, failure);
      const atOnce = other !== undefined && tries < cluster.size;
      const wait = atOnce ? 0 : failure.retryAfter ?? 0;
      const outcome = outcomeOf(call, failure, inDoubt);
      inDoubt = outcome === 'unknown' || outcome === 'applied';
      if (!(tries < attempts && wait <= LONGEST_WAIT && mayRetry(call, failure, inDoubt))) throw errorOf(call, failure, outcome, server.base);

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
 * unless the server remembers the rejection under the idempotency key.
 *
 * @param {import('./call.js').Call} call
 * @param {import('./results.js').Failure} failure  of the last attempt
 * @param {boolean} inDoubt  before the last attempt
 * @returns {UsherError['outcome']}
 */
function outcomeOf(call, failure, inDoubt) {
  if (call.method === 'GET') return null;
  const turnedAway = failure.retryable || isFromProxy(failure) || [401, 403, 404].includes(failure.status ?? 0);
  const remembered = failure.code === 'payment_failed' || (call.prepaid && !turnedAway);
  return inDoubt && failure.outcome !== 'applied' && !remembered ? 'unknown' : failure.outcome ?? null;
}

/**
 * Reports whether another attempt is safe, and may have another result.
 *
 * @param {import('./call.js').Call} call
 * @param {import('./results.js').Failure} failure  of the last attempt
 * @param {boolean} inDoubt  after the last attempt
 */
function mayRetry(call, failure, inDoubt) {
  const safe = call.repeatable || failure.outcome === 'not_applied';
  const mayResolveDoubt = inDoubt && failure.status !== 401 && (failure.outcome === 'unknown' || isFromProxy(failure));
  return safe && (failure.retryable || mayResolveDoubt) && !NOT_RETRIED.has(failure.code);
}

/**
 * @param {import('./call.js').Call} call
 * @param {import('./results.js').Failure} failure
 * @param {UsherError['outcome']} outcome
 * @param {string} base  of the server that failed; it has a mounted server's path
 */
function errorOf(call, failure, outcome, base) {
  const help = failure.help?.startsWith('/') ? base + failure.help.replace(/^.*(?=\/docs\/)/, '') : failure.help;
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
