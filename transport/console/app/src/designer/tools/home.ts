// Chooses the section and the category that new seats get. Together with the floor, these are their `Home`.
import { t } from '../../text/t';
import { nameOnFloor, outlinedAt, type Home } from '../edits/add';
import type { Edited } from '../edits/edit';
import type { Design, Point, Row, Section } from '../model/design';
import { namesOf } from '../model/names';
import { addCategory } from '../paint/categories';

/** Returns the wanted category if the design has it, else its first one, else the name of the one to create. */
export function categoryFor({ categories }: Design, wanted: string): string {
  return (categories.find(({ name }) => name === wanted) ?? categories[0])?.name ?? t('Standard');
}

/** Returns a free name for a section. The first one of a floor is named after it. */
export function newSectionName(design: Design, floor: string, kind?: Row['kind']): string {
  const names = namesOf(design.sections);
  if (kind) return names.take(kind === 'box' ? t('Boxes') : t('Tables'));
  const isFirst = floor !== '' && !names.has(floor) && !design.sections.some((section) => section.floor === floor);
  return isFirst ? floor : names.take(t('Section {n}', { n: 1 }));
}

function nearestWith({ sections }: Design, floor: string, kind: Row['kind'], at: Point): Section | undefined {
  let [nearest, least]: [Section | undefined, number] = [undefined, Infinity];
  for (const section of sections.filter((other) => other.floor === floor)) {
    for (const { seats } of section.rows.filter((row) => row.kind === kind)) {
      for (const { x, y } of seats) {
        const squared = (x - at.x) ** 2 + (y - at.y) ** 2;
        if (squared < least) [nearest, least] = [section, squared];
      }
    }
  }
  return nearest;
}

/** Describes the seats that are being added. */
export interface Arrival {
  at: Point;
  /** The section that the person has named, or ''. */
  named: string;
  kind?: Row['kind'];
  /** Start a new section instead of joining the nearest one. */
  apart?: boolean;
}

/** Returns the name of the section for new seats: the named one, the outlined one, the nearest with rows of their kind, or a new one. */
export function sectionFor(design: Design, floor: string, { at, named, kind, apart }: Arrival): string {
  if (named) return nameOnFloor(design, floor, named);
  const known = outlinedAt(design, floor, at) ?? (apart ? undefined : nearestWith(design, floor, kind, at));
  return known?.name ?? newSectionName(design, floor, kind);
}

/** Adds seats to exactly this section, and creates their category. `add` sees no drawings, because an outline would overrule the name. */
export function addAt(design: Design, home: Home, add: (design: Design) => Edited): Edited {
  const added = add({ ...addCategory(design, home.category), drawings: [] });
  const { drawings } = added.design;
  return { ...added, design: { ...added.design, drawings: drawings.length > 0 ? [...design.drawings, ...drawings] : design.drawings } };
}
