import { plural, t } from '../../text/t';
import type { Design } from '../model/design';
import type { Picked, PickedRow } from '../model/selection';
import { drawingKind } from '../properties/names';
import { summaryOf } from '../properties/summary';

function rowName({ row: { kind, name } }: PickedRow): string {
  if (kind === 'table') return t('table {name}', { name });
  if (kind === 'booth') return t('booth {name}', { name });
  return kind === 'box' ? t('box {name}', { name }) : t('row {name}', { name });
}

function rowCount(rows: readonly PickedRow[]): string {
  const all = (kind: string) => rows.every(({ row }) => row.kind === kind);
  if (all('table')) return plural('{n} table', '{n} tables', rows.length);
  if (all('booth')) return plural('{n} booth', '{n} booths', rows.length);
  return all('box') ? plural('{n} box', '{n} boxes', rows.length) : plural('{n} row', '{n} rows', rows.length);
}

/** Names what is selected: "Stalls, row A, 12 seats". It returns '' if nothing is. */
export function describe(design: Design, picked: Picked): string {
  const { seats, rows, sections, areas, drawings, focalPoints } = picked;
  const others = areas.length + drawings.length + focalPoints.length;
  if (seats.length === 0 && others === 1) return areas[0]?.name ?? (drawings[0] ? [drawingKind(drawings[0], design), drawings[0].text, ...sections.map(({ name }) => name)].filter(Boolean).join(', ') : t('Focal point'));
  const within = new Set(rows.map(({ section }) => section));
  if (within.size !== 1 || others > 0) return summaryOf(picked);
  const count = seats.length === 1 ? t('seat {number}', { number: seats[0].number }) : summaryOf(picked);
  return [rows[0].section.name, rows.length === 1 ? rowName(rows[0]) : rowCount(rows), count].join(', ');
}
