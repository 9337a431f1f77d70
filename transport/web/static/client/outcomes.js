/** @typedef {import('./errors.js').UsherError} UsherError */

/** It is in each of Usher's responses to a write over HTTP, so it tells them from a proxy's. */
const CLUSTER_HEADER = 'Usher-Cluster';

/** Every response that servers of version 19 give to a write has one of these fields. Those servers do not send CLUSTER_HEADER. */
const OWN_FIELDS = /^((booking|chart|erasure|event|hold|holder|room|venue)_id|(event|seat)_ids|challenge|changed|items|messages|refund|revision|url|venues|waitlisted|withdrawn)$/;

/** The writes that ignore an idempotency key, and have an effect each time. */
const NOT_REPEATABLE = /^\/v1\/(keys|sessions)$/;

/** The idempotency keys of the writes whose outcome is unknown. A user's next try is a new call with the same key. @type {Set<string>} */
const keysInDoubt = new Set();

/** Reports whether a 2xx response to a write comes from Usher. A proxy may respond so with a page or a receipt of its own. @param {Response} response */
export async function isUshersSuccess(response) {
  if (response.headers.has(CLUSTER_HEADER)) return true;
  if (response.redirected) return false; // it may have become a read
  const text = await response.clone().text();
  if (/^(\{\}\s*)?$/.test(text)) return response.headers.has('X-Request-Id') && (response.status === 202 || response.status === 204);
  try {
    return Object.keys(JSON.parse(text)).some((name) => OWN_FIELDS.test(name));
  } catch {
    return false;
  }
}

/** What is known of the attempts at one write. */
export class Doubt {
  /** Whether an attempt of this call may have been executed, or may still be. */
  lost = false;
  #path;
  #key;

  /** @param {string} path @param {string} key */
  constructor(path, key) {
    this.#path = path.split('?')[0];
    this.#key = key;
  }

  /** Whether another attempt cannot execute the write a second time. */
  get maySendAgain() {
    return !this.lost || !NOT_REPEATABLE.test(this.#path);
  }

  /** Turns the outcome of an attempt into that of all attempts with the key. @param {UsherError} error */
  account(error) {
    const isFinal = 'remembered' in error || error.code === 'payment_declined' || error.code === 'payment_failed';
    // These come before the server looks at the key, so they do not even settle an earlier call.
    const turnedAway = error.retryable || error.status === 401 || error.code === 'forbidden' || error.code === 'check_required';
    const isOpen = this.lost || (turnedAway && keysInDoubt.has(this.#key));
    if (isOpen && !isFinal && error.outcome === 'not_applied') error.outcome = 'unknown';
    this.lost = error.outcome !== 'not_applied';
    if (this.lost) keysInDoubt.add(this.#key);
    else this.end();
  }

  /** Notes that the outcome is known. */
  end() {
    keysInDoubt.delete(this.#key);
  }
}
