import { computed, effect, signal } from '@preact/signals';
import { overlaps } from '../../../../../web/static/event/box.js';
import { Pictures } from '../../../../../web/static/map/drawings/pictures.js';
import type { Look } from '../../../../../web/static/map/floor.js';
import { readTheme, type Theme } from '../../../../../web/static/map/theme.js';
import { Tiles } from '../../../../../web/static/map/tiles.js';
import type { Viewport } from '../../../../../web/static/map/viewport.js';
import type { Editor, Overlay, View } from '../editor';
import { boxOfPicked } from '../geometry/bounds';
import type { Box } from '../geometry/plane';
import { pick } from '../model/selection';
import { paintGrid, paintTracing } from './backdrop';
import { Camera } from './camera';
import { paintEmptySections, paintSelection } from './marks';
import { Scene } from './scene';

/** More than two device pixels for each CSS pixel cannot be seen, and cost time. */
const MAX_DPR = 2;
/** For how long a frame may begin to paint tiles while the map moves, milliseconds. */
const PAINT_MS = 4;
/** A zoom counts as over after this idle time, milliseconds. */
const ZOOM_PAUSE = 150;

/** Paints a designer: the chart in the buyers' tiles, and all that follows the pointer on one canvas above them. */
export class Surface {
  readonly camera = new Camera();
  readonly view: View;
  /** What the selection stands for in the design that is shown. */
  readonly picked;
  readonly theme;
  readonly #scene;
  readonly #look;
  readonly #tiles: Tiles;
  readonly #over: CanvasRenderingContext2D;
  readonly #pictures = new Pictures(() => this.#spoil(null));
  readonly #colours = new Map<string, string>();
  #lifted = false;
  /** Set when tiles have been invalidated ("spoiled"). The next frame must repaint all visible ones, or it would mix two designs. */
  #spoiled = true;
  #paintedVisible = false;
  #overlayStale = true;
  #zoomedAt = -Infinity;
  #frame = 0;
  /** Stops following the signals that the overlay has read. */
  #unwatch = () => {};

  constructor(readonly host: HTMLElement, readonly editor: Editor, readonly paintOver: Overlay, readonly stop: AbortSignal) {
    const { camera } = this;
    this.theme = signal<Theme>(readTheme(host, []));
    this.picked = computed(() => (editor.preview.value ? pick(editor.preview.value, editor.selection.value) : editor.picked.value));
    // Only a frame or a pointer reads the scene, so several edits in a row build one.
    const scene = (this.#scene = computed(() => new Scene(editor.shown.value, editor.floor.value, this.#pictures)));
    this.#look = computed(() => this.#lookOf(scene.value));
    this.view = {
      get scale() { return camera.scale; },
      get seatRadius() { return scene.peek().seatRadius * camera.scale; },
      toScreen: ({ x, y }) => camera.toScreen(x, y),
      visible: () => camera.visible(0),
      colour: (name) => this.#colours.get(name) ?? this.#colours.set(name, getComputedStyle(host).getPropertyValue(`--${name}`).trim()).get(name)!,
    };
    this.#tiles = new Tiles(host, (g, view, dpr) => this.#paintTile(g, view, dpr));
    this.#over = host.appendChild(Object.assign(document.createElement('canvas'), { className: 'designer-overlay' })).getContext('2d')!;
    stop.addEventListener('abort', effect(() => {
      void [editor.shown.value, editor.floor.value, editor.pictures.value, this.theme.value];
      this.#spoil(null);
    }));
    stop.addEventListener('abort', effect(() => {
      const box = boxOfPicked(editor.shown.peek(), this.picked.value);
      const spoil = () => this.#spoil(box ? [box] : []);
      spoil();
      return spoil; // where the selection was
    }));
    stop.addEventListener('abort', () => {
      cancelAnimationFrame(this.#frame);
      this.#unwatch();
    });
    // The style sheet gives the host's colour a transition. That reports a change of theme in a shadow root too.
    host.addEventListener('transitionrun', () => {
      this.#colours.clear();
      this.theme.value = readTheme(host, []);
    });
    this.#followDensity();
  }

  get scene(): Scene {
    return this.#scene.peek();
  }

  get dpr(): number {
    return Math.min(MAX_DPR, devicePixelRatio);
  }

  /** Whether all is painted. */
  get idle(): boolean {
    return this.#frame === 0;
  }

  /** Paints the overlay again in the next frame, and moves the tiles to the camera. */
  invalidate(): void {
    this.#overlayStale = true;
    this.#request();
  }

  zoom(x: number, y: number, factor: number, continuous: boolean): void {
    this.camera.set(this.camera.zoomed(x, y, factor));
    if (continuous) this.#zoomedAt = performance.now();
    this.invalidate();
  }

  /** Pales the selection, which lies within a box, while it is dragged. */
  lift(lifted: boolean, box: Box): void {
    this.#lifted = lifted;
    this.#tiles.spoil([box], true);
    this.invalidate();
  }

  #request(): void {
    if (!this.stop.aborted) this.#frame ||= requestAnimationFrame(() => this.#paint());
  }

  /** @param boxes  what has changed; null: all */
  #spoil(boxes: Box[] | null): void {
    this.#tiles.spoil(boxes, true);
    this.#spoiled = true;
    this.invalidate();
  }

