/**
 * Returns a random wait between zero and a limit that doubles with each attempt ("full jitter"). Without it all pages would
 * reconnect at the same moment after an outage.
 *
 * @param {number} attempt  0 for the first wait
 * @param {{base?: number, cap?: number, random?: () => number}} [o]  milliseconds
 * @returns {number} milliseconds
 */
export function jitter(attempt, { base = 250, cap = 8000, random = Math.random } = {}) {
  return random() * Math.min(cap, base * 2 ** Math.min(attempt, 30));
}

/**
 * Returns the wait before the next poll: two thirds to all of the interval, so that pages drift apart, or longer after a Retry-After.
 *
 * @param {number} every  milliseconds @param {{retryAfter?: number}|null} [error]  of the last poll
 */
export function pollDelay(every, error) {
  return Math.max((every * 2) / 3, error?.retryAfter ?? 0) + (Math.random() * every) / 3;
}

/** @param {number} ms @param {AbortSignal} [signal] aborting it rejects with its reason */
export function sleep(ms, signal) {
  return /** @type {Promise<void>} */ (new Promise((resolve, reject) => {
    if (signal?.aborted) return reject(signal.reason);
    const stop = () => {
      clearTimeout(timer);
      reject(signal?.reason);
    };
    const timer = setTimeout(() => {
      signal?.removeEventListener('abort', stop);
      resolve();
    }, ms);
    signal?.addEventListener('abort', stop, { once: true });
  }));
}

/**
 * Returns a new random key (a version 4 UUID), for the option `idempotencyKey`. Store it before you send a write that must not happen
 * twice even if the page is reloaded: a retry with the same key is not executed again.
 *
 * `crypto.randomUUID` exists only in secure contexts. A demo at `http://192.168.…` is not
 * one, so the same 122 random bits are formatted here.
 *
 * @returns {string}
 */
export function newKey() {
  if (typeof crypto.randomUUID === 'function') return crypto.randomUUID();
  const b = crypto.getRandomValues(new Uint8Array(16));
  b[6] = (b[6] & 0x0f) | 0x40;
  b[8] = (b[8] & 0x3f) | 0x80;
  const h = Array.from(b, (v) => v.toString(16).padStart(2, '0')).join('');
  return `${h.slice(0, 8)}-${h.slice(8, 12)}-${h.slice(12, 16)}-${h.slice(16, 20)}-${h.slice(20)}`;
}
