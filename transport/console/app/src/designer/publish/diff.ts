// What differs between two charts. Seats and areas are matched by their ids, as the server matches them when an event moves.
import type { Api } from '../../api/types';
import { mapUnit } from '../model/chart';
import { isArea, placesOf, unitBeside, type Place } from './places';

/** A seat or an area, before and after. If it was added or removed, both fields describe it. `to` is in the later chart's units. */
export interface Change {
  from: Place;
  to: Place;
}

export const KINDS = ['added', 'removed', 'renamed', 'moved', 'recategorised', 'resized', 'flagged'] as const;
export type Kind = (typeof KINDS)[number];

/** The parts of a chart besides its seats and areas. */
export type Aspect = 'name' | 'categories' | 'drawings' | 'focal_points';
const ASPECTS: Aspect[] = ['name', 'categories', 'drawings', 'focal_points'];

/** A shorter distance is not a move, since coordinates are rounded to two decimals. */
const UNMOVED = 0.009;

/** A place can be changed in several ways. */
export type Diff = Record<Kind, Change[]> & { other: Aspect[] };

/** Compares JSON values. A field that is absent equals one that is empty, as it does for the server. */
export function sameJson(a: unknown, b: unknown): boolean {
  if (a === b) return true;
  if (typeof a !== 'object' || typeof b !== 'object' || !a || !b) return isEmpty(a) && isEmpty(b);
  const [left, right] = [a, b] as Record<string, unknown>[];
  return Object.keys(left).every((key) => sameJson(left[key], right[key])) && Object.keys(right).every((key) => key in left || isEmpty(right[key]));
}

const isEmpty = (value: unknown) => value === undefined || value === '' || value === false || (Array.isArray(value) && value.length === 0);

/** @param renamedIds  maps the ids of `before` to those that the same places have in `after` */
export function diffCharts(before: Api['Chart'], after: Api['Chart'], renamedIds: Record<string, string> = {}): Diff {
  // The server gives a focal point to a chart that has none.
  const other = ASPECTS.filter((aspect) => !sameJson(before[aspect], after[aspect]) && (aspect !== 'focal_points' || after.focal_points));
  const diff: Diff = { added: [], removed: [], renamed: [], moved: [], recategorised: [], resized: [], flagged: [], other };
  const [old, next] = [placesOf(before), placesOf(after)];
  const unit = mapUnit(after);
  const scale = unitBeside(unit, before) / unit;
  const givenAway = new Set(Object.values(renamedIds));
  const kept = new Set<Place>();
  for (const from of old.values()) {
    const to = Object.hasOwn(renamedIds, from.id) ? next.get(renamedIds[from.id]) : givenAway.has(from.id) ? undefined : next.get(from.id);
    if (!to || isArea(from) !== isArea(to)) {
      diff.removed.push({ from, to: { ...from, x: from.x * scale, y: from.y * scale } });
      continue;
    }
    kept.add(to);
    const change = { from, to };
    if (from.section !== to.section || from.row !== to.row || from.number !== to.number || from.kind !== to.kind) diff.renamed.push(change);
    if (Math.hypot(from.x * scale - to.x, from.y * scale - to.y) > UNMOVED || from.floor !== to.floor) diff.moved.push(change);
    if (from.category !== to.category) diff.recategorised.push(change);
    if (from.capacity !== to.capacity) diff.resized.push(change);
    if (from.features !== to.features) diff.flagged.push(change);
  }
  for (const to of next.values()) if (!kept.has(to)) diff.added.push({ from: to, to });
  return diff;
}
