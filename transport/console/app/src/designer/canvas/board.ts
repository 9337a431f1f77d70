import { batch, computed, effect, signal, untracked } from '@preact/signals';
import { boxAt, overlaps } from '../../../../../web/static/event/box.js';
import type { Change, Editor, Overlay, View } from '../editor';
import type { Box } from '../geometry/plane';
import type { Point } from '../model/design';
import { drawSight, FOCAL_RADIUS } from './draw';
import { frameOf } from './frame';
import { boxOfFloor, type Plan } from './parts';
import { Pointing } from './pointing';
import { gridStep, snap, type Guide, type Magnets } from './snap';
import { Surface } from './surface';
import { SECTION, type Level } from './units';

/** The distance within which an edge snaps, CSS pixels. */
const SNAP_REACH = 6;
/** The scale at which seats have numbers. */
const LEGIBLE = 2.2;
export const ZOOM_STEP = 1.5;

/** Where a mouse, a finger or the keyboard's cursor is in the design, and the keys that are held. */
export interface Input extends Point {
  shift: boolean;
  alt: boolean;
  /** Snapping is suspended. */
  free: boolean;
  by: 'mouse' | 'finger' | 'keyboard';
}

/** The state of a canvas that is no part of the design: the view, its settings, and what the pointer is doing. */
export class Board {
  readonly surface: Surface;
  readonly pointing = new Pointing(this);
  readonly snapping = signal(true);
  /** What a first click selects. */
  readonly level = signal<Level>(SECTION);
  /** The index of the frame's handle that the keys move. */
  readonly handle = signal<number | undefined>(undefined);
  readonly frame = computed(() => frameOf(this.editor.shown.value, this.surface.picked.value));

  constructor(readonly host: HTMLElement, readonly editor: Editor, stop: AbortSignal) {
    this.surface = new Surface(host, editor, (g, view) => this.#paint(g, view), stop);
    const observer = new ResizeObserver(() => this.#resize());
    observer.observe(host);
    stop.addEventListener('abort', () => observer.disconnect());
    this.#resize();
    const watch = (watched: { value: unknown }, react: () => void) => {
      let first = true;
      stop.addEventListener('abort', effect(() => {
        void watched.value;
        if (!first) untracked(react);
        first = false;
      }));
    };
    watch(editor.reveals, () => this.revealSelection(LEGIBLE));
    watch(editor.floor, () => this.#floorChanged());
    watch(editor.revealedBox, () => (this.surface.camera.reveal(editor.revealedBox.peek()!, LEGIBLE), this.surface.invalidate()));
    watch(editor.selection, () => (this.handle.value = undefined));
    watch(editor.design, () => this.pointing.designChanged());
    watch(editor.tool, () => this.pointing.toolChanged());
  }

  get view(): View {
    return this.surface.view;
  }

  get plan(): Plan {
    const { blocks, seatRadius } = this.surface.scene;
    return { design: this.editor.design.peek(), floor: this.editor.floor.peek(), blocks, seatRadius };
  }

  /** Calls `Editor.edit`, and shows `done` in the status line if the design has changed. */
  edit(label: string, change: Change, done: string, series?: string): void {
    const { editor } = this;
    const before = editor.design.peek();
    batch(() => {
      editor.edit(label, change, series);
      if (editor.design.peek() !== before) editor.status.value = done;
    });
  }

  snaps({ free }: Input): boolean {
    return this.snapping.peek() && !free;
  }

  /** Returns the settings for `snap` at the current zoom, with only the visible targets. */
  magnets(targets: readonly Box[]): Magnets {
    const { scale } = this.view;
    const seen = this.view.visible();
    return { targets: targets.filter((target) => overlaps(target, seen)), reach: SNAP_REACH / scale, step: gridStep(scale) };
  }

  snapped(input: Input, targets: readonly Box[]): { at: Point; guides: Guide[] } {
    const { dx, dy, guides } = this.snaps(input) ? snap(boxAt(input.x, input.y), input, this.magnets(targets)) : { dx: 0, dy: 0, guides: [] };
    return { at: { x: input.x + dx, y: input.y + dy }, guides };
  }

  pan(dx: number, dy: number): void {
    this.surface.camera.pan(dx, dy);
    this.surface.invalidate();
  }

  zoom(factor: number): void {
    const { width, height } = this.surface.camera;
    this.surface.zoom(width / 2, height / 2, factor, false);
  }

  showAll(): void {
    this.surface.camera.fit(boxOfFloor(this.plan));
    this.surface.invalidate();
  }

  /** @param legible  the scale to zoom in to, as far as the selection fits */
  revealSelection(legible?: number): void {
    const box = this.frame.peek()?.box;
    const few = this.editor.picked.peek().sections.length === 0 && this.editor.picked.peek().seats.length > 0;
    if (box) this.surface.camera.reveal(box, few ? legible : 0);
    this.surface.invalidate();
  }

  /** Cancels any gesture in progress. Floors often lie above each other, so the view stays unless it would be empty. */
  #floorChanged(): void {
    this.pointing.cancel();
    const box = boxOfFloor(this.plan);
    if (box && !overlaps(box, this.view.visible())) this.showAll();
  }

  #resize(): void {
    const { camera } = this.surface;
    const { clientWidth, clientHeight } = this.host;
    if (clientWidth === 0 || clientHeight === 0) return;
    // The camera's width is 1 until it is first resized.
    const first = camera.width === 1;
    camera.resize(clientWidth, clientHeight);
    if (first) this.showAll();
    this.surface.invalidate();
  }

  #paint(g: CanvasRenderingContext2D, view: View): void {
    const chosen = this.surface.picked.value.focalPoints;
    const focalPoints: Overlay = () => this.editor.shown.value.focalPoints.forEach((point, i) => drawSight(g, view, point, chosen.includes(i) ? 'accent' : 'series-2', FOCAL_RADIUS));
    for (const overlay of [...this.editor.overlays.value, focalPoints, ...this.pointing.overlays()]) {
      g.save();
      overlay(g, view);
      g.restore();
    }
  }
}
