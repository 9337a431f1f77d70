/**
 * The server's time, estimated from its answers. It advances with the monotonic clock, so a countdown does not jump when the
 * device's clock is set.
 */
export class ServerClock {
  /** @param {() => number} [monotonic] milliseconds */
  constructor(monotonic = () => performance.now()) {
    this.monotonic = monotonic;
    this.offset = Date.now() - monotonic();
  }

  /** @param {string|undefined} serverTime when the answer was made, RFC 3339. It is taken as the present, so the time left is too long by at most one network delay */
  sync(serverTime) {
    const at = Date.parse(serverTime ?? '');
    if (Number.isFinite(at)) this.offset = at - this.monotonic();
  }

  now() {
    return this.monotonic() + this.offset;
  }

  /** @param {string} expiresAt @returns {number} milliseconds, never negative */
  left(expiresAt) {
    return Math.max(0, Date.parse(expiresAt) - this.now());
  }
}

/** @param {number} ms @returns {string} m:ss, rounded up so that 0:00 means over */
export function minutes(ms) {
  const s = Math.ceil(ms / 1000);
  return `${Math.floor(s / 60)}:${String(s % 60).padStart(2, '0')}`;
}

/**
 * Writes a length of time in words: below 90 seconds in seconds, else in minutes. Rounds down.
 *
 * @param {number} ms @returns {string} e.g. `24 seconds`, `one minute`, `8 minutes`
 */
export function timeWords(ms) {
  const s = Math.floor(ms / 1000);
  const [n, word] = s < 90 ? [s, 'second'] : [Math.floor((s + 1) / 60), 'minute']; // +1: a hold of 8 minutes has a little less left when its answer arrives
  return n === 1 ? `one ${word}` : `${n} ${word}s`;
}
