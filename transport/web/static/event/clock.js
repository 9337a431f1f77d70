/**
 * The server's time, estimated from its responses. It advances with the monotonic clock, so a countdown does not jump when the device's
 * clock is set.
 */
export class ServerClock {
  /** @param {() => number} [monotonic] milliseconds */
  constructor(monotonic = () => performance.now()) {
    this.monotonic = monotonic;
    this.offset = Date.now() - monotonic();
  }

  /** @param {string|undefined} serverTime when the response was created, RFC 3339. It is taken as the present, so the time left is too long by at most one network delay */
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
