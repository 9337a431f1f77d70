import { pollDelay } from '../client/backoff.js';
import { UsherError } from '../client/errors.js';
import { later } from '../elements/dom.js';

/**
 * @typedef {{holds: import('../usher.js').Hold, bookings: import('../usher.js').Booking, entries: import('../usher.js').WaitlistEntry}} Items
 * @typedef {keyof Items} Kind
 */

/** For each kind: the field that identifies an item, the client's methods for one and for the list, and the field that orders them. */
const KINDS = {
  holds: { id: 'hold_id', one: 'reservation', all: 'holds', since: 'held_at' },
  bookings: { id: 'booking_id', one: 'booking', all: 'bookings', since: 'booked_at' },
  entries: { id: 'entry_id', one: 'waitlistEntry', all: 'waitlistEntries', since: 'joined_at' },
};
const MAX_LISTED = 1000;
const ALL = /** @type {Kind[]} */ (Object.keys(KINDS));

/** How long the first message is waited for before the lists are read, and the delay before a failed read is retried, in milliseconds. */
const READ_DELAY_MS = 3000;
/** The polling interval without a subscription, in milliseconds. */
const POLL_EVERY = 45_000;
/** Up to so many changed items of a kind are read one by one. A list makes the server scan the event. */
const MAX_READS_BY_ID = 5;

/** Returns the storage key of a flag that is set while the buyer has any item, so that the items are fetched even in a crowd. @param {import('../usher.js').EventInfo} event */
export const hintKey = (event) => `usher.has.${event.event_id}`;

/**
 * One buyer's holds, bookings and waiting list entry at one event, mirrored from the server. The websocket reports each item's
 * revision, and only changed items are fetched, so a buyer who has nothing makes no request. Without a websocket, the lists are
 * polled for a buyer who has something. Buyers in a crowded waiting room fetch them only if they are known to have something.
 *
 * An item stays the same object until it changes. Only a read removes one, because a message may come from a node that is behind.
 */
export class Mine {
  /** The running holds. @type {Items["holds"][]} */
  holds = [];
  /** Oldest first, including cancelled ones. @type {Items["bookings"][]} */
  bookings = [];
  /** The newest entry of the waiting list, in any status. @type {Items["entries"][]} */
  entries = [];
  /** Whether the items have been loaded at least once. */
  known = false;
  /** Whether nothing is read, because the buyer is in the crowd of a waiting room. `refresh()` reads anyway. */
  paused = false;
  /** Why the last read failed. @type {UsherError|null} */
  error = null;

  /** The last message, while the subscription stands. @type {import('../client/live.js').HolderNews|null} */
  #lastMessage = null;
  /** By id: the revision that an item was read for. @type {Map<string, string>} */
  #revisions = new Map();
  #listsDue = false;
  #due = false;
  /** Counts the calls of note(). A read that began before one may be older than it. */
  #notes = 0;
  /** @type {Promise<void>|null} */
  #reading = null;
  #retry;

  /**
   * @param {object} o
   * @param {import('../usher.js').Usher} o.usher
   * @param {import('../client/live.js').Live} o.live
   * @param {import('../usher.js').EventInfo} o.event
   * @param {string} o.holderId
   * @param {import('../guests/guest.js').Guest} [o.guest]
   * @param {Storage} o.store
   * @param {AbortSignal} [o.signal]
   * @param {() => void} o.onChange
   */
  constructor(o) {
    this.o = o;
    this.hint = hintKey(o.event);
  }

  /** Begins to follow the server. @param {() => boolean} mayRead  false once the token has ended */
  follow(mayRead) {
    const { live, event, holderId, store, signal, onChange } = this.o;
    const inCrowd = () => live.state === 'idle';
    const poll = () => {
      if (this.#lastMessage || !mayRead() || globalThis.document?.visibilityState === 'hidden') return;
      const waits = this.entries.some((e) => e.status === 'waiting');
      if (inCrowd() ? waits || (!this.known && store.getItem(this.hint)) : !this.known || this.#hasAny) this.refresh();
      else if (!this.known && !this.paused && !this.#reading) {
        this.paused = true;
        onChange();
      }
    };
    let timer;
    const pollIn = (ms) => {
      clearTimeout(timer);
      timer = later(() => {
        poll();
        pollIn(POLL_EVERY);
      }, pollDelay(ms), signal);
    };
    live.onState((state) => {
      if (state === 'live') return;
      if (this.#lastMessage) pollIn(POLL_EVERY); // a server's clients lose it together, and most are back by then
      else if (state === 'connecting' && this.paused) pollIn(READ_DELAY_MS);
      this.#lastMessage = null;
    });
    live.watchHolder(event.event_id, holderId, (news) => {
      this.#lastMessage = news;
      this.#sync();
    }, () => {
      this.#lastMessage = null;
      poll();
    });
    pollIn(READ_DELAY_MS);
    globalThis.document?.addEventListener('visibilitychange', poll, { signal });
  }

  /** Reads everything again. It does not reject: see `error`. */
  refresh() {
    this.#listsDue = true;
    return this.#sync();
  }

  /** Shows the response to a write at once. @template {Kind} K @param {K} kind @param {Items[K]} item */
  note(kind, item) {
    this.#notes++;
    this.#put(kind, [...this.#without(kind, [item[KINDS[kind].id]]), item]);
    this.#remember(this.#hasAny);
    this.o.onChange();
  }

  get #hasAny() {
    return this.holds.length + this.bookings.length + this.entries.length > 0;
  }

  /** @param {boolean} has */
  #remember(has) {
    try {
      if (has) this.o.store.setItem(this.hint, '1');
      else this.o.store.removeItem(this.hint);
    } catch {
      // Storage is full: in a crowd, the buyer has to ask for their tickets.
    }
  }

  /** Reads what is due, one read at a time. */
  #sync() {
    this.#due = true;
    return (this.#reading ??= this.#readWhileDue());
  }

  async #readWhileDue() {
    const { signal, onChange } = this.o;
    await null; // #reading must be set first
    try {
      while (this.#due && !signal?.aborted) {
        const before = this.#shown();
        await this.#read();
        if (!signal?.aborted && this.#shown().some((now, i) => now !== before[i])) onChange();
      }
    } finally {
      this.#reading = null;
    }
  }

  #shown() {
    return [this.holds, this.bookings, this.entries, this.known, this.paused, this.error];
  }

