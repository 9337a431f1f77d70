import { newKey } from '../client/backoff.js';
import { entries } from '../client/kept.js';

/**
 * @typedef {"anonymous"|"confirmed"} Kind
 * @typedef {{refresh_token: string, holder_id: string, email?: string}} KeptGuest  `email` is the confirmed address
 */

/** Guests for which the storage had no room, by key. They last as long as the page. @type {Map<string, KeptGuest>} */
const unstored = new Map();
/** The browser sends `storage` only to other tabs. This tells the elements of the page's other events. */
const thisTab = new EventTarget();

/**
 * The guests that this browser is at one venue of one server. It keeps one of each kind, so that confirming an address for one event
 * does not lose the tickets of another.
 */
export class KeptGuests {
  /** @param {Storage} store @param {string} base @param {string} venueId */
  constructor(store, base, venueId) {
    this.store = store;
    this.prefix = `usher.guest.${base} ${venueId} `;
    this.lastSignOut = store.getItem(`${this.prefix}out`);
  }

  /** Whether any tab has called forget() since this object was made. A tab that a link has opened has no stored guest to miss. */
  get forgotten() {
    return this.store.getItem(`${this.prefix}out`) !== this.lastSignOut;
  }

  /** @param {Kind} kind @returns {KeptGuest|undefined} */
  get(kind) {
    const guest = unstored.get(this.prefix + kind) ?? entries(this.store, this.prefix + kind)[0]?.[1];
    return typeof guest?.refresh_token === 'string' && typeof guest.holder_id === 'string' ? guest : undefined;
  }

  /** @param {Kind} kind @param {KeptGuest|null} guest  null forgets it */
  set(kind, guest) {
    const key = this.prefix + kind;
    unstored.delete(key);
    try {
      if (guest) this.store.setItem(key, JSON.stringify(guest));
      else this.store.removeItem(key);
    } catch {
      if (guest) unstored.set(key, guest);
    }
    thisTab.dispatchEvent(new Event('change'));
  }

  /** Forgets the guests of the venue, in all tabs. */
  forget() {
    this.set('anonymous', null);
    this.set('confirmed', null);
    try {
      this.store.setItem(`${this.prefix}out`, newKey());
    } catch {
      // Storage is full, so no tab can save tickets either.
    }
  }

  /** @param {() => void} onChange  called when any tab may have changed a guest, or the last buyer at an event @param {AbortSignal} signal */
  watch(onChange, signal) {
    thisTab.addEventListener('change', onChange, { signal });
    globalThis.addEventListener?.('storage', onChange, { signal });
  }
}
