import { UsherError } from './errors.js';

/**
 * The client's authentication token, and the source of fresh ones. All senders share this object, so a token is renewed only once.
 */
export class Token {
  /**
   * @param {string|(() => string|Promise<string>)} source  the token itself, or a function that returns a fresh one
   * @param {(error: UsherError) => void} [onEnd]  called when the token has expired and there is no fresh one
   */
  constructor(source, onEnd) {
    this.source = source;
    this.onEnd = onEnd;
    /** The current token; '' before the first one, and after one has expired. */
    this.value = '';
    /** When to ask for the next one, in milliseconds of this device's clock. */
    this.renewAt = Infinity;
    /** Tokens that the server has rejected. @type {Set<string>} */
    this.refused = new Set();
    /** @type {Promise<void>|null} */
    this.asking = null;
    /** @type {unknown} why the source gave none */
    this.cause = undefined;
    /** Called with each new token. @type {((token: string) => void)|undefined} */
    this.onFresh = undefined;
  }

  /** Returns the token to send, '' if there is none. It renews the token before it expires. @returns {Promise<string>} */
  async get() {
    if (!this.value || Date.now() >= this.renewAt) await this.#ask();
    return this.value;
  }

  /**
   * Returns a replacement for this token, which the server has rejected or soon will. It returns '' if there is none.
   *
   * @param {string} old
   * @param {UsherError} [refusal]  the server's error; absent while the old token is still valid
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

  /** Calls the source. Concurrent callers share one call. */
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
      this.renewAt = Date.now() + RETRY_MS; // the old one may still be valid for a while
      return;
    }
    token = token.trim().replace(/^Bearer +/i, '');
    const left = endOf(token) - Date.now();
    // A wrong clock can make a valid token look expired, so the server's rejection decides.
    this.renewAt = left > 0 && typeof this.source === 'function' ? Date.now() + Math.max(left * 0.8, RETRY_MS) : Infinity;
    if (token === this.value || this.refused.has(token)) return;
    this.value = token;
    this.onFresh?.(token);
  }
}

/** The minimum interval between renewals of a token that is still valid, in milliseconds. */
const RETRY_MS = 5000;

/** Returns when a token expires, in milliseconds since 1970; Infinity if it has no expiry, like an API key's secret. @param {string} token */
function endOf(token) {
  try {
    const { exp } = JSON.parse(atob(token.split('.')[1].replaceAll('-', '+').replaceAll('_', '/')));
    return Number.isFinite(exp) ? exp * 1000 : Infinity;
  } catch {
    return Infinity;
  }
}
