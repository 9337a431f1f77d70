import assert from 'node:assert/strict';
import test from 'node:test';
import { readChart } from '../static/event/chart.js';

/** Returns a chart with two rows of ten seats at the given distance, a standing area and a stage. */
function hall(distance) {
  const row = (r) => ({ name: `${r}`, seats: Array.from({ length: 10 }, (_, k) => ({ seat_id: `${r}-${k}`, number: `${k}`, category: 'c', x: k * distance, y: r * 1.2 * distance })) });
  return {
    categories: [{ name: 'c' }], sections: [{ name: 'S', x: 4 * distance, y: distance, rows: [row(1), row(2)] }],
    areas: [{ area_id: 'a', capacity: 9, category: 'c', x: 5 * distance, y: 20 * distance }], drawings: [{ kind: 'rect', role: 'stage', x: 5 * distance, y: -5 * distance, width: 8 * distance, height: 2 * distance }],
  };
}

test('a chart in metres, in pixels or in steps of one is drawn like any other', () => {
  const look = (chart) => [[...chart.x], [...chart.y], [chart.sections[0].x, chart.sections[0].y], chart.drawings[0].box, chart.areas[0].box].map((v) => JSON.stringify(v, (_, n) => (typeof n === 'number' ? Math.round(n * 1000) / 1000 : n)));
  const usual = look(readChart(hall(10)));
  for (const distance of [0.5, 1, 58, 900]) assert.deepEqual(look(readChart(hall(distance))), usual, `seats ${distance} apart`);
});

test('a chart whose scale will do is drawn as it is', () => {
  assert.equal(readChart(hall(11)).x[1], 11);
});

test('the server’s answer stays as it was', () => {
  const json = hall(3);
  readChart(json);
  assert.deepEqual(json, hall(3));
});

test('seats without a neighbour, or all in one place, keep their scale', () => {
  const json = hall(0);
  assert.equal(readChart(json).x[9], 0);
});
