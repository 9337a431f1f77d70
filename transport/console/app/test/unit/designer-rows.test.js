import assert from 'node:assert/strict';
import { test } from 'node:test';
import { addTable, layBlock } from '../../src/designer/edits/add';
import { measureRows, setAisles, setCurve, setRowCount, setRowSpacing, setSeatCount, setSpacing } from '../../src/designer/edits/rows';
import { allSeats, blank, changeRows, changeSeats, hall, HOME, labelsOf, line, ORIGIN, placesOf, PLAN, points, rounded, rowsOf, seatsIn, select, withRows } from '../support/designs.js';

/** Applies an edit to all seats. */
const all = (edit, design, ...values) => edit(design, allSeats(design), ...values).design;
const planOf = (design) => Object.fromEntries(Object.entries(measureRows(design, allSeats(design))).map(([name, value]) => [name, Array.isArray(value) ? value : rounded(value)]));
const numbered = (...numbers) => changeSeats(withRows(blank(), [line(numbers.length)]), (_, i) => ({ number: numbers[i] }));
const assertKept = (before, after) => assert.ok(seatsIn(before).every((seat) => seatsIn(after).includes(seat)), 'a seat has changed');

/** @type {[Function, ...any[]][]} */
const EDITS = [[setSpacing, 13], [setRowSpacing, 21], [setCurve, 50], [setAisles, [2], 20], [setSeatCount, 8, 'both'], [setRowCount, 5]];

test('a block is measured as it was laid', () => {
  const plan = { rows: 4, seats: 30, spacing: 11, rowSpacing: 17, curve: 250, aisles: [3, 9], aisleWidth: 20 };
  assert.deepEqual(planOf(hall({ ...plan, widen: 1 }, 200)), plan);
  assert.deepEqual(planOf(hall({ rows: 1, seats: 1 })), { rows: 1, seats: 1, spacing: 10, rowSpacing: 12, curve: 0, aisles: [], aisleWidth: 15 });
});

test('each edit gives the block that would have been laid with its value', () => {
  const before = { seats: 12, curve: 30 };
  const cases = [[setSpacing, { spacing: 13 }], [setRowSpacing, { rowSpacing: 21 }], [setCurve, { curve: 0 }], [setCurve, { curve: -20 }], [setCurve, { curve: 300 }], [setRowCount, { rows: 5 }], [setRowCount, { rows: 1 }]];
  for (const [edit, plan] of cases) {
    assert.deepEqual(placesOf(seatsIn(all(edit, hall(before, 70), Object.values(plan)[0]))), placesOf(seatsIn(hall({ ...before, ...plan }, 70))), JSON.stringify(plan));
  }
  assert.deepEqual(placesOf(seatsIn(all(setAisles, hall({ widen: 1, aisles: [1] }), [2, 3], 20))), placesOf(seatsIn(hall({ widen: 1, aisles: [2, 3], aisleWidth: 20 }))));
  assert.deepEqual(placesOf(seatsIn(all(setCurve, hall({ seats: 40, curve: 330 }), 0))), placesOf(seatsIn(hall({ seats: 40 }))));
});

test('the measured values change nothing, even in a ring that is tighter than one could be drawn', () => {
  const ring = Array.from({ length: 40 }, (_, i) => ({ x: 50 * Math.cos((i * Math.PI) / 20), y: 50 * Math.sin((i * Math.PI) / 20) }));
  for (const design of [hall({ curve: 45, aisles: [2] }, 10), withRows(blank(), [ring])]) {
    const { spacing, rowSpacing, curve, aisles, aisleWidth, seats, rows } = measureRows(design, allSeats(design));
    const same = [all(setSpacing, design, spacing), all(setRowSpacing, design, rowSpacing), all(setCurve, design, curve), all(setAisles, design, aisles, aisleWidth), all(setSeatCount, design, seats, 'left'), all(setRowCount, design, rows)];
    assert.deepEqual(same.map((after) => after === design), Array(6).fill(true));
  }
});

test('values that are no lengths or counts change nothing', () => {
  const design = hall();
  for (const value of [NaN, Infinity]) {
    for (const edit of [setSpacing, setRowSpacing, setCurve, setSeatCount, setRowCount]) assert.equal(all(edit, design, value), design);
    assert.equal(all(setAisles, design, [1], value), design);
  }
  assert.equal(all(setSpacing, design, 0), design);
  assert.equal(planOf(all(setRowSpacing, design, 0)).rows, 3);
  assert.deepEqual(labelsOf(all(setSeatCount, all(setRowCount, design, -2), 2.4, 'right')), ['A: 1 2']);
});

test('seats come and go at the chosen end, and continue the numbers', () => {
  const grown = (end, count, ...numbers) => labelsOf(all(setSeatCount, numbered(...numbers), count, end))[0];
  assert.equal(grown('right', 5, '1', '2', '3'), 'A: 1 2 3 4 5');
  assert.equal(grown('left', 7, '1', '2', '3'), 'A: 7 6 5 4 1 2 3');
  assert.equal(grown('left', 6, '1', '3', '5'), 'A: 11 9 7 1 3 5');
  assert.equal(grown('left', 4, '8', '9'), 'A: 6 7 8 9');
  assert.equal(grown('both', 6, '3', '1', '2', '4'), 'A: 5 3 1 2 4 6');
  assert.equal(grown('right', 3, '07', '08'), 'A: 07 08 09');
  assert.equal(grown('right', 3, 'W1', 'W2'), 'A: W1 W2 W3');
  assert.equal(grown('left', 1, '1', '2', '3'), 'A: 3');
  const design = hall({ curve: 40 });
  const wider = all(setSeatCount, design, 8, 'both');
  assertKept(design, wider);
  assert.deepEqual(setSeatCount(wider, allSeats(wider), 5, 'both'), { design, selection: allSeats(design) });
});

