// Converts between designs and charts in Usher's format. For a stored chart, toChart(fromChart(chart)) is that chart.
import { readChart } from '../../../../../web/static/event/chart.js';
import type { Api } from '../../api/types';
import type { Design, Drawing, Key, Point, Row, Section } from './design';
import { newKey } from './ids';

export type Chart = Required<Pick<Api['Chart'], 'name' | 'categories' | 'sections' | 'areas'>> & Api['Chart'];
type ChartRow = Api['ChartSection']['rows'][number];
type Scale = (length: number) => number;

const LENGTHS = ['x', 'y', 'width', 'height', 'corner_radius', 'stroke_width', 'text_size'] as const;

/** The smallest length that a chart can have. */
const STEP = 0.01;

/** Rounds as the server does: to two decimals, and without −0. */
const round = (value: number) => (Math.sign(value) * Math.round(Math.abs(value) * 100)) / 100 + 0;

const scaled = <T extends Partial<Point>>(part: T, scale: Scale) => ({ ...part, x: scale(part.x ?? 0), y: scale(part.y ?? 0) });

/** Leaves out the fields that the canonical form omits. */
const present = <T extends object>(fields: T) => Object.fromEntries(Object.entries(fields).filter(([, value]) => value)) as Partial<T>;

function scaledDrawing<T extends Omit<Drawing, 'key' | 'floor'>>(drawing: T, scale: Scale): T {
  const lengths = LENGTHS.filter((name) => drawing[name] !== undefined).map((name) => [name, scale(drawing[name]!)]);
  return { ...drawing, ...Object.fromEntries(lengths), ...(drawing.points && { points: drawing.points.map((point) => scaled(point, scale)) }) };
}

/** Opens a chart whose seats and areas have coordinates, as all do that the server returns. */
export function fromChart(chart: Api['Chart']): Design {
  const { unit } = readChart(chart);
  const scale: Scale = (length) => length * unit;
  const sections = (chart.sections ?? []).map(({ x, y, rows, floor = '', ...section }): Section => ({
    ...section,
    key: newKey(),
    floor,
    ...(x !== undefined && { anchor: scaled({ x, y }, scale) }),
    rows: rows.map((row) => ({ ...row, key: newKey(), seats: row.seats.map((seat) => scaled(seat, scale)) })),
  }));
  const areas = (chart.areas ?? []).map((area) => ({ floor: '', ...scaled(area, scale) }));
  const byName = new Map(sections.map((section) => [section.name, section]));
  const drawings = (chart.drawings ?? []).map(({ section = '', row = '', area_id, floor = '', ...drawing }): Drawing => {
    const within = byName.get(section);
    const owner = drawing.role === 'table' ? within?.rows.find(({ name }) => name === row)?.key : (area_id ?? within?.key);
    return { ...scaledDrawing(drawing, scale), key: newKey(), floor: within?.floor ?? areas.find((area) => area.area_id === area_id)?.floor ?? floor, ...present({ owner }) };
  });
  const floors = [...new Set([...sections, ...areas].map(({ floor }) => floor))];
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
  };
}

/** Returns the chart to publish. It shares objects with earlier results, so it must not be changed. */
export function toChart(design: Design): Chart {
  const scale: Scale = (length) => round(length / design.unit);
  const owners = ownersOf(design);
  const floors = new Set(['', ...[...design.sections, ...design.areas].map(({ floor }) => floor)]);
  const drawings = design.drawings.filter(({ floor }) => floors.has(floor)).map((drawing) => chartDrawing(drawing, owners, scale));
  return {
    name: design.name,
    categories: design.categories.map(({ name, display_name, color = '' }) => ({ name, ...present({ display_name }), color })),
    sections: inOrderOfFloors(design.sections, design.floors).map((section) => cachedSection(section, design.unit, scale)),
    areas: inOrderOfFloors(design.areas, design.sections.length > 0 ? [] : design.floors).map(({ floor, ...area }) => ({ ...scaled(area, scale), ...present({ floor }) })),
    ...(design.focalPoints.length > 0 && { focal_points: design.focalPoints.map((point) => scaled(point, scale)) }),
    ...(drawings.length > 0 && { drawings }),
  };
}

/** A chart's floors are in the order in which they first appear. Its parts are sorted only if that differs from the wanted order. */
function inOrderOfFloors<T extends { floor: string }>(parts: readonly T[], floors: readonly string[]): readonly T[] {
  const appearing = [...new Set(parts.map(({ floor }) => floors.indexOf(floor)))];
  return appearing.every((at, i) => i === 0 || appearing[i - 1] < at) ? parts : parts.toSorted((a, b) => floors.indexOf(a.floor) - floors.indexOf(b.floor));
}

const converted = new WeakMap<Section, { unit: number; section: Api['ChartSection'] }>();

function cachedSection(section: Section, unit: number, scale: Scale): Api['ChartSection'] {
  if (converted.get(section)?.unit !== unit) converted.set(section, { unit, section: chartSection(section, scale) });
  return converted.get(section)!.section;
}

function chartSection({ name, display_name, unnamed, floor, view, anchor, rows }: Section, scale: Scale): Api['ChartSection'] {
  const byName = new Map<string, ChartRow>();
  for (const row of rows) {
    const [part, known] = [chartRow(row, scale), byName.get(row.name)];
    byName.set(row.name, known ? { ...part, ...known, seats: [...known.seats, ...part.seats] } : part);
  }
  return { name, ...present({ display_name, unnamed, floor, view }), ...(anchor && scaled(anchor, scale)), rows: [...byName.values()] };
}

function chartRow({ name, kind, whole, view, seats }: Row, scale: Scale): ChartRow {
  const chartSeats = seats.map(({ seat_id, number, category, x, y, accessible, companion, restricted_view, view: own }) => {
    const seat = { seat_id, number, category, x: scale(x), y: scale(y) };
    return accessible || companion || restricted_view || own ? { ...seat, ...present({ accessible, companion, restricted_view, view: own }) } : seat;
  });
  return { name, ...present({ kind, whole, view }), seats: chartSeats };
}

type Reference = Pick<Api['ChartDrawing'], 'section' | 'row' | 'area_id'>;

function ownersOf({ sections, areas }: Design): Map<Key | undefined, Reference> {
  const owners = new Map<Key | undefined, Reference>(areas.map(({ area_id }) => [area_id, { area_id }]));
  for (const section of sections) {
    owners.set(section.key, { section: section.name });
    for (const row of section.rows) owners.set(row.key, { section: section.name, ...present({ row: row.name }) });
  }
  return owners;
}

function chartDrawing({ key: _, owner, ...drawing }: Drawing, owners: Map<Key | undefined, Reference>, scale: Scale): Api['ChartDrawing'] {
  const { kind, x, y, width, height, rotation = 0, opacity, points, ...rest } = scaledDrawing(drawing, scale);
  return {
    kind,
    ...present({ ...rest, rotation: round(rotation), opacity: opacity && round(opacity) }),
    ...owners.get(owner),
    ...(x !== undefined && { x, y }),
    ...(width !== undefined && { width: Math.max(STEP, width), height: Math.max(STEP, height!) }),
    ...(points && { points: [...points] }),
  };
}
