import { css, distance } from './colour.js';

/**
 * @typedef {{ground: number, ink: number, muted: number, line: number, held: number, heldInk: number, booked: number, bookedInk: number,
 *            blocked: number, blockedInk: number, sold: number, mine: number, selected: number, selectedInk: number, focus: number, heat: number[]}} Theme
 */

/** Variables for held and for own seats, by preference. The first is used whose colour differs from every category's by at least `apart`. */
const HELD = { names: ['held', 'held-2', 'held-3'], apart: 110 };
const MINE = { names: ['mine', 'mine-2', 'selected'], apart: 160 };

/** @type {CanvasRenderingContext2D|undefined} */
let pixel;

/**
 * Reads the canvas's colours from the stylesheet, so that light and dark are decided in one place. Held seats are amber and own ones
 * green, unless a category has such a colour. The legend and the list are then given the other colours too.
 *
 * @param {HTMLElement} map  is exempt from forced colours, which would all be the same
 * @param {number[]} categories  their colours
 * @returns {Theme}
 */
export function readTheme(map, categories) {
  const { style } = map.closest('section'); // around the map, the legend and the list
  for (const name of ['held', 'held-ink', 'mine']) style.removeProperty(`--_map-${name}`);
  const ground = ['Canvas', 'var(--_surface)', 'var(--_map-ground)'].reduce((under, colour) => colourOver(map, colour, under), 0xffffff);
  const colour = (name) => colourOver(map, `var(--_map-${name})`, ground);
  const [held, mine] = [HELD, MINE].map((choice) => apartFrom(categories, choice, colour));
  const theme = {
    ground,
    ink: colour('ink'),
    muted: colour('muted'),
    line: colour('line'),
    held: colour(held),
    heldInk: colour(`${held}-ink`),
    booked: colour('booked'),
    bookedInk: colour('booked-ink'),
    blocked: colour('blocked'),
    blockedInk: colour('blocked-ink'),
    sold: colour('sold'),
    mine: colour(mine),
    selected: colour('selected'),
    selectedInk: colour('selected-ink'),
    focus: colour('focus'),
    heat: [1, 2, 3, 4, 5, 6, 7].map((k) => colour(`heat-${k}`)),
  };
  if (held !== 'held') {
    style.setProperty('--_map-held', css(theme.held));
    style.setProperty('--_map-held-ink', css(theme.heldInk));
  }
  if (mine !== 'mine') style.setProperty('--_map-mine', css(theme.mine));
  return theme;
}

/**
 * Returns how a colour looks on top of another. The browser works it out, because a shop may write it in any way that CSS has, also as
 * `transparent`.
 *
 * @param {HTMLElement} element @param {string} colour  CSS @param {number} under
 */
function colourOver(element, colour, under) {
  element.style.outlineColor = colour;
  pixel ??= document.createElement('canvas').getContext('2d', { willReadFrequently: true });
  for (const fill of [css(under), getComputedStyle(element).outlineColor]) {
    pixel.fillStyle = fill;
    pixel.fillRect(0, 0, 1, 1);
  }
  const [red, green, blue] = pixel.getImageData(0, 0, 1, 1).data;
  return (red << 16) | (green << 8) | blue;
}

/** Returns the first name whose colour is far enough from the categories', or else the farthest. */
function apartFrom(categories, { names, apart }, colourOf) {
  const gaps = names.map(colourOf).map((colour) => Math.min(...categories.map((c) => distance(c, colour))));
  return names.find((_, k) => gaps[k] >= apart) ?? names[gaps.indexOf(Math.max(...gaps))];
}

export function reducedMotion() {
  return matchMedia('(prefers-reduced-motion: reduce)').matches;
}
