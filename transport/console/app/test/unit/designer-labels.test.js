import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { addDrawing, addRows, addTable, layBlock } from '../../src/designer/edits/add';
import { move } from '../../src/designer/edits/move';
import { mirror, rotation } from '../../src/designer/geometry/plane';
import { doubledBy } from '../../src/designer/labels/doubled';
import { label, relabel } from '../../src/designer/labels/label';
import { COUNTING, labelsOf, ordinalOf } from '../../src/designer/labels/sequence';
import { emptyDesign, mapRows, mapSections, seatsOf } from '../../src/designer/model/design';
import { keysOnFloor } from '../../src/designer/model/selection';

/** @typedef {import('../../src/designer/model/design').Design} Design */
/** @typedef {import('../../src/designer/labels/label').Schemes} Schemes */

const PLAN = { rows: 2, seats: 6, widen: 0, spacing: 10, rowSpacing: 14, curve: 0, aisles: [], aisleWidth: 15 };
const home = (section = 'Stalls') => ({ floor: '', category: '', section });
const hall = (y = -80) => addDrawing(emptyDesign(), '', { kind: 'rect', role: 'stage', x: 0, y, width: 100, height: 30 }).design;
const block = (design, plan = {}, { x = 0, y = 0, angle = 0, section = 'Stalls' } = {}) => addRows(design, home(section), layBlock({ ...PLAN, ...plan }, { x, y }, angle)).design;
const all = (design) => new Set(keysOnFloor(design, ''));
const allSeats = (design) => design.sections.flatMap(seatsOf);
const labelled = (/** @type {Design} */ design, /** @type {Schemes} */ schemes) => label(design, all(design), schemes);
const names = (design) => design.sections.flatMap(({ rows }) => rows.map(({ name }) => name)).join(' ');
const labelsById = (design) => new Map(design.sections.flatMap(({ rows }) => rows.flatMap(({ name, seats }) => seats.map(({ seat_id, number }) => [seat_id, `${name} ${number}`]))));

/** The numbers of the rows with a name, from the left of the screen. */
function row(design, name = 'A') {
  const seats = design.sections.flatMap(({ rows }) => rows.filter((one) => one.name === name).flatMap((one) => one.seats));
  return seats.sort((a, b) => a.x - b.x).map(({ number }) => number).join(' ');
}

const count = (sequence, n) => Array.from({ length: n }, (_, i) => labelsOf({ ...COUNTING, ...sequence })(i)).join(' ');

test('sequences count in every alphabet', () => {
  assert.equal(count({}, 3), '1 2 3');
  assert.equal(count({ start: '0' }, 3), '0 1 2');
  assert.equal(count({ start: '08', skip: '9' }, 3), '08 10 11');
  assert.equal(count({ start: '10', only: 'odd', skip: '13, 17' }, 3), '11 15 19');
  assert.equal(count({ only: 'even', prefix: 'W', suffix: 'a', skip: 'w4A' }, 3), 'W2a W6a W8a');
  assert.equal(count({ alphabet: 'letters', start: 'y' }, 4), 'Y Z AA AB');
  assert.equal(count({ alphabet: 'letters', start: 'ZZ' }, 2), 'ZZ AAA');
  assert.equal(count({ alphabet: 'small-letters', start: '26' }, 2), 'z aa');
  assert.equal(count({ alphabet: 'doubled', start: 'Z' }, 3), 'Z AA BB');
  assert.equal(count({ alphabet: 'small-doubled', start: 'hh', skipIO: true }, 2), 'hh jj');
  assert.equal(count({ alphabet: 'letters', start: 'H', skipIO: true }, 7), 'H J K L M N P');
  assert.equal(count({ alphabet: 'letters', start: 'HZ', skipIO: true }, 2), 'HZ JA');
  assert.equal(count({ alphabet: 'roman', start: 'iii', skipIO: true }, 3), 'III IV V');
  assert.equal(count({ alphabet: 'roman', start: '1999' }, 2), 'MCMXCIX MM');
});

test('a start must be a label of its alphabet', () => {
  for (const [alphabet, start] of /** @type {const} */ ([['numbers', 'A'], ['numbers', '-1'], ['letters', '0'], ['letters', 'Ä'], ['doubled', 'AB'], ['roman', 'IIII']])) {
    assert.equal(ordinalOf({ alphabet, start }), undefined, `${alphabet} ${start}`);
  }
});

