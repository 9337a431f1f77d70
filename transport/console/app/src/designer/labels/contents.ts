// What a selection has, which decides the fields that the Label panel shows.
import type { Design } from '../model/design';
import type { Picked, PickedRow, Selection } from '../model/selection';
import type { Choice } from './choice';
import { isTable, layOut } from './layout';

/** The kind of the selected seats: 'rows' if any is in a plain row, else 'boxes' if any is in a box, else 'tables'. */
export type Seating = 'rows' | 'boxes' | 'tables';

const inSections = (rows: PickedRow[]) => rows.some(({ section }) => section !== rows[0].section);

export function contentsOf(design: Design, selection: Selection, picked: Picked) {
  const [rows, tables] = [[], []] as PickedRow[][];
  for (const row of picked.rows) (isTable(row) ? tables : rows).push(row);
  const seating: Seating = rows.length > 0 ? 'rows' : tables.every(({ row }) => row.kind === 'table' || row.kind === 'booth') ? 'tables' : 'boxes';
  // Rows with one name that stand behind each other need names of their own.
  const oneName = !inSections(picked.rows) && picked.rows.every(({ row }) => row.name === picked.rows[0].row.name);
  const layout = oneName ? layOut(design, selection, 'section') : undefined;
  return {
    seating,
    rows: rows.length > 0,
    tables: tables.length > 0,
    rowsInSections: inSections(rows),
    tablesInSections: inSections(tables),
    oneRow: layout !== undefined && layout.lines.length + layout.tables.length === 1,
    oneSeat: picked.seats.length === 1,
  };
}

/** Returns the part of a choice that the panel has fields for. */
export function suitable({ rows, tables, seats, join }: Choice, has: ReturnType<typeof contentsOf>): Choice {
  const fits = seats?.pattern === 'along' || (has.rows && (seats?.pattern !== 'sections' || has.rowsInSections));
  return {
    rows: has.rows && !has.oneRow ? rows : undefined,
    tables: has.tables && !has.oneRow ? tables : undefined,
    seats: fits && !has.oneSeat ? seats : undefined,
    join: join === 'all' && !has.rowsInSections ? 'section' : join,
  };
}
