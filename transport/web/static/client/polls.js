import { UsherError } from './errors.js';
import { segment } from './http.js';

/** How long a poll may take, including its body, in milliseconds. One that hangs must not keep a buyer from noticing their turn. */
const DEADLINE = 8000;

/** What a Live reads over HTTP while it has no websocket. Each request is tried once. */
export class Polls {
  /** @param {import('./http.js').Http} http */
  constructor(http) {
    this.http = http;
    /** The place that a call returned last, and when. @type {{place: import('./queue.js').Place, at: number}|null} */
    this.last = null;
  }

  /** Returns a ticket's place if a call has just returned it. @param {string} ticket */
  recent(ticket) {
    const { last } = this;
    return last?.place?.ticket === ticket && Date.now() - last.at < 2000 ? last.place : null;
  }

  /** @param {string} ticket @returns {Promise<import('./queue.js').Place>} */
  place(ticket) {
    return inTime((signal) => this.http.json('GET', `/v1/queue/${segment(ticket)}`, { signal, attempts: 1, overHttp: true }));
  }

  /**
   * Returns the progress document of a place's line. A cache that ignores the query may send that of another.
   *
   * @param {{event_id: string, line_id?: string}} place
   * @returns {Promise<{doc: import('./progress.js').Progress, age: number}>} `age`: the milliseconds that caches and the server report.
   *   It is a lower bound, since a page of another origin cannot read the Age header
   */
  progress({ event_id, line_id }) {
    return inTime(async (signal) => {
      const response = await this.http.send('GET', `/v1/events/${segment(event_id)}/room/progress`, { query: { line: line_id }, signal, attempts: 1, anonymous: true, shared: true });
      const doc = await response.json();
      if (!doc?.lanes || !doc.nights || !doc.pace || doc.line_id !== line_id) throw new UsherError({ code: 'bad_answer', detail: 'the response was not the progress of this line' });
      const seconds = (/** @type {string} */ name) => Number(response.headers.get(name)) || 0;
      return { doc, age: 1000 * (seconds('Age') + seconds('Usher-Stale')) };
    });
  }

  /** Returns a place from a chunk of the draw; 0 if that fails, or it has none. @param {{path: string, offset: number}} where @returns {Promise<number>} */
  drawnPlace({ path, offset }) {
    return inTime(async (signal) => {
      const response = await this.http.send('GET', path, { signal, attempts: 1, anonymous: true, shared: true, immutable: true });
      if (response.headers.get('Content-Type') !== 'application/octet-stream') return 0; // such as a proxy's login page
      return new DataView(await response.arrayBuffer()).getUint32(offset);
    }, DEADLINE / 2).catch(() => 0); // leaves time to read the place instead
  }

  /** Returns a full server's Retry-After in milliseconds, else 0. Browsers hide the response to a rejected handshake. @returns {Promise<number>} */
  retryAfter() {
    return inTime((signal) => this.http.send('GET', '/v1/live', { signal, attempts: 1, anonymous: true })).then(() => 0, (error) => error.retryAfter ?? 0);
  }
}

/** @template T @param {(signal: AbortSignal) => Promise<T>} call @param {number} [deadline] @returns {Promise<T>} */
function inTime(call, deadline = DEADLINE) {
  const late = new AbortController();
  return new Promise((resolve, reject) => {
    const timer = setTimeout(() => {
      reject(new UsherError({ code: 'timeout', retryable: true, detail: 'the server did not respond in time' }));
      late.abort();
    }, deadline);
    call(late.signal).then(resolve, reject).finally(() => clearTimeout(timer));
  });
}
