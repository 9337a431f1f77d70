import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Editor } from '../../src/designer/editor';
import { addArea, addDrawing, addTable } from '../../src/designer/edits/add';
import { duplicate, remove } from '../../src/designer/edits/copy';
import { shift } from '../../src/designer/geometry/plane';
import { fromChart, toChart } from '../../src/designer/model/chart';
import { findProblems } from '../../src/designer/problems/find';
import { marksOf } from '../../src/designer/problems/marks';
import { describeProblem, problemsOf } from '../../src/designer/problems/problem';
import { allSeats, blank, changeRows, changeSeats, hall, HOME, line, points, rowsOf, seatsIn, select, withRows } from '../support/designs.js';

const found = (design) => findProblems(design).map(({ severity, kind, keys }) => `${severity} ${kind} ${keys.length}`);
const numbered = (design, ...numbers) => changeSeats(design, (_, i) => i < numbers.length && { number: numbers[i] });
const onFloors = (design, ...floors) => ({ ...design, floors, sections: design.sections.map((section, i) => ({ ...section, floor: floors[i] })) });
const twoSections = (x) => withRows(hall(), [line(3, x)], { section: 'Side' });
/** @type {import('../../src/designer/edits/add').Shape} */
const FRONT = { kind: 'rect', x: 0, y: -10, width: 25, height: 30 };

test('a drawn hall has no problems, and an empty chart one', () => {
  assert.deepEqual(found(addTable(hall({ curve: 90, aisles: [2] }), HOME, { shape: 'round', chairs: 8 }, { x: 200, y: 0 }).design), []);
  assert.deepEqual(found(blank()), ['error nothing-to-sell 0']);
});

test('more categories than the seat map can tell apart are a warning', () => {
  const withCategories = (length) => ({ ...hall(), categories: [...hall().categories, ...Array.from({ length }, (_, i) => ({ name: `Price ${i}` }))].slice(0, length) });
  assert.deepEqual([255, 256].map((n) => found(withCategories(n))), [[], ['warning categories-beyond-map 0']]);
});

test('the seats of a section without a category are one problem', () => {
  const design = changeSeats(hall({ rows: 20, seats: 20 }), (_, i) => i < 300 && { category: i % 2 ? '' : 'Gone' });
  assert.deepEqual(findProblems(design).map(describeProblem), ['Section Stalls: 300 seats have no category.']);
  assert.deepEqual(new Set(findProblems(design)[0].keys), select(seatsIn(design).slice(0, 300)));
});

test('a sentence does not say twice what a part is', () => {
  const design = changeSeats(withRows(blank(), [line(1)], { section: 'Section 1' }), () => ({ number: '' }));
  assert.deepEqual(findProblems(design).map(describeProblem), ['Section 1: 1 seat has no number.']);
});

test('doubled labels are errors, also across the parts of a row', () => {
  assert.deepEqual(findProblems(numbered(hall(), '1', '3')).map(describeProblem), ['Section Stalls: 2 seats share their labels, such as row A, seat 3.']);
  assert.deepEqual(found(changeRows(hall(), (_, i) => i === 2 && { name: 'A' })), ['error doubled-label 10']);
});

test('doubled labels of the stored chart are warnings, until another seat joins them', () => {
  const stored = fromChart(toChart(numbered(hall(), '1', '1')));
  assert.deepEqual(found(stored), ['warning stored-double 2']);
  assert.deepEqual(found(JSON.parse(JSON.stringify(stored))), ['warning stored-double 2']);
  assert.deepEqual(found(numbered(stored, '1', '1', '4')), ['error doubled-label 2', 'warning stored-double 2']);
  assert.deepEqual(found(numbered(stored, '1', '1', '1')), ['error doubled-label 3']);
});

test('the parts of a row must agree', () => {
  const parts = (fields) => changeRows(numbered(hall({ rows: 2, seats: 1 }), '1', '2'), (_, i) => ({ name: 'A', ...(i === 1 && fields) }));
  assert.deepEqual([{ whole: false }, { whole: true }, { kind: 'box' }].map((fields) => found(parts(fields))), [[], ['error parts-disagree 2'], ['error parts-disagree 2']]);
});

test('missing labels and names that look alike are warnings, unless two tickets would look alike', () => {
  assert.deepEqual(found(numbered(hall(), '', '', '3a', '3A ')), ['error similar-labels 1', 'warning no-number 2']);
  assert.deepEqual(found(changeRows(hall(), (_, i) => ({ name: ['', 'B', 'b.'][i] }))), ['error similar-labels 5', 'warning no-row-name 5', 'warning similar-rows 5']);
  assert.deepEqual(found(changeRows(hall({ rows: 1 }), () => ({ name: '' }))), []);
  const categories = [{ name: 'Standard' }, { name: 'ｓtandard' }];
  assert.deepEqual(findProblems({ ...withRows(hall(), [line(1, 99)], { section: ' stalls' }), categories }).map(({ kind, part, other }) => [kind, part, other]), [
    ['similar-labels', 'section', undefined], ['similar-name', 'category', 'Standard'], ['similar-name', 'section', 'Stalls'],
  ]);
});

test('deleting the seats that overlap leaves those below them', () => {
  const design = hall();
  const copied = duplicate(design, allSeats(design), shift(2, 0)).design;
  assert.deepEqual(findProblems(copied).map(describeProblem), ['Section Stalls 2: 15 seats overlap section Stalls.']);
  assert.deepEqual(remove(copied, new Set(findProblems(copied)[0].keys)), design);
  assert.deepEqual(found(withRows(design, [points([20, 7], [28, 32])])), ['warning overlap 1']);
});

