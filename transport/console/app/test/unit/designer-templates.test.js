import assert from 'node:assert/strict';
import { test } from 'node:test';
import { emptyDesign, seatsOf } from '../../src/designer/model/design';
import { countPlaces } from '../../src/designer/paint/categories';
import { describeProblem } from '../../src/designer/problems/describe';
import { findProblems } from '../../src/designer/problems/find';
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
