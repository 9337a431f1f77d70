import { deriveKey, solveChallenge } from '../altcha/altcha.js';

/**
 * The challenge that the server issues before it holds seats or grants a queue place.
 *
 * @typedef {object} Check
 * @property {'work'|'verifier'} kind
 * @property {any} [challenge]    with `work`: the ALTCHA challenge
 * @property {string} [verifier]  with `verifier`: the name of the service, such as `turnstile`
 * @property {string} [site_key]  what the service's widget needs
 * @property {string} [action]    the action to give the widget, if the server requires one
 */

const HEADER = 'Usher-Check';
/** The calls that can get `check_required`. */
const CHECKED = /^POST .*\/(reservations|quotes|queue|channel|waitlist|guests\/codes)$|^PUT \/v1\/queue\/|^PATCH \/v1\/reservations\//;

/** Solves the server's bot protection challenge, and caches the solution, which is valid for a few minutes. */
export class Checks {
  /** @param {((check: Check) => Promise<string>)|undefined} show  shows a service's widget, and returns its token */
  constructor(show) {
    this.show = show;
    this.proof = '';
    /** The solution in progress, which concurrent calls share. @type {Promise<string>|null} */
    this.under = null;
  }

  /** Returns the headers of a call. Only some calls need the solution. @param {string} method @param {string} path @returns {Record<string, string>} */
  headers(method, path) {
    return this.proof && CHECKED.test(`${method} ${path}`) ? { [HEADER]: this.proof } : {};
  }

  /** Stores the replacement for the sent solution, if the response has one. @param {Response} response */
  take(response) {
    this.proof = response.headers?.get(HEADER) ?? this.proof;
  }

  /**
   * Solves a challenge. Concurrent calls share the work, which runs without blocking the page.
   *
   * @param {Check|undefined} check
   * @returns {Promise<boolean>} false if this page cannot solve it
   */
  async answer(check) {
    if (!check) return false;
    if (check.kind === 'work' ? !globalThis.crypto?.subtle : !this.show) return false;
    this.under ??= (check.kind === 'work' ? work(check.challenge) : /** @type {any} */ (this.show)(check)).finally(() => (this.under = null));
    this.proof = (await this.under) ?? '';
    return this.proof !== '';
  }
}

/**
 * Solves a proof-of-work challenge, and returns the header's value; '' if it finds no solution.
 *
 * @param {any} challenge
 * @returns {Promise<string>}
 */
async function work(challenge) {
  const solution = await solveChallenge({ challenge, deriveKey });
  return solution ? btoa(JSON.stringify({ challenge, solution })) : '';
}
