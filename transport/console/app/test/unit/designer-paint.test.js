import assert from 'node:assert/strict';
import { test } from 'node:test';
import { distance } from '../../../../web/static/map/colour.js';
import { Editor } from '../../src/designer/editor';
import { addArea, addRows, addTable } from '../../src/designer/edits/add';
import { emptyDesign, seatsOf } from '../../src/designer/model/design';
import { keysOnFloor, pick } from '../../src/designer/model/selection';
import { focusOf, saleOrder } from '../../src/designer/paint/best';
import { Brush } from '../../src/designer/paint/brush';
import { addCategory, changeCategory, coloursOf, countPlaces, MAX_CATEGORIES, moveCategory, PALETTE, removeCategory, renameCategory } from '../../src/designer/paint/categories';
import { paint, shareOfMark } from '../../src/designer/paint/coat';
import { seatsAlong } from '../../src/designer/paint/stroke';

/** A row of four in the stalls, a table of four, and a pit for 50. The categories have no colours of their own. */
function venue() {
  /** @type {import('../../src/designer/model/design').Design} */
  let design = { ...emptyDesign(), categories: [{ name: 'Front' }, { name: 'Rear' }] };
  design = addRows(design, { floor: '', category: 'Front', section: 'Stalls' }, [[0, 10, 20, 30].map((x) => ({ x, y: 0 }))]).design;
  design = addTable(design, { floor: '', category: 'Rear', section: 'Tables' }, { shape: 'round', chairs: 4 }, { x: 15, y: 85 }).design;
  design = addArea(design, { floor: '', category: 'Front' }, 'Pit', 50, { kind: 'rect', x: 15, y: 40, width: 40, height: 20 }).design;
  const [row, table] = design.sections.map((section) => seatsOf(section).map(({ seat_id }) => seat_id));
  return { design, row, table, pit: design.areas[0].area_id };
}

const counts = (design) => Object.fromEntries(countPlaces(design));

test('a category is painted on seats and areas, and other sections stay', () => {
  const { design, row, pit } = venue();
  const painted = paint(design, new Set([row[0], pit]), { category: 'Rear' });
  assert.deepEqual(counts(painted), { Front: 3, Rear: 55 });
  assert.equal(painted.sections[1], design.sections[1]);
  assert.equal(paint(design, new Set(row), { category: 'Front' }), design);
});

test('seats and areas follow a category that is renamed or removed', () => {
  const { design } = venue();
  assert.deepEqual(counts(renameCategory(design, 'Front', 'Gold')), { Gold: 54, Rear: 4 });
  for (const name of ['', 'Rear', 'Front']) assert.equal(renameCategory(design, 'Front', name), design);
  assert.deepEqual(counts(removeCategory(design, 'Front', 'Rear')), { Rear: 58 });
  assert.deepEqual(counts(removeCategory(design, 'Front', '')), { '': 54, Rear: 4 });
  assert.deepEqual(changeCategory(design, 'Rear', { display_name: 'Back', color: '#abc' }).categories[1], { name: 'Rear', display_name: 'Back', color: '#abc' });
});

test('a category keeps its colour when the order changes', () => {
  const { design } = venue();
  const [front, rear] = coloursOf(design.categories);
  assert.deepEqual(moveCategory(design, 'Front', 1).categories, [{ name: 'Rear', color: rear }, { name: 'Front', color: front }]);
  assert.deepEqual(coloursOf(removeCategory(design, 'Front', '').categories), [rear]);
  assert.equal(moveCategory(design, 'Front', -1), design);
  assert.deepEqual(coloursOf([{ name: 'Short', color: '#A0c' }]), ['#aa00cc']);
});

