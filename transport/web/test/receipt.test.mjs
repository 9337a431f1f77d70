import assert from 'node:assert/strict';
import test from 'node:test';
import { cancellationWords } from '../static/event/sale.js';
import { Words } from '../static/texts/words.js';
import { receipt, refundsOf, refundWords, resoldWords, returnedWords } from '../static/tickets/receipt.js';

const words = new Words();
const booking = (ledger, more) => ({ ledger: { currency: 'EUR', paid: 10_000, refunded: 0, owed: 0, charged_back: 0, kept: 0, net: 10_000, entries: [], ...ledger }, ...more });
const refund = (state, more) => ({ type: 'refund', state, amount: 300, event_id: 'a', ...more });
const lines = (of, kind, itemized) => receipt(words, of, itemized)[kind].map((line) => line.join(' '));

test('a receipt has a line for each state of the money', () => {
  const all = { refunded: 1500, refunds: { succeeded: 100, pending: 200, refused: 400 }, owed: 800, charged_back: 1600, net: 6900 };
  assert.deepEqual(lines(booking(all), 'payments'), ['Paid €100.00', 'Refunded €1.00', 'Being refunded €2.00', 'Refund failed €4.00', 'Still owed to you €8.00', 'Charged back €16.00']);
  assert.ok(lines(booking(all, { payment_status: 'disputed' }), 'payments').includes('Refund on hold €2.00'));
  assert.deepEqual(receipt(words, booking({ refunded: 10_000, refunds: { succeeded: 10_000 }, charged_back: 2000, net: -2000 })).total, ['Total', '-€20.00']);
});

test('a receipt has a line for each part of the total', () => {
  const all = booking({ balance: { tickets: 8000, fees: 200, for_resale: 2000, kept: 300, other: -500 } });
  const extras = ['Fees per order €2.00', 'Given back, not yet resold €20.00', 'Kept for cancelled tickets €3.00', 'Other adjustments -€5.00'];
  assert.deepEqual([lines(all, 'charges'), lines(all, 'charges', true)], [['Tickets €80.00', ...extras], extras]);
  assert.deepEqual(lines(booking({ balance: { tickets: 10_000, fees: 0 } }), 'charges'), []);
});

test('a receipt needs no ledger, but a price', () => {
  assert.deepEqual([receipt(words, { amount: { amount: 500, currency: 'EUR' } }).total, receipt(words, {}), receipt(words, undefined)], [['Paid', '€5.00'], null, null]);
});

test('a refund is called made or on its way only when it is', () => {
  const said = (entry, more) => refundWords(words, booking({}, more), entry);
  assert.match(said(refund('succeeded')), /€3.00 has been refunded/);
  assert.match(said(refund('pending')), /on its way/);
  assert.match(said(refund('owed')), /yet to pay €3.00/);
  assert.match(said(refund('pending', { refused: true })), /could not be refunded/);
  assert.match(said(refund('pending'), { payment_status: 'disputed' }), /on hold/);
  assert.ok(!said(refund('cancelled')));
  assert.equal(returnedWords(words, booking({ refunded: 200, owed: 200, charged_back: 100 })), 'The seller has yet to pay €2.00 back to you. Your bank has charged back €1.00.');
});

test('a resold ticket has the state of its own refund', () => {
  const entries = [refund('succeeded', { reason: 'resale' }), refund('pending', { reason: 'cancellation' }), refund('cancelled', { reason: 'resale', event_id: 'b' })];
  assert.match(resoldWords(words, booking({ entries }), 'a', 300), /has been refunded/);
  assert.ok(!resoldWords(words, booking({ entries }), 'b', 300) && !resoldWords(words, booking({ entries }), 'c', 300));
  assert.deepEqual(refundsOf(booking({ entries }), 'b'), entries.slice(2));
});

test('a cancelled event promises no refund after a chargeback or a refusal', () => {
  const promises = (ledger) => /automatically/.test(cancellationWords(words, { refunds: true }, [booking(ledger)]));
  assert.deepEqual([{}, { charged_back: 100 }, { refunds: { refused: 100 } }].map(promises), [true, false, false]);
});
