// Checks of categories, floors, sections and areas, and of the chart as a whole.
// `those` drops its false arguments, so `those(condition && error(…))` lists the problems whose condition holds.
import type { Api } from '../../api/types';
import type { Chart } from '../model/chart';
import { countSeats, focalKey, type Design, type Section } from '../model/design';
import { memo } from '../model/memo';
import { bytesOf, isBlank, isColour, isCoordinate, isId, isText, LIMITS, MAX_CAPACITY } from '../model/rules';
import { MAX_CATEGORIES } from '../paint/categories';
import { error, named, ofSeats, seatsIn, theArea, theDrawing, those, warning, type DesignProblem, type Subject } from './finding';
import { lookalikes } from './likeness';
import { allSeats, categoryNames } from './seats';

/** Checks the names of parts that are told apart by them. */
function nameProblems<T extends { name: string; display_name?: string }>(parts: readonly T[], subjectOf: (part: T) => Subject): DesignProblem[] {
  return [
    ...parts.flatMap((part) => those(part.name === '' && error('no-name', subjectOf(part)), !(isText(part.name) && isText(part.display_name)) && error('bad-text', subjectOf(part)))),
    ...lookalikes(parts, ({ name }) => name).map(({ item, other, same }) => (same ? error('same-name', subjectOf(item)) : warning('similar-name', subjectOf(item), { other }))),
  ];
}

export const categoryListProblems = memo((categories: Design['categories']): DesignProblem[] => [
  ...nameProblems(categories, ({ name }) => named('category', name)),
  ...categories.filter(({ color }) => !isColour(color)).map(({ name }) => error('bad-colour', named('category', name))),
  ...those(categories.length > MAX_CATEGORIES && warning('categories-beyond-map', named('chart'))),
]);

/** A section is marked once, and not at each of its seats. One without seats is shown by its outlines. */
function theSection(design: Design, section: Section): Subject {
  const seats = allSeats(section);
  if (seats.length > 0) return { ...seatsIn(section, seats), marks: [seats[seats.length >> 1]] };
  const outlines = design.drawings.filter(({ owner }) => owner === section.key).map(theDrawing);
  return { ...seatsIn(section, []), keys: outlines.flatMap(({ keys }) => keys), marks: outlines.flatMap(({ marks }) => marks) };
}

export function sectionListProblems(design: Design): DesignProblem[] {
  return [
    ...nameProblems(design.sections, (section) => theSection(design, section)),
    ...design.sections.flatMap((section) => those(
      Boolean(section.unnamed && section.display_name) && error('hidden-and-displayed', theSection(design, section)),
      allSeats(section).length === 0 && warning('empty-section', theSection(design, section)),
    )),
  ];
}

export function areaProblems({ areas, categories }: Design, chart: Chart): DesignProblem[] {
  const known = categoryNames(categories);
  const away = new Set(chart.areas.filter(({ x, y }) => !isCoordinate(x) || !isCoordinate(y)).map(({ area_id }) => area_id));
  const problems = areas.flatMap((area) => those(
    !isId(area.area_id) && error('bad-id', theArea(area)),
    !isText(area.name) && error('bad-text', theArea(area)),
    !known.has(area.category) && error('no-category', theArea(area)),
    !(Number.isInteger(area.capacity) && area.capacity >= 0 && area.capacity <= MAX_CAPACITY) && error('bad-capacity', theArea(area)),
    away.has(area.area_id) && error('bad-position', theArea(area)),
    area.name === '' && warning('no-area-name', theArea(area)),
  ));
  // Buyers see an area's floor beside its name.
  const similar = [...new Set(areas.map(({ floor }) => floor))].flatMap((floor) => lookalikes(areas.filter((area) => area.floor === floor), ({ name }) => name));
  return [...problems, ...similar.map(({ item, other }) => warning('similar-name', theArea(item), { other }))];
}

export function floorProblems(design: Design, chart: Chart): DesignProblem[] {
  const theFloor = (floor: string) => ({ ...named('floor', floor), floor });
  const published = [...new Set([...chart.sections, ...chart.areas].map(({ floor = '' }) => floor))];
  const wanted = design.floors.filter((floor) => published.includes(floor));
  const misplaced = wanted.find((floor, i) => floor !== published[i]);
  return [
    ...published.flatMap((floor) => those(isBlank(floor) && published.some(Boolean) && error('no-floor', theFloor(floor)), !isText(floor) && error('bad-text', theFloor(floor)))),
    ...lookalikes(published, (floor) => floor).map(({ item, other }) => warning('similar-name', theFloor(item), { other })),
    ...design.floors.filter((floor) => published.length > 0 && !published.includes(floor)).map((floor) => warning('empty-floor', theFloor(floor))),
    ...(misplaced === undefined ? [] : [warning('floor-order', theFloor(misplaced))]),
  ];
}

/** No edit gives two parts one id, but a draft may come from anywhere. */
export function doubledIds({ sections, areas }: Design): DesignProblem[] {
  const ids = new Set<string>();
  const again = (id: string) => ids.size === ids.add(id).size;
  return [
    ...sections.flatMap((section) => ofSeats(section, allSeats(section).filter(({ seat_id }) => again(seat_id)), (seats) => error('bad-id', seats))),
    ...areas.filter(({ area_id }) => again(area_id)).map((area) => error('bad-id', theArea(area))),
  ];
}

const jsonBytes = memo((part: object) => bytesOf(JSON.stringify(part)) + ','.length);
const nameBytes = memo(({ name, rows }: Api['ChartSection']) => bytesOf(name) * rows.length);

const sum = <T>(items: readonly T[], count: (item: T) => number) => items.reduce((n, item) => n + count(item), 0);

export function chartProblems(design: Design, chart: Chart): DesignProblem[] {
  const { sections, areas, categories, drawings = [], focal_points = [] } = chart;
  const bytes = jsonBytes({ ...chart, sections: [], drawings: [] }) + sum<object>([...sections, ...drawings], jsonBytes);
  const sizes: Record<keyof typeof LIMITS, number> = {
    seats: countSeats(design),
    rows: sum(sections, ({ rows }) => rows.length),
    sections: sections.length,
    areas: areas.length,
    categories: categories.length,
    drawings: drawings.length,
    points: sum(drawings, ({ points = [] }) => points.length),
    images: sum(drawings, ({ kind }) => Number(kind === 'image')),
    imageBytes: sum(drawings, ({ url = '' }) => (url.startsWith('data:') ? url.length : 0)),
    bytes,
    textBytes: bytes + sum(sections, nameBytes), // an upper bound
  };
  return [
    ...those(sizes.seats + sizes.areas === 0 && error('nothing-to-sell', named('chart')), !isText(chart.name) && error('bad-text', named('chart'))),
    ...(Object.keys(LIMITS) as (keyof typeof LIMITS)[]).filter((what) => sizes[what] > LIMITS[what]).map((what) => error(`too-many-${what}`, named('chart'))),
    ...focal_points.flatMap(({ x, y }, i) => those(!(isCoordinate(x) && isCoordinate(y)) && error('bad-position', { ...named('focal-point'), keys: [focalKey(i)] }))),
  ];
}
