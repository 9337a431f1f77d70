import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { UsherError } from '../../src/api/client';
import { remove } from '../../src/designer/edits/copy';
import { move } from '../../src/designer/edits/move';
import { rotation } from '../../src/designer/geometry/plane';
import { fromChart, toChart } from '../../src/designer/model/chart';
import { diffCharts, KINDS, sameJson } from '../../src/designer/publish/diff';
import { labelOf, placesOf } from '../../src/designer/publish/places';
import { needsOf, newCategories, pricesFor, renamedCategories } from '../../src/designer/publish/prices';
import { Moves } from '../../src/designer/publish/publication';
import { restore } from '../../src/designer/publish/restore';
import { numberRanges, summarise } from '../../src/designer/publish/summary';
import { euros, PLAYHOUSE } from '../support/venue.js';

const VERSION = toChart(fromChart(PLAYHOUSE));
const IDS = [...placesOf(VERSION).keys()];

/** @param {(chart: any) => unknown} change */
function changed(change) {
  const chart = structuredClone(VERSION);
  change(chart);
  return chart;
}

const idsOf = (diff) => Object.fromEntries(KINDS.filter((kind) => diff[kind].length > 0).map((kind) => [kind, diff[kind].map(({ from }) => from.id)]));
const linesOf = (diff, kind) => summarise(kind, diff[kind], 2).map(({ name, lines, moreRows }) => [name, ...lines, moreRows]);

test('a diff matches seats and areas by id, wherever they are listed', () => {
  assert.deepEqual(idsOf(diffCharts(VERSION, changed(({ sections }) => sections.reverse()))), {});
  const diff = diffCharts(VERSION, changed((chart) => {
    const [a, b] = chart.sections[0].rows;
    a.seats.push({ ...a.seats.shift(), seat_id: 'new', x: 12 });
    Object.assign(b.seats[0], { number: '1a', category: 'Balcony' });
    b.seats[1].y += 0.01;
    b.seats[2].accessible = true;
    chart.areas[0].capacity = 10;
    chart.name = 'Other';
  }));
  assert.deepEqual(idsOf(diff), { added: ['new'], removed: ['A-1'], renamed: ['B-1'], moved: ['B-2'], recategorised: ['B-1'], resized: ['pit'], flagged: ['B-3'] });
  assert.deepEqual(diff.other, ['name']);
  assert.deepEqual(['renamed', 'recategorised', 'resized'].map((kind) => linesOf(diff, kind)), [
    [['Stalls', 'row B, seat 1 → row B, seat 1a', 0]], [['Stalls', 'row B, seat 1a: Stalls → Balcony', 0]], [['Pit', '40 → 10 places', 0]],
  ]);
});

test('seats with other ids, and a chart in another unit, are the same', () => {
  const renamed = changed(({ sections }) => (sections[0].rows[0].seats[0].seat_id = 'box-1'));
  assert.deepEqual(idsOf(diffCharts(VERSION, renamed, { 'A-1': 'box-1' })), {});
  assert.deepEqual(idsOf(diffCharts(VERSION, toChart({ ...fromChart(VERSION), unit: 1 }))), {});
});

test('changes are summarised by section and row', () => {
  const diff = diffCharts(VERSION, changed(({ sections: [stalls, balcony] }) => {
    stalls.rows.length = 2;
    balcony.display_name = 'Circle';
    balcony.rows[0].seats.forEach((seat, i) => (seat.number = String(2 * i + 1)));
  }));
  assert.deepEqual(linesOf(diff, 'removed'), [['Stalls', 'row C, seats 1–12', 'row D, seats 1–12', 1]]);
  assert.deepEqual(linesOf(diff, 'renamed'), [['Balcony', 'row F, seats 1–12 → Circle, row F, seats 1, 3 … 23', 'row G, seats 1–12 → Circle, row G, seats 1–12', 1]]);
  assert.deepEqual(['3 2 1', '1 2', '1 2 3 7 A', '7 5 3 1 2 4 6 8', 'a b c d e f g'].map((numbers) => numberRanges(numbers.split(' '))), ['3–1', '1, 2', '1–3, 7, A', '7, 5 … 1, 2, 4 … 8', 'a, b, c, d, e, f …']);
  assert.deepEqual(['A-3', 'pit', 'nobody'].map((id) => labelOf(placesOf(VERSION), id)), ['Stalls, row A, seat 3', 'Pit', 'nobody']);
});

test('JSON is the same in any order of its fields, and without empty ones', () => {
  assert.ok(sameJson({ a: [1, { b: 0 }], c: '' }, { d: [], a: [1, { b: 0, e: false }] }));
  for (const other of [{ a: [1] }, { a: [1, {}] }, { a: [1, { b: 0 }, 2] }, { a: [{ b: 0 }, 1] }]) assert.ok(!sameJson({ a: [1, { b: 0 }] }, other), JSON.stringify(other));
});

test('whatever is removed and put back is as it was published', async () => {
  const runs = fc.array(fc.tuple(fc.nat(IDS.length - 1), fc.integer({ min: 1, max: 40 })), { minLength: 1, maxLength: 4 });
  await fc.assert(fc.property(runs, (picked) => {
    const ids = new Set(picked.flatMap(([first, count]) => IDS.slice(first, first + count)));
    const restored = toChart(restore(remove(fromChart(VERSION), ids), VERSION, ids).design);
    assert.ok(sameJson({ ...restored, sections: restored.sections.toSorted((a, b) => b.name.localeCompare(a.name)) }, VERSION));
  }), { numRuns: 60, examples: [[[[0, 11]]], [[[1, 11]]]] });
});

