import { pollDelay } from '../client/backoff.js';
import { UsherError } from '../client/errors.js';
import { later } from '../elements/dom.js';

/** @typedef {{holds: import('../usher.js').Hold, bookings: import('../usher.js').Booking, entries: import('../usher.js').WaitlistEntry}} Items */

/** The field that identifies an item of each kind. @type {Record<string, string>} */
const ID = { holds: 'hold_id', bookings: 'booking_id', entries: 'entry_id' };
/** The delay before a failed read is retried, in milliseconds. */
const AGAIN = 3000;

/** What one buyer has at one event, as the server has it. An item keeps its identity until it changes. */
export class Mine {
  /** The running holds. @type {Items["holds"][]} */
  holds = [];
  /** Oldest first, including cancelled ones. @type {Items["bookings"][]} */
  bookings = [];
  /** The newest entry of the waiting list, in any status. @type {Items["entries"][]} */
  entries = [];
  /** Whether the server has been heard. */
  known = false;
  /** Whether nothing is read, because the buyer is in the crowd of a waiting room. `refresh()` reads anyway. */
  paused = false;
  /** Why the last read failed. @type {UsherError|null} */
  error = null;

  /**
   * @param {object} o
   * @param {import('../usher.js').Usher} o.usher
   * @param {import('../usher.js').EventInfo} o.event
   * @param {string} o.holderId
   * @param {AbortSignal} [o.signal]
   * @param {() => void} o.onChange
   */
  constructor(o) {
    this.o = o;
  }

  /** Reads everything again. It never rejects: see `error`. */
  async refresh() {
    const { usher, event, holderId, signal, onChange } = this.o;
    const query = { event_id: event.event_id, holder_id: holderId };
    try {
      const pages = await Promise.all([usher.holds(query, { signal }), usher.bookings({ ...query, limit: 1000 }, { signal }), usher.waitlistEntries(query, { signal })]);
      Object.assign(this, { holds: pages[0].items, bookings: pages[1].items, entries: pages[2].items, known: true, error: null });
    } catch (error) {
      if (signal?.aborted) return;
      if (!(error instanceof UsherError)) throw error;
      this.error = error;
      if (error.retryable) later(() => this.refresh(), pollDelay(AGAIN, error), signal);
    }
    onChange();
  }

  /** Shows the response to a write at once. @template {keyof Items} K @param {K} kind @param {Items[K]} item */
  note(kind, item) {
    const others = kind === 'entries' ? [] : this[kind].filter((each) => each[ID[kind]] !== item[ID[kind]]);
    Object.assign(this, { [kind]: [...others, item] });
    this.o.onChange();
  }
}
