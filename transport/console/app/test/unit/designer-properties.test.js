import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { contains, hull, measure } from '../../../../web/static/map/layout/polygon.js';
import { Editor } from '../../src/designer/editor';
import { addArea, addDrawing, addRows, addTable, layBlock } from '../../src/designer/edits/add';
import { addRow, measureBlocks } from '../../src/designer/edits/blocks';
import { setDrawingFields, setRowFields, setSize } from '../../src/designer/edits/fields';
import { addFloor, moveFloor, moveToFloor, removeFloor, renameFloor } from '../../src/designer/edits/floors';
import { move, reshape } from '../../src/designer/edits/move';
import { reorder } from '../../src/designer/edits/order';
import { drawOutlines, removeOutlines } from '../../src/designer/edits/outlines';
import { setSeatCount } from '../../src/designer/edits/rows';
import { assignSection, setSectionFields } from '../../src/designer/edits/sections';
import { measureTables, reshapeTables } from '../../src/designer/edits/tables';
import { boxOfPicked, outlineOf } from '../../src/designer/geometry/bounds';
import { distance, mirror, rotation } from '../../src/designer/geometry/plane';
import { toChart } from '../../src/designer/model/chart';
import { emptyDesign, mapSeats, seatsOf } from '../../src/designer/model/design';
import { doublesOf } from '../../src/designer/model/names';
import { keysOfRow, keysOfSection, keysOnFloor, pick } from '../../src/designer/model/selection';
import { keysBetween, linesOf } from '../../src/designer/parts/lines';
import { treeOf } from '../../src/designer/parts/nodes';
import { MOST_FOUND, search } from '../../src/designer/parts/search';
import { duplicateSelected, mirrorCopySelected, removeSelected, rotateSelected } from '../../src/designer/properties/commands';
import { LiveEdit } from '../../src/designer/properties/live';
import { numberText, parseList, parseNumber } from '../../src/designer/properties/values';

const PLAN = { rows: 2, seats: 4, widen: 0, spacing: 10, rowSpacing: 14, curve: 0, aisles: [], aisleWidth: 15 };
const home = (section = 'Stalls', floor = '') => ({ floor, category: '', section });
const block = (design, plan = {}, { x = 0, y = 0, angle = 0, section = 'Stalls', floor = '' } = {}) => addRows(design, home(section, floor), layBlock({ ...PLAN, ...plan }, { x, y }, angle)).design;
const rect = (design, fields = {}, floor = '') => addDrawing(design, floor, { kind: 'rect', x: 0, y: 0, width: 20, height: 20, ...fields }).design;
const stalls = (plan = {}) => block(emptyDesign(), plan);
const two = () => block(stalls(), {}, { x: 100, section: 'Side' });
const seats = (design) => design.sections.flatMap(seatsOf);
const ids = (some) => new Set(some.map(({ seat_id }) => seat_id));
const whole = (design, ...indexes) => new Set(indexes.flatMap((i) => keysOfSection(design, design.sections[i])));
const outline = (design) => design.sections.map(({ name, rows }) => `${name}: ${rows.map((row) => `${row.name} ${row.seats.map(({ number }) => number).join('')}`).join(', ')}`);
const near = (a, b) => assert.ok(distance(a, b) < 1e-6, `${a.x}, ${a.y} is not ${b.x}, ${b.y}`);

function editing(design, selection = whole(design, 0)) {
  const editor = new Editor(design);
  editor.select(selection);
  return editor;
}

test('a complete section is renamed, and buyers then see its name', () => {
  const design = two();
  const hidden = setSectionFields(design, whole(design, 0), { unnamed: true });
  const renamed = assignSection(hidden, whole(design, 0), 'Parterre');
  assert.deepEqual(toChart(renamed).sections.map(({ name, unnamed }) => [name, unnamed]), [['Parterre', undefined], ['Side', undefined]]);
  assert.equal(renamed.sections[0].key, design.sections[0].key);
  assert.equal(renamed.sections[1], design.sections[1]);
  assert.equal(assignSection(hidden, whole(design, 0), 'Stalls'), hidden);
  assert.equal(setSectionFields(hidden, whole(design, 0), { display_name: 'Front' }).sections[0].unnamed, undefined);
});

