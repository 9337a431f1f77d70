import { existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs';

/** @typedef {{number: number, change: string, booking: import('@usherhq/usher/backend').Booking}} Order  `change`: the id of the newest one */

const FIRST_NUMBER = 1001;

/** The shop's own records, with one order per booking. A file stands in for your database. */
export class Orders {
  /** @param {string} file */
  constructor(file) {
    this.file = file;
    /** @type {Record<string, Order>} by `booking_id` */
    this.all = existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : {};
  }

  /** @param {string} bookingId @returns {Order|undefined} */
  of(bookingId) {
    return this.all[bookingId];
  }

  /**
   * Stores a booking from a webhook. A change can arrive twice or out of order; the ids of one booking's changes increase.
   *
   * @param {string} change @param {Order['booking']} booking
   */
  record(change, booking) {
    const known = this.of(booking.booking_id);
    if (known && known.change >= change) return;
    const number = known?.number ?? FIRST_NUMBER + Object.keys(this.all).length;
    const all = { ...this.all, [booking.booking_id]: { number, change, booking } };
    writeFileSync(`${this.file}.new`, JSON.stringify(all, null, 2), { flush: true });
    renameSync(`${this.file}.new`, this.file); // a crash leaves the old file or the new one, never half of one
    this.all = all;
    console.log(`shop: order ${number} of ${booking.holder_id}: ${booking.seat_ids.join(', ')} ${booking.status}, payment ${booking.payment_status}`);
  }
}
