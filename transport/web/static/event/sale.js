import { AVAILABLE, BOOKED, HELD } from '../client/packed.js';
import { Visitor } from './visitor.js';

/** @param {import('../usher.js').EventInfo} event @param {number} now milliseconds @returns {boolean} whether its sale has ended */
export function isOver(event, now) {
  return event.status === 'cancelled' || (event.offsale_at !== undefined && Date.parse(event.offsale_at) <= now);
}

/**
 * What can be bought at an event now, and the texts about it for buyers.
 *
 *     before   sales have not opened
 *     open     there is something to choose
 *     out      all of it is sold or held: seats come back when holds expire
 *     nothing  nothing has been put on sale, or it was taken off
 *     over     sales have ended
 *     cancelled  the event does not take place
 *     guest    only the shop sells: the visitor has no token
 *     ended    the visitor's token has ended
 */
export class Sale {
  /**
   * @param {object} o
   * @param {import('../usher.js').EventInfo} o.event
   * @param {import('./chart.js').Chart} o.chart
   * @param {import('./seats.js').Seats} o.seats
   * @param {import('./clock.js').ServerClock} o.clock
   * @param {Visitor} [o.visitor]  default: one who may do everything
   */
  constructor({ event, chart, seats, clock, visitor = new Visitor() }) {
    this.visitor = visitor;
    this.event = event;
    this.chart = chart;
    this.seats = seats;
    this.clock = clock;
  }

  /** @returns {"before"|"open"|"out"|"nothing"|"over"|"cancelled"|"guest"|"ended"} */
  get state() {
    if (this.event.status === 'cancelled') return 'cancelled';
    if (this.over) return 'over';
    if (this.visitor.state === 'guest' || this.visitor.state === 'ended') return this.visitor.state;
    if (this.opensIn > 0) return 'before';
    if (!this.seats.known || this.#free() > 0) return 'open';
    const { total } = this.seats;
    return total[HELD] + total[BOOKED] > 0 || this.chart.areas.length > 0 ? 'out' : 'nothing';
  }

  /** Milliseconds until sales open, 0 once they have. */
  get opensIn() {
    return this.event.onsale_at ? this.clock.left(this.event.onsale_at) : 0;
  }

  get over() {
    return isOver(this.event, this.clock.now());
  }

  /** The number of free seats and places. */
  #free() {
    const places = this.chart.areas.map((area, k) => this.seats.free[k] ?? area.capacity);
    return places.reduce((a, b) => a + b, this.seats.total[AVAILABLE]);
  }

  /** @returns {string} the heading while nothing is chosen */
  title() {
    return { before: 'Sales have not opened yet', open: 'Choose your seats', out: 'Sold out', nothing: 'Nothing is on sale', over: 'Sales have ended', cancelled: 'This event is cancelled', guest: 'Tickets are sold in the shop', ended: 'Your visit from the shop has ended' }[this.state];
  }

  /** @returns {string} what the buyer can do or wait for; '' if there is something to choose */
  hint() {
    const open = 'You can leave this page open: it shows them at once.';
    switch (this.state) {
      case 'before': return 'You can already look at the seats. When sales open, you can choose your seats here.';
      case 'out': return this.seats.total[HELD] > 0
        ? `Some seats are held by buyers who have not paid yet. Those that they do not buy come back within minutes. ${open}`
        : `Seats come back when buyers run out of time or cancel. ${open}`;
      case 'nothing': return `No seats are on sale here at the moment. They may be later. ${open}`;
      case 'over': return 'Tickets for this event are not sold here any more. Seats that you hold can still be booked.';
      case 'cancelled': return `${this.event.cancel_reason?.replace(/[^.!?]$/, '$&.') ?? ''} ${this.event.refunds ? 'If you have paid for tickets, your money goes back by itself.' : 'If you have tickets, please ask the box office.'}`;
      case 'guest': return 'Here you can look at the seats. To buy some, start in the shop where you heard of this event: its link brings you back here.';
      case 'ended': return 'To choose seats, open this page from the shop again.';
      default: return '';
    }
  }
}
