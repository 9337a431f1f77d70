import { UsherError } from './errors.js';

/**
 * The token that proves who the client is, and where to get a fresh one. All who send it share this object, so a token is renewed once for
 * all of them.
 */
export class Token {
  /**
   * @param {string|(() => string|Promise<string>)} source  the token itself, or what returns a fresh one
   * @param {(error: UsherError) => void} [onEnd]  is told when the token has ended and there is no fresh one
   */
  constructor(source, onEnd) {
    this.source = source;
    this.onEnd = onEnd;
    /** The token now; '' before the first, and after one that has ended. */
    this.value = '';
    /** When to ask for the next one, in milliseconds of this device's clock. */
    this.renewAt = Infinity;
    /** Tokens that the server has refused. @type {Set<string>} */
    this.refused = new Set();
    /** @type {Promise<void>|null} */
    this.asking = null;
    /** @type {unknown} why the source gave none */
    this.cause = undefined;
    /** Called with each new token. @type {((token: string) => void)|undefined} */
    this.onFresh = undefined;
  }

  /** Returns the token to send, '' if there is none. It gets a fresh one before the old one ends. @returns {Promise<string>} */
  async get() {
    if (!this.value || Date.now() >= this.renewAt) await this.#ask();
    return this.value;
  }

  /**
   * Returns another token than this one, which the server has refused or soon will. It returns '' if there is none.
   *
   * @param {string} old
   * @param {UsherError} [refusal]  the server's answer; absent while the old one is still good
   * @returns {Promise<string>}
   */
  async renew(old, refusal) {
    if (refusal) this.refused.add(old);
    if (this.value === old || !this.value) await this.#ask();
    if (this.value && this.value !== old && !this.refused.has(this.value)) return this.value;
    if (refusal) {
      this.value = '';
      this.onEnd?.(this.cause ? new UsherError({ ...refusal, cause: this.cause }) : refusal);
    }
    return '';
  }

  /** Asks the source. All who wait share one question. */
  #ask() {
    this.asking ??= this.#fetch().finally(() => (this.asking = null));
    return this.asking;
  }

  async #fetch() {
    this.cause = undefined;
    let token;
    try {
      token = typeof this.source === 'string' ? this.source : await this.source();
      if (typeof token !== 'string' || !token) throw new TypeError('usher: the token function must return a non-empty string, or a promise of one');
    } catch (error) {
      this.cause = error;
      this.renewAt = Date.now() + RETRY_MS; // the old one may be good for a while
      return;
    }
    token = token.trim().replace(/^Bearer +/i, '');
    const left = endOf(token) - Date.now();
    // A clock that is wrong can make a good token look old. Then the server's refusal decides.
    this.renewAt = left > 0 && typeof this.source === 'function' ? Date.now() + Math.max(left * 0.8, RETRY_MS) : Infinity;
    if (token === this.value || this.refused.has(token)) return;
    this.value = token;
    this.onFresh?.(token);
  }
}

/** The least time between two questions for a token that is still good, milliseconds. */
const RETRY_MS = 5000;

/** Returns when a token ends, in milliseconds since 1970; Infinity if it does not say so, as the secret of a key. @param {string} token */
function endOf(token) {
  try {
    const { exp } = JSON.parse(atob(token.split('.')[1].replaceAll('-', '+').replaceAll('_', '/')));
    return Number.isFinite(exp) ? exp * 1000 : Infinity;
  } catch {
    return Infinity;
  }
}
