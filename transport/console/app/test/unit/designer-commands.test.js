import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Editor } from '../../src/designer/editor';
import { addRow, measureBlocks } from '../../src/designer/edits/blocks';
import { duplicate, remove } from '../../src/designer/edits/copy';
import { setDrawingFields, setRowFields, setSize } from '../../src/designer/edits/fields';
import { align, move } from '../../src/designer/edits/move';
import { paste } from '../../src/designer/edits/paste';
import { setSeatCount } from '../../src/designer/edits/rows';
import { shift } from '../../src/designer/geometry/plane';
import { emptyDesign } from '../../src/designer/model/design';
import { pick } from '../../src/designer/model/selection';
import { Brush } from '../../src/designer/paint/brush';
import { mirrorSelected, rotateSelected, toFloor } from '../../src/designer/properties/commands';
import { drawingKind } from '../../src/designer/properties/names';
import { toolboxOf } from '../../src/designer/tools/toolbox';

const row = (name, x, y) => ({ key: `#${name}`, name, seats: [1, 2, 3].map((n) => ({ seat_id: name + n, number: `${n}`, category: 'Front', x: x + 10 * (n - 1), y })) });
const keys = (text) => new Set(text.split(' '));

/** @type {import('../../src/designer/model/design').Design} */
const HALL = {
  ...emptyDesign(),
  floors: ['Ground', 'Upper'],
  categories: [{ name: 'Front' }],
  sections: [
    { key: '#main', name: 'Main', unnamed: true, floor: 'Ground', rows: [row('A', 0, 0), row('B', 0, 12)] },
    { key: '#boxes', name: 'Boxes', floor: 'Ground', rows: [{ ...row('L', 100, 0), kind: 'box' }] },
  ],
  drawings: [
    { key: '#stage', kind: 'rect', role: 'stage', floor: '', x: 60, y: -60, width: 100, height: 30 },
    { key: '#wall', kind: 'rect', role: 'table', owner: '#L', floor: 'Ground', x: 110, y: 0, width: 36, height: 16 },
    { key: '#bar', kind: 'rect', floor: 'Ground', x: -40, y: 50, width: 20, height: 20 },
  ],
  focalPoints: [{ x: 60, y: -50 }],
};

function editing(selected) {
  const editor = new Editor(HALL);
  editor.select(keys(selected));
  return editor;
}

test('a stage carries its focal point however it moves, and its copy does not', () => {
  const focus = (design) => [design.focalPoints[0].x, design.focalPoints[0].y].map((at) => Math.round(at) + 0);
  assert.deepEqual(focus(move(HALL, keys('#stage'), shift(5, 0))), [65, -50]);
  for (const selected of ['#stage #bar', '#stage #bar #focal-0']) assert.deepEqual(focus(align(HALL, keys(selected), 'left')), [0, -50]);
  const editor = editing('#stage');
  mirrorSelected(editor, 'top-bottom');
  assert.deepEqual(focus(editor.design.value), [60, -70]);
  rotateSelected(editor, 90);
  assert.deepEqual(focus(editor.design.value), [70, -60]);
  assert.deepEqual(focus(duplicate(HALL, keys('#stage'), shift(5, 0)).design), [60, -50]);
});

test('the fields of a stage keep its focal point at its front', () => {
  const focus = (design) => [design.focalPoints[0].x, design.focalPoints[0].y].map((at) => Math.round(at) + 0);
  const turned = (rotation) => setDrawingFields(HALL, keys('#stage'), { rotation });
  assert.deepEqual([90, 180].map(turned).map(focus), [[50, -60], [60, -70]]);
  assert.deepEqual(focus(setSize(turned(30), keys('#stage'), 'height', 60)), [50, -43]);
  assert.equal(setDrawingFields(turned(30), keys('#stage'), { fill: '#000000' }).focalPoints[0].x, turned(30).focalPoints[0].x);
});

test('what goes to another floor is shown there, also after a redo, and nothing hidden stays selected', () => {
  const editor = editing('L1 L2 L3 A1 #bar #stage');
  const state = () => [editor.floor.value, [...editor.selection.value].join(' '), editor.design.value.drawings.map(({ floor }) => floor)];
  editor.edit('Floor', (design, selection) => toFloor(design, selection, 'Upper'));
  editor.undo();
  assert.deepEqual(state(), ['Ground', 'L1 L2 L3 A1 #bar #stage', ['', 'Ground', 'Ground']]);
  editor.redo();
  assert.deepEqual(state(), ['Upper', 'L1 L2 L3 #bar #stage', ['', 'Upper', 'Upper']]);
});

