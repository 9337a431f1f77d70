import { Prices } from '../event/prices.js';
import { estimate } from './bill.js';

/** @typedef {import('./bill.js').Bill & {terms?: Partial<import('../usher.js').EventInfo>}} Bill  an agreed one has `terms`: the event's fees and taxes at that time */

/** A warning that has stood for this long counts as read, in milliseconds. */
const READ_MS = 1500;

const nameOf = (/** @type {import('./bill.js').Place} */ p) => `${p.seat_id ?? p.area_id} ${p.ticket_type ?? ''}`;
const vouchersOf = (/** @type {Bill} */ bill) => bill.discounts.map((d) => d.voucher).join();
/** Returns a text that is the same for bills of the same tickets and voucher. @param {Bill} bill */
const keyOf = (bill) => JSON.stringify([bill.places.map(nameOf).sort(), vouchersOf(bill)]);
/** Returns the part of a bill that is not in its places: fees per booking, and added tax. @param {Bill|null} bill */
const extrasOf = (bill) => bill?.places.reduce((rest, p) => rest - (p.price?.amount ?? 0), bill.amount.amount) ?? 0;

/**
 * Notices when the same tickets cost more than the buyer was first shown, and keeps them from paying until they have accepted that. The
 * page learns of new prices within a second, so a buyer who is about to press Hold may not have seen the change. Pressing Hold
 * therefore accepts only a warning that they have had time to read.
 */
export class Rise {
  /** What the buyer has agreed to pay for the tickets in the basket. @type {Bill|null} */
  #agreed = null;
  /** What they cost now. @type {Bill|null} */
  #currentBill = null;
  /** Whether a claim was in flight, and whether there was a hold, at the last sync. */
  #claiming = false;
  #held = false;
  /** Whether `#agreed` is from before a reload, and has not been compared with a bill yet. */
  #restored = false;
  /** Why tickets have lost their type, for the warning. */
  #reason = '';
  /** When the warning got its text, in unix milliseconds. */
  #warnedAt = 0;
  /** For each ticket of a claim for the best seats: its type, and the type whose price the buyer was shown. @type {[string, string][]} */
  shown = [];

  /** @param {import('./checkout.js').Checkout} checkout @param {() => boolean} asks  whether the page has a checkout, which can ask the buyer */
  constructor(checkout, asks) {
    this.checkout = checkout;
    this.asks = asks;
    /** The warning; '' if nothing has risen. */
    this.text = '';
  }

  get agreed() {
    return this.#agreed;
  }

  /** Takes over what the buyer had agreed to before a reload. @param {Bill} agreed */
  restore(agreed) {
    this.#agreed = agreed;
    this.#restored = true;
  }