test('a seat rejoins a row that has been turned, and nothing else is touched', () => {
  const whole = fromChart(VERSION);
  const [stalls, turn] = [new Set(IDS.slice(0, 60)), rotation({ x: 300, y: 50 }, 90)];
  const before = move(remove(whole, new Set(['B-1', 'B-2'])), stalls, turn);
  const { design, selection } = restore(before, VERSION, ['B-1', 'A-1']);
  assert.deepEqual(idsOf(diffCharts(toChart(move(whole, stalls, turn)), toChart(design))), { removed: ['B-2'] });
  assert.deepEqual([design.sections[0].rows[1].seats[0].seat_id, [...selection]], ['B-1', ['B-1', 'A-1']]);
  assert.equal(design.sections[1], before.sections[1]);
});

test('a table comes back with its top, its floor and its category, and an area with its capacity', () => {
  const version = changed((chart) => {
    chart.sections.forEach((section) => (section.floor = section.name));
    chart.areas[0].floor = 'Stalls';
    chart.drawings = [{ kind: 'ellipse', role: 'table', section: 'Balcony', row: 'F', floor: 'Balcony', x: 5, y: 9, width: 2, height: 2 }];
  });
  const rest = fromChart({ ...version, sections: [version.sections[0]], categories: version.categories.filter(({ name }) => name !== 'Balcony'), areas: [{ ...version.areas[0], capacity: 5 }], drawings: [] });
  const chart = toChart(restore(rest, version, ['F-2', 'pit']).design);
  assert.deepEqual([chart.sections[1].floor, chart.sections[1].rows[0].seats, chart.drawings], ['Balcony', [version.sections[1].rows[0].seats[1]], version.drawings]);
  assert.deepEqual([chart.categories.at(-1).name, chart.areas[0].capacity], ['Balcony', 40]);
});

test('a new category needs a price, and a renamed one keeps each event’s', () => {
  const categories = newCategories(VERSION, changed(({ sections: [stalls, balcony] }) => {
    stalls.rows[0].seats[0].category = 'Box';
    for (const { seats } of balcony.rows) for (const seat of seats) seat.category = 'Circle';
  }));
  assert.deepEqual(categories, [{ name: 'Box', label: 'Box' }, { name: 'Circle', label: 'Circle', formerly: 'Balcony' }]);
  const needs = needsOf({ prices: { Stalls: euros(40), Balcony: euros(25) } }, categories);
  assert.deepEqual(pricesFor(needs, { 'EUR Box': 8000, 'USD Circle': 1 }), { Box: euros(80) }); // the server carries over the others
  assert.deepEqual(pricesFor(needs, { 'EUR Box': 8000, 'EUR Circle': 3000 }), { Box: euros(80), Circle: euros(30) });
  assert.deepEqual([renamedCategories({ prices: { Balcony: euros(25) } }, categories), renamedCategories({ prices: { Circle: euros(1) } }, categories)], [{ Balcony: 'Circle' }, undefined]);
  assert.deepEqual([needsOf({}, categories), needsOf({ prices: { Box: euros(1), Circle: euros(1) } }, categories)], [[], []]);
});

test('a category that is divided is not renamed', () => {
  const divided = changed(({ sections: [, balcony] }) => balcony.rows.forEach(({ seats }, i) => seats.forEach((seat) => (seat.category = i === 0 ? 'Front' : 'Rear'))));
  assert.deepEqual(newCategories(VERSION, divided), [{ name: 'Front', label: 'Front' }, { name: 'Rear', label: 'Rear' }]);
});

test('a move keeps its idempotency key until its outcome is known', async () => {
  const lost = new UsherError({ code: 'http_504', status: 504, outcome: 'unknown' });
  const sold = new UsherError({ code: 'seats_unavailable', status: 409, outcome: 'not_applied' });
  const errors = { a: [], b: [lost], c: [sold] };
  const keys = { a: [], b: [], c: [] };
  const call = async (_method, _pattern, { path: { event_id }, idempotencyKey }) => {
    keys[event_id].push(idempotencyKey);
    return errors[event_id].length > 0 ? Promise.reject(errors[event_id].pop()) : {};
  };
  const moves = new Moves(/** @type {any} */ ({ call }), { chart_id: 'hall', chart_sha256: 'v2' }, /** @type {any} */ (['a', 'b', 'c'].map((event_id) => ({ event: { event_id } }))));
  const outcomes = () => [...moves.outcomes.value.values()].map(({ is }) => is);
  await moves.run();
  assert.deepEqual(outcomes(), ['moved', 'failed', 'failed']);
  await moves.run();
  assert.deepEqual(outcomes(), ['moved', 'moved', 'moved']);
  assert.deepEqual(Object.values(keys).map((used) => [used.length, new Set(used).size]), [[1, 1], [2, 1], [2, 2]]);
});

test('an event moves only with the settings that were reviewed', async () => {
  const errors = [new UsherError({ code: 'settings_changed', status: 409, outcome: 'not_applied' }), new UsherError({ code: 'http_504', status: 504, outcome: 'unknown' })];
  const sent = [];
  const call = async (_method, _pattern, { body, idempotencyKey }) => {
    sent.push([body.if_version, idempotencyKey]);
    throw errors.pop();
  };
  const moves = new Moves(/** @type {any} */ ({ call }), { chart_id: 'hall', chart_sha256: 'v2' }, /** @type {any} */ ([{ event: { event_id: 'a', settings_version: 3 } }]));
  for (let i = 0; i < 3; i++) await moves.run(); // the third finds nothing that a retry could move
  assert.deepEqual(sent, [[3, sent[0][1]], [3, sent[0][1]]]);
  assert.deepEqual([...moves.outcomes.value.values()], [{ is: 'changed' }]);
});
