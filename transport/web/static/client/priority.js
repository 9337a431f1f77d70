/** @typedef {'normal'|'low'} Priority */

/** Tells the server which maps are not needed now, so that a crowded server spends its frames on buyers who are choosing seats. */
export class Priorities {
  /** The events that the application has given a low priority. @type {Set<string>} */
  #low = new Set();
  /** The id of all priority frames; 0 before the first. */
  #id = 0;
  /** An older server rejects these frames, and closes a websocket that keeps sending them. @type {'unknown'|'asked'|'yes'|'no'} */
  #supported = 'unknown';
  /** The events whose frames wait for the response to the first. @type {Set<string>} */
  #waiting = new Set();
  #send;
  #nextId;

  /** @param {(frame: object) => void} send @param {() => number} nextId */
  constructor(send, nextId) {
    this.#send = send;
    this.#nextId = nextId;
  }

  /** @param {string} eventId @returns {Priority} */
  of(eventId) {
    return this.#low.has(eventId) || globalThis.document?.visibilityState === 'hidden' ? 'low' : 'normal';
  }

  /** @param {string} eventId @param {Priority} level @returns {boolean} whether the server must be told */
  set(eventId, level) {
    const before = this.of(eventId);
    if (level === 'low') this.#low.add(eventId);
    else this.#low.delete(eventId);
    return this.of(eventId) !== before;
  }

  /** Sends an event's priority, which also brings its map up to date. @param {string} eventId */
  send(eventId) {
    if (this.#supported === 'no') return;
    if (this.#supported === 'asked') return void this.#waiting.add(eventId);
    if (this.#supported === 'unknown') this.#supported = 'asked';
    this.#send({ id: (this.#id ||= this.#nextId()), priority: { event_id: eventId, level: this.of(eventId) } });
  }

  /** Starts over for a new connection. */
  opened() {
    this.#supported = 'unknown';
    this.#waiting.clear();
  }

  /** @param {{id?: number, ok?: boolean}} message @returns {boolean} whether it is the response to a priority frame */
  take({ id, ok }) {
    if (!id || id !== this.#id) return false;
    this.#supported = ok ? 'yes' : 'no';
    for (const eventId of this.#waiting) this.send(eventId);
    this.#waiting.clear();
    return true;
  }
}
