import { AVAILABLE } from '../client/packed.js';
import { Standing } from './standing.js';

/**
 * What a buyer has chosen and does not hold yet: seats and places, those that others took, and the server's offers instead.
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
    /** @type {Map<number, string>} ticket types by seat. They stay when a hold ends, for choosing the same seats again */
    this.types = new Map();
    /** @type {Set<number>} seats that are not free, but the buyer's: those of the hold that this choice is to change */
    this.held = new Set();
    /** The code of the voucher that is applied. */
    this.voucher = '';
    this.standing = new Standing(chart, seats);
    /** @type {Map<number, number>} chosen seats that others took, with their state at that time */
    this.lost = new Map();
    /** @type {string[][]} alternatives that the server offered */
    this.alternatives = [];
    /** @type {{wanted: string, got: string}[]} the server's replacements for seats that are gone */
    this.suggested = [];
    /**
     * The contents of the last hold that ended without a booking, for "choose again".
     *
     * @type {{seats: number[], areas: import('../usher.js').HoldRequest['areas']}|null}
     */
    this.again = null;
  }

  /** Returns what a hold has, as a choice. @param {import('../event/chart.js').Chart} chart @param {import('../event/seats.js').Seats} seats @param {number} most @param {import('./held.js').Held} held */
  static ofHold(chart, seats, most, held) {
    const choice = new Choice(chart, seats, most);
    choice.selection = new Set(held.seats);
    choice.types = new Map(held.seats.map((i) => [i, held.typeOf(i)]));
    choice.standing.chosen = new Map(held.places);
    choice.standing.types = new Map([...held.places.keys()].map((k) => [k, held.typesIn(k)]));
    choice.voucher = held.voucher;
    choice.own(held);
    return choice;
  }

  /** Lets the choice have the seats and places of a hold, although they are not free. @param {import('./held.js').Held} held */
  own(held) {
    this.held = new Set(held.seats);
    this.standing.held = held.places;
  }

  /** Reports whether a seat can be chosen. @param {number} i */
  isFree(i) {
    return this.seats.state[i] === AVAILABLE || this.held.has(i);
  }

  /** Returns each seat and place with its ticket type, in the order of the server's prices. @returns {import('./bill.js').Place[]} */
  places() {
    const typed = (place, type) => (type ? { ...place, ticket_type: type } : place);
    const ascending = (numbers) => [...numbers].sort((a, b) => a - b);
    return [
      ...ascending(this.selection).map((i) => typed({ seat_id: this.chart.ids[i] }, this.types.get(i))),
      ...ascending(this.standing.chosen.keys()).flatMap((k) => this.standing.typesIn(k).map((type) => typed({ area_id: this.chart.areas[k].id }, type))),
    ];
  }

  /** The number of chosen seats and places. */
  get total() {
    return this.selection.size + this.standing.total;
  }

  /** Returns the choice as fields of a reservation. @returns {import('../usher.js').HoldRequest} */
  request() {
    const wanted = {};
    const seats = [...this.selection].map((i) => ({ seat_id: this.chart.ids[i], ...(this.types.get(i) && { ticket_type: this.types.get(i) }) }));
    if (seats.some((seat) => seat.ticket_type)) wanted.seats = seats;
    else if (seats.length > 0) wanted.seat_ids = seats.map((seat) => seat.seat_id);
    if (this.standing.total) wanted.areas = this.standing.request();
    return wanted;
  }

  /** @param {import('../usher.js').HoldRequest} request @returns {import('../usher.js').HoldRequest} */
  withVoucher(request) {
    const voucher = this.voucher.trim();
    return { ...request, ...(voucher && { voucher }) };
  }

  /** Chooses what an earlier reservation asked for. @param {import('../usher.js').HoldRequest} request */
  restore({ seat_ids = [], seats = [], areas, voucher = '' }) {
    this.voucher = voucher;
    this.selection = new Set(this.chart.seatsOf([...seat_ids, ...seats.map((seat) => seat.seat_id)]));
    this.types = new Map(seats.map((seat) => [this.chart.indexOf(seat.seat_id), seat.ticket_type]));
    this.standing.restore(areas);
  }

  /** Chooses these seats and no others. @param {number[]} wanted @returns {boolean} whether all of them are free */
  replace(wanted) {
    // A replacement seat inherits the ticket type of the seat that it replaces, such as a child's ticket.
    const passedOn = [...this.selection, ...this.lost.keys()].filter((i) => !wanted.includes(i)).map((i) => this.types.get(i));
    for (const i of wanted) if (!this.selection.has(i) && passedOn.length > 0) this.types.set(i, passedOn.shift());
    this.selection = new Set(wanted.filter((i) => i >= 0 && this.seats.state[i] === AVAILABLE).slice(0, this.most));
    this.forget();
    this.again = null;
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
    this.again = null;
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

  /** Removes the seats that others have now from the choice. @returns {number[]} the removed seats */
  loseTaken() {
    const gone = [...this.selection].filter((i) => !this.isFree(i));
    for (const i of gone) this.#lose(i);
    return gone;
  }

  /** Applies a rejected reservation: removes the unavailable seats, and keeps the server's offers. @param {import('../client/errors.js').UsherError} error */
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
