import { AVAILABLE, BLOCKED } from '../client/packed.js';
import { entry } from '../event/prices.js';

/** The largest number of prices to choose from. An event that prices each seat has thousands. */
const MOST_STEPS = 24;

/**
 * The prices that the buyer looks for, from `low` to `high` in minor units, and the seats outside that range. These are only dimmed;
 * they can still be chosen. What has no price counts as free of charge, unless a package leaves it out.
 */
export class PriceRange {
  low = -Infinity;
  high = Infinity;

  /**
   * @param {import('../event/chart.js').Chart} chart
   * @param {import('../event/seats.js').Seats} seats
   * @param {import('../event/prices.js').Prices} prices
   */
  constructor(chart, seats, prices) {
    this.chart = chart;
    this.seats = seats;
    this.prices = prices;
    this.amounts = new Float64Array(chart.n);
    /** By seat: 1 if its price is outside the range. */
    this.outside = new Uint8Array(chart.n);
    this.readPrices();
  }

  get active() {
    return this.low > -Infinity || this.high < Infinity;
  }

  /** Reads the event's prices again. The range stays, because it is what the buyer can spend. */
  readPrices() {
    const { chart, prices, amounts } = this;
    const all = new Set();
    /** The prices of each category that has seats or places. @type {({low: number, high: number, priced: boolean, lowest?: import('../event/prices.js').FirstPrice}|undefined)[]} */
    this.ofCategory = [];
    const note = (price, category) => {
      if (!price && prices.isPackage) return 0;
      const amount = price?.amount ?? 0;
      const { low = amount, high = amount, priced = false, lowest } = this.ofCategory[category] ?? {};
      this.ofCategory[category] = { low: Math.min(low, amount), high: Math.max(high, amount), priced: priced || Boolean(price), lowest: amount <= low ? price : lowest };
      this.currency = price?.currency ?? this.currency;
      all.add(amount);
      return amount;
    };
    const byCategory = [];
    const ofSeat = (seat) => note(prices.first({ seat }), chart.category[seat]);
    const own = prices.event.seat_prices; // of the other seats, one tells the price of its category
    for (let i = 0; i < chart.n; i++) amounts[i] = own && entry(own, chart.ids[i]) ? ofSeat(i) : (byCategory[chart.category[i]] ??= ofSeat(i));
    chart.areas.forEach(({ category }, area) => note(prices.first({ area }), category));
    const sorted = [...all].sort((a, b) => a - b);
    const count = Math.min(MOST_STEPS, sorted.length);
    /** The amounts to choose from, ascending, with the lowest and the highest. @type {number[]} */
    this.steps = Array.from({ length: count }, (_, k) => sorted[k && Math.round((k * (sorted.length - 1)) / (count - 1))]);
    this.set(this.low, this.high);
    this.followSeats();
  }

  /** Gives each category that has something free the lowest price of what is free. @returns {boolean} whether a price has changed */
  followSeats() {
    const { chart, seats, prices, amounts } = this;
    if (!prices.event.seat_prices) return false;
    /** The cheapest free seat of each category. @type {number[]} */
    const cheapest = [];
    for (let i = 0; i < chart.n; i++) {
      const best = cheapest[chart.category[i]];
      if (seats.state[i] === AVAILABLE && (best === undefined || amounts[i] < amounts[best])) cheapest[chart.category[i]] = i;
    }
    const before = this.ofCategory.map((span) => span.low).join();
    this.ofCategory.forEach((span, c) => {
      const free = chart.areas.map(({ category }, area) => category === c && seats.free[area] !== 0 && prices.first({ area }));
      const [lowest] = [...free, c in cheapest && prices.first({ seat: cheapest[c] })].filter(Boolean).sort((a, b) => a.amount - b.amount);
      if (lowest) Object.assign(span, { low: lowest.amount, lowest });
    });
    return before !== this.ofCategory.map((span) => span.low).join();
  }

  /** Returns the notes that hold for all categories that cost something. @param {import('../texts/words.js').Words} words */
  notes(words) {
    const [first = [], ...others] = this.ofCategory.filter((span) => span.low > 0).map((span) => words.priceNotes(span.lowest));
    return first.filter((note) => others.every((notes) => notes.includes(note)));
  }

  /** @param {number} low @param {number} high */
  set(low, high) {
    [this.low, this.high] = [low, high];
    for (let i = 0; i < this.chart.n; i++) this.outside[i] = this.#has(this.amounts[i]) ? 0 : 1;
  }

  #has(amount) {
    return amount >= this.low && amount <= this.high;
  }

  /** @param {number} k an area */
  hasArea(k) {
    return this.#has(this.prices.first({ area: k })?.amount ?? 0);
  }

  /** Reports whether a package leaves an area out. It is not sold out then. @param {number} k */
  omitsArea(k) {
    return this.prices.isPackage && !this.prices.first({ area: k });
  }

  /** Reports whether a package leaves out all seats of some rows. Its map has no other seats as blocked. @param {number[]} rows */
  omitsRows(rows) {
    const isBlocked = ({ first, count }) => this.seats.state.subarray(first, first + count).every((state) => state === BLOCKED);
    return this.prices.isPackage && rows.every((r) => isBlocked(this.chart.rows[r]));
  }

  /** @param {number} r a row @returns {number} its free seats in the range */
  leftInRow(r) {
    const { first, count } = this.chart.rows[r];
    let left = 0;
    for (let i = first; i < first + count; i++) if (this.seats.state[i] === AVAILABLE && !this.outside[i]) left++;
    return left;
  }

  /** @param {number} s a section @returns {number} its free seats in the range */
  left(s) {
    return this.active ? this.chart.sections[s].rows.reduce((n, r) => n + this.leftInRow(r), 0) : this.seats.left(s);
  }

  /** Returns a section's cheapest free seat in the range, and whether the others cost the same. Null if it has none. @param {number} s */
  cheapestIn(s) {
    const { chart, seats, amounts } = this;
    let [seat, most] = [-1, 0];
    for (const { first, count } of chart.sections[s].rows.map((r) => chart.rows[r])) {
      for (let i = first; i < first + count; i++) {
        if (seats.state[i] !== AVAILABLE || this.outside[i]) continue;
        if (seat < 0 || amounts[i] < amounts[seat]) seat = i;
        most = Math.max(most, amounts[i]);
      }
    }
    return seat < 0 ? null : { seat, price: this.prices.first({ seat }), only: most === amounts[seat] };
  }

  /** Reports whether a section has free seats, but none in the range. It is not sold out then. @param {number} s */
  excludes(s) {
    return this.left(s) === 0 && this.seats.left(s) > 0;
  }
}
