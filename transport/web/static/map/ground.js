import { overlaps } from '../event/box.js';
import { css, mix } from './colour.js';
import { outline, toPath } from './shapes.js';

/** Width of the stroke around a section's outline, chart units. It covers the outermost seats. */
export const RIM = 9;

/**
 * What is drawn under the seats: the stage, the standing areas, and the sections as fills. Zoomed out, a fill shows how many seats are
 * left: the category's colour fades to grey. One whose free seats all have other prices than the buyer wants is hollow. Zoomed in, a
 * fill is only a tint that groups the seats.
 */
export class Ground {
  /** @param {import('./floor.js').Sale} sale @param {number} floor @param {import('./grid.js').Grid} grid  has the floor's seats */
  constructor(sale, floor, grid) {
    const { chart } = sale;
    this.sale = sale;
    /** The floor's sections that have seats, each with its outline. @type {Map<number, Path2D>} */
    this.paths = new Map(chart.sections.flatMap((section, s) => (section.box && section.floor === floor ? [[s, toPath(outline(chart, section))]] : [])));
    this.areas = chart.areas.flatMap((area, k) => (area.floor === floor ? [{ ...area, k, box: shrunk(area.box, chart, grid) }] : []));
    /** @type {import('../event/chart.js').Box} all that is drawn */
    this.box = chart.floors[floor].box;
  }

  /**
   * @param {OffscreenCanvasRenderingContext2D} g
   * @param {import('./viewport.js').Viewport} view
   * @param {number} dpr
   * @param {number} solid  1 from afar, 0 close up
   * @param {import('./floor.js').Look} look
   */
  draw(g, view, dpr, solid, look) {
    const { theme, categories } = look;
    const { chart, range } = this.sale;
    g.setTransform(view.scale * dpr, 0, 0, view.scale * dpr, view.tx * dpr, view.ty * dpr);
    g.lineJoin = 'round';
    g.lineCap = 'round';
    for (const { box, category, k } of this.areas) {
      const [colour, tint] = range.hasArea(k) ? [categories[category] ?? theme.muted, 0.22] : [theme.muted, 0];
      block(g, [box.left, box.top, box.right - box.left, box.bottom - box.top], 10, mix(theme.ground, colour, tint), mix(theme.ground, colour, 0.6));
    }
    const seen = view.visible(RIM + 2 / view.scale);
    for (const [s, path] of this.paths) {
      if (!overlaps(chart.sections[s].box, seen)) continue;
      if (solid > 0 && range.excludes(s)) {
        g.strokeStyle = css(mix(theme.ground, theme.muted, 0.6 * solid));
        g.lineWidth = RIM + 2 / view.scale;
        g.stroke(path);
      }
      g.strokeStyle = g.fillStyle = css(mix(mix(theme.ground, categories[chart.sections[s].category], 0.07), this.fill(s, look), solid));
      g.lineWidth = RIM + (solid < 0.5 ? 4 : 0);
      g.stroke(path);
      g.fill(path);
    }
  }

  /** @param {number} s @param {import('./floor.js').Look} look @returns {number} the colour a section has from afar */
  fill(s, { theme, categories }) {
    const { chart, heat, range } = this.sale;
    if (range.excludes(s)) return theme.ground;
    const hot = heat.ofSection(s);
    if (hot) return theme.heat[hot - 1];
    const section = chart.sections[s];
    const share = range.left(s) / section.seats;
    // While a single seat is left, a section is never as pale as a sold-out one.
    return share === 0 ? theme.sold : mix(theme.sold, categories[section.category], 0.25 + 0.75 * share);
  }
}

/** Draws a rectangle with round corners. */
function block(g, rectangle, radius, fill, line) {
  g.beginPath();
  g.roundRect(...rectangle, radius);
  g.fillStyle = css(fill);
  g.fill();
  g.strokeStyle = css(line);
  g.lineWidth = 1.5;
  g.stroke();
}

/** Shrinks an area that covers seats until it covers none. */
function shrunk(box, chart, grid) {
  const [cx, cy] = [(box.left + box.right) / 2, (box.top + box.bottom) / 2];
  const [w, h] = [(box.right - box.left) / 2, (box.bottom - box.top) / 2];
  const sized = (f) => ({ left: cx - w * f, top: cy - h * f, right: cx + w * f, bottom: cy + h * f });
  let f = 1;
  while (f > 0.2 && !isClear(sized(f), chart, grid)) f *= 0.85;
  return sized(f);
}

function isClear(box, chart, grid) {
  let free = true;
  grid.runs(box, (items, from, to) => {
    for (let k = from; free && k < to; k++) {
      const i = items[k];
      free = chart.x[i] < box.left || chart.x[i] > box.right || chart.y[i] < box.top || chart.y[i] > box.bottom;
    }
  });
  return free;
}
