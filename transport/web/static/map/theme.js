import { css, distance } from './colour.js';

/** @type {CanvasRenderingContext2D|undefined} */
let pixel;

/** Returns the colour of a variable. The browser works it out, because a shop may write it in any way that CSS has. @param {HTMLElement} element @param {string} name */
function colourOf(element, name) {
  element.style.outlineColor = `var(--_map-${name})`;
  pixel ??= document.createElement('canvas').getContext('2d', { willReadFrequently: true });
  pixel.clearRect(0, 0, 1, 1);
  pixel.fillStyle = getComputedStyle(element).outlineColor;
  pixel.fillRect(0, 0, 1, 1);
  const [red, green, blue] = pixel.getImageData(0, 0, 1, 1).data;
  return (red << 16) | (green << 8) | blue;
}

/**
 * Reads the canvas's colours from the stylesheet, so that light, dark and forced schemes are decided in one place.
 *
 * @typedef {{ground: number, ink: number, muted: number, line: number, held: number, heldInk: number, booked: number, bookedInk: number,
 *            blocked: number, blockedInk: number, sold: number, mine: number, selected: number, selectedInk: number, focus: number, heat: number[]}} Theme
 * @param {HTMLElement} element
 * @returns {Theme}
 */
export function readTheme(element) {
  for (const name of ['held', 'held-ink', 'mine']) element.style.removeProperty(`--_map-${name}`); // apartFrom may have set these for the other scheme
  const colour = (name) => colourOf(element, name);
  return {
    ground: colour('ground'),
    ink: colour('ink'),
    muted: colour('muted'),
    line: colour('line'),
    held: colour('held'),
    heldInk: colour('held-ink'),
    booked: colour('booked'),
    bookedInk: colour('booked-ink'),
    blocked: colour('blocked'),
    blockedInk: colour('blocked-ink'),
    sold: colour('sold'),
    mine: colour('mine'),
    selected: colour('selected'),
    selectedInk: colour('selected-ink'),
    focus: colour('focus'),
    heat: [1, 2, 3, 4, 5, 6, 7].map((k) => colour(`heat-${k}`)),
  };
}

/** Colours by preference. The first one is used that differs from every category's colour by at least `apart`. */
const HELD = { names: ['held', 'held-2', 'held-3'], apart: 110 };
const MINE = { names: ['mine', 'mine-2', 'selected'], apart: 160 };

/**
 * Chooses colours for held and own seats: amber and green, or others if a category has such a colour. The key and the list then use
 * the same colours as the map.
 *
 * @param {Theme} theme
 * @param {number[]} categories
 * @param {HTMLElement} element  gets them as variables
 * @returns {Theme}
 */
export function apartFrom(theme, categories, element) {
  const colour = (name) => colourOf(element, name);
  const near = (name) => Math.min(...categories.map((c) => distance(c, colour(name))), Infinity);
  const pick = ({ names, apart }) => names.find((n) => near(n) >= apart) ?? [...names].sort((a, b) => near(b) - near(a))[0];
  const [held, mine] = [pick(HELD), pick(MINE)];
  const changed = { ...theme, held: colour(held), heldInk: colour(`${held}-ink`), mine: colour(mine) };
  if (held !== 'held') {
    element.style.setProperty('--_map-held', css(changed.held));
    element.style.setProperty('--_map-held-ink', css(changed.heldInk));
  }
  if (mine !== 'mine') element.style.setProperty('--_map-mine', css(changed.mine));
  return changed;
}

export function reducedMotion() {
  return matchMedia('(prefers-reduced-motion: reduce)').matches;
}
