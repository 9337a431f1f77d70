import assert from 'node:assert/strict';
import { test } from 'node:test';
import { byDate, DAY, largest, MOST_BARS, periods } from '../../src/reports/bars.ts';

test('the largest bars keep their order', () => {
  const bars = Array.from({ length: MOST_BARS + 2 }, (_, i) => ({ name: `${i}`, value: i === 1 || i === 5 ? -1 : 100 + i }));
  assert.deepEqual(largest(bars), bars.filter((bar) => bar.value > 0));
});

test('days without sales are shown', () => {
  assert.deepEqual(periods([[DAY, 3], [3 * DAY, -2]], [DAY, 7 * DAY]), { length: DAY, sums: [[DAY, 3], [2 * DAY, 0], [3 * DAY, -2]] });
});

test('a long time has longer periods, and loses nothing', () => {
  for (const days of [119, 120, 839, 840, 20_000]) {
    const { length, sums } = periods([[0, 1], [DAY, 2], [days * DAY, 4]], [DAY, 7 * DAY]);
    assert.ok(sums.length <= 120 && length % DAY === 0, `${days} days: ${sums.length} periods`);
    assert.equal(sums.reduce((sum, [, value]) => sum + value, 0), 7);
  }
});

test('the bars of events are named by what tells them apart', () => {
  const named = (...names) => byDate(names.map((name) => ({ name, value: 1 })), 'en-GB').map((bar) => bar.name);
  assert.deepEqual(named('Gull, 2027-01-07 19:30', 'Gull, 2027-01-09 15:00', 'Gull, 2027-01-09 19:30'), ['7 Jan', '9 Jan 15:00', '9 Jan 19:30']);
  assert.deepEqual(named('Gull, 2027-01-07', '2028-01-07'), ['7 Jan 27 Gull', '7 Jan 28']);
});
