import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import test from 'node:test';
import { REDIRECTS, methodsFor } from '../static/pay/methods.js';

test('the page and the server agree on each method’s capture and currencies', () => {
  const source = readFileSync(new URL('../../../engine/payment/stripe/methods.go', import.meta.url), 'utf8');
  const rows = [...source.matchAll(/"(\w+)": +\{"(\w+)", "([A-Z ]+)"\}/g)].map((row) => row.slice(1));
  assert.deepEqual(REDIRECTS.map((m) => [m.type, m.capture, m.currencies]), rows);
});

test('methods are offered once, in their order, and for their currencies', (t) => {
  const logged = t.mock.method(console, 'error', () => {});
  const types = (list, currency) => methodsFor(list, currency).map((m) => m.type).join();
  assert.equal(types(' Klarna, iDEAL card ideal', 'EUR'), 'card,klarna,ideal');
  assert.equal(types('ideal,klarna', 'GBP'), 'card,klarna');
  assert.equal(types('paypal,klarna', 'RON'), 'card,klarna');
  assert.equal(types('', 'EUR'), 'card');
  assert.equal(types('sepa_debit', 'EUR'), 'card');
  assert.equal(logged.mock.callCount(), 1);
});