  /** A window that is dragged to another monitor keeps its size, but may get another density. */
  #followDensity(): void {
    matchMedia(`(resolution: ${devicePixelRatio}dppx)`).addEventListener('change', () => this.#followDensity(), { once: true, signal: this.stop });
    this.invalidate();
  }

  #lookOf(scene: Scene): Look {
    const theme = this.theme.value;
    const tracing = scene.design.tracings.find(({ floor }) => floor === scene.floorName);
    const url = tracing && this.editor.pictures.value[tracing.picture];
    const backdrop: Look['backdrop'] = (g, { width, height, tx, ty, scale }) => {
      const view = Object.assign(new Camera(), { width, height, tx, ty, scale: scale * scene.factor });
      const [dpr, picture] = [g.canvas.width / width, url && this.#pictures.get(url)];
      paintGrid(g, view, dpr, theme);
      if (tracing && picture) paintTracing(g, view, dpr, tracing, picture);
    };
    return { ...scene.lookIn(theme), backdrop, seeThrough: Boolean(url) };
  }

  #paintTile(g: OffscreenCanvasRenderingContext2D, view: Viewport, dpr: number): void {
    const { scene } = this;
    const look = this.#look.peek();
    scene.floor.paint(g, scene.viewOf(view), dpr, look);
    g.setTransform(dpr, 0, 0, dpr, 0, 0);
    paintEmptySections(g, view, look.theme, scene);
    paintSelection(g, view, look.theme, scene, { selection: this.editor.selection.peek(), picked: this.picked.peek(), lifted: this.#lifted });
    this.#paintedVisible = overlaps(view.visible(0), this.camera.visible(0));
  }

  #paint(): void {
    const { camera, dpr } = this;
    this.#frame = 0;
    if (this.host.clientWidth === 0) return;
    const show = (until: number) => this.#tiles.show({ view: camera, goal: camera, dpr, moving: false, zooming: performance.now() - this.#zoomedAt < ZOOM_PAUSE, until }).more;
    let more;
    do {
      this.#paintedVisible = false;
      more = show(this.#spoiled ? 0 : performance.now() + PAINT_MS);
    } while (this.#spoiled && more && this.#paintedVisible);
    this.#spoiled = false;
    if (more) this.#request();
    if (this.#overlayStale) this.#paintOverlay();
  }

  /** Paints the overlay, and has it painted again when a signal changes that it has read. */
  #paintOverlay(): void {
    const [g, { dpr }] = [this.#over, this];
    const [width, height] = [this.camera.width, this.camera.height].map((length) => Math.round(length * dpr));
    this.#overlayStale = false;
    if (g.canvas.width !== width || g.canvas.height !== height) Object.assign(g.canvas, { width, height });
    g.reset();
    g.scale(dpr, dpr);
    let painted = false;
    this.#unwatch();
    this.#unwatch = effect(() => {
      if (painted) return this.invalidate();
      painted = true;
      this.paintOver(g, this.view);
    });
  }
}
