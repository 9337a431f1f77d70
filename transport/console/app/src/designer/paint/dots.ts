// Overlays that put something on each of many seats.
import { css, parse } from '../../../../../web/static/map/colour.js';
import type { Overlay, View } from '../editor';
import type { Point } from '../model/design';

type Context = CanvasRenderingContext2D;

/** Below this radius, in device pixels, there can be too many seats in view for a path each. */
const SMALL = 6;

/** Calls `draw` with the screen position of each seat in view. */
export function eachInView(view: View, seats: readonly Point[], draw: (x: number, y: number, index: number) => void): void {
  const [{ left, top, right, bottom }, origin, margin] = [view.visible(), view.toScreen({ x: 0, y: 0 }), (view.seatRadius + 4) / view.scale];
  for (let i = 0; i < seats.length; i++) {
    const { x, y } = seats[i];
    if (x > left - margin && x < right + margin && y > top - margin && y < bottom + margin) draw(origin.x + x * view.scale, origin.y + y * view.scale, i);
  }
}

/** Covers seats with discs. Colours are 0xRRGGBB. */
export function paintDots(g: Context, view: View, seats: readonly Point[], colourOf: (index: number) => number): void {
  if (seats.length === 0) return;
  if (view.seatRadius * g.getTransform().a < SMALL) {
    paintAsPixels(g, view, seats, colourOf);
    return;
  }
  eachInView(view, seats, (x, y, i) => {
    g.fillStyle = css(colourOf(i));
    g.beginPath();
    g.arc(x, y, view.seatRadius + 0.5, 0, 2 * Math.PI);
    g.fill();
  });
}

/** A reused buffer for `paintAsPixels`, as large as its canvas. */
const sheets = new WeakMap<Context, { image: ImageData; sheet: OffscreenCanvasRenderingContext2D }>();

function paintAsPixels(g: Context, view: View, seats: readonly Point[], colourOf: (index: number) => number): void {
  const [{ width, height }, { a: ratio, e: dx, f: dy }] = [g.canvas, g.getTransform()];
  if (width === 0 || height === 0) return;
  if (sheets.get(g)?.image.width !== width || sheets.get(g)?.image.height !== height) {
    sheets.set(g, { image: new ImageData(width, height), sheet: new OffscreenCanvas(width, height).getContext('2d')! });
  }
  const { image, sheet } = sheets.get(g)!;
  const pixels = new Uint32Array(image.data.buffer).fill(0);
  const radius = Math.max(1.2 * ratio, view.seatRadius * ratio + 0.4);
  eachInView(view, seats, (left, top, i) => {
    const [x, y, colour] = [left * ratio + dx - 0.5, top * ratio + dy - 0.5, colourOf(i)];
    const pixel = 0xff000000 | ((colour & 0xff) << 16) | (colour & 0xff00) | (colour >> 16); // RGBA, little-endian
    for (let row = Math.max(0, Math.ceil(y - radius)); row <= y + radius && row < height; row++) {
      const half = Math.sqrt(radius * radius - (row - y) * (row - y));
      for (let column = Math.max(0, Math.ceil(x - half)); column <= x + half && column < width; column++) pixels[row * width + column] = pixel;
    }
  });
  sheet.putImageData(image, 0, 0);
  g.save();
  g.resetTransform();
  g.drawImage(sheet.canvas, 0, 0);
  g.restore();
}

/** Rings seats in a colour of the theme, which leaves their numbers readable. From afar it fills them. */
export function rings(seats: readonly Point[], colourName: string): Overlay {
  return (g, view) => {
    const colour = view.colour(colourName);
    if (view.seatRadius * g.getTransform().a < SMALL) {
      const fill = parse(colour);
      paintDots(g, view, seats, () => fill);
      return;
    }
    g.strokeStyle = colour;
    g.lineWidth = Math.max(2, view.seatRadius / 4);
    eachInView(view, seats, (x, y) => {
      g.beginPath();
      g.arc(x, y, view.seatRadius + 1, 0, 2 * Math.PI);
      g.stroke();
    });
  };
}
