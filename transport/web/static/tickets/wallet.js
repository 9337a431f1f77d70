import { newKey, pollDelay } from '../client/backoff.js';
import { UsherError } from '../client/errors.js';
import { HELD } from '../client/packed.js';
import { later, throttled } from '../elements/dom.js';
import { loadSeason } from '../elements/lazy.js';
import { isOver } from '../event/sale.js';
import { Codes } from './codes.js';

/**
 * @typedef {import('../usher.js').Booking} Booking
 * @typedef {import('../usher.js').Ticket} Ticket
 * @typedef {import('../usher.js').Resale['items'][number]} Listed  a ticket that was given back
 * @typedef {"resale"|"cancel"} Way  to get rid of tickets
 * @typedef {Ticket & {heading?: string[], through?: string}} Card  what is shown as a ticket. With a `heading`, its title and dates, it is not bound to the visit's event. `through` is its booking's
 * @typedef {import('../usher.js').EventInfo} EventInfo
 */

/** The delay before a booking's resale status is read again after a failure, in milliseconds. */
const RETRY_MS = 3000;

/** Reports whether a booking is shown with all its nights: a package, a span, or one that was exchanged. @param {Booking} booking */
export const isSeason = (booking) => booking.status === 'booked' && Boolean(booking.package || booking.through || booking.items?.some((item) => item.status === 'exchanged'));

/** @type {WeakMap<object, Wallet>} by visit */
const wallets = new WeakMap();

/** Returns a visit's wallet, which all its views share. `visit.mine` must be open. @param {import('../elements/visit.js').Visit} visit */
export function walletOf(visit) {
  if (!wallets.has(visit)) wallets.set(visit, new Wallet(visit));
  return wallets.get(visit);
}

/**
 * A buyer's tickets for one event, and the calls that cancel them or list them for resale ("give back"). It draws nothing, and
 * reports changes on the visit's topic `tickets`.
 */
export class Wallet {
  /** Whether a write is in flight. */
  busy = false;
  /** The page's <usher-tickets>. @type {Set<HTMLElement>} */
  elements = new Set();
  /** The tickets that have replaced others while the page was open, by ticket_id. @type {Map<string, "moved"|"reissued">} */
  replaced = new Map();
  /** Loaded with the first booking that isSeason. @type {import('../season/season.js').SeasonTickets|undefined} */
  seasons;
  /** The cards of each booking when it was last seen. @type {Map<string, Card[]>} */
  #seen = new Map();
  /** By booking_id: what it has given back, and the version of the booking for which that was asked. @type {Map<string, {of: Booking, items: Listed[], read?: Promise<void>}>} */
  #resales = new Map();
  /** The idempotency keys of writes whose outcome is unknown, by their request. @type {Map<string, string>} */
  #keys = new Map();

