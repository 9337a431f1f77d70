import assert from 'node:assert/strict';
import { test } from 'node:test';
import { History, MAX_SAMPLES } from '../../src/onsale/history';

/** The response at a second. @type {(second: number, fields?: any) => any} */
const saleAt = (second, { booked = 0, ...more } = {}) => ({
  server_time: new Date(1e12 + second * 1000).toISOString(), bookings: 50, bookings_last_minute: 10, places: { free: 1000, held: 0, booked }, ...more,
});

test('a day of polls fits into bounded memory, and keeps its start, its end and its gap', () => {
  const history = new History();
  for (let second = 0; second <= 86_400; second += 2) {
    if (second < 40_000 || second > 40_100) history.add(saleAt(second, { booked: second }));
  }
  const { x, values: [booked] } = history.plot('booked');
  assert.ok(x.length > MAX_SAMPLES / 2 && x.length <= MAX_SAMPLES + 2, `${x.length} points`);
  assert.deepEqual([booked[0], booked.at(-1), booked.filter((n) => n === null).length], [0, 86_400, 1]);
  assert.ok(x.every((at, i) => i === 0 || at > x[i - 1]));
});

test('the rate comes from the last minute’s bookings at once, and from the polls later', () => {
  const history = new History();
  const rateAt = (second, booked) => {
    history.add(saleAt(second, { booked }));
    return history.placesPerMinute(saleAt(second, { booked }));
  };
  assert.equal(rateAt(0, 100), 20);
  for (let second = 10; second < 300; second += 10) rateAt(second, 100 + second);
  assert.equal(rateAt(300, 400), 60);
  assert.equal(history.placesPerMinute(saleAt(0, { bookings: 0 })), 60);
  assert.equal(new History().placesPerMinute(saleAt(0, { bookings: 0 })), 0);
});

test('old responses are left out, and a clock that was set back starts anew', () => {
  const history = new History();
  history.add(saleAt(100, { booked: 1 }));
  history.add(saleAt(99, { booked: 2 }));
  history.add(saleAt(104, { booked: 3, stale_seconds: 4 }));
  assert.deepEqual(history.plot('booked').values, [[null, 1]]);
  history.add(saleAt(0, { booked: 4 }));
  assert.deepEqual(history.plot('booked').values, [[null, 4]]);
});
