import { boxAt, grown, overlaps } from '../../event/box.js';
import { css, mix } from '../colour.js';
import { contains, measure } from '../layout/polygon.js';
import { drawIcon } from './icons.js';
import { coloursOf, isDark, legible } from './palette.js';
import { markPitch } from './pitch.js';

export const FONT = 'system-ui, -apple-system, "Segoe UI", Roboto, "Helvetica Neue", sans-serif';
/** Texts are set in this size and then scaled, because each new size costs the browser milliseconds. */
const FONT_SIZE = 32;
/** A text or an icon that is smaller than this cannot be read, and is left out, CSS pixels. */
const MIN_SIZE_PX = 4.5;
/** The largest size of a text that has no size of its own, in CSS pixels. */
const MAX_AUTO_TEXT_PX = 22;
/** When zoomed out, a text in a shape is enlarged to this size if the shape has room, in CSS pixels. */
const LEGIBLE_PX = 11;
/** The opacity of a picture in the dark, where a white plan would glare. */
const DIMMED = 0.22;

/** @typedef {import('../../event/drawings.js').Drawing} Drawing */

/** Paints the drawings of one floor onto a canvas. It knows nothing of seats or of a sale. */
export class Painter {
  /** @type {Map<Drawing, Path2D>} */
  #paths = new Map();
  /** The stage that a text is the label of. @type {Map<Drawing, Drawing>} */
  #stages;
  /** For each drawing, the box that it may paint in. */
  #reaches;
  /** The shape that a text or icon lies on, or null. @type {Map<Drawing, Drawing|null>} */
  #backings = new Map();

  /** @param {Drawing[]} drawings @param {import('./pictures.js').Pictures} pictures @param {string} stageName  for a stage that the chart has not labelled */
  constructor(drawings, pictures, stageName) {
    const stages = drawings.filter(({ role }) => role === 'stage');
    const stageUnder = ({ kind, x, y }) => (kind === 'text' || kind === 'icon') && stages.find(({ points }) => contains(points, x, y));
    const labelled = new Map(drawings.map((d) => [stageUnder(d), d]));
    this.drawings = drawings.map((d) => (d.role === 'stage' && !d.text && !labelled.has(d) ? { ...d, text: stageName } : d));
    this.#stages = new Map([...labelled].filter(([stage]) => stage).map(([stage, d]) => [d, stage]));
    // The width of a text is only estimated.
    this.#reaches = drawings.map((d) => grown((this.#stages.get(d) ?? d).box, d.strokeWidth + (d.kind === 'text' ? d.width / 2 : 0)));
    this.pictures = pictures;
  }

