import { noAnswer } from './results.js';
import { afterOrOnAbort } from './signals.js';

/**
 * @typedef {import('./results.js').Result} Result
 *
 * @typedef {object} Flight  a request that carries one attempt, or a batch of them
 * @property {import('./http.js').Exchange} exchange
 * @property {Set<Attempt>} waiting  the attempts that still need its response
 */

/** One attempt at a call. It has its own timeout and signal, whether it is queued, in a batch or sent alone. */
export class Attempt {
  ended = false;
  /** @type {Flight|undefined} */
  #flight;
  /** @type {(result: Result) => void} */
  #resolve = () => {};
  #cancelTimeout;

  /** @param {import('./call.js').Call} call */
  constructor(call) {
    this.call = call;
    /** It never rejects. If the call's signal aborts, the failure is a `timeout`. @type {Promise<Result>} */
    this.result = new Promise((resolve) => { this.#resolve = resolve; });
    this.#cancelTimeout = afterOrOnAbort(call.limit, call.signal, () => this.giveUp());
  }

  /** Moves the attempt to a request. Unless an earlier request has had no effect, the call must be in doubt. @param {Flight} flight */
  board(flight) {
    this.#flight?.waiting.delete(this);
    this.#flight = flight;
    flight.waiting.add(this);
  }

  /** Only the first result counts. @param {Result} result */
  end(result) {
    if (this.ended) return;
    this.ended = true;
    this.#cancelTimeout();
    this.#flight?.waiting.delete(this);
    this.#resolve(result);
  }

  /** Ends the attempt without a response. Its request is aborted unless other attempts wait for it. */
  giveUp() {
    const flight = this.#flight;
    // A batch that is still connecting will carry the call all the same, if it goes on for the others.
    const mayArrive = flight !== undefined && (flight.exchange.reached || flight.waiting.size > 1);
    this.end(noAnswer('timeout', mayArrive));
    if (flight?.waiting.size === 0) flight.exchange.abort();
  }
}
