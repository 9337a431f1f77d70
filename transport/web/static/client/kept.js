import { UsherError } from './errors.js';
import { OPEN, stageOf } from './stage.js';

/** For how long after a hold's end the server still reports its outcome, milliseconds. */
const OUTCOME_RETENTION_MS = 24 * 3_600_000;

const PREFIX = 'usher.hold.';

/**
 * What the browser stores of a hold: enough to extend, book or release it, and nothing about the buyer.
 *
 * @typedef {object} KeptHold
 * @property {string} hold_id
 * @property {number} [fencing_token]
 * @property {Record<string, number>} [fencing_tokens]  instead, if the hold covers several events
 * @property {number} until  when this entry can be deleted, unix milliseconds of this device's clock
 */

/**
 * A buyer's holds at one event, stored in the browser. All tabs share them, and they survive a closed tab:
 *
 *     const kept = new KeptHolds({ usher, eventId, onChange: showBasket });
 *     kept.add(await usher.reserve({ event_id: eventId, seat_ids, holder_id }));
 *     const hold = await kept.find(); // from any tab; null once it is booked, released or expired
 *
 * Each hold is an entry of its own, so two tabs never overwrite each other's holds.
 */
export class KeptHolds {
  /**
   * @param {object} o
   * @param {Pick<import('../usher.js').Usher, "base"|"reservation">} o.usher
   * @param {string} o.eventId
   * @param {Store} [o.store]         default: the browser's localStorage
   * @param {() => void} [o.onChange]   called when another tab has added or removed a hold
   */
  constructor({ usher, eventId, store = browserStorage('localStorage'), onChange = () => {} }) {
    /** @internal */
    this.usher = usher;
    /** @internal */
    this.store = store;
    /** @internal */
    this.prefix = `${PREFIX}${usher.base ? `${usher.base}/` : ''}${eventId}/`;
    /** @internal @param {StorageEvent} e */
    this.onStorage = (e) => {
      if (e.key === null || e.key.includes(this.prefix)) onChange(); // the store may add a prefix
    };
    globalThis.addEventListener?.('storage', this.onStorage);
    this.#dropOld();
  }

  /** Remembers a hold, in all tabs. @param {import('../usher.js').Hold} hold  as `reserve` or `extend` returned it */
  add(hold) {
    const left = Date.parse(hold.expires_at ?? '') - Date.parse(hold.server_time);
    const tokens = hold.items ? { fencing_tokens: Object.fromEntries(hold.items.map((i) => [i.event_id, i.fencing_token])) } : { fencing_token: hold.fencing_token };
    const kept = { hold_id: hold.hold_id, ...tokens, until: Date.now() + (Number.isFinite(left) ? left : 0) + OUTCOME_RETENTION_MS };
    try {
      this.store.setItem(this.prefix + hold.hold_id, JSON.stringify(kept));
    } catch {
      // Storage is full or forbidden: only this tab knows the hold.
    }
  }

  /** Forgets a hold in all tabs. @param {string} holdId */
  remove(holdId) {
    try {
      this.store.removeItem(this.prefix + holdId);
    } catch {
      // Storage is forbidden: nothing was stored.
    }
  }

  /** Returns what is stored. @returns {KeptHold[]} the hold that lasts longest first */
  list() {
    return entries(this.store, this.prefix).map(([, kept]) => kept).sort((a, b) => b.until - a.until);
  }

  /**
   * Returns the stored hold that lasts longest and is not over, as the server describes it, with its fencing token; null if there is
   * none. Deletes the entries of holds that are booked, released or expired.
   *
   * @returns {Promise<(KeptHold & import('../usher.js').Hold)|null>}
   */
  async find() {
    for (const kept of this.list()) {
      try {
        const hold = await currentHold(this.usher, kept.hold_id);
        if (OPEN.has(stageOf(hold)) && hold.hold_id !== kept.hold_id) {
          this.add(hold);
          this.remove(kept.hold_id);
        }
        if (OPEN.has(stageOf(hold))) return { ...kept, ...hold };
      } catch (error) {
        if (!(error instanceof UsherError) || error.status !== 404) throw error;
      }
      this.remove(kept.hold_id);
    }
    return null;
  }

  /** Stops listening to other tabs. The stored holds stay. */
  close() {
    globalThis.removeEventListener?.('storage', this.onStorage);
  }

  /** Deletes the old entries of all events: a buyer may never open their pages again. */
  #dropOld() {
    for (const [key, kept] of entries(this.store, PREFIX)) if (!(kept.until > Date.now())) this.store.removeItem(key);
  }
}

/**
 * Returns a hold or, if it was changed, the one that has its place now.
 *
 * @param {Pick<import('../usher.js').Usher, "reservation">} usher @param {string} holdId @returns {Promise<import('../usher.js').Hold>}
 */
export async function currentHold(usher, holdId) {
  const hold = await usher.reservation(holdId);
  return hold.replaced_by ? currentHold(usher, hold.replaced_by) : hold;
}

/**
 * Returns the entries whose keys begin with the prefix and whose values are JSON objects.
 *
 * @param {Store} store @param {string} prefix @returns {[string, any][]}
 */
export function entries(store, prefix) {
  /** @type {[string, any][]} */
  const found = [];
  try {
    for (let i = 0; i < store.length; i++) {
      const key = store.key(i);
      if (key?.startsWith(prefix)) found.push([key, parsed(store.getItem(key))]);
    }
  } catch {
    return []; // storage is forbidden
  }
  return found.filter(([, value]) => value !== null);
}

/** @param {string|null} text */
function parsed(text) {
  try {
    const value = JSON.parse(text ?? 'null');
    return value && typeof value === 'object' ? value : null;
  } catch {
    return null;
  }
}

/**
 * Returns the browser's storage, or a replacement in memory that lasts as long as the page. Private windows and browsers that forbid
 * cookies may have no storage, and then even reading the property throws.
 *
 * @param {"localStorage"|"sessionStorage"} name @returns {Store}
 */
export function browserStorage(name) {
  try {
    const storage = globalThis[name];
    if (storage) {
      storage.getItem('usher');
      return storage;
    }
  } catch {
    // no storage: use the replacement
  }
  return memoryStorage();
}

/** Returns an empty storage that lasts as long as the page. @returns {Store} */
export function memoryStorage() {
  /** @type {Map<string, string>} */
  const all = new Map();
  return {
    get length() {
      return all.size;
    },
    key: (i) => [...all.keys()][i] ?? null,
    getItem: (key) => all.get(key) ?? null,
    setItem: (key, value) => void all.set(key, String(value)),
    removeItem: (key) => void all.delete(key),
    clear: () => all.clear(),
  };
}

/**
 * The browser's `Storage`, written so that Node projects, which lack that type, can be type-checked too.
 *
 * @typedef {typeof globalThis extends {localStorage: infer S} ? S : unknown} Store
 */
