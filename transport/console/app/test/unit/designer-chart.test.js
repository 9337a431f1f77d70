import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { addDrawing } from '../../src/designer/edits/add';
import { move } from '../../src/designer/edits/move';
import { setCurve } from '../../src/designer/edits/rows';
import { shift } from '../../src/designer/geometry/plane';
import { fromChart, toChart } from '../../src/designer/model/chart';
import { allSeats, changeRows, changeSeats, hall, line, placesOf, seatsIn, withRows } from '../support/designs.js';

const published = (design) => toChart(design).sections.flatMap(({ rows }) => rows.flatMap(({ seats }) => seats));
const chartWithPitch = (pitch) => toChart(changeSeats(hall({ rows: 1 }), (_, i) => ({ x: i * pitch })));
const area = (floor) => ({ area_id: floor, name: floor, capacity: 1, category: 'Standard', floor, x: 0, y: 0 });

test('a chart with every kind of drawing is published as it was opened', () => {
  const chart = JSON.parse(readFileSync(new URL('../../../../web/test/testdata/drawn.json', import.meta.url), 'utf8'));
  assert.deepEqual(toChart(fromChart(chart)), chart);
});

test('a chart is edited in the units of the map, and published in its own', () => {
  const design = fromChart(chartWithPitch(0.5));
  assert.deepEqual(placesOf(seatsIn(design)), placesOf(line(5)));
  assert.deepEqual(placesOf(published(move(design, allSeats(design), shift(3.03, 0)))).slice(0, 2), [[0.15, 0], [0.65, 0]]);
});

test('a chart whose unit is too coarse for an edit is published in the units of the map', () => {
  const chart = chartWithPitch(0.02);
  const design = fromChart(chart);
  assert.deepEqual(toChart(design), chart);
  const curved = setCurve(design, allSeats(design), 30).design;
  assert.deepEqual(placesOf(published(curved)), placesOf(seatsIn(curved)));
});

test('the parts of a row are published as one row, each with its view', () => {
  const parts = changeRows(hall({ rows: 2, seats: 1 }), (_, i) => ({ name: 'A', view: [undefined, '/b.jpg'][i] }));
  const [row, ...others] = toChart(parts).sections[0].rows;
  assert.deepEqual([others, row.view, row.seats.map(({ view }) => view)], [[], undefined, [undefined, '/b.jpg']]);
});

test('floors keep their order, and those with only areas follow those with seats', () => {
  const seated = withRows(withRows({ ...hall(), sections: [] }, [line(1)], { floor: 'D' }), [line(1)], { floor: 'B' });
  const chart = toChart({ ...seated, floors: ['A', 'B', 'C', 'D'], areas: ['C', 'D', 'A'].map(area) });
  assert.deepEqual([...new Set([...chart.sections, ...chart.areas].map(({ floor }) => floor))], ['B', 'D', 'A', 'C']);
});

test('drawings are published with only their own fields, and not on an empty floor', () => {
  const pointer = { x: 1.004, y: -0.001, shift: true };
  const design = addDrawing(addDrawing(hall(), 'Empty', { kind: 'text', x: 0, y: 0, text: 'Bar' }).design, '', { kind: 'line', points: [pointer, pointer], opacity: 0 }).design;
  assert.deepEqual(toChart(design).drawings, [{ kind: 'line', opacity: 0.01, points: [{ x: 1, y: 0 }, { x: 1, y: 0 }] }]);
});
