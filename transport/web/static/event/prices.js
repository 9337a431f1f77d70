import { stepOf } from './money.js';

/**
 * @typedef {import('./money.js').Money} Money
 * @typedef {{seat?: number, area?: number, category?: string}} Spot  one of: a seat's index, an area's index, a category's name
 *
 * @typedef {object} FirstPrice  what an order of one ticket costs, without added tax
 * @property {number} amount
 * @property {string} currency
 * @property {string} type  of the ticket
 * @property {number} fees  the part of `amount` that is fees
 * @property {number} perOrder  the part of `fees` that a second ticket does not pay again
 * @property {boolean} plusTax
 */

/** The list prices of an event's seats and places, with their fees as engine/pricing rounds them. Only the server prices an order. */
export class Prices {
  /** @param {import('../usher.js').EventInfo} event @param {import('./chart.js').Chart} chart @param {"online"|"counter"} [sale] */
  constructor(event, chart, sale = 'online') {
    this.event = event;
    this.chart = chart;
    this.sale = sale;
  }

  /** The names of the event's ticket types. @returns {string[]} */
  get types() {
    return Object.keys(this.event.ticket_types ?? {});
  }

  /** The fees of this kind of sale, with their names. */
  get fees() {
    return Object.entries(this.event.fees ?? {}).filter(([, { only }]) => !only || only === this.sale);
  }

  /** Reports whether a type is within its dates and its cap. Only the server says so, because the device's clock may be wrong. @param {string} type */
  isOnSale(type) {
    return (entry(this.event.ticket_type_states, type)?.status ?? 'on_sale') === 'on_sale';
  }

  /** @param {string} type */
  isPreselected(type) {
    return Boolean(entry(this.event.ticket_type_info, type)?.preselect);
  }

  /** Returns the types that take the place of the base type, the cheapest first. @param {Spot} spot @param {string[]} [held]  count as on sale */
  preselected(spot, held = []) {
    const priceOf = (type) => this.#ofType(spot, type);
    return this.types.filter((type) => this.isPreselected(type) && (this.isOnSale(type) || held.includes(type)) && priceOf(type)).sort((a, b) => priceOf(a).amount - priceOf(b).amount);
  }

  /** Returns the taxes of a ticket type. @param {string} [type] */
  taxesOf(type = '') {
    return entry(this.event.ticket_type_info, type)?.taxes ?? this.event.taxes;
  }

  /**
   * Returns the price to show for anything that a buyer has not chosen yet. Consumer law wants every mandatory fee in it.
   *
   * @param {Spot} spot
   * @param {string} [type]
   * @returns {FirstPrice|undefined}
   */
  first(spot, type = this.preselected(spot)[0] ?? '') {
    return this.#withFees(spot, type, this.fees);
  }

  /** Returns what a ticket costs as a line of an order, which lists the fees per booking apart. @param {Spot} spot @param {string} [type] @returns {Money|undefined} */
  ticket(spot, type) {
    const price = this.#withFees(spot, type, this.fees.filter(([, fee]) => fee.per === 'ticket'));
    return price && { amount: price.amount, currency: price.currency };
  }

  /** Whether these are the prices of a package: see season/prices.js. */
  get isPackage() {
    return Boolean(this.event.fees?.['']);
  }

  /** Returns ticket() for a category. @param {string} category @param {string} [type] */
  category(category, type) {
    return this.ticket({ category }, type);
  }

  /** Returns the price of a place before fees, as a hold lists it. @param {{seat_id?: string, area_id?: string, ticket_type?: string}} place @returns {Money|undefined} */
  listed(place) {
    return this.#beforeFees(this.spotOf(place), place.ticket_type);
  }

  /** @param {{seat_id?: string, area_id?: string}} place @returns {Spot} */
  spotOf({ seat_id, area_id }) {
    const { chart } = this;
    return seat_id ? { seat: chart.indexOf(seat_id) } : { area: chart.areas.findIndex((a) => a.id === area_id) };
  }

  /** Returns the ticket types that are worth offering for a seat. @param {number} i @param {string} [chosen]  is always among them @returns {string[]} */
  typesOfSeat(i, chosen) {
    return this.#offered({ seat: i }, chosen);
  }

