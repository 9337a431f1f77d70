/** What is in the basket, whichever part has it now: the selection, the draft of a change, the hold or the booking. */
export class Contents {
  /** @param {import('./checkout.js').Checkout} checkout */
  constructor(checkout) {
    this.checkout = checkout;
    this.chart = checkout.chart;
  }

  /** The choice that is listed; null if the hold or the booking is. */
  get #choice() {
    const { changing, held, phase, choice } = this.checkout;
    return changing.draft ?? (held.hold || phase === 'booked' ? null : choice);
  }

  /** The seats before the booking, in the chart's order. @returns {number[]} */
  get seats() {
    return [...(this.#choice?.selection ?? this.checkout.held.seats)].sort((a, b) => a - b);
  }

  /** Likewise the number of places in each area. @returns {Map<number, number>} */
  get places() {
    return this.#choice?.standing.chosen ?? this.checkout.held.places;
  }

  /** Whether the buyer can change them. */
  get editable() {
    return this.checkout.phase === 'choosing' || this.checkout.changing.possible;
  }

  /** The tickets of the booking that is shown; null if none is. @returns {import('./bill.js').Place[]|null} */
  get #tickets() {
    const { phase, booking, bill } = this.checkout;
    return phase === 'booked' ? booking?.tickets ?? bill?.places ?? [] : null;
  }

  /** @param {number} i a seat @returns {string} its ticket type; '' for none */
  typeOf(i) {
    if (this.#choice) return this.#choice.types.get(i) ?? '';
    return this.#tickets?.find((p) => p.seat_id === this.chart.ids[i])?.ticket_type ?? this.checkout.held.typeOf(i);
  }

  /** @param {number} k an area @returns {string[]} the ticket type of each of its places */
  typesIn(k) {
    return this.#tickets?.filter((p) => p.area_id === this.chart.areas[k].id).map((p) => p.ticket_type ?? '') ?? (this.#choice?.standing ?? this.checkout.held).typesIn(k);
  }

  /** Returns what any seat costs this buyer, with its fees: as in the basket, if it is there. @param {number} i @returns {import('../event/money.js').Money|undefined} */
  priceOf(i) {
    const { checkout: c } = this;
    const own = c.phase === 'booked' || (this.#choice?.selection.has(i) ?? c.held.seats.includes(i));
    return (own && c.bill?.places.find((p) => p.seat_id === this.chart.ids[i])?.price) || c.prices.seat(i);
  }

  /** The same for each of an area's places in the basket, in the order of typesIn. @param {number} k */
  pricesIn(k) {
    const { bill, prices } = this.checkout;
    const left = bill?.places.filter((p) => p.area_id === this.chart.areas[k].id) ?? [];
    return this.typesIn(k).map((type) => {
      const at = left.findIndex((p) => (p.ticket_type ?? '') === type);
      return at < 0 ? prices.area(k, type) : left.splice(at, 1)[0].price;
    });
  }
}
