import assert from 'node:assert/strict';
import test from 'node:test';
import { expandChart } from '../static/client/chart.js';
import { stageOf } from '../static/client/stage.js';
import { refundOf } from '../static/checkout/refund.js';
import { Settings, fateWords } from '../static/event/settings.js';
import { EVENT, fails, hold, newBuyer } from './purchase.mjs';

const EUR = (amount) => ({ amount, currency: 'EUR' });
const FIRST = { ...EVENT, epoch: 'a', settings_version: 1, status: 'open', event_date: '2030-01-01', starts_at: '2030-01-01T00:00:00Z' };

/** Returns a buyer, and a function that changes the event at the server and lets the page ask for it. */
function visit(answers = {}, first = FIRST, row = {}) {
  const event = { ...first };
  const s = newBuyer(answers, { event, row });
  const change = (to) => new Settings({ usher: { event: async () => ({ ...first, settings_version: 2, ...to }) }, event, onChange: (before) => s.c.eventChanged(before) }).ask();
  return { ...s, event, change };
}

test('new prices count for the choice, and not for the hold', async () => {
  const { c, change } = visit({ reserve: (body) => hold(body, { amount: EUR(130), price: { places: [{ seat_id: 's0', price: EUR(100) }], fees: [{ name: 'service', amount: EUR(30) }] } }) });
  c.choosing.toggle(0);
  await c.holdSeats();
  await change({ prices: { Gold: EUR(900) }, seat_prices: { s2: EUR(50) } });
  assert.deepEqual([0, 1, 2].map((i) => c.priceOf(i).amount), [100, 900, 50]);
  assert.match(c.notice.text, /Prices have changed.*has not changed/);
});

test('a refund is what was paid for the seat', async () => {
  const booking = { booking_id: 'book_1', status: 'booked', seat_ids: ['s0', 's1'], amount: EUR(180), tickets: [{ seat_id: 's0', price: EUR(110) }, { seat_id: 's1', price: EUR(70) }] };
  const { c, change } = visit({ reserve: hold, book: () => booking });
  c.choosing.choose([0, 1]);
  await c.holdSeats();
  await c.book({ method: 'sandbox' });
  await change({ prices: { Gold: EUR(900) } });
  assert.deepEqual(refundOf(c.prices, c.tickets[0], { seatIds: ['s1'], areas: [] }), EUR(70));
});

test('a postponed event says from when, and an old answer changes nothing', async () => {
  const { c, event, change } = visit();
  assert.equal(fateWords(c.words, event), '');
  await change({ event_date: '2030-02-02', starts_at: '2030-02-02T00:00:00Z' });
  assert.match(c.notice.text, /moved to .*2030.*stay valid/);
  assert.match(fateWords(c.words, event), /^moved from .*Jan/);
  await change({ settings_version: 1 });
  assert.equal(event.event_date, '2030-02-02');
});

test('a cancelled event sells nothing, and says why', async () => {
  const { c, event, change } = visit();
  c.choosing.toggle(0);
  await change({ settings_version: 1, status: 'cancelled', cancel_reason: 'The singer is ill', refunds: { total: 0, done: 0, failed: 0 } });
  assert.deepEqual([c.sale.state, c.choice.total, fateWords(c.words, event), c.choosing.toggle(1)], ['cancelled', 0, 'cancelled', false]);
  assert.match(c.sale.hint(), /The singer is ill\. .*refunded/);
});

test('a table that is sold whole is chosen whole, also a large one', () => {
  const { c } = visit({}, FIRST, { whole: true });
  assert.equal(c.choosing.toggle(3), true);
  assert.equal(c.choice.request().seat_ids.length, 12);
  assert.equal(c.choosing.toggle(7), false);
  assert.equal(c.choice.total, 0);
  const small = visit({}, { ...FIRST, limits: { max_per_claim: 4 } }, { whole: true });
  assert.equal(small.c.choosing.toggle(3), false);
  assert.match(small.c.notice.text, /4 seats at most/);
  const compact = { categories: [{ name: 'Gold' }], sections: [{ rows: [{ name: 'T', whole: true, n: 2, numbers: 1, ids: 't', category: 0 }] }] };
  assert.equal(expandChart(compact).sections[0].rows[0].whole, true);
});

test('after a decline that keeps the hold, the buyer pays again', async () => {
  const answers = { reserve: hold, book: fails({ code: 'payment_declined', status: 402, outcome: 'not_applied', still_held: true }) };
  const { c, calls } = visit(answers);
  c.choosing.toggle(0);
  await c.holdSeats();
  await c.book({ method: 'sandbox' });
  assert.equal(c.phase, 'held');
  assert.match(c.notice.text, /declined.*still held/);
  assert.equal(stageOf({ status: 'held', payment: { status: 'declined' } }), 'refused');
  answers.book = () => ({ booking_id: 'book_1', seat_ids: ['s0'] });
  await c.book({ method: 'sandbox' });
  assert.equal(c.phase, 'booked');
  assert.notEqual(calls.at(-1)[2], calls.at(-2)[2]);
});
