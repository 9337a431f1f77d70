import { pollDelay } from '../client/backoff.js';
import { later } from '../elements/dom.js';

/** @typedef {{side: number, path: string}} Code  a QR code: its width in modules, with the quiet zone, and its dark modules as an SVG path */

/** The backoff for a code that could not be loaded. It doubles with each attempt. */
const [RETRY_MS, MAX_RETRY_MS] = [1000, 30_000];

/** Reads the server's image. Only numbers are taken from it, so it needs no parser that Trusted Types would forbid. @param {string} svg @returns {Code} */
export function readCode(svg) {
  const [, side, path] = /viewBox="0 0 (\d+).*<path d="([^"]+)"/s.exec(svg);
  return { side: Number(side), path };
}

/**
 * The QR codes of tickets. They are fetched and not shown with an `img`: that needs no `img-src` in the page's policy, and they stay
 * when the connection is lost. The elements do not store them, because a code admits whoever has it.
 */
export class Codes {
  /** @type {Map<string, Code|"loading"|"failed">} by ticket_id */
  #codes = new Map();

  /** @param {import('../usher.js').Usher} usher @param {AbortSignal} signal @param {() => void} onChange */
  constructor(usher, signal, onChange) {
    this.usher = usher;
    this.signal = signal;
    this.onChange = onChange;
  }

  /** Returns a ticket's code, and starts loading it the first time. @param {string} ticketId */
  of(ticketId) {
    if (!this.#codes.has(ticketId)) {
      this.#codes.set(ticketId, 'loading');
      this.#load(ticketId, RETRY_MS);
    }
    return this.#codes.get(ticketId);
  }

  /** Takes the codes of a saved copy. @param {Record<string, Code>} codes  by ticket_id */
  restore(codes) {
    for (const [id, code] of Object.entries(codes)) this.#codes.set(id, code);
  }

  /** Forgets the codes of all other tickets, and stops retrying them. @param {string[]} ticketIds */
  keep(ticketIds) {
    for (const id of this.#codes.keys()) if (!ticketIds.includes(id)) this.#codes.delete(id);
  }

  async #load(id, delay) {
    const { signal } = this;
    /** @type {Code|"failed"} */
    let code = 'failed';
    try {
      code = readCode(await this.usher.ticketCode(id, { signal }));
    } catch (error) {
      // Even `ticket_ended` is retried: a node that lags says so of a ticket that was just bought.
      later(() => this.#codes.get(id) === 'failed' && this.#load(id, Math.min(2 * delay, MAX_RETRY_MS)), pollDelay(delay, error), signal);
    }
    if (signal.aborted || !this.#codes.has(id)) return;
    this.#codes.set(id, code);
    this.onChange();
  }
}
