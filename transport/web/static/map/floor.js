import { boxAt, grown } from '../event/box.js';
import { SEAT_PITCH } from '../event/units.js';
import { css } from './colour.js';
import { Ground } from './ground.js';
import { Labels } from './labels.js';
import { SYMBOLS_FROM } from './layout/labelplan.js';
import { Layout } from './layout/layout.js';
import { SeatLayer } from './seatlayer.js';

/** How far a wheelchair badge may stand beside its section, CSS pixels. */
const BADGE_REACH = 24;

/**
 * What is on sale, as all parts of the picture need it.
 *
 * @typedef {object} Sale
 * @property {import('../event/chart.js').Chart} chart
 * @property {import('../event/seats.js').Seats} seats
 * @property {import('./heatlayer.js').HeatLayer} heat
 * @property {import('./pricerange.js').PriceRange} range
 * @property {import('../texts/words.js').Words} words
 * @property {boolean} counts  whether buyers are told how many seats are left
 * @property {boolean} cancelled  the event is, so that nothing has a price or a colour
 *
 * @typedef {import('../event/chart.js').Box} Box
 *
 * @typedef {object} Look
 * @property {import('./theme.js').Theme} theme
 * @property {number[]} categories  their colours
 * @property {(g: OffscreenCanvasRenderingContext2D, view: import('./viewport.js').Viewport) => void} [backdrop]  paints under all else, such as a designer's grid
 * @property {boolean} [seeThrough]  the backdrop stays visible between the seats of a section that has an outline
 */

/** The picture of one floor: the ground, the seats on it, and the labels on top. A chart without floors has one. */
export class Floor {
  /** @param {Sale} sale @param {number} index  in the chart's floors @param {import('./drawings/pictures.js').Pictures} pictures */
  constructor(sale, index, pictures) {
    this.sale = sale;
    this.index = index;
    this.layout = new Layout(sale.chart, index);
    this.ground = new Ground(sale, this.layout, pictures);
    this.seats = new SeatLayer(sale, this.layout.grid);
    this.labels = new Labels(sale, this.ground);
  }

  /**
   * Paints the part of the floor that a view shows, over all of a canvas.
   *
   * @param {OffscreenCanvasRenderingContext2D} g
   * @param {import('./viewport.js').Viewport} view
   * @param {number} dpr
   * @param {Look} look
   * @param {Labels} [labels]
   */
  paint(g, view, dpr, look, labels = this.labels) {
    const overview = view.pitch < this.layout.seatsFrom;
    g.resetTransform();
    g.fillStyle = css(look.theme.ground);
    g.fillRect(0, 0, g.canvas.width, g.canvas.height);
    look.backdrop?.(g, view);
    this.ground.draw(g, view, dpr, overview, look);
    if (!overview) this.seats.draw(g, view, dpr, look);
    else if (!this.sale.heat.on) this.seats.drawTaken(g, view, dpr, look);
    labels.draw(g, view, dpr, look);
  }

  /** Paints offscreen, to warm up fonts and code. It uses separate labels, so that those on the screen keep their places. */
  rehearse(g, view, dpr, look) {
    this.paint(g, view, dpr, look, new Labels(this.sale, this.ground));
  }

  /** @param {number} i a seat */
  has(i) {
    const { chart } = this.sale;
    return chart.sections[chart.section[i]].floor === this.index;
  }

  /** Reports whether a seat is on this floor, and in a box. @param {number} i @param {Box} box */
  hasSeatIn(i, { left, top, right, bottom }) {
    const { x, y } = this.sale.chart;
    return x[i] > left && x[i] < right && y[i] > top && y[i] < bottom && this.has(i);
  }

  /** @param {number} i a seat @returns {Box} its middle */
  boxOf(i) {
    const { x, y } = this.sale.chart;
    return boxAt(x[i], y[i]);
  }

  /**
   * Returns the boxes to repaint when these seats change state: the seats, or when zoomed out their whole sections. `pitch` is the
   * distance between neighbouring seats in CSS pixels.
   *
   * @param {number[]} seats
   * @param {number} pitch
   */
  changedBy(seats, pitch) {
    const { section } = this.sale.chart;
    const here = seats.filter((i) => this.has(i));
    return pitch >= SYMBOLS_FROM ? here.map((i) => this.boxOf(i)) : [...new Set(here.map((i) => section[i]))].map((s) => grown(this.layout.outlines.get(s).box, (BADGE_REACH * SEAT_PITCH) / pitch));
  }
}
