import assert from 'node:assert/strict';
import { test } from 'node:test';
import { before, MAX_SLOTS, moveWith, repeat, slotKey } from '../../src/events/dates';
import { apply, clash, diff } from '../../src/events/patch';
import { parseRate } from '../../src/text/tax';

const euros = (amount) => ({ amount, currency: 'EUR' });

test('a patch has only what has changed, and makes that change', () => {
  const was = { name: 'A', prices: { Front: euros(1), Rear: euros(2) }, types: { child: {} }, needs: ['a'] };
  const is = { name: 'A', prices: { Front: euros(3), constructor: euros(4) }, types: { child: {}, crew: {} }, needs: ['a', 'b'] };
  const patch = diff(was, is);
  assert.deepEqual(patch, { prices: { Front: euros(3), Rear: null, constructor: euros(4) }, types: { crew: {} }, needs: ['a', 'b'] });
  assert.deepEqual(apply(was, patch), is);
  assert.deepEqual(diff(is, { ...is, absent: undefined }), {});
});

test('a price is sent with its currency, and loses the ticket types that were removed', () => {
  const was = { 'A-1': { ...euros(9), ticket_types: { child: euros(4), crew: euros(0) } } };
  const is = { 'A-1': { ...euros(9), ticket_types: { crew: euros(0) } } };
  assert.deepEqual(diff(was, is), { 'A-1': { ...euros(9), ticket_types: { child: null } } });
  assert.deepEqual(apply(was, diff(was, is)), is);
});

test('patches clash only where they set one thing differently', () => {
  assert.equal(clash({ prices: { Front: euros(1) } }, { prices: { Rear: null }, name: 'B' }), false);
  assert.equal(clash({ prices: { Front: euros(1) } }, { prices: { Front: euros(1) } }), false);
  assert.equal(clash({ prices: { Front: euros(1) } }, { prices: { Front: euros(2) } }), true);
  assert.equal(clash({ types: { child: { Front: euros(1) } } }, { types: { child: null } }), true);
});

test('weekdays repeat across a change of the clocks, and include both ends', () => {
  assert.deepEqual(repeat('2030-03-24', '2030-04-07', [0], ['19:00', '', '19:00']).map(slotKey), ['2030-03-24:19:00', '2030-03-31:19:00', '2030-04-07:19:00']);
  assert.deepEqual(repeat('2030-03-24', '2030-03-25', [1], ['']).map(slotKey), ['2030-03-25']);
  assert.deepEqual(repeat('2030-03-24', '', [0], ['']), []);
  assert.equal(repeat('0002-01-01', '9999-01-01', [0], ['']).length, MAX_SLOTS + 1);
  assert.equal(before({ day: '2030-03-01', time: '00:15' }, 30), '2030-02-28T23:45');
});

test('a type’s dates move with a copy by days, and on the event’s day with its start', () => {
  const evening = { day: '2030-03-20', time: '19:30' };
  const moved = (time) => ['2030-03-01T12:00', '2030-03-20T00:00', '2030-03-20T18:30'].map((at) => moveWith(at, evening, { day: '2030-04-20', time }));
  assert.deepEqual(moved('14:00'), ['2030-04-01T12:00', '2030-04-20T00:00', '2030-04-20T13:00']);
  assert.deepEqual(moved(''), ['2030-04-01T12:00', '2030-04-20T00:00', '2030-04-20T18:30']);
});

test('a tax rate is read as people type it', () => {
  assert.deepEqual(['7', ' 7 % ', '8,875', '8.8750%', '0', ',5', '100', '１０％', '9.97501'].map(parseRate), [7, 7, 8.875, 8.875, 0, 0.5, 100, 10, undefined]);
  for (const text of ['', '%', '-7', '100.01', '1e1', '7 5', '1,000.5']) assert.equal(parseRate(text), undefined, text);
});
