// Generates sequences of the designer's edits, for property tests.
import * as fc from 'fast-check';
import { addArea, addDrawing, addRows, addTable, layBlock } from '../../src/designer/edits/add';
import { addRow } from '../../src/designer/edits/blocks';
import { duplicate, remove } from '../../src/designer/edits/copy';
import { renameRow, setAreaFields, setRowFields, setSeatFields, setSize } from '../../src/designer/edits/fields';
import { addFloor, moveFloor, moveToFloor, removeFloor, renameFloor, setDrawingsFloor } from '../../src/designer/edits/floors';
import { align, distribute, move, reshape } from '../../src/designer/edits/move';
import { reorder } from '../../src/designer/edits/order';
import { drawOutlines, removeOutlines } from '../../src/designer/edits/outlines';
import { setAisles, setCurve, setRowCount, setRowSpacing, setSeatCount, setSpacing } from '../../src/designer/edits/rows';
import { assignSection, setSectionFields } from '../../src/designer/edits/sections';
import { reshapeTables } from '../../src/designer/edits/tables';
import { mirror, rotation, shift } from '../../src/designer/geometry/plane';
import { label } from '../../src/designer/labels/label';
import { focalKey } from '../../src/designer/model/design';
import { keysOfRow, keysOfSection } from '../../src/designer/model/selection';
import { addCategory, moveCategory, removeCategory, renameCategory } from '../../src/designer/paint/categories';
import { paint } from '../../src/designer/paint/coat';
import { addBox, addTables, extendRow } from '../../src/designer/tools/edits';
import { layBox } from '../../src/designer/tools/layout';
import { blank, rowsOf, seatsIn } from './designs.js';

/** @typedef {import('./designs.js').Design} Design */

/** Runs are the same every time, unless DESIGNER_SEED is set. DESIGNER_RUNS multiplies their number. @param {number} runs */
export const rounds = (runs) => ({ seed: Number(process.env.DESIGNER_SEED ?? 1), numRuns: runs * Number(process.env.DESIGNER_RUNS ?? 1) });

const one = fc.constantFrom;
const between = (min, max) => fc.integer({ min, max });
const length = (min, max) => between(min * 8, max * 8).map((eighths) => eighths / 8);
const index = between(0, 999);
/** @template T @param {readonly T[]} list @param {number} i */
export const nth = (list, i) => list[i % list.length];

/** Some fall on a coarse grid, so that seats coincide and line up. */
const point = fc.oneof(fc.record({ x: length(-300, 300), y: length(-300, 300) }), fc.record({ x: one(0, 10, 20), y: one(0, 16) })).map(({ x, y }) => ({ x, y }));
const angle = fc.oneof(one(0, 90, 180), length(-360, 360));
const motion = fc.oneof(point.map(({ x, y }) => shift(x, y)), fc.tuple(point, angle).map(([at, turn]) => rotation(at, turn)), fc.tuple(point, one('left-right', 'top-bottom')).map(([at, way]) => mirror(at, way)));
const name = one('A', 'B', 'a', '1', '2', 'Stalls', 'Main', 'Box 9', '<b>x</b>', '二楼', 'x'.repeat(128), '🎭'.repeat(128));
const aisles = fc.array(between(0, 9), { maxLength: 3 });
const block = fc.record({ rows: between(1, 4), seats: between(1, 9), widen: one(0, 0.5, 1, -1), spacing: length(6, 20), rowSpacing: length(8, 30), curve: fc.oneof(one(0), length(-400, 400)), aisles, aisleWidth: length(0, 30) });
const table = fc.record({ shape: one('round', 'rectangular'), chairs: between(1, 10), ends: fc.boolean() });
const box = fc.tuple(point, length(1, 200), length(1, 200), angle).map(([at, width, height, turn]) => ({ ...at, width, height, rotation: turn }));
const shape = fc.oneof(
  fc.tuple(one('rect', 'ellipse'), box).map(([kind, fields]) => ({ kind, ...fields })),
  fc.array(point, { minLength: 3, maxLength: 5 }).map((points) => ({ kind: 'polygon', points })),
);
const drawing = fc.oneof(
  fc.tuple(shape, one(undefined, 'stage', 'pitch'), one(undefined, '#0072b2')).map(([fields, role, fill]) => ({ ...fields, role, fill })),
  fc.tuple(point, point).map((points) => ({ kind: 'line', points, stroke_width: 2 })),
  fc.tuple(point, name).map(([at, text]) => ({ kind: 'text', ...at, text })),
  box.map((fields) => ({ kind: 'icon', icon: 'exit', ...fields })),
  box.map((fields) => ({ kind: 'image', url: '/hall.png', opacity: 0.5, ...fields })),
);
const schemes = fc.record({
  rows: fc.record({ alphabet: one('letters', 'numbers', 'roman'), order: one('forwards', 'backwards') }),
  tables: fc.record({ order: one('forwards', 'around') }),
  seats: fc.record({ pattern: one('along', 'odd-even', 'marked', 'sections', 'wings'), reversed: fc.boolean(), nextRow: one('restart', 'run-on', 'snake') }),
  join: one('none', 'section', 'all'),
}, { requiredKeys: [] });