test('seats are numbered in every pattern', () => {
  const design = block(hall(), { seats: 7 });
  const numbered = (/** @type {Schemes['seats']} */ seats, name = 'A') => row(labelled(design, { seats }), name);
  assert.equal(numbered({}), '1 2 3 4 5 6 7');
  assert.equal(numbered({ reversed: true, only: 'odd' }), '13 11 9 7 5 3 1');
  assert.equal(numbered({ pattern: 'odd-even' }), '7 5 3 1 2 4 6');
  assert.equal(numbered({ pattern: 'odd-even', oddSide: 'right' }), '6 4 2 1 3 5 7');
  assert.equal(numbered({ pattern: 'odd-even', reversed: true }), '1 3 5 7 6 4 2');
  assert.equal(numbered({ pattern: 'odd-even', start: '101' }), '107 105 103 101 102 104 106');
  assert.equal(numbered({ pattern: 'marked' }), '4L 3L 2L 1L 1R 2R 3R');
  assert.equal(numbered({ nextRow: 'run-on' }, 'B'), '8 9 10 11 12 13 14');
  assert.equal(numbered({ nextRow: 'snake' }, 'B'), '14 13 12 11 10 9 8');
  assert.equal(numbered({ pattern: 'odd-even', nextRow: 'run-on' }, 'B'), '15 13 11 9 8 10 12');
});

test('the middle is the middle aisle, or the middle of the middle block', () => {
  const numbered = (plan) => row(labelled(block(hall(), plan), { seats: { pattern: 'odd-even' } }));
  assert.equal(numbered({ seats: 8, aisles: [3] }), '5 3 1 2 4 6 8 10');
  assert.equal(numbered({ seats: 10, aisles: [1] }), '7 5 3 1 2 4 6 8 10 12');
  assert.equal(numbered({ seats: 10, aisles: [2, 6] }), '7 5 3 1 2 4 6 8 10 12');
});

test('Broadway has 101 and up between odd and even wings', () => {
  const numbered = (plan, more) => row(labelled(block(hall(), plan), { seats: { pattern: 'wings', ...more } }));
  assert.equal(numbered({ seats: 8, aisles: [2, 5], curve: 40 }), '3 1 101 102 103 2 4 6');
  assert.equal(numbered({ seats: 7, aisles: [2, 5] }, { reversed: true, oddSide: 'right', centreStart: 201 }), '4 2 203 202 201 1 3');
  assert.equal(numbered({ seats: 3 }), '101 102 103');
  assert.equal(numbered({ seats: 6, aisles: [3] }), '5 3 1 2 4 6');
  assert.equal(numbered({ seats: 7, aisles: [2] }), '3 1 101 102 103 104 105');
});

test('left and right sections each count from the middle', () => {
  const design = block(block(hall(), { seats: 3 }, { x: -25, section: 'Links' }), { seats: 4 }, { x: 30, section: 'Rechts' });
  for (const join of /** @type {const} */ (['section', 'all'])) assert.equal(row(labelled(design, { seats: { pattern: 'sections' }, join })), '3 2 1 1 2 3 4');
  assert.equal(row(labelled(design, { seats: { pattern: 'sections', reversed: true } })), '1 2 3 4 3 2 1');
  assert.equal(row(labelled(design, { seats: {} })), '1 2 3 1 2 3 4');
  assert.equal(row(labelled(design, { seats: {}, join: 'all' })), '1 2 3 4 5 6 7');
});

test('left is the left of the audience', () => {
  assert.equal(row(labelled(block(hall(200)), { rows: {}, seats: {} })), '6 5 4 3 2 1');
  assert.equal(names(labelled(block(hall(200)), { rows: {} })), 'B A');
  const traverse = block(block(hall(0), {}, { y: -80 }), {}, { y: 60 });
  const faced = labelled(traverse, { rows: {}, seats: {} });
  assert.equal(names(faced), 'D C A B');
  assert.deepEqual([row(faced, 'A'), row(faced, 'C')], ['1 2 3 4 5 6', '6 5 4 3 2 1']);
});

test('a focal point stands in for the stage, unless it lies among the seats', () => {
  const design = block(emptyDesign(), { rows: 4 });
  assert.equal(names(labelled({ ...design, focalPoints: [{ x: 0, y: 200 }] }, { rows: {} })), 'D C B A');
  assert.equal(names(labelled({ ...design, focalPoints: [{ x: 0, y: 35 }] }, { rows: {} })), 'A B C D');
  const withCircle = block(design, {}, { y: 120, section: 'Circle' });
  assert.equal(names(labelled({ ...withCircle, focalPoints: [{ x: 0, y: 67 }] }, { rows: {} })), 'A B C D A B');
});

test('wings at an angle continue the rows of the middle block', () => {
  const wing = { rows: 4, seats: 3 };
  const design = block(block(block(hall(), wing, { x: 55, y: -7, angle: -20 }), { rows: 3, seats: 4 }), wing, { x: -55, y: -7, angle: 20 });
  const joined = labelled(design, { rows: {}, seats: {} });
  assert.equal(names(joined), 'A B C D A B C A B C D');
  assert.deepEqual([row(joined, 'C'), row(joined, 'D')], ['1 2 3 4 5 6 7 8 9 10', '1 2 3 4 5 6']);
  const apart = labelled(design, { rows: {}, join: 'none' });
  assert.equal(new Set(names(apart).split(' ')).size, 11);
});