test('rows and seats are added only while there is room, and move no others', () => {
  const ring = hall({ rows: 1, seats: 31, curve: 300 });
  const closed = all(setSeatCount, ring, 100, 'right');
  assert.equal(seatsIn(closed).length, 36);
  assertKept(ring, closed);
  const fan = hall({ seats: 11, curve: -57.3 });
  const deeper = all(setRowCount, fan, 20);
  assert.equal(rowsOf(deeper).length, 6);
  assertKept(fan, deeper);
});

test('rows side by side grow and shrink together', () => {
  const sides = withRows(blank(), [line(2), line(2, 0, 16), line(2, 50), line(2, 50, 16)]);
  const fewer = setRowCount(sides, allSeats(sides), 1);
  assert.deepEqual([labelsOf(fewer.design), fewer.selection], [['A: 1 2', 'C: 1 2'], allSeats(fewer.design)]);
  assert.deepEqual(rowsOf(all(setRowCount, sides, 3)).slice(4).map(({ name, seats }) => [name, placesOf(seats)[0]]), [['E', [0, 32]], ['F', [50, 32]]]);
  const staggered = withRows(blank(), [line(2), line(2, 0, 16), line(2, 50, 8), line(2, 50, 24)]);
  assert.deepEqual(placesOf(rowsOf(all(setRowCount, staggered, 5))[4].seats), [[50, 40], [60, 40]]);
});

test('the parts of a row stay one row, also at an angle to each other', () => {
  const wings = changeSeats(changeRows(withRows(blank(), [line(2), points([50, 0], [57, -7])]), () => ({ name: 'A' })), (_, i) => ({ number: String(i + 1) }));
  assert.deepEqual(labelsOf(all(setRowCount, wings, 2)), ['A: 1 2', 'B: 1 2', 'A: 3 4', 'B: 3 4']);
  assert.deepEqual(labelsOf(all(setSeatCount, wings, 3, 'right')), ['A: 1 2 5', 'A: 3 4 6']);
});

test('a new row has no doubled numbers and no wheelchair places, whatever the last one has', () => {
  const design = all(setRowCount, changeSeats(numbered('1', '1', '2'), () => ({ accessible: true })), 2);
  assert.deepEqual(labelsOf(design), ['A: 1 1 2', 'B: 1 3 2']);
  assert.equal(seatsIn(design).filter(({ accessible }) => accessible).length, 3);
});

test('a single seat moves with its block, but is not one of its rows', () => {
  const design = withRows(hall(), [points([20, -16])]);
  assert.deepEqual(planOf(design), planOf(hall()));
  assert.deepEqual(labelsOf(all(setRowCount, all(setSeatCount, design, 2, 'right'), 1)), ['A: 1 2', 'D: 1']);
  assert.deepEqual(placesOf(rowsOf(all(setSpacing, design, 20))[3].seats), [[40, -16]]);
  assert.deepEqual(labelsOf(all(setSeatCount, hall({ rows: 2, seats: 1 }), 2, 'right')), ['A: 1 2', 'B: 1 2']);
});

test('rows of two seats are not bent', () => {
  const design = hall({ seats: 2 });
  assert.equal(all(setCurve, design, 90), design);
});

test('a seat that was moved out of its row goes along', () => {
  const design = changeSeats(hall({ rows: 2, seats: 7 }), ({ y }, i) => ({ y: i === 0 ? y - 8 : y }));
  assert.deepEqual(planOf(design), planOf(hall({ rows: 2, seats: 7 })));
  assert.deepEqual(placesOf(seatsIn(all(setRowSpacing, design, 32))).filter(([x]) => x === -30), [[-30, -8], [-30, 32]]);
});

test('tables, and rows that run along no arc, are left alone', () => {
  const table = addTable(blank(), HOME, { shape: 'round', chairs: 10 }, ORIGIN).design;
  const odd = withRows(table, [[...line(3, 50), ...line(3, 50, 16)], points([0, 90], [40, 133], [12, 170], [90, 105], [55, 161])]);
  assert.equal(measureRows(odd, allSeats(odd)), undefined);
  const mixed = withRows(odd, layBlock(PLAN, { x: 0, y: 300 }));
  for (const [edit, ...values] of EDITS) {
    assert.equal(all(edit, odd, ...values), odd);
    assert.notEqual(all(edit, mixed, ...values), mixed);
    assertKept(odd, all(edit, mixed, ...values));
  }
});

test('an edit takes whole rows, selects them, and keeps other sections', () => {
  const design = withRows(hall(), [line(3, 0, 200)], { section: 'Balcony' });
  for (const [edit, ...values] of EDITS) {
    const edited = edit(design, select(rowsOf(design).slice(1, 3).map(({ seats }) => seats[0])), ...values);
    assert.equal(edited.design.sections[1], design.sections[1]);
    assert.equal(rowsOf(edited.design)[0], rowsOf(design)[0]);
    assert.deepEqual(edited.selection, select(edited.design.sections[0].rows.slice(1).flatMap(({ seats }) => seats)));
  }
});

test('rows that skip I go on without O', () => {
  const after = (letters) => {
    const design = changeRows(hall({ rows: letters.length }), (_, i) => ({ name: letters[i] }));
    return rowsOf(setRowCount(design, allSeats(design), letters.length + 1).design).at(-1).name;
  };
  assert.deepEqual(['HJKLMN', 'HIJKLMN', 'MN'].map(after), ['P', 'O', 'O']);
});
