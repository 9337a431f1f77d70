import { UsherError } from '../client/errors.js';
import { later } from '../elements/dom.js';
import { billOf, billOfBooking, estimate } from './bill.js';

/** A quote is requested when the buyer has changed nothing for this time, milliseconds. */
const PAUSE = 250;

/** Errors that say that a selection cannot be held as it is. The buyer can correct them. */
export const BY_SELECTION = new Set(['tickets_missing', 'claim_size', 'orphan_seats', 'sold_whole', 'voucher_too_small']);

/** Knows what the buyer's selection, hold or booking costs. It asks the server about a selection, and estimates until the response. */
export class Quoting {
  /** The selection and the settings that `#quote` and `problem` are about. */
  #about = '';
  /** @type {import('./bill.js').Bill|null|undefined} undefined: there is no response yet */
  #quote;
  /** @type {import('./bill.js').Bill['discounts']} of the last quote */
  #discounts = [];
  #timer;

  /** @param {import('./checkout.js').Checkout} checkout */
  constructor(checkout) {
    this.checkout = checkout;
    /** Why the selection cannot be held as it is; '' if it can, as far as is known. */
    this.problem = '';
  }

  /** @returns {import('./bill.js').Bill|null} */
  get bill() {
    const { phase, booking, choice, held, changing: { draft }, prices } = this.checkout;
    if (phase === 'booked') return booking && billOfBooking(booking, held.bill);
    const guess = (of, discounts) => estimate(of.places(), prices, of.voucher ? discounts : []);
    if (draft) return guess(draft, held.bill?.discounts);
    if (held.hold) return held.bill;
    return this.#quote !== undefined && this.#about === this.#key() ? this.#quote : guess(choice, this.#discounts);
  }

  #key() {
    const { choice, event } = this.checkout;
    return choice.total > 0 ? JSON.stringify([choice.withVoucher(choice.request()), event.settings_version]) : '';
  }

  /** Must be called after each change. */
  sync() {
    const key = this.#key();
    if (key === this.#about) return;
    // A voucher that was just applied has been waited for already.
    const pause = this.checkout.choice.voucher && !this.#discounts.length ? 0 : PAUSE;
    if (!this.checkout.choice.voucher) this.#discounts = [];
    this.#about = key;
    this.#quote = undefined;
    this.problem = '';
    this.stop();
    if (key) this.#timer = later(() => this.ask(), pause, this.checkout.signal);
  }

  stop() {
    clearTimeout(this.#timer);
  }

  /** Requests the quote now. Without one the estimate stays: a hold has its own price anyway. */
  async ask() {
    const { checkout: c } = this;
    const about = this.#about;
    this.stop();
    if (!about || c.phase !== 'choosing' || !c.asks()) return;
    const result = await this.request(c.choice.withVoucher(c.choice.request()));
    if (about !== this.#about || c.phase !== 'choosing') return;
    if (!(result instanceof UsherError)) {
      this.#quote = billOf(result, c.event);
      this.#discounts = this.#quote?.discounts ?? [];
      c.voucher.accepted();
      if (c.differsFromPrices(result)) c.onDoubt();
    } else if (c.voucher.rejected(result)) {
      this.#discounts = [];
    } else if (BY_SELECTION.has(result.code)) {
      this.problem = c.words.explain(result);
      c.announce(this.problem);
    }
    c.onChange();
  }

  /** @param {Omit<import('../usher.js').QuoteRequest, "event_id">} wanted @returns {Promise<import('../usher.js').Quote|UsherError>} */
  async request(wanted) {
    const { usher, event, holderId, admission } = this.checkout;
    try {
      return await usher.quote({ event_id: event.event_id, holder_id: holderId, ...wanted }, { admissionToken: admission?.token(), attempts: 2 });
    } catch (error) {
      if (error instanceof UsherError) return error;
      throw error;
    }
  }
}
