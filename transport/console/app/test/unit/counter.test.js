import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readChart } from '../../../../web/static/event/chart.js';
import { EMPTY, placesOf, withCount, withSeats } from '../../src/counter/basket';
import { counterPrices, withTypedSeats } from '../../src/counter/offer';
import { readSeats } from '../../src/counter/typed';

const section = (name, rows) => ({ name, rows: rows.map((row) => ({ name: row, seats: Array.from({ length: 12 }, (_, i) => ({ seat_id: `${name[0]}/${row}/${i + 1}`, number: `${i + 1}`, category: 'c' })) })) });
const chart = readChart({ sections: [section('Stalls', ['A', 'B', '1', '11']), section('Upper Circle', ['B'])] });

test('seats are read as staff type them', () => {
  const ids = (text) => /** @type {any} */ (readSeats(chart, text)).seatIds?.join(' ');
  for (const text of ['a3', 'A 3', 'A-3', 'stalls a 3', 'S/A/3', 'Ａ３']) assert.equal(ids(text), 'S/A/3', text);
  for (const text of ['A3-5', 'a 5 - 3', 'A-3-5', 'A3 A4 A5', 'A3, A 4;a5']) assert.equal(ids(text), 'S/A/3 S/A/4 S/A/5', text);
  assert.equal(ids('upper circle b12'), 'U/B/12');
  assert.equal(ids('1 12'), 'S/1/12');
  assert.equal(ids('11-2'), 'S/11/2');
  assert.deepEqual(readSeats(chart, 'B2'), { ambiguous: 'B2', sections: ['Stalls', 'Upper Circle'] });
  assert.deepEqual(readSeats(chart, '112'), { ambiguous: '112', sections: ['Stalls'] });
  assert.deepEqual(readSeats(chart, 'A3, A13'), { unknown: 'A13' });
  assert.deepEqual(readSeats(chart, 'A3-13'), { unknown: 'A3-13' });
});

test('one category is searched by the claim itself, and more are searched first', async () => {
  const stalls = withCount(withCount(EMPTY, { of: 'category', id: 'c', type: '' }, 1), { of: 'category', id: 'c', type: 'child' }, 1);
  const { best } = await placesOf(stalls, () => assert.fail('a search'));
  assert.deepEqual(best, { category: 'c', quantity: 2, ticket_types: { child: 1 }, adjacent: true });

  const { seats } = await placesOf(withSeats(stalls, ['2']), async ({ quantity }) => ['1', '2', '3', '4'].slice(0, quantity));
  assert.deepEqual(seats, [{ seat_id: '2' }, { seat_id: '1', ticket_type: undefined }, { seat_id: '3', ticket_type: 'child' }]);
});

test('the seat of a channel keeps its channel’s price, and gets no early bird', () => {
  const event = /** @type {any} */ ({ ticket_types: { early: { c: { amount: 2000, currency: 'EUR' } } }, ticket_type_info: { early: { preselect: true } } });
  const house = /** @type {any} */ ({ kindOf: (seat) => (seat === 0 ? 'channel' : 'free') });
  const { seats } = withTypedSeats(counterPrices(event, chart, EMPTY), house, EMPTY, ['S/A/1', 'S/A/2']);
  assert.deepEqual(seats.map((seat) => Object.values(seat).includes('early')), [false, true]);
});
