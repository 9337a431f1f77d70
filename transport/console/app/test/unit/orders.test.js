import assert from 'node:assert/strict';
import { test } from 'node:test';
import { withLabels } from '../../src/orders/importWords';
import { withClicked } from '../../src/orders/places';

test('the flags in a message become labels', () => {
  for (const [message, want] of [
    [`use --column 'Buyer'\\''s a=b=unit_price' for each, or --column 'Price=price' for all`, 'Use “Price of each ticket” for each, or “Price of the line” for all.'],
    [`Use --product 'Floor=AREA' if it is standing room, or --product 'Floor=skip' to leave it out`, 'Use an area if it is standing room, or “Leave these lines out” to leave it out.'],
    [`Say what it is with --column 'Fee=FIELD', where FIELD is line_total or total; or use --column 'Fee=metadata' if not`, 'Read it as “Total of the line” or “Total of the order”; or use “Keep as a detail” if not.'],
    ['"3/4/29" is ambiguous: use --dates to say so', '"3/4/29" is ambiguous: use “Order of dates” to say so.'],
  ]) assert.equal(withLabels(message), want);
});

test('a click on the map goes to the chosen ticket, the first without a seat, or the last', () => {
  const after = (texts, row) => withClicked(texts.map((text) => ({ text, type: '' })), 'new', row).map(({ text }) => text);
  assert.deepEqual(after(['a', '', ''], undefined), ['a', 'new', '']);
  assert.deepEqual(after(['a', '', ''], 2), ['a', '', 'new']);
  assert.deepEqual(after(['a', 'b'], undefined), ['a', 'new']);
});
