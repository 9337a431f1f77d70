import { clearTimeout, setTimeout } from 'node:timers';
import { Combiner } from './combiner.js';
import { fetchTransport, nodeTransport, textOf } from './http.js';
import { CLUSTER_HEADER, isSuccess, noAnswer, resultOf } from './results.js';
import { pause } from './signals.js';

/**
 * @typedef {import('./attempt.js').Attempt} Attempt
 * @typedef {import('./http.js').Request} Request
 * @typedef {{key: string|undefined, fetch: typeof fetch|undefined, combine: boolean}} Settings
 */

/** A request without a response for this many milliseconds is slow, and is reported again at this interval. */
const SLOW = 1000;

/** A node answers this only if it is in the client's cluster, and reaches a leader that has a quorum. A caller who may not list events still learns that the node runs. */
const PROBE = '/v1/events?limit=1&consistency=linearizable';

/** Milliseconds between a failed probe and the next. */
const PROBE_AGAIN = 250;

/** One server, and the requests in flight to it. */
export class Server {
  #headers;
  #transport;
  #downloads;
  #combiner;
  #identity;
  #onSlow;
  /** @type {Set<import('./attempt.js').Flight>} */
  #flights = new Set();

  /** @param {string} base @param {Settings} settings @param {import('./identity.js').Identity} identity @param {(server: Server) => void} onSlow */
  constructor(base, { key, fetch, combine }, identity, onSlow) {
    this.base = base;
    this.#headers = { accept: 'application/json', ...(key && { authorization: `Bearer ${key}` }) };
    this.#downloads = fetchTransport(base, fetch ?? ((url, init) => globalThis.fetch(url, init)));
    this.#transport = fetch ? this.#downloads : nodeTransport(base);
    this.#combiner = combine ? new Combiner(this) : undefined;
    this.#identity = identity;
    this.#onSlow = onSlow;
  }

  /** @param {Attempt} attempt */
  send(attempt) {
    if (!this.#combiner?.take(attempt)) this.sendAlone(attempt);
  }

  /** Sends an attempt as a plain request, unless it has ended. It never rejects. @param {Attempt} attempt */
  async sendAlone(attempt) {
    if (attempt.ended) return;
    const { method, target, headers, body, type, streamed } = attempt.call;
    const request = { method, target, headers: body === undefined ? headers : { 'content-type': type, ...headers }, body };
    await this.fly([attempt], request, async (reply) => {
      attempt.end(streamed && isSuccess(reply.status) ? { value: reply.response } : await resultOf(reply, method));
    });
  }

  /**
   * Sends a request with the client's key. Attempts that `receive` neither ends nor sends again fail with `network`. It never rejects.
   *
   * @param {Attempt[]} attempts
   * @param {Request} request
   * @param {(reply: import('./http.js').Reply) => Promise<void>} receive
   * @returns {Promise<boolean>} whether no attempt failed in that way
   */
  async fly(attempts, request, receive) {
    const exchange = this.#begin(request, attempts[0].call.streamed ? this.#downloads : this.#transport);
    const flight = { exchange, waiting: new Set() };
    for (const attempt of attempts) attempt.board(flight);
    this.#flights.add(flight);
    const watch = setTimeout(() => {
      if (flight.waiting.size > 0) {
        watch.refresh();
        this.#onSlow(this);
      } else {
        exchange.abort(); // a batch's response has stayed open after the last answer that anybody waited for
      }
    }, SLOW);
    const cause = await exchange.reply.then(receive).catch((error) => error);
    clearTimeout(watch);
    this.#flights.delete(flight);
    const allAnswered = flight.waiting.size === 0;
    for (const attempt of flight.waiting) attempt.end(noAnswer('network', exchange.reached, cause));
    return allAnswered;
  }

  /** @param {Request} request @param {import('./http.js').Transport} transport @returns {import('./http.js').Exchange} */
  #begin(request, transport) {
    try {
      return transport({ ...request, headers: { ...this.#headers, [CLUSTER_HEADER]: this.#identity.wanted, ...request.headers } });
    } catch (error) {
      return { reply: Promise.reject(error), reached: false, abort() {} };
    }
  }

  /** Ends every attempt that can safely be made at another server. The others keep their chance of a response. */
  abandon() {
    this.#combiner?.abandon();
    for (const { exchange, waiting } of this.#flights) {
      if (exchange.reached) {
        for (const attempt of waiting) if (attempt.call.repeatable) attempt.giveUp();
      } else {
        exchange.abort();
        for (const attempt of waiting) attempt.end(noAnswer('timeout', false));
      }
    }
  }

  /**
   * Probes the server until it is healthy.
   *
   * @param {AbortSignal} signal
   * @returns {Promise<boolean>} false once the signal has aborted
   */
  async becomesHealthy(signal) {
    while (!signal.aborted) {
      const { reply, abort } = this.#begin({ method: 'GET', target: PROBE, headers: {} }, this.#transport);
      signal.addEventListener('abort', abort);
      const healthy = await reply.then((head) => textOf(head).then(() => head.status < 500)).catch(() => false);
      signal.removeEventListener('abort', abort);
      if (healthy) return true;
      await pause(PROBE_AGAIN, signal);
    }
    return false;
  }
}
