// Converts between designs and charts in Usher's format. For a stored chart, toChart(fromChart(chart)) is that chart.
// A chart may use any unit of length. A design uses "the map's units", in which neighbouring seats are about SEAT_PITCH apart.
import { unitOf } from '../../../../../web/static/event/units.js';
import type { Api } from '../../api/types';
import { seatsOf, type Area, type Design, type Drawing, type Key, type Point, type Row, type Section } from './design';
import { newKey } from './ids';
import { lookalikeSeats } from './looks';
import { memo } from './memo';
import { doublesOf, partsOf } from './names';

export type Chart = Required<Pick<Api['Chart'], 'name' | 'categories' | 'sections' | 'areas'>> & Api['Chart'];
type ChartRow = Api['ChartSection']['rows'][number];
type Scale = (length: number) => number;

export const LENGTHS = ['x', 'y', 'width', 'height', 'corner_radius', 'stroke_width', 'text_size'] as const;

/** The smallest length that a chart can have. */
const STEP = 0.01;
/** How far rounding may move anything, in the map's units. That much happens in a chart in metres, with seats 40 cm apart. */
const ROUNDING = 0.125;

/** Rounds as the server does: to two decimals, and without −0. */
const round = (value: number) => (Math.sign(value) * Math.round(Math.abs(value) * 100)) / 100 + 0;

const dividedBy = (unit: number): Scale => (length) => round(length / unit);

const scaled = ({ x = 0, y = 0 }: Partial<Point>, scale: Scale): Point => ({ x: scale(x), y: scale(y) });

/** Leaves out the fields that the canonical form omits. */
const withoutEmpty = <T extends object>(fields: T) => Object.fromEntries(Object.entries(fields).filter(([, value]) => value)) as Partial<T>;

function scaledDrawing<T extends Omit<Drawing, 'key' | 'floor'>>(drawing: T, scale: Scale): T {
  const lengths = LENGTHS.filter((name) => drawing[name] !== undefined).map((name) => [name, scale(drawing[name]!)]);
  return { ...drawing, ...Object.fromEntries(lengths), ...(drawing.points && { points: drawing.points.map((point) => scaled(point, scale)) }) };
}

/** Returns the factor by which the buyers' map multiplies a chart's coordinates. */
export function mapUnit(chart: Api['Chart']): number {
  const rows = (chart.sections ?? []).flatMap((section) => section.rows);
  const n = rows.reduce((sum, { seats }) => sum + seats.length, 0);
  const [x, y, row] = [new Float32Array(n), new Float32Array(n), new Int32Array(n)];
  let i = 0;
  rows.forEach(({ seats }, r) => {
    for (const seat of seats) {
      x[i] = seat.x ?? 0;
      y[i] = seat.y ?? 0;
      row[i++] = r;
    }
  });
  return unitOf({ n, x, y, row }, chart);
}

/** Opens a chart whose seats and areas have coordinates, as all do that the server returns. */
export function fromChart(chart: Api['Chart']): Design {
  const unit = mapUnit(chart);
  const scale: Scale = (length) => length * unit;
  const sections = (chart.sections ?? []).map(({ x, y, rows, floor = '', ...section }): Section => ({
    ...section,
    key: newKey(),
    floor,
    ...(x !== undefined && { anchor: scaled({ x, y }, scale) }),
    rows: rows.map((row) => ({ ...row, key: newKey(), seats: row.seats.map((seat) => ({ ...seat, ...scaled(seat, scale) })) })),
  }));
  const areas = (chart.areas ?? []).map((area): Area => ({ floor: '', ...area, ...scaled(area, scale) }));
  const [byName, byId] = [new Map(sections.map((section) => [section.name, section])), new Map(areas.map((area) => [area.area_id, area]))];
  const drawings = (chart.drawings ?? []).map(({ section = '', row = '', area_id = '', floor = '', ...drawing }): Drawing => {
    const within = byName.get(section);
    const owner = drawing.role === 'table' ? within && partsOf(within).get(row)?.[0].key : area_id || within?.key;
    return { ...scaledDrawing(drawing, scale), key: newKey(), floor: (within ?? byId.get(area_id))?.floor ?? floor, ...withoutEmpty({ owner }) };
  });
  const floors = [...new Set([...sections, ...areas].map(({ floor }) => floor))];
  const doubled = [...sections.flatMap(doublesOf).flatMap(({ seats }) => seats), ...lookalikeSeats(sections).flat().map(({ seat }) => seat)];
  const storedDoubles = [...new Set(doubled.map(({ seat_id }) => seat_id))];
  return {
    name: chart.name ?? '',
    unit,
    floors: floors.length > 0 ? floors : [''],
    categories: chart.categories ?? [],
    sections,
    areas,
    drawings,
    focalPoints: (chart.focal_points ?? []).map((point) => scaled(point, scale)),
    tracings: [],
    ...(storedDoubles.length > 0 && { storedDoubles }),
  };
}

/**
 * Returns how many of the map's units make one unit of the published chart. This is `design.unit` if every position survives
 * rounding to two decimals of that unit, and otherwise 1.
 */
export function publishedUnit({ unit, sections, areas, drawings }: Design): number {
  if (!isCoarse(unit)) return unit;
  const others = [...areas, ...drawings.flatMap<Partial<Point>>((drawing) => drawing.points ?? [drawing])];
  return sections.every((section) => seatsFit(section, unit)) && others.every((point) => fits(point, unit)) ? unit : 1;
}

/** Reports whether two decimals of a unit cannot express every position. */
export const isCoarse = (unit: number) => (unit * STEP) / 2 > ROUNDING;

