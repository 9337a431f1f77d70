import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import test from 'node:test';
import { expandChart } from '../static/client/chart.js';
import { Usher } from '../static/usher.js';

/** The full and the compact form of one chart. The server's tests use the same files. */
const [full, compact, floors, floorsCompact, drawn, drawnCompact] = ['chart', 'compact', 'floors', 'floors-compact', 'drawn', 'drawn-compact'].map((name) => JSON.parse(readFileSync(new URL(`testdata/${name}.json`, import.meta.url), 'utf8')));

test('a compact chart says all that the full one does', () => {
  assert.deepEqual(expandChart(compact), full);
  assert.deepEqual(expandChart(full), full);
  assert.deepEqual(expandChart(floorsCompact), floors);
  assert.deepEqual(expandChart(drawnCompact), drawn);
  assert.deepEqual(expandChart({ name: 'Pit', categories: [], sections: [], areas: [] }), { name: 'Pit', categories: [], sections: [], areas: [] });
});

test('charts are asked for in the compact form', async () => {
  const asked = [];
  const usher = new Usher({ base: 'http://x', fetch: async (url) => {
    asked.push(url);
    return new Response(JSON.stringify(compact));
  } });
  assert.deepEqual(await usher.chart('hall', { sha256: 'ab' }), full);
  assert.deepEqual(asked, ['http://x/v1/charts/hall?sha256=ab&format=compact']);
});
