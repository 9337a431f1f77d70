// Edits that label what is selected. They change names and numbers, and nothing else.
import { mapRows, mapShared, withFields, type Design, type Key } from '../model/design';
import type { Selection } from '../model/selection';
import { layOut, type Join, type Layout } from './layout';
import { aroundStage, nameRows, ROWS, TABLES, type RowScheme } from './rows';
import { numberSeats, SEATS, type SeatScheme } from './seats';

/** What has no scheme keeps its labels. An empty one has the defaults: rows A, B, C from the front; tables and seats 1, 2, 3. */
export interface Schemes {
  rows?: Partial<RowScheme>;
  /** Also for booths and boxes. */
  tables?: Partial<RowScheme>;
  seats?: Partial<SeatScheme>;
  /** By default, `section`. */
  join?: Join;
}

/** New names by the keys of rows, and new numbers by the ids of seats. */
export interface Labels {
  names: ReadonlyMap<Key, string>;
  numbers: ReadonlyMap<Key, string>;
}

/** Labels the selected seats, and the rows that have one. Directions depend on the stage, so it should be drawn first. */
export function label(design: Design, selection: Selection, schemes: Schemes): Design {
  return relabel(design, labelsFor(design, layOut(design, selection, schemes.join ?? 'section'), schemes));
}

export function labelsFor(design: Design, layout: Layout, { rows, tables, seats }: Schemes): Labels {
  const names = new Map<Key, string>();
  function name(units: Layout['lines'] | Layout['tables'], scheme: RowScheme) {
    nameRows(units, scheme).forEach((text, i) => units[i].parts.forEach(({ row }) => names.set(row.key, text)));
  }
  if (rows) name(layout.lines, { ...ROWS, ...rows });
  if (tables) name(tables.order === 'around' ? aroundStage(design, layout.tables) : layout.tables, { ...TABLES, ...tables });
  return { names, numbers: seats ? numberSeats(layout, { ...SEATS, ...seats }) : new Map() };
}

export function relabel(design: Design, { names, numbers }: Labels): Design {
  return mapRows(design, (row) => {
    const seats = numbers.size === 0 ? row.seats : mapShared(row.seats, (seat) => {
      const number = numbers.get(seat.seat_id) ?? seat.number;
      return number === seat.number ? seat : { ...seat, number };
    });
    return withFields(row, { name: names.get(row.key) ?? row.name, seats });
  });
}
