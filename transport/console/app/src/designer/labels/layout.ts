// Arranges the selected rows, tables and seats for labelling. They are ordered by position, not by their order in the design.
import { middleOf } from '../../../../../web/static/event/box.js';
import { SEAT_PITCH } from '../../../../../web/static/event/units.js';
import { boxOfDrawing } from '../geometry/bounds';
import { boxAround, median } from '../geometry/plane';
import type { Design, Point, Seat } from '../model/design';
import { groupBy } from '../model/group';
import { least } from '../model/least';
import { pick, type PickedRow, type Selection } from '../model/selection';
import { faceStage, stageOf } from './facing';
import { cluster } from './groups';
import { linesFromFront, type Line, type Part, type Run } from './lines';
import { clockwise, linesOfBox, singleLine } from './within';

/** Which rows that lie side by side count as one row: none, those of one section, or also those of different sections. */
export type Join = 'none' | 'section' | 'all';

/** A table, a booth, a box, or any other row whose seats stand in several lines. */
export interface Table {
  parts: Part[];
  /** From front to back, each from left to right. The chairs of a table or booth are one line, clockwise. */
  lines: (readonly Seat[])[];
  /** Its seats go round. */
  round: boolean;
  centre: Point;
  /** From its top seat to its bottom one. */
  height: number;
}

/** It has only the selected seats. Both lists are ordered by floor first. */
export interface Layout {
  /** From front to back. */
  lines: Line[];
  /** In reading order. */
  tables: Table[];
}

/** Reports whether a row is named with the tables and boxes. */
export const isTable = ({ row }: Part): boolean => row.kind !== undefined || !singleLine(row.seats);

export function layOut(design: Design, selection: Selection, join: Join): Layout {
  const byFloor = groupBy(pick(design, selection).rows, ({ section }) => section.floor);
  const selected = (seats: readonly Seat[]) => seats.filter(({ seat_id }) => selection.has(seat_id));
  const floors = design.floors.filter((floor) => byFloor.has(floor)).map((floor) => {
    const [kinds, stage] = [groupBy(byFloor.get(floor)!, isTable), stageOf(design, floor)];
    return { lines: findLines(kinds.get(false) ?? [], stage, join), tables: findTables(design, kinds.get(true) ?? [], stage) };
  });
  const isComplete = ({ parts }: Line) => parts.every((part) => (part as PickedRow).complete);
  return {
    lines: floors.flatMap(({ lines }) => lines).map((line) => (isComplete(line) ? line : { ...line, seats: selected(line.seats) })),
    tables: floors.flatMap(({ tables }) => tables).map((table) => ({ ...table, lines: table.lines.map(selected) })),
  };
}

/** Stands in for a stage: so far ahead that rows are ordered by their depth alone, in the map's units. */
const FAR = 1e6;

function findLines(rows: PickedRow[], stage: Point | undefined, join: Join): Line[] {
  if (rows.length === 0) return [];
  const sections = [...groupBy(rows, ({ section }) => section).values()].map((parts) => {
    return faceStage(parts.map(({ row }) => singleLine(row.seats)!), stage).map((faced, i): Run => ({ ...faced, parts: [parts[i]] }));
  });
  const { seats: [{ x, y }], right } = least(sections.flat(), ({ seats }) => -seats.length);
  return linesFromFront(join === 'all' ? [sections.flat()] : sections, join !== 'none', stage ?? { x: x + FAR * right.y, y: y - FAR * right.x });
}

function findTables(design: Design, rows: PickedRow[], stage: Point | undefined): Table[] {
  const tops = new Map(design.drawings.filter(({ role }) => role === 'table').map((top) => [top.owner, top]));
  // A box may be drawn line by line, as parts with one name.
  const tables = [...groupBy(rows, ({ section, row }) => (row.kind === 'box' ? `${section.key} ${row.name}` : row.key)).values()].map((parts): Table => {
    const [{ row }] = parts;
    const seats = parts.flatMap((part) => part.row.seats);
    const [box, top, round] = [boxAround(seats), tops.get(row.key), row.kind === 'table' || row.kind === 'booth'];
    const centre = middleOf(top ? boxOfDrawing(top) : box);
    return { parts, lines: round ? [clockwise(seats, centre)] : linesOfBox(seats, stage), round, centre, height: box.bottom - box.top };
  });
  const level = Math.max(SEAT_PITCH, (median(tables.map(({ height }) => height)) ?? 0) / 3);
  return cluster(tables, ({ centre }) => centre.y, level).flatMap((line) => line.sort((a, b) => a.centre.x - b.centre.x));
}
