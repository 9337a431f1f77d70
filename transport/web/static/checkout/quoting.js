import { UsherError } from '../client/errors.js';
import { later } from '../elements/dom.js';
import { billOf, listBill } from './bill.js';

/** A quote is requested when the buyer has changed nothing for this time, milliseconds. */
const DEBOUNCE_MS = 250;

/** Errors that say that a selection cannot be held as it is. The buyer can correct them. */
export const BY_SELECTION = new Set(['tickets_missing', 'claim_size', 'orphan_seats', 'sold_whole', 'companion_needs_accessible', 'voucher_too_small']);

/**
 * Provides the bill of the buyer's selection or hold. A selection is priced by a quote from the server. Until the quote arrives, the
 * bill has only list prices, and no total.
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
  /** Whether the request for that quote has ended, also with an error. */
  #answered = false;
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
    const { phase, choice, held, changing: { draft }, prices } = this.checkout;
    if (phase === 'booked') return null;
    if (held.hold && !draft) return held.bill;
    if (!draft && this.#quote !== undefined && this.#quotedKey === this.#selectionKey()) return this.#quote;
    const unpriced = draft ?? choice;
    return listBill(unpriced.places(), prices, unpriced.voucher);
  }

  /** Whether the server is about to settle a bill that is not settled. */
  get expectsPrice() {
    const { draft, stuck } = this.checkout.changing;
    return draft ? !stuck : !this.#answered;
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
    this.#quotedKey = key;
    this.#quote = undefined;
    this.#answered = false;
    this.problem = '';
    this.stop();
    if (key) this.#timer = later(() => this.ask(), DEBOUNCE_MS, this.checkout.signal);
  }

  stop() {
    clearTimeout(this.#timer);
  }

  /** Requests the quote now. If that fails, the basket has no total until the seats are held. */
  async ask() {
    const { checkout: c } = this;
    const about = this.#quotedKey;
    this.stop();
    const isWanted = () => about && c.phase === 'choosing' && c.asks(); // asks() is false if the shop shows its own basket
    const result = isWanted() && await this.request(c.choice.withVoucher(c.choice.request()));
    if (about !== this.#quotedKey) return; // the response is out of date
    if (!result || !isWanted()) {
      if (!this.#answered) this.#quotedKey = ''; // so that sync() asks again, as after a claim that has failed
      return;
    }
    this.#answered = true;
    if (!(result instanceof UsherError)) {
      this.#quote = billOf(result);
      c.voucher.accepted();
      if (c.differsFromPrices(result)) c.onDoubt(); // fetches the event again: its prices may have changed
    } else if (!c.voucher.rejected(result)) {
      this.#rejected(result);
    }
    c.onChange();
  }

  /** @param {UsherError} error */
  #rejected(error) {
    const { checkout: c } = this;
    if (!BY_SELECTION.has(error.code)) return void c.types.rejected(error);
    this.problem = c.words.explain(error);
    c.announce(this.problem);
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
