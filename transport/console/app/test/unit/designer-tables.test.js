import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readChart } from '../../../../web/static/event/chart.js';
import { layTable } from '../../src/designer/geometry/table';
import { mapUnit } from '../../src/designer/model/chart';

test('chairs have the same size at any table, in the designer and for buyers', () => {
  for (const shape of /** @type {const} */ (['round', 'rectangular'])) {
    for (let n = 2; n <= 12; n++) {
      for (const ends of [false, true]) {
        const { width, height, chairs } = layTable({ shape, chairs: n, ends });
        const seats = chairs.map(({ x, y }, i) => ({ seat_id: `s${i}`, number: `${i}`, category: 'C', x: 50 - y, y: x }));
        /** @type {any} */
        const top = { kind: shape === 'round' ? 'ellipse' : 'rect', role: 'table', section: 'S', row: '1', x: 50, y: 0, width, height, rotation: 90 };
        const chart = { sections: [{ name: 'S', rows: [{ name: '1', seats }] }], drawings: [top] };
        assert.deepEqual([mapUnit(chart), readChart(chart).unit], [1, 1], `${shape} with ${n} chairs`);
      }
    }
  }
});
