import { stepOf } from './money.js';

/** @typedef {import('./money.js').Money} Money */

/**
 * What seats and places of an event cost now, with the fees per ticket: buyers see no other prices. Holds and bookings have their
 * own. The arithmetic is that of engine/pricing/price.go.
 */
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

  /** Whether the prices include fees. */
  get hasFees() {
    return Object.values(this.event.fees ?? {}).some((fee) => fee.per === 'ticket');
  }

  /** @param {number} i a seat @param {string} [type] of the ticket @returns {Money|undefined} */
  seat(i, type) {
    return this.#withFees(this.#ofSeat(i, type));
  }

  /** @param {number} k an area @param {string} [type] @returns {Money|undefined} a place there */
  area(k, type) {
    return this.category(this.#categoryOfArea(k), type);
  }

  /** @param {string} name @param {string} [type] @returns {Money|undefined} */
  category(name, type) {
    return this.#withFees(this.#ofCategory(name, type));
  }

  /** Returns the price of a place before fees, as a hold lists it. @param {{seat_id?: string, area_id?: string, ticket_type?: string}} place @returns {Money|undefined} */
  listed({ seat_id, area_id, ticket_type }) {
    const { chart } = this;
    return seat_id ? this.#ofSeat(chart.indexOf(seat_id), ticket_type) : this.#ofCategory(this.#categoryOfArea(chart.areas.findIndex((a) => a.id === area_id)), ticket_type);
  }

  /** Returns the ticket types that are worth offering for a seat. @param {number} i @param {string} [chosen]  is always among them @returns {string[]} */
  typesOfSeat(i, chosen) {
    const own = entry(this.event.seat_prices, this.chart.ids[i]);
    return own ? this.#offered((type) => entry(own.ticket_types, type), chosen) : this.typesOfCategory(this.#categoryOfSeat(i), chosen);
  }

  /** Returns the ticket types to offer for a place in area `k`. @param {number} k @param {string} [chosen] */
  typesOfArea(k, chosen) {
    return this.typesOfCategory(this.#categoryOfArea(k), chosen);
  }

  /** Returns the ticket types to offer for a category. @param {string} name @param {string} [chosen] */
  typesOfCategory(name, chosen) {
    return this.#offered((type) => entry(entry(this.event.ticket_types, type), name), chosen);
  }

  /**
   * Returns the ticket types to offer. A type for which `priceOf` has no price would cost the standard price. It is offered only if
   * it is already chosen, has no price anywhere, or is required by another type's rule.
   */
  #offered(priceOf, chosen) {
    const { ticket_types = {}, ticket_rules = {}, seat_prices = {} } = this.event;
    const needed = Object.values(ticket_rules).flatMap((rule) => rule.needs ?? []);
    const onlyName = (type) => Object.keys(ticket_types[type] ?? {}).length === 0 && !Object.values(seat_prices).some((own) => entry(own.ticket_types, type));
    return this.types.filter((type) => type === chosen || priceOf(type) || needed.includes(type) || onlyName(type));
  }

  #categoryOfSeat(i) {
    return this.chart.categories[this.chart.category[i]]?.name;
  }

  #categoryOfArea(k) {
    return this.chart.categories[this.chart.areas[k]?.category]?.name;
  }

  #ofSeat(i, type) {
    const own = entry(this.event.seat_prices, this.chart.ids[i]);
    if (!own) return this.#ofCategory(this.#categoryOfSeat(i), type);
    return entry(own.ticket_types, type) ?? { amount: own.amount, currency: own.currency };
  }

  #ofCategory(name, type) {
    return entry(entry(this.event.ticket_types, type), name) ?? entry(this.event.prices, name);
  }

  /** @param {Money|undefined} price  a place without one is free, but still has the fixed fees */
  #withFees(price) {
    if (!this.event.fees) return price;
    const base = price?.amount ?? 0;
    let all = price;
    for (const fee of Object.values(this.event.fees)) {
      if (fee.per === 'ticket' && (all || fee.amount)) all = { amount: (all?.amount ?? 0) + feeOn(fee, base, stepOf((all ?? fee.amount).currency)), currency: (all ?? fee.amount).currency };
    }
    return all;
  }
}

/** Returns a fee on a price, in minor units. It is rounded half up to a multiple of `step`. @param {{amount?: Money, percent?: number}} fee @param {number} price @param {number} step */
export function feeOn(fee, price, step) {
  return step * (fee.amount ? Math.round(fee.amount.amount / step) : share(price, Math.round((fee.percent ?? 0) * 100), 100_00 * step, 50_00 * step));
}

/** Returns (amount × part + half) / whole, rounded down. The product can exceed 2^53. */
export function share(amount, part, whole, half = 0) {
  return Number((BigInt(amount) * BigInt(part) + BigInt(half)) / BigInt(whole));
}

/** Looks up an operator-chosen name, which may be `constructor`. @template T @param {Record<string, T>|undefined} map @param {string} name @returns {T|undefined} */
export function entry(map, name) {
  return map && Object.hasOwn(map, name) ? map[name] : undefined;
}
