/**
 * The number of places chosen in each standing area. Never more than are left, as far as the page knows.
 */
export class Standing {
  /** @param {import('../event/chart.js').Chart} chart @param {import('../event/seats.js').Seats} seats */
  constructor(chart, seats) {
    this.chart = chart;
    this.seats = seats;
    /** @type {Map<number, number>} area → places, at least one */
    this.chosen = new Map();
    /** @type {Map<number, string[]>} area → the ticket types of its first places; '' is none */
    this.types = new Map();
    /** @type {Map<number, number>} area → places that are not free, but the buyer's */
    this.held = new Map();
  }

  get total() {
    return countPlaces(this.chosen);
  }

  /**
   * Returns how many places the buyer can have in area `k`: the free ones, and those that they hold.
   *
   * @param {number} k
   * @returns {number}
   */
  left(k) {
    return (this.seats.free[k] ?? this.chart.areas[k].capacity) + (this.held.get(k) ?? 0);
  }

  /** Chooses `n` places in area `k`, or as many as are left. @param {number} k @param {number} n @returns {number} the new number */
  set(k, n) {
    const to = Math.max(0, Math.min(n, this.left(k)));
    if (to > 0) this.chosen.set(k, to);
    else this.chosen.delete(k);
    this.types.set(k, this.typesIn(k));
    return to;
  }

  /** Reduces the choice to the places that are left. @returns {number[]} areas with fewer chosen places */
  shrink() {
    return [...this.chosen.keys()].filter((k) => this.chosen.get(k) > this.left(k) && (this.set(k, this.left(k)), true));
  }

  clear() {
    this.chosen.clear();
    this.types.clear();
  }

  /** @param {number} k @returns {string[]} the ticket type of each chosen place */
  typesIn(k) {
    return Array.from({ length: this.chosen.get(k) ?? 0 }, (_, place) => this.types.get(k)?.[place] ?? '');
  }

  /** Chooses what a reservation asked for. @param {import('../usher.js').HoldRequest['areas']} areas */
  restore(areas = []) {
    this.chosen = placesOf(this.chart, areas);
    const types = ({ ticket_types = {} }) => Object.entries(ticket_types).flatMap(([type, n]) => Array(n).fill(type));
    this.types = new Map(areas.map((area) => [this.chart.areas.findIndex((a) => a.id === area.area_id), types(area)]));
  }

  /** Returns the choice as the `areas` of a reservation. @returns {import('../usher.js').HoldRequest['areas']} */
  request() {
    return [...this.chosen].map(([k, quantity]) => ({ area_id: this.chart.areas[k].id, quantity, ...countTypes(this.typesIn(k)) }));
  }
}

/** Returns the field `ticket_types` of a request; nothing if no ticket has a type. @param {string[]} types */
export function countTypes(types) {
  const named = types.filter(Boolean).sort();
  return named.length > 0 ? { ticket_types: Object.fromEntries(named.map((type) => [type, named.filter((t) => t === type).length])) } : {};
}

/** Converts a list of areas from the API to a map from area index to places. @param {import('../event/chart.js').Chart} chart @param {{area_id: string, quantity: number}[]} [areas] @returns {Map<number, number>} */
export function placesOf(chart, areas) {
  /** @type {[number, number][]} */
  const found = (areas ?? []).map(({ area_id, quantity }) => [chart.areas.findIndex((a) => a.id === area_id), quantity]);
  return new Map(found.filter(([k]) => k >= 0));
}

/** @param {Map<number, number>} places */
export function countPlaces(places) {
  return [...places.values()].reduce((a, b) => a + b, 0);
}
