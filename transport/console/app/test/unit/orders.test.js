import assert from 'node:assert/strict';
import { test } from 'node:test';
import { withLabels } from '../../src/orders/importWords';
import { withClicked } from '../../src/orders/places';

test('the choices in a message become labels', () => {
  for (const [message, want] of [
    ['choose “unit_price” for each, or “skip”', 'Choose “Price of each ticket” for each, or “Leave these lines out”.'],
    ['Choose its field: line_total or total; or choose “metadata” if not', 'Read it as “Total of the line” or “Total of the order”; or choose “Keep as a detail” if not.'],
    ['a booking has no room in its metadata for "booking note"', 'An order has no room in its details for "booking note".'],
  ]) assert.equal(withLabels(message), want);
});

test('a click on the map goes to the chosen ticket, the first without a seat, or the last', () => {
  const after = (texts, row) => withClicked(texts.map((text) => ({ text, type: '' })), 'new', row).map(({ text }) => text);
  assert.deepEqual(after(['a', '', ''], undefined), ['a', 'new', '']);
  assert.deepEqual(after(['a', '', ''], 2), ['a', '', 'new']);
  assert.deepEqual(after(['a', 'b'], undefined), ['a', 'new']);
});
