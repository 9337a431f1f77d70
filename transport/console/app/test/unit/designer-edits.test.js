import assert from 'node:assert/strict';
import { test } from 'node:test';
import { addArea, addDrawing, addRows, addTable } from '../../src/designer/edits/add';
import { duplicate, remove } from '../../src/designer/edits/copy';
import { tidy } from '../../src/designer/edits/edit';
import { setSize } from '../../src/designer/edits/fields';
import { align, distribute, move, reshape } from '../../src/designer/edits/move';
import { mirror, rotation, shift } from '../../src/designer/geometry/plane';
import { focalKey, mapSeats } from '../../src/designer/model/design';
import { Names, successor } from '../../src/designer/model/names';
import { allSeats, blank, changeRows, changeSeats, hall, HOME, labelsOf, line, ORIGIN, placesOf, points, rowsOf, seatsIn, select, withRows } from '../support/designs.js';

/** @type {import('../../src/designer/edits/add').Shape} */
const SQUARE = { kind: 'rect', x: 0, y: 0, width: 100, height: 100 };
const DOWN = shift(0, 100);

const withTable = (design = blank(), at = ORIGIN) => addTable(design, HOME, { shape: 'round', chairs: 4 }, at).design;
const withArea = (design = blank()) => addArea(design, HOME, 'Pit', 100, SQUARE).design;
const withSection = (design, fields) => ({ ...design, sections: [{ ...design.sections[0], ...fields }] });
const outlined = (design) => ({ ...design, drawings: [{ ...SQUARE, key: '#outline', role: 'section', owner: design.sections[0].key, floor: '' }, ...design.drawings] });
const namesOf = (parts) => parts.map(({ name }) => name);

test('a name is followed by the one that people would write next', () => {
  const next = { '': '1', A: 'B', Z: 'AA', AZ: 'BA', c: 'd', 9: '10', '09': '10', '007': '008', '12a': '13a', 'Box 1': 'Box 2', 'Block B': 'Block C', Stalls: 'Stalls 2' };
  for (const [name, expected] of Object.entries(next)) assert.equal(successor(name), expected);
});

test('names at the limit are shortened to make room for a number', () => {
  for (const name of ['x'.repeat(128), '🎭'.repeat(127), '9'.repeat(128), `${'x'.repeat(126)} Z`]) {
    const names = new Names([name]);
    const taken = Array.from({ length: 120 }, () => names.take(name));
    assert.equal(new Set(taken).size, 120);
    assert.ok(taken.every((one) => [...one].length <= 128 && !/\p{Cs}/u.test(one)));
  }
});

test('taking names does not search the same ones again', (t) => {
  const names = new Names(Array.from({ length: 2000 }, (_, i) => String(i + 1)));
  const has = t.mock.method(Set.prototype, 'has');
  const taken = Array.from({ length: 2000 }, (_, i) => names.take(String(i + 1)));
  const searched = has.mock.callCount();
  has.mock.restore();
  assert.deepEqual([taken[0], taken.at(-1)], ['2001', '4000']);
  assert.ok(searched < 20_000, `${searched} names were looked up`);
});

test('new rows continue the names of their kind, in the section of their outline or name', () => {
  assert.deepEqual(labelsOf(withTable(withRows(withTable(hall({ rows: 2, seats: 1 })), [line(2)]))), ['A: 1', 'B: 1', '1: 1 2 3 4', 'C: 1 2', '2: 1 2 3 4']);
  const design = outlined(hall());
  assert.deepEqual(namesOf(withRows(design, [line(1, 40)], { section: 'Side' }).sections), ['Stalls']);
  assert.deepEqual(namesOf(withRows(design, [line(1, 60)], { section: 'Side' }).sections), ['Stalls', 'Side']);
  const upstairs = withRows(withRows(design, [line(1)], { floor: 'Up' }), [line(1)], { floor: 'Up' });
  assert.deepEqual(upstairs.sections.map(({ name, rows }) => [name, rows.length]), [['Stalls', 3], ['Stalls 2', 2]]);
  assert.equal(addRows(design, HOME, [[]]).design, design);
  assert.equal(addTable(design, HOME, { shape: 'round', chairs: 0 }, ORIGIN).design, design);
});