  /** @param {import('../elements/visit.js').Visit} visit */
  constructor(visit) {
    this.visit = visit;
    this.changed = () => visit.signal.aborted || visit.tell('tickets');
    this.codes = new Codes(visit.usher, visit.signal, throttled(this.changed, 100));
    for (const topic of ['mine', 'event']) visit.on(topic, () => this.#follow(), visit.signal);
    visit.on('seats', (indexes) => this.bookings.some((booking) => this.listedOf(booking).some((item) => indexes.includes(visit.chart.indexOf(item.seat_id)))) && this.changed(), visit.signal);
    this.#follow();
  }

  get bookings() {
    return this.visit.mine.bookings;
  }

  /** Returns a booking's tickets for an event. @param {Booking} booking */
  ticketsOf({ status, tickets = [] }, event = this.visit.event) {
    return status === 'booked' ? tickets.filter((t) => t.event_id === event.event_id) : [];
  }

  /** Returns what is shown of a booking; undefined while that is being loaded. @param {Booking} booking @returns {Card[]|undefined} */
  cardsOf(booking) {
    return isSeason(booking) ? this.#seen.get(booking.booking_id) : this.ticketsOf(booking);
  }

  /** @param {Card} card */
  admits = (card) => Boolean(card.heading) || this.visit.event.status !== 'cancelled';

  /** The cards that have a code. */
  get cards() {
    return this.bookings.flatMap((booking) => this.cardsOf(booking) ?? []).filter(this.admits);
  }

  /** The tickets that admit the buyer. */
  get valid() {
    return this.visit.event.status === 'cancelled' ? [] : this.bookings.flatMap((booking) => this.ticketsOf(booking));
  }

  /** Returns what a booking has on sale at an event, or has resold. @param {Booking} booking */
  listedOf({ booking_id, status }, event = this.visit.event) {
    return status === 'booked' ? this.#resales.get(booking_id)?.items.filter((item) => (item.status === 'on_sale' || item.status === 'sold') && (item.event_id ?? event.event_id) === event.event_id) ?? [] : [];
  }

  /** Reports whether somebody holds a seat that was given back. Only a page that follows the seats knows that. @param {Listed} item */
  isHeld({ seat_id }) {
    const { seats, chart } = this.visit;
    return seats?.state[chart.indexOf(seat_id)] === HELD;
  }

  /** Reports whether an event's sales have ended, so that nobody buys what is given back. @param {EventInfo} event */
  saleOver(event) {
    return isOver(event, this.visit.clock.now());
  }

  /** Returns a booking's tickets for an event that the buyer may give back, or cancel. @param {Way} way @param {Booking} booking */
  returnable(way, booking, event = this.visit.event) {
    const { visitor } = this.visit;
    const may = way === 'cancel' ? visitor.mayCancel && event.status !== 'cancelled' : visitor.mayBuy && !this.saleOver(event) && !event.resale_closed && (booking.series || !(booking.items?.length > 1));
    return may ? this.ticketsOf(booking, event).filter((t) => !t.checked_in_at) : [];
  }

  /** Asks the server what cancelling some tickets would refund, for each of their bookings. @param {Set<string>} ticketIds */
  previewCancel(ticketIds) {
    const { usher, holderId, signal } = this.visit;
    return Promise.all(this.byBooking(ticketIds).map(async ([booking, tickets]) => ({ booking, ...await usher.previewCancel(booking.booking_id, { ticketIds: tickets.map((t) => t.ticket_id), holderId, signal }) })));
  }

  /** Lists tickets for resale, or cancels them. It stops at the first booking that fails. @param {Way} way @param {Set<string>} ticketIds */
  giveUp(way, ticketIds) {
    return this.#write(this.byBooking(ticketIds).map(([booking, tickets]) => [way === 'cancel' ? 'cancel' : 'giveBack', booking, { ticketIds: tickets.map((t) => t.ticket_id) }]));
  }

  /** Withdraws a ticket from resale. Those that were listed before cluster version 16 have no ticket_id. @param {Booking} booking @param {Listed} item */
  takeBack(booking, { ticket_id: ticketId, seat_id: seatId, area_id: areaId }) {
    return this.#write([['takeBack', booking, ticketId ? { ticketId } : { seatId, areaId }]]);
  }

  /** @param {Set<string>} ticketIds @returns {[Booking, Ticket[]][]} */
  byBooking(ticketIds) {
    return this.bookings.map((booking) => /** @type {[Booking, Ticket[]]} */ ([booking, booking.tickets?.filter((t) => ticketIds.has(t.ticket_id)) ?? []])).filter(([, tickets]) => tickets.length > 0);
  }

  /**
   * Makes the calls one after the other, and then fetches the bookings again.
   *
   * @param {["cancel"|"giveBack"|"takeBack", Booking, object][]} calls
   * @returns {Promise<UsherError|null>}
   */
  async #write(calls) {
    const { usher, holderId, mine, o } = this.visit;
    this.busy = true;
    this.changed();
    let request = '';
    try {
      for (const [method, { booking_id }, which] of calls) {
        request = JSON.stringify([method, booking_id, which]);
        this.#keys.set(request, this.#keys.get(request) ?? newKey());
        await usher[method](booking_id, { ...which, holderId, idempotencyKey: this.#keys.get(request) });
        this.#keys.delete(request);
      }
      await mine.refresh();
      await Promise.all([...this.#resales.values()].map((resale) => resale.read));
      return null;
    } catch (error) {
      if (!(error instanceof UsherError)) throw error;
      if (error.outcome !== 'unknown') this.#keys.delete(request);
      o.report('error', error);
      mine.refresh(); // not awaited: without a connection it would only delay the message
      return error;
    } finally {
      this.busy = false;
      this.changed();
    }
  }

  #follow() {
    const { valid } = this;
    for (const booking of this.bookings) this.#compare(booking);
    this.codes.keep(this.cards.map((t) => t.ticket_id));
    if (this.visit.mine.known) this.visit.o.report('tickets', valid, JSON.stringify(valid));
    this.changed();
  }

  /** Notes which cards have taken the place of others: printed copies of those no longer admit. @param {Booking} booking @param {Card[]} now @returns {boolean} whether any is gone */
  show(booking, now) {
    const before = this.#seen.get(booking.booking_id) ?? [];
    const missing = (some, from) => some.filter((t) => !from.some((other) => other.ticket_id === t.ticket_id));
    const gone = missing(missing(before, now), booking.tickets ?? []); // a pass may have taken the place of a ticket that is still valid
    for (const { ticket_id, seat_id, area_id } of gone.length > 0 ? missing(now, before) : []) {
      this.replaced.set(ticket_id, gone.some((t) => t.seat_id === seat_id && t.area_id === area_id) ? 'reissued' : 'moved');
    }
    this.#seen.set(booking.booking_id, now);
    return gone.length > 0;
  }

  /** @param {Booking} booking */
  #compare(booking) {
    const fewer = !isSeason(booking) && this.show(booking, this.ticketsOf(booking));
    if (isSeason(booking)) this.#readSeason(booking);
    const resale = this.#resales.get(booking.booking_id) ?? { of: null, items: [] };
    if (resale.of === booking || booking.status !== 'booked' || !this.visit.visitor.mayBuy) return;
    this.#resales.set(booking.booking_id, Object.assign(resale, { of: booking }));
    // A ledger tells whether anything was given back, which spares most buyers the request.
    if (!booking.amount || resale.items.length > 0 || booking.ledger?.for_resale || booking.ledger?.entries.some((entry) => entry.reason === 'resale') || fewer || isSeason(booking)) resale.read = this.#readResale(booking);
  }

  /** If that fails, the buyer still gets this event's tickets, which admit as well. @param {Booking} booking */
  async #readSeason(booking) {
    try {
      const { SeasonTickets } = await loadSeason();
      await (this.seasons ??= new SeasonTickets(this)).read(booking);
    } catch (error) {
      if (error instanceof TypeError) reportError(error);
      if (!this.cardsOf(booking)?.[0]?.heading) this.show(booking, this.ticketsOf(booking));
      if (error.retryable) later(() => this.bookings.includes(booking) && this.#readSeason(booking), pollDelay(RETRY_MS, error), this.visit.signal);
    }
    this.changed();
  }

  /** @param {Booking} booking */
  async #readResale(booking) {
    const { usher, holderId, signal } = this.visit;
    const resale = this.#resales.get(booking.booking_id);
    try {
      const { items } = await usher.resale(booking.booking_id, { holderId, signal });
      if (resale.of === booking) resale.items = items;
      this.changed();
    } catch (error) {
      if (error.retryable) later(() => resale.of === booking && this.#readResale(booking), pollDelay(RETRY_MS, error), signal);
    }
  }
}
