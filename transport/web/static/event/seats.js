import { AVAILABLE } from '../client/packed.js';

/** @typedef {{seat: (i: number, state: number) => number, area: (k: number, left: number) => number}} Reach  turns what everybody is told into what a channel's buyer can have */

/**
 * The state of every seat of the event, and the counts of seats in each state.
 * Invariant: for each section the four counts add up to its seats, and the totals are the sums over sections.
 */
export class Seats {
  /** @type {Reach|undefined} */
  #reach;
  /** `state` and `free` without the reach. */
  #told;

  /** @param {import('./chart.js').Chart} chart */
  constructor(chart) {
    this.chart = chart;
    this.state = new Uint8Array(chart.n);
    this.bySection = new Int32Array(chart.sections.length * 4);
    this.total = new Int32Array(4);
    this.version = 0;
    this.known = false;
    /** @type {(number|null)[]} places left in each standing area; null: not known */
    this.free = chart.areas.map(() => null);
    this.#told = { state: this.state.slice(), free: [...this.free] };
    this.#recount();
  }

  /** @param {Reach} reach @returns {number[]} indexes whose state changed */
  setReach(reach) {
    this.#reach = reach;
    this.setFree(this.#told.free);
    return this.known ? this.apply([...this.#told.state.entries()], this.version) : [];
  }

  /** Notes a seat's public state, and returns the one for this buyer. @param {number} i @param {number} state */
  #see(i, state) {
    this.#told.state[i] = state;
    return this.#reach ? this.#reach.seat(i, state) : state;
  }

  /** Replaces all states. @param {import('../client/packed.js').PackedMap} map @param {number} version @returns {number[]} indexes that changed */
  replace(map, version) {
    const before = this.state.slice();
    // The map may have up to three seats more than the chart, if its length was derived from a byte count.
    for (let i = 0; i < this.chart.n; i++) this.state[i] = this.#see(i, map.get(i));
    this.version = version;
    this.#recount();
    const changed = [];
    if (this.known) for (let i = 0; i < before.length; i++) if (before[i] !== this.state[i]) changed.push(i);
    this.known = true;
    return changed;
  }

  /** @param {[number, number][]} changes @param {number} version @returns {number[]} indexes whose state changed */
  apply(changes, version) {
    const changed = [];
    for (const [i, told] of changes) {
      if (i >= this.chart.n) continue;
      const from = this.state[i];
      const to = this.#see(i, told);
      if (from === to) continue;
      const at = this.chart.section[i] * 4;
      this.bySection[at + from]--;
      this.bySection[at + to]++;
      this.total[from]--;
      this.total[to]++;
      this.state[i] = to;
      changed.push(i);
    }
    this.version = version;
    return changed;
  }

  /** @param {(number|undefined)[]} left by area; an area without a number keeps the one that it had */
  setFree(left) {
    left.forEach((n, k) => {
      if (typeof n !== 'number') return;
      this.#told.free[k] = n;
      this.free[k] = this.#reach?.area(k, n) ?? n;
    });
  }

  /** @param {number} section @returns {number} seats that can be bought */
  left(section) {
    return this.bySection[section * 4 + AVAILABLE];
  }

  #recount() {
    this.bySection.fill(0);
    this.total.fill(0);
    for (let i = 0; i < this.state.length; i++) {
      this.bySection[this.chart.section[i] * 4 + this.state[i]]++;
      this.total[this.state[i]]++;
    }
  }
}
