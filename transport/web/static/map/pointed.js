import { h } from '../elements/dom.js';
import { union } from '../event/box.js';
import { css } from './colour.js';
import { markRadius, ring } from './marks.js';

/** How far a ring or an outline may reach beyond its box, CSS pixels. */
const REACH = 44;
/** The canvas grows and shrinks in steps of so many device pixels. */
const SIZE_STEP = 128;

/**
 * Shows what the buyer points at: the seat or section under the pointer, and the seat that has the focus in the list. Each is −1 for none.
 * The canvas is only as large as its drawing, because Chromium without a GPU copies it in every frame.
 */
export class Pointed {
  seat = -1;
  section = -1;
  focused = -1;

  /** @param {HTMLElement} host @param {import('../event/chart.js').Chart} chart */
  constructor(host, chart) {
    this.canvas = host.appendChild(h('canvas.pointed', { 'aria-hidden': 'true', hidden: true }));
    this.chart = chart;
  }

  /** @param {import('./viewport.js').Viewport} view @param {number} dpr @param {import('./theme.js').Theme} theme @param {import('./floor.js').Floor} floor */
  draw(view, dpr, theme, floor) {
    const { chart } = this;
    const seen = view.visible(REACH / view.scale);
    const rings = [{ i: this.seat, gap: 2, colour: theme.ink, width: 2 }, { i: this.focused, gap: 4, colour: theme.focus, width: 3 }].filter(({ i }) => i >= 0 && floor.hasSeatIn(i, seen));
    const path = floor.ground.paths.get(this.section);
    const box = [...rings.map(({ i }) => floor.boxOf(i)), ...(path ? [floor.layout.outlines.get(this.section).box] : [])].reduce(union, null);
    this.canvas.hidden = !box;
    if (!box) return;
    const { g, part } = this.#cover(box, view, dpr);
    if (path) outline(g, path, floor.layout.outlines.get(this.section).rim, part, theme.ink);
    for (const { i, gap, colour, width } of rings) {
      const { x, y } = part.toScreen(chart.x[i], chart.y[i]);
      ring(g, x, y, markRadius(view) + gap, colour, width);
    }
  }

  /** Clears the canvas, and lays it over a box of the chart. Returns `g`, which draws in CSS pixels, and `part`, the view within the canvas. */
  #cover(box, view, dpr) {
    const { canvas } = this;
    const [from, to] = [view.toScreen(box.left, box.top), view.toScreen(box.right, box.bottom)];
    const [left, top] = [from.x, from.y].map((at) => Math.floor(Math.max(0, at - REACH) * dpr) / dpr);
    const [width, height] = [Math.min(view.width, to.x + REACH) - left, Math.min(view.height, to.y + REACH) - top].map((side) => Math.max(1, Math.ceil((side * dpr) / SIZE_STEP)) * SIZE_STEP);
    if (canvas.width !== width || canvas.height !== height) Object.assign(canvas, { width, height });
    Object.assign(canvas.style, { width: `${width / dpr}px`, height: `${height / dpr}px`, transform: `translate(${left}px, ${top}px)` });
    const g = canvas.getContext('2d');
    g.setTransform(dpr, 0, 0, dpr, 0, 0);
    g.clearRect(0, 0, width / dpr, height / dpr);
    return { g, part: Object.assign(view.copy(), { tx: view.tx - left, ty: view.ty - top }) };
  }
}

/** Draws a line around a section: a wide stroke, of which the section itself is cut out. */
function outline(g, path, rim, view, colour) {
  g.save();
  g.transform(view.scale, 0, 0, view.scale, view.tx, view.ty);
  g.lineJoin = g.lineCap = 'round';
  g.strokeStyle = g.fillStyle = css(colour);
  g.lineWidth = 2 * rim + 5 / view.scale;
  g.stroke(path);
  g.globalCompositeOperation = 'destination-out';
  g.lineWidth = 2 * rim + 0.01;
  g.stroke(path);
  g.fill(path);
  g.restore();
}
