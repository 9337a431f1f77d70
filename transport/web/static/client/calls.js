/**
 * Calls of the API over the websocket of a Live, many at a time. The frames are described in docs/api/live.md.
 *
 * The result is a Response, as from fetch. There is none if the websocket cannot carry the call, if the call was interrupted, or if the
 * server runs with --no-calls. The same call then goes over HTTP, with the same Idempotency-Key.
 */
export class Calls {
  /**
   * @param {(frame: object) => void} send
   * @param {() => number} newId  ids that no subscription has
   * @param {() => void} test     finds out whether the connection still works, and closes it if not
   */
  constructor(send, newId, test) {
    this.send = send;
    this.newId = newId;
    this.test = test;
    /** @type {Map<number, {answer: (response: Response|null) => void, interrupted?: () => void}>} */
    this.waiting = new Map();
    this.open = false;
    /** Whether the server supports calls; null until it has responded to one. @type {boolean|null} */
    this.known = null;
  }

  /** Notes a new connection. Its server may be another one than before. */
  opened() {
    this.open = true;
    this.known = null;
  }

  /** Abandons the calls in flight, because the connection has closed. */
  closed() {
    this.open = false;
    for (const call of this.waiting.values()) call.interrupted?.();
    this.#giveUp();
  }

  #giveUp() {
    const left = [...this.waiting.values()];
    this.waiting.clear();
    for (const call of left) call.answer(null);
  }

  /**
   * @param {string} method
   * @param {string} target  path and query
   * @param {{headers: Record<string, string>, json?: unknown, interrupted?: () => void}} request  `interrupted` is called if the server may
   *   have got the call, but its response is lost
   * @param {AbortSignal} signal
   * @returns {Promise<Response|null>}
   */
  async make(method, target, request, signal) {
    if (!this.open || this.known === false) return null;
    if (this.known === null && this.waiting.size > 0) return null; // send only one call until support is known
    const id = this.newId();
    const frame = { id, call: `${method} ${target}`, body: request.json, ...splitKey(request.headers) };
    if (sizeOf(frame) > MAX_FRAME) return null;
    return new Promise((resolve, reject) => {
      const doubt = setTimeout(this.test, PROBE_AFTER_MS);
      const abort = () => {
        clearTimeout(doubt);
        this.waiting.delete(id);
        reject(signal.reason);
      };
      signal.addEventListener('abort', abort, { once: true });
      const answer = (/** @type {Response|null} */ response) => {
        clearTimeout(doubt);
        signal.removeEventListener('abort', abort);
        resolve(response);
      };
      this.waiting.set(id, { answer, interrupted: request.interrupted });
      this.send(frame);
    });
  }

  /** Handles a message from the server if it is a response to a call. @param {any} message @returns {boolean} */
  take({ id, status, headers, body, error }) {
    const call = this.waiting.get(id);
    if (!call) return false;
    if (error) {
      // A server with --no-calls treats the call as a malformed subscription. It closes the websocket after some of them.
      this.known = false;
      this.#giveUp();
      return true;
    }
    this.known = true;
    this.waiting.delete(id);
    const carried = body?.code !== 'http_only';
    call.answer(carried ? new Response(body === undefined ? null : JSON.stringify(body), { status, headers }) : null);
    return true;
  }
}

/** After this time without a response, the connection is tested: a phone that changes networks does not notice that it is dead. */
const PROBE_AFTER_MS = 3000;

/** The most characters of a frame. A server closes the websocket for one over 2 MiB, and a character is up to 3 bytes. */
const MAX_FRAME = 600_000;

const sizeOf = (/** @type {object} */ frame) => JSON.stringify(frame).length;

/** Headers that a frame omits: every frame is JSON, and the websocket itself is authenticated. */
const NOT_IN_FRAMES = new Set(['Accept', 'Content-Type', 'Authorization']);

/**
 * Converts HTTP headers to a frame's fields, where the idempotency key is separate from the other headers.
 *
 * @param {Record<string, string>} headers
 */
function splitKey(headers) {
  /** @type {Record<string, string>} */
  const rest = {};
  let idempotency_key;
  for (const [name, value] of Object.entries(headers)) {
    if (name === 'Idempotency-Key') idempotency_key = value;
    else if (!NOT_IN_FRAMES.has(name)) rest[name] = value;
  }
  return { idempotency_key, headers: Object.keys(rest).length ? rest : undefined };
}
