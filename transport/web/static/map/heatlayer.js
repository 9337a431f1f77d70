import { mix } from './colour.js';

/** The colour of seats without heat, and its share when mixed with the background. map.css has the same for the legend. */
const CALM = { colour: 0x5b8bc9, part: 0.5 };
/** The part of the heat's colour in the fill of a seat that is not free. */
const TAKEN_HEAT_SHARE = 0.6;

/**
 * The heat of seats and sections, which says how contested they are, as a class from 0 (quiet) to 7. A free seat has the colour of
 * its class, and a taken seat a shade of it under its usual mark. Zoomed out, sections have the colour of their class. Class 0 is
 * drawn in CALM.
 */
export class HeatLayer {
  /** @param {import('../event/chart.js').Chart} chart */
  constructor(chart) {
    this.on = false;
    this.classes = new Uint8Array(chart.n);
    this.sections = new Uint8Array(chart.sections.length);
  }

  /** Stores new classes. @param {{classes: Uint8Array, sections: Uint8Array, changed: {seats: number[]}|null}} h @returns {number[]|null} seats that look different now; null: all may */
  update({ classes, sections, changed }) {
    const { length } = this.classes;
    this.classes.set(classes.subarray(0, length));
    this.sections.set(sections.subarray(0, this.sections.length));
    return changed && changed.seats.filter((i) => i < length);
  }

  /** @param {number} i a seat @returns {number} its class; 0 while the heat is hidden */
  of(i) {
    return this.on ? this.classes[i] : 0;
  }

  /** @param {number} s a section */
  ofSection(s) {
    return this.on ? this.sections[s] : 0;
  }

  /** Returns the categories' colours, or one for all while the heat is shown. @param {import('./theme.js').Theme} theme @param {number[]} categories */
  categories(theme, categories) {
    return this.on ? categories.map(() => mix(theme.ground, CALM.colour, CALM.part)) : categories;
  }

  /**
   * Returns the sprite styles for seats with heat, ordered by seat state and then by class. None while the heat is hidden.
   *
   * @param {import('./theme.js').Theme} theme
   */
  looks(theme) {
    if (!this.on) return [];
    const taken = (fill, mark, shape) => theme.heat.map((colour) => ({ fill: mix(fill, colour, TAKEN_HEAT_SHARE), mark, shape }));
    return [
      ...theme.heat.map((fill) => ({ fill, shape: 'plain' })),
      ...taken(theme.held, theme.heldInk, 'ring'),
      ...taken(theme.booked, theme.ink, 'cross'),
      ...taken(theme.blocked, theme.blockedInk, 'bar'),
    ];
  }
}
