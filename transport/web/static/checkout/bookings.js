import { leftOf, paidOf } from './refund.js';

/** What the buyer has bought here: the stored tickets, and the last booking while it is shown. */
export class Bookings {
  /** @param {import('./memory.js').Memory} memory */
  constructor(memory) {
    this.memory = memory;
    /** @type {import('./refund.js').Ticket[]} */
    this.tickets = memory.tickets;
    /** @type {import('../usher.js').Booking|null} */
    this.last = null;
  }

  /** Reads what other tabs have bought or cancelled. */
  reload() {
    this.tickets = this.memory.tickets;
  }

  /** Adds a booking. Another tab may have stored it already. @param {import('../usher.js').Booking} booking */
  add(booking) {
    this.last = booking;
    this.reload();
    const others = this.tickets.filter((t) => !booking.booking_id || t.booking_id !== booking.booking_id);
    this.#keep([...others, ticketOf(booking)]);
  }

  /** Updates a known booking with more fields. @param {import('../usher.js').Booking} booking */
  update(booking) {
    if (this.last?.booking_id === booking.booking_id) this.last = booking;
    this.#keep(this.tickets.map((t) => (t.booking_id === booking.booking_id ? ticketOf(booking) : t)));
  }

  /** Reduces a ticket to what the server left of it after a cancellation. @param {import('./refund.js').Ticket} ticket @param {import('../usher.js').Booking} booking @param {import('../event/money.js').Money|null} back */
  applyCancellation(ticket, booking, back) {
    const left = booking?.status === 'booked' ? [leftOf(ticket, booking, back)] : [];
    this.#keep(this.tickets.flatMap((t) => (t.booking_id === ticket.booking_id ? left : [t])));
    if (this.last?.booking_id === ticket.booking_id) this.last = left.length ? booking : null;
  }

  #keep(tickets) {
    this.tickets = tickets;
    this.memory.tickets = tickets;
  }
}

/** @param {import('../usher.js').Booking} booking @returns {import('./refund.js').Ticket} */
function ticketOf(booking) {
  const { booking_id = '', seat_ids, amount, areas } = booking;
  return { booking_id, seats: seat_ids, amount: amount ?? null, ...paidOf(booking), ...(areas ? { areas } : {}) };
}