const home = fc.tuple(index, one('Stalls', 'Side', 'Main'));
const homeIn = (design, [i, section]) => ({ floor: nth(design.floors, i), category: categoryOf(design, i), section });
const categoryOf = (design, i) => nth(design.categories, i)?.name ?? 'Standard';
const floorAt = (design, i) => i % design.floors.length;

/** @param {Design} design */
function extend(design, _, i, first, at) {
  const [section, row] = nth(design.sections.flatMap((within) => within.rows.filter(({ seats }) => seats.length > 0).map((part) => /** @type {const} */ ([within, part]))), i) ?? [];
  return row ? extendRow(design, { section, row, first }, categoryOf(design, i), at) : design;
}

/** @typedef {[(design: Design, selection: Set<string>, ...values: any[]) => any, ...fc.Arbitrary<unknown>[]]} Edit  a function and its values */

/** They add to a design, and need no selection. @type {Record<string, Edit>} */
const DRAWING = {
  block: [(design, _, at, plan, middle, turn) => addRows(design, homeIn(design, at), layBlock(plan, middle, turn)), home, block, point, angle],
  scattered: [(design, _, at, rows) => addRows(design, homeIn(design, at), rows), home, fc.array(fc.array(point, { maxLength: 6 }), { maxLength: 3 })],
  table: [(design, _, at, plan, middle) => addTable(design, homeIn(design, at), plan, middle), home, table, point],
  tables: [(design, _, at, ...rest) => addTables(design, homeIn(design, at), rest[0], rest[1], rest[2]), home, table, fc.tuple(point, point), fc.boolean()],
  box: [(design, _, [i], lines, chairs, middle) => addBox(design, homeIn(design, [i, `Boxes ${design.sections.length} ${i}`]), layBox(lines, chairs, middle, 90), true), home, between(1, 3), between(1, 4), point],
  area: [(design, _, at, ...rest) => addArea(design, homeIn(design, at), rest[0], rest[1], rest[2]), home, name, between(1, 500), shape],
  drawing: [(design, _, i, fields) => addDrawing(design, nth(design.floors, i), fields), index, drawing],
};

/** They may add seats or take some away, and choose the labels of new seats themselves. @type {Record<string, Edit>} */
export const COUNTING = {
  ...DRAWING,
  duplicate: [duplicate, motion],
  remove: [remove],
  setSeatCount: [setSeatCount, between(0, 14), one('left', 'right', 'both')],
  setRowCount: [setRowCount, between(0, 6)],
  addRow: [addRow],
  extend: [extend, index, fc.boolean(), point],
  reshapeTables: [reshapeTables, table],
  removeFloor: [(design, _, i) => removeFloor(design, floorAt(design, i)), index],
};