test('a single seat joins the row that it stands in, or beside', () => {
  let design = block(hall(), { seats: 4, aisles: [2], aisleWidth: 10 });
  for (const point of [{ x: 0, y: 14 }, { x: -35, y: 14 }]) design = addRows(design, home(), [[point]]).design;
  const joined = labelled(design, { rows: {}, seats: {} });
  assert.equal(names(joined), 'A B B B');
  assert.equal(row(joined, 'B'), '1 2 3 4 5 6');
});

test('rows begin again in each section, or run on', () => {
  const design = block(block(hall(), {}, { y: 100, section: 'Circle' }), { rows: 3 });
  assert.equal(names(labelled(design, { rows: {} })), 'A B A B C');
  assert.equal(names(labelled(design, { rows: { order: 'backwards', alphabet: 'numbers' } })), '2 1 3 2 1');
  assert.equal(names(labelled(design, { rows: { restart: false } })), 'D E A B C');
  const sideBySide = block(block(hall(), { rows: 3 }), {}, { x: 80, y: 14, section: 'Right' });
  assert.equal(names(labelled(sideBySide, { rows: {}, join: 'all' })), 'A B C B C');
});

test('a horseshoe is numbered all along', () => {
  const side = (x) => [0, 10, 20, 30].map((y) => ({ x, y }));
  const points = [...side(30), ...[20, 10, 0, -10, -20].map((x) => ({ x, y: 40 })), ...side(-30).reverse()];
  const design = labelled(addRows(hall(), home(), [points]).design, { seats: {} });
  assert.equal(allSeats(design).map(({ number }) => number).join(' '), '13 12 11 10 9 8 7 6 5 4 3 2 1');
});

test('a box is numbered line by line, however its seats are listed', async () => {
  // On the left wall, it faces the right of the screen, so its left is at the top.
  const points = [-100, -114].flatMap((x) => [0, 10, 20].map((y) => ({ x, y })));
  await fc.assert(fc.property(fc.shuffledSubarray(points, { minLength: 6 }), fc.boolean(), (listed, reversed) => {
    const seats = allSeats(labelled(addRows(hall(), home(), [listed], 'box').design, { seats: { reversed } }));
    assert.equal(points.map((point) => seats.find(({ x, y }) => x === point.x && y === point.y).number).join(' '), reversed ? '3 2 1 6 5 4' : '1 2 3 4 5 6');
  }));
});

test('tables are named in reading order, and their chairs clockwise, also when mirrored', () => {
  let design = hall();
  for (const [x, y] of [[60, 62], [60, -3], [-60, 58], [-60, 2]]) design = addTable(design, home(), { shape: 'round', chairs: 4 }, { x, y }).design;
  assert.equal(names(labelled(design, { tables: {} })), '4 2 3 1');
  assert.equal(names(labelled(design, { tables: { order: 'around' } })), '3 4 2 1');
  assert.equal(labelled(design, { rows: {} }), design);
  const mirrored = move(design, all(design), mirror({ x: 0, y: 0 }, 'left-right'));
  const chairs = (seats) => labelled(mirrored, { seats }).sections[0].rows[0].seats.map(({ number }) => number).join(' ');
  assert.equal(chairs({}), '1 4 3 2');
  assert.equal(chairs({ pattern: 'odd-even' }), '1 4 3 2');
  assert.equal(chairs({ reversed: true }), '1 2 3 4');
});

test('only what is selected changes, and what that doubles is found', () => {
  const design = block(block(hall()), {}, { y: 100, section: 'Circle' });
  const [first, second] = design.sections[0].rows;
  const next = label(design, new Set(first.seats.slice(4).map(({ seat_id }) => seat_id)), { seats: { start: '4' } });
  assert.deepEqual(next.sections[0].rows[0].seats.map(({ number }) => number), ['1', '2', '3', '4', '4', '5']);
  assert.equal(next.sections[0].rows[1], second);
  assert.equal(next.sections[1], design.sections[1]);
  assert.deepEqual(doubledBy(design, next).map(({ section, row: name, number, seats }) => [section.name, name, number, seats.length]), [['Stalls', 'A', '4', 2]]);
  const renamed = (from, name) => relabel(from, { names: new Map([[second.key, name]]), numbers: new Map() });
  assert.equal(doubledBy(design, renamed(design, 'A')).length, 6);
  assert.deepEqual(doubledBy(next, renamed(next, 'Z')), [], 'what was doubled before is not its doing');
});