test('rows and seats move to a new section, or get free names in another', () => {
  const design = two();
  const [a, b] = design.sections[0].rows;
  assert.deepEqual(outline(assignSection(design, ids(b.seats), 'Rear')), ['Stalls: A 1234', 'Rear: B 1234', 'Side: A 1234, B 1234']);
  assert.deepEqual(outline(assignSection(design, ids(a.seats), 'Side')), ['Stalls: B 1234', 'Side: A 1234, B 1234, C 1234']);
  const left = ids([a, b].flatMap((row) => row.seats.slice(0, 2)));
  const split = assignSection(design, left, 'Left');
  assert.deepEqual(outline(split), ['Stalls: A 34, B 34', 'Left: A 12, B 12', 'Side: A 1234, B 1234']);
  assert.deepEqual(outline(assignSection(split, left, 'Stalls')), ['Stalls: A 34, B 34, A 12, B 12', 'Side: A 1234, B 1234']);
});

test('joined sections keep their outlines and views, and a table keeps its chairs', () => {
  let design = addTable(two(), home('Side'), { shape: 'round', chairs: 4 }, { x: 100, y: 60 }).design;
  const chair = ids(design.sections[1].rows[2].seats.slice(0, 1));
  assert.deepEqual(toChart(assignSection(design, chair, 'Stalls')).drawings.map(({ section, row }) => [section, row]), [['Stalls', '1']]);
  assert.equal(outline(assignSection(design, chair, 'Stalls'))[0], 'Stalls: A 1234, B 1234, 1 1234');

  design = setSectionFields(drawOutlines(design, whole(design, 0, 1)), whole(design, 1), { view: '/side.jpg' });
  const joined = toChart(assignSection(design, whole(design, 0, 1), 'Hall'));
  assert.deepEqual(joined.sections.map(({ name, rows }) => [name, rows.map((row) => row.view)]), [['Hall', [undefined, undefined, '/side.jpg', '/side.jpg', '/side.jpg']]]);
  assert.deepEqual(joined.drawings.map(({ role, section }) => `${role} ${section}`), ['section Hall', 'table Hall', 'section Hall']);
});

test('no series of moves between sections doubles a label, or changes a seat', async () => {
  const first = block(two(), { rows: 3 }, { x: 200, section: 'Far' });
  const all = seats(first);
  await fc.assert(fc.property(fc.array(fc.tuple(fc.subarray(all), fc.constantFrom('Stalls', 'Side', 'Far', 'New')), { maxLength: 6 }), (steps) => {
    const design = steps.reduce((before, [some, name]) => {
      const after = assignSection(before, ids(some), name);
      assert.ok(pick(after, ids(some)).rows.every(({ section }) => section.name === name));
      return after;
    }, first);
    assert.deepEqual(design.sections.flatMap(doublesOf), []);
    assert.equal(seats(design).length, all.length);
    assert.ok(all.every((seat) => seats(design).includes(seat)));
    const keys = design.sections.flatMap(({ key, name, rows }) => [key, name, ...rows.map((row) => row.key)]);
    assert.equal(new Set(keys).size, keys.length);
  }));
});

test('an outline has all seats within it, follows a curve, and replaces the last one', async () => {
  const plans = fc.record({ rows: fc.integer({ min: 1, max: 6 }), seats: fc.integer({ min: 1, max: 30 }), curve: fc.integer({ min: -200, max: 200 }) });
  await fc.assert(fc.property(plans, fc.integer({ min: 0, max: 359 }), fc.constantFrom(1, 20), (plan, angle, unit) => {
    const design = { ...block(emptyDesign(), plan, { angle }), unit };
    const corners = outlineOf(drawOutlines(design, whole(design, 0)).drawings[0]);
    assert.ok(seats(design).every(({ x, y }) => [[-3, 0], [3, 0], [0, -3], [0, 3]].every(([dx, dy]) => contains(corners, x + dx, y + dy))));
  }));
  const curved = stalls({ seats: 40, rows: 3, curve: 160 });
  const drawn = drawOutlines(curved, whole(curved, 0));
  const corners = outlineOf(drawn.drawings[0]);
  assert.ok(measure(corners).area < measure(hull(corners)).area / 1.5);
  const red = setDrawingFields(drawn, new Set([drawn.drawings[0].key]), { fill: '#ff0000' });
  assert.deepEqual(drawOutlines(red, whole(red, 0)).drawings.map(({ fill }) => fill), ['#ff0000']);
  assert.deepEqual(removeOutlines(drawn, whole(drawn, 0)), curved);
  assert.equal(drawOutlines(stalls(), new Set()).drawings.length, 0);
});

