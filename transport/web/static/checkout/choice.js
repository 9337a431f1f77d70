import { AVAILABLE } from '../client/packed.js';
import { Standing, placesOf } from './standing.js';

/**
 * What a shopper has chosen and does not hold yet: seats and places, those that others took, and the server's offers instead.
 * Invariant: no seat is both selected and lost.
 */
export class Choice {
  /** @param {import('../event/chart.js').Chart} chart @param {import('../event/seats.js').Seats} seats @param {number} most  the largest number of seats and places together */
  constructor(chart, seats, most) {
    this.chart = chart;
    this.seats = seats;
    this.most = most;
    /** @type {Set<number>} */
    this.selection = new Set();
    this.standing = new Standing(chart, seats);
    /** @type {Map<number, number>} chosen seats that others took, with their state at that time */
    this.lost = new Map();
    /** @type {string[][]} alternatives that the server offered */
    this.alternatives = [];
    /** @type {{wanted: string, got: string}[]} the server's replacements for seats that are gone */
    this.suggested = [];
    /** @type {number[]} the seats of a hold that ended */
    this.again = [];
  }

  /** The number of chosen seats and places. */
  get total() {
    return this.selection.size + this.standing.total;
  }

  /** Returns the choice as fields of a reservation. @returns {{seat_ids?: string[], areas?: {area_id: string, quantity: number}[]}} */
  request() {
    const wanted = {};
    if (this.selection.size) wanted.seat_ids = [...this.selection].map((i) => this.chart.ids[i]);
    if (this.standing.total) wanted.areas = this.standing.request();
    return wanted;
  }

  /** Chooses what an earlier reservation asked for. @param {{seat_ids?: string[], areas?: {area_id: string, quantity: number}[]}} request */
  restore({ seat_ids, areas }) {
    this.selection = new Set(this.chart.seatsOf(seat_ids ?? []));
    this.standing.chosen = placesOf(this.chart, areas);
  }

  /** Chooses these seats and no others. @param {number[]} wanted @returns {boolean} whether all of them are free */
  replace(wanted) {
    this.selection = new Set(wanted.filter((i) => i >= 0 && this.seats.state[i] === AVAILABLE).slice(0, this.most));
    this.forget();
    this.again = [];
    return this.selection.size === wanted.length;
  }

  /** Forgets the lost seats and the offers for them. */
  forget() {
    this.lost.clear();
    this.alternatives = [];
    this.suggested = [];
  }

  /** Clears the choice once it is held. */
  empty() {
    this.selection.clear();
    this.standing.clear();
    this.lost.clear();
    this.again = [];
  }

  /** @returns {number[]} the choice, with the server's replacements for the seats that are gone */
  withSuggested() {
    const instead = new Map(this.suggested.map(({ wanted, got }) => [this.chart.indexOf(wanted), this.chart.indexOf(got)]));
    const wanted = [...this.selection, ...this.lost.keys()];
    return wanted.map((i) => instead.get(i) ?? i);
  }

  /** @param {string[]} seatIds an alternative to the whole choice, or only to the lost seats @returns {number[]} the new choice */
  withAlternative(seatIds) {
    const offered = seatIds.map((id) => this.chart.indexOf(id));
    const kept = [...this.selection];
    const whole = kept.length + this.lost.size;
    return offered.length === whole || kept.length + offered.length > whole ? offered : [...kept, ...offered];
  }

  /** Removes the changed seats that others have now from the choice. @param {number[]} changed @returns {number[]} the removed seats */
  loseTaken(changed) {
    const gone = changed.filter((i) => this.selection.has(i) && this.seats.state[i] !== AVAILABLE);
    for (const i of gone) this.#lose(i);
    return gone;
  }

  /** Applies a refused reservation: removes what is gone, and keeps the server's offers. @param {import('../client/errors.js').UsherError} error */
  refused({ conflicts, areas, alternatives, suggested }) {
    for (const i of this.chart.seatsOf(conflicts.map((c) => c.seat_id))) this.#lose(i);
    this.seats.setFree(this.chart.areas.map(({ id }) => areas.find((a) => a.area_id === id)?.left));
    this.standing.shrink();
    this.alternatives = alternatives;
    this.suggested = suggested;
  }

  #lose(i) {
    this.selection.delete(i);
    this.lost.set(i, this.seats.state[i]);
  }
}
