/** What seats and places of an event cost now, before fees. Holds and bookings have their own prices. */
export class Prices {
  /** @param {import('../usher.js').EventInfo} event @param {import('./chart.js').Chart} chart */
  constructor(event, chart) {
    this.event = event;
    this.chart = chart;
  }

  /** The names of the event's ticket types. @returns {string[]} */
  get types() {
    return Object.keys(this.event.ticket_types ?? {});
  }

  /** @param {number} i a seat @param {string} [type] of the ticket @returns {import('./money.js').Money|undefined} */
  seat(i, type) {
    const own = this.event.seat_prices?.[this.chart.ids[i]];
    if (!own) return this.#of(this.chart.category[i], type);
    return entry(own.ticket_types, type) ?? { amount: own.amount, currency: own.currency };
  }

  /** @param {number} k an area @param {string} [type] @returns {import('./money.js').Money|undefined} a place there */
  area(k, type) {
    return this.#of(this.chart.areas[k]?.category, type);
  }

  #of(category, type) {
    const name = this.chart.categories[category]?.name;
    return entry(entry(this.event.ticket_types, type), name) ?? entry(this.event.prices, name);
  }
}

/** Looks up an operator-chosen name, which may be `constructor`. */
function entry(map, name) {
  return map && Object.hasOwn(map, name) ? map[name] : undefined;
}
