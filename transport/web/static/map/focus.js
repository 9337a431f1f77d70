/** How long a pointer must rest before what is under it counts as looked at, milliseconds. */
const DWELL_MS = 150;
/** The shortest time between two messages, milliseconds. The server reads at most 20 a second. */
const MIN_INTERVAL_MS = 250;
/** The largest number of seats in one focus. */
const MAX_SEATS = 64;

/**
 * Reports the buyer's focus to the server: the seat or section under the pointer or the keyboard's focus, otherwise the selected
 * seats. The server uses it for the heat map, which shows how contested seats are. It responds with the number of people who are
 * viewing the same seats, and the buyer's chance (0…1) of getting them. Seats and sections are chart indexes; −1 means none.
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
    this.gone = false; // whether reporting is suspended
    this.chosen = [];
    this.sent = { seat: -1, text: 'null' }; // the last focus sent: the seat pointed at, and the message as JSON
    this.sentAt = -MIN_INTERVAL_MS;
    /** The server's response to the last focus sent; null until it arrives. @type {{viewers: number, chance: number}|null} */
    this.look = null;
    this.timer = null;
  }

  /** Sets the seat or section that the buyer points at. @param {{seat: number, section: number}|null} target */
  hover(target) {
    this.target = target;
    this.#scheduleSend();
  }

  /** Suspends or resumes reporting. @param {boolean} away whether the page is hidden */
  away(away) {
    this.gone = away;
    this.#scheduleSend();
  }

  /** Sets the selected seats. @param {Iterable<number>} seats */
  chose(seats) {
    this.chosen = [...seats].slice(0, MAX_SEATS);
    this.#scheduleSend();
  }

  /** Stores the server's response to the last focus sent. @param {{viewers: number, chance: number}|null} look */
  told(look) {
    this.look = look;
  }

  /** @param {number} seat @returns {{viewers: number, chance: number}|null} viewers and chance of the seat, if it is the one looked at */
  at(seat) {
    return seat >= 0 && this.sent.seat === seat ? this.look : null;
  }

  #currentFocus() {
    const { target, chart, chosen } = this;
    if (this.gone) return null;
    if (target?.seat >= 0) return { seat_ids: [chart.ids[target.seat]] };
    if (target?.section >= 0) return { section: chart.sections[target.section].name };
    return chosen.length ? { seat_ids: chosen.map((i) => chart.ids[i]) } : null;
  }

  #scheduleSend() {
    clearTimeout(this.timer);
    this.timer = setTimeout(() => this.#sendIfChanged(), Math.max(DWELL_MS, this.sentAt + MIN_INTERVAL_MS - performance.now()));
  }

  #sendIfChanged() {
    const at = this.#currentFocus();
    const text = JSON.stringify(at);
    if (text === this.sent.text) return;
    this.sent = { seat: at ? this.target?.seat ?? -1 : -1, text };
    this.sentAt = performance.now();
    this.look = null;
    this.send(at);
  }
}
