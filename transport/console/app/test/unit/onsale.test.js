import assert from 'node:assert/strict';
import { test } from 'node:test';
import { rates } from '../../src/onsale/history';

/** @param {number[][]} sums  seconds and tickets */
const perMinute = (...sums) => rates(sums.map(([second, tickets]) => ({ at: new Date(1000 * second).toISOString(), tickets, bookings: 0, revenue: 0 })), 'tickets', 60);

test('a rate counts the minute before each point, and does not blow up the first seconds', () => {
  assert.deepEqual(perMinute([0, 0], [30, 10], [60, 30], [90, 35], [120, 35]), [0, 10, 30, 25, 5]);
});

test('points that are far apart give an average, which does not drop in a step that has just begun', () => {
  assert.deepEqual(perMinute([0, 0], [300, 50], [600, 150], [603, 151]), [0, 10, 20, 20]);
});
