/** How long a pointer must rest before what is under it counts as looked at, milliseconds. */
const REST = 150;
/** The shortest time between two messages, milliseconds. The server reads at most 20 a second. */
const GAP = 250;
/** The largest number of seats in one focus. */
const MOST = 64;

/**
 * Tells the server what the buyer looks at, for the event's heat: the seat or section under the pointer or with the keyboard's
 * focus, otherwise the chosen seats.
 */
export class Focus {
  /**
   * @param {object} o
   * @param {import('../event/chart.js').Chart} o.chart
   * @param {(at: {seat_ids?: string[], section?: string}|null) => void} o.send
   */
  constructor({ chart, send }) {
    this.chart = chart;
    this.send = send;
    this.target = null;
    this.gone = false;
    this.chosen = [];
    this.sent = { seat: -1, text: 'null' };
    this.sentAt = -GAP;
    /** @type {{viewers: number, chance: number}|null} viewers and chance of the focus that was sent last */
    this.look = null;
    this.timer = null;
  }

  /** @param {{seat: number, section: number}|null} target */
  hover(target) {
    this.target = target;
    this.#soon();
  }

  /** @param {boolean} away whether the page is hidden */
  away(away) {
    this.gone = away;
    this.#soon();
  }

  /** @param {Iterable<number>} seats */
  chose(seats) {
    this.chosen = [...seats].slice(0, MOST);
    this.#soon();
  }

  /** @param {{viewers: number, chance: number}|null} look */
  told(look) {
    this.look = look;
  }

  /** @param {number} seat @returns {{viewers: number, chance: number}|null} viewers and chance of the seat, if it is the one looked at */
  at(seat) {
    return seat >= 0 && this.sent.seat === seat ? this.look : null;
  }

  #wanted() {
    const { target, chart, chosen } = this;
    if (this.gone) return null;
    if (target?.seat >= 0) return { seat_ids: [chart.ids[target.seat]] };
    if (target?.section >= 0) return { section: chart.sections[target.section].name };
    return chosen.length ? { seat_ids: chosen.map((i) => chart.ids[i]) } : null;
  }

  #soon() {
    clearTimeout(this.timer);
    this.timer = setTimeout(() => this.#say(), Math.max(REST, this.sentAt + GAP - performance.now()));
  }

  #say() {
    const at = this.#wanted();
    const text = JSON.stringify(at);
    if (text === this.sent.text) return;
    this.sent = { seat: at ? this.target?.seat ?? -1 : -1, text };
    this.sentAt = performance.now();
    this.look = null;
    this.send(at);
  }
}
