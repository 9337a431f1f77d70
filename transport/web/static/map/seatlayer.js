import { SEAT_RADIUS } from '../event/units.js';
import { LOOK, Sprites } from './sprites.js';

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
    const { g: buffer, image, pixels } = scratchLike(g.canvas);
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
    if (!any) return;
    buffer.putImageData(image, 0, 0);
    g.resetTransform();
    g.drawImage(buffer.canvas, 0, 0);
  }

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
