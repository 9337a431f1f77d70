import assert from 'node:assert/strict';
import test from 'node:test';
import { amountIn, amountText } from '../static/onsale/amount.js';
import { HOUR, Words } from '../static/texts/words.js';

test('a maximum price is read as people type money', () => {
  for (const [currency, amount, ...texts] of [
    ['EUR', 80_00, '80', ' €80 ', '80 €', '80 euros', 'EUR 80.00', '80,-', 'Fr. 80.–', '80.', '٨٠', '８０'],
    ['EUR', 79_50, '79.5', '79,50', '٧٩٫٥٠'],
    ['EUR', 50, '0.50', '.5', '€.50'],
    ['EUR', 1200_00, '1,200', '1.200', '1 200', '1’200', '1.200,00', '1,200.00'],
    ['INR', 120_000_00, '1,20,000'],
    ['JPY', 1200, '¥1,200', '1200円'],
    ['KWD', 1200, '1.200', '1,2'],
    ['EUR', undefined, '€', 'ten', '-5', '1e3', '2k', '50-80', '12,3,4', '0.505', '9'.repeat(20)],
  ]) {
    for (const text of texts) assert.equal(amountIn(text, currency), amount, text);
    for (const lang of amount ? ['en', 'de', 'ar-EG'] : []) assert.equal(amountIn(amountText({ amount, currency }, lang), currency), amount, lang);
  }
});

test('a long deadline has two units, and is never rounded up', () => {
  const times = [HOUR, 2 * HOUR, 24 * HOUR - 1, 51.5 * HOUR].map((ms) => new Words('en-US').deadline(ms));
  assert.deepEqual(times, ['60:00', '2 hr', '23 hr 59 min', '2 days 3 hr']);
});
