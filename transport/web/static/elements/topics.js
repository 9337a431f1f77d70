/** Tells views what has changed. */
export class Topics {
  /** @type {Map<string, Set<Function>>} */
  #listeners = new Map();

  /** @param {string} topic @param {Function} fn @param {AbortSignal} signal  ends the listening */
  on(topic, fn, signal) {
    const listeners = this.#listeners.get(topic) ?? new Set();
    this.#listeners.set(topic, listeners.add(fn));
    signal.addEventListener('abort', () => listeners.delete(fn));
  }

  /** Calls the listeners of a topic. @param {string} topic @param {unknown[]} values */
  tell(topic, ...values) {
    for (const fn of this.#listeners.get(topic) ?? []) fn(...values);
  }
}
