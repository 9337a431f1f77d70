// Edits that reshape the tables that have a selected chair. A table stays where it is, and chairs that remain keep their ids and labels.
import { middleOf } from '../../../../../web/static/event/box.js';
import { SEAT_PITCH } from '../../../../../web/static/event/units.js';
import { boxOfDrawing } from '../geometry/bounds';
import { apply, degrees, distance, heading, leastAngle, type Motion } from '../geometry/plane';
import { layTable, type TablePlan } from '../geometry/table';
import { mapDrawings, mapRows, type Design, type Drawing, type Key, type Point, type Row, type Section } from '../model/design';
import { newKey } from '../model/ids';
import { continueNumbers, sharedNumbers } from '../model/names';
import { pick, type Selection } from '../model/selection';
import { newSeat } from './add';
import type { Edited } from './edit';

interface Size {
  width: number;
  height: number;
}

interface Table {
  section: Section;
  row: Row;
  /** The drawing of the table top. A table imported from a spreadsheet has none. */
  top?: Drawing;
  plan: Required<TablePlan>;
  /** From the plan's coordinates to the design's. */
  motion: Motion;
  /** The size of the top, if it is larger than the chairs need. */
  size?: Size;
}

/** How much wider the ring of chairs is than the top. */
const RING = 1.2 * SEAT_PITCH;

/** Like `layTable`, around a top of at least this size. */
function layAround(plan: TablePlan, least?: Size): ReturnType<typeof layTable> {
  const laid = layTable(plan);
  const [width, height] = [Math.max(laid.width, least?.width ?? 0), Math.max(laid.height, least?.height ?? 0)];
  return { width, height, chairs: laid.chairs.map(({ x, y }) => ({ x: (x * (width + RING)) / (laid.width + RING), y: (y * (height + RING)) / (laid.height + RING) })) };
}

const mean = (points: readonly Point[]): Point => ({ x: points.reduce((sum, { x }) => sum + x, 0) / points.length, y: points.reduce((sum, { y }) => sum + y, 0) / points.length });

/** Recovers a table's plan: of all ways in which it may have been laid, turned and mirrored, the one that comes closest to its chairs. */
function fit(section: Section, row: Row, top: Drawing | undefined): Table {
  const centre = top ? middleOf(boxOfDrawing(top)) : mean(row.seats);
  const shape = top?.kind === 'rect' ? 'rectangular' : 'round';
  const turns = shape === 'round' ? [degrees(heading(centre, row.seats[0])) + 90] : [0, 180, 90, 270].map((turn) => turn + (top?.rotation ?? 0));
  let best: { table: Table; error: number } | undefined;
  for (const ends of shape === 'round' ? [false] : [false, true]) {
    for (const [i, turn] of turns.entries()) {
      const plan = { shape, chairs: row.seats.length, ends } as const;
      const [width = 0, height = 0] = i < 2 ? [top?.width, top?.height] : [top?.height, top?.width];
      const needed = layTable(plan);
      const size = width > needed.width + 0.5 || height > needed.height + 0.5 ? { width, height } : undefined;
      const { chairs } = layAround(plan, size);
      for (const mirrored of [false, true]) {
        const motion = { mirrored, turn, dx: centre.x, dy: centre.y };
        const error = chairs.reduce((sum, chair, k) => sum + distance(apply(motion, chair), row.seats[k]), 0);
        if (!best || error < best.error - 0.1) best = { table: { section, row, top, plan, motion, size }, error };
      }
    }
  }
  return best!.table;
}

function tablesOf(design: Design, selection: Selection): Table[] {
  const tops = new Map(design.drawings.filter(({ role }) => role === 'table').map((top) => [top.owner, top]));
  return pick(design, selection).rows.filter(({ row }) => row.kind === 'table').map(({ section, row }) => fit(section, row, tops.get(row.key)));
}

export const measureTables = (design: Design, selection: Selection): Required<TablePlan>[] => tablesOf(design, selection).map(({ plan }) => plan);

/** Lays the tables anew, and selects their chairs. Chairs come and go at the end. A top that was made larger keeps its size while it keeps its shape. */
export function reshapeTables(design: Design, selection: Selection, change: Partial<TablePlan>): Edited {
  const [rows, tops, selected] = [new Map<Key, Row>(), new Map<Key, Drawing>(), new Set(selection)];
  const added: Drawing[] = [];
  const numbersOf = sharedNumbers();
  for (const { section, row, top, plan: old, motion, size } of tablesOf(design, selection)) {
    const plan = { ...old, ...change };
    if (plan.shape === old.shape && plan.chairs === old.chairs && (plan.ends === old.ends || plan.shape === 'round')) continue;
    const { width, height, chairs } = layAround(plan, plan.shape === old.shape ? size : undefined);
    const [seats, numbers] = [row.seats.slice(0, plan.chairs), numbersOf(section, row)];
    while (seats.length < plan.chairs) {
      const last = seats.at(-1)!;
      seats.push(newSeat(last, continueNumbers(numbers, seats.at(-2)?.number, last.number), last.category));
    }
    rows.set(row.key, { ...row, seats: seats.map((seat, i) => ({ ...seat, ...apply(motion, chairs[i]) })) });
    for (const { seat_id } of row.seats) selected.delete(seat_id);
    for (const { seat_id } of seats) selected.add(seat_id);

    const { points: _, corner_radius, ...kept }: Omit<Drawing, 'kind'> = top ?? { key: newKey(), role: 'table', owner: row.key, floor: section.floor };
    const rotation = leastAngle(motion.turn, 180);
    const laid: Drawing = { ...kept, ...(plan.shape === 'round' ? { kind: 'ellipse' } : { kind: 'rect', corner_radius }), x: motion.dx, y: motion.dy, width, height, rotation };
    if (top) tops.set(top.key, laid);
    else added.push(laid);
  }
  const next = mapDrawings(mapRows(design, (row) => rows.get(row.key) ?? row), (drawing) => tops.get(drawing.key) ?? drawing);
  return { design: added.length > 0 ? { ...next, drawings: [...next.drawings, ...added] } : next, selection: selected };
}
