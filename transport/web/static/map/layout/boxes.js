import { overlaps } from '../../event/box.js';

/** A box that spans more cells than this is kept in a list of its own. */
const MAX_CELLS = 64;

/**
 * A spatial hash that finds items by their bounding boxes. Unlike the seats' Grid, it accepts new items at any time.
 *
 * @template {{box: import('../../event/box.js').Box}} T
 */
export class Boxes {
  /** By cell. @type {Map<number|'large', T[]>} */
  #cells = new Map();

  /** @param {number} side  of a cell */
  constructor(side) {
    this.side = side;
  }

  /** @param {T} item */
  add(item) {
    for (const key of this.#keys(item.box) ?? [/** @type {const} */ ('large')]) {
      if (!this.#cells.get(key)?.push(item)) this.#cells.set(key, [item]);
    }
  }

  /** Reports whether something overlaps a box, and passes a test. @param {import('../../event/box.js').Box} box @param {(item: T) => boolean} [test] */
  some(box, test = () => true) {
    return [...this.#keys(box) ?? this.#cells.keys(), /** @type {const} */ ('large')].some((key) => this.#cells.get(key)?.some((item) => overlaps(item.box, box) && test(item)));
  }

  /**
   * Returns the keys of the cells that a box covers; null for more than MAX_CELLS. Distant cells may share a key, which only costs
   * time.
   */
  #keys({ left, top, right, bottom }) {
    const [x0, y0, x1, y1] = [left, top, right, bottom].map((at) => Math.floor(at / this.side));
    if ((x1 - x0 + 1) * (y1 - y0 + 1) > MAX_CELLS) return null;
    const keys = [];
    for (let y = y0; y <= y1; y++) for (let x = x0; x <= x1; x++) keys.push(y * 4096 + x);
    return keys;
  }
}
