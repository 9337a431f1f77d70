import { AVAILABLE } from '../client/packed.js';
import { SEAT_PITCH, SEAT_RADIUS } from '../event/units.js';
import { mix } from './colour.js';
import { LOOK, Sprites } from './sprites.js';

/** In the overview, the side of a taken seat's spot in chart units, and its opacity of 255. Neighbours merge into one patch. */
const SPOT = { side: 1.5 * SEAT_PITCH, opacity: 200 };

/** The buffer in which the seats of a tile are put together. All maps share it. @type {{g: OffscreenCanvasRenderingContext2D, image: ImageData, pixels: Uint32Array}|undefined} */
let scratch;

function scratchLike({ width, height }) {
  if (scratch?.image.width !== width || scratch.image.height !== height) {
    // willReadFrequently keeps the canvas in main memory, where putImageData is a copy and not an upload to the GPU.
    const g = new OffscreenCanvas(width, height).getContext('2d', { willReadFrequently: true });
    const image = g.createImageData(width, height);
    scratch = { g, image, pixels: new Uint32Array(image.data.buffer) };
  }
  return scratch;
}

/** Draws the buffer onto a tile. */
function layOver(g) {
  scratch.g.putImageData(scratch.image, 0, 0);
  g.resetTransform();
  g.drawImage(scratch.g.canvas, 0, 0);
}

/** Draws the seats by copying the pixels of sprites, which is about 40 times as quick as a canvas call for each. */
export class SeatLayer {
  /** @param {import('./floor.js').Sale} sale @param {import('./layout/grid.js').Grid} grid */
  constructor(sale, grid) {
    this.sale = sale;
    this.grid = grid;
  }

  /** @param {OffscreenCanvasRenderingContext2D} g @param {import('./viewport.js').Viewport} view @param {number} dpr @param {import('./floor.js').Look} look */
  draw(g, view, dpr, look) {
    const { chart, heat } = this.sale;
    const { image, pixels } = scratchLike(g.canvas);
    const scale = view.scale * dpr;
    const radius = Math.max(0.6, SEAT_RADIUS * scale);
    if (this.sprites?.radius !== radius || this.look !== look) this.sprites = new Sprites(look.theme, look.categories, radius, image.width, heat.looks(look.theme));
    this.look = look;
    const [dx, dy] = [view.tx, view.ty].map((t) => t * dpr - this.sprites.size / 2);
    let any = false;
    this.grid.runs(view.visible(), (items, from, to) => {
      if (!any) pixels.fill(0);
      any = true;
      for (let k = from; k < to; k++) this.#blit(image, pixels, this.#lookOf(items[k]), chart.x[items[k]] * scale + dx, chart.y[items[k]] * scale + dy);
    });
    if (any) layOver(g);
  }

  /** In the overview, pales the parts of sections that are taken. @param {OffscreenCanvasRenderingContext2D} g @param {import('./viewport.js').Viewport} view @param {number} dpr @param {import('./floor.js').Look} look */
  drawTaken(g, view, dpr, { theme }) {
    const { chart, seats, range } = this.sale;
    if (seats.total[AVAILABLE] === chart.n) return;
    const { image: { width, height }, pixels } = scratchLike(g.canvas);
    const scale = view.scale * dpr;
    const side = Math.max(1, Math.round(SPOT.side * scale));
    const [dx, dy] = [view.tx, view.ty].map((t) => t * dpr - side / 2);
    const pale = mix(theme.sold, theme.ground, 0.5);
    const [pixel] = new Uint32Array(Uint8Array.of(pale >> 16, pale >> 8, pale, SPOT.opacity).buffer);
    const filled = chart.sections.map((_, s) => range.left(s) > 0); // the others are grey or hollow
    let any = false;
    this.grid.runs(view.visible(), (items, from, to) => {
      for (let k = from; k < to; k++) {
        const i = items[k];
        if (seats.state[i] === AVAILABLE || !filled[chart.section[i]]) continue;
        if (!any) pixels.fill(0);
        any = true;
        const x = Math.round(chart.x[i] * scale + dx);
        const y = Math.round(chart.y[i] * scale + dy);
        for (let v = Math.max(0, y); v < y + side && v < height; v++) for (let u = Math.max(0, x); u < x + side && u < width; u++) pixels[v * width + u] = pixel;
      }
    });
    if (any) layOver(g);
  }

  /** Returns the index of a seat's sprite. Their order: the fixed ones of LOOK, one per category, then one per state and heat class. */
  #lookOf(i) {
    const { chart, seats, heat, range } = this.sale;
    if (range.outside[i]) return LOOK.OTHER_PRICE;
    const state = seats.state[i];
    const hot = heat.of(i);
    if (hot) return LOOK.FIRST_CATEGORY + this.look.categories.length + state * this.look.theme.heat.length + hot - 1;
    return state === 0 ? LOOK.FIRST_CATEGORY + chart.category[i] : state - 1;
  }

  /** Copies a sprite, with its top left corner at (fx, fy). */
  #blit({ width, height }, pixels, look, fx, fy) {
    const { sprites } = this;
    const { size, phases } = sprites;
    const x = Math.floor(fx);
    const y = Math.floor(fy);
    if (x <= -size || y <= -size || x >= width || y >= height) return;
    // Small sprites come in phases × phases variants, one for each subpixel position.
    const at = look * sprites.perLook + (phases === 1 ? 0 : Math.floor((fy - y) * phases) * phases + Math.floor((fx - x) * phases));
    const offsets = sprites.offsets[at];
    const values = sprites.values[at];
    const base = y * width + x;
    const cut = x < 0 || x + size > width;
    for (let k = 0; k < offsets.length; k++) {
      const p = base + offsets[k];
      if (p < 0 || p >= pixels.length || (cut && (x + (offsets[k] % width)) >>> 0 >= width)) continue;
      // Where the soft edges of two seats overlap, the denser pixel stays, so the order of drawing does not matter.
      if (pixels[p] >>> 24 <= values[k] >>> 24) pixels[p] = values[k];
    }
  }
}
