// Small designs for tests of the designer's model, and ways to read them.
import assert from 'node:assert/strict';
import { addRows, layBlock } from '../../src/designer/edits/add';
import { emptyDesign } from '../../src/designer/model/design';

/** @typedef {import('../../src/designer/model/design').Design} Design */

export const HOME = { floor: '', category: 'Standard', section: 'Stalls' };
export const PLAN = { rows: 3, seats: 5, widen: 0, spacing: 10, rowSpacing: 16, curve: 0, aisles: [], aisleWidth: 15 };
export const ORIGIN = { x: 0, y: 0 };

/** @returns {Design} */
export const blank = () => ({ ...emptyDesign('Hall'), categories: [{ name: 'Standard' }] });

/** Returns a design with one block, whose front row has its middle at the origin. */
export const hall = (plan = {}, angle = 0) => addRows(blank(), HOME, layBlock({ ...PLAN, ...plan }, ORIGIN, angle)).design;

/** @param {...number[]} pairs */
export const points = (...pairs) => pairs.map(([x, y]) => ({ x, y }));

/** Returns seats 10 apart, from a point to the right. */
export const line = (count, x = 0, y = 0) => Array.from({ length: count }, (_, i) => ({ x: x + 10 * i, y }));

/** @param {Design} design @param {import('../../src/designer/model/design').Point[][]} rows */
export const withRows = (design, rows, home = {}) => addRows(design, { ...HOME, ...home }, rows).design;

/** @param {Design} design */
export const rowsOf = (design) => design.sections.flatMap(({ rows }) => rows);
/** @param {Design} design */
export const seatsIn = (design) => rowsOf(design).flatMap(({ seats }) => seats);

export const select = (...parts) => new Set(parts.flat().map((part) => part.seat_id ?? part.area_id ?? part.key));
export const allSeats = (design) => select(seatsIn(design));

/** Returns one text for each row or part, such as "A: 1 2 3". @param {Design} design */
export const labelsOf = (design) => rowsOf(design).map(({ name, seats }) => `${name}: ${seats.map(({ number }) => number).join(' ')}`);

export const rounded = (value) => Math.round(value * 100) / 100 + 0;
export const placesOf = (seats) => seats.map(({ x, y }) => [rounded(x), rounded(y)]);

/** Replaces fields of rows, by their index in the design. @param {Design} design @returns {Design} */
export function changeRows(design, fieldsOf) {
  let i = 0;
  return { ...design, sections: design.sections.map((section) => ({ ...section, rows: section.rows.map((row) => ({ ...row, ...fieldsOf(row, i++) })) })) };
}

/** Replaces fields of seats, by their index in the design. @param {Design} design */
export function changeSeats(design, fieldsOf) {
  let i = 0;
  return changeRows(design, ({ seats }) => ({ seats: seats.map((seat) => ({ ...seat, ...fieldsOf(seat, i++) })) }));
}

export function assertNear(actual, expected, within = 1e-6) {
  assert.ok(Math.abs(actual - expected) <= within, `${actual} is not ${expected}`);
}
