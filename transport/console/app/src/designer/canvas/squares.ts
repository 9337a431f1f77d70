// Many small squares of one colour. They are written as pixels and drawn at once, because a canvas call for each takes several times as long.

/** A reused buffer. Each use leaves `pixels` cleared. */
let scratch: { g: OffscreenCanvasRenderingContext2D; image: ImageData; pixels: Uint32Array } | undefined;

function scratchLike({ width, height }: OffscreenCanvas) {
  if (scratch?.image.width !== width || scratch.image.height !== height) {
    const g = new OffscreenCanvas(width, height).getContext('2d', { willReadFrequently: true })!;
    const image = g.createImageData(width, height);
    scratch = { g, image, pixels: new Uint32Array(image.data.buffer) };
  }
  return scratch;
}

/**
 * Paints squares with the opacity of `g`, also where they overlap.
 *
 * @param side  in the coordinates of `g`, which may be scaled, but not shifted or turned
 * @param list  calls `add` with the middle of each square
 */
export function paintSquares(g: OffscreenCanvasRenderingContext2D, colour: number, side: number, list: (add: (x: number, y: number) => void) => void): void {
  const { g: buffer, image, pixels } = scratchLike(g.canvas);
  const { width, height } = image;
  const [dpr, half] = [g.getTransform().a, side / 2];
  const [pixel] = new Uint32Array(Uint8Array.of(colour >> 16, colour >> 8, colour, 255).buffer);
  let [first, end] = [height, 0];
  list((x, y) => {
    const left = Math.max(0, Math.round((x - half) * dpr));
    const right = Math.min(width, Math.round((x + half) * dpr));
    const top = Math.max(0, Math.round((y - half) * dpr));
    const bottom = Math.min(height, Math.round((y + half) * dpr));
    for (let v = top; v < bottom; v++) for (let u = left; u < right; u++) pixels[v * width + u] = pixel;
    first = Math.min(first, top);
    end = Math.max(end, bottom);
  });
  if (first >= end) return;
  buffer.putImageData(image, 0, 0, 0, first, width, end - first);
  pixels.fill(0, first * width, end * width);
  g.save();
  g.resetTransform();
  g.drawImage(buffer.canvas, 0, first, width, end - first, 0, first, width, end - first);
  g.restore();
}
