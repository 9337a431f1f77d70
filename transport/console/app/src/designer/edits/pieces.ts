// Splits a selection into pieces: the groups of parts that Align and Distribute each move as a whole.
import { boxAt } from '../../../../../web/static/event/box.js';
import { blockOfArea, boxOfBoxes, boxOfDrawing, boxOfSeats } from '../geometry/bounds';
import type { Box } from '../geometry/plane';
import { focalKey, type Design, type Drawing, type Key, type Seat } from '../model/design';
import { groupBy } from '../model/group';
import { keysOfSection, pick, type PickedRow, type Selection } from '../model/selection';
import { focalPointsOn } from './focus';

export interface Piece {
  keys: Selection;
  /** The keys of what goes with them: shapes, an area, a section's anchor, a stage's focal points. */
  along: readonly Key[];
  box: Box;
}

const idsOf = (seats: readonly Seat[]) => seats.map(({ seat_id }) => seat_id);

/** Splits a selection into sections if that gives several pieces, else into rows, else into seats. A table or a box is never split. */
export function piecesOf(design: Design, selection: Selection): Piece[] {
  const { rows, sections, areas, drawings, focalPoints } = pick(design, selection);
  const shapes = groupBy(design.drawings, ({ owner }) => owner);
  const shapesOf = (owners: readonly Key[]) => owners.flatMap((owner) => shapes.get(owner) ?? []);
  const piece = (keys: Key[], seats: readonly Seat[], owners: Key[], boxes: Box[] = []): Piece => ({
    keys: new Set(keys),
    along: [...owners, ...shapesOf(owners).map(({ key }) => key)],
    box: boxOfBoxes([...boxes, ...shapesOf(owners).map(boxOfDrawing), ...(seats.length > 0 ? [boxOfSeats(seats)] : [])])!,
  });
  const ownersOf = (parts: PickedRow[]) => parts.filter(({ complete }) => complete).map(({ row }) => row.key);
  const together = (parts: PickedRow[], owners = ownersOf(parts)) => {
    const seats = parts.flatMap((part) => part.seats);
    return piece(idsOf(seats), seats, owners);
  };
  const bySection = groupBy(rows, ({ section }) => section);
  /** The lines of a box, and the parts of a table, are one piece. */
  const rowsIn = (parts: PickedRow[]) => [...groupBy(parts, ({ row }) => (row.kind ? row.name : row)).values()];
  const isFurniture = (parts: PickedRow[]) => parts.some(({ row, complete }) => complete && (row.kind || shapes.has(row.key)));

  const owners = new Set<Key | undefined>([...sections.map(({ key }) => key), ...ownersOf(rows), ...areas.map(({ area_id }) => area_id)]);
  const alone = (drawing: Drawing): Piece => ({ keys: new Set([drawing.key]), along: drawing.role === 'area' && drawing.owner ? [drawing.owner] : focalPointsOn(design, drawing), box: boxOfDrawing(drawing) });
  const carried = new Set(drawings.flatMap((drawing) => focalPointsOn(design, drawing)));
  const others = [
    ...sections.filter((section) => !bySection.has(section)).map((section) => piece(keysOfSection(design, section), [], [section.key])),
    ...areas.map((area) => piece([area.area_id], [], [area.area_id], [blockOfArea(design, area) ?? []].flat())),
    ...drawings.filter(({ owner }) => !owners.has(owner)).map(alone),
    ...focalPoints.filter((i) => !carried.has(focalKey(i))).map((i) => piece([focalKey(i)], [], [], [boxAt(design.focalPoints[i].x, design.focalPoints[i].y)])),
  ];
  const allRows = [...bySection.values()].flatMap(rowsIn);
  const wholes = [...bySection].flatMap(([section, parts]) => (owners.has(section.key) ? [together(parts, [section.key, ...ownersOf(parts)])] : rowsIn(parts).map((row) => together(row))));
  if (wholes.length + others.length > 1 || allRows.length === 0) return [...wholes, ...others];
  if (allRows.length > 1 || isFurniture(allRows[0])) return allRows.map((row) => together(row));
  return allRows[0].flatMap(({ seats }) => seats).map((seat) => piece([seat.seat_id], [seat], []));
}
