import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { Camera } from '../../src/designer/canvas/camera.ts';
import { dragged, handlesOf, withoutPoint } from '../../src/designer/canvas/handles.ts';
import { hitAt, keysWithin } from '../../src/designer/canvas/parts.ts';
import { gridStep, snap, targetsOn } from '../../src/designer/canvas/snap.ts';
import { clicked, narrowed, ROW, SEAT, SECTION, widened } from '../../src/designer/canvas/units.ts';
import { following, neighbour, stopsOn } from '../../src/designer/canvas/walk.ts';
import { remove } from '../../src/designer/edits/copy.ts';
import { withFocalPoints } from '../../src/designer/edits/focus.ts';
import { paste } from '../../src/designer/edits/paste.ts';
import { distance, shift } from '../../src/designer/geometry/plane.ts';
import { emptyDesign, seatsOf } from '../../src/designer/model/design.ts';
import { pick } from '../../src/designer/model/selection.ts';

const row = (name, x, y) => ({ key: `#${name}`, name, seats: [1, 2, 3].map((n) => ({ seat_id: name + n, number: `${n}`, category: 'Front', x: x + 10 * (n - 1), y })) });
const box = (left, top, right, bottom) => ({ left, top, right, bottom });

/** @type {import('../../src/designer/model/design.ts').Design} */
const HALL = {
  ...emptyDesign(),
  floors: ['Ground', 'Upper'],
  categories: [{ name: 'Front' }],
  sections: [
    { key: '#left', name: 'Left', floor: 'Ground', rows: [row('A', 0, 0), row('B', 0, 12)] },
    { key: '#right', name: 'Right', floor: 'Ground', rows: [row('C', 100, 0), row('D', 100, 12), { ...row('T', 100, 60), kind: 'table' }] },
    { key: '#upper', name: 'Upper', floor: 'Upper', rows: [row('U', 0, 0)] },
  ],
  areas: [{ area_id: 'pit', name: 'Pit', category: 'Front', capacity: 10, floor: 'Ground', x: 200, y: 0 }],
  drawings: [
    { key: '#stage', kind: 'rect', role: 'stage', floor: 'Ground', x: 60, y: -60, width: 100, height: 30 },
    { key: '#top', kind: 'rect', role: 'table', owner: '#T', floor: 'Ground', x: 110, y: 80, width: 30, height: 20 },
    { key: '#outline', kind: 'rect', role: 'section', owner: '#left', floor: 'Ground', x: 10, y: 10, width: 70, height: 70 },
    { key: '#shape', kind: 'ellipse', role: 'area', owner: 'pit', floor: 'Ground', x: 200, y: 0, width: 40, height: 40 },
    { key: '#wall', kind: 'line', floor: '', points: [{ x: -100, y: 0 }, { x: -100, y: 100 }, { x: -60, y: 100 }] },
    { key: '#border', kind: 'rect', stroke: '#000', floor: 'Ground', x: 0, y: 0, width: 600, height: 600 },
  ],
  focalPoints: [{ x: 60, y: -60 }],
};
const PLAN = { design: HALL, floor: 'Ground', blocks: new Map(), seatRadius: 4.2 };
const keys = (text) => new Set(text.split(' ').filter(Boolean));
const text = (some) => [...new Set(some)].sort().join(' ');

test('a point means a seat before a shape, and only what is on the floor', () => {
  const cases = /** @type {[number, number, string|undefined][]} */ ([
    [1, 1, 'A1'], [4, 5, 'A1'], [10, 35, '#outline'], [110, 80, '#top'], [205, 5, 'pit'], [60, -60, '#stage'],
    [-99, 50, '#wall'], [-80, 50, undefined], [300, 0, '#border'], [250, 200, undefined],
  ]);
  for (const [x, y, key] of cases) assert.equal(hitAt(PLAN, { x, y }, 2), key, `at ${x}, ${y}`);
  assert.equal(hitAt({ ...PLAN, floor: 'Upper' }, { x: 1, y: 1 }, 2), 'U1');
  assert.equal(hitAt({ ...PLAN, blocks: new Map([['lawn', box(240, 190, 260, 210)]]) }, { x: 250, y: 200 }, 2), 'lawn');
});

test('a marquee takes the seats in it, and the shapes that it encloses', () => {
  assert.equal(text(keysWithin(PLAN, box(5, -5, 105, 5), false)), 'A2 A3 C1');
  assert.equal(text(keysWithin(PLAN, box(5, -5, 15, 5), true)), 'A1 A2 A3');
  assert.equal(text(keysWithin(PLAN, box(-50, -100, 250, 100), false).filter((key) => !/^[A-Z]/.test(key))), '#focal-0 #stage pit');
});