test('a tool ends when another panel is shown', () => {
  const editor = new Editor(HALL);
  toolboxOf(editor).choose('roundTable');
  editor.showPanel('edit');
  assert.equal(editor.tool.value?.name, 'roundTable');
  editor.showPanel('label');
  assert.deepEqual([editor.panel.value, editor.tool.value], ['label', undefined]);
});

test('a box keeps its chairs within its wall, and loses the wall when it becomes a row', () => {
  const box = keys('L1 L2 L3');
  assert.deepEqual([setSeatCount(HALL, box, 5, 'right').design, addRow(HALL, box).design], [HALL, HALL]);
  assert.deepEqual(measureBlocks(HALL, pick(HALL, box).rows), []);
  assert.equal(drawingKind(HALL.drawings[1], HALL), 'Wall of the box');
  assert.equal(drawingKind(HALL.drawings[1], setRowFields(HALL, box, { kind: 'table' })), 'Table top');
  const plain = setRowFields(HALL, box, { kind: undefined });
  assert.deepEqual(plain.drawings.map(({ key }) => key), ['#stage', '#bar']);
  assert.equal(setSeatCount(plain, box, 5, 'right').selection.size, 5);
  assert.equal(setRowFields(HALL, box, { whole: true }).drawings, HALL.drawings);
});

test('only a stroke that begins within a wall paints all chairs of the box', () => {
  function painted(...places) {
    const editor = new Editor({ ...HALL, categories: [{ name: 'Front' }, { name: 'Rear' }] });
    const brush = new Brush(editor, { category: 'Rear' });
    const [first, ...others] = places.map(([x, y, hit]) => /** @type {any} */ ({ unsnapped: { x, y }, hit, view: { scale: 2, seatRadius: 4 } }));
    brush.down(first);
    for (const at of others) brush.move(at, true);
    brush.up(others.at(-1) ?? first);
    return editor.design.value.sections[1].rows[0].seats.map(({ category }) => category);
  }
  assert.deepEqual(painted([100, -20], [100, -7, '#wall'], [100, 0, 'L1']), ['Rear', 'Front', 'Front']);
  assert.deepEqual(painted([100, -7, '#wall']), ['Rear', 'Rear', 'Rear']);
});

test('a paste doubles no label, and shows buyers no name that was hidden', () => {
  const labels = ({ design }) => design.sections.filter(({ key }) => key !== '#boxes').map(({ name, unnamed, rows }) => [name, unnamed, rows.flatMap((one) => one.seats.map(({ number }) => one.name + number)).join(' ')]);
  const pasted = (design, floor, selected, source = design) => labels(paste(design, floor, { design: source, selection: keys(selected) }, shift(0, 50)));
  const both = 'A1 A2 A3 B1 B2 B3';
  assert.deepEqual(pasted(HALL, 'Ground', both), [['Main', true, `${both} C1 C2 C3 D1 D2 D3`]]);
  assert.deepEqual(pasted(HALL, 'Ground', 'A1'), [['Main', true, `${both} A4`]]);
  assert.deepEqual(pasted(HALL, 'Upper', 'A2')[1], ['Main 2', true, 'A2']);
  assert.deepEqual(pasted(remove(HALL, keys('B1 B2 B3')), 'Ground', 'A1 A2 A3 B2', HALL), [['Main', true, 'A1 A2 A3 B1 B2 B3 C2']]);
  const [a, b] = HALL.sections[0].rows;
  const doubled = { ...HALL, sections: [{ ...HALL.sections[0], rows: [a, { ...b, name: 'A' }] }] };
  assert.deepEqual(pasted(doubled, 'Upper', both)[1], ['Main 2', true, 'A1 A2 A3 A4 A5 A6']);
});

test('the tracing tool keeps Delete and Backspace from the selection', () => {
  const editor = editing('A1');
  toolboxOf(editor).choose('tracing');
  assert.deepEqual(['Delete', 'Backspace', 'Escape'].map((key) => editor.tool.value.key?.(/** @type {KeyboardEvent} */ ({ key }))), [true, true, false]);
});