  /** Keeps the agreed prices through a change of ticket types that the buyer did not ask for. @param {string} reason @param {() => void} change */
  retype(reason, change) {
    const { bill, choosing: { choice } } = this.checkout;
    if (!this.#restored) this.#follow(bill, false); // sync() may still be waiting for a quote
    const before = choice.places().map(nameOf);
    change();
    const after = choice.places();
    const retyped = (p) => {
      const k = before.indexOf(nameOf(p));
      before[k] = ''; // places of an area have the same name
      return { ...(after[k] ?? p), price: p.price };
    };
    this.#agreed &&= { ...this.#agreed, places: this.#agreed.places.map(retyped) };
    this.#reason = reason;
  }

  /** Makes `#agreed` a bill of the same tickets. @param {Bill|null} bill @param {boolean} claimed */
  #follow(bill, claimed) {
    if (!bill) this.#agreed = null;
    else if (!this.#agreed || keyOf(bill) !== keyOf(this.#agreed)) this.#agreed = this.#baselineFor(bill, claimed);
  }

  /** Compares the current bill with the agreed one, and updates the warning. Checkout calls it after each change. */
  sync() {
    const { checkout: c } = this;
    const claimed = this.#claiming && c.phase === 'held';
    this.#claiming = c.phase === 'holding';
    const bill = ['choosing', 'holding', 'held'].includes(c.phase) ? c.bill : null;
    if (bill && !bill.settled && bill.discounts.length > 0) return; // only the server knows what a voucher takes off
    // After a reload, wait for a bill that can be compared: a reservation may still be retried, and an estimate lacks the discount.
    if (this.#restored && (bill ? !bill.settled && c.choice.voucher : !c.recovery.restored)) return;
    this.#follow(bill, claimed);
    if (bill && ((bill.settled && bill.amount.amount < this.#agreed.amount.amount) || c.season?.isRounding(bill, this.#agreed))) this.#agreed = bill;
    this.#currentBill = bill;
    this.#restored = false;
    const before = this.text;
    const warning = this.#warning();
    if (!warning) this.#reason = '';
    const { fees = {}, taxes = {}, ticket_type_info = {} } = c.event;
    this.#agreed &&= { ...this.#agreed, terms: (warning && this.#agreed.terms) || { fees, taxes, ticket_type_info } };
    this.text = c.words.sentences(this.#reason, warning);
    if (this.text && this.text !== before) {
      this.#warnedAt = Date.now();
      c.announce(this.text, true);
    }
    if (this.text && c.notice?.ifWarned !== undefined) c.notice = c.notice.ifWarned;
    if (this.text && c.held.hold) c.memory.agreed = this.#agreed;
    else if (before && this.#held) c.memory.agreed = null;
    this.#held = Boolean(c.held.hold);
  }

  /**
   * Returns the bill that counts as agreed after the tickets in the basket have changed.
   *
   * @param {Bill} bill
   * @param {boolean} claimed  whether the server has just chosen them
   */
  #baselineFor(bill, claimed) {
    const { event, chart, held, memory } = this.checkout;
    const stored = held.hold && memory.agreed;
    if (stored && keyOf(stored) === keyOf(bill)) return stored; // another tab has warned, or this one before a reload
    const base = (claimed && this.#asShown(bill)) || bill;
    if (!(this.text || this.#restored) || vouchersOf(bill) !== vouchersOf(this.#agreed)) return base;
    // Adding or removing a seat accepts neither the higher price of the others, nor a higher fee or tax.
    const { terms } = this.#agreed;
    const places = base.places.map((p) => ({ ...p, price: this.#agreedPriceOf(p) ?? p.price }));
    const keepsAll = this.#currentBill && this.#agreed.places.every((p) => bill.places.map(nameOf).includes(nameOf(p)));
    const extras = keepsAll ? extrasOf(this.#currentBill) - extrasOf(this.#agreed) : extrasOf(bill) - extrasOf(estimate(bill.places, new Prices({ ...event, ...terms }, chart), bill.discounts));
    const more = base.places.reduce((sum, p, k) => sum + (p.price?.amount ?? 0) - (places[k].price?.amount ?? 0), extras);
    return { ...base, terms, places, amount: { ...base.amount, amount: base.amount.amount - Math.max(more, 0) } };
  }

  /** Returns the bill of seats that the server has chosen, at the prices that the page showed. @param {Bill} bill */
  #asShown({ places, discounts }) {
    const shown = places.map((p) => {
      const k = this.shown.findIndex(([type]) => type === (p.ticket_type ?? ''));
      return k < 0 ? p : { ...p, ticket_type: this.shown.splice(k, 1)[0][1] };
    });
    const bill = estimate(shown, this.checkout.prices, discounts);
    return bill && { ...bill, places: places.map((p, k) => ({ ...p, price: bill.places[k].price })) };
  }

  /** @param {import('./bill.js').Place} place */
  #agreedPriceOf(place) {
    return this.#agreed.places.find((p) => nameOf(p) === nameOf(place))?.price;
  }

  #warning() {
    const { words } = this.checkout;
    const [agreed, now] = [this.#agreed, this.#currentBill];
    if (!now || !this.asks() || (now.amount.currency === agreed.amount.currency && now.amount.amount <= agreed.amount.amount)) return '';
    const [first] = now.places;
    const was = first && this.#agreedPriceOf(first);
    // If all tickets are seats that rose from the same price to the same price, and nothing else did, the warning names the price per seat.
    const alike = extrasOf(now) === extrasOf(agreed) && was?.amount < first?.price?.amount && now.places.every((p) => p.seat_id && p.price?.amount === first.price.amount && this.#agreedPriceOf(p)?.amount === was.amount);
    if (alike) return words.text('rise.each', { count: now.places.length, now: words.money(first.price), before: words.money(was) });
    return words.text('rise.total', { now: words.money(now.amount), before: words.money(agreed.amount) });
  }

  /** Reports whether the buyer must accept a higher price before paying, and tells them so. */
  blocks() {
    if (this.text) this.checkout.announce(this.text, true);
    return Boolean(this.text);
  }

  /** Accepts the price in the warning, unless the warning is too new to have been read. */
  acceptIfRead() {
    if (this.text && Date.now() - this.#warnedAt >= READ_MS) this.#agreed = this.#currentBill;
  }

  accept() {
    const { checkout: c } = this;
    this.#agreed = this.#currentBill;
    c.changed(c.words.facts([c.words.text('basket.total'), c.words.money(this.#currentBill.amount)]));
  }
}