function theatre() {
  let design = rect(rect(stalls(), { role: 'stage', y: -60 }), { text: 'Bar', x: 90 });
  design = addDrawing(design, '', { kind: 'text', text: 'Scene', x: 0, y: -60 }).design;
  design = addArea(design, home(), 'Pit', 50, { kind: 'rect', x: -90, y: 0, width: 40, height: 40 }).design;
  return { ...design, tracings: [{ picture: 'plan', floor: '', x: 0, y: 0, width: 9, height: 9, rotation: 0, opacity: 1 }] };
}
const floorsOf = ({ floors, sections, areas, drawings, tracings }) => [floors, ...[sections, areas, drawings, tracings].map((parts) => parts.map(({ floor }) => floor))].map((names) => names.join());

test('a second floor names the first, which gets all but the stage', () => {
  const design = addFloor(theatre(), 'Up', 'Down');
  assert.deepEqual(floorsOf(design), ['Down,Up', 'Down', 'Down', ',Down,,Down', 'Down']);
  assert.deepEqual(floorsOf(addFloor(design, 'Top', 'Unused')), ['Down,Up,Top', ...floorsOf(design).slice(1)]);
  assert.deepEqual(floorsOf(renameFloor(design, 0, 'Low')), ['Low,Up', 'Low', 'Low', ',Low,,Low', 'Low']);
  for (const name of ['', 'Up']) for (const edited of [addFloor(design, name, 'Down'), renameFloor(design, 0, name)]) assert.equal(edited, design);
});

test('floors are reordered and removed with what is on them', () => {
  const one = theatre();
  const design = rect(block(addFloor(one, 'Up', 'Down'), {}, { section: 'Circle', floor: 'Up' }), {}, 'Up');
  assert.deepEqual(toChart(moveFloor(design, 1, -1)).sections.map(({ floor }) => floor), ['Up', 'Down']);
  assert.equal(moveFloor(design, 0, -1), design);
  assert.deepEqual(removeFloor(design, 1), one);
  assert.deepEqual(floorsOf(removeFloor(addFloor(design, 'Top', ''), 0)), ['Up,Top', 'Up', '', ',,Up', '']);
  assert.equal(removeFloor(one, 0), one);
  const moved = moveToFloor(drawOutlines(design, whole(design, 0)), new Set([...whole(design, 0), design.areas[0].area_id]), 'Up');
  assert.deepEqual(moved.drawings.filter(({ owner }) => owner).map(({ floor }) => floor), ['Up', 'Up']);
  assert.deepEqual(floorsOf(moved).slice(1, 3), ['Up,Up', 'Up']);
});

test('a table that gains chairs and loses them again is as it was, however it is turned', async () => {
  const plans = fc.record({ shape: fc.constantFrom('round', 'rectangular'), chairs: fc.integer({ min: 4, max: 14 }), ends: fc.boolean() });
  await fc.assert(fc.property(plans, fc.integer({ min: -180, max: 180 }), fc.boolean(), (plan, angle, mirrored) => {
    const { design: laid, selection } = addTable(emptyDesign(), home(), plan, { x: 30, y: 40 });
    const turned = move(laid, selection, rotation({ x: 0, y: 0 }, angle));
    const design = mirrored ? move(turned, selection, mirror({ x: 5, y: 0 }, 'left-right')) : turned;
    assert.deepEqual(measureTables(design, selection), [{ ...plan, ends: plan.ends && plan.shape !== 'round' }]);
    const more = reshapeTables(design, selection, { chairs: plan.chairs + 3 });
    assert.deepEqual(seats(more.design).map(({ number }) => Number(number)), Array.from({ length: plan.chairs + 3 }, (_, i) => i + 1));
    near(more.design.drawings[0], design.drawings[0]);
    const again = reshapeTables(more.design, more.selection, { chairs: plan.chairs });
    assert.deepEqual(again.selection, selection);
    seats(again.design).forEach((seat, i) => near(seat, seats(design)[i]));
  }));
});

