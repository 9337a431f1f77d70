// Edits that set fields of parts. A field that is set to undefined is left out of the chart.
import { middleOf } from '../../../../../web/static/event/box.js';
import { boxOfDrawing } from '../geometry/bounds';
import { mapAreas, mapDrawings, mapRows, mapSeats, withFields, type Area, type Design, type Drawing, type Key, type Row, type Seat } from '../model/design';
import { pick, type Selection } from '../model/selection';
import { focusedOn, focusKept } from './focus';

export function setSeatFields(design: Design, selection: Selection, fields: Partial<Pick<Seat, 'number' | 'view'>>): Design {
  return mapSeats(design, (seat) => (selection.has(seat.seat_id) ? withFields<Seat>(seat, fields) : seat));
}

/**
 * Changes the rows that have a selected seat, in all their parts, since these are published as one row. A table, booth or box that
 * becomes a plain row loses its drawing, which buyers would still see as a table.
 */
export function setRowFields(design: Design, selection: Selection, fields: Partial<Pick<Row, 'kind' | 'whole' | 'view'>>): Design {
  const names = new Map<Key, Set<string>>();
  for (const { section, row } of pick(design, selection).rows) names.set(section.key, (names.get(section.key) ?? new Set<string>()).add(row.name));
  const plain = new Set<Key | undefined>();
  const next = mapRows(design, (row, section) => {
    const changed = names.get(section.key)?.has(row.name) ? withFields<Row>(row, fields) : row;
    if (row.kind && !changed.kind) plain.add(row.key);
    return changed;
  });
  return mapDrawings(next, (drawing) => (plain.has(drawing.owner) ? undefined : drawing));
}

/** Renames one part of a row. */
export function renameRow(design: Design, key: Key, name: string): Design {
  return mapRows(design, (row) => (row.key === key ? withFields(row, { name }) : row));
}

export function setAreaFields(design: Design, selection: Selection, fields: Partial<Pick<Area, 'name' | 'capacity'>>): Design {
  return mapAreas(design, (area) => (selection.has(area.area_id) ? withFields<Area>(area, fields) : area));
}

export type Look = Partial<Omit<Drawing, 'key' | 'owner' | 'kind' | 'x' | 'y' | 'points' | 'floor'>>;

/** Changes drawings. A stage or a pitch gets the focal point if there is none, as when it is drawn. */
export function setDrawingFields(design: Design, keys: Selection, fields: Look): Design {
  const next = focusKept(design, mapDrawings(design, (drawing) => (keys.has(drawing.key) ? withFields<Drawing>(drawing, fields) : drawing)));
  const cast = fields.role && next.drawings.find(({ key }) => keys.has(key));
  return cast ? focusedOn(next, cast) : next;
}

export type Side = 'width' | 'height';

/** That of a polygon or a line is measured along the map's axes. */
export function sizeOf(drawing: Drawing, side: Side): number {
  if (!drawing.points) return drawing[side] ?? 0;
  const box = boxOfDrawing(drawing);
  return side === 'width' ? box.right - box.left : box.bottom - box.top;
}

/** Resizes drawings about their middles. A line along one axis cannot be stretched along the other. */
export function setSize(design: Design, keys: Selection, side: Side, size: number): Design {
  const next = mapDrawings(design, (drawing) => {
    if (!keys.has(drawing.key) || [0, size].includes(sizeOf(drawing, side))) return drawing;
    if (!drawing.points) return { ...drawing, [side]: size };
    const axis = side === 'width' ? 'x' : 'y';
    const [middle, factor] = [middleOf(boxOfDrawing(drawing))[axis], size / sizeOf(drawing, side)];
    return { ...drawing, points: drawing.points.map((point) => ({ ...point, [axis]: middle + (point[axis] - middle) * factor })) };
  });
  return focusKept(design, next);
}
