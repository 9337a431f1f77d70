// What holds for any sequence of edits.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { Editor } from '../../src/designer/editor';
import { toChart } from '../../src/designer/model/chart';
import { doublesOf } from '../../src/designer/model/names';
import { findProblems } from '../../src/designer/problems/find';
import { describeProblem } from '../../src/designer/problems/problem';
import { blank, rowsOf, seatsIn } from '../support/designs.js';
import { after, changeOf, COUNTING, EDITS, KEEPING, rounds, selectionFor, steps } from '../support/edits.js';

/** Checks each step of many sequences. Every edit must have changed something in one of them. */
async function forEachStep(check) {
  const idle = new Set(Object.keys(EDITS));
  await fc.assert(fc.property(steps, (some) => {
    some.reduce((design, step) => {
      const next = after(frozen(design), step);
      if (next !== design) idle.delete(step.edit);
      check(design, next, step);
      return next;
    }, blank());
  }), rounds(300));
  assert.deepEqual([...idle], []);
}

/** An edit that changes its input throws. It also fails on a number that is not finite. */
function frozen(value) {
  if (typeof value === 'number') assert.ok(Number.isFinite(value), `a design has ${value}`);
  if (typeof value === 'object' && !Object.isFrozen(value)) Object.values(Object.freeze(value)).forEach(frozen);
  return value;
}

const idsOf = (design) => [...seatsIn(design).map(({ seat_id }) => seat_id), ...design.areas.map(({ area_id }) => area_id)];
const doubledIn = (design) => design.sections.flatMap(doublesOf).flatMap(({ seats }) => seats.map(({ seat_id }) => seat_id));

test('undoing all edits gives each earlier chart, and redoing them each later one', async () => {
  await fc.assert(fc.property(steps, (some) => {
    const editor = new Editor(blank());
    const chartNow = () => JSON.stringify(toChart(structuredClone(editor.design.value)));
    const charts = [chartNow()];
    for (const step of some) {
      const before = editor.design.value;
      editor.select(selectionFor(before, step));
      editor.edit(step.edit, changeOf(step));
      if (editor.design.value !== before) charts.push(chartNow());
      assert.ok(editor.design.value.floors.includes(editor.floor.value));
    }
    for (const i of some.keys()) {
      editor.undo();
      assert.equal(chartNow(), charts[Math.max(0, charts.length - 2 - i)]);
    }
    assert.equal(chartNow(), charts[0]);
    for (const i of some.keys()) {
      editor.redo();
      assert.equal(chartNow(), charts[Math.min(charts.length - 1, i + 1)]);
    }
  }), rounds(60));
});

test('no edit changes its input, or gives a number that is not finite', async () => {
  await forEachStep((_, next) => frozen(next));
});

test('ids and keys are unique, and only adding and removing changes the ids', async () => {
  const issued = new Set();
  await forEachStep((design, next, { edit }) => {
    const keys = [...idsOf(next), ...[...next.sections, ...rowsOf(next), ...next.drawings].map(({ key }) => key)];
    assert.equal(new Set(keys).size, keys.length);
    if (edit in KEEPING) assert.deepEqual(new Set(idsOf(next)), new Set(idsOf(design)));
    const old = new Set(idsOf(design));
    for (const id of idsOf(next).filter((one) => !old.has(one))) assert.notEqual(issued.size, issued.add(id).size, `${id} was issued twice`);
  });
});

test('copies and new seats never double a label', async () => {
  await forEachStep((design, next, { edit }) => {
    if (!(edit in COUNTING)) return;
    const old = new Set(doubledIn(design));
    assert.deepEqual(doubledIn(next).filter((id) => !old.has(id)), []);
    assert.equal(new Set(next.sections.map(({ name }) => name)).size, next.sections.length);
  });
});

test('edits cause no errors but those of labels, and cached problems are those of a fresh design', async () => {
  const possible = ['nothing-to-sell', 'doubled-label', 'parts-disagree', 'too-many-images'];
  await forEachStep((_, next) => {
    const problems = findProblems(next);
    assert.deepEqual(problems.filter(({ severity, kind }) => severity === 'error' && !possible.includes(kind)).map(describeProblem), []);
    if (seatsIn(next).length < 30) assert.deepEqual(problems, findProblems(structuredClone(next)));
  });
});