test('new categories take the palette in turn, up to what the map can show', () => {
  let design = emptyDesign();
  for (let i = 0; i <= MAX_CATEGORIES; i++) design = addCategory(design, `Price ${i}`);
  assert.equal(design.categories.length, MAX_CATEGORIES);
  assert.deepEqual(coloursOf(design.categories).slice(0, PALETTE.length), PALETTE);
  const [amber, grey] = [0xf2b233, 0xd3d8e0];
  for (const colour of PALETTE) for (const taken of [amber, grey]) assert.ok(distance(parseInt(colour.slice(1), 16), taken) >= 110, colour);
});

test('a new category does not look like one that the map has coloured', () => {
  const [first, , added] = coloursOf(addCategory(venue().design, 'Third').categories).map((colour) => parseInt(colour.slice(1), 16));
  assert.ok(distance(first, added) >= 110);
});

test('marks are set, mixed and erased without a trace', () => {
  const { design, row, pit } = venue();
  const [one, all] = [new Set([row[0]]), new Set(row)];
  const marked = paint(paint(design, one, { mark: 'accessible', on: true }), one, { mark: 'restricted_view', on: true });
  assert.deepEqual([one, all, new Set([row[1]]), new Set([pit])].map((keys) => shareOfMark(pick(marked, keys), 'accessible')), [true, 'mixed', false, undefined]);
  const companion = paint(marked, one, { mark: 'companion', on: true });
  assert.deepEqual(seatsOf(companion.sections[0])[0], { ...seatsOf(design.sections[0])[0], companion: true, restricted_view: true });
  assert.deepEqual(paint(paint(companion, all, { mark: 'companion', on: false }), all, { mark: 'restricted_view', on: false }), design);
});

test('one chair stands for its table, and a plain row is never sold whole', () => {
  const { design, row, table } = venue();
  const whole = paint(design, new Set([table[0], ...row]), { mark: 'whole', on: true });
  assert.deepEqual(whole.sections.map(({ rows }) => rows[0].whole), [undefined, true]);
  assert.deepEqual([table, row].map((keys) => shareOfMark(pick(whole, new Set(keys)), 'whole')), [true, undefined]);
  assert.deepEqual(paint(whole, new Set(keysOnFloor(whole, '')), { mark: 'whole', on: false }), design);
});

test('a stroke covers the seats between its points, on one floor', () => {
  const { design, row } = venue();
  const covered = (floor, reach) => seatsAlong(design, floor, { x: 8, y: 3 }, { x: 100, y: 3 }, reach).map(({ seat }) => seat.seat_id);
  assert.deepEqual([covered('', 4), covered('', 2), covered('Balcony', 4)], [row.slice(1), [], []]);
});

test('the brush paints an area by its shape and a table by its top, unless the stroke is cancelled', () => {
  const editor = new Editor(venue().design);
  const [top, pit] = editor.design.value.drawings;
  const on = ({ x = 0, y = 0, key }) => /** @type {any} */ ({ x, y, unsnapped: { x, y }, hit: key, shift: false, view: { scale: 2, seatRadius: 8 } });
  function click(coat, shape, cancelled = false) {
    const brush = new Brush(editor, coat);
    brush.down(on(shape));
    if (cancelled) brush.cancel();
    brush.up(on(shape));
  }
  click({ category: 'Rear' }, pit, true);
  assert.equal(editor.undoLabel.value, undefined);
  click({ category: 'Rear' }, pit);
  click({ category: 'Front' }, top);
  assert.deepEqual(counts(editor.design.value), { Front: 8, Rear: 50 });
  click({ mark: 'whole', on: true }, top);
  assert.equal(editor.design.value.sections[1].rows[0].whole, true);
});

test('the order of sale begins in the middle if there is no focal point', () => {
  const { design } = venue();
  assert.deepEqual(focusOf(design), { x: 15, y: 50 });
  assert.deepEqual([...saleOrder(design, 'Front').ranks], [3, 1, 2, 4, 0, 0, 0, 0]);
  assert.deepEqual([focusOf(emptyDesign()), saleOrder(emptyDesign()).count], [{ x: 0, y: 0 }, 0]);
});
