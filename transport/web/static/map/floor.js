import { css } from './colour.js';
import { Grid } from './grid.js';
import { Ground } from './ground.js';
import { Labels } from './labels.js';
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
 * @typedef {{theme: import('./theme.js').Theme, categories: number[], still: boolean}} Look  `still`: the buyer wants no motion
 */

/** The picture of one floor: the ground, the seats on it, and the labels on top. A chart without floors has one. */
export class Floor {
  /** @param {Sale} sale @param {number} index  in the chart's floors */
  constructor(sale, index) {
    const { chart } = sale;
    this.index = index;
    this.grid = new Grid(chart.x, chart.y, chart.floors[index].box, seatsOn(chart, index));
    this.ground = new Ground(sale, index, this.grid);
    this.seats = new SeatLayer(sale, this.grid);
    this.labels = new Labels(sale, this.grid, this.ground);
  }

  /** Paints the part of the floor that a view shows, over all of a canvas. @param {OffscreenCanvasRenderingContext2D} g @param {import('./viewport.js').Viewport} view @param {number} dpr @param {Look} look */
  paint(g, view, dpr, look) {
    const seen = Math.min(1, Math.max(0, (view.pitch - SECTIONS_BELOW) / (SEATS_ABOVE - SECTIONS_BELOW)));
    g.resetTransform();
    g.fillStyle = css(look.theme.ground);
    g.fillRect(0, 0, g.canvas.width, g.canvas.height);
    this.ground.draw(g, view, dpr, 1 - seen, look);
    if (seen > 0) this.seats.draw(g, view, dpr, seen, look);
    this.labels.draw(g, view, dpr, 1 - seen, look);
  }
}

/** @param {import('../event/chart.js').Chart} chart @param {number} floor */
function seatsOn(chart, floor) {
  const seats = [];
  for (let i = 0; i < chart.n; i++) if (chart.sections[chart.section[i]].floor === floor) seats.push(i);
  return seats;
}
