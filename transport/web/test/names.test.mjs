import assert from 'node:assert/strict';
import test from 'node:test';
import { readChart } from '../static/event/chart.js';
import { Words } from '../static/texts/words.js';

const words = new Words();
const section = (name, row, more) => ({ name, rows: [{ name: row, seats: [1, 2].map((k) => ({ seat_id: `${name}${k}`, number: k, category: 'c1', x: 10 * k, y: 0 })) }], ...more });
const names = (chart) => [words.place(chart, 0), words.shortPlace(chart, 0), words.together(chart, [0, 1]), words.wholeRow(chart, 0)];

test('buyers see display names, and the API gets the names', () => {
  const chart = readChart({ categories: [{ name: 'c1', display_name: 'Premium' }, { name: 'c2' }], sections: [section('n-12', 'A', { display_name: 'North 12' })] });
  assert.deepEqual(chart.categories.map((c) => [c.name, c.label]), [['c1', 'Premium'], ['c2', 'c2']]);
  assert.equal(chart.sections[0].name, 'n-12');
  assert.deepEqual(names(chart), ['Section North 12, row A, seat 1', 'North 12 · row A · seat 1', 'North 12, row A: 1, 2', 'Section North 12, all of row A']);
});

test('a name that an importer made up is left out, unless it tells sections apart', () => {
  assert.deepEqual(names(readChart({ sections: [section('Main', 'A')] })), ['Row A, Seat 1', 'Row A · Seat 1', 'Row A: 1, 2', 'Row A, all seats']);
  const labels = (...sections) => readChart({ sections }).sections.map((s) => s.label);
  assert.deepEqual(labels(section('Main', 'A'), section('Side', 'A')), ['Main', 'Side']);
  assert.deepEqual(labels(section('Main', 'A', { display_name: 'Main' })), ['Main']);
  assert.deepEqual(labels(section('Main', 'A', { unnamed: true }), section('Side', 'A')), ['', 'Side']);
  assert.deepEqual(labels(section('Main (Ground)', 'A', { floor: 'Ground' }), section('Main (Top)', 'A', { floor: 'Top' })), ['Ground', 'Top']);
});

test('a section that calls itself one is not called so twice', () => {
  assert.equal(words.place(readChart({ sections: [section('Block A', '1')] }), 0), 'Block A, Row 1, Seat 1');
  assert.deepEqual(['Section 4', 'Blockhouse'].map((name) => words.sectionName(name)), ['Section 4', 'Section Blockhouse']);
});

test('a table is called a table, once', () => {
  const table = (name, row) => readChart({ sections: [section(name, row)], drawings: [{ kind: 'ellipse', role: 'table', section: name, row, x: 15, y: 10, width: 12, height: 12 }] });
  assert.deepEqual(names(table('Main', 'T2')), ['Table T2, Seat 1', 'Table T2 · Seat 1', 'Table T2: 1, 2', 'Table T2, all seats']);
  assert.equal(words.place(table('Terrace', 'Table 2'), 0), 'Terrace, Table 2, Seat 1');
  assert.equal(words.seat({ section: 'Box A', row: 'A', number: '1', kind: 'box' }), 'Box A, Seat 1');
  assert.deepEqual(['booth', 'box'].map((kind) => words.seat({ section: '', row: 'B1', number: '1', kind })), ['Booth B1', 'Box B1, Seat 1']);
});
