/**
 * A booking's seats and places at this event, without those that were cancelled or given back.
 *
 * @typedef {{booking_id: string, seats: string[], areas: {area_id: string, quantity: number}[]}} Owned
 */

/** The buyer's bookings at this event: those that the server lists (`mine`), and the one just made, which it may not list yet. */
export class Bookings {
  /** @type {{of: unknown[], tickets: Owned[]}} */
  #cached = { of: [], tickets: [] };

  /** @param {import('../event/mine.js').Mine} mine @param {string} eventId */
  constructor(mine, eventId) {
    this.mine = mine;
    this.eventId = eventId;
    /**
     * The booking just made. Until it has been fetched, it may have only the fields known from its hold.
     *
     * @type {import('../usher.js').Booking|null}
     */
    this.last = null;
    /** Whether the server has listed `last`. */
    this.listed = false;
  }

  /** The seats and places of each booking. Cached, because the map reads them whenever a seat changes. @returns {Owned[]} */
  get tickets() {
    const { last, mine: { bookings } } = this;
    if (this.#cached.of[0] !== bookings || this.#cached.of[1] !== last) {
      const all = last && !this.#find(last.booking_id) ? [...bookings, last] : bookings;
      this.#cached = { of: [bookings, last], tickets: all.map((b) => this.#owned(b)).filter(Boolean) };
    }
    return this.#cached.tickets;
  }

  /** Records the booking that the buyer has just made. @param {import('../usher.js').Booking} booking */
  add(booking) {
    Object.assign(this, { last: booking, listed: false });
    if (booking.status) this.mine.note('bookings', booking);
  }

  /** Stores a booking as the server has returned it. @param {import('../usher.js').Booking} booking */
  update(booking) {
    this.mine.note('bookings', booking);
  }

  /** Brings `last` up to date. It becomes null when it has no tickets any more, or was erased. */
  sync() {
    const now = this.last && this.#find(this.last.booking_id);
    if (now) Object.assign(this, { last: this.#owned(now) && now, listed: true });
    else if (this.listed) this.last = null;
  }

  /** @param {string} id */
  #find(id) {
    return this.mine.bookings.find((b) => b.booking_id === id);
  }

  /** @param {import('../usher.js').Booking} booking @returns {Owned|null} */
  #owned(booking) {
    const { seat_ids, areas } = booking.items?.find((item) => item.event_id === this.eventId) ?? booking;
    const owned = { booking_id: booking.booking_id, seats: seat_ids ?? [], areas: areas ?? [] };
    return booking.status !== 'cancelled' && owned.seats.length + owned.areas.length > 0 ? owned : null;
  }
}
