import { UsherError } from '../client/errors.js';
import { later } from '../elements/dom.js';
import { billOf, billOfBooking, estimate } from './bill.js';

/** A quote is requested when the buyer has changed nothing for this time, milliseconds. */
const DEBOUNCE_MS = 250;

/** Errors that say that a selection cannot be held as it is. The buyer can correct them. */
export const BY_SELECTION = new Set(['tickets_missing', 'claim_size', 'orphan_seats', 'sold_whole', 'companion_needs_accessible', 'voucher_too_small']);

/**
 * Provides the bill of the buyer's selection, hold or booking. A selection is priced by a quote from the server. Until the quote
 * arrives, the bill is estimated from the event's prices.
 */
export class Quoting {
  /** The #selectionKey() of the selection to which `#quote` and `problem` belong. */
  #quotedKey = '';
  /**
   * The quoted bill; null if the selection costs nothing, undefined if there is no quote yet.
   *
   * @type {import('./bill.js').Bill|null|undefined}
   */
  #quote;
  /**
   * The discounts of the last quote. Estimates reuse them, because only the server knows a voucher's terms.
   *
   * @type {import('./bill.js').Bill['discounts']}
   */
  #discounts = [];
  #timer;

  /** @param {import('./checkout.js').Checkout} checkout */
  constructor(checkout) {
    this.checkout = checkout;
    /** Why the selection cannot be held as it is; '' if it can, as far as is known. */
    this.problem = '';
  }

  /**
   * The bill to show; null if there is nothing to pay. `draft` is a change of the hold that the server has not accepted yet.
   *
   * @returns {import('./bill.js').Bill|null}
   */
  get bill() {
    const { phase, booking, choice, held, changing: { draft }, prices } = this.checkout;
    if (phase === 'booked') return booking && billOfBooking(booking, held.bill);
    const guess = (of, discounts) => estimate(of.places(), prices, of.voucher ? discounts : []);
    if (draft) return guess(draft, held.bill?.discounts);
    if (held.hold) return held.bill;
    return this.#quote !== undefined && this.#quotedKey === this.#selectionKey() ? this.#quote : guess(choice, this.#discounts);
  }

  /** Returns a fingerprint of the selection, its voucher and the event's settings; '' if nothing is selected. */
  #selectionKey() {
    const { choice, event } = this.checkout;
    return choice.total > 0 ? JSON.stringify([choice.withVoucher(choice.request()), event.settings_version]) : '';
  }

  /** Discards the quote and schedules a new one if the selection has changed. Checkout calls it after each change. */
  sync() {
    const key = this.#selectionKey();
    if (key === this.#quotedKey) return;
    // Skip the debounce for a voucher whose discount is not known yet: the buyer has already waited for its code to be checked.
    const pause = this.checkout.choice.voucher && !this.#discounts.length ? 0 : DEBOUNCE_MS;
    if (!this.checkout.choice.voucher) this.#discounts = [];
    this.#quotedKey = key;
    this.#quote = undefined;
    this.problem = '';
    this.stop();
    if (key) this.#timer = later(() => this.ask(), pause, this.checkout.signal);
  }

  stop() {
    clearTimeout(this.#timer);
  }

  /** Requests the quote now. If that fails, the estimate stays on display until a hold brings the real price. */
  async ask() {
    const { checkout: c } = this;
    const about = this.#quotedKey;
    this.stop();
    if (!about || c.phase !== 'choosing' || !c.asks()) return; // asks() is false if the shop shows its own basket
    const result = await this.request(c.choice.withVoucher(c.choice.request()));
    if (about !== this.#quotedKey || c.phase !== 'choosing') return; // the response is out of date
    if (!(result instanceof UsherError)) {
      this.#quote = billOf(result, c.event);
      this.#discounts = this.#quote?.discounts ?? [];
      c.voucher.accepted();
      if (c.differsFromPrices(result)) c.onDoubt(); // fetches the event again: its prices may have changed
    } else if (c.voucher.rejected(result)) {
      this.#discounts = [];
    } else if (BY_SELECTION.has(result.code)) {
      this.problem = c.words.explain(result);
      c.announce(this.problem);
    } else {
      c.types.rejected(result);
    }
    c.onChange();
  }

  /**
   * Calls the quote API. An API error is returned, not thrown.
   *
   * @param {Omit<import('../usher.js').QuoteRequest, "event_id">} wanted
   * @returns {Promise<import('../usher.js').Quote|UsherError>}
   */
  async request(wanted) {
    const { usher, claimant, admission, confirming } = this.checkout;
    if (confirming?.needed) return new UsherError({ code: 'confirmation_required' }); // a quote needs a token
    try {
      return await usher.quote({ ...claimant, ...wanted }, { admissionToken: admission?.token(), attempts: 2 });
    } catch (error) {
      if (error instanceof UsherError) return error;
      throw error;
    }
  }
}
