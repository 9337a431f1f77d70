// Names for rows, tables and boxes.
import { middleOf } from '../../../../../web/static/event/box.js';
import { boxAround } from '../geometry/plane';
import type { Design, Section } from '../model/design';
import { groupBy } from '../model/group';
import { behind, direction, rightOf, stageOf } from './facing';
import { Groups } from './groups';
import type { Table } from './layout';
import type { Part } from './lines';
import { COUNTING, labelsOf, type Sequence } from './sequence';

export interface RowScheme extends Sequence {
  /** `forwards` is from front to back, and reading order for tables. `around` takes tables from left to right around the stage. */
  order: 'forwards' | 'backwards' | 'around';
  /** Each section begins again. Sections that share a row count as one. */
  restart: boolean;
}

export const ROWS: RowScheme = { ...COUNTING, alphabet: 'letters', order: 'forwards', restart: true };
export const TABLES: RowScheme = { ...ROWS, alphabet: 'numbers' };

/** Returns a name for each of some lines or tables, which are in the layout's order. */
export function nameRows(rows: readonly { parts: Part[] }[], scheme: RowScheme): string[] {
  const sections = new Groups<Section>();
  for (const { parts } of rows) for (const { section } of parts) sections.unite(parts[0].section, section);
  const [names, labelAt] = [[] as string[], labelsOf(scheme)];
  for (const counted of groupBy(rows.keys(), (i) => scheme.restart && sections.of(rows[i].parts[0].section)).values()) {
    (scheme.order === 'backwards' ? counted.reverse() : counted).forEach((i, place) => (names[i] = labelAt(place)));
  }
  return names;
}

/** Orders tables from left to right around the stage, floor by floor. Without a stage, they go around the top of their own extent. */
export function aroundStage(design: Design, tables: readonly Table[]): Table[] {
  return [...groupBy(tables, ({ parts }) => parts[0].section.floor)].flatMap(([floor, some]) => {
    const box = boxAround(some.map(({ centre }) => centre));
    const middle = middleOf(box);
    const stage = stageOf(design, floor) ?? { x: middle.x, y: box.top - 1 };
    const back = direction(stage, middle);
    const right = back.x === 0 && back.y === 0 ? { x: 1, y: 0 } : { x: back.y, y: -back.x };
    const angleOf = ({ centre }: Table) => Math.atan2(rightOf(right, stage, centre), behind(right, stage, centre));
    return some.sort((a, b) => angleOf(a) - angleOf(b));
  });
}
