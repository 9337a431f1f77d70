import { listBill } from './bill.js';

/** @typedef {import('./bill.js').Bill} Bill */

/** A warning that has stood for this long counts as read, in milliseconds. */
const READ_MS = 1500;

const nameOf = (/** @type {import('./bill.js').Place} */ p) => `${p.seat_id ?? p.area_id} ${p.ticket_type ?? ''}`;
const vouchersOf = (/** @type {Bill} */ bill) => bill.discounts.map((d) => d.voucher).join();
/** Returns a text that is the same for bills of the same tickets and voucher. @param {Bill} bill */
const keyOf = (bill) => JSON.stringify([bill.places.map(nameOf).sort(), vouchersOf(bill)]);
/** Reports whether both amounts are known, and the first may be more. @param {Bill['amount']} now @param {Bill['amount']} before */
const exceeds = (now, before) => Boolean(now && before) && (now.currency !== before.currency || now.amount > before.amount);

/** Returns the price that each of the places has in another bill, if any. @param {Bill['places']} places @param {Bill} bill */
function pricesIn(places, bill) {
  const left = [...bill.places]; // places of an area have the same name
  return places.map((place) => {
    const k = left.findIndex((other) => nameOf(other) === nameOf(place));
    return k < 0 ? undefined : left.splice(k, 1)[0].price;
  });
}

/** Reports whether a fee per order or an added tax is new or higher. @param {Bill} now @param {Bill} before */
function addsMore(now, { fees, taxes = [] }) {
  const isKnownFee = (fee) => fees.some(({ name, amount }) => name === fee.name && !exceeds(fee.amount, amount));
  const isKnownTax = (tax) => tax.included || taxes.some(({ name, percent, included }) => name === tax.name && !included && percent >= tax.percent);
  return !now.fees.every(isKnownFee) || !now.taxes.every(isKnownTax);
}

/**
 * Notices when the same tickets cost more than the buyer was first shown, and keeps them from paying until they have accepted that. It
 * compares totals if the buyer has seen one for these tickets, and otherwise the lines. The page learns of new prices within a second,
 * so a buyer who is about to press Hold may not have seen the change. Pressing Hold therefore accepts only a warning that they have had
 * time to read.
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
    if (this.#restored && !bill && !c.recovery.restored) return; // a reservation may still be retried
    this.#follow(bill, claimed);
    this.#currentBill = bill;
    this.#restored = false;
    const before = this.text;
    const warning = bill ? this.#warning(bill) : '';
    if (!warning) this.#reason = '';
    if (!warning && bill?.settled) this.#agreed = bill;
    this.text = this.asks() ? c.words.sentences(this.#reason, warning) : '';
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
    const { held, memory } = this.checkout;
    const stored = held.hold && memory.agreed;
    if (stored && keyOf(stored) === keyOf(bill)) return stored; // another tab has warned, or this one before a reload
    const base = (claimed && this.#asShown(bill)) || bill;
    if (!(this.text || this.#restored) || !this.#agreed || vouchersOf(bill) !== vouchersOf(this.#agreed)) return base;
    // Adding or removing a seat accepts neither the higher price of the others, nor a higher fee or tax.
    const { fees, taxes } = this.#agreed;
    const agreed = pricesIn(base.places, this.#agreed);
    return { ...base, amount: undefined, fees, taxes, places: base.places.map((p, k) => ({ ...p, price: agreed[k] ?? p.price })) };
  }

  /** Returns the bill of seats that the server has chosen, at the prices that the page showed. @param {Bill} bill */
  #asShown({ places, discounts }) {
    const shown = places.map((p) => {
      const k = this.shown.findIndex(([type]) => type === (p.ticket_type ?? ''));
      return k < 0 ? p : { ...p, ticket_type: this.shown.splice(k, 1)[0][1] };
    });
    const bill = listBill(shown, this.checkout.prices);
    return bill && { ...bill, discounts, places: places.map((p, k) => ({ ...p, price: bill.places[k].price })) };
  }

  /** Returns the warning; '' if nothing has risen. @param {Bill} now */
  #warning(now) {
    const { words } = this.checkout;
    const agreed = this.#agreed;
    const was = pricesIn(now.places, agreed);
    // A list names fees that these tickets may not pay, so it keeps a warning but starts none.
    const added = (now.settled || Boolean(this.text)) && addsMore(now, agreed);
    const hasTotals = now.amount && agreed.amount;
    const risen = hasTotals ? exceeds(now.amount, agreed.amount) : added || now.places.some((p, k) => exceeds(p.price, was[k]));
    if (!risen) return '';
    // If all tickets are seats that rose from the same price to the same price, and nothing else did, the warning names the price per seat.
    const price = now.places[0]?.price;
    const alike = !added && exceeds(price, was[0]) && now.places.every((p, k) => p.seat_id && p.price?.amount === price.amount && was[k]?.amount === was[0].amount);
    if (alike) return words.text('rise.each', { count: now.places.length, now: words.money(price), before: words.money(was[0]) });
    return words.text(hasTotals ? 'rise.total' : now.amount ? 'rise.now' : 'rise.some', { now: words.money(now.amount), before: words.money(agreed.amount) });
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
