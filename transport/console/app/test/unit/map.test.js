import assert from 'node:assert/strict';
import { test } from 'node:test';
import { numberFilter } from '../../src/map/selection';

test('seat numbers are lists and ranges', () => {
  const numbers = ['', '1', '2', '3', '10', '12', '14A', '1-2'];
  const found = (text) => numbers.filter(numberFilter(text));
  assert.deepEqual(found(' '), numbers);
  assert.deepEqual(found('1'), ['1']);
  assert.deepEqual(found('10 – 2; 14a'), ['2', '3', '10', '14A']);
  assert.deepEqual(found('0-2'), ['1', '2']);
  assert.deepEqual(found('1-2'), ['1', '2', '1-2']);
  assert.deepEqual(found('front'), []);
});
