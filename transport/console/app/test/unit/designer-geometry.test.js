import assert from 'node:assert/strict';
import { test } from 'node:test';
import { addArea, layBlock } from '../../src/designer/edits/add';
import { arcOf, flatten, flattenRow, place } from '../../src/designer/geometry/arc';
import { findBlocks, possibleBend, rowSpacingOf, spread } from '../../src/designer/geometry/block';
import { boxOfPicked } from '../../src/designer/geometry/bounds';
import { apply, degrees, distance, median, mirror, rotation } from '../../src/designer/geometry/plane';
import { layTable } from '../../src/designer/geometry/table';
import { pick } from '../../src/designer/model/selection';
import { allSeats, assertNear, blank, hall, HOME, line, ORIGIN, placesOf, PLAN, points, rounded, select } from '../support/designs.js';

const members = (rows) => findBlocks(rows).map((block) => block.rows);
const frameOf = (rows, focus) => {
  const { x, y, angle, bend } = findBlocks(rows, focus)[0].frame;
  return { x: rounded(x), y: rounded(y), angle: ((Math.round(degrees(angle)) % 360) + 360) % 360, radius: bend === 0 ? 0 : rounded(1 / bend) };
};

test('motions turn clockwise, and mirror about a point', () => {
  const centre = { x: 10, y: 10 };
  const motions = [rotation(centre, 90), mirror(centre, 'left-right'), mirror(centre, 'top-bottom')];
  assert.deepEqual(placesOf(motions.map((motion) => apply(motion, { x: 13, y: 11 }))), [[9, 13], [7, 11], [13, 9]]);
  assert.deepEqual([[], [3], [10, 9], [10, 1, 9]].map(median), [undefined, 3, 9, 9]);
});

test('a frame bends u around its centre', () => {
  const frame = { x: 0, y: 0, angle: 0, bend: 1 / 100 };
  assert.deepEqual(placesOf([place(frame, { u: 50 * Math.PI, v: 0 }), place(frame, { u: -60 * Math.PI, v: 20 })]), [[100, -100], [-120, -100]]);
  for (const bend of [0, 1e-17, 1e-7, 0.01, -0.01]) {
    const turned = { x: 5, y: -7, angle: 2, bend };
    const { u, v } = flatten(turned, place(turned, { u: -130, v: 32 }));
    assertNear(u, -130);
    assertNear(v, 32);
  }
});

test('a block is laid around the middle of its front row', () => {
  assert.deepEqual(spread(5, 10, [2, 2, 0, 5, 1.5], 15), [-27.5, -17.5, 7.5, 17.5, 27.5]);
  assert.deepEqual(layBlock({ ...PLAN, rows: 2, seats: 2, widen: 1 }, { x: 100, y: 0 }, 90).map(placesOf), [[[100, -5], [100, 5]], [[84, -15], [84, -5], [84, 5], [84, 15]]]);
  assert.deepEqual(layBlock({ ...PLAN, rows: 4, widen: -1 }, ORIGIN).map((row) => row.length), [5, 3, 1, 1]);
  assert.deepEqual(placesOf(layBlock({ ...PLAN, curve: 180 }, ORIGIN)[0]), [[-12.73, -12.73], [-9, -3.73], [0, 0], [9, -3.73], [12.73, -12.73]]);
  for (const empty of [{ rows: 0 }, { seats: 0 }, { seats: NaN }]) assert.deepEqual(layBlock({ ...PLAN, ...empty }, ORIGIN), []);
  assert.deepEqual(placesOf(layBlock({ ...PLAN, seats: 1, curve: 90 }, ORIGIN).flat()), [[0, 0], [0, 16], [0, 32]]);
});

test('no row bends into a circle, or up to its centre', () => {
  const row = (v) => spread(20, 10, [], 0).map((u) => ({ u, v }));
  assertNear(1 / possibleBend([row(0)], 1), 100 / Math.PI);
  assertNear(1 / possibleBend([row(0), row(50)], -1), -50 - 100 / Math.PI);
  assert.deepEqual([0.001, 0, NaN].map((bend) => possibleBend([row(0)], bend)), [0.001, 0, 0]);
});

test('the frame of a block is recovered from its seats', () => {
  for (const curve of [0, 1, 40, -40, 179, 181, 270, 340]) {
    for (const seats of [30, 31]) {
      const rows = layBlock({ ...PLAN, seats, curve, aisles: [2, 5] }, { x: 7, y: 9 }, 30);
      const length = (seats - 1) * 10 + 30;
      const expected = { x: 7, y: 9, angle: 30, radius: curve && rounded(length / ((curve * Math.PI) / 180)) };
      assert.deepEqual(frameOf(rows), expected, `${curve}°`);
      assert.deepEqual(frameOf(rows.map((row) => row.toReversed())), expected, `${curve}°, reversed`);
      assert.deepEqual(members(rows), [[0, 1, 2]]);
      assertNear(flattenRow(findBlocks(rows)[0].frame, rows[0])[0].u, -length / 2);
    }
  }
});

