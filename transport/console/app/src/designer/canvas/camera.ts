import { boxAt, middleOf } from '../../../../../web/static/event/box.js';
import { Viewport } from '../../../../../web/static/map/viewport.js';
import type { Box } from '../geometry/plane';
import type { Point } from '../model/design';

/** How far from the origin one can draw, in the design's units: 100,000 seats side by side. */
const EXTENT = 1e6;
/**
 * Zoom levels, in CSS pixels per unit of the design. `least` and `most` are the limits. `first` is the initial zoom, at which a
 * theatre fits on a laptop's screen. `fit` zooms in no further than `fitted`.
 */
const SCALES = { least: 0.02, most: 16, first: 1.6, fitted: 2.8 };
/** The space that `fit` leaves around a box for the buttons and the handles, CSS pixels. */
const MARGINS = { top: 56, side: 24, bottom: 56 };

/** The part of the design that is on the screen. Unlike a buyer's viewport, it may leave the chart. */
export class Camera extends Viewport {
  constructor() {
    super(boxAt(0, 0, EXTENT));
    this.margins = MARGINS;
    this.scale = SCALES.first;
  }

  override get minScale(): number {
    return SCALES.least;
  }

  override get maxScale(): number {
    return SCALES.most;
  }

  /** Sets the size. What was in the middle stays there. */
  override resize(width: number, height: number): void {
    const { x, y } = this.middle;
    Object.assign(this, { width, height });
    this.set(this.around(x, y, this.scale));
  }

  pan(dx: number, dy: number): void {
    this.set({ scale: this.scale, tx: this.tx + dx, ty: this.ty + dy });
  }

  /** Shows a box whole, or without one the origin. */
  fit(box: Box | undefined): void {
    const { x, y } = box ? middleOf(box) : { x: 0, y: 0 };
    this.set(this.around(x, y, box ? Math.max(SCALES.least, Math.min(SCALES.fitted, this.fitScale(box))) : SCALES.first));
  }

  /** Moves as little as it must to show a box. It zooms out if the box is too large, and in up to the scale `legible`. */
  reveal(box: Box, legible = 0): void {
    const scale = Math.max(SCALES.least, Math.min(this.fitScale(box), Math.max(this.scale, legible)));
    const { x, y } = middleOf(box);
    if (scale !== this.scale) return this.set(this.around(x, y, scale));
    this.follow({ x: box.left, y: box.top });
    this.follow({ x: box.right, y: box.bottom });
  }

  /** Pans until a point is within the margins. */
  follow(point: Point): void {
    const { x, y } = this.toScreen(point.x, point.y);
    const inward = (at: number, length: number, margin: number) => Math.max(0, Math.min(margin, length / 3) - at) - Math.max(0, at - length + Math.min(margin, length / 3));
    this.pan(inward(x, this.width, MARGINS.side), inward(y, this.height, MARGINS.top));
  }
}
