import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MARKUP, openDesigner, PHONE } from './support/index.js';

const XS = [-60, -50, -25, -15, -5, 5, 15, 25, 50, 60];
const chairs = (name, x) => ({ name, kind: 'table', seats: [[0, -15], [15, 0], [0, 15], [-15, 0]].map(([dx, dy], i) => ({ seat_id: `${name}-${i}`, number: `${i + 1}`, category: 'Stalls', x: x + dx, y: 100 + dy })) });

/** The seat r2-0 is the leftmost of the third row. The rows are listed from the back. */
const HALL = {
  name: 'Hall',
  categories: [{ name: 'Stalls' }],
  sections: [
    { name: 'Stalls', rows: [3, 2, 1, 0].map((r) => ({ name: `r${r}`, seats: XS.map((x, i) => ({ seat_id: `r${r}-${i}`, number: `${i + 1}`, category: 'Stalls', x, y: 14 * r })) })) },
    { name: 'Tables', rows: [chairs('right', 30), chairs('left', -30)] },
  ],
  drawings: [{ kind: 'rect', role: 'stage', x: 0, y: -45, width: 120, height: 30, text: 'Stage' }],
  focal_points: [{ x: 0, y: -45 }],
};

async function open(t, device) {
  const { person, designer } = await openDesigner(t, HALL, device);
  await person.openTab('Label');
  /** Returns the label of a seat on the map, and that in the design. */
  const labels = (id) => designer.evaluate(({ editor }, wanted) => [editor.shown.value, editor.design.value].map(({ sections }) => {
    const row = sections.flatMap(({ rows }) => rows).find(({ seats }) => seats.some(({ seat_id }) => seat_id === wanted));
    return `${row.name} ${row.seats.find(({ seat_id }) => seat_id === wanted).number}`;
  }), id);
  return { person, designer, labels };
}

test('a selection is labelled with a preview, in one undo step', async (t) => {
  const { person, designer, labels } = await open(t);
  await person.press('Select all seats');
  await person.fill({ 'Row names': 'A, B, C … AA, AB', 'First row': 'H', 'Skip I and O': true, 'Table and box names': '1, 2, 3', 'Seat numbers': 'Odd left, even right: 3 1 2 4' });
  await person.sees('H J K L');
  await person.sees('9 7 | 5 3 1 2 4 6 | 8 10');
  assert.deepEqual(await labels('r1-0'), ['J 9', 'r1 1']);
  await designer.painted();
  await person.inspect('designer-labels');
  await person.press('Apply');
  await designer.says('Labelled 48 seats.');
  assert.deepEqual([await labels('r1-0'), await labels('right-1')], [['J 9', 'J 9'], ['2 2', '2 2']]);
  await person.press('Undo');
  assert.deepEqual(await labels('r1-0'), ['r1 1', 'r1 1']);

  await person.press('Same as last time');
  await person.fill({ 'Seat numbers': 'Wings and centre: 3 1 | 101 102 | 2 4' });
  await person.sees('3 1 | 101 102 103 104 105 106 | 2 4');
  assert.deepEqual(await labels('r0-2'), ['H 101', 'r0 3']);
  await person.openTab('Paint');
  assert.deepEqual(await labels('r0-2'), ['r0 3', 'r0 3'], 'leaving the panel drops the preview');

  await person.openTab('Label');
  await person.fill({ 'Seat numbers': 'Right to left: 4 3 2 1', 'First seat': 'x' });
  await person.sees('The first label must be one of those');
  await person.fill({ 'First seat': '' });
  assert.deepEqual(await labels('r0-0'), ['r0 10', 'r0 1']);
  await designer.select(['r0-0', 'r0-1']);
  await person.sees('Label 2 seats');
  assert.deepEqual(await labels('r0-0'), ['r0 1', 'r0 1'], 'another selection drops the preview');
});

test('one seat and one row take any text, with a warning if it is doubled', async (t) => {
  const { person, designer, labels } = await open(t, PHONE);
  await designer.select(['r0-0']);
  await person.fill({ 'Seat number': '2' });
  await person.sees('1 label would be doubled: Stalls, row r0, seat 2.');
  await person.inspect('designer-labels-phone');
  await person.fill({ 'Row name': MARKUP, 'Seat number': '1 bis' });
  await person.sees('The map shows a preview.');
  await person.page.keyboard.press('Enter');
  await designer.says('Labelled 1 seat.');
  assert.deepEqual([(await labels('r0-0'))[1], (await labels('r0-1'))[1]], [`${MARKUP} 1 bis`, `${MARKUP} 2`]);
});
