import { stageOf } from '../client/stage.js';
import { billOf } from './bill.js';
import { countPlaces, placesOf } from './standing.js';

/**
 * The buyer's hold, if any: stores it, subscribes to it and describes it. Invariant: without a hold there are no seats, no places and
 * no watch.
 */
export class Held {
  /**
   * @param {object} o
   * @param {import('../event/chart.js').Chart} o.chart
   * @param {import('../event/clock.js').ServerClock} o.clock
   * @param {import('../client/live.js').Live} o.live
   * @param {import('./memory.js').Memory} o.memory
   * @param {import('../texts/words.js').Words} o.words
   * @param {(hold: object) => void} o.onTold  called when the live connection reports the hold
   */
  constructor(o) {
    this.chart = o.chart;
    this.clock = o.clock;
    this.live = o.live;
    this.memory = o.memory;
    this.words = o.words;
    this.onTold = o.onTold;
    this.#reset();
  }

  #reset() {
    /** @type {import('../usher.js').Hold|null} */
    this.hold = null;
    /** @type {number[]} */
    this.seats = [];
    /** @type {Map<number, number>} by area */
    this.places = new Map();
    /** @type {import('./bill.js').Bill|null} */
    this.bill = null;
    this.watch = null;
    /** @type {string|undefined} why the last payment failed, in words */
    this.failure = undefined;
  }

  /** Shows a hold, stores it for other tabs and reloads, and subscribes to its updates. @param {import('../usher.js').Hold} hold */
  follow(hold) {
    this.show(hold);
    this.memory.holds.add(hold);
    if (this.live.state !== 'closed') this.watch ??= this.live.watchHold(hold.hold_id, this.onTold); // closed: the elements were removed meanwhile
  }

  /** Shows a hold without following it. It may be over. @param {import('../usher.js').Hold} hold */
  show(hold) {
    this.renew(hold);
    this.seats = this.chart.seatsOf(hold.seat_ids ?? []);
    this.places = placesOf(this.chart, hold.areas);
    this.bill = billOf(this.hold);
  }

  /** The code of the hold's voucher; '' if it has none. */
  get voucher() {
    return this.hold?.price?.discounts?.[0]?.voucher ?? '';
  }

  /** @param {number} i a seat @returns {string} its ticket type; '' for none */
  typeOf(i) {
    return this.hold?.price?.places.find((p) => p.seat_id === this.chart.ids[i])?.ticket_type ?? '';
  }

  /** @param {number} k an area @returns {string[]} the ticket type of each place there */
  typesIn(k) {
    const own = this.hold?.price?.places.filter((p) => p.area_id === this.chart.areas[k].id) ?? [];
    return Array.from({ length: this.places.get(k) ?? 0 }, (_, place) => own[place]?.ticket_type ?? '');
  }

  /** Updates the fields of the same hold. @param {Partial<import('../usher.js').Hold>} hold */
  renew(hold) {
    this.clock.sync(hold.server_time);
    this.hold = { ...this.hold, ...hold };
  }

  /** The stage of its payment, by the newest data from the server. */
  get stage() {
    return this.hold ? stageOf(this.hold) : null;
  }

  /** Whether the hold can get more time. */
  get extendable() {
    const { extendable_until: limit, expires_at: end } = this.hold ?? {};
    return !limit || Date.parse(limit) > Date.parse(end);
  }

  drop() {
    this.watch?.close();
    if (this.hold) this.memory.holds.remove(this.hold.hold_id);
    this.#reset();
  }

  /** @returns {string} e.g. `2 seats and one place` */
  word() {
    return this.words.count(this.seats.length, countPlaces(this.places));
  }

  /** @returns {string} the time left to book, as a sentence */
  minutes() {
    return this.words.timeToBook(this.clock.left(this.hold.expires_at));
  }

  /** Returns a sentence for each seat that replaced a wanted one. @returns {string[]} */
  instead() {
    const name = (id) => this.words.together(this.chart, this.chart.seatsOf([id])) || id;
    return (this.hold?.substituted ?? []).map(({ wanted, got }) => this.words.text('hold.instead', { seat: name(got), wanted: name(wanted) }));
  }
}
