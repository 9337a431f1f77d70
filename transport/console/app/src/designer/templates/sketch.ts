import { addArea, addDrawing, addRows, addTable, type Shape } from '../edits/add';
import type { Edited } from '../edits/edit';
import { drawOutlines } from '../edits/outlines';
import type { TablePlan } from '../geometry/table';
import { label, type Schemes } from '../labels/label';
import { emptyDesign, type Design, type Key, type Point } from '../model/design';
import { addCategory } from '../paint/categories';
import { paint, type Coat } from '../paint/coat';
import { addBox } from '../tools/edits';
import type { LaidBox } from '../tools/layout';

const FLOOR = '';
const WALL = '#b8c0cc';
const ICON_SIZE = 16;

export const pointsOf = (...corners: [x: number, y: number][]): Point[] => corners.map(([x, y]) => ({ x, y }));

/** Returns the right half of a symmetric outline, followed by its mirror image. */
export const symmetric = (half: readonly Point[]): Point[] => [...half, ...half.filter(({ x }) => x !== 0).map(({ x, y }) => ({ x: -x, y })).reverse()];

/** Returns the right half of a flat curve, from its end to its middle, which lies `sag` lower. */
export function halfCurve(end: Point, sag: number): Point[] {
  return [1, 0.85, 0.7, 0.55, 0.4, 0.2, 0].map((share) => ({ x: end.x * share, y: end.y + sag * (1 - share * share) }));
}

/** Applies the designer's own edits one after the other, so that a template has nothing that a person could not draw or change. */
export class Sketch {
  design: Design;

  constructor(name: string, categories: readonly string[]) {
    this.design = categories.reduce(addCategory, emptyDesign(name));
  }

  /** Returns the ids of the new seats, row by row. */
  rows(section: string, category: string, rows: readonly (readonly Point[])[]): Key[][] {
    const ids = this.#add(addRows(this.design, { floor: FLOOR, section, category }, rows));
    return rows.map(({ length }) => ids.splice(0, length));
  }

  /** Adds a box that is sold whole. */
  box(section: string, category: string, laid: LaidBox): void {
    this.#add(addBox(this.design, { floor: FLOOR, section, category }, laid, true));
  }

  /** Returns the ids of its chairs, clockwise. */
  table(section: string, category: string, plan: TablePlan, at: Point): Key[] {
    return this.#add(addTable(this.design, { floor: FLOOR, section, category }, plan, at));
  }

  area(name: string, category: string, capacity: number, shape: Shape): void {
    this.#add(addArea(this.design, { floor: FLOOR, category }, name, capacity, shape));
  }

  draw(shape: Shape): void {
    this.#add(addDrawing(this.design, FLOOR, shape));
  }

  focus(at: Point): void {
    this.design = { ...this.design, focalPoints: [at] };
  }

  walls(points: readonly Point[]): void {
    this.draw({ kind: 'polygon', points, stroke: WALL, stroke_width: 2 });
  }

  icons(...icons: [icon: Shape['icon'], x: number, y: number][]): void {
    for (const [icon, x, y] of icons) this.draw({ kind: 'icon', icon, x, y, width: ICON_SIZE, height: ICON_SIZE });
  }

  label(seats: readonly Key[], schemes: Schemes): void {
    this.design = label(this.design, new Set(seats), schemes);
  }

  paint(seats: readonly Key[], coat: Coat): void {
    this.design = paint(this.design, new Set(seats), coat);
  }

  /** Makes the first seat of each list a wheelchair place, and the second its companion's. */
  wheelchairs(...rows: (readonly Key[])[]): void {
    this.paint(rows.map(([first]) => first), { mark: 'accessible', on: true });
    this.paint(rows.map(([, second]) => second), { mark: 'companion', on: true });
  }

  outline(seats: readonly Key[]): void {
    this.design = drawOutlines(this.design, new Set(seats));
  }

  #add({ design, selection }: Edited): Key[] {
    this.design = design;
    return [...selection];
  }
}

/** Returns a row as seen from each of its ends. */
export const bothEnds = (row: readonly Key[]) => [row, row.toReversed()];
