import { css } from './colour.js';
import { Grid } from './grid.js';
import { Ground } from './ground.js';
import { Labels, NUMBERS_FROM } from './labels.js';
import { SeatLayer } from './seatlayer.js';

/** Seat distance (CSS pixels) below which sections are drawn, and above which seats are. They cross-fade in between. */
const SECTIONS_BELOW = 2.6;
export const SEATS_ABOVE = 4.2;

/**
 * What is on sale, as all parts of the picture need it.
 *
 * @typedef {object} Sale
 * @property {import('../event/chart.js').Chart} chart
 * @property {import('../event/seats.js').Seats} seats
 * @property {import('./heatlayer.js').HeatLayer} heat
 * @property {import('./pricerange.js').PriceRange} range
 * @property {import('../texts/words.js').Words} words
 *
 * @typedef {import('../event/chart.js').Box} Box
 * @typedef {{theme: import('./theme.js').Theme, categories: number[]}} Look  the colours
 */

/** The picture of one floor: the ground, the seats on it, and the labels on top. A chart without floors has one. */
export class Floor {
  /** @param {Sale} sale @param {number} index  in the chart's floors */
  constructor(sale, index) {
    const { chart } = sale;
    this.sale = sale;
    this.index = index;
    this.grid = new Grid(chart.x, chart.y, chart.floors[index].box, seatsOn(chart, index));
    this.ground = new Ground(sale, index, this.grid);
    this.seats = new SeatLayer(sale, this.grid);
    this.labels = new Labels(sale, this.grid, this.ground);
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
    const seen = Math.min(1, Math.max(0, (view.pitch - SECTIONS_BELOW) / (SEATS_ABOVE - SECTIONS_BELOW)));
    g.resetTransform();
    g.fillStyle = css(look.theme.ground);
    g.fillRect(0, 0, g.canvas.width, g.canvas.height);
    this.ground.draw(g, view, dpr, 1 - seen, look);
    if (seen > 0) this.seats.draw(g, view, dpr, seen, look);
    labels.draw(g, view, dpr, 1 - seen, look);
  }

  /** Paints offscreen. It has labels of its own, so that those on the screen keep their places. */
  rehearse(g, view, dpr, look) {
    this.paint(g, view, dpr, look, new Labels(this.sale, this.grid, this.ground));
  }

  /** @param {number} i a seat */
  has(i) {
    const { chart } = this.sale;
    return chart.sections[chart.section[i]].floor === this.index;
  }

  /** Reports whether a seat is on this floor, and in a box or within `rim` of it. @param {number} i @param {Box} box */
  hasSeatIn(i, { left, top, right, bottom }, rim = 0) {
    const { x, y } = this.sale.chart;
    return x[i] > left - rim && x[i] < right + rim && y[i] > top - rim && y[i] < bottom + rim && this.has(i);
  }

  /** @param {number} i a seat @returns {Box} its middle */
  boxOf(i) {
    const { x, y } = this.sale.chart;
    return { left: x[i], top: y[i], right: x[i], bottom: y[i] };
  }

  /** Returns what changes with the state of seats: they themselves, or their sections while these show how many are left. @param {number[]} seats @param {number} pitch */
  changedBy(seats, pitch) {
    const { section, sections } = this.sale.chart;
    const here = seats.filter((i) => this.has(i));
    return pitch >= NUMBERS_FROM ? here.map((i) => this.boxOf(i)) : [...new Set(here.map((i) => section[i]))].map((s) => sections[s].box);
  }
}

/** @param {import('../event/chart.js').Chart} chart @param {number} floor */
function seatsOn(chart, floor) {
  const seats = [];
  for (let i = 0; i < chart.n; i++) if (chart.sections[chart.section[i]].floor === floor) seats.push(i);
  return seats;
}