test('clicks go down from the section to the seat, and stay on that level within the section', () => {
  const click = (selected, key, level = /** @type {0|1|2} */ (SECTION), toggle = false) => text(clicked(HALL, keys(selected), key, level, toggle));
  assert.equal(click('', 'A2'), 'A1 A2 A3 B1 B2 B3');
  assert.equal(click('A1 A2 A3 B1 B2 B3', 'A2'), 'A1 A2 A3');
  assert.equal(click('A1 A2 A3', 'A2'), 'A2');
  assert.equal(click('A2', 'A2'), 'A2');
  assert.equal(click('A1 A2 A3', 'B1'), 'B1 B2 B3');
  assert.equal(click('A2', 'B1'), 'B1');
  assert.equal(click('C1', 'A1'), 'A1 A2 A3 B1 B2 B3');
  assert.deepEqual([click('', 'A2', ROW), click('', 'A2', SEAT)], ['A1 A2 A3', 'A2']);
  assert.deepEqual([click('', 'T2'), click('', '#top'), click('T1 T2 T3', 'T2'), click('T1 T2 T3', '#top')], ['T1 T2 T3', 'T1 T2 T3', 'T2', '#top']);
  assert.deepEqual([click('', '#outline'), click('A1 A2 A3 B1 B2 B3', '#outline')], ['A1 A2 A3 B1 B2 B3', '#outline']);
  assert.equal(click('A1 A2 A3', 'C1', SECTION, true), 'A1 A2 A3 C1 C2 C3');
  assert.equal(click('A1 A2', 'A2', SECTION, true), 'A1');
});

test('keys narrow, widen and walk the selection', () => {
  assert.deepEqual(['A1 A2 A3 B1 B2 B3', 'B1 B2 B3'].map((selected) => text(narrowed(pick(HALL, keys(selected))))), ['A1 A2 A3', 'B1']);
  assert.deepEqual(['A2', 'A1 A2 A3'].map((selected) => text(widened(HALL, keys(selected)))), ['A1 A2 A3', 'A1 A2 A3 B1 B2 B3']);
  const walk = (level, selected, x, y) => text(neighbour(stopsOn(PLAN, level), keys(selected), { x, y })?.keys ?? []);
  assert.deepEqual([walk(SEAT, 'A2', 1, 0), walk(SEAT, 'A2', 0, 1), walk(SEAT, 'A3', 1, 0), walk(SEAT, 'A1', -1, 0)], ['A3', 'B2', 'C1', '']);
  assert.equal(walk(ROW, 'A1 A2 A3', 0, 1), 'B1 B2 B3');
  assert.equal(walk(SECTION, 'pit', -1, 0), 'C1 C2 C3 D1 D2 D3 T1 T2 T3');
});

test('stepping visits every part of a floor, in both directions', () => {
  const stops = stopsOn(PLAN, SECTION);
  for (const step of /** @type {const} */ ([1, -1])) {
    let selection = new Set();
    const visited = stops.map(() => text((selection = new Set(following(stops, selection, step).keys))));
    assert.deepEqual(visited.sort(), stops.map((stop) => text(stop.keys)).sort());
  }
});

test('a stage carries its focal point', () => {
  assert.deepEqual(['#stage', '#border'].map((selected) => text(withFocalPoints(HALL, keys(selected)))), ['#focal-0 #stage', '#border']);
});

test('a box snaps to the nearest edge or middle in reach, and else its anchor to the grid', () => {
  const magnets = { targets: [box(100, 100, 200, 140)], reach: 3, step: 10 };
  assert.deepEqual(snap(box(128, 3, 168, 23), { x: 128, y: 3 }, magnets), { dx: 2, dy: -3, guides: [[{ x: 150, y: 0 }, { x: 150, y: 140 }]] });
  assert.deepEqual(snap(box(202, 139, 232, 169), { x: 0, y: 0 }, magnets).guides, [[{ x: 200, y: 100 }, { x: 200, y: 170 }], [{ x: 100, y: 140 }, { x: 230, y: 140 }]]);
  assert.deepEqual(snap(box(204, 139, 234, 169), { x: 207, y: 0 }, magnets, 'y'), { dx: 3, dy: 0, guides: [] });
  assert.deepEqual([20, 3, 1.6, 1, 0.2].map(gridStep), [1, 5, 10, 20, 100]);
});

test('snapping never moves a box further than its reach or half a step', async () => {
  const at = fc.double({ min: -500, max: 500, noNaN: true });
  const boxes = fc.tuple(at, at, fc.nat(100), fc.nat(100)).map(([x, y, width, height]) => box(x, y, x + width, y + height));
  await fc.assert(fc.property(boxes, fc.array(boxes), (moving, targets) => {
    const { dx, dy } = snap(moving, { x: moving.left, y: moving.top }, { targets, reach: 4, step: 10 });
    return Math.max(Math.abs(dx), Math.abs(dy)) <= 5 + 1e-9;
  }));
});

