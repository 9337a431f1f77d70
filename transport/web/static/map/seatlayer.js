import { Sprites, LOOK } from './sprites.js';
import { SEAT_PITCH } from '../event/chart.js';

/** A seat's radius in chart units; neighbours at SEAT_PITCH keep a visible gap. */
export const SEAT_RADIUS = SEAT_PITCH * 0.42;
/** With more changes than this, one upload of the whole picture is cheaper than one for each seat. */
const SINGLE_UPLOADS = 400;

/**
 * The seats, as pixels in one buffer. 90,000 seats are drawn by copying sprites, not by 90,000 canvas calls
 * (2.7 ms against 113 ms), and a change redraws only that seat's pixels.
 */
export class SeatLayer {
  /**
   * @param {HTMLCanvasElement} canvas
   * @param {import('../event/chart.js').Chart} chart
   * @param {import('../event/seats.js').Seats} seats
   * @param {import('./grid.js').Grid} grid
   * @param {import('./heatlayer.js').HeatLayer} heat
   */
  constructor(canvas, chart, seats, grid, heat) {
    // willReadFrequently keeps the canvas in main memory, where putImageData is a copy and not an upload to the GPU.
    this.g = canvas.getContext('2d', { willReadFrequently: true });
    this.canvas = canvas;
    this.chart = chart;
    this.seats = seats;
    this.grid = grid;
    this.heat = heat;
    this.sprites = null;
  }

  /** Sets new colours. The next draw makes picture and sprites again. */
  reset(theme, categories) {
    this.theme = theme;
    this.categories = categories;
    this.sprites = null;
    this.image = null;
  }

  #prepare(view, dpr) {
    const { width, height } = this.canvas;
    if (!this.image || this.image.width !== width || this.image.height !== height) {
      this.image = this.g.createImageData(width, height);
      this.pixels = new Uint32Array(this.image.data.buffer);
      this.sprites = null;
    }
    const radius = Math.max(0.6, SEAT_RADIUS * view.scale * dpr);
    if (!this.sprites || this.sprites.radius !== radius) this.sprites = new Sprites(this.theme, this.categories, radius, width, this.heat.looks(this.theme));
    this.scale = view.scale * dpr;
    this.dx = view.tx * dpr - this.sprites.size / 2;
    this.dy = view.ty * dpr - this.sprites.size / 2;
  }

  /** @param {import('./viewport.js').Viewport} view @param {number} dpr @returns {number} seats drawn */
  draw(view, dpr) {
    this.#prepare(view, dpr);
    this.pixels.fill(0);
    let drawn = 0;
    this.grid.runs(view.visible(), (items, from, to) => {
      for (let k = from; k < to; k++) this.#blit(items[k]);
      drawn += to - from;
    });
    this.g.putImageData(this.image, 0, 0);
    return drawn;
  }

  /** Redraws these seats in place. The view must be the one of the last draw(). @param {number[]} changed */
  patch(changed) {
    if (!this.sprites) return;
    const { size } = this.sprites;
    const single = changed.length <= SINGLE_UPLOADS;
    for (const i of changed) {
      if (!this.#blit(i) || !single) continue;
      const x = Math.floor(this.chart.x[i] * this.scale + this.dx);
      const y = Math.floor(this.chart.y[i] * this.scale + this.dy);
      this.g.putImageData(this.image, 0, 0, x, y, size, size);
    }
    if (!single) this.g.putImageData(this.image, 0, 0);
  }

  #look(i) {
    const state = this.seats.state[i];
    const hot = this.heat.of(i);
    if (hot) return LOOK.FIRST_CATEGORY + this.categories.length + state * this.theme.heat.length + hot - 1;
    return state === 0 ? LOOK.FIRST_CATEGORY + this.chart.category[i] : state - 1;
  }

  /** @returns {boolean} whether any part of the seat is in the picture */
  #blit(i) {
    const { sprites, pixels } = this;
    const { width, height } = this.image;
    const { size, phases } = sprites;
    const fx = this.chart.x[i] * this.scale + this.dx;
    const fy = this.chart.y[i] * this.scale + this.dy;
    const x = Math.floor(fx);
    const y = Math.floor(fy);
    if (x <= -size || y <= -size || x >= width || y >= height) return false;
    const phase = phases === 1 ? 0 : Math.floor((fy - y) * phases) * phases + Math.floor((fx - x) * phases);
    const at = this.#look(i) * sprites.perLook + phase;
    const offsets = sprites.offsets[at];
    const values = sprites.values[at];
    const base = y * width + x;
    if (x >= 0 && y >= 0 && x + size <= width && y + size <= height) {
      // Where the soft edges of two seats overlap, the denser pixel stays, so the order of drawing does not matter.
      for (let k = 0; k < offsets.length; k++) {
        const p = base + offsets[k];
        if (pixels[p] >>> 24 <= values[k] >>> 24) pixels[p] = values[k];
      }
      return true;
    }
    for (let k = 0; k < offsets.length; k++) {
      const px = x + (offsets[k] % width);
      const py = y + Math.floor(offsets[k] / width);
      if (px >= 0 && px < width && py >= 0 && py < height) pixels[py * width + px] = values[k];
    }
    return true;
  }
}