test('seats overlap only on one floor, and at the size that buyers see', () => {
  assert.deepEqual([found(twoSections(0)), found(onFloors(twoSections(0), 'Ground', 'Up'))], [['warning overlap 3'], []]);
  assert.deepEqual(found(hall({ spacing: 4, rowSpacing: 5 })), []);
  assert.deepEqual(found(hall({ spacing: 30, rowSpacing: 16 })), ['warning overlap 10']);
  assert.deepEqual(found({ ...hall({ spacing: 30, rowSpacing: 16 }), unit: 20 }), ['warning overlap 10']);
});

test('seats do not belong on the stage or in a standing area', () => {
  const staged = addDrawing(hall(), '', { ...FRONT, role: 'stage' }).design;
  assert.deepEqual(found({ ...staged, focalPoints: [] }), ['warning on-stage 3', 'warning no-focal-point 1']);
  const standing = addArea(hall(), HOME, 'Pit', 10, FRONT).design;
  assert.deepEqual(findProblems(standing).map(describeProblem), ['Section Stalls: 3 seats are in the standing area Pit.']);
  assert.deepEqual(found({ ...standing, drawings: [] }), ['warning in-area 5']);
  assert.deepEqual(found(addArea(onFloors(hall(), 'Ground', 'Up'), { ...HOME, floor: 'Up' }, 'Pit', 10, FRONT).design), []);
});

test('floors and sections should have something in them', () => {
  assert.deepEqual(found(onFloors(hall(), 'Ground', 'Up')), ['warning empty-floor 0']);
  assert.deepEqual(found(onFloors(twoSections(99), 'Ground', ' ')), ['error no-floor 0']);
  assert.deepEqual(found(changeRows(twoSections(99), (_, i) => i === 3 && { seats: [] })), ['warning empty-section 0']);
  const below = addArea({ ...onFloors(hall(), 'Up'), floors: ['Ground', 'Up'] }, { ...HOME, floor: 'Ground' }, 'Pit', 10, FRONT).design;
  assert.deepEqual(findProblems(below).map(({ kind, name }) => [kind, name]), [['floor-order', 'Ground']]);
});

test('a companion sits near a wheelchair place', () => {
  const marked = (marks) => changeSeats(hall({ rows: 1, seats: marks.length }), (_, i) => ({ accessible: marks[i] === 'W', companion: marks[i] === 'c' }));
  assert.deepEqual(['cWcc', 'W..c', 'c.c'].map((marks) => found(marked(marks))), [[], ['warning lone-companion 1'], ['warning lone-companion 2']]);
});

test('a table top needs its chairs', () => {
  const design = addTable(hall(), HOME, { shape: 'round', chairs: 4 }, { x: 200, y: 0 }).design;
  assert.deepEqual(found({ ...design, sections: [{ ...design.sections[0], rows: rowsOf(design).slice(0, 3) }] }), ['error no-owner 1']);
});

test('a section is not checked again while it is unchanged', () => {
  const design = changeSeats(withRows(twoSections(0), [line(2, 0, 200)], { section: 'Far' }), () => ({ category: '' }));
  const [before, after] = [design, remove(design, select(seatsIn(design).at(-1)))].map(findProblems);
  assert.deepEqual(after.map((problem) => [problem.name, before.includes(problem)]), [['Stalls', true], ['Side', true], ['Far', false], ['Side', true]]);
});

test('an editor is checked once its design rests, and only while somebody looks', (t) => {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  const editor = new Editor(blank());
  const seen = [];
  const stop = problemsOf(editor).subscribe((problems) => seen.push(problems?.length));
  t.mock.timers.tick(1000);
  editor.edit('Draw', () => numbered(hall(), '', '2', '2'));
  editor.edit('Draw', () => hall());
  assert.deepEqual(seen, [undefined, 1]);
  t.mock.timers.tick(1000);
  assert.deepEqual(seen, [undefined, 1, 0]);
  stop();
  editor.undo();
  t.mock.timers.tick(1000);
  assert.equal(problemsOf(editor).peek().length, 0);
});

test('marks take a bounded amount of painting', () => {
  const overlay = marksOf(findProblems(changeSeats(hall({ rows: 100, seats: 100 }), () => ({ category: '' }))));
  const painted = (scale, box) => {
    const calls = { arc: 0, fill: 0 };
    const g = new Proxy({}, { get: (_, name) => () => name in calls && calls[name]++ });
    overlay(/** @type {any} */ (g), { scale, seatRadius: 4.2 * scale, visible: () => box, toScreen: ({ x, y }) => ({ x: x * scale, y: y * scale }), colour: String });
    return calls;
  };
  const everything = { left: -600, top: -100, right: 600, bottom: 1700 };
  assert.deepEqual([painted(0.3, everything), painted(1, everything)], [{ arc: 0, fill: 1 }, { arc: 0, fill: 1 }]);
  assert.deepEqual(painted(10, { left: 0, top: -2, right: 40, bottom: 20 }), { arc: 8, fill: 1 });
  assert.deepEqual(painted(10, { left: 900, top: 0, right: 940, bottom: 20 }), { arc: 0, fill: 0 });
});
