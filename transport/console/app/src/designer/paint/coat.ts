// Edits that paint seats, areas and tables.
import { mapAreas, mapSeats, mapSections, mapShared, withFields, type Design, type Row, type Seat } from '../model/design';
import type { Picked, Selection } from '../model/selection';

export type SeatMark = 'accessible' | 'companion' | 'restricted_view';

/** `whole` is a mark of a table or a box. */
export type Mark = SeatMark | 'whole';

/** What a click or the brush applies. The category '' is none. */
export type Coat = { category: string } | { mark: Mark; on: boolean };

/** Paints the selected seats. Areas take only a category. */
export function paint(design: Design, selection: Selection, coat: Coat): Design {
  if ('category' in coat) {
    const { category } = coat;
    const painted = mapSeats(design, (seat) => (seat.category !== category && selection.has(seat.seat_id) ? { ...seat, category } : seat));
    return mapAreas(painted, (area) => (selection.has(area.area_id) ? withFields(area, { category }) : area));
  }
  const { mark, on } = coat;
  if (mark === 'whole') return sellWhole(design, selection, on);
  return mapSeats(design, (seat) => (Boolean(seat[mark]) !== on && selection.has(seat.seat_id) ? marked(seat, mark, on) : seat));
}

/**
 * The marks for wheelchair and companion replace each other, since the server ignores the second beside the first. The seat is built
 * field by field, because a spread with `delete` is too slow for a whole stadium.
 */
function marked({ seat_id, number, category, x, y, accessible, companion, restricted_view, view }: Seat, mark: SeatMark, on: boolean): Seat {
  const seat: { -readonly [Field in keyof Seat]: Seat[Field] } = { seat_id, number, category, x, y };
  if (mark === 'accessible' ? on : accessible && !(on && mark === 'companion')) seat.accessible = true;
  if (mark === 'companion' ? on : companion && !(on && mark === 'accessible')) seat.companion = true;
  if (mark === 'restricted_view' ? on : restricted_view) seat.restricted_view = true;
  if (view) seat.view = view;
  return seat;
}

/** An imported row can be sold whole without being called a table. */
export const canBeWhole = (row: Row): boolean => row.kind !== undefined || row.whole === true;

/** One selected seat stands for its table, with all the parts that have its name. */
function sellWhole(design: Design, selection: Selection, on: boolean): Design {
  return mapSections(design, (section) => {
    const names = new Set(section.rows.filter((row) => canBeWhole(row) && row.seats.some(({ seat_id }) => selection.has(seat_id))).map(({ name }) => name));
    const rows = mapShared(section.rows, (row) => {
      if (!names.has(row.name) || Boolean(row.whole) === on) return row;
      const { whole: _, ...rest } = row;
      return on ? { ...rest, whole: true } : rest;
    });
    return withFields(section, { rows });
  });
}

export type Share = boolean | 'mixed';

function shareOf<T>(items: readonly T[], has: (item: T) => unknown): Share | undefined {
  if (items.length === 0) return undefined;
  const first = Boolean(has(items[0]));
  return items.every((item) => Boolean(has(item)) === first) ? first : 'mixed';
}

/** Reports whether all, some or none of what is picked has a mark. It returns undefined if nothing could have it. */
export function shareOfMark({ seats, rows }: Picked, mark: Mark): Share | undefined {
  return mark === 'whole' ? shareOf(rows.filter(({ row }) => canBeWhole(row)), ({ row }) => row.whole) : shareOf(seats, (seat) => seat[mark]);
}

export function categoriesOf({ seats, areas }: Picked): Set<string> {
  const names = new Set<string>();
  for (const parts of [seats, areas]) for (const { category } of parts) names.add(category);
  return names;
}