  /**
   * @param {OffscreenCanvasRenderingContext2D} g  transformed to chart units
   * @param {import('../viewport.js').Viewport} view
   * @param {import('./palette.js').Theme} theme
   * @param {(drawing: Drawing) => {fill?: number, stroke?: number}|undefined} [own]  colours that replace the chart's, as for a section on sale
   */
  paint(g, view, theme, own) {
    const pixel = 1 / view.scale;
    const colours = (d) => own?.(d) ?? coloursOf(d, theme);
    const seen = view.visible(2 * pixel);
    for (const [k, d] of this.drawings.entries()) {
      if (!overlaps(this.#reaches[k], seen)) continue;
      g.save();
      g.globalAlpha = d.opacity;
      const isSign = d.kind === 'text' || d.kind === 'icon';
      const fill = isSign || d.kind === 'image' ? undefined : this.#shape(g, d, colours(d), pixel);
      g.translate(d.x, d.y);
      g.rotate(d.angle);
      if (d.kind === 'image') this.#picture(g, d, theme);
      else if (d.role === 'pitch') this.#pitch(g, d, fill, pixel);
      if (d.text || d.icon) {
        const backing = fill === undefined ? this.#backing(d) : d;
        const under = mix(theme.ground, (backing && colours(backing).fill) ?? theme.ground, backing?.opacity ?? 0);
        if (d.text) write(g, d, d.kind === 'text' ? this.#stages.get(d) : d, css(legible(d.textColor, under, theme)), pixel);
        else if (d.width >= MIN_SIZE_PX * pixel) drawIcon(g, d.icon, 0, 0, Math.min(d.width, d.height), css(legible(d.fill, under, theme)));
      }
      g.restore();
    }
  }

  /** @param {OffscreenCanvasRenderingContext2D} g @param {Drawing} d @param {{fill?: number, stroke?: number}} colours @param {number} pixel */
  #shape(g, d, { fill, stroke }, pixel) {
    if (!this.#paths.has(d)) this.#paths.set(d, pathOf(d));
    if (fill !== undefined) {
      g.fillStyle = css(fill);
      g.fill(this.#paths.get(d));
    }
    if (stroke !== undefined) {
      g.strokeStyle = css(stroke);
      g.lineWidth = d.strokeWidth ? Math.max(d.strokeWidth, pixel / 2) : 1.5 * pixel;
      g.stroke(this.#paths.get(d));
    }
    return fill;
  }

  #pitch(g, d, grass, pixel) {
    const inner = d.kind === 'ellipse' ? Math.SQRT1_2 : 1;
    g.save();
    markPitch(g, { width: d.width * inner, height: d.height * inner }, grass, pixel);
    g.restore();
  }

  #picture(g, d, theme) {
    const { url, width, height } = d;
    const picture = this.pictures.get(url);
    if (isDark(theme)) g.globalAlpha *= DIMMED;
    g.imageSmoothingQuality = 'medium'; // else the thin lines of a plan break up from afar
    if (picture) g.drawImage(picture, -width / 2, -height / 2, width, height);
  }

  #backing(d) {
    if (!this.#backings.has(d)) {
      const isUnder = (other) => (other.fill || other.role) && other.kind !== 'icon' && overlaps(other.box, boxAt(d.x, d.y)) && contains(other.points, d.x, d.y);
      this.#backings.set(d, this.drawings.slice(0, this.drawings.indexOf(d)).findLast(isUnder) ?? null);
    }
    return this.#backings.get(d);
  }
}

/** Writes a text around the origin. In a shape it shrinks to fit, and grows to be legible. @param {OffscreenCanvasRenderingContext2D} g @param {Drawing} d @param {Drawing|undefined} shape */
function write(g, d, shape, colour, pixel) {
  g.font = `600 ${FONT_SIZE}px ${FONT}`;
  let size = d.textSize || Math.min(MAX_AUTO_TEXT_PX * pixel, d.height * 0.5);
  if (shape) size = Math.min(Math.max(size, Math.min(LEGIBLE_PX * pixel, shape.height * 0.8)), (Math.max(d.width, shape.width) * 0.85 * FONT_SIZE) / g.measureText(d.text).width);
  if (size < MIN_SIZE_PX * pixel) return;
  const middle = d.kind === 'polygon' && measure(d.points);
  if (middle && middle.area > 0) g.translate(middle.x - d.x, middle.y - d.y);
  g.scale(size / FONT_SIZE, size / FONT_SIZE);
  g.textAlign = 'center';
  g.textBaseline = 'middle';
  g.fillStyle = colour;
  g.fillText(d.text, 0, 1);
}

/** @param {Drawing} drawing */
function pathOf({ kind, x, y, width, height, angle, radius, points }) {
  if (kind !== 'ellipse' && !radius) return pathThrough([points], kind !== 'line');
  const [shape, path] = [new Path2D(), new Path2D()];
  if (kind === 'ellipse') shape.ellipse(0, 0, width / 2, height / 2, 0, 0, 2 * Math.PI);
  else shape.roundRect(-width / 2, -height / 2, width, height, radius);
  path.addPath(shape, new DOMMatrix().translate(x, y).rotate((angle * 180) / Math.PI));
  return path;
}

/** @param {[number, number][][]} polygons */
export function pathThrough(polygons, closed = true) {
  const path = new Path2D();
  for (const points of polygons) {
    points.forEach(([x, y], k) => (k ? path.lineTo(x, y) : path.moveTo(x, y)));
    if (points.length < 3) path.lineTo(points.at(-1)[0] + 0.01, points.at(-1)[1]); // a round cap needs a line
    else if (closed) path.closePath();
  }
  return path;
}
