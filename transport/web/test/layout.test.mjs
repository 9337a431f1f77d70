import assert from 'node:assert/strict';
import test from 'node:test';
import { grown, overlaps } from '../static/event/box.js';
import { readChart } from '../static/event/chart.js';
import { SEAT_RADIUS } from '../static/event/units.js';
import { LabelPlan } from '../static/map/layout/labelplan.js';
import { Layout } from '../static/map/layout/layout.js';
import { contains } from '../static/map/layout/polygon.js';
import { Viewport } from '../static/map/viewport.js';

/** Returns a section whose seat k of row r is at `at(k, r)`. */
function block(name, rows, seats, at, more = {}) {
  const seat = (r, k) => ({ seat_id: `${name}-${r}-${k}`, number: k + 1, category: 'c', x: at(k, r)[0], y: at(k, r)[1], accessible: r === 0 && k === 2 });
  return { name, rows: Array.from({ length: rows }, (_, r) => ({ name: r === 1 ? 'Patrons’ own row' : `${r + 1}`, seats: Array.from({ length: seats }, (__, k) => seat(r, k)), ...more })) };
}
const straight = (left, top) => (k, r) => [left + 10 * k, top + 12 * r];
const curved = (from, radius) => (k, r) => [Math.cos, Math.sin].map((f) => (radius + 12 * r) * f(from + (10 * k) / radius));

const HOUSES = {
  'a theatre with narrow aisles': {
    sections: [block('Left', 8, 6, straight(0, 0)), block('Middle of the stalls', 8, 14, straight(70, 0)), block('Right', 8, 6, straight(220, 0)), block('Rear', 4, 28, straight(0, 110))],
    areas: [{ area_id: 'pit', name: 'Pit', capacity: 300, category: 'c', x: 330, y: 40 }],
    drawings: [{ kind: 'rect', role: 'stage', x: 135, y: -40, width: 200, height: 50 }],
  },
  'an arena': { sections: Array.from({ length: 24 }, (_, s) => block(`North ${s + 1}`, 12, 9, curved((s * Math.PI) / 12, 400))) },
  'a ballroom': { sections: [block('Tables', 12, 8, (k, r) => [50 * (r % 4) + 14 * Math.cos((k * Math.PI) / 4), 50 * (r >> 2) + 14 * Math.sin((k * Math.PI) / 4)], { kind: 'table' })] },
};

const layoutOf = (json) => new Layout(readChart(json), 0);
const planAt = (layout, pitch) => new LabelPlan(layout, pitch / 10, (text) => text.length * 0.6, (count) => `${count} left`);
const labelsAt = (layout, pitch) => planAt(layout, pitch).within(grown(layout.box, 5000));

for (const [name, json] of Object.entries(HOUSES)) {
  test(`in ${name}, no label covers a seat or another label at any zoom`, () => {
    const layout = layoutOf(json);
    const { x, y } = layout.chart;
    for (let pitch = 1; pitch < 64; pitch *= 1.25) {
      const labels = labelsAt(layout, pitch);
      assert.ok(pitch < 10 || labels.length > 5, `only ${labels.length} labels at ${pitch}`);
      for (const label of labels) {
        const { left, top, right, bottom } = label.box;
        const covered = x.findIndex((_, i) => Math.hypot(Math.max(left - x[i], 0, x[i] - right), Math.max(top - y[i], 0, y[i] - bottom)) < SEAT_RADIUS - 1e-3);
        if (pitch >= layout.seatsFrom) assert.equal(covered, -1, `${label.kind} ${label.text} at ${pitch}`);
        assert.equal(labels.find((other) => other !== label && overlaps(other.box, label.box)), undefined);
      }
    }
  });
}

test('sections are named from afar and close up, and tables once', () => {
  const texts = (house, pitch, kind) => labelsAt(layoutOf(HOUSES[house]), pitch).filter((label) => label.kind === kind).map((label) => label.text);
  for (const pitch of [12, 24, 46]) assert.deepEqual(texts('a theatre with narrow aisles', pitch, 'section'), ['Left', 'Middle of the stalls', 'Right', 'Rear']);
  assert.deepEqual(texts('an arena', 2, 'section'), Array.from({ length: 24 }, (_, s) => `${s + 1}`));
  assert.equal(texts('an arena', 20, 'section').length, 24);
  assert.ok(texts('an arena', 3, 'wheelchair').length > 20);
  assert.deepEqual([texts('a ballroom', 24, 'table').length, texts('a ballroom', 24, 'row')], [11, []]); // one name is too long for its table
});

