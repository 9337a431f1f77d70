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
  }

  get total() {
    return countPlaces(this.chosen);
  }

  /** @param {number} k @returns {number} */
  left(k) {
    return this.seats.free[k] ?? this.chart.areas[k].capacity;
  }

  /** @param {number} k @param {number} n @returns {number} the new number */
  set(k, n) {
    const to = Math.max(0, Math.min(n, this.left(k)));
    if (to > 0) this.chosen.set(k, to);
    else this.chosen.delete(k);
    return to;
  }

  /** Reduces the choice to the places that are left. @returns {number[]} areas with fewer chosen places */
  shrink() {
    return [...this.chosen.keys()].filter((k) => this.chosen.get(k) > this.left(k) && (this.set(k, this.left(k)), true));
  }

  clear() {
    this.chosen.clear();
  }

  /** Returns the choice as the `areas` of a reservation. @returns {{area_id: string, quantity: number}[]} */
  request() {
    return [...this.chosen].map(([k, quantity]) => ({ area_id: this.chart.areas[k].id, quantity }));
  }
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
