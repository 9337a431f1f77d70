// Measures and extends each selected block separately, whereas edits/rows.ts applies one value to all of them. A block is a group
// of parallel or concentric rows, and its plan is its counts, spacing, curve and aisles.
import { findBlocks } from '../geometry/block';
import type { Design, Row, Section } from '../model/design';
import { groupBy } from '../model/group';
import { keysOfRow, pick, type PickedRow, type Selection } from '../model/selection';
import type { Edited } from './edit';
import { canReshape } from './flat';
import { measureRows, setRowCount } from './rows';

export type RowsPlan = NonNullable<ReturnType<typeof measureRows>>;

/** Groups the rows that can be reshaped by their sections. */
function bySection(design: Design, picked: readonly PickedRow[]): [Section, Row[]][] {
  const sections = groupBy(picked.filter(({ row }) => canReshape(design, row)), ({ section }) => section);
  return [...sections].map(([section, rows]) => [section, rows.map(({ row }) => row)]);
}

/** Rows that run along no arc are in no block. */
function blocksOf(design: Design, rows: Row[]): Row[][] {
  return findBlocks(rows.map(({ seats }) => seats), design.focalPoints[0]).filter(({ regular }) => regular).map((block) => block.rows.map((i) => rows[i]));
}

const measure = (design: Design, section: Section, rows: Row[]) => measureRows({ ...design, sections: [{ ...section, rows }], areas: [], drawings: [] }, new Set(rows.flatMap(keysOfRow)));

/** Returns the plan of each block of the picked rows. */
export function measureBlocks(design: Design, picked: readonly PickedRow[]): RowsPlan[] {
  return bySection(design, picked).flatMap(([section, rows]) => blocksOf(design, rows).flatMap((block) => measure(design, section, block) ?? []));
}

/** Adds a row behind each block that has a selected seat, also if its last row is not selected. It selects these blocks. */
export function addRow(design: Design, selection: Selection): Edited {
  let next = design;
  const selected = new Set(selection);
  for (const [section, rows] of bySection(design, pick(design, selection).rows)) {
    const [chosen, kinds] = [new Set(rows), new Set(rows.map(({ kind }) => kind))];
    const blocks = [...kinds].flatMap((kind) => blocksOf(design, section.rows.filter((row) => row.kind === kind && row.seats.length > 0 && canReshape(design, row))));
    for (const block of blocks.filter((members) => members.some((row) => chosen.has(row)))) {
      const plan = measure(design, section, block);
      if (!plan) continue;
      const grown = setRowCount(next, new Set(block.flatMap(keysOfRow)), plan.rows + 1);
      next = grown.design;
      for (const key of grown.selection) selected.add(key);
    }
  }
  return { design: next, selection: selected };
}
