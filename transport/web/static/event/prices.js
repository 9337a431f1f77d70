/** What seats and places of an event cost now, before fees. Holds and bookings have their own prices. */
export class Prices {
  /** @param {import('../usher.js').EventInfo} event @param {import('./chart.js').Chart} chart */
  constructor(event, chart) {
    this.event = event;
    this.chart = chart;
  }

  /** @param {number} i a seat @returns {import('./money.js').Money|undefined} */
  seat(i) {
    const own = this.event.seat_prices?.[this.chart.ids[i]];
    return own ? { amount: own.amount, currency: own.currency } : this.#of(this.chart.category[i]);
  }

  /** @param {number} k an area @returns {import('./money.js').Money|undefined} a place there */
  area(k) {
    return this.#of(this.chart.areas[k]?.category);
  }

  #of(category) {
    return this.event.prices?.[this.chart.categories[category]?.name];
  }
}
