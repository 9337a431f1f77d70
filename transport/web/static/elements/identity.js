import { UsherError } from '../client/errors.js';
import { holderIn } from './buyer.js';
import { later } from './dom.js';

/** The initial backoff before retrying a token function that could not reach the shop, in milliseconds. It doubles each time. */
const RETRY_MS = 3000;
/** How long a write waits for the token function, in milliseconds. Others may take the seats of a claim meanwhile. */
const WAIT = { claim: 1000, other: 10_000 };
/** The checks of replaced token functions are `least` to `most` milliseconds apart. After `calm` without a replacement they start afresh. */
const PACE = { least: 1000, most: 30_000, calm: 5000 };

/** Returns the holder whom a token names; '' if it is not a JWT. @param {string} token */
const named = (token) => (holderIn(token) === token ? '' : holderIn(token));

/** @typedef {"same"|"other"|"unknown"|"unreachable"} Finding  the last two: the function returned no token, or could not reach the shop */

/**
 * Makes sure that a visit acts for the user who is logged in now. A visit belongs to the holder of its first token. A token function
 * does not say when its user changes, so it is asked before the visit holds, books or changes anything.
 */
export class Identity {
  /** The holder of the first token; '' if that named nobody. @type {string|undefined} */
  holder;
  /** Counts the replacements of the token function; `#checked` of them have been found to be for the same user. */
  #replaced = 0;
  #checked = 0;
  #backoff = RETRY_MS;
  /** @type {Promise<Finding>|null} */
  #checking = null;
  /** Whether the token function names a different holder at each call, which makes comparing holders useless. */
  #holderVaries = false;

  /**
   * @param {object} o
   * @param {() => import('./buyer.js').TokenSource|undefined} o.source  returns the page's setting as it is now
   * @param {(asked: boolean) => void} o.onOther  there is another user. `asked`: check() has found that, and not the client
   * @param {AbortSignal} [o.signal]  ends the asking
   */
  constructor(o) {
    this.o = o;
  }

  /** Returns a token for the client. Until the first arrives, network errors are retried: one lost request must not turn a buyer into a guest. */
  async token() {
    try {
      const token = await this.#ask();
      const holder = named(token);
      this.holder ??= holder;
      if (holder && holder !== this.holder) this.o.onOther(false);
      return token;
    } catch (error) {
      this.holder ??= '';
      if (!this.holder && error instanceof TypeError) {
        later(() => this.token().catch(() => {}), this.#backoff, this.o.signal);
        this.#backoff *= 2;
      }
      throw error;
    }
  }

  async #ask() {
    const source = this.o.source();
    const token = typeof source === 'function' ? await source() : source;
    // An error page cannot even be sent in a header.
    if (typeof token !== 'string' || !/^\s*(Bearer +)?[!-~]+\s*$/i.test(token)) throw new Error('usher: the token function returned no token');
    return token;
  }

  /** Notes that the page has set another function, which may be for another user. */
  replaced() {
    this.#replaced++;
  }

  /** Whether the token function has been replaced, and its user has not been confirmed since. */
  get inDoubt() {
    return this.#checked < this.#replaced;
  }

  /** Asks who is logged in, and calls `onOther` if it is somebody else. @returns {Promise<Finding>} */
  async check() {
    const replaced = this.#replaced;
    const shared = this.#checking;
    const found = await (this.#checking ??= this.#compare().finally(() => (this.#checking = null)));
    // A check that was already running may have asked a function that has been replaced since, so check again.
    return shared && found === 'same' && this.#checked < replaced ? this.check() : found;
  }

  /** @returns {Promise<Finding>} */
  async #compare() {
    const replaced = this.#replaced;
    /** @type {Finding} */
    let failure = 'unknown';
    const failed = (error) => {
      if (error instanceof TypeError) failure = 'unreachable'; // as fetch() rejects
      return null;
    };
    const ask = () => (this.o.source() ? this.#ask().then(named, failed) : 'nobody');
    const holder = this.#holderVaries || this.holder === undefined ? this.holder : await ask();
    if (holder === null || (holder === '' && this.holder)) return failure;
    if (holder !== this.holder) {
      const again = await ask();
      this.#holderVaries = Boolean(this.holder && again) && again !== holder && again !== this.holder;
      if (!this.#holderVaries) {
        this.o.onOther(true);
        return 'other';
      }
      console.warn('usher: the token function names another holder at each call, so a change of user cannot be noticed, and a reload loses the tickets');
    }
    this.#checked = Math.max(this.#checked, replaced);
    return 'same';
  }

  /**
   * Rejects if a write could be for the previous user. If the token function is unchanged but fails or is slow, a reservation is
   * still allowed: a hold commits nobody, and the user is checked again before the payment.
   *
   * @param {string} method @param {string} path
   */
  async beforeWrite(method, path) {
    const claims = method === 'POST' && path === '/v1/reservations';
    const harmless = !claims && /^\/v1\/(reservations|queue|admissions)|\/queue$/.test(path);
    if (path === '/v1/quotes' || path.includes('/packages/') || (!this.inDoubt && (harmless || !this.holder))) return;
    let timer;
    const late = new Promise((resolve) => (timer = later(() => resolve('late'), claims && !this.inDoubt ? WAIT.claim : WAIT.other, this.o.signal)));
    const found = await Promise.race([this.check(), late]).finally(() => clearTimeout(timer));
    if (found === 'late') this.#checking = null; // that call may never return, so the next write makes its own
    if (found === 'other') throw new UsherError({ code: 'unauthenticated', status: 401, outcome: 'not_applied', detail: 'another user has logged in' });
    if (found === 'same' || (claims && !this.inDoubt)) return;
    const code = found === 'unknown' ? 'unauthenticated' : 'network';
    throw new UsherError({ code, retryable: true, outcome: 'not_applied', detail: 'the token function has returned no token' });
  }
}

/** Paces the checks of replaced token functions: React replaces an inline function at each render. The first check is immediate. */
export class Pace {
  #askedAt = -Infinity;
  #ranAt = -Infinity;
  #gap = 0;
  #timer;

  /** Runs `check` now or later, in place of one that is waiting. @param {() => void} check @param {boolean} urgent  whether it may wait only briefly @param {AbortSignal} signal */
  run(check, urgent, signal) {
    const now = Date.now();
    if (now - this.#askedAt >= PACE.calm) this.#gap = 0;
    if (urgent) this.#gap = Math.min(this.#gap, PACE.least);
    this.#askedAt = now;
    clearTimeout(this.#timer);
    const go = () => {
      this.#ranAt = Date.now();
      this.#gap = Math.min(Math.max(2 * this.#gap, PACE.least), PACE.most);
      check();
    };
    const wait = this.#ranAt + this.#gap - now;
    if (wait > 0) this.#timer = later(go, wait, signal);
    else go();
  }
}
