// What the tools add beyond edits/add.ts. Each edit selects what it has added.
// A `Home` is the floor, section and category that new seats get.
import { middleOf } from '../../../../../web/static/event/box.js';
import { SEAT_PITCH } from '../../../../../web/static/event/units.js';
import { contains, measure } from '../../../../../web/static/map/layout/polygon.js';
import { addRows, addTable, newSeat, type Home } from '../edits/add';
import type { Edited } from '../edits/edit';
import { boxOfDrawing, outlineOf } from '../geometry/bounds';
import { distance } from '../geometry/plane';
import type { TablePlan } from '../geometry/table';
import { mapRows, type Design, type Drawing, type Point, type Row, type Section } from '../model/design';
import { newKey } from '../model/ids';
import { continueNumbers, numbersOf } from '../model/names';
import { addAt } from './home';
import type { LaidBox } from './layout';

/** Returns the rows that an edit has added to a section. */
export function rowsAdded({ design, selection }: Edited, section: string): Row[] {
  return design.sections.find(({ name }) => name === section)!.rows.filter(({ seats }) => selection.has(seats[0]?.seat_id));
}

function soldWhole(added: Edited): Edited {
  return { ...added, design: mapRows(added.design, (row) => (added.selection.has(row.seats[0]?.seat_id) ? { ...row, whole: true } : row)) };
}

export function addTables(design: Design, home: Home, plan: TablePlan, middles: readonly Point[], whole: boolean): Edited {
  const selection = new Set<string>();
  const added = addAt(design, home, (first) => ({
    selection,
    design: middles.reduce((next, middle) => {
      const table = addTable(next, home, plan, middle);
      for (const key of table.selection) selection.add(key);
      return table.design;
    }, first),
  }));
  return whole ? soldWhole(added) : added;
}

/** The wall belongs to the box's row, so it moves and goes with the chairs. */
export function addBox(design: Design, home: Home, { lines, wall }: LaidBox, whole: boolean): Edited {
  const added = addAt(design, home, (bare) => {
    const chairs = addRows(bare, home, [lines.flat()], 'box');
    return { ...chairs, design: { ...chairs.design, drawings: [{ ...wall, key: newKey(), owner: rowsAdded(chairs, home.section)[0].key, floor: home.floor }] } };
  });
  return whole ? soldWhole(added) : added;
}

export interface RowEnd {
  section: Section;
  row: Row;
  /** It is the end at which the row's list of seats begins. */
  first: boolean;
}

/** Returns the end of a row that a seat at this place would continue. */
export function rowEndAt({ sections }: Design, floor: string, at: Point): RowEnd | undefined {
  const continues = (last: Point, before: Point | undefined) => {
    if (!before) return distance(at, last) <= 1.25 * SEAT_PITCH;
    return distance(at, { x: 2 * last.x - before.x, y: 2 * last.y - before.y }) < distance(before, last) / 2;
  };
  for (const section of sections.filter((other) => other.floor === floor)) {
    for (const row of section.rows.filter(({ kind, seats }) => !kind && seats.length > 0)) {
      if (continues(row.seats.at(-1)!, row.seats.at(-2))) return { section, row, first: false };
      if (continues(row.seats[0], row.seats[1])) return { section, row, first: true };
    }
  }
  return undefined;
}

export function extendRow(design: Design, { section, row, first }: RowEnd, category: string, at: Point): Edited {
  const [last, before] = first ? row.seats : row.seats.toReversed();
  const seat = newSeat(at, continueNumbers(numbersOf(section, row), before?.number, last.number), category);
  const seats = first ? [seat, ...row.seats] : [...row.seats, seat];
  return { design: mapRows(design, (other) => (other === row ? { ...row, seats } : other)), selection: new Set([seat.seat_id]) };
}

/** Moves the topmost drawing, a filled shape, below the smaller ones that it would hide. */
export function sunk({ design, selection }: Edited): Edited {
  const [top, others] = [design.drawings.at(-1)!, design.drawings.slice(0, -1)];
  const outline = outlineOf(top);
  const { area } = measure(outline);
  const isHidden = (drawing: Drawing) => {
    if (drawing.kind === 'image' || (drawing.floor && top.floor && drawing.floor !== top.floor)) return false;
    const { x, y } = middleOf(boxOfDrawing(drawing));
    return contains(outline, x, y) && measure(outlineOf(drawing)).area < area;
  };
  const at = others.findIndex(isHidden);
  return { design: at < 0 ? design : { ...design, drawings: others.toSpliced(at, 0, top) }, selection };
}