test('a table changes its shape, keeps a larger top, and gets one if it has none', () => {
  const { design, selection } = addTable(emptyDesign(), home(), { shape: 'round', chairs: 8 }, { x: 30, y: 40 });
  assert.equal(reshapeTables(design, selection, { chairs: 8 }).design, design);
  const square = reshapeTables(design, selection, { shape: 'rectangular' }).design;
  assert.deepEqual(toChart(square).drawings, [{ kind: 'rect', role: 'table', section: 'Stalls', row: '1', x: 30, y: 40, width: 40, height: 18 }]);
  assert.deepEqual(ids(seats(square)), selection);
  const large = reshapeTables(reshape(design, design.drawings[0].key, { width: 60, height: 60 }), selection, { chairs: 9 }).design;
  assert.equal(large.drawings[0].width, 60);
  assert.ok(seats(large).every((seat) => Math.abs(distance(seat, { x: 30, y: 40 }) - 36) < 1e-6));
  near(reshapeTables({ ...design, drawings: [] }, selection, { chairs: 6 }).design.drawings[0], { x: 30, y: 40 });
});

test('a drawing moves past the next one that it overlaps', () => {
  const design = [['a', 0], ['far', 100], ['b', 5], ['c', 10]].reduce((before, [text, x]) => rect(before, { text, x }), emptyDesign());
  const stepped = (texts, direction) => reorder(design, new Set(design.drawings.filter(({ text }) => texts.includes(text)).map(({ key }) => key)), direction);
  const order = ({ drawings }) => drawings.map(({ text }) => text).join(' ');
  assert.equal(order(stepped(['a'], 'forward')), 'far b a c');
  assert.equal(order(stepped(['a', 'b'], 'forward')), 'far c a b');
  assert.equal(order(stepped(['b'], 'backward')), 'b a far c');
  for (const same of [stepped(['far'], 'forward'), stepped(['c'], 'forward'), stepped(['a'], 'backward')]) assert.equal(same, design);
});

test('fields reach all parts of a row, and a polygon is resized about its middle', () => {
  const design = stalls();
  const left = ids(design.sections[0].rows[0].seats.slice(0, 2));
  const parted = assignSection(assignSection(design, left, 'Left'), left, 'Stalls');
  assert.deepEqual(setRowFields(parted, left, { whole: true }).sections[0].rows.map((row) => `${row.name} ${row.whole}`), ['A true', 'B undefined', 'A true']);
  assert.equal(setRowFields(design, left, { whole: undefined }), design);
  const { design: drawn, selection } = addDrawing(design, '', { kind: 'polygon', points: [{ x: 0, y: 0 }, { x: 20, y: 0 }, { x: 10, y: 10 }] });
  assert.deepEqual(setSize(drawn, selection, 'width', 40).drawings[0].points, [{ x: -10, y: 0 }, { x: 30, y: 0 }, { x: 10, y: 10 }]);
  assert.deepEqual(setDrawingFields(drawn, selection, { role: 'stage' }).focalPoints, [{ x: 10, y: 5 }]);
});

test('a row is added behind each block, whatever its depth and whichever of its rows is selected', () => {
  const design = block(stalls(), { rows: 4 }, { x: 200, angle: 40 });
  const depths = ({ design: after, selection }) => measureBlocks(after, pick(after, selection).rows).map(({ rows }) => rows);
  assert.deepEqual(depths(addRow(design, whole(design, 0))), [3, 5]);
  const added = addRow(design, new Set(keysOfRow(design.sections[0].rows[0])));
  assert.deepEqual(depths(added), [3]);
  assert.deepEqual(seats(added.design).filter((seat) => !seats(design).includes(seat)).map(({ y }) => Math.round(y)), [28, 28, 28, 28]);
});

test('seats that lie along no arc are in no block', () => {
  const { design, selection } = addRows(emptyDesign(), home(), [[[0, 0], [10, 30], [20, 0], [30, 30], [40, 0], [50, 30]].map(([x, y]) => ({ x, y }))]);
  assert.deepEqual(measureBlocks(design, pick(design, selection).rows), []);
  assert.equal(addRow(design, selection).design, design);
});

test('a live edit loses nothing on its way, and is one undo step', () => {
  const design = mapSeats(stalls({ seats: 20 }), (seat) => ({ ...seat, accessible: true }));
  const editor = editing(design);
  const live = new LiveEdit(editor);
  const count = (n) => live.apply('Seats', (before, selection) => setSeatCount(before, selection, n, 'right'));
  [2, 24].forEach(count);
  assert.equal(editor.picked.value.seats.length, 48);
  assert.ok(seats(design).every((seat) => seats(editor.design.value).includes(seat)));
  editor.undo();
  assert.deepEqual([editor.design.value === design, editor.undoLabel.value, live.interrupted], [true, undefined, true]);

  count(3);
  live.apply('Seats');
  assert.deepEqual([editor.design.value === design, editor.undoLabel.value], [true, undefined]);
  count(3);
  rotateSelected(editor, 90);
  count(4); // must not take back the rotation
  assert.equal(new Set(editor.design.value.sections[0].rows[0].seats.map(({ x }) => Math.round(x))).size, 1);
});

