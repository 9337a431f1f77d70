import { contrast, inkOn, luminance, mix, parse } from '../colour.js';

/** @typedef {{ground: number, ink: number, muted: number}} Theme  the part of the map's theme that drawings need */

const GRASS = 0x3c9a52;
/** The channels of a grey differ by less than this. */
const MAX_GREY_SPREAD = 28;

/** @param {Theme} theme */
export function isDark({ ground }) {
  return luminance(ground) < 0.2;
}

/**
 * Adapts a chart's colour, which was chosen for a white page, to the theme. A dark theme inverts greys and dims other colours, by
 * mixing a share of up to `most` (0…1) into the background.
 *
 * @param {string} colour
 * @param {Theme} theme
 * @param {number} most  of the ink, or of a colour
 */
function adapted(colour, theme, most) {
  const c = parse(colour);
  if (!isDark(theme)) return c;
  const channels = [c >> 16, (c >> 8) & 255, c & 255];
  const [low, high] = [Math.min(...channels), Math.max(...channels)];
  return high - low < MAX_GREY_SPREAD ? mix(theme.ground, theme.ink, Math.min(most * 0.7, Math.sqrt(1 - high / 255) * most)) : mix(theme.ground, c, most * (1 - 0.5 * luminance(c)));
}

/** Returns the colours of a shape; undefined where it has none. @param {import('../../event/drawings.js').Drawing} drawing @param {Theme} theme @returns {{fill?: number, stroke?: number}} */
export function coloursOf({ kind, role, fill, stroke }, theme) {
  const shade = (part) => mix(theme.ground, theme.ink, part);
  const line = stroke ? adapted(stroke, theme, 0.9) : undefined;
  if (kind === 'line') return { stroke: line ?? shade(0.35) };
  if (fill) return { fill: adapted(fill, theme, 0.55), stroke: line };
  if (role === 'pitch') return { fill: mix(theme.ground, GRASS, isDark(theme) ? 0.45 : 0.72), stroke: line };
  if (role === 'table') return { fill: shade(0.07), stroke: line ?? shade(0.22) };
  return { fill: stroke && !role ? undefined : shade(role === 'stage' ? 0.15 : 0.07), stroke: line };
}

/** Returns the colour of a text or an icon: the chart's own, if that can be read on `under`. @param {string|undefined} colour @param {number} under @param {Theme} theme */
export function legible(colour, under, theme) {
  const wanted = colour ? [parse(colour), mix(parse(colour), theme.ink, 0.5)] : [theme.muted];
  return [...wanted, theme.ink].find((c) => contrast(c, under) >= (colour ? 3.5 : 4.5)) ?? inkOn(under);
}