const sequences = fc.record({
  alphabet: fc.constantFrom(.../** @type {const} */ (['numbers', 'letters', 'small-letters', 'doubled', 'small-doubled', 'roman'])),
  start: fc.constantFrom('', '2', '25'),
  only: fc.constantFrom(.../** @type {const} */ (['all', 'odd', 'even'])),
  skipIO: fc.boolean(),
  skip: fc.constantFrom('', '13', 'C, V'),
  prefix: fc.constantFrom('', 'P'),
  suffix: fc.constantFrom('', '*'),
});

const schemes = fc.record({
  rows: fc.tuple(sequences, fc.constantFrom(.../** @type {const} */ (['forwards', 'backwards']))).map(([sequence, order]) => ({ ...sequence, order })),
  seats: fc.tuple(sequences, fc.record({
    pattern: fc.constantFrom(.../** @type {const} */ (['along', 'odd-even', 'marked'])),
    reversed: fc.boolean(),
    oddSide: fc.constantFrom(.../** @type {const} */ (['left', 'right'])),
    nextRow: fc.constantFrom(.../** @type {const} */ (['restart', 'run-on', 'snake'])),
  })).map(([sequence, more]) => ({ ...sequence, ...more })),
});

/** Straight and curved blocks in front of a stage, whose rows are cut into parts at their aisles or not. */
const halls = fc.record({
  rows: fc.integer({ min: 1, max: 8 }),
  seats: fc.integer({ min: 8, max: 24 }),
  widen: fc.constantFrom(0, 0.5, 1),
  rowSpacing: fc.integer({ min: 12, max: 20 }),
  curve: fc.integer({ min: -30, max: 120 }),
  cut: fc.boolean(),
}).map(({ cut, ...plan }) => {
  const rows = layBlock({ ...PLAN, ...plan, widen: cut ? 0 : plan.widen, aisles: [2, plan.seats - 3] }, { x: 0, y: 0 });
  const parts = cut ? rows.flatMap((seats) => [seats.slice(0, 2), seats.slice(2, -3), seats.slice(-3)]) : rows;
  const { design } = addRows(hall(-200), home(), parts);
  const ids = allSeats(design).map(({ seat_id }) => seat_id);
  return { design, lines: rows.map(({ length }) => ids.splice(0, length)) };
});

/** Lists rows and seats in another order, and turns the whole hall. */
const disguises = fc.tuple(fc.iterator(fc.nat(), { minLength: Infinity }), fc.integer({ min: 0, max: 359 })).map(([random, turn]) => (/** @type {Design} */ design) => {
  const draw = () => random.next().value;
  const flipped = mapRows(design, (one) => (draw() % 2 ? { ...one, seats: one.seats.toReversed() } : one));
  const shuffled = mapSections(flipped, (section) => ({ ...section, rows: section.rows.map((one) => ({ one, at: draw() })).sort((a, b) => a.at - b.at).map(({ one }) => one) }));
  return move(shuffled, all(shuffled), rotation({ x: 30, y: 40 }, turn));
});

test('any block is counted from its front and its left, and from the other side in a mirror', async () => {
  await fc.assert(fc.property(halls, disguises, fc.boolean(), ({ design, lines }, disguise, mirrored) => {
    const drawn = disguise(mirrored ? move(design, all(design), mirror({ x: 0, y: 0 }, 'left-right')) : design);
    const labels = labelsById(labelled(drawn, { rows: { alphabet: 'numbers' }, seats: {} }));
    assert.deepEqual(lines.map((ids) => ids.map((id) => labels.get(id))), lines.map((ids, i) => ids.map((_, k) => `${i + 1} ${mirrored ? ids.length - k : k + 1}`)));
  }), { numRuns: 300 });
});

test('labels depend on neither the order of lists nor the rotation of the hall', async () => {
  await fc.assert(fc.property(halls, disguises, schemes, ({ design }, disguise, scheme) => {
    assert.deepEqual(labelsById(labelled(disguise(design), scheme)), labelsById(labelled(design, scheme)));
  }));
});

test('labelling doubles nothing, changes only labels, and changes nothing the second time', async () => {
  await fc.assert(fc.property(halls, schemes, ({ design }, scheme) => {
    const next = labelled(design, scheme);
    assert.equal(new Set(labelsById(next).values()).size, allSeats(design).length);
    assert.deepEqual(doubledBy(design, next), []);
    const bare = (from) => mapRows(from, (one) => ({ ...one, name: '', seats: one.seats.map((seat) => ({ ...seat, number: '' })) }));
    assert.deepEqual(bare(next), bare(design));
    assert.equal(labelled(next, scheme), next);
  }));
});