test('copies go beside the original, or across the middle axis', () => {
  const span = (editor) => {
    const { left, right } = boxOfPicked(editor.design.value, editor.picked.value);
    return [left, right].map(Math.round);
  };
  const after = (command, design, selection = whole(design, 0)) => {
    const editor = editing(design, selection);
    command(editor);
    return editor;
  };
  assert.deepEqual(span(after(duplicateSelected, stalls())), [35, 75]);
  assert.deepEqual(span(after(mirrorCopySelected, stalls())), [35, 75]);
  assert.deepEqual(span(after(mirrorCopySelected, two())), [80, 120]);
  assert.deepEqual(span(after(mirrorCopySelected, { ...stalls(), focalPoints: [{ x: -100, y: 0 }] })), [-220, -180]);
  const design = theatre();
  const emptied = after(removeSelected, design, new Set(keysOnFloor(design, '')));
  assert.equal(emptied.status.value, 'Deleted 8 seats, 1 standing area, 3 drawings, 1 focal point.');
  removeSelected(emptied);
  assert.equal(emptied.status.value, 'Nothing is selected.');
});

test('numbers are read as people type them', () => {
  assert.deepEqual(['12', ' -1.5', '−1,5', '.5', '3,', '１２'].map(parseNumber), [12, -1.5, -1.5, 0.5, 3, 12]);
  for (const text of ['', '-', '1e3', '1,2,3', '0x10', 'Infinity']) assert.equal(parseNumber(text), undefined, text);
  assert.deepEqual([0.1 + 0.2, -0.001, 1234.567].map((n) => parseNumber(numberText(n, 2))), [0.3, 0, 1234.57]);
  assert.deepEqual(['12, 4;4 ', '', '4 x'].map(parseList), [[4, 12], [], undefined]);
});

test('the tree leads to every part, and a range takes only the lines within it', () => {
  const design = block(addFloor(theatre(), 'Up', 'Down'), {}, { section: 'Circle', floor: 'Up' });
  const tree = treeOf(design);
  const leaves = (nodes) => nodes.flatMap((node) => [...(node.kind === 'area' || !node.children ? node.keys() : []), ...leaves(node.children?.() ?? [])]);
  assert.deepEqual(new Set(leaves(tree)), new Set([...keysOnFloor(design, 'Down'), ...keysOnFloor(design, 'Up'), ...design.drawings.map(({ key }) => key)]));
  assert.deepEqual(linesOf(tree, new Set()).map(({ node, level }) => `${level} ${node.label}`), ['1 Down', '2 Stalls', '2 Pit', '2 Drawings', '1 Up', '2 Circle', '1 Drawings on all floors', '1 Focal point']);

  const hall = two();
  const lines = linesOf(treeOf(hall), new Set(hall.sections.map(({ key }) => key)));
  assert.deepEqual(keysBetween(lines, 4, 2), [hall.sections[0].rows[1], hall.sections[1].rows[0]].flatMap(keysOfRow));
});

test('parts are found by their labels and ids', () => {
  const design = block(block(theatre(), { seats: 12 }, { y: 100, section: 'Rangée haute' }), { rows: 26, seats: 30 }, { y: 200, section: 'Arena' });
  const found = (query) => search(treeOf(design), query).map(({ label, detail }) => `${label} (${detail})`);
  for (const query of ['rangee b 12', 'RAN row B seat 12', 'haute B12', seats(design)[31].seat_id]) assert.deepEqual(found(query), ['Seat 12 (Rangée haute, Row B)'], query);
  assert.deepEqual(found('a'), ['Row A (Stalls)', 'Row A (Rangée haute)', 'Row A (Arena)']);
  assert.deepEqual(found('stalls 1'), ['Seat 1 (Stalls, Row A)', 'Seat 1 (Stalls, Row B)']);
  assert.deepEqual(found('bar'), ['Bar (Drawings)']);
  assert.deepEqual([found('stalls z'), found('?')], [[], []]);
  assert.equal(found('seat').length, MOST_FOUND);
});