test('what moves is no target, and the rest of its section is', () => {
  const has = (selected, wanted) => targetsOn(PLAN, keys(selected)).some((target) => JSON.stringify(target) === JSON.stringify(wanted));
  const [rowA, rowB, outline] = [box(-5, -5, 25, 5), box(-5, 7, 25, 17), box(-25, -25, 45, 45)];
  assert.deepEqual([rowA, rowB, outline].map((target) => has('A1 A2 A3', target)), [false, true, true]);
  assert.deepEqual([rowA, rowB, outline].map((target) => has('A1 A2 A3 B1 B2 B3', target)), [false, false, false]);
});

test('a handle follows the pointer and the opposite one stays, at any rotation', async () => {
  await fc.assert(fc.property(fc.integer({ min: -180, max: 180 }), fc.constantFrom(0, 2, 4, 6), fc.integer({ min: -10, max: 10 }), fc.integer({ min: -10, max: 10 }), (rotation, index, dx, dy) => {
    const shape = { ...HALL.drawings[0], rotation };
    const before = handlesOf(shape);
    const to = { x: before[index].x + dx, y: before[index].y + dy };
    const after = handlesOf({ ...shape, ...dragged(shape, before[index], to) });
    return distance(after[index], to) < 1e-9 && distance(after[(index + 4) % 8], before[(index + 4) % 8]) < 1e-9;
  }));
});

test('a shape keeps its ratio if asked, a text grows by its size, and nothing turns inside out', () => {
  const [stage] = HALL.drawings;
  const [corner] = handlesOf(stage);
  assert.deepEqual(dragged(stage, corner, { x: 240, y: -45 }, true), { x: 110, y: -45, width: 200, height: 60 });
  assert.deepEqual(dragged(stage, corner, { x: -500, y: -500 }), { x: 11, y: -74, width: 2, height: 2 });
  const sign = /** @type {const} */ ({ key: '#t', kind: 'text', floor: '', text: 'Bar', text_size: 10, x: 0, y: 0 });
  const [{ x, y }] = handlesOf(sign);
  assert.equal(Math.round(dragged(sign, handlesOf(sign)[0], { x: 3 * x, y: 3 * y }).text_size), 20);
});

test('points are moved, added and removed', () => {
  const wall = HALL.drawings[4];
  const handles = handlesOf(wall);
  const xs = (fields) => fields.points.map(({ x }) => x);
  assert.deepEqual(handles.map(({ kind }) => kind), ['point', 'point', 'point', 'gap', 'gap']);
  assert.deepEqual(xs(dragged(wall, handles[1], { x: 7, y: 7 })), [-100, 7, -60]);
  assert.deepEqual(xs(dragged(wall, handles[4], { x: 7, y: 7 })), [-100, -100, 7, -60]);
  assert.deepEqual(xs(withoutPoint(wall, 0)), [-100, -60]);
  assert.equal(withoutPoint({ ...wall, kind: 'polygon' }, 0), undefined);
});

test('a paste has new ids and free names, also on another floor and after the original has gone', () => {
  const pasted = (design, floor, selected) => {
    const after = paste(design, floor, { design: HALL, selection: keys(selected) }, shift(0, 200));
    const ids = after.design.sections.flatMap(seatsOf).map(({ seat_id }) => seat_id);
    assert.equal(new Set(ids).size, ids.length);
    assert.equal(after.design.sections[0], design.sections[0]);
    const { rows, areas, drawings, followers } = pick(after.design, after.selection);
    return [...rows.map(({ section, row: { name, seats } }) => `${section.floor}/${section.name}/${name}/${seats[0].y}/${seats[0].category}`), ...areas.map(({ name }) => name), ...[...drawings, ...followers].map(({ role, floor: on }) => `${role}/${on}`)];
  };
  assert.deepEqual(pasted(HALL, 'Ground', 'C1 C2 C3'), ['Ground/Right/E/200/Front']);
  assert.deepEqual(pasted(HALL, 'Upper', 'T1 T2 T3 pit'), ['Upper/Right 2/T/260/Front', 'Pit 2', 'table/Upper', 'area/Upper']);
  const left = 'A1 A2 A3 B1 B2 B3';
  assert.deepEqual(pasted({ ...remove(HALL, keys(left)), categories: [] }, 'Ground', left), ['Ground/Left/A/200/', 'Ground/Left/B/212/', 'section/Ground']);
  assert.deepEqual(pasted(HALL, 'Ground', '#outline #stage'), ['stage/Ground', 'undefined/Ground']);
});

test('the camera moves no more than it must to reveal a box', () => {
  const camera = new Camera();
  camera.resize(800, 600);
  const state = () => [camera.scale, camera.tx, camera.ty];
  const first = state();
  camera.reveal(box(0, 0, 50, 50));
  assert.deepEqual(state(), first);
  camera.reveal(box(1000, 0, 1050, 50));
  assert.deepEqual([camera.scale, camera.ty, camera.toScreen(1050, 0).x], [first[0], first[2], 776]);
  camera.reveal(box(-5000, -5000, 5000, 5000));
  assert.ok(camera.visible(0).top < -5000 && camera.visible(0).bottom > 5000);
});
