import { newKey } from '../client/backoff.js';
import { KeptHolds, entries } from '../client/kept.js';

/**
 * A write that may not have a response yet.
 *
 * @typedef {object} Pending
 * @property {"reserve"|"book"} kind
 * @property {any} body
 * @property {string} key  its idempotency key
 * @property {number} at   when it was first sent, unix milliseconds
 * @property {boolean} [replaced]  whether the buyer has made another choice since: then only the buyer retries it
 * @property {boolean} [keptForQuestion]  whether it stays stored despite its response: see Question
 */

/** Reservations and payments are deleted after this time: no hold lasts so long. Milliseconds. */
const MAX_AGE_MS = 24 * 3_600_000;

/** No request is retried after this time, so its tab deletes its personal fields. Milliseconds. */
const RETRY_WINDOW_MS = 3_600_000;

const PENDING_PREFIX = 'usher.pending.';

/**
 * What the browser stores for the buyer, so that a closed tab or a reload loses nothing: holds, and requests without a
 * response. All tabs share these; each tab knows which requests are its own. Each request is an entry of its own, so no tab overwrites
 * the key that another one needs for its retry.
 */
export class Memory {
  /**
   * @param {object} o
   * @param {import('../usher.js').Usher} o.usher
   * @param {import('../usher.js').EventInfo} o.event
   * @param {Storage} o.session  storage of this tab
   * @param {Storage} o.store    storage of all tabs, which outlasts them
   * @param {AbortSignal} [o.signal]    ends the listening to other tabs
   * @param {() => void} [o.onHolds]    called when another tab has taken or ended a hold
   */
  constructor({ usher, event, session, store, signal, onHolds = () => {} }) {
    this.event = event;
    this.session = session;
    this.store = store;
    /** @type {Map<string, Pending>} requests for which the storage had no room, by their keys */
    this.unstored = new Map();
    this.holds = new KeptHolds({ usher, eventId: event.event_id, store, onChange: onHolds });
    signal?.addEventListener('abort', () => this.holds.close());
    this.#dropOld();
  }

  /** @returns {Pending[]} the unanswered requests of all tabs, the newest first. Those older than a hold lasts are left out */
  get unanswered() {
    const stored = entries(this.store, this.#pendingKey('')).map(([, pending]) => this.#withPersonal(pending));
    return [...stored, ...this.unstored.values()].filter((p) => this.isRecent(p)).sort((a, b) => b.at - a.at);
  }

  /** Reports whether the request is younger than a hold lasts. @param {Pending} pending */
  isRecent({ at }) {
    return Date.now() - at < (this.event.hold_seconds ?? 480) * 1000;
  }

  /** Reports whether this tab made the request, perhaps before a reload. @param {Pending} pending */
  isOwn(pending) {
    return this.#read(this.session, this.#pendingKey(pending.key)) !== null;
  }

  /** Fills in the personal fields of a stored request, if this tab has them. @param {Pending} pending */
  #withPersonal(pending) {
    return { ...pending, body: { ...pending.body, ...this.#read(this.session, this.#pendingKey(pending.key)) } };
  }

  /**
   * Stores a request and its idempotency key before it is sent. The same request again keeps its key.
   *
   * @param {Pending["kind"]} kind
   * @param {object} fields
   * @param {object} [personal]  more fields, which must not outlast this tab, because no erasure reaches the browser. Other tabs read null
   * @returns {Pending}
   */
  record(kind, fields, personal = {}) {
    const { unanswered } = this;
    const body = { ...fields, ...personal };
    const text = JSON.stringify(body);
    const same = unanswered.find((p) => p.kind === kind && JSON.stringify(p.body) === text);
    const pending = { kind, body, key: same?.key ?? newKey(), at: same?.at ?? Date.now() };
    if (kind === 'reserve') for (const p of unanswered) if (p !== same && p.kind === kind && this.isOwn(p)) this.#keep({ ...p, replaced: true });
    this.#keep(pending, { ...fields, ...Object.fromEntries(Object.keys(personal).map((name) => [name, null])) });
    this.#write(this.session, this.#pendingKey(pending.key), personal);
    return pending;
  }

  /** @param {Pending} pending @param {object} [body]  what all tabs may read of it */
  #keep(pending, body = pending.body) {
    if (!this.#write(this.store, this.#pendingKey(pending.key), { ...pending, body })) this.unstored.set(pending.key, pending);
  }

  /** Deletes a request that has a response. @param {Pending} pending */
  deleteRequest({ key }) {
    this.unstored.delete(key);
    for (const storage of [this.store, this.session]) this.#write(storage, this.#pendingKey(key), null);
  }

  /** Deletes the old requests of all events: a buyer may never open their pages again. */
  #dropOld() {
    for (const [name, { at }] of entries(this.store, PENDING_PREFIX)) if (!(at > Date.now() - MAX_AGE_MS)) this.#write(this.store, name, null);
    for (const [name] of entries(this.session, PENDING_PREFIX)) if (!(this.#read(this.store, name)?.at > Date.now() - RETRY_WINDOW_MS)) this.#write(this.session, name, null);
  }

  /**
   * The lower bill that the buyer saw before the hold's price rose. It is stored until they accept the new price: see Rise.
   *
   * @returns {import('./bill.js').Bill|null}
   */
  get agreed() {
    return this.#read(this.store, this.#key('agreed'));
  }

  set agreed(bill) {
    this.#write(this.store, this.#key('agreed'), bill);
  }

  /** Returns a storage key. It has the event's creation time in it, because a new event of the same name (a demo's second run) must not retry old requests. @param {string} what */
  #key(what) {
    return ['usher', what, this.event.event_id, this.event.created_at].filter(Boolean).join('.');
  }

  /** @param {string} key of a request; '' gives what the storage keys of all requests begin with */
  #pendingKey(key) {
    return `${this.#key('pending')}/${key}`;
  }

  /** @param {Storage} storage @param {string} name @returns {any} */
  #read(storage, name) {
    try {
      return JSON.parse(storage.getItem(name) ?? 'null');
    } catch {
      return null; // not our JSON, or storage is forbidden: treated as nothing stored
    }
  }

  /** @param {Storage} storage @param {string} name @param {unknown} value null deletes the entry @returns {boolean} false if storage is full or forbidden: then nothing outlasts the page */
  #write(storage, name, value) {
    try {
      if (value === null) storage.removeItem(name);
      else storage.setItem(name, JSON.stringify(value));
      return true;
    } catch {
      return false;
    }
  }
}