test('each tile gets the labels that reach into it', () => {
  const layout = layoutOf(HOUSES['an arena']);
  const plan = planAt(layout, 20);
  const tiles = Array.from({ length: 144 }, (_, k) => ({ left: -600 + 100 * (k % 12), right: -500 + 100 * (k % 12), top: -600 + 100 * Math.floor(k / 12), bottom: -500 + 100 * Math.floor(k / 12) }));
  const painted = tiles.map((tile) => new Set(plan.within(tile)));
  for (const label of plan.within(grown(layout.box, 5000))) tiles.forEach((tile, k) => assert.equal(painted[k].has(label), overlaps(label.box, tile), label.text));
});

test('a pointer between seats picks the nearest, and from afar their section', () => {
  const layout = layoutOf(HOUSES['a theatre with narrow aisles']);
  assert.deepEqual(layout.hit({ x: 14.9, y: 5.9 }, 1), { seat: 1, section: 0, area: -1 });
  assert.equal(layout.hit({ x: -12, y: 0 }, 1.5, true).seat, 0, 'a finger beside the row');
  assert.equal(layout.hit({ x: -40, y: 0 }, 1.5, true).seat, -1);
  assert.deepEqual(layout.hit({ x: 100, y: 30 }, 1, true), { seat: -1, section: 1, area: -1 }, 'too small for a finger');
  assert.deepEqual(layout.hit({ x: 330, y: 40 }, 0.2), { seat: -1, section: -1, area: 0 });
});

test('a section has the outline that the chart draws, else a plain one that follows its curve', () => {
  const ragged = block('Ragged', 10, 20, straight(0, 0));
  for (const r of [3, 4, 7]) ragged.rows[r].seats.splice(17);
  const balcony = block('Balcony', 3, 60, curved(0, 300));
  const outline = (sections, drawings) => layoutOf({ sections, drawings }).outlines.get(0).polygons[0];
  assert.equal(outline([ragged]).length, 4);
  assert.ok(!contains(outline([balcony]), 140, 220));
  const points = [{ x: -20, y: -20 }, { x: 400, y: -20 }, { x: -20, y: 400 }];
  assert.deepEqual(outline([ragged], [{ kind: 'polygon', role: 'section', section: 'Ragged', points }]), points.map(({ x, y }) => [x, y]));
});

test('a floor has its own drawings and those of all floors, and a focal point is not drawn', () => {
  const sections = ['Ground', 'Top'].map((floor) => ({ ...block(floor, 2, 4, straight(0, 0)), floor }));
  const text = (name, floor) => ({ kind: 'text', text: name, x: 0, y: -100, text_size: 10, floor });
  const chart = readChart({ sections, focal_points: [{ x: 0, y: -900 }], drawings: [text('all'), text('top', 'Top')] });
  assert.deepEqual([0, 1].map((floor) => new Layout(chart, floor).drawings.map((d) => d.text)), [['all'], ['all', 'top']]);
  assert.equal(chart.floors[0].box.top, -105);
});

test('a view keeps the house clear of what covers its bottom', () => {
  const view = new Viewport({ left: 0, top: 0, right: 100, bottom: 400 });
  view.resize(390, 600, { top: 0, side: 0, bottom: 0 }, 200);
  assert.ok(view.whole && view.toScreen(0, 0).y > 0 && view.toScreen(0, 400).y < 400);
  view.set(view.around(50, 400, 3));
  assert.deepEqual(view.toScreen(50, 400), { x: 195, y: 200 });
});

test('a box is named once, above its wall', () => {
  const wall = { kind: 'rect', role: 'table', section: 'Boxes', row: '1', x: 10, y: 0, width: 40, height: 30 };
  const labels = labelsAt(layoutOf({ sections: [{ ...block('Boxes', 1, 3, straight(0, 0), { kind: 'box' }), unnamed: true }], drawings: [wall] }), 20);
  assert.deepEqual(labels.filter(({ kind }) => kind === 'row').map(({ text, box }) => [text, box.bottom < -15]), [['1', true]]);
});