  /** Returns the ticket types to offer for a place in area `k`. @param {number} k @param {string} [chosen] */
  typesOfArea(k, chosen) {
    return this.#offered({ area: k }, chosen);
  }

  /** Returns the ticket types to offer for a category. @param {string} name @param {string} [chosen] */
  typesOfCategory(name, chosen) {
    return this.#offered({ category: name }, chosen);
  }

  /**
   * Returns the ticket types to offer. A type without a price for the spot would cost the standard price. It is offered only if
   * it is already chosen, has no price anywhere, or is required by another type's rule.
   */
  #offered(spot, chosen) {
    const { ticket_types = {}, ticket_rules = {}, seat_prices = {} } = this.event;
    const needed = Object.values(ticket_rules).flatMap((rule) => rule.needs ?? []);
    const onlyName = (type) => Object.keys(ticket_types[type] ?? {}).length === 0 && !Object.values(seat_prices).some((own) => entry(own.ticket_types, type));
    return this.types.filter((type) => type === chosen || (this.isOnSale(type) && (this.#ofType(spot, type) || needed.includes(type) || onlyName(type))));
  }

  /** @param {Spot} spot */
  #categoryOf({ seat, area, category }) {
    const { chart } = this;
    return category ?? chart.categories[chart.category[seat] ?? chart.areas[area]?.category]?.name;
  }

  /** @param {Spot} spot */
  #seatPrice({ seat }) {
    return seat >= 0 ? entry(this.event.seat_prices, this.chart.ids[seat]) : undefined;
  }

  /** Returns a type's own price for a spot. */
  #ofType(spot, type) {
    const own = this.#seatPrice(spot);
    return own ? entry(own.ticket_types, type) : entry(entry(this.event.ticket_types, type), this.#categoryOf(spot));
  }

  /** @returns {Money|undefined} */
  #beforeFees(spot, type) {
    return this.#ofType(spot, type) ?? this.#seatPrice(spot) ?? entry(this.event.prices, this.#categoryOf(spot));
  }

  /** A spot without a price is free, but still has the fixed fees. @param {Spot} spot @param {string} type @param {Prices['fees']} fees */
  #withFees(spot, type, fees) {
    const { amount = 0, currency = fees.find(([, fee]) => fee.amount)?.[1].amount.currency } = this.#beforeFees(spot, type) ?? {};
    if (!currency || (this.isPackage && !this.#beforeFees(spot, type))) return undefined; // a package does not sell what it has no price for
    const adds = (taxes) => Object.values(taxes ?? {}).some((tax) => !tax.included && tax.percent > 0);
    const price = { amount, currency, type, fees: 0, perOrder: 0, plusTax: amount > 0 && adds(this.taxesOf(type)) };
    for (const [, fee] of fees) {
      const charged = feeOn(fee, amount, stepOf(currency));
      price.amount += charged;
      price.fees += charged;
      if (fee.per === 'booking' && fee.amount) price.perOrder += charged;
      price.plusTax ||= charged > 0 && adds(fee.taxes ?? this.event.taxes);
    }
    return price;
  }
}

/** Returns a fee on a price, in minor units. It is rounded half up to a multiple of `step`. @param {{amount?: Money, percent?: number, skip_free?: boolean, byPrice?: Record<number, number>}} fee @param {number} price @param {number} step */
export function feeOn(fee, price, step) {
  if (fee.byPrice) return fee.byPrice[price] ?? 0; // see season/prices.js
  if (fee.skip_free && price === 0) return 0;
  return fee.amount ? round(fee.amount.amount, 1, 1, step) : round(price, Math.round((fee.percent ?? 0) * 100), 100_00, step);
}

/** Returns amount × part / whole, rounded half up to a multiple of `step`. The product can exceed 2^53. */
function round(amount, part, whole, step) {
  const unit = BigInt(whole * step);
  return step * Number((BigInt(amount) * BigInt(part) + unit / 2n) / unit);
}

/** Looks up an operator-chosen name, which may be `constructor`. @template T @param {Record<string, T>|undefined} map @param {string} name @returns {T|undefined} */
export function entry(map, name) {
  return map && Object.hasOwn(map, name) ? map[name] : undefined;
}