test('a focal point goes to the side of the stage that faces the seats, and keeps its place on a stage that is resized', () => {
  const staged = (design, fields) => addDrawing(design, '', { ...SQUARE, role: 'stage', ...fields }).design;
  const wide = staged(blank(), { width: 200 });
  assert.deepEqual([wide, staged(blank(), { width: 200, role: 'pitch' })].map(({ focalPoints }) => focalPoints[0]), points([0, 45], [0, 0]));
  assert.deepEqual([{ y: -200 }, { y: 200 }, { x: -200, y: 10 }, { y: 10 }].map((at) => staged(hall(), at).focalPoints[0]), points([0, -155], [0, 155], [-155, 10], [0, 10]));
  const { key } = wide.drawings[0];
  assert.deepEqual(reshape(wide, key, { x: 50, width: 300, height: 20 }).focalPoints, points([50, 9]));
  assert.deepEqual(setSize(wide, new Set([key]), 'height', 20).focalPoints, points([0, 9]));
  const apart = { ...wide, focalPoints: points([0, 80]) };
  assert.equal(reshape(apart, key, { height: 20 }).focalPoints, apart.focalPoints);
});

test('the first stage gets the focal point', () => {
  const stage = (design, y) => addDrawing(design, '', { ...SQUARE, role: 'stage', y }).design;
  assert.deepEqual(stage(stage(addDrawing(blank(), '', SQUARE).design, -80), 200).focalPoints, [{ x: 0, y: -80 }]);
});

test('shapes and anchors move with all of their seats, and not with some', () => {
  const design = outlined(withSection(withTable(), { anchor: ORIGIN }));
  const moved = move(design, allSeats(design), DOWN);
  assert.deepEqual(placesOf([...moved.drawings, moved.sections[0].anchor, seatsIn(moved)[0]]), [[0, 100], [0, 100], [0, 100], [0, 85]]);
  const chair = move(design, select(seatsIn(design)[0]), DOWN);
  assert.equal(chair.drawings, design.drawings);
  assert.equal(chair.sections[0].anchor, ORIGIN);
  for (const none of [shift(0, 0), shift(NaN, 1)]) assert.equal(move(design, allSeats(design), none), design);
});

test('an area and its shape stay together', () => {
  const design = withArea();
  for (const part of [design.areas, design.drawings]) {
    const moved = move(design, select(part), DOWN);
    assert.deepEqual(placesOf([...moved.areas, ...moved.drawings]), [[0, 100], [0, 100]]);
    const copied = duplicate(design, select(part), DOWN).design;
    assert.deepEqual(namesOf(copied.areas), ['Pit', 'Pit 2']);
    assert.deepEqual(copied.drawings.map(({ owner, y }) => [owner, y]), copied.areas.map(({ area_id, y }) => [area_id, y]));
  }
  assert.deepEqual(placesOf(reshape(design, design.drawings[0].key, { x: 30 }).areas), [[30, 0]]);
  const bare = remove(design, select(design.drawings));
  assert.deepEqual(placesOf(duplicate(bare, select(bare.areas), DOWN).design.areas), [[0, 0], [0, 100]]);
  assert.deepEqual(remove(design, select(design.areas)), blank());
});

test('a drawing turns, and its text stays readable in a mirror', () => {
  const design = addDrawing(blank(), '', { ...SQUARE, x: 10, rotation: 30 }).design;
  const after = (motion) => move(design, select(design.drawings), motion).drawings.map((drawing) => [...placesOf([drawing])[0], drawing.rotation])[0];
  assert.deepEqual([rotation(ORIGIN, 180), mirror(ORIGIN, 'left-right'), mirror(ORIGIN, 'top-bottom')].map(after), [[-10, 0, -150], [-10, 0, -30], [10, 0, -30]]);
});

test('aligning moves sections, or else rows, or else seats', () => {
  const firsts = (design) => placesOf(rowsOf(design).map(({ seats }) => seats[0]));
  const one = outlined(withRows(blank(), [line(3), line(2, 30, 16)]));
  assert.deepEqual(firsts(align(one, allSeats(one), 'right')), [[20, 0], [30, 16]]);
  const two = withRows(one, [line(2, 100, 80), line(2, 110, 96)], { section: 'Side' });
  assert.deepEqual(firsts(align(two, allSeats(two), 'left')), [[0, 0], [30, 16], [-45, 80], [-35, 96]]);
  const row = withRows(blank(), [points([0, 0], [10, 3], [40, 8])]);
  assert.deepEqual(placesOf(seatsIn(distribute(align(row, allSeats(row), 'middle'), allSeats(row), 'x'))), [[0, 4], [20, 4], [40, 4]]);
  assert.equal(align(row, select(), 'top'), row);
});

test('tables are aligned with their tops, and never taken apart', () => {
  const one = withTable();
  assert.equal(align(one, allSeats(one), 'top'), one);
  const three = withTable(withTable(one, { x: 50, y: 9 }), { x: 200, y: 20 });
  assert.deepEqual(placesOf(distribute(align(three, allSeats(three), 'top'), allSeats(three), 'x').drawings), [[0, 0], [100, 0], [200, 0]]);
});

