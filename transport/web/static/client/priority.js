/** @typedef {'normal'|'low'} Priority */

/** Tells the server which maps are not needed now, so that a crowded server spends its frames on buyers who are choosing seats. */
export class Priorities {
  /** The events that the application has given a low priority. @type {Set<string>} */
  #low = new Set();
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
    this.#send({ id: this.#nextId(), priority: { event_id: eventId, level: this.of(eventId) } });
  }
}
