import { UsherError } from '../client/errors.js';
import { cancelWords, isAll, missingFrom, refundOf, wholeOf } from './refund.js';

/** Cancels bookings or parts of them, and finds out what became of cancellations that had no response. */
export class Cancelling {
  /** @param {import('./checkout.js').Checkout} checkout */
  constructor(checkout) {
    this.checkout = checkout;
  }

  /**
   * Cancels a part of a booking, or all that is left of it, and refunds the money.
   *
   * @param {import('./refund.js').Ticket} ticket
   * @param {import('./refund.js').Part} part
   * @returns {Promise<boolean>} whether the server has cancelled it
   */
  async cancel(ticket, part) {
    if (this.checkout.busy) return false; // and nothing is stored that a reload would send
    const body = { booking_id: ticket.booking_id, ...(isAll(ticket, part) ? {} : part) };
    return this.#send(this.checkout.memory.record('cancel', body), ticket);
  }

  /**
   * Called when the page opens. Only the tab in which the buyer has just cancelled retries the request. Otherwise the booking is read:
   * the buyer may have decided to keep the seats.
   *
   * @param {import('./memory.js').Pending} pending
   */
  async recover(pending) {
    const { memory, tickets } = this.checkout;
    const ticket = tickets.find((t) => t.booking_id === pending.body.booking_id);
    if (!ticket) memory.deleteRequest(pending); // another tab knows already that nothing is left
    else if (memory.isOwn(pending) && memory.isRecent(pending)) await this.#send(pending, ticket);
    else await this.#compare(pending);
  }

  /** @param {import('./memory.js').Pending} pending @param {import('./refund.js').Ticket} ticket */
  #send(pending, ticket) {
    const { checkout: c } = this;
    const { booking_id, ...some } = pending.body;
    const part = some.seatIds ? some : wholeOf(ticket);
    const back = refundOf(c.prices, ticket, part);
    return c.act(pending, async () => {
      const booking = await c.usher.cancel(booking_id, { ...some, holderId: c.holderId, idempotencyKey: pending.key });
      this.#apply(ticket, booking, back);
      c.say(cancelWords(c.words, part, back, booking), 'info');
    });
  }

  #apply(ticket, booking, back) {
    const { checkout: c } = this;
    c.bookings.applyCancellation(ticket, booking, back);
    if (c.phase === 'booked' && !c.booking) c.phase = 'choosing';
  }

  /** Removes from the ticket what the server has cancelled. @param {import('./memory.js').Pending} pending */
  async #compare(pending) {
    const { checkout: c } = this;
    const id = pending.body.booking_id;
    try {
      const booking = await c.usher.booking(id, { holderId: c.holderId });
      const ticket = c.tickets.find((t) => t.booking_id === id);
      const gone = ticket && missingFrom(booking, ticket);
      if (gone) this.#apply(ticket, booking, refundOf(c.prices, ticket, gone));
      if (gone || !c.memory.isRecent(pending)) c.memory.deleteRequest(pending); // a recent request may still reach the server
    } catch (error) {
      if (!(error instanceof UsherError)) throw error; // the next page that opens asks again
    }
  }
}