/** They keep every seat and area. @type {Record<string, Edit>} */
export const KEEPING = {
  move: [move, motion],
  align: [align, one('left', 'centre', 'right', 'top', 'middle', 'bottom')],
  distribute: [distribute, one('x', 'y')],
  reshape: [(design, _, i, fields) => reshape(design, nth(design.drawings.filter(({ width }) => width), i)?.key, fields), index, box],
  setSize: [setSize, one('width', 'height'), length(1, 300)],
  setSpacing: [setSpacing, length(0, 40)],
  setRowSpacing: [setRowSpacing, length(0, 40)],
  setCurve: [setCurve, fc.oneof(one(0, 1e-14), length(-400, 400))],
  setAisles: [setAisles, aisles, length(0, 40)],
  label: [label, schemes],
  renameRow: [(design, _, i, to) => renameRow(design, nth(rowsOf(design), i)?.key, to), index, name],
  setSeatFields: [setSeatFields, fc.record({ number: name, view: one('/a.jpg', undefined) }, { requiredKeys: [] })],
  setRowFields: [setRowFields, fc.record({ kind: one('table', 'booth', 'box', undefined), whole: fc.boolean(), view: one('https://example.com/b.jpg') }, { requiredKeys: [] })],
  setAreaFields: [setAreaFields, fc.record({ name, capacity: between(1, 900) })],
  setSectionFields: [setSectionFields, fc.oneof(fc.record({ display_name: name }), fc.record({ unnamed: fc.boolean() }))],
  assignSection: [assignSection, name],
  drawOutlines: [drawOutlines],
  removeOutlines: [removeOutlines],
  reorder: [reorder, one('forward', 'backward')],
  addFloor: [(design, _, called) => addFloor(design, called, 'Ground'), name],
  renameFloor: [(design, _, i, to) => renameFloor(design, floorAt(design, i), to), index, name],
  moveFloor: [(design, _, i, step) => moveFloor(design, floorAt(design, i), step), index, one(-1, 1)],
  moveToFloor: [(design, selection, i) => moveToFloor(design, selection, nth(design.floors, i)), index],
  setDrawingsFloor: [(design, selection, i) => setDrawingsFloor(design, selection, nth(['', ...design.floors], i)), index],
  paintCategory: [(design, selection, i) => paint(design, selection, { category: categoryOf(design, i) }), index],
  paintMark: [paint, fc.record({ mark: one('accessible', 'companion', 'restricted_view', 'whole'), on: fc.boolean() })],
  addCategory: [(design, _, called) => addCategory(design, called), name],
  renameCategory: [(design, _, i, to) => renameCategory(design, categoryOf(design, i), to), index, name],
  moveCategory: [(design, _, i) => moveCategory(design, categoryOf(design, i), 0), index],
  removeCategory: [(design, _, i) => (design.categories.length > 1 ? removeCategory(design, categoryOf(design, i), categoryOf(design, i + 1)) : design), index],
};

export const EDITS = { ...COUNTING, ...KEEPING };

/** @param {Design} design */
export const keysOf = (design) => [
  ...seatsIn(design).map(({ seat_id }) => seat_id),
  ...design.areas.map(({ area_id }) => area_id),
  ...design.drawings.map(({ key }) => key),
  ...design.focalPoints.map((_, i) => focalKey(i)),
];

/** @type {Record<string, (design: Design, some: number[]) => string[]>} */
const SELECTIONS = {
  all: keysOf,
  sections: (design, some) => some.flatMap((i) => (design.sections.length > 0 ? keysOfSection(design, nth(design.sections, i)) : [])),
  rows: (design, some) => some.flatMap((i) => (rowsOf(design).length > 0 ? keysOfRow(nth(rowsOf(design), i)) : [])),
  parts: (design, some) => some.flatMap((i) => nth(keysOf(design), i) ?? []),
  drawings: (design, some) => some.flatMap((i) => nth(design.drawings, i)?.key ?? []),
};

/** @typedef {{edit: string, values: unknown[], select: string, some: number[]}} Step */

/** @param {Record<string, Edit>} edits @returns {fc.Arbitrary<Step>} */
const stepOf = (edits) => fc.noBias(fc.oneof(...Object.entries(edits).map(([edit, [, ...values]]) =>
  fc.record({ edit: fc.constant(edit), values: fc.tuple(...values), select: one(...Object.keys(SELECTIONS)), some: fc.array(index, { minLength: 1, maxLength: 3 }) }),
)));

/** Adds some floors and categories, draws something, and then edits it. */
export const steps = fc.tuple(
  fc.array(stepOf({ addFloor: KEEPING.addFloor, addCategory: KEEPING.addCategory }), { maxLength: 2 }),
  fc.array(stepOf(DRAWING), { minLength: 1, maxLength: 4 }),
  fc.array(fc.oneof(stepOf(KEEPING), stepOf(COUNTING)), { maxLength: 16, size: 'max' }),
).map((phases) => phases.flat());

/** @param {Design} design @param {Step} step */
export const selectionFor = (design, { select, some }) => new Set(SELECTIONS[select](design, some));

/** Returns a step as the change that an editor takes. @param {Step} step */
export const changeOf = ({ edit, values }) => (design, selection) => EDITS[edit][0](design, selection, ...values);

/** @param {Design} design @param {Step} step @returns {Design} */
export function after(design, step) {
  const result = changeOf(step)(design, selectionFor(design, step));
  return result.design ?? result;
}

/** Designs that edits have made, in charts of several units. */
export const designs = fc.tuple(one(1, 1, 20, 500, 0.37), steps).map(([unit, some]) => some.reduce(after, { ...blank(), unit }));
