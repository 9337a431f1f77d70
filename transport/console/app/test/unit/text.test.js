import assert from 'node:assert/strict';
import { test } from 'node:test';
import { amountText, parseAmount } from '../../src/text/format';
import { loadLanguage, plural, t } from '../../src/text/t';

test('amounts are read as people type them', () => {
  const euros = { 25: 2500, '25.5': 2550, '25,50': 2550, ' 0,07 ': 7, '1,200.00': 120000, '1.200,00': 120000, '1 200,00': 120000, '1’200.50': 120050, '１２': 1200 };
  for (const [text, amount] of Object.entries(euros)) assert.equal(parseAmount(text, 'EUR'), amount, text);
  for (const text of ['', '1,200', '1.200', '-5', '1e3', '12,3,4', 'ten', '9'.repeat(20)]) assert.equal(parseAmount(text, 'EUR'), undefined, text);
  assert.equal(parseAmount('1,200', 'JPY'), 1200);
  assert.equal(parseAmount('1.200', 'KWD'), 1200);
  assert.deepEqual(['25,000', '0,500', '25,000.000'].map((text) => parseAmount(text, 'KWD')), [undefined, 500, 25_000_000]);
  for (const currency of ['EUR', 'JPY', 'KWD']) assert.equal(parseAmount(amountText(123456, currency), currency), 123456);
});

test('texts follow the language of the browser, with its plural forms', async (context) => {
  assert.equal(plural('{n} seat', '{n} seats', 1), '1 seat');
  const polish = { 'Hello, {name}': 'Witaj, {name}', '{n} seats': { one: '{n} miejsce', few: '{n} miejsca', other: '{n} miejsc' } };
  Object.defineProperty(globalThis, 'navigator', { value: { languages: ['cy', 'pl-PL', 'en'] } });
  Object.assign(globalThis, { document: { documentElement: {} } });
  context.mock.method(globalThis, 'fetch', async (url) => (url === '/console/texts/pl.json' ? Response.json(polish) : assert.fail(url)));
  await loadLanguage(['de', 'pl']);
  assert.equal(t('Hello, {name}', { name: '{name} $&' }), 'Witaj, {name} $&');
  assert.deepEqual([1, 3, 5].map((n) => plural('{n} seat', '{n} seats', n)), ['1 miejsce', '3 miejsca', '5 miejsc']);
  assert.equal(t('Not translated'), 'Not translated');
  assert.equal(document.documentElement.lang, 'pl');
});
