// Edits that add to a design. Each selects what it has added.
import { middleOf } from '../../../../../web/static/event/box.js';
import { contains } from '../../../../../web/static/map/layout/polygon.js';
import { place, possibleBend, spread } from '../geometry/block';
import { boxOfDrawing, outlineOf } from '../geometry/bounds';
import { radians } from '../geometry/plane';
import { layTable, type TablePlan } from '../geometry/table';
import { mapSections, type Design, type Drawing, type Point, type Row, type Seat, type Section } from '../model/design';
import { newId, newKey } from '../model/ids';
import { namesOf, namesOfRows } from '../model/names';
import { keysOfRow, NOTHING } from '../model/selection';
import type { Edited } from './edit';
import { focusedOn } from './focus';

/** Where new seats belong. */
export interface Home {
  floor: string;
  category: string;
  /**
   * The name of their section, unless they lie within a section's outline. The section is created if necessary. If another floor
   * has a section of this name, `nameOnFloor` chooses another.
   */
  section: string;
}

export type Shape = Omit<Drawing, 'key' | 'owner' | 'floor'>;

export interface BlockPlan {
  rows: number;
  /** In the front row. */
  seats: number;
  /** How many more seats each row has than the one before it, at each end. At 0.5, every second row is longer. */
  widen: number;
  spacing: number;
  rowSpacing: number;
  /** The angle that the front row spans, in degrees. If it is positive, the ends bend towards the front. */
  curve: number;
  /** The seats of the front row that an aisle follows, from 1. */
  aisles: readonly number[];
  aisleWidth: number;
}

/** Returns the seats of a block whose front row has its middle at a point. At the angle 0, in degrees, the front is at the top. */
export function layBlock(plan: BlockPlan, at: Point, angle = 0): Point[][] {
  const seats = Math.floor(plan.seats);
  if (!(seats >= 1 && plan.rows >= 1)) return [];
  const rows = Array.from({ length: plan.rows }, (_, i) => {
    const more = Math.max(Math.trunc(plan.widen * i), Math.ceil((1 - seats) / 2));
    return spread(seats + 2 * more, plan.spacing, plan.aisles.map((after) => after + more), plan.aisleWidth).map((u) => ({ u, v: i * plan.rowSpacing }));
  });
  const length = 2 * rows[0].at(-1)!.u;
  const frame = { x: at.x, y: at.y, angle: radians(angle), bend: length > 0 ? possibleBend(rows, radians(plan.curve) / length) : 0 };
  return rows.map((row) => row.map((flat) => place(frame, flat)));
}

/** Adds rows, each with its seats at these points. A single seat is a row of its own, so that nobody is seated "beside" it. */
export function addRows(design: Design, home: Home, points: readonly (readonly Point[])[], kind?: Row['kind']): Edited {
  const rows = points.filter((row) => row.length > 0);
  if (rows.length === 0) return { design, selection: NOTHING };
  const section = sectionAt(design, home, rows[0][rows[0].length >> 1]);
  const names = namesOfRows(section.rows);
  const previous = section.rows.findLast((row) => row.kind === kind)?.name;
  let wanted = previous === undefined ? (kind ? '1' : 'A') : names.after(previous);
  const added = rows.map((row): Row => {
    wanted = names.take(wanted);
    return { key: newKey(), name: wanted, ...(kind && { kind }), seats: row.map((point, i) => newSeat(point, String(i + 1), home.category)) };
  });
  const grown = { ...section, rows: [...section.rows, ...added] };
  return {
    design: design.sections.includes(section) ? mapSections(design, (other) => (other === section ? grown : other)) : { ...design, sections: [...design.sections, grown] },
    selection: new Set(added.flatMap(keysOfRow)),
  };
}

export const newSeat = ({ x, y }: Point, number: string, category: string): Seat => ({ seat_id: newId(), number, category, x, y });

/** Returns the wanted name of a section or, if another floor has that, the next one that is free or on this floor. */
export function nameOnFloor({ sections }: Design, floor: string, wanted: string): string {
  return namesOf(sections.filter((section) => section.floor !== floor)).take(wanted);
}

export function outlinedAt({ drawings, sections }: Design, floor: string, { x, y }: Point): Section | undefined {
  const outline = drawings.findLast((drawing) => drawing.role === 'section' && drawing.floor === floor && contains(outlineOf(drawing), x, y));
  return outline && sections.find(({ key }) => key === outline.owner);
}

function sectionAt(design: Design, { floor, section: wanted }: Home, at: Point): Section {
  const name = nameOnFloor(design, floor, wanted);
  return outlinedAt(design, floor, at) ?? design.sections.find((section) => section.name === name) ?? { key: newKey(), name, floor, rows: [] };
}

export function addTable(design: Design, home: Home, plan: TablePlan, at: Point): Edited {
  const { width, height, chairs } = layTable(plan);
  if (chairs.length === 0) return { design, selection: NOTHING };
  const added = addRows(design, home, [chairs.map(({ x, y }) => ({ x: at.x + x, y: at.y + y }))], 'table');
  const owner = added.design.sections.map(({ rows }) => rows.at(-1)).find((row) => row?.seats.some(({ seat_id }) => added.selection.has(seat_id)))!.key;
  const top: Drawing = { key: newKey(), kind: plan.shape === 'round' ? 'ellipse' : 'rect', role: 'table', owner, floor: home.floor, x: at.x, y: at.y, width, height };
  return { ...added, design: { ...added.design, drawings: [...design.drawings, top] } };
}

export function addArea(design: Design, { floor, category }: Omit<Home, 'section'>, name: string, capacity: number, shape: Shape): Edited {
  const area_id = newId();
  const drawing: Drawing = { ...shape, key: newKey(), role: 'area', owner: area_id, floor };
  const area = { area_id, name: namesOf(design.areas).take(name), capacity, category, floor, ...middleOf(boxOfDrawing(drawing)) };
  return { design: { ...design, areas: [...design.areas, area], drawings: [...design.drawings, drawing] }, selection: new Set([area_id]) };
}

/** Adds a drawing on top of the others. The first stage or pitch also gets the focal point, if there is none. */
export function addDrawing(design: Design, floor: string, shape: Shape): Edited {
  const drawing = { ...shape, key: newKey(), floor };
  return { design: focusedOn({ ...design, drawings: [...design.drawings, drawing] }, drawing), selection: new Set([drawing.key]) };
}
