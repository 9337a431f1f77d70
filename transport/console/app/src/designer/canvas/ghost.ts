import { grown } from '../../../../../web/static/event/box.js';
import { readDrawings } from '../../../../../web/static/event/drawings.js';
import { SEAT_PITCH } from '../../../../../web/static/event/units.js';
import { Ground } from '../../../../../web/static/map/ground.js';
import { Grid } from '../../../../../web/static/map/layout/grid.js';
import type { Layout } from '../../../../../web/static/map/layout/layout.js';
import { SeatLayer } from '../../../../../web/static/map/seatlayer.js';
import { apply, type Box, type Motion } from '../geometry/plane';
import { publishedDrawings, publishedUnit } from '../model/chart';
import type { Selection } from '../model/selection';
import { Camera } from './camera';
import type { Surface } from './surface';

/** A picture with more device pixels than this is painted at only one pixel per CSS pixel. */
const SHARP_UP_TO = 2e6;

/** A picture of the selection that follows a drag. The browser moves it, so no frame has to build or paint the chart. */
export class Ghost {
  readonly #element = Object.assign(document.createElement('canvas'), { className: 'designer-ghost' });
  /** The part of the design that it shows: the selection, as far as a drag across half the screen can bring it into view. */
  readonly #box: Box;
  readonly #scale: number;

  constructor(readonly surface: Surface, selection: Selection, around: Box) {
    const { camera } = surface;
    const [near, all] = [camera.visible(Math.max(camera.width, camera.height) / 2 / camera.scale), grown(around, SEAT_PITCH)];
    const { left, top, right, bottom } = (this.#box = { left: Math.max(near.left, all.left), top: Math.max(near.top, all.top), right: Math.min(near.right, all.right), bottom: Math.min(near.bottom, all.bottom) });
    const scale = (this.#scale = camera.scale);
    const [width, height] = [right - left, bottom - top].map((length) => Math.max(1, Math.ceil(length * scale)));
    const dpr = width * height * surface.dpr ** 2 > SHARP_UP_TO ? 1 : surface.dpr;
    const g = new OffscreenCanvas(Math.ceil(width * dpr), Math.ceil(height * dpr)).getContext('2d', { willReadFrequently: true })!;
    this.#paint(g, Object.assign(new Camera(), { width, height, scale, tx: -left * scale, ty: -top * scale }), dpr, selection);
    Object.assign(this.#element, { width: g.canvas.width, height: g.canvas.height }).getContext('bitmaprenderer')!.transferFromImageBitmap(g.canvas.transferToImageBitmap());
    Object.assign(this.#element.style, { width: `${width}px`, height: `${height}px` });
    surface.host.lastElementChild!.before(this.#element);
  }

  #paint(g: OffscreenCanvasRenderingContext2D, camera: Camera, dpr: number, selection: Selection): void {
    const { scene } = this.surface;
    const { chart, design, floor: { sale, layout } } = scene;
    const [view, look] = [scene.viewOf(camera), { ...scene.lookIn(this.surface.theme.peek()), seeThrough: true }];
    const { drawings, followers } = this.surface.picked.peek();
    const shapes = new Set([...drawings, ...followers]);
    const onFloor = design.drawings.filter((drawing) => shapes.has(drawing) && ['', scene.floorName].includes(drawing.floor)).map((drawing) => ({ ...drawing, floor: '' }));
    const read = readDrawings([...publishedDrawings({ ...design, drawings: onFloor }, publishedUnit(design)).values()], chart, chart.unit);
    const moving = {
      ...layout,
      drawings: read,
      outlines: new Map([...layout.outlines].filter(([index]) => read.some(({ section }) => section === index))),
      areas: layout.areas.filter(({ k }) => selection.has(chart.areas[k].id)),
    };
    new Ground(sale, moving as Layout, scene.pictures).draw(g, view, dpr, false, look);
    const seats: number[] = [];
    layout.grid.runs(view.visible(), (items: Int32Array, from: number, to: number) => {
      for (let k = from; k < to; k++) if (selection.has(chart.ids[items[k]])) seats.push(items[k]);
    });
    if (seats.length > 0) new SeatLayer(sale, new Grid(chart.x, chart.y, view.visible(), seats)).draw(g, view, dpr, look);
  }

  place(motion: Motion): void {
    const { x, y } = this.surface.view.toScreen(apply(motion, { x: this.#box.left, y: this.#box.top }));
    this.#element.style.transform = `translate(${x}px, ${y}px) rotate(${motion.turn}deg) scale(${this.surface.camera.scale / this.#scale})`;
  }

  remove(): void {
    this.#element.remove();
  }
}
