import { entries } from '../client/kept.js';
import { digest } from '../elements/buyer.js';
import { namesOf } from '../tickets/card.js';
import { isSeason } from '../tickets/wallet.js';

/**
 * All that is needed to show one booking's tickets for one event.
 *
 * @typedef {object} Copy
 * @property {import('../usher.js').Booking} booking  without the buyer's address and payments
 * @property {import('../usher.js').EventInfo} event
 * @property {import('../usher.js').Venue} [venue]
 * @property {Record<string, import('../tickets/codes.js').Code>} codes  by ticket_id
 * @property {Record<string, ReturnType<typeof namesOf>>} names  by ticket_id: what the chart calls its seat
 * @property {string} [link]   of the order, if it was opened by one
 * @property {{event_id: string, starts_at: string}[]} [nights]  of a season, which has one copy for all of them
 * @property {string} [buyer]  the digest of the holder
 * @property {number} at  when it was saved, unix milliseconds
 */

/** A copy is deleted this long after its event has begun and its sale has ended, milliseconds. An event without a time begins at midnight. */
const KEEP_MS = 48 * 3_600_000;

const pick = (from, names) => Object.fromEntries(names.split(' ').map((name) => [name, from[name]]));

/** @param {Copy} copy */
const isCurrent = ({ event, booking, codes, nights }) => booking?.tickets && codes && [event?.starts_at, event?.offsale_at, nights?.at(-1)?.starts_at].some((time) => Date.parse(time) + KEEP_MS > Date.now());

/** Reports whether a copy has tickets for an event. @param {Copy} copy @param {string} eventId */
export const covers = ({ event, nights = [] }, eventId) => [event, ...nights].some((night) => night.event_id === eventId);

/** The tickets that this browser has saved for use without a connection. */
export class Copies {
  /** @param {Storage} store @param {string} base @param {(any: boolean) => void} [onChange]  is told whether any copy is left */
  constructor(store, base, onChange = () => {}) {
    this.store = store;
    this.prefix = `usher.copy.${base} `;
    this.changed = () => onChange(this.list().length > 0);
    this.remove((copy) => !isCurrent(copy));
  }

  /** @param {(copy: Copy) => unknown} [wanted] @returns {Copy[]} the earliest event first */
  list(wanted = () => true) {
    return entries(this.store, this.prefix).map(([, copy]) => copy).filter(wanted).sort((a, b) => Date.parse(a.event.starts_at) - Date.parse(b.event.starts_at));
  }

  /** @param {(copy: Copy) => unknown} unwanted */
  remove(unwanted) {
    const found = entries(this.store, this.prefix).filter(([, copy]) => unwanted(copy));
    for (const [key] of found) this.store.removeItem(key);
    if (found.length > 0) this.changed();
  }

  /** Removes the copies of a holder's bookings that the server no longer lists, as after an erasure. @param {import('../tickets/wallet.js').Wallet} wallet  has all of them */
  removeMissing({ bookings, visit: { event, holderId } }) {
    this.remove((copy) => copy.event.event_id === event.event_id && copy.buyer === digest(holderId) && !bookings.some((b) => b.booking_id === copy.booking.booking_id));
  }

  /** Replaces the copies of a wallet's bookings. It starts loading their codes, so call it again at each change. @param {import('../tickets/wallet.js').Wallet} wallet @param {string} [link] */
  save(wallet, link) {
    const { visit, visit: { event } } = wallet;
    for (const booking of wallet.bookings) {
      // The digest hides the copy from forgetOtherBuyer: tickets must outlast a rotation of the guests' secret.
      const key = `${this.prefix}${booking.booking_id} ${digest(event.event_id)} `;
      const nights = wallet.seasons?.datesOf(booking);
      if (isSeason(booking) && !nights) continue; // the old copy stays until the season is loaded
      const old = entries(this.store, `${this.prefix}${booking.booking_id} `).filter(([name, copy]) => name === key || nights || copy.nights);
      const before = old[0]?.[1];
      const tickets = wallet.cardsOf(booking).filter(wallet.admits);
      const byTicket = (value) => Object.fromEntries(tickets.map((t) => [t.ticket_id, value(t, t.ticket_id)]));
      const copy = /** @type {Copy} */ ({
        booking: { ...pick(booking, 'booking_id code status buyer_name'), tickets },
        event: pick(event, 'event_id venue_id name event_date show_time space starts_at offsale_at status ticket_type_info'),
        venue: visit.venue ?? before?.venue,
        codes: byTicket((_, id) => (typeof wallet.codes.of(id) === 'string' ? before?.codes[id] : wallet.codes.of(id))),
        names: byTicket((t, id) => (visit.chart ? { ...namesOf(visit, t), i: -1 } : before?.names[id])),
        nights,
        link: link ?? before?.link,
        buyer: digest(visit.holderId),
        at: Date.now(),
      });
      for (const [name] of old) this.store.removeItem(name);
      try {
        if (tickets.length > 0 && isCurrent(copy)) this.store.setItem(key, JSON.stringify(copy));
      } catch {
        // Storage is full: these tickets need a connection.
      }
      this.changed();
    }
  }
}
