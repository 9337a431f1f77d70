// What lies under the chart: the grid, and the plan that is traced.
import { css, mix } from '../../../../../web/static/map/colour.js';
import type { Theme } from '../../../../../web/static/map/theme.js';
import type { Viewport } from '../../../../../web/static/map/viewport.js';
import { radians } from '../geometry/plane';
import type { Tracing } from '../model/design';
import { gridStep } from './snap';

/** Every so many lines, one is stronger. */
const MAJOR = 10;

export function paintGrid(g: OffscreenCanvasRenderingContext2D, view: Viewport, dpr: number, theme: Theme): void {
  const step = gridStep(view.scale);
  const { left, top, right, bottom } = view.visible(0);
  const { width, height } = g.canvas;
  g.resetTransform();
  for (const [gap, strength] of [[step, 0.035], [step * MAJOR, 0.075]]) {
    g.fillStyle = css(mix(theme.ground, theme.ink, strength));
    for (let k = Math.floor(left / gap); k * gap <= right; k++) g.fillRect(Math.round((k * gap * view.scale + view.tx) * dpr), 0, 1, height);
    for (let k = Math.floor(top / gap); k * gap <= bottom; k++) g.fillRect(0, Math.round((k * gap * view.scale + view.ty) * dpr), width, 1);
  }
}

export function paintTracing(g: OffscreenCanvasRenderingContext2D, view: Viewport, dpr: number, { x, y, width, height, rotation, opacity }: Tracing, picture: ImageBitmap): void {
  g.save();
  g.setTransform(view.scale * dpr, 0, 0, view.scale * dpr, view.tx * dpr, view.ty * dpr);
  g.translate(x, y);
  g.rotate(radians(rotation));
  g.globalAlpha = opacity;
  g.imageSmoothingQuality = 'medium'; // else the thin lines of a plan break up from afar
  g.drawImage(picture, -width / 2, -height / 2, width, height);
  g.restore();
}
