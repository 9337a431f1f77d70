import { css, mix } from './colour.js';
import { isDark } from './drawings/palette.js';
import { Painter, pathThrough } from './drawings/painter.js';

/**
 * Draws what lies under the seats: the chart's drawings, the standing areas and the sections. In the overview (zoomed out too far for
 * single seats), a section's colour fades as it sells, and is grey when it is sold out. A section whose free seats are all outside
 * the price filter has no fill. Zoomed in, a section is drawn only if the chart has a shape for it.
 */
export class Ground {
  /** @param {import('./floor.js').Sale} sale @param {import('./layout/layout.js').Layout} layout @param {import('./drawings/pictures.js').Pictures} pictures */
  constructor(sale, layout, pictures) {
    this.sale = sale;
    this.layout = layout;
    this.painter = new Painter(layout.drawings, pictures, sale.words.text('map.stage'));
    /** The outline of each section. @type {Map<number, Path2D>} */
    this.paths = new Map([...layout.outlines].map(([s, { polygons }]) => [s, pathThrough(polygons)]));
  }

  /**
   * @param {OffscreenCanvasRenderingContext2D} g
   * @param {import('./viewport.js').Viewport} view
   * @param {number} dpr
   * @param {boolean} overview  whether the sections stand for their seats
   * @param {import('./floor.js').Look} look
   */
  draw(g, view, dpr, overview, look) {
    const { layout } = this;
    g.setTransform(view.scale * dpr, 0, 0, view.scale * dpr, view.tx * dpr, view.ty * dpr);
    g.lineJoin = g.lineCap = 'round';
    this.painter.paint(g, view, look.theme, ({ role, section, area }) => {
      if (role === 'area' && area >= 0) return this.ofArea(area, look);
      if (role !== 'section' || !layout.outlines.has(section)) return undefined;
      return overview ? this.ofSection(section, look) : this.#coloursUnderSeats(section, look);
    });
    for (const { k, box } of layout.areas.filter(({ drawn }) => !drawn)) {
      const { fill, stroke } = this.ofArea(k, look);
      g.beginPath();
      g.roundRect(box.left, box.top, box.right - box.left, box.bottom - box.top, 6);
      Object.assign(g, { fillStyle: css(fill), strokeStyle: css(stroke), lineWidth: 1.5 / view.scale }).fill();
      g.stroke();
    }
    if (overview) this.#sections(g, view, look);
  }

  /** Draws the sections that the chart has no shapes for. A wide stroke gives each its rim, and round corners. */
  #sections(g, view, look) {
    for (const [s, { rim, box }] of this.layout.outlines) {
      if (!rim || !view.touches(box, 2 / view.scale)) continue;
      const { fill, stroke } = this.ofSection(s, look);
      const path = this.paths.get(s);
      const border = Math.min(rim, 1.25 / view.scale);
      Object.assign(g, { strokeStyle: css(stroke), lineWidth: 2 * rim }).stroke(path);
      g.fillStyle = g.strokeStyle = css(fill);
      g.lineWidth = Math.max(0.01, 2 * (rim - border));
      g.stroke(path);
      g.fill(path);
    }
  }

  #coloursUnderSeats(s, { theme, categories, seeThrough = false }) {
    const colour = categories[this.sale.chart.sections[s].category];
    if (seeThrough) return { stroke: colour };
    return { fill: mix(theme.ground, 0xffffff, isDark(theme) ? 0.05 : 0.8), stroke: mix(theme.ground, colour, 0.35) };
  }

  /** Returns the colours that a section has in the overview. @param {number} s @param {import('./floor.js').Look} look */
  ofSection(s, { theme, categories }) {
    const { chart, heat, range } = this.sale;
    if (range.excludes(s)) return { fill: theme.ground, stroke: theme.line };
    const hot = heat.ofSection(s);
    if (hot) return { fill: theme.heat[hot - 1], stroke: theme.heat[hot - 1] };
    const section = chart.sections[s];
    const share = range.left(s) / section.seats;
    const colour = categories[section.category];
    return share === 0 ? { fill: theme.sold, stroke: theme.sold } : { fill: mix(theme.ground, colour, 0.42 + 0.18 * share), stroke: colour };
  }

  /** Returns the colours of a standing area. @param {number} k @param {import('./floor.js').Look} look */
  ofArea(k, { theme, categories }) {
    const { chart, seats, range } = this.sale;
    if (seats.free[k] === 0) return { fill: theme.sold, stroke: theme.sold };
    const colour = categories[chart.areas[k].category];
    return range.hasArea(k) ? { fill: mix(theme.ground, colour, 0.26), stroke: colour } : { fill: theme.ground, stroke: theme.line };
  }
}
