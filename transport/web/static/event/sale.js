import { AVAILABLE, BOOKED, HELD } from '../client/packed.js';
import { Visitor } from './visitor.js';

/** @param {import('../usher.js').EventInfo} event @param {number} now milliseconds @returns {boolean} whether its sale has ended */
export function isOver(event, now) {
  return event.status === 'cancelled' || (event.offsale_at !== undefined && Date.parse(event.offsale_at) <= now);
}

/** Reports whether an event is only a queue: it has no seats, and its date means nothing. @param {import('../usher.js').EventInfo} [event] */
export const isStandalone = (event) => Boolean(event?.waiting_room?.standalone);

/**
 * Says why an event is cancelled, and what becomes of the money. It promises no refund to a buyer with a chargeback, or with a refund
 * that the provider refuses.
 *
 * @param {import('../texts/words.js').Words} words @param {import('../usher.js').EventInfo} event @param {import('../usher.js').Booking[]} [bookings]  the buyer's
 */
export function cancellationWords(words, event, bookings = []) {
  const automatic = event.refunds && !bookings.some(({ ledger }) => ledger?.charged_back || ledger?.refunds?.refused);
  return words.sentences(event.cancel_reason, words.text(automatic ? 'sale.hint.refunds' : 'sale.hint.cancelled'));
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
   * @param {import('../texts/words.js').Words} o.words
   * @param {import('./mine.js').Mine} [o.mine]
   * @param {Visitor} [o.visitor]  default: one who may do everything
   * @param {import('../onsale/channel.js').Channel} [o.channel]
   * @param {import('../season/season.js').PackageSale} [o.season]
   */
  constructor({ event, chart, seats, clock, words, channel, season, mine, visitor = new Visitor() }) {
    this.mine = mine;
    this.season = season;
    this.channel = channel;
    this.words = words;
    this.visitor = visitor;
    this.event = event;
    this.chart = chart;
    this.seats = seats;
    this.clock = clock;
  }

  /** @returns {"before"|"open"|"out"|"nothing"|"over"|"cancelled"|"guest"|"ended"} */
  get state() {
    if (this.event.status === 'cancelled' && !this.season) return 'cancelled';
    if (this.over) return 'over';
    if (this.visitor.state === 'guest' || this.visitor.state === 'ended') return this.visitor.state;
    if (this.opensIn > 0) return 'before';
    if (!this.seats.known || this.#free() > 0) return 'open';
    if (this.channel?.only) return 'nothing'; // the event itself may be far from sold out
    const { total } = this.seats;
    return total[HELD] + total[BOOKED] > 0 || this.chart.areas.length > 0 ? 'out' : 'nothing';
  }

  /** Milliseconds until sales open, 0 once they have. */
  get opensIn() {
    const at = this.channel?.opensAt ?? this.event.onsale_at;
    return at ? this.clock.left(at) : 0;
  }

  get over() {
    return this.season ? this.season.closed : isOver(this.event, this.clock.now());
  }

  /** The number of free seats and places. */
  #free() {
    const places = this.chart.areas.map((area, k) => this.seats.free[k] ?? area.capacity);
    return places.reduce((a, b) => a + b, this.seats.total[AVAILABLE]);
  }

  /** @returns {string} the heading while nothing is chosen */
  title() {
    return this.words.text(this.state === 'guest' && this.visitor.refusal ? 'failure.other' : `sale.title.${this.state}`);
  }

  /** @returns {string} what the buyer can do or wait for; '' if there is something to choose */
  hint() {
    const { words, event, state } = this;
    if (state === 'open') return '';
    if (this.season?.hint) return this.season.hint;
    if (state === 'guest' && this.visitor.refusal) return this.visitor.refusal;
    if (state === 'cancelled') return cancellationWords(words, event, this.mine?.bookings);
    return words.text(state === 'out' && this.seats.total[HELD] > 0 ? 'sale.hint.held' : `sale.hint.${state}`);
  }
}
