/** What is in the basket, whichever part has it now: the selection, the draft of a change, the hold or the booking. */
export class Contents {
  /** @param {import('./checkout.js').Checkout} checkout */
  constructor(checkout) {
    this.checkout = checkout;
    this.chart = checkout.chart;
  }

  /** The selection or draft that the basket shows; null if it shows the hold or the booking. */
  get #choice() {
    const { changing, held, phase, choice } = this.checkout;
    return changing.draft ?? (held.hold || phase === 'booked' ? null : choice);
  }

  /** The selected or held seats, in the chart's order. Booked seats are not included. @returns {number[]} */
  get seats() {
    return [...(this.#choice?.selection ?? this.checkout.held.seats)].sort((a, b) => a - b);
  }

  /** The number of selected or held places, by area index. @returns {Map<number, number>} */
  get places() {
    return this.#choice?.standing.chosen ?? this.checkout.held.places;
  }

  /** Whether the buyer can change the seats and places. */
  get editable() {
    return this.checkout.phase === 'choosing' || this.checkout.changing.possible;
  }

  /** The tickets for this event of the booking that is shown; null if none is. @returns {import('./bill.js').Bill['places']|null} */
  get #tickets() {
    const { phase, booking, event } = this.checkout;
    return phase === 'booked' ? booking?.tickets?.filter((t) => t.event_id === event.event_id) ?? [] : null;
  }

  /** The places with the prices that the basket has for them. A package's ticket has only one night's share. */
  get #priced() {
    const { booked, bill } = this.checkout;
    return (booked?.package ? undefined : this.#tickets) ?? bill?.places ?? [];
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

  /**
   * Returns a seat's price with fees: from the bill if the seat is in the basket, otherwise its first price.
   *
   * @param {number} i
   * @param {boolean} [onMap]  there a selected seat keeps its first price, because a tap selects it before it shows a price
   * @returns {import('../event/money.js').Money|undefined}
   */
  priceOf(i, onMap) {
    const { checkout: c } = this;
    if (onMap && c.choice.selection.has(i) && !c.choice.voucher) return c.prices.first({ seat: i }, this.typeOf(i));
    const own = c.phase === 'booked' || (this.#choice?.selection.has(i) ?? c.held.seats.includes(i));
    return (own && this.#priced.find((p) => p.seat_id === this.chart.ids[i])?.price) || c.prices.first({ seat: i });
  }

  /** Returns the price of each of the basket's places in area `k`, in the order of typesIn. @param {number} k */
  pricesIn(k) {
    const { prices } = this.checkout;
    const left = this.#priced.filter((p) => p.area_id === this.chart.areas[k].id);
    return this.typesIn(k).map((type) => {
      const at = left.findIndex((p) => (p.ticket_type ?? '') === type);
      return at < 0 ? prices.ticket({ area: k }, type) : left.splice(at, 1)[0].price;
    });
  }
}