  async #read() {
    const { signal } = this.o;
    const [news, lists, notes] = [this.#lastMessage, this.#listsDue, this.#notes];
    this.#due = this.#listsDue = false;
    clearTimeout(this.#retry);
    try {
      const found = await Promise.all(ALL.map((kind) => this.#fetch(kind, news, lists)));
      if (notes !== this.#notes) return void (lists ? this.refresh() : this.#sync());
      for (const [i, kind] of ALL.entries()) this.#put(kind, found[i]);
      if (news) this.#revisions = new Map(ALL.flatMap((kind) => Object.entries(news[kind])));
      if (news || lists) Object.assign(this, { known: true, paused: false, error: null });
      if (this.known) this.#remember(this.#hasAny);
    } catch (error) {
      if (signal?.aborted) return;
      if (!(error instanceof UsherError)) throw error;
      this.error = error;
      if (error.retryable) this.#retry = later(() => (this.#lastMessage && !lists ? this.#sync() : this.refresh()), pollDelay(READ_DELAY_MS, error), signal);
    }
  }

  /** Returns the items of a kind as they are now. @param {Kind} kind @param {import('../client/live.js').HolderNews|null} news @param {boolean} list @returns {Promise<any[]>} */
  async #fetch(kind, news, list) {
    const { usher, event, holderId, signal } = this.o;
    if (kind === 'entries' && this.o.guest?.renewal) return []; // its token does not open the waiting list
    const { id, one, all } = KINDS[kind];
    /** @type {Map<string, unknown>} */
    const have = new Map();
    for (const item of this[kind]) have.set(item[id], item);
    const told = news?.[kind] ?? {};
    const gone = news && !(news.truncated && kind === 'bookings') ? [...have.keys()].filter((key) => !told[key]) : [];
    const changed = [...Object.keys(told).filter((key) => told[key] !== this.#revisions.get(key)), ...gone];
    // Read changes from the leader, since another node may lag behind the message. The first read must work without a leader, so that
    // tickets can be shown at the door.
    const o = { signal, holderId, consistency: this.known && changed.length > 0 ? 'leader' : undefined };
    if (list || changed.length > MAX_READS_BY_ID) {
      const query = { event_id: event.event_id, holder_id: holderId, ...(kind !== 'entries' && { limit: MAX_LISTED }) };
      const items = [];
      let after;
      do { // A page of large items is short.
        const page = await usher[all]({ ...query, ...(after && { after }) }, o).catch(nullIfUnknown);
        items.push(...page?.items ?? []);
        after = page?.next;
      } while (after && items.length < MAX_LISTED);
      const same = (item) => !changed.includes(item[id]) && JSON.stringify(have.get(item[id])) === JSON.stringify(item);
      return items.map((item) => (same(item) ? have.get(item[id]) : item));
    }
    const read = await Promise.all(changed.map((key) => usher[one](key, o).catch(nullIfUnknown)));
    return [...this.#without(kind, changed), ...read.filter(Boolean)];
  }

  /** @param {Kind} kind @param {string[]} ids @returns {any[]} */
  #without(kind, ids) {
    return this[kind].filter((item) => !ids.includes(item[KINDS[kind].id]));
  }

  /** @param {Kind} kind @param {any[]} items */
  #put(kind, items) {
    const { since } = KINDS[kind];
    const sorted = items.filter((item) => kind !== 'holds' || item.status === 'held' || item.status === 'paying').sort((a, b) => Date.parse(a[since]) - Date.parse(b[since]));
    const now = kind === 'entries' ? sorted.slice(-1) : sorted;
    if (now.length !== this[kind].length || now.some((item, i) => item !== this[kind][i])) Object.assign(this, { [kind]: now });
  }
}

/** Turns a 404 into null: the item was erased or forgotten, or an application's own engine lacks the list. @param {UsherError} error */
function nullIfUnknown(error) {
  if (error.status === 404) return null;
  throw error;
}