const fits = ({ x = 0, y = 0 }: Partial<Point>, unit: number) => [x, y].every((length) => Math.abs(round(length / unit) * unit - length) <= ROUNDING);

const seatsFit = memo((section: Section, unit: number) => seatsOf(section).every((seat) => fits(seat, unit)));

/** Returns the chart to publish. It shares objects with earlier results, so it must not be changed. */
export function toChart(design: Design): Chart {
  const unit = publishedUnit(design);
  const scale = dividedBy(unit);
  const drawings = [...publishedDrawings(design, unit).values()];
  const seated = new Set(design.sections.map(({ floor }) => floor));
  const areas = inOrderOfFloors(design.areas, design.floors.filter((floor) => !seated.has(floor)));
  return {
    name: design.name,
    categories: design.categories.map(({ name, display_name, color = '' }) => ({ name, ...withoutEmpty({ display_name }), color })),
    sections: inOrderOfFloors(design.sections, design.floors).map((section) => publishedSection(section, unit)),
    areas: areas.map(({ area_id, name, capacity, category, floor, x, y, units }) => ({ area_id, name, capacity, category, ...withoutEmpty({ floor }), ...(units && { units }), ...scaled({ x, y }, scale) })),
    ...(design.focalPoints.length > 0 && { focal_points: design.focalPoints.map((point) => scaled(point, scale)) }),
    ...(drawings.length > 0 && { drawings }),
  };
}

/**
 * A chart's floors are in the order in which its sections, and then its areas, first name them. Parts are sorted only if that differs from
 * the wanted order of `floors`.
 */
function inOrderOfFloors<T extends { floor: string }>(parts: readonly T[], floors: readonly string[]): readonly T[] {
  const appearing = [...new Set(parts.map(({ floor }) => floors.indexOf(floor)))].filter((at) => at >= 0);
  return appearing.every((at, i) => i === 0 || appearing[i - 1] < at) ? parts : parts.toSorted((a, b) => floors.indexOf(a.floor) - floors.indexOf(b.floor));
}

const byUnit = memo((_: Section) => new Map<number, Api['ChartSection']>());

/** Returns a section as `toChart` has it. */
export function publishedSection(section: Section, unit: number): Api['ChartSection'] {
  const known = byUnit(section);
  if (!known.has(unit)) known.set(unit, chartSection(section, dividedBy(unit)));
  return known.get(unit)!;
}

function chartSection(section: Section, scale: Scale): Api['ChartSection'] {
  const { name, display_name, unnamed, floor, view, anchor } = section;
  return { name, ...withoutEmpty({ display_name, unnamed, floor, view }), ...(anchor && scaled(anchor, scale)), rows: [...partsOf(section).values()].map((parts) => chartRow(parts, scale)) };
}

/** If the parts of a row have different views, each passes its view on to its seats. */
function chartRow(parts: readonly Row[], scale: Scale): ChartRow {
  const [{ name, kind, whole, view }] = parts;
  const shared = parts.every((part) => part.view === view);
  const seats = parts.flatMap((part) =>
    part.seats.map(({ seat_id, number, category, x, y, accessible, companion, restricted_view, view: own }) => {
      const [seat, seen] = [{ seat_id, number, category, x: scale(x), y: scale(y) }, shared ? own : own || part.view];
      return accessible || companion || restricted_view || seen ? { ...seat, ...withoutEmpty({ accessible, companion, restricted_view, view: seen }) } : seat;
    }),
  );
  return { name, ...withoutEmpty({ kind, whole, view: shared ? view : '' }), seats };
}

type Reference = Pick<Api['ChartDrawing'], 'section' | 'row' | 'area_id' | 'floor'>;

function ownersOf({ sections, areas }: Design): Map<Key | undefined, Reference> {
  const owners = new Map<Key | undefined, Reference>(areas.map(({ area_id, floor }) => [area_id, { area_id, floor }]));
  for (const { key, name: section, floor, rows } of sections) {
    owners.set(key, { section, floor });
    for (const row of rows) owners.set(row.key, { section, row: row.name, floor });
  }
  return owners;
}

/** Returns the drawings as `toChart` has them. A chart has no floor without sections and areas, so those on such a floor are left out. */
export function publishedDrawings(design: Design, unit: number): Map<Drawing, Api['ChartDrawing']> {
  const published = new Map<Drawing, Api['ChartDrawing']>();
  if (design.drawings.length === 0) return published;
  const owners = ownersOf(design);
  const floors = new Set<string | undefined>(['', ...[...design.sections, ...design.areas].map(({ floor }) => floor)]);
  for (const drawing of design.drawings) {
    const { section, row, area_id, floor } = owners.get(drawing.owner) ?? { floor: drawing.floor };
    if (floors.has(floor)) published.set(drawing, chartDrawing(drawing, unit, floor, section, row, area_id));
  }
  return published;
}

const chartDrawing = memo(({ key: _, owner: __, ...drawing }: Drawing, unit: number, floor?: string, section?: string, row?: string, area_id?: string): Api['ChartDrawing'] => {
  const { kind, x, y, width, height, rotation = 0, opacity, points, ...rest } = scaledDrawing(drawing, dividedBy(unit));
  return {
    kind,
    ...withoutEmpty({ ...rest, floor, section, row, area_id, rotation: round(rotation) }),
    ...(opacity !== undefined && { opacity: Math.max(STEP, round(opacity)) }),
    ...(x !== undefined && { x, y }),
    ...(width !== undefined && { width: Math.max(STEP, width), height: Math.max(STEP, height!) }),
    ...(points && points.length > 0 && { points: [...points] }),
  };
});