test('the front is where the first row is, or else the focus, or else the top', () => {
  assert.equal(frameOf([line(3, 0, 16), line(3)]).angle, 180);
  assert.equal(frameOf([line(3, 0, 16), line(3), line(3, 50, 16)]).angle, 180);
  assert.equal(frameOf([line(3)], { x: 0, y: 90 }).angle, 180);
  assert.equal(frameOf([line(3).toReversed()]).angle, 0);
});

test('rows that cross each other are different blocks', () => {
  const slanted = points([100, 0], [109, 4]);
  assert.deepEqual(members([line(5), slanted, line(2, 0, 16), points([200, 0], [200, 10], [200, 20])]), [[0, 2], [1], [3]]);
});

test('single seats join the nearest block, and leave its frame alone', () => {
  const rows = [points([20, -30]), line(5), points([300, 0], [300, 10], [300, 20]), points([290, 40])];
  assert.deepEqual(members(rows), [[0, 1], [2, 3]]);
  assert.deepEqual(frameOf(rows), { x: 20, y: 0, angle: 0, radius: 0 });
  assert.deepEqual(members([points([0, 0]), points([0, 16])]), [[0, 1]]);
});

test('a row keeps its arc if any one seat has been moved', () => {
  const [row] = layBlock({ ...PLAN, seats: 9, curve: 60 }, ORIGIN);
  for (const moved of row.keys()) {
    const { frame, regular } = arcOf(row.map(({ x, y }, i) => ({ x, y: i === moved ? y - 7 : y })));
    assert.deepEqual([regular, rounded(1 / frame.bend)], [true, 76.39], `seat ${moved}`);
  }
});

test('a straight row stays straight in coarse coordinates', () => {
  const row = Array.from({ length: 20 }, (_, i) => ({ x: Math.round(i * 9.37 * 5) / 5, y: Math.round(i * 3.49 * 5) / 5 }));
  assert.equal(arcOf(row).frame.bend, 0);
});

test('horseshoes, boxes and scattered seats run along no arc', () => {
  const side = (x) => Array.from({ length: 10 }, (_, i) => ({ x, y: 10 * i }));
  const shapes = {
    horseshoe: [...side(0), ...line(10, 10, 100), ...side(110).toReversed()],
    'a box of four': points([0, 0], [10, 0], [10, 12], [0, 12]),
    'a box in lines': [...line(3), ...line(3, 0, 16)],
    'a box in a snake': [...line(3), ...line(3, 0, 16).toReversed()],
    'odd before even': points([0, 0], [20, 0], [40, 0], [10, 0], [30, 0]),
    scattered: points([0, 0], [40, 33], [12, 70], [90, 5], [55, 61], [3, 29]),
  };
  for (const [name, row] of Object.entries(shapes)) assert.deepEqual(findBlocks([line(4, 0, -50), row]).map(({ regular }) => regular), [true, false], name);
});

test('seats in one place have a frame', () => {
  assert.deepEqual(frameOf([points([3, 4], [3, 4], [3, 4])]), { x: 3, y: 4, angle: 0, radius: 0 });
});

test('the spacing of staggered rows is that within each column', () => {
  const row = (u, v) => [{ u, v }, { u: u + 30, v }];
  assert.equal(rowSpacingOf([row(0, 0), row(0, 16), row(60, 8), row(60, 24)]), 16);
  assert.equal(rowSpacingOf([row(0, 0), row(60, 0)]), undefined);
});

test('chairs stand around their table', () => {
  const round = layTable({ shape: 'round', chairs: 12 });
  assertNear(distance(round.chairs[0], round.chairs[11]), 10);
  assert.equal(rounded(round.width), 26.64);
  assert.deepEqual(placesOf(layTable({ shape: 'round', chairs: 4 }).chairs), [[0, -15], [15, 0], [0, 15], [-15, 0]]);
  assert.deepEqual(placesOf(layTable({ shape: 'rectangular', chairs: 7, ends: true }).chairs), [[-10, -15], [0, -15], [10, -15], [21, 0], [5, 15], [-5, 15], [-21, 0]]);
});

test('a box has the seats, and an area its shape or the block that stands in for it', () => {
  const design = hall();
  assert.deepEqual(boxOfPicked(design, pick(design, allSeats(design))), { left: -25, top: -5, right: 25, bottom: 37 });
  assert.equal(boxOfPicked(design, pick(design, select())), undefined);
  const shaped = addArea(blank(), HOME, 'Pit', 100, { kind: 'rect', x: 10, y: 0, width: 40, height: 20 }).design;
  const boxOf = (one) => boxOfPicked(one, pick(one, select(one.areas)));
  assert.deepEqual(boxOf(shaped), { left: -10, top: -10, right: 30, bottom: 10 });
  assert.deepEqual(boxOf({ ...shaped, drawings: [] }), { left: -45, top: -33, right: 65, bottom: 33 });
});
