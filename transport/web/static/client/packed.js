/**
 * The names of the seat states, indexed by the numbers used in maps and deltas: `STATES[map.get(i)]` is `'held'`.
 *
 * @type {readonly SeatState[]}
 */
export const STATES = Object.freeze(/** @type {SeatState[]} */ (['available', 'held', 'booked', 'blocked']));
/** The state of a free seat. */
export const AVAILABLE = 0;
/** The state of a held seat. */
export const HELD = 1;
/** The state of a sold seat. */
export const BOOKED = 2;
/** The state of a seat that is not for sale, or is reserved for a channel. */
export const BLOCKED = 3;

/** @typedef {"available"|"held"|"booked"|"blocked"} SeatState */

/** For each value of a byte (four seats) the number of seats in each state. With it, counting 90,000 seats reads 22,500 bytes. */
const BYTE_COUNTS = (() => {
  const table = new Uint8Array(256 * 4);
  for (let byte = 0; byte < 256; byte++) {
    for (let shift = 0; shift < 8; shift += 2) table[byte * 4 + ((byte >> shift) & 3)]++;
  }
  return table;
})();

/**
 * The states of all seats of an event. Seats are numbered from 0 in chart order: section by section, row by row.
 *
 *     const chart = await usher.chart(event.chart_id);
 *     const seats = chart.sections.flatMap((section) => section.rows).flatMap((row) => row.seats);
 *     const { packed } = await usher.seats(event.event_id);
 *     const map = new PackedMap(seats.length, packed);
 *     seats.forEach((seat, i) => draw(seat, STATES[map.get(i)]));
 *
 * It uses two bits per seat: seat i is in byte ⌊i/4⌋, from bit 2·(i mod 4) up. Invariant: bytes.length === ⌈n/4⌉, and the unused bits
 * of the last byte are zero.
 */
export class PackedMap {
  /**
   * @param {number} n            how many seats
   * @param {Uint8Array} [bytes]  `packed` of usher.seats(), used without a copy; absent: all seats are available
   */
  constructor(n, bytes) {
    if (!Number.isInteger(n) || n < 0) throw new RangeError(`a seat map of ${n} seats`);
    const size = Math.ceil(n / 4);
    if (bytes && bytes.length !== size) throw new RangeError(`a map of ${n} seats is ${size} bytes, not ${bytes.length}`);
    /** How many seats there are. */
    this.n = n;
    /** @internal */
    this.bytes = bytes ?? new Uint8Array(size);
  }

  /** Returns the state of a seat: `STATES` has its name. @param {number} i @returns {0|1|2|3} */
  get(i) {
    return /** @type {0|1|2|3} */ ((this.bytes[i >> 2] >> ((i & 3) << 1)) & 3);
  }

  /** Changes the state of a seat, as reported by `onDelta`. @param {number} i @param {number} state  0…3 */
  set(i, state) {
    if (i < 0 || i >= this.n) throw new RangeError(`seat ${i} of ${this.n}`);
    const shift = (i & 3) << 1;
    this.bytes[i >> 2] = (this.bytes[i >> 2] & ~(3 << shift)) | ((state & 3) << shift);
  }

  /** Counts the seats in each state. @returns {{total: number, available: number, held: number, booked: number, blocked: number}} */
  counts() {
    const count = [0, 0, 0, 0];
    for (const byte of this.bytes) {
      const at = byte * 4;
      count[0] += BYTE_COUNTS[at];
      count[1] += BYTE_COUNTS[at + 1];
      count[2] += BYTE_COUNTS[at + 2];
      count[3] += BYTE_COUNTS[at + 3];
    }
    count[AVAILABLE] -= this.bytes.length * 4 - this.n; // the padding counts as available
    return { total: this.n, available: count[0], held: count[1], booked: count[2], blocked: count[3] };
  }

  /** Returns the states of all seats, one byte each, for drawing. @param {Uint8Array} [into]  to be filled; default: a new array @returns {Uint8Array} */
  unpack(into = new Uint8Array(this.n)) {
    for (let i = 0; i < this.n; i++) into[i] = (this.bytes[i >> 2] >> ((i & 3) << 1)) & 3;
    return into;
  }

  /** Returns a copy. @returns {PackedMap} */
  clone() {
    return new PackedMap(this.n, this.bytes.slice());
  }
}
