import assert from 'node:assert/strict';
import { test } from 'node:test';
import { addRows } from '../../src/designer/edits/add';
import { duplicate, remove } from '../../src/designer/edits/copy';
import { move } from '../../src/designer/edits/move';
import { paste } from '../../src/designer/edits/paste';
import { shift } from '../../src/designer/geometry/plane';
import { emptyDesign, seatsOf } from '../../src/designer/model/design';
import { keysOfRow } from '../../src/designer/model/selection';
import { saleOrder } from '../../src/designer/paint/best';
import { countPlaces } from '../../src/designer/paint/categories';
import { describeProblem } from '../../src/designer/problems/describe';
import { findProblems } from '../../src/designer/problems/find';
import { drawingKind } from '../../src/designer/properties/names';
import { startFrom, templates } from '../../src/designer/templates/templates';

for (const { id } of templates()) {
  test(`the template ${id} is a whole venue without problems`, () => {
    const design = startFrom(id, 'Hall');
    assert.equal(design.name, 'Hall');
    assert.deepEqual(findProblems(design).map(describeProblem), []);
    const seats = design.sections.flatMap(seatsOf);
    const [wheelchairs, companions] = ['accessible', 'companion'].map((mark) => seats.filter((seat) => seat[mark]).length);
    assert.ok(wheelchairs >= 2 && companions === wheelchairs);
    assert.ok(design.categories.length >= 2 && design.categories.every(({ name }) => countPlaces(design).get(name) > 0));
    assert.ok(design.drawings.some(({ role }) => role === 'stage') && design.drawings.some(({ icon }) => icon === 'exit'));
    assert.equal(design.focalPoints.length, 1);
  });
}

test('the theatre skips row I, and has odd numbers on the left', () => {
  const [stalls, balcony] = startFrom('theatre', '').sections;
  assert.deepEqual([stalls, balcony].map(({ rows }) => rows.map(({ name }) => name).join('')), ['ABCDEFGHJKLMNPQ', 'ABCDE']);
  assert.deepEqual(stalls.rows[0].seats.slice(8, 14).map(({ number }) => number), ['5', '3', '1', '2', '4', '6']);
});

test('an unknown template is empty', () => {
  assert.deepEqual(startFrom('castle', 'Hall'), emptyDesign('Hall'));
});

test('the wall of a theatre’s box moves and goes with its chairs', () => {
  const design = startFrom('theatre', '');
  const boxes = design.sections.flatMap(({ rows }) => rows).filter(({ kind }) => kind === 'box');
  assert.equal(boxes.length, 6);
  for (const chairs of boxes.map((box) => new Set(keysOfRow(box)))) {
    const moved = move(design, chairs, shift(30, 0)).drawings.filter((drawing) => !design.drawings.includes(drawing));
    assert.deepEqual(moved.map((drawing) => drawingKind(drawing, design)), ['Wall of the box']);
    assert.equal(remove(design, chairs).drawings.length, design.drawings.length - 1);
  }
});

test('the arena does not begin its sale behind the stage', () => {
  const { seats, ranks } = saleOrder(startFrom('arena', ''));
  const first = seats.filter((_, i) => ranks[i] >= 1 && ranks[i] <= 200);
  assert.deepEqual([first.length, first.filter(({ seat }) => seat.restricted_view).length], [200, 0]);
});

test('rows that are copied or drawn skip I and O where their section does', () => {
  const design = startFrom('cinema', '');
  const [{ name, rows }] = design.sections;
  const added = (edited) => edited.design.sections[0].rows.slice(rows.length).map((row) => row.name).join('');
  assert.equal(added(duplicate(design, new Set(rows.slice(0, 2).flatMap(keysOfRow)), shift(0, 300))), 'NP');
  assert.equal(added(addRows(design, { floor: '', section: name, category: '' }, [[{ x: 0, y: 300 }], [{ x: 0, y: 320 }]])), 'NP');
});

test('a row I that is deleted and pasted keeps its name', () => {
  const { design } = addRows(emptyDesign(), { floor: '', section: 'Stalls', category: '' }, Array.from({ length: 10 }, (_, i) => [{ x: 0, y: 12 * i }]));
  const selection = new Set(keysOfRow(design.sections[0].rows[8]));
  assert.equal(paste(remove(design, selection), '', { design, selection }, shift(5, 0)).design.sections[0].rows.at(-1).name, 'I');
});