test('aligning reads each seat a few times, however many pieces there are', () => {
  let reads = 0;
  const design = withRows(blank(), Array.from({ length: 500 }, (_, i) => line(2, i % 7, 16 * i)));
  const watched = mapSeats(design, (seat) => Object.defineProperty({ ...seat }, 'seat_id', { enumerable: true, get: () => (reads++, seat.seat_id) }));
  assert.ok(rowsOf(align(watched, allSeats(design), 'left')).every(({ seats }) => seats[0].x === 0));
  assert.ok(reads < 10 * 1000, `${reads} reads`);
});

test('removing seats removes what they leave empty, and its shapes', () => {
  const design = { ...outlined(withTable(hall({ rows: 1 }))), focalPoints: points([1, 1], [2, 2]) };
  const noTable = remove(design, new Set([...select(rowsOf(design)[1].seats), focalKey(0)]));
  assert.deepEqual([labelsOf(noTable), noTable.drawings.map(({ role }) => role), noTable.focalPoints], [['A: 1 2 3 4 5'], ['section'], points([2, 2])]);
  const nothing = remove(design, allSeats(design));
  assert.deepEqual([nothing.sections, nothing.drawings], [[], []]);
  assert.equal(remove(design, select()), design);
});

test('what was empty before an edit stays, and what only has empty rows left goes', () => {
  const waiting = outlined(changeRows(hall(), () => ({ seats: [] })));
  assert.equal(tidy(waiting, waiting), waiting);
  assert.deepEqual(remove(waiting, select(waiting.drawings)).sections, []);
  assert.deepEqual(namesOf(duplicate(waiting, select(waiting.drawings), DOWN).design.sections), ['Stalls', 'Stalls 2']);
  const partly = changeRows(hall(), (_, i) => i === 0 && { seats: [] });
  assert.deepEqual(tidy(partly, mapSeats(partly, () => undefined)).sections, []);
});

test('a copy gets the next section, row or numbers, and is selected', () => {
  const design = outlined(hall({ rows: 2, seats: 2 }));
  const section = duplicate(design, allSeats(design), DOWN);
  assert.deepEqual(namesOf(section.design.sections), ['Stalls', 'Stalls 2']);
  assert.equal(section.design.sections[0], design.sections[0]);
  assert.deepEqual(section.design.drawings.map(({ owner, y }) => [owner, y]), section.design.sections.map(({ key }, i) => [key, 100 * i]));
  assert.deepEqual(section.selection, select(seatsIn(section.design).slice(4)));
  assert.deepEqual(labelsOf(duplicate(design, select(rowsOf(design)[0].seats), DOWN).design), ['A: 1 2', 'B: 1 2', 'C: 1 2']);
  const once = duplicate(design, select(seatsIn(design)[0]), DOWN);
  assert.deepEqual(labelsOf(duplicate(once.design, once.selection, DOWN).design), ['A: 1 2', 'B: 1 2', 'A: 3', 'A: 4']);
});

test('a copy does not repeat the doubled numbers of its original', () => {
  const design = changeSeats(hall({ rows: 1 }), (_, i) => ({ number: ['1', '1', '2', '', ''][i] }));
  assert.deepEqual(seatsIn(duplicate(design, allSeats(design), DOWN).design).slice(5).map(({ number }) => number), ['1', '3', '2', '', '']);
});

test('a section whose name buyers do not see gets more rows instead of a copy', () => {
  for (const fields of [{ unnamed: true }, { name: 'Main' }]) {
    const design = withSection(hall({ rows: 2, seats: 1 }), fields);
    const copied = duplicate(design, allSeats(design), DOWN).design;
    assert.deepEqual([copied.sections.length, labelsOf(copied)], [1, ['A: 1', 'B: 1', 'C: 1', 'D: 1']]);
  }
});

test('copied chairs join their table, a copied table has its own top, and a copied top is a plain shape', () => {
  const design = withTable(hall({ rows: 1, seats: 1 }));
  const [, { seats: chairs }] = rowsOf(design);
  const more = duplicate(design, select(chairs.slice(0, 2)), DOWN).design;
  assert.equal(labelsOf(more)[1], '1: 1 2 3 4 5 6');
  assert.equal(more.drawings, design.drawings);
  const two = duplicate(design, select(chairs), DOWN).design;
  assert.deepEqual(two.drawings.map(({ owner, y }) => [rowsOf(two).find(({ key }) => key === owner).name, y]), [['1', 0], ['2', 100]]);
  const [, { role, owner, y }] = duplicate(design, select(design.drawings), DOWN).design.drawings;
  assert.deepEqual([role, owner, y], [undefined, undefined, 100]);
});
