// The seats and standing areas of a chart by their ids, and their names for people.
import type { Api } from '../../api/types';
import { t } from '../../text/t';
import { mapUnit } from '../model/chart';
import { memo } from '../model/memo';

export interface Place {
  id: string;
  /** As buyers read it; '' if they get no name. For a standing area, its own name. */
  section: string;
  row: string;
  kind?: 'table' | 'booth' | 'box';
  number: string;
  category: string;
  floor: string;
  /** In the chart's coordinates. */
  x: number;
  y: number;
  /** Only a standing area has one. */
  capacity?: number;
  /** Its flags and its view, in a form that is only for comparing. */
  features: string;
}

/** In the order of the chart. */
export type Places = ReadonlyMap<string, Place>;

export const placesOf = memo((chart: Api['Chart']): Places => {
  const places = new Map<string, Place>();
  for (const { name, display_name, unnamed, floor = '', view: sectionView, rows } of chart.sections ?? []) {
    const section = display_name || (unnamed ? '' : name);
    for (const { name: row, kind, whole, view: rowView, seats } of rows) {
      for (const { seat_id: id, number, category, x = 0, y = 0, accessible, companion, restricted_view, view } of seats) {
        const features = `${+!accessible}${+!companion}${+!restricted_view}${+!whole}${view || rowView || sectionView || ''}`;
        places.set(id, { id, section, row, kind, number, category, floor, x, y, features });
      }
    }
  }
  for (const { area_id: id, name, category, capacity, floor = '', x = 0, y = 0 } of chart.areas ?? []) {
    places.set(id, { id, section: name, row: '', number: '', category, floor, x, y, capacity, features: '' });
  }
  return places;
});

/** Units that differ by less than this factor are the same, and only the seats' spacing has changed. */
const SAME_UNIT = 5;

/** Returns what to multiply a version's coordinates by, so that they fit those of a design or chart with this unit. */
export function unitBeside(unit: number, version: Api['Chart']): number {
  const own = mapUnit(version);
  return own < unit * SAME_UNIT && own > unit / SAME_UNIT ? unit : own;
}

export const isArea = (place: Place) => place.capacity !== undefined;

/** Returns "row A" or "table 7"; '' for a row without a name. */
export function rowLabel({ row: name, kind }: Place): string {
  if (!name) return '';
  if (kind === 'table') return t('table {name}', { name });
  if (kind === 'booth') return t('booth {name}', { name });
  return kind === 'box' ? t('box {name}', { name }) : t('row {name}', { name });
}

export const listed = (...parts: (string | false)[]) => parts.filter(Boolean).join(', ');

/** Returns "Stalls, row A, seat 3", the name of a standing area, or the id of what the chart lacks. */
export function labelOf(places: Places, id: string): string {
  const place = places.get(id);
  if (!place) return id;
  return isArea(place) ? place.section || id : listed(place.section, rowLabel(place), t('seat {number}', { number: place.number || id }));
}
